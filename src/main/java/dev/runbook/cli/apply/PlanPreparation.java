package dev.runbook.cli.apply;

import dev.runbook.cli.inventory.BackupPlaces;
import dev.runbook.cli.inventory.HostNodes;
import dev.runbook.cli.inventory.Passwords;
import dev.runbook.cli.inventory.SimulatedNodes;
import dev.runbook.cli.inventory.VaultFiles;
import dev.runbook.cli.inventory.WatchedSurvey;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.LocalFileHash;
import dev.runbook.cli.terminal.ReportCollector;
import dev.runbook.cli.terminal.UsageError;
import dev.runbook.facts.ClusterFacts;
import dev.runbook.facts.Fingerprint;
import dev.runbook.journal.RunEvent;
import dev.runbook.kubeadm.KubeadmConfigUpdate;
import dev.runbook.lint.Linter;
import dev.runbook.load.Loaded;
import dev.runbook.load.Loader;
import dev.runbook.load.Request;
import dev.runbook.load.SourceRunbook;
import dev.runbook.load.inventory.Host;
import dev.runbook.load.inventory.HostList;
import dev.runbook.load.inventory.InventoryPrint;
import dev.runbook.model.Problem;
import dev.runbook.model.Secret;
import dev.runbook.node.Node;
import dev.runbook.node.NodeSet;
import dev.runbook.plan.AbsentHosts;
import dev.runbook.plan.InputFiles;
import dev.runbook.plan.Plan;
import dev.runbook.plan.Planner;
import dev.runbook.report.line.InvocationLine;
import dev.runbook.step.LocalFiles;
import dev.runbook.step.NeededFacts;
import dev.runbook.step.Renewal;
import dev.runbook.step.RunIdentity;
import dev.runbook.steps.StepTypes;
import dev.runbook.survey.ClusterSurvey;
import dev.runbook.survey.GivenData;
import dev.runbook.survey.GivenFolders;
import dev.runbook.survey.LocalFileReader;
import dev.runbook.survey.SiteSurvey;
import dev.runbook.survey.SnapshotLibrary;
import dev.runbook.survey.UnreachableMembers;
import dev.runbook.survey.VersionSurvey;
import dev.runbook.survey.certificates.Renewals;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.function.Supplier;

/** Preparation of a plan from a command line: load, connect, survey, plan. Prints all problems and changes nothing. */
public final class PlanPreparation {
    /** Result of the preparation. */
    public sealed interface Result {
        /**
         * A plan that can be applied. The caller closes the fleet's nodes.
         *
         * @param fingerprints of the hosts that the plan was made from
         * @param snapshots that were read for it
         */
        record Ready(
                NodeSet fleet,
                Plan plan,
                RunEvent.Call call,
                SequencedMap<String, Fingerprint> fingerprints,
                Supplier<SortedMap<String, String>> inventory,
                SnapshotLibrary snapshots,
                boolean saved)
                implements Result {}

        record Stopped(ExitCode code) implements Result {}

        /**
         * Everything is there but a file, which another runbook writes.
         *
         * @param file that it writes, in the folder of the run that was to be planned
         * @param problems that say so, where it cannot be run first
         */
        record Lacking(SourceRunbook source, Path file, List<Problem> problems) implements Result {}
    }

    private final ReportCollector reporting;
    private final Clock clock;
    private final HostNodes.Opener opener;
    private LocalFiles files = new LocalFileReader();
    private final boolean strict;
    private SnapshotLibrary snapshots = new SnapshotLibrary();
    private boolean downloads = true;
    private ConnectionOptions connections = new ConnectionOptions();

    public PlanPreparation(ReportCollector reporting, Clock clock) {
        this(reporting, clock, HostNodes::open, false);
    }

    /** @param strict whether hosts and members that a run could do without block it */
    public PlanPreparation(ReportCollector reporting, Clock clock, HostNodes.Opener opener, boolean strict) {
        this.reporting = reporting;
        this.clock = clock;
        this.opener = opener;
        this.strict = strict;
    }

