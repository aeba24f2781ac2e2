package dev.runbook.etcd.history.archive;

import dev.runbook.api.facts.Facts;
import dev.runbook.api.facts.PluginFacts;
import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.AbstractStepType;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepConditions.StepCategory;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepOutputDeclaration;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.ValueType;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.MemberDiagnostics;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Computes the settings file of the archiver, which runbooks/files/etcd-archive.sh reads. */
public final class ArchiveSettingsStep extends AbstractStepType<ArchiveSettingsStep.Parameters> {
    private static final String HISTORY_DELETED = "archive-history-deleted";
    private static final InstalledArchiveQuery QUERY = new InstalledArchiveQuery();

    public record Parameters(
            @Doc("Number of days of history to keep. By default, the installed limit stays, or 7.")
            Optional<Integer> days,

            @Doc("Size limit of the archive. By default, the installed limit stays, or 10000.")
            Optional<Integer> maxSizeMb,

            @Doc("Part of the file system to leave free. By default, the installed limit stays, or 15.")
            Optional<Integer> minFreePercent,

            @Doc(
                    "Whether the member joins the cluster in this run, and needs the archiver only if another host has it.")
            @Default("false")
            boolean joining,

            @Doc("Problem codes to accept. With archive-history-deleted, the limits may delete existing history.")
            List<String> allow) {
        public Parameters {
            int percent = minFreePercent.orElse(0);
            if (days.orElse(1) < 1 || maxSizeMb.orElse(250) < 250 || percent < 0 || percent > 99) {
                throw new IllegalArgumentException(
                        "days must be at least 1, max_size_mb at least 250, and min_free_percent between 0 and 99");
            }
        }

        ArchiveLimits override(ArchiveLimits limits) {
            return new ArchiveLimits(
                    days.orElse(limits.days()),
                    maxSizeMb.orElse(limits.maxSizeMb()),
                    minFreePercent.orElse(limits.minFreePercent()));
        }
    }

    public ArchiveSettingsStep() {
        super(
                "archive-settings",
                Parameters.class,
                "Provides the settings of the continuous backup for the host's etcd member to later steps. A host"
                        + " without installed limits gets those of the other hosts. Changes nothing.");
    }

    @Override
    public List<StepOutputDeclaration> outputs() {
        return List.of(
                new StepOutputDeclaration("install", ValueType.BOOL, "Whether to install the archiver on the host."),
                new StepOutputDeclaration("content", ValueType.STRING, "The content of the settings file."));
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(StepCategory.OBSERVES);
    }

    @Override
    public Set<Class<? extends PluginFacts>> requiredFacts(RawStepParameter parameters) {
        return Set.of(ClusterFacts.class);
    }

    @Override
    public boolean readsOtherHosts(RawStepParameter parameters) {
        return true;
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters, String host, Facts facts) {
        var request = new FactRequest.QueryRequest(QUERY);
        var requests = new ArrayList<FactRequest>(List.of(request));
        for (var other : ClusterFacts.from(facts).hostsInGroup("etcd")) {
            requests.add(new FactRequest.OtherHostRequest(other, request));
        }
        return requests;
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext general) {
        var context = ControlPlaneContext.of(general);
        var member = context.facts().member();
        // Only a response shows that the address and the certificates are right.
        if (member.isEmpty()
                || (!parameters.joining() && context.facts().memberStatus().isEmpty())) {
            return context.createPlanningFailure(
                    "member-unavailable",
                    "the host has no etcd member that responds"
                            + MemberDiagnostics.describeUnreachableReason(context.facts())
                                    .map(reason -> ": " + reason)
                                    .orElse(""),
                    MemberDiagnostics.suggestFix(context));
        }
        var others = listOtherArchivers(context);
        if (parameters.joining() && others.isEmpty()) {
            return skip("no other host has the continuous backup", List.of());
        }
        var own = findArchive(context, context.host());
        if (own.isEmpty()) {
            var problem = Problem.onHost(
                    context.host(),
                    "archive-unreadable",
                    "the limits of the continuous backup cannot be read",
                    "check that root can read " + ClusterArchive.DIRECTORY + " and " + InstalledArchiveQuery.SETTINGS
                            + ", and run "
                            + SuggestedCommand.apply("continuous-backup").inBackticks());
            // The archive must never keep a member from joining.
            return parameters.joining()
                    ? skip("the archiver is not installed", List.of(problem.asWarning()))
                    : StepPlan.PlanningFailure.createFailure(problem);
        }
        if (parameters.joining() && own.get().hasTimer()) {
            return skip("the host already has the continuous backup", List.of());
        }
        var missing = general.findResult(QUERY).orElse(null) instanceof HostQueryResult.TextResult(var text)
                ? InstalledArchive.listMissingTools(text)
                : List.<String>of();
        if (!missing.isEmpty()) {
            var problem = Problem.onHost(
                    context.host(),
                    "no-tool",
                    "the host lacks tools that the continuous backup needs: " + String.join(", ", missing),
                    "install them, and run "
                            + SuggestedCommand.apply("continuous-backup").inBackticks());
            return parameters.joining()
                    ? skip("the archiver is not installed", List.of(problem.asWarning()))
                    : StepPlan.PlanningFailure.createFailure(problem);
        }
        var limits = parameters.override(own.get().limits().orElseGet(() -> chooseLimits(others)));
        long needed = ArchiveLimits.computeMinSizeMb(context.cluster().largestDatabaseBytes());
        if (!parameters.joining() && limits.maxSizeMb() < needed) {
            return context.createPlanningFailure(
                    "archive-limit-too-small",
                    "the size limit of " + limits.maxSizeMb() + " MB cannot hold a snapshot and its successor",
                    "pass -e max_size_mb=" + 2 * needed + ". The minimum for this database is " + needed
                            + ", which leaves little room for changes");
        }
        var loss = findLoss(context.host(), own.get(), limits);
        if (loss.isPresent() && parameters.joining()) {
            var problem = Problem.onHost(
                    context.host(),
                    HISTORY_DELETED,
                    "the archiver is not installed, because its limits would delete the history on this host",
                    "after this run, choose the limits with "
                            + SuggestedCommand.apply("continuous-backup").inBackticks());
            return skip("the archiver is not installed", List.of(problem.asWarning()));
        }
        if (loss.isPresent() && !parameters.allow().contains(HISTORY_DELETED)) {
            return StepPlan.PlanningFailure.createFailure(loss.get());
        }
        return StepPlan.PlannedActions.builder()
                .outputs(Map.of("install", true, "content", formatSettings(context, member.get(), limits)))
                .notes(List.of("limits: " + limits.describe()))
                .warnings(loss.map(Problem::asWarning).stream().toList())
                .build();
    }

