package dev.runbook.etcd.operations.members;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.caller.PlanListener;
import dev.runbook.engine.controller.caller.ProgressTracker;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.sequence.RemainingWork;
import dev.runbook.engine.controller.sequence.RunSequence;
import dev.runbook.engine.controller.sequence.SequenceStrategy.PreparedSequence;
import dev.runbook.engine.formats.text.Durations;
import dev.runbook.engine.language.RunOptions;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.runtime.facts.FactCollector;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.transport.ChangedHostKeyException;
import dev.runbook.engine.transport.LocalFileReader;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.ShellRefusedException;
import dev.runbook.engine.transport.UnknownHostKeyException;
import dev.runbook.etcd.cluster.components.EtcdServersFlag;
import dev.runbook.etcd.cluster.components.HeldComponents;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import dev.runbook.etcd.cluster.lineage.ClusterSide;
import dev.runbook.etcd.cluster.planning.LiveEtcdCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The work of a rejoin that is more than the join of one broken member, as the operator sees it before the confirmation.
 *
 * @param request the request for the runbook that joins one member
 * @param members the hosts that still have to join, in order
 * @param allow the problem codes that the operator has accepted
 * @param patience how long to wait for hosts that are down
 * @param hosts the etcd and control plane hosts of the inventory
 * @param facts the facts from before the confirmation
 * @param needsStop whether the run that stops the obsolete members has work to do, now or when a host returns
 * @param hasUnacceptedLoss whether an unattended join may drop writes from before the outage, according to {@code facts}
 * @param firstPlan the plan of the first run, or the reason why there is none. The caller closes it.
 * @param details what the operator must know in addition to that plan
 */
