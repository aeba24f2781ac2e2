package dev.runbook.etcd.operations.members;

import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.sequence.RunSequence;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.etcd.cluster.components.HeldComponents;
import dev.runbook.etcd.cluster.components.SystemdUnitManager;
import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.DataDirectoryFacts;
import dev.runbook.etcd.cluster.lineage.ClusterSide;
import dev.runbook.etcd.cluster.model.MemberDataLocation;
import dev.runbook.etcd.cluster.planning.LiveEtcdCluster;
import dev.runbook.etcd.cluster.planning.SuggestedCommands;
import dev.runbook.etcd.operations.restore.ReplacedDataFinder;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Performs a {@link Rejoin}: one run stops the obsolete members, and one run joins each member. Every run is planned
 * from new facts, and no lock is held between the runs.
 */
final class RejoinSequence {
    static final String WRITES_LOST = "old-writes-lost";

    private static final String UNFINISHED = "rejoin-unfinished";
    private static final Duration LOGIN_PAUSE = Duration.ofMillis(250);
    private static final Duration LONGEST_RETRY_PAUSE = Duration.ofMinutes(1);

    private final RunSequence runs;
    private final Rejoin rejoin;
    private final RunSequence.Operator operator;
    private final List<String> remaining;

    /** The value for the input {@code data} of a salvage, by host. A join moves the data. */
    private final Map<String, String> dataLocations = new HashMap<>();

    /** The hosts on which a login has worked. The threads that wait for hosts add to this set. */
    private final Set<String> reached = ConcurrentHashMap.newKeySet();

    private final Semaphore logins = new Semaphore(0);
    private final List<Thread> watchers = new ArrayList<>();
    private final Map<String, Duration> delays = new HashMap<>();
    private List<Problem> reportedProblems = List.of();
    private ClusterFacts facts;
    private boolean isStopComplete;

    /** The ID that the confirmed plan has shown, until a run has used it. */
    private Optional<RunIdentity> shownRun;

    RejoinSequence(RunSequence runs, Rejoin rejoin) {
        this.operator = runs.operator();
        this.shownRun = Optional.of(rejoin.firstRun());
        this.runs = runs;
        this.rejoin = rejoin;
        this.remaining = new ArrayList<>(rejoin.members());
        this.facts = rejoin.facts();
        reached.addAll(facts.hosts().keySet());
    }

    void apply() throws UsageException, IOException {
        if (!operator.confirm(rejoin.firstPlan(), rejoin.details())) {
            return;
        }

        var stopped = stopObsoleteMembers();
        if (stopped.isEmpty()) {
            reportUnfinished("the obsolete members were not all stopped, and may accept writes");
            return;
        }
        isStopComplete = true;
        var writes = new LinkedHashMap<ClusterSide, ObsoleteWrites>();
        try (var plan = stopped.get()) {
            for (var side : facts.findCurrent().listObsolete()) {
                if (!side.members().isEmpty()) {
                    writes.put(side, ObsoleteWrites.read(plan.fleet(), facts, side, plan.files()));
                }
            }
        }
        for (var directory : RecoverySource.listDirectories(facts)) {
            if (directory.ownData()) {
                dataLocations.put(directory.host(), directory.location());
            }
        }
        boolean hasChosenSide = facts.forSteps().historyOrNone().survivor().isPresent();
        if (hasUnacceptedLoss(
                writes.values(), isConfirmedData() && (hasChosenSide || !operator.isUnattended()), rejoin.allow())) {
            operator.announce(describeResult(writes).toArray(String[]::new));
            operator.reportUnfinished(Problem.onCommandLine(
                    WRITES_LOST,
                    "the obsolete members stay stopped, because they may have writes from before the outage that the current cluster lacks",
                    "the output above shows how to copy those objects. To drop the rest, continue with "
                            + suggestContinuation(WRITES_LOST).inBackticks()));
            return;
        }
        var obstacle = isConfirmedData() ? Optional.<String>empty() : findReasonToAsk();
        if (obstacle.isEmpty()) {
            obstacle = joinMembers();
        }
        operator.announce(describeResult(writes).toArray(String[]::new));
        obstacle.ifPresent(this::reportUnfinished);
    }