    private static StepPlan skip(String reason, List<Problem> warnings) {
        return StepPlan.PlannedActions.builder()
                .outputs(Map.of("install", false, "content", ""))
                .notes(List.of(reason))
                .warnings(warnings)
                .build();
    }

    private static Optional<InstalledArchive> findArchive(ControlPlaneContext context, String host) {
        return context.general().findResultOn(host, QUERY).orElse(null) instanceof HostQueryResult.TextResult(var text)
                ? Optional.of(InstalledArchive.parse(text))
                : Optional.empty();
    }

    private static List<InstalledArchive> listOtherArchivers(ControlPlaneContext context) {
        var archivers = new ArrayList<InstalledArchive>();
        for (var host : context.cluster().hostsInGroup("etcd")) {
            if (!host.equals(context.host())) {
                findArchive(context, host).filter(InstalledArchive::hasTimer).ifPresent(archivers::add);
            }
        }
        return archivers;
    }

    private static ArchiveLimits chooseLimits(List<InstalledArchive> others) {
        return others.stream()
                .flatMap(other -> other.limits().stream())
                .findFirst()
                .orElse(ArchiveLimits.DEFAULT);
    }

    private static Optional<Problem> findLoss(String host, InstalledArchive archive, ArchiveLimits limits) {
        if (!archive.losesHistoryWith(limits)) {
            return Optional.empty();
        }
        var summary = "the continuous backup permanently deletes the history that is older than " + limits.days()
                + " days or exceeds " + limits.maxSizeMb() + " MB, and neither a rollback nor a revert brings it back."
                + " The archive reaches back " + archive.ageInDays() + " days and holds " + archive.sizeMb() + " MB"
                + archive.limits()
                        .map(installed -> ". Its limits were " + installed.describe())
                        .orElse("");
        var kept = archive.limits().orElse(limits);
        var keep = SuggestedCommand.repeatWith(
                "days=" + Math.max(Math.max(kept.days(), limits.days()), archive.ageInDays() + 1),
                "max_size_mb=" + Math.max(Math.max(kept.maxSizeMb(), limits.maxSizeMb()), archive.sizeMb()));
        return Optional.of(Problem.onHost(
                host,
                HISTORY_DELETED,
                summary,
                "to keep the history, run " + keep.inBackticks() + ". To delete it, run "
                        + SuggestedCommand.repeatWith("allow=" + HISTORY_DELETED)
                                .inBackticks()));
    }

    private static String formatSettings(ControlPlaneContext context, MemberFacts member, ArchiveLimits limits) {
        var hosts = context.cluster().hostsInGroup("etcd").stream().sorted().toList();
        var tls = member.access().tls();
        var identity = tls.flatMap(EtcdConnectionConfig.TlsFiles::identity);
        return assign("archive", ClusterArchive.DIRECTORY)
                // The diff of a revert shows this line.
                + "# An existing archive keeps a higher days or max_size_mb until you apply continuous-backup with a lower one.\n"
                + assign("days", limits.days())
                + assign("max_size_mb", limits.maxSizeMb())
                + assign("min_free_percent", limits.minFreePercent())
                + assign("wal_directory", member.walPath())
                + assign("database", member.databasePath())
                + assign("endpoint", member.access().url())
                + assign(
                        "ca_file",
                        tls.flatMap(EtcdConnectionConfig.TlsFiles::caFile).orElse(""))
                + assign(
                        "cert_file",
                        identity.map(EtcdConnectionConfig.ClientCertificate::certificate)
                                .orElse(""))
                + assign(
                        "key_file",
                        identity.map(EtcdConnectionConfig.ClientCertificate::key)
                                .orElse(""))
                + assign("position", Math.max(0, hosts.indexOf(context.host())))
                + assign("members", Math.max(1, hosts.size()));
    }

    private static String assign(String variable, Object value) {
        return variable + "=" + CommandText.formatCommandLine(List.of(String.valueOf(value))) + "\n";
    }
}
