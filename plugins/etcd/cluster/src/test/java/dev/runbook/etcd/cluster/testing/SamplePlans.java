package dev.runbook.etcd.cluster.testing;

import dev.runbook.Repository;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.facts.PluginFacts;
import dev.runbook.api.model.BackupStoreFile;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.RemoteFileResolver;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.engine.runtime.plan.StageContext;
import dev.runbook.engine.runtime.plan.UnreachableHostPolicy;
import dev.runbook.engine.transport.LocalFileReader;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.snapshot.CachingSnapshotReader;
import dev.runbook.etcd.cluster.snapshot.SnapshotFacts;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader;
import dev.runbook.etcd.core.snapshot.SampleSnapshots;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Builds deterministic plans from real runbooks, a real snapshot and sample facts. */
public final class SamplePlans {
    public static final RunIdentity RUN =
            new RunIdentity("20260102-030405-abcd", "token-of-this-run", SampleFacts.NOW, Path.of("/artifacts"));
    private static final Catalog CATALOG = SampleCatalog.create();
    private static final Path BUNDLED_RUNBOOKS = Repository.ROOT.resolve("runbooks");

    private final Path directory;
    private final ClusterFacts facts;
    private final Path snapshot;
    private UnaryOperator<SnapshotFacts> edit;
    private Optional<SnapshotReader.SpaceUsageSummary> spaceUsage = Optional.empty();
    private RemoteFileResolver remote = RemoteFileResolver.NO_FETCH;
    private Facts allFacts;
    private final List<StepType<?>> types = new ArrayList<>(CATALOG.types());

    /** Creates a builder of sample plans that stores its files in the given directory. */
    public SamplePlans(Path directory, ClusterFacts facts) throws IOException {
        this(directory, facts, "etcd-3.5.16-mixed");
    }

    /** Creates a plan builder that uses the named sample snapshot from etcd/. */
    public SamplePlans(Path directory, ClusterFacts facts, String snapshotName) throws IOException {
        this.directory = directory;
        this.facts = facts;
        this.allFacts = facts.toFacts();
        this.snapshot = SampleSnapshots.writeTo(snapshotName, directory);
        var urls = facts.members().stream()
                .flatMap(member -> member.peerUrls().stream())
                .toList();
        // The sample snapshot comes from another cluster, so replace its members with the members of this cluster.
        this.edit = found -> FactEdits.copy(
                found,
                java.util.Map.of(
                        "peerUrls",
                        urls,
                        "leftovers",
                        new SnapshotFacts.AuthAndMembershipState(Optional.empty(), false, List.of(), List.of())));
    }

    /** Sets the backups and new hosts to plan with. */
    public SamplePlans withBackup(RemoteFileResolver backups, PluginFacts newHosts) {
        allFacts = allFacts.with(newHosts);
        return withBackup(backups);
    }

    /** Sets the backups to plan with. */
    public SamplePlans withBackup(RemoteFileResolver backups) {
        remote = backups;
        return this;
    }

    /** Replaces the facts with a version that also has the answers to the steps' requests. */
    public SamplePlans withFacts(Facts gathered) {
        allFacts = gathered;
        return this;
    }

    /** Adds a step type to the shipped step types. */
    public SamplePlans withStepType(StepType<?> type) {
        types.add(type);
        return this;
    }

    /** Adds a modification that is applied to the facts read from the snapshot. */
    public SamplePlans withSnapshot(UnaryOperator<SnapshotFacts> change) {
        var before = edit;
        edit = found -> change.apply(before.apply(found));
        return this;
    }

    /** Overrides the reported space usage of the snapshot's database. */
    public SamplePlans withSpaceUsage(SnapshotReader.SpaceUsageSummary replacement) {
        spaceUsage = Optional.of(replacement);
        return this;
    }

    public Planner.PlanningResult planBundled(String name, String... values) throws IOException {
        return plan(BUNDLED_RUNBOOKS.resolve(name), values);
    }