    public Result prepare(Request request, ConnectionOptions options, RunIdentity run) throws UsageError {
        if (request.inventories().isEmpty()) {
            throw new UsageError("no inventory given; try -i FILE");
        }
        connections = options;
        var remote = request.surroundings().remote();
        downloads = remote.downloads();
        snapshots = new SnapshotLibrary(remote);
        files = new LocalFileReader(remote);
        SnapshotAhead.read(request, snapshots, reporting.terminal());
        return switch (new Loader(StepTypes.ALL)
                .load(request.with(Passwords.given(connections)).with(new VaultFiles(connections)))) {
            case Loaded.Failed failed -> {
                var more = failed.readable().map(this::fileProblems).orElse(List.of());
                var source = SourceRunbook.needed(request, failed);
                if (more.isEmpty() && source.isPresent()) {
                    yield lacking(source.get(), failed, run);
                }
                var all = new ArrayList<>(failed.problems());
                all.addAll(more);
                yield stopped(all, ExitCode.BAD_INPUT);
            }
            case Loaded.Ok loaded -> {
                var lint = new Linter(StepTypes.ALL).lint(loaded);
                var files = fileProblems(loaded);
                if (lint.hasErrors()) {
                    reporting
                            .terminal()
                            .note("`runbook validate --explain RULE` explains a rule and how to allow an exception.");
                }
                if (lint.hasErrors() || !files.isEmpty()) {
                    var all = new ArrayList<>(lint.problems());
                    all.addAll(files);
                    yield stopped(all, ExitCode.BAD_INPUT);
                }
                reporting.problems(lint.problems());
                var fleet = new NodeSet(opener.open(hosts(loaded), Passwords.become(connections), connections));
                SimulatedNodes.announce(fleet, reporting.terminal());
                yield plan(request, loaded, fleet, SimulatedNodes.of(fleet) ? NewRun.simulated(run) : run);
            }
        };
    }

    private Result lacking(SourceRunbook source, Loaded.Failed failed, RunIdentity run) throws UsageError {
        var readable = failed.readable().orElseThrow();
        var lint = new Linter(StepTypes.ALL).lint(readable);
        if (lint.hasErrors()) {
            return stopped(lint.problems(), ExitCode.BAD_INPUT);
        }
        var writing = SimulatedNodes.wanted(hosts(readable), connections) ? NewRun.simulated(run) : run;
        var file = writing.artifacts().resolve(source.input().name() + ".db");
        return new Result.Lacking(source, file, failed.problems());
    }

    /** Before the first connection: a snapshot that is missing or compressed is a mistake in the command, not of a host. */
    private List<Problem> fileProblems(Loaded.Ok loaded) {
        var problems = InputFiles.problems(loaded, snapshots, files);
        boolean restoresFromAStore = !snapshots.unread().isEmpty()
                && loaded.steps().stream()
                        .anyMatch(step -> step.call().type().name().equals("restore"));
        return downloads || restoresFromAStore || !problems.isEmpty()
                ? problems
                : List.of(Problem.ofCall(
                        "not-downloaded",
                        "--no-download is for a restore of a backup in S3, and this is none",
                        "leave it out"));
    }

    private Result plan(Request request, Loaded.Ok loaded, NodeSet opened, RunIdentity run) throws UsageError {
        var groups = HostNodes.groups(loaded.inventory());
        var fleet = SimulatedNodes.without(opened, loaded.unreachable(), groups);
        var needed = loaded.steps().stream()
                .map(step -> step.call().facts(loaded.inputs()))
                .reduce(NeededFacts.LOGIN, NeededFacts::and);
        return switch (WatchedSurvey.survey(reporting.terminal(), fleet, groups, clock, needed)) {
            case ClusterSurvey.Result.Unreachable(var problems, var others) ->
                plan(request, loaded, fleet, run, others, problems);
            case ClusterSurvey.Result.Surveyed(var facts) -> plan(request, loaded, fleet, run, facts, List.of());
        };
    }

    private Result plan(
            Request request,
            Loaded.Ok loaded,
            NodeSet fleet,
            RunIdentity run,
            ClusterFacts reached,
            List<Problem> unreachable)
            throws UsageError {
        return switch (AbsentHosts.decide(loaded, reached, unreachable, strict)) {
            case AbsentHosts.Decision.Refused(var problems) -> stopped(fleet, withSettings(loaded, problems));
            case AbsentHosts.Decision.Without(var facts, var leftOut) ->
                planned(request, loaded, reached(fleet, facts), run, UnreachableMembers.asked(fleet, facts), leftOut);
        };
    }