public record Rejoin(
        RunbookLoadRequest request,
        List<String> members,
        List<String> allow,
        Duration patience,
        List<InventoryHost> hosts,
        ClusterFacts facts,
        boolean needsStop,
        boolean hasUnacceptedLoss,
        RunIdentity firstRun,
        PlanResult firstPlan,
        List<String> details)
        implements PreparedSequence {
    private static final String STOP_RUNBOOK = "parts/stop-obsolete.yml";

    /**
     * Examines the cluster if a request is for {@code rejoin.yml}.
     *
     * @return empty if the request is for another runbook, is invalid, or needs only one ordinary run
     */
    public static Optional<PreparedSequence> prepare(
            Engine engine, RunbookLoadRequest request, RunIdentity run, PlanListener listener) throws UsageException {
        var found = load(engine, request);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        var loaded = found.get();
        var hosts = new ArrayList<>(loaded.selectHostsOf(loaded.selectedSteps().getFirst()));
        hosts.removeIf(host -> loaded.unreachable().contains(host.name()));
        var members = new ArrayList<>(new LinkedHashSet<>(readList(loaded, "member")));
        var allow = readList(loaded, "allow");
        var patience = readPatience(loaded);
        for (var member : members) {
            if (hosts.stream().noneMatch(host -> host.name().equals(member))) {
                throw new UsageException(
                        Problem.onCommandLine(
                                "no-such-member",
                                "the member " + member + " is not an etcd host of this run, or is declared unreachable",
                                "name hosts of the inventory, and do not exclude them with --limit, --unreachable or `expect: unreachable`"));
            }
        }
        var reached = findRespondingHosts(engine, hosts);
        // Plan rejoin.yml as a single run instead, because its errors say why each host is unreachable.
        if (members.containsAll(reached) || (!patience.isPositive() && Collections.disjoint(members, reached))) {
            return Optional.empty();
        }
        var deferred = new DeferredProblems(listener);
        // The hosts that are up now are not awaited, so the plan that the operator reads has all facts about them.
        var first = createStopRequest(request, reached).with(new RunbookLoadRequest.InputArgument("wait=0s", "-e"));
        var planned = engine.plan(first, run, /* strict= */ false, deferred);
        if (!(planned instanceof PlanResult.PreparedPlan stop)) {
            deferred.report();
            var none = new ClusterFacts(new LinkedHashMap<>(), Map.of());
            return Optional.of(
                    new Rejoin(request, members, allow, patience, hosts, none, true, false, run, planned, List.of()));
        }
        var facts = ClusterFacts.from(stop.plan().facts());
        var serving =
                facts.findCurrent().current().map(ClusterSide::listServingHosts).orElse(List.of());
        boolean isPlain = members.size() == 1
                && reached.containsAll(members)
                && facts.findCurrent().sides().size() <= 1
                && !stop.plan().hasChanges();
        if (serving.containsAll(members) || isPlain) {
            stop.close();
            return Optional.empty();
        }
        members.removeAll(serving);
        if (patience.isPositive() && !reached.containsAll(members) && !canDecideLater(facts)) {
            stop.close();
            throw new UsageException(Problem.onCommandLine(
                    LiveEtcdCluster.SEVERAL_CLUSTERS,
                    "the awaited hosts may return as another cluster, and no record would show which cluster is current",
                    "to keep the cluster that is running now, add -e survivor="
                            + (serving.isEmpty() ? "HOST" : serving.getFirst())));
        }
        boolean needsStop = stop.plan().hasChanges() || !facts.hosts().keySet().containsAll(members);
        var writes = new LinkedHashMap<ClusterSide, ObsoleteWrites>();
        for (var side : facts.findCurrent().listObsolete()) {
            if (facts.findCurrent().sides().size() > 1 && !side.members().isEmpty()) {
                writes.put(side, ObsoleteWrites.read(stop.fleet(), facts, side, stop.files()));
            }
        }
        boolean isLoss = RejoinSequence.hasUnacceptedLoss(
                writes.values(), facts.forSteps().historyOrNone().survivor().isPresent(), allow);
        var details = new ArrayList<>(describeSides(facts, writes));
        details.addAll(describeRuns(members, patience, facts, needsStop));
        var rejoin = new Rejoin(request, members, allow, patience, hosts, facts, needsStop, isLoss, run, stop, details);
        if (needsStop) {
            deferred.report();
            return Optional.of(rejoin);
        }
        stop.close();
        var join = engine.plan(rejoin.createJoinRequest(members.getFirst(), facts), run, /* strict= */ false, listener);
        return Optional.of(
                new Rejoin(request, members, allow, patience, hosts, facts, false, isLoss, run, join, details));
    }

    private static Optional<RunbookLoadResult.LoadedRunbook> load(Engine engine, RunbookLoadRequest request) {
        return isRejoinFile(request.environment().workingDirectory().resolve(request.runbook()))
                        && !request.inventories().isEmpty()
                        && new RunbookLoader(engine.catalog()).load(request)
                                instanceof RunbookLoadResult.LoadedRunbook loaded
                        && loaded.runbook().inputs().stream()
                                .anyMatch(input -> input.position().file().endsWith(STOP_RUNBOOK))
                ? Optional.of(loaded)
                : Optional.empty();
    }

    /** Recognizes a copy of {@code rejoin.yml} by its text, because loading every runbook twice would be slow. */
    static boolean isRejoinFile(Path file) {
        var files = new LocalFileReader();
        try {
            // A pipe is no regular file, and can be read only once.
            return file.endsWith("rejoin.yml")
                    || (files.isRegularFile(file) && files.readText(file).contains("\ninputs_from: " + STOP_RUNBOOK));
        } catch (IOException _) {
            // The loader reports the unreadable file.
            return false;
        }
    }

    /** Returns whether a request is for {@code rejoin.yml}, and all of its members serve the current cluster. */
    public static boolean haveAllJoined(RunSequence runs, RunbookLoadRequest request) throws UsageException {
        var loaded = load(runs.engine(), request);
        if (loaded.isEmpty()) {
            return false;
        }
        var hosts = new ArrayList<>(
                loaded.get().selectHostsOf(loaded.get().selectedSteps().getFirst()));
        hosts.removeIf(host -> loaded.get().unreachable().contains(host.name()));
        var first = createStopRequest(request, findRespondingHosts(runs.engine(), hosts))
                .with(new RunbookLoadRequest.InputArgument("wait=0s", "-e"));
        if (runs.engine().plan(first, runs.createRunIdentity(), /* strict= */ false, _ -> {})
                instanceof PlanResult.PreparedPlan stop) {
            stop.close();
            return ClusterFacts.from(stop.plan().facts())
                    .findCurrent()
                    .current()
                    .map(ClusterSide::listServingHosts)
                    .orElse(List.of())
                    .containsAll(readList(loaded.get(), "member"));
        }
        return false;
    }

    private static Set<String> findRespondingHosts(Engine engine, List<InventoryHost> hosts) {
        var reached = new HashSet<String>();
        NodeSet.runInParallel(hosts, host -> isResponding(engine, host)).forEach((host, responds) -> {
            if (responds) {
                reached.add(host.name());
            }
        });
        return reached;
    }

    /** Returns the journal record that lets a resume join the given members. */
    RemainingWork describeRemainingWork(List<String> remaining, boolean isConfirmed) {
        var inputs = new ArrayList<>(List.of("member=" + String.join(",", remaining)));
        facts.forSteps().historyOrNone().survivor().ifPresent(host -> inputs.add("survivor=" + host));
        if (!allow.isEmpty()) {
            inputs.add("allow=" + String.join(",", allow));
        }
        if (!isConfirmed && patience.isPositive()) {
            inputs.add("wait=" + Durations.format(patience));
        }
        return new RemainingWork.Continuation(
                request.environment()
                        .workingDirectory()
                        .resolve(request.runbook())
                        .toString(),
                inputs,
                request.limit().orElse(""),
                request.unreachable().orElse(""),
                isConfirmed);
    }

    /** Returns false after a recovery by hand, which has removed the awaited members and has left no record. */
    private static boolean canDecideLater(ClusterFacts facts) {
        var answer = facts.findCurrent();
        return facts.forSteps().historyOrNone().survivor().isPresent()
                || answer.current()
                        .filter(side -> !side.listMissingMembers().isEmpty())
                        .isPresent()
                || answer.lineage().listLatest().stream()
                        .anyMatch(record -> !record.excluded().isEmpty()
                                && answer.current()
                                        .filter(side -> side.clusterId().equals(record.cluster()))
                                        .isPresent());
    }

    /** Returns what clients need after the rejoin. The join restarts only the API server on the member's own host. */
    static List<String> warnAboutClients(ClusterFacts facts) {
        var lines = new ArrayList<>(warnAboutLowerRevision(facts).stream().toList());
        var obsolete = new ArrayList<String>();
        for (var side : facts.findCurrent().listObsolete()) {
            side.hosts()
                    .forEach(host -> obsolete.addAll(
                            facts.of(host).member().orElseThrow().clientUrls()));
        }
        var mixed = new ArrayList<String>();
        for (var host : facts.hosts().values()) {
            var servers =
                    EtcdServersFlag.parse(ApiServerFacts.findEtcdServers(host).orElse(""));
            if (!facts.findCurrent().isObsolete(host.host())
                    && HeldComponents.findApiServerUnit(host).isEmpty()
                    && servers.containsAnyHost(Set.copyOf(PeerUrls.listRemoteHosts(obsolete)))) {
                mixed.add(host.host());
            }
        }
        if (!mixed.isEmpty()) {
            lines.add("Warning: the API server on " + String.join(", ", mixed)
                    + " lists obsolete members, and may have cached their objects. Restart it after the rejoin.");
        }
        return lines;
    }

    /** A join cannot raise the revision, as a restore does. */
    private static Optional<String> warnAboutLowerRevision(ClusterFacts facts) {
        var answer = facts.findCurrent();
        long highest = answer.listObsolete().stream()
                .mapToLong(ClusterSide::revision)
                .max()
                .orElse(0);
        return answer.current()
                .filter(side -> side.revision() < highest)
                .map(
                        side -> "Warning: clients of the obsolete side have seen revision " + highest
                                + ", but the current cluster is at revision " + side.revision()
                                + ", so their watches miss events. After the rejoin, restart every client that has used that side, including API servers, kubelets and controllers.");
    }

    /** Returns the command that rejoins other members with the options of this command, and without a wait. */
    SuggestedCommand suggestCommand(List<String> hosts, String... acceptedCodes) {
        var inputs = new ArrayList<>(List.of("member=" + String.join(",", hosts)));
        for (var value : request.values()) {
            if (value.text().startsWith("survivor=")) {
                inputs.add(value.text());
            }
        }
        var codes = new LinkedHashSet<>(allow);
        codes.addAll(List.of(acceptedCodes));
        if (!codes.isEmpty()) {
            inputs.add("allow=" + String.join(",", codes));
        }
        return SuggestedCommand.apply(
                        request.runbook().endsWith("rejoin.yml")
                                ? "rejoin"
                                : request.runbook().toString())
                .withInputs(inputs)
                .withUnreachable(request.unreachable().stream().toList());
    }

    private static List<String> readList(RunbookLoadResult.LoadedRunbook loaded, String input) {
        return loaded.inputs().get(input) instanceof List<?> names
                ? names.stream().map(String::valueOf).toList()
                : List.of();
    }

    private static Duration readPatience(RunbookLoadResult.LoadedRunbook loaded) {
        var value = loaded.inputs().get("wait");
        return value instanceof Duration duration
                ? duration
                : Durations.parse(String.valueOf(value)).orElseThrow();
    }

    /** Keeps the problems of a plan back, because the operator may never see that plan. */
    static final class DeferredProblems implements PlanListener {
        private final PlanListener listener;
        private final List<Problem> problems = new ArrayList<>();

        DeferredProblems(PlanListener listener) {
            this.listener = listener;
        }

        @Override
        public void onProblems(List<Problem> found) {
            problems.addAll(found);
        }

        @Override
        public ProgressTracker onFactGathering(NodeSet fleet) {
            return listener.onFactGathering(fleet);
        }

        @Override
        public void onPlan(Plan plan) {
            listener.onPlan(plan);
        }

        List<Problem> problems() {
            return List.copyOf(problems);
        }

        void report() {
            listener.onProblems(problems());
        }
    }

    private static List<String> describeSides(ClusterFacts facts, Map<ClusterSide, ObsoleteWrites> writes) {
        var answer = facts.findCurrent();
        if (answer.sides().size() < 2) {
            return List.of();
        }
        var lines = new ArrayList<String>();
        lines.add("Which cluster: " + answer.describe() + ".");
        writes.forEach((side, own) -> lines.addAll(describe(side, own)));
        lines.addAll(warnAboutClients(facts));
        return List.copyOf(lines);
    }

    static List<String> describe(ClusterSide side, ObsoleteWrites writes) {
        var lines = new ArrayList<>(List.of("Only on " + String.join(", ", side.hosts()) + ":"));
        writes.describe().forEach(line -> lines.add("  " + line));
        return lines;
    }

    private static List<String> describeRuns(
            List<String> members, Duration patience, ClusterFacts facts, boolean needsStop) {
        var lines = new ArrayList<String>();
        var down = members.stream()
                .filter(member -> !facts.hosts().containsKey(member))
                .toList();
        if (!patience.isPositive() && !down.isEmpty()) {
            lines.add("Down: " + String.join(", ", down)
                    + ". To stop and join a host as soon as it returns, pass -e wait=DURATION.");
        } else if (!down.isEmpty()) {
            lines.add(
                    "Wait: up to " + Durations.format(patience) + " for " + String.join(", ", down)
                            + ", without a lock. Each host is stopped as soon as a login works, and may accept writes until then.");
            lines.add(
                    "  The members join only if they have no writes from before the outage that the current cluster lacks.");
        }
        lines.add("Join: " + String.join(", then ", members)
                + (needsStop || members.size() > 1 ? ", each in a run of its own" : "")
                + ". A host retains its old data in <data-dir>.runbook-<run>/old.");
        if (needsStop) {
            lines.add("  A failed join is rolled back, but does not start the obsolete members again.");
        }
        return lines;
    }

    @Override
    public void apply(RunSequence runs) throws UsageException, IOException {
        new RejoinSequence(runs, this).apply();
    }

    @Override
    public void requireSingleRun() throws UsageException {
        if (needsStop || members.size() > 1) {
            throw new UsageException("cannot save the plan, because this rejoin needs several runs; apply it directly");
        }
        // Nothing compares the data again when a saved plan is applied.
        if (hasUnacceptedLoss) {
            throw new UsageException(Problem.onCommandLine(
                    RejoinSequence.WRITES_LOST,
                    "cannot save the plan, because the obsolete members may have writes from before the outage that the current cluster lacks",
                    "to see those writes before you confirm, run "
                            + suggestCommand(members).inBackticks()
                            + ". To save a plan that drops them, run "
                            + SuggestedCommand.repeatWith("allow=" + RejoinSequence.WRITES_LOST)
                                    .inBackticks()));
        }
    }

    /** Tries a login. Also returns true if the host refuses it, so that the next plan reports why. */
    static boolean isResponding(Engine engine, InventoryHost host) {
        // Several hosts are tried at once, and a question could take the answer that is meant for another question.
        try (var fleet = engine.connector().withKnownHostKeysOnly().open(List.of(host))) {
            var _ = FactCollector.collectLoginFacts(fleet.node(host.name()), engine.clock());
            return true;
        } catch (UnknownHostKeyException | ChangedHostKeyException | ShellRefusedException | UsageException e) {
            return true;
        } catch (NodeUnreachableException e) {
            return false;
        }
    }

    /** Returns the request that stops the obsolete members on the given hosts. The others may be down. */
    static RunbookLoadRequest createStopRequest(RunbookLoadRequest request, Set<String> reached) {
        return new RunbookLoadRequest(
                request.runbook().resolveSibling(STOP_RUNBOOK),
                request.inventories(),
                request.values(),
                Optional.of(String.join(",", new TreeSet<>(reached))),
                RunOptions.DEFAULT,
                request.unreachable(),
                request.environment(),
                request.sudoPassword());
    }

    /** Returns the request for one join. A host that is still down is no obstacle unless the cluster lacks a member. */
    RunbookLoadRequest createJoinRequest(String member, ClusterFacts seen) {
        var down = new ArrayList<String>();
        request.unreachable().ifPresent(down::add);
        boolean isComplete = seen.findCurrent()
                .current()
                .filter(side -> side.listMissingMembers().isEmpty())
                .isPresent();
        for (var host : hosts) {
            if (isComplete && !seen.hosts().containsKey(host.name())) {
                down.add(host.name());
            }
        }
        // An API server that does not list the member must not stop the sequence halfway. The run ends with a reminder.
        var accepted = new LinkedHashSet<>(allow);
        accepted.add(UpdateEtcdServersStep.NOT_UPDATED);
        // The sequence compares the data of the sides before it joins a member.
        accepted.add(RejoinSequence.WRITES_LOST);
        return request.with(new RunbookLoadRequest.InputArgument("member=" + member, "-e"))
                .with(new RunbookLoadRequest.InputArgument("allow=" + String.join(",", accepted), "-e"))
                .withUnreachableHosts(down.isEmpty() ? Optional.empty() : Optional.of(String.join(",", down)));
    }
}