    /** Plans a shipped runbook after replacing part of its text, or of the text of a file that it includes. */
    public Planner.PlanningResult planBundledWithEdit(String name, String text, String replacement) throws IOException {
        var runbook = copyBundled(name);
        var files =
                new ArrayList<>(loadRunbook(runbook, snapshotInput()).runbook().includedFiles());
        files.add(runbook);
        var found = false;
        for (var file : files) {
            var original = Files.readString(file);
            found |= original.contains(text);
            Files.writeString(file, original.replace(text, replacement));
        }
        if (!found) {
            throw new IllegalArgumentException(name + " has no " + text);
        }
        return plan(runbook, snapshotInput());
    }

    /** Copies all shipped runbooks so that a test can edit them, and returns the copy of the named runbook. */
    public Path copyBundled(String name) throws IOException {
        var copy = Files.createTempDirectory(directory, "bundled").resolve("runbooks");
        try (var files = Files.walk(BUNDLED_RUNBOOKS)) {
            for (var file : files.toList()) {
                Files.copy(file, copy.resolve(BUNDLED_RUNBOOKS.relativize(file)));
            }
        }
        return copy.resolve(name);
    }

    /** Plans a runbook that runs the given steps on all hosts. */
    public Planner.PlanningResult planSteps(String yaml, String... values) throws IOException {
        var runbook = directory.resolve("runbook.yml");
        Files.writeString(
                runbook,
                "name: Sample\nhosts: all\ninputs:\n  snapshot: {type: path, default: /none}\nsteps:\n"
                        + yaml.indent(2));
        return plan(runbook, values);
    }

    /** Plans the steps as {@link #planSteps} does, and fails if a problem blocks the plan. */
    public Plan requirePlan(String yaml) throws IOException {
        return requirePlan(planSteps(yaml, "snapshot=" + snapshot));
    }

    public static Plan requirePlan(Planner.PlanningResult result) {
        return switch (result) {
            case Planner.PlanningResult.SuccessfulPlan(var plan) -> plan;
            case Planner.PlanningResult.RejectedPlan(var problems) -> throw new AssertionError("refused: " + problems);
        };
    }

    public Path snapshot() {
        return snapshot;
    }

    /** Returns the runbook input that selects the sample snapshot, in the form {@code snapshot=PATH}. */
    public String snapshotInput() {
        return "snapshot=" + snapshot;
    }

    public Planner.PlanningResult plan(Path runbook, String... values) throws IOException {
        return plan(loadRunbook(runbook, values), allFacts, new LocalFileReader(remote, Path.of("")));
    }

    /** Plans a shipped runbook with files that may already have been read. */
    public Planner.PlanningResult planWithFiles(ControllerFileAccess files, String name, String... values)
            throws IOException {
        return plan(loadRunbook(BUNDLED_RUNBOOKS.resolve(name), values), allFacts, files);
    }

    private Planner.PlanningResult plan(
            RunbookLoadResult.LoadedRunbook loaded, Facts known, ControllerFileAccess files) {
        files.getOrCreateReader(SnapshotReader.class, () -> new EditedSnapshots(CachingSnapshotReader.of(files)));
        return new Planner(CATALOG, loaded, known, RUN, files, StageContext.ofOnlyStage())
                .planStage(List.of(), Planner.ProgressListener.NONE);
    }

    /** Returns whether a shipped runbook can skip the given space-separated hosts. */
    public boolean canSkipHosts(String name, String absent, String... values) throws IOException {
        return UnreachableHostPolicy.canSkipHosts(
                loadRunbook(BUNDLED_RUNBOOKS.resolve(name), values), Set.of(absent.split(" ")));
    }

    /**
     * Decides whether a shipped runbook can proceed when only the given hosts were reachable. {@code declared} is a
     * pattern for the hosts that are declared to be down.
     */
    public UnreachableHostPolicy.UnreachableHostDecision decideOnUnreachableHosts(
            String name, String declared, ClusterFacts reached, String value) throws IOException {
        return decideOnUnreachableHosts("unreachable", name, declared, reached, value);
    }

    /**
     * Decides whether a shipped runbook can proceed if the connections to all unreachable hosts failed with the given
     * error code.
     */
    public UnreachableHostPolicy.UnreachableHostDecision decideOnUnreachableHosts(
            String code, String name, String declared, ClusterFacts reached, String value) throws IOException {
        var unreachable = facts.hosts().keySet().stream()
                .filter(host -> !reached.hosts().containsKey(host))
                .map(host -> Problem.onHost(host, code, "no SSH connection", "try `ssh " + host + "`"))
                .toList();
        return UnreachableHostPolicy.decideWhetherToProceed(
                loadRunbook(
                        BUNDLED_RUNBOOKS.resolve(name), Optional.of(declared).filter(text -> !text.isEmpty()), value),
                reached.toFacts(),
                unreachable,
                false);
    }