    /**
     * Returns whether a join may drop writes that the cluster had acknowledged before the outage.
     *
     * @param isConfirmed whether the operator has seen these writes, or has chosen the side to keep
     */
    static boolean hasUnacceptedLoss(Collection<ObsoleteWrites> writes, boolean isConfirmed, List<String> allow) {
        return !isConfirmed
                && !allow.contains(WRITES_LOST)
                && writes.stream().anyMatch(ObsoleteWrites::mayHaveWritesFromBeforeOutage);
    }

    /** Returns whether the confirmed plan has shown the data of every member that has been reached since. */
    private boolean isConfirmedData() {
        return facts.hosts().values().stream()
                .allMatch(host ->
                        host.member().isEmpty() || rejoin.facts().hosts().containsKey(host.host()));
    }

    /**
     * Stops the obsolete members on each host as it returns, until all joining hosts are stopped or the time is over.
     *
     * @return a plan that finds nothing to stop, with its connections still open, or empty after a failure
     */
    private Optional<PlanResult.PreparedPlan> stopObsoleteMembers() throws UsageException, IOException {
        long deadline = System.nanoTime() + rejoin.patience().toNanos();
        var down = rejoin.hosts().stream()
                .map(InventoryHost::name)
                .filter(host -> !reached.contains(host))
                .toList();
        if (rejoin.patience().isPositive() && !down.isEmpty()) {
            operator.announce("Waiting for " + String.join(", ", down) + ". Ctrl-C ends the wait.");
            down.forEach(this::watch);
        }
        try {
            var pause = LOGIN_PAUSE;
            while (true) {
                var attempt = stopOnReachedHosts();
                var left = Duration.ofNanos(deadline - System.nanoTime());
                switch (attempt) {
                    case NothingToStop(var plan) -> {
                        if (!left.isPositive() || facts.hosts().keySet().containsAll(remaining)) {
                            return Optional.of(plan);
                        }
                        plan.close();
                        var _ = awaitNextLogin(left);
                    }
                    case Refused(var hosts)
                    when left.isPositive() -> {
                        // One host that is booting or down again must not keep the others running.
                        if (!hosts.isEmpty() && reached.size() > hosts.size()) {
                            hosts.forEach(this::watch);
                        } else {
                            pause = awaitNextLogin(Collections.min(List.of(pause, left))) ? LOGIN_PAUSE : extend(pause);
                        }
                    }
                    case Refused _, Failed _ -> {
                        return Optional.empty();
                    }
                    case Stopped _ -> pause = LOGIN_PAUSE;
                }
            }
        } finally {
            watchers.forEach(Thread::interrupt);
        }
    }

    /** Leaves a host out of the plans until a login works. Each further wait begins later, because sshd may count refusals. */
    private void watch(String name) {
        reached.remove(name);
        var host = rejoin.hosts().stream()
                .filter(found -> found.name().equals(name))
                .findFirst()
                .orElseThrow();
        var delay = delays.merge(name, LOGIN_PAUSE, (last, _) -> extend(last));
        watchers.add(Thread.startVirtualThread(() -> awaitLogin(host, delay)));
    }

    private static Duration extend(Duration pause) {
        return Collections.min(List.of(pause.multipliedBy(2), LONGEST_RETRY_PAUSE));
    }

    private sealed interface Attempt {}

    private record NothingToStop(PlanResult.PreparedPlan plan) implements Attempt {}

    private record Stopped() implements Attempt {}

    /** Another attempt may succeed, possibly without the given hosts. */
    private record Refused(Set<String> hosts) implements Attempt {}

    private record Failed() implements Attempt {}