    private Result planned(
            Request request,
            Loaded.Ok loaded,
            NodeSet fleet,
            RunIdentity run,
            ClusterFacts facts,
            List<Problem> leftOut)
            throws UsageError {
        var all = GivenFolders.addTo(
                GivenData.addTo(facts, fleet, InputFiles.memberData(loaded)), fleet, InputFiles.folders(loaded, facts));
        var renewal = InputFiles.renewal(loaded);
        if (renewal.isPresent()) {
            try {
                all = new Renewals(renewal.get(), run.planned()).addTo(all, fleet, SimulatedNodes.of(fleet));
            } catch (IOException e) {
                return stopped(
                        fleet,
                        List.of(Problem.ofCall(
                                "no-authority-key", "certificates cannot be signed: " + e.getMessage(), "")));
            }
        }
        all = VersionSurvey.addTo(all, fleet, InputFiles.probes(loaded, all), InputFiles.needsKubeletVersions(loaded));

        var remote = request.surroundings().remote();
        var site = new SiteSurvey(fleet, all, snapshots, remote::archivesBeside, remote::writePrivately)
                .survey(InputFiles.wantedHosts(loaded));
        return switch (Planner.plan(loaded, all, site, run, snapshots, files, leftOut)) {
            case Planner.Result.Refused(var problems) -> stopped(fleet, problems);
            case Planner.Result.Planned(var ofRunbook) -> {
                var plan = KubeadmConfigUpdate.addTo(
                        ofRunbook, renewal.map(Renewal::sans).orElse(List.of()), fleet);
                var stores = SimulatedNodes.of(fleet) ? List.<Problem>of() : BackupPlaces.problems(plan, connections);
                if (!stores.isEmpty()) {
                    yield stopped(fleet, stores);
                }
                if (strict && !AbsentHosts.among(plan.warnings()).isEmpty()) {
                    yield stopped(fleet, AbsentHosts.strictly(plan.warnings()));
                }
                reporting.problems(plan.warnings());
                reporting.plan(plan);
                yield new Result.Ready(
                        fleet,
                        plan,
                        call(request, loaded, plan),
                        Fingerprint.ofAll(plan.facts()),
                        () -> InventoryPrint.of(loaded.inventory()),
                        snapshots,
                        false);
            }
        };
    }

    /** What is not used of the inventory's settings may be why a host is unreachable. */
    private static List<Problem> withSettings(Loaded.Ok loaded, List<Problem> unreachable) {
        var all = new ArrayList<>(loaded.warnings());
        all.addAll(unreachable);
        return all;
    }

    /** The nodes that can be reached; the others are given up. */
    private static NodeSet reached(NodeSet fleet, ClusterFacts reached) {
        var nodes = new LinkedHashMap<String, Node>();
        fleet.nodes().forEach((name, node) -> {
            if (reached.hosts().containsKey(name)) {
                nodes.put(name, node);
            } else {
                node.close();
            }
        });
        return new NodeSet(nodes);
    }

    private Result stopped(NodeSet fleet, List<Problem> problems) {
        fleet.close();
        return stopped(problems, ExitCode.PREFLIGHT);
    }

    private Result stopped(List<Problem> problems, ExitCode code) {
        return stopped(reporting, problems, code);
    }

    /** Reports the problems of a call that cannot be run as it is. */
    public static ExitCode refused(ReportCollector reporting, List<Problem> problems) {
        stopped(reporting, problems, ExitCode.BAD_INPUT);
        return ExitCode.BAD_INPUT;
    }

    /** Reports the problems that block the run. */
    static Result stopped(ReportCollector reporting, List<Problem> problems, ExitCode code) {
        reporting.problems(problems);
        reporting.terminal().emit(new InvocationLine.Refused(blocked(problems), code.number()));
        reporting.terminal().note("Nothing was changed.");
        return new Result.Stopped(code);
    }

    private static String blocked(List<Problem> problems) {
        long errors = problems.stream().filter(Problem::isError).count();
        return (errors == 1 ? "1 problem blocks" : errors + " problems block") + " the run; nothing was changed";
    }

    /** The command line for the journal, complete enough to reach the same hosts again, without secrets. */
    private static RunEvent.Call call(Request request, Loaded.Ok loaded, Plan plan) throws UsageError {
        Map<String, String> inputs = new LinkedHashMap<>();
        loaded.inputs().forEach((name, value) -> {
            if (!(value instanceof Secret)) {
                inputs.put(name, value.toString());
            }
        });
        var here = request.surroundings().currentFolder();
        return new RunEvent.Call(
                here.resolve(request.runbook()).toString(),
                request.inventories().stream()
                        .map(path -> HostList.recorded(path, request.surroundings()))
                        .toList(),
                inputs,
                plan.run().artifacts().toString(),
                Optional.of(LocalFileHash.sha256(here.resolve(request.runbook()))),
                LocalFileHash.ofFiles(
                        request.inventories().stream().map(here::resolve).toList()));
    }

    /** The hosts of all steps, in the order of the inventory. */
    private static List<Host> hosts(Loaded.Ok loaded) {
        var wanted = new LinkedHashSet<String>();
        loaded.steps().forEach(step -> loaded.hostsOf(step).forEach(host -> wanted.add(host.name())));
        return loaded.inventory().hosts().stream()
                .filter(host -> wanted.contains(host.name()))
                .toList();
    }
}