    /** Plans a shipped runbook for only the hosts in the given facts. */
    public Planner.PlanningResult planWithFacts(ClusterFacts others, String name, String... values) throws IOException {
        return plan(
                loadRunbook(BUNDLED_RUNBOOKS.resolve(name), values),
                others.toFacts(),
                new LocalFileReader(remote, Path.of("")));
    }

    private RunbookLoadResult.LoadedRunbook loadRunbook(Path runbook, String... values) throws IOException {
        return loadRunbook(runbook, Optional.empty(), values);
    }

    private RunbookLoadResult.LoadedRunbook loadRunbook(Path runbook, Optional<String> unreachable, String... values)
            throws IOException {
        var inputs = new ArrayList<RunbookLoadRequest.InputArgument>();
        for (var value : values) {
            inputs.add(new RunbookLoadRequest.InputArgument(value, "-e"));
        }
        var request = new RunbookLoadRequest(
                runbook,
                List.of(writeInventory()),
                inputs,
                Optional.empty(),
                Set.of(),
                new InvocationEnvironment(directory.toAbsolutePath(), directory.toAbsolutePath(), "me"));
        return switch (new RunbookLoader(new Catalog(types)).load(request.withUnreachableHosts(unreachable))) {
            case RunbookLoadResult.LoadFailure(var problems, var _) ->
                throw new AssertionError("not loaded: " + problems);
            case RunbookLoadResult.LoadedRunbook loaded -> loaded;
        };
    }

    private Path writeInventory() throws IOException {
        var text = new StringBuilder("all:\n  hosts:\n");
        facts.hosts().keySet().forEach(host -> text.append("    ").append(host).append(":\n"));
        text.append("  children:\n");
        facts.groups().forEach((group, hosts) -> {
            text.append("    ").append(group).append(":\n      hosts:\n");
            hosts.forEach(host -> text.append("        ").append(host).append(":\n"));
        });
        return Files.writeString(directory.resolve("inventory.yml"), text);
    }

    /**
     * A snapshot reader that delegates to the real reader and then applies the test's modifications to the snapshot
     * facts.
     */
    private final class EditedSnapshots implements SnapshotReader {
        private final CachingSnapshotReader library;

        EditedSnapshots(CachingSnapshotReader library) {
            this.library = library;
        }

        @Override
        public SnapshotReadResult read(Path path) {
            return switch (library.read(path)) {
                case SnapshotReadResult.ValidSnapshot(var found) ->
                    new SnapshotReadResult.ValidSnapshot(edit.apply(found));
                case SnapshotReadResult.UnusableSnapshot bad -> bad;
            };
        }

        @Override
        public ExpectedRevisionAndHash predictRevisionAndHash(Path path, OptionalLong bump) {
            return library.predictRevisionAndHash(path, bump);
        }

        @Override
        public Optional<BackupStoreFile> findStoredFile(Path path) {
            return library.findStoredFile(path);
        }

        @Override
        public List<Path> remoteOnlyBackups() {
            return library.remoteOnlyBackups();
        }

        @Override
        public SpaceUsageSummary analyzeSpaceUsage(Path path) {
            return spaceUsage.orElseGet(() -> library.analyzeSpaceUsage(path));
        }

        @Override
        public List<SnapshotFacts> listSnapshots() {
            return library.listSnapshots().stream().map(edit).toList();
        }

        @Override
        public OptionalLong findAuthFlagOffset(Path path) {
            return library.findAuthFlagOffset(path);
        }

        @Override
        public Optional<Instant> findNewestObjectTime(Path path) {
            return library.findNewestObjectTime(path);
        }

        @Override
        public List<String> findMissingEncryptionKeys(
                Path path, Optional<SensitiveString> configuration, String keyPrefix) {
            return library.findMissingEncryptionKeys(path, configuration, keyPrefix);
        }
    }
}