    private Attempt stopOnReachedHosts() throws UsageException, IOException {
        logins.drainPermits();
        var request = Rejoin.createStopRequest(rejoin.request(), reached);
        if (rejoin.patience().isPositive()) {
            // A named member that already serves the current cluster is not awaited, and gets its full time to answer.
            request = request.with(
                    new RunbookLoadRequest.InputArgument("member=" + String.join(",", rejoin.members()), "-e"));
        }
        var listener = new Rejoin.DeferredProblems(_ -> {});
        var planned = runs.engine().plan(request, selectIdentity(), /* strict= */ false, listener);
        if (!(planned instanceof PlanResult.PreparedPlan plan)) {
            if (!listener.problems().equals(reportedProblems)) {
                reportedProblems = listener.problems();
                runs.listener().onProblems(reportedProblems);
            }
            var hosts = new HashSet<String>();
            for (var problem : listener.problems()) {
                if (problem.isError() && problem.code().equals(LiveEtcdCluster.SEVERAL_CLUSTERS)) {
                    return new Failed();
                }
                if (problem.isError()
                        && problem.where() instanceof Problem.ProblemLocation.HostLocation(var host, var _)
                        && reached.contains(host)) {
                    hosts.add(host);
                }
            }
            return new Refused(hosts);
        }
        var now = ClusterFacts.from(plan.plan().facts());
        if (!isConfirmedClusterCurrent(now)) {
            plan.close();
            runs.listener()
                    .onNotice("The cluster that you have confirmed as the current one is down or has been replaced.");
            return now.hosts().keySet().containsAll(rejoin.facts().hosts().keySet())
                    ? new Failed()
                    : new Refused(Set.of());
        }
        facts = now;
        if (!plan.plan().hasChanges()) {
            return new NothingToStop(plan);
        }
        shownRun = Optional.empty();
        // The facts of a booting host change all the time, and the plan stops its services whatever their state.
        var work = rejoin.describeRemainingWork(
                remaining, isConfirmedData() && facts.hosts().keySet().containsAll(remaining));
        if (operator.applyConfirmed(work.addTo(plan.withoutComparingFacts()))) {

            return new Stopped();
        }
        return operator.canRetry() ? new Refused(Set.of()) : new Failed();
    }

    private RunIdentity selectIdentity() {
        return shownRun.orElseGet(runs::createRunIdentity);
    }

    private boolean isConfirmedClusterCurrent(ClusterFacts now) {
        var confirmed = rejoin.facts().findCurrent().current();
        var current = now.findCurrent().current();
        return confirmed.isPresent()
                && current.isPresent()
                && confirmed.get().clusterId().equals(current.get().clusterId())
                && !Collections.disjoint(confirmed.get().hosts(), current.get().hosts());
    }

    private void awaitLogin(InventoryHost host, Duration delay) {
        try {
            Thread.sleep(delay);
            runs.engine().connector().forgetFailures();
            while (!Rejoin.isResponding(runs.engine(), host)) {
                Thread.sleep(LOGIN_PAUSE);
                runs.engine().connector().forgetFailures();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        reached.add(host.name());
        logins.release();
    }

    private boolean awaitNextLogin(Duration limit) throws InterruptedIOException {
        try {
            return logins.tryAcquire(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for the hosts");
        }
    }

    /** Returns why members must not join although the operator has confirmed, which was before their data could be read. */
    private Optional<String> findReasonToAsk() {
        for (var host : facts.hosts().values()) {
            boolean hasFiles = host.member()
                    .filter(member ->
                            member.data().memberPresent() && member.data().walBytes() > 0)
                    .isPresent();
            if (remaining.contains(host.host())
                    && hasFiles
                    && facts.findCurrent().findSideOf(host.host()).isEmpty()) {
                return Optional.of("the members stay stopped, because the data on " + host.host()
                        + " cannot be read and compared");
            }
        }
        return Optional.empty();
    }

    /** Returns why a member has not joined, or empty if all have. */
    private Optional<String> joinMembers() throws UsageException, IOException {
        for (var member : rejoin.members()) {
            if (!facts.hosts().containsKey(member)) {
                continue;
            }
            operator.announce("Joining " + member + ".");
            var planned = runs.engine()
                    .planToApply(
                            rejoin.createJoinRequest(member, facts), selectIdentity(), runs.strict(), runs.listener());
            shownRun = Optional.empty();
            if (planned instanceof PlanResult.PreparedPlan ready
                    && !isConfirmedClusterCurrent(ClusterFacts.from(ready.plan().facts()))) {
                ready.close();
                return Optional.of("the current cluster has changed since the confirmation");
            }
            if (remaining.size() > 1) {
                planned = rejoin.describeRemainingWork(
                                remaining, facts.hosts().keySet().containsAll(remaining))
                        .addTo(planned);
            }
            boolean succeeded = operator.applyConfirmed(planned);
            if (planned instanceof PlanResult.PreparedPlan ready && (succeeded || hasCommitted(ready.plan()))) {
                remaining.remove(member);
                noteRetainedData(member, ready.plan());
            }
            if (!succeeded) {
                return Optional.of("the run that joins " + member + " has not succeeded");
            }
        }
        return remaining.isEmpty()
                ? Optional.empty()
                : Optional.of("no login has worked on " + String.join(", ", remaining)
                        + ", whose members may start with their old data");
    }

    private boolean hasCommitted(Plan plan) throws UsageException {
        return runs.engine().store().readEvents(plan.run().id()).orElse(List.of()).stream()
                .anyMatch(RunEvent.RunCommitted.class::isInstance);
    }

    private void noteRetainedData(String member, Plan plan) {
        var own = facts.of(member).member().orElseThrow();
        var retained = ReplacedDataFinder.followMoves(
                plan,
                member,
                new MemberDataLocation(own.data().path(), own.walDir().map(DataDirectoryFacts::path)));
        dataLocations.put(
                member,
                member + ":" + retained.dataDirectory()
                        + retained.walDirectory().map(wal -> ":" + wal).orElse(""));
    }

    private List<String> describeResult(Map<ClusterSide, ObsoleteWrites> writes) {
        var lines = new ArrayList<String>();
        for (var entry : writes.entrySet()) {
            var side = entry.getValue();
            lines.addAll(Rejoin.describe(entry.getKey(), side));
            if (!side.isEmpty()) {
                lines.add("To bring such objects over from the old data:");
                side.listRecoveryCommands(facts, host -> dataLocations.getOrDefault(host, host))
                        .forEach(command -> lines.add("  " + command));
            }
        }
        lines.addAll(describeHeldHosts());
        if (remaining.isEmpty() && !writes.isEmpty()) {
            lines.addAll(Rejoin.warnAboutClients(facts));
            lines.add("next: take a backup with "
                    + SuggestedCommands.formatApplyCommand(facts, "backup", "to=after-rejoin.db"));
        }
        return lines;
    }

    private List<String> describeHeldHosts() {
        var members = new ArrayList<String>();
        var commands = new ArrayList<String>();
        for (var host : facts.hosts().values()) {
            if (rejoin.members().contains(host.host()) && !remaining.contains(host.host())) {
                continue;
            }
            HeldComponents.findMemberUnit(host).ifPresent(_ -> members.add(host.host()));
            var units = new LinkedHashSet<String>();
            HeldComponents.findUnitOfMember(host).ifPresent(units::add);
            units.addAll(HeldComponents.listApiUnits(host));
            for (var unit : units) {
                if (SystemdUnitManager.isHeldByEarlierRun(host, unit)) {
                    commands.add("  " + host.host() + ": "
                            + SystemdUnitManager.listReleaseCommands(host, unit).stream()
                                    .map(CommandText::formatCommandLine)
                                    .collect(Collectors.joining(" && ")));
                }
            }
        }
        if (members.isEmpty()) {
            return List.of();
        }
        var lines = new ArrayList<String>();
        lines.add("The members on " + String.join(", ", members)
                + " stay stopped, also after a reboot. To start them again with their old data, run as root:");
        lines.addAll(commands);
        if (remaining.isEmpty()) {
            lines.add("next: " + rejoin.suggestCommand(members).inBackticks());
        }
        return List.copyOf(lines);
    }

    private SuggestedCommand suggestContinuation(String... acceptedCodes) {
        // Without a wait, the operator confirms a plan that shows the data of every named member.
        var available = remaining.stream().filter(facts.hosts()::containsKey).toList();
        return available.isEmpty() || !isStopComplete
                ? rejoin.suggestCommand(remaining, acceptedCodes).withInputs("wait=24h")
                : rejoin.suggestCommand(available, acceptedCodes);
    }

    private void reportUnfinished(String reason) {
        var hint = remaining.isEmpty()
                ? "finish that run as its result says"
                : "after you have read the output above, continue with "
                        + suggestContinuation().inBackticks();
        operator.reportUnfinished(Problem.onCommandLine(UNFINISHED, reason, hint));
    }
}
