package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.language.AllowedProblems;
import dev.runbook.engine.runtime.execute.RunCancellationSignal.CancellationMode;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.StepVerdict;
import dev.runbook.engine.transport.LoginRequest;
import dev.runbook.engine.transport.LoginResult;
import dev.runbook.engine.transport.LoginResult.Kind;
import dev.runbook.engine.transport.NodeSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Proves that the hosts which a run has changed still accept a new login, while their sessions are still open.
 *
 * <p>The journal does not record a proof, because a later process has to log in itself.
 */
final class LoginGuard {
    private static final String NOT_CHECKED = "login-not-checked";
    private static final String ACCEPTANCE_HINT =
            "the run closes this login on purpose, start a new run with `-e allow=" + AllowedProblems.LOGIN_CLOSED
                    + "`";

    private final NodeSet fleet;
    private final RunEventRecorder log;
    private final RunCancellationSignal interrupt;
    private LoginPolicy policy = LoginPolicy.DEFAULT;

    /** The first step that no login has followed yet. */
    private int firstUnprovenStep;

    /** The latest result of each host that has not accepted a login. */
    private final Map<String, LoginResult> failures = new TreeMap<>();

    /** The hosts that have refused a login, and that accept one after the rollback. */
    private final Set<String> reopenedHosts = new TreeSet<>();

    private List<StepVerdict> newestVerdicts = List.of();
    private boolean hasFailedRun;
    private boolean hasCheckedAfterFailure;

    LoginGuard(NodeSet fleet, RunEventRecorder log, RunCancellationSignal interrupt) {
        this.fleet = fleet;
        this.log = log;
        this.interrupt = interrupt;
        firstUnprovenStep = log.state().findNextStep().map(RunPlan.Step::index).orElseGet(this::countSteps);
    }

    void setPolicy(LoginPolicy policy) {
        this.policy = policy;
    }

    /** Sets the verdicts on the stage that has just ended. The journal receives them only with the next stage. */
    void setNewestVerdicts(List<StepVerdict> verdicts) {
        newestVerdicts = verdicts;
    }

    Optional<StopCause> checkIfDueBefore(RunPlan.Step step, Set<String> activeHosts) {
        return isDueBefore(step) ? checkBefore(step.index(), activeHosts, new TreeMap<>()) : Optional.empty();
    }

    /** A committed run is resumed even without some hosts, but must not succeed while one of them may be locked out. */
    Optional<StopCause> checkAtEnd(Set<String> activeHosts, Map<String, RunOutcome.UnresolvedAction> lostHosts) {
        var reasons = new TreeMap<String, String>();
        if (!lostHosts.isEmpty() && !policy.allowsClosedLogin()) {
            lostHosts.forEach((host, lost) -> reasons.put(host, lost.failure().summary()));
            reasons.keySet().retainAll(findChangedHosts(0, countSteps()));
        }
        return checkBefore(countSteps(), activeHosts, reasons);
    }

    /** Returns whether a step passes the earlier changes on to further hosts, or ends a session. */
    private boolean isDueBefore(RunPlan.Step step) {
        boolean reboots = step.streamActions().anyMatch(action -> action.hasEffect(Effect.RebootsHost.class));
        return step.index() > firstUnprovenStep
                && (reboots || step.roles().contains(StepExecutionRole.BEGINS_BATCH))
                && !fleet.isSimulated()
                // A failed check may stop the run, and an outage must end first.
                && !isOpen(StepExecutionRole.BEGINS_OUTAGE, StepExecutionRole.ENDS_OUTAGE, step.index())
                && !isOpen(StepExecutionRole.STOPS_MEMBERS, StepExecutionRole.STARTS_MEMBERS, step.index());
    }

    /** Returns whether the steps before the given index have begun something that a later step ends. */
    private boolean isOpen(StepExecutionRole begins, StepExecutionRole ends, int index) {
        for (var step :
                log.state().plan().orElseThrow().steps().subList(0, index).reversed()) {
            if (!step.actions().isEmpty() && step.roles().contains(ends)) {
                return false;
            }
            if (!step.actions().isEmpty() && step.roles().contains(begins)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Checks those of the given hosts that the run has changed since the last check.
     *
     * @param nextStep the index of the next step, or the number of steps at the end of the run
     * @param reasons the failures that are already known, by host
     * @return the cause, if the run must not continue
     */
    private Optional<StopCause> checkBefore(int nextStep, Set<String> activeHosts, Map<String, String> reasons) {
        var hosts = findHostsToCheck(firstUnprovenStep, nextStep);
        hosts.retainAll(activeHosts);
        boolean isCommitted = RunDecision.findStepMode(log.state()) == RunDecision.StepMode.COMMITTED;
        check(hosts, 2, () -> isCommitted ? isStopForced() : interrupt.requestedMode() != CancellationMode.NONE);
        failures.forEach((host, result) -> {
            if (isError(result)) {
                reasons.put(host, result.reason());
            }
        });
        if (reasons.isEmpty()) {
            firstUnprovenStep = nextStep;
            return Optional.empty();
        }
        hasFailedRun = failures.values().stream().anyMatch(this::isError);
        return Optional.of(new StopCause.LoginFailed(reasons, hasFailedRun ? findObstacle() : Optional.empty()));
    }

    /** Returns why a rollback cannot be expected to reopen the logins that have failed. */
    private Optional<String> findObstacle() {
        var refusing = listHostsWith(Kind.REFUSED);
        if (refusing.isEmpty()) {
            return Optional.of("no host has refused the login, so the cause need not be a change of this run");
        }
        int checkpoint = log.state().findLastCheckpoint().orElse(-1);
        refusing.retainAll(findChangedHosts(firstUnprovenStep, checkpoint));
        return refusing.isEmpty()
                ? Optional.empty()
                : Optional.of("the checkpoint at "
                        + log.state()
                                .plan()
                                .orElseThrow()
                                .steps()
                                .get(checkpoint)
                                .describePosition() + " keeps the changes on " + String.join(", ", refusing));
    }

    /** Checks the hosts of a run that has failed, because every way to continue or revert that run needs a login. */
    void checkAfterFailure() {
        boolean isRolledBack = RunDecision.resumesRollback(log.state());
        if (hasCheckedAfterFailure || isStopForced() || (hasFailedRun && !isRolledBack)) {
            return;
        }
        hasCheckedAfterFailure = true;
        // An undo is a change too, even if a login has followed its step.
        int firstUndoneStep = isRolledBack ? log.state().findLastCheckpoint().orElse(-1) + 1 : countSteps();
        var hosts = findHostsToCheck(Math.min(firstUnprovenStep, firstUndoneStep), countSteps());
        // The result already names a lost host.
        hosts.removeIf(host -> !fleet.node(host).hasOpenSession());
        var refusing = listHostsWith(Kind.REFUSED);
        // Without a rollback, a task that has failed may have been denied just now.
        check(hosts, isRolledBack ? 2 : 1, this::isStopForced);
        refusing.removeAll(failures.keySet());
        reopenedHosts.addAll(refusing);
    }

    private boolean isStopForced() {
        return interrupt.requestedMode() == CancellationMode.STOP_NOW;
    }

    private void check(Set<String> hosts, int maxDenials, BooleanSupplier cancelled) {
        var results = NodeSet.runInParallel(hosts, host -> {
            var request = new LoginRequest(
                    policy.isAttended(),
                    !policy.allowsClosedLogin(),
                    maxDenials,
                    cancelled,
                    status -> log.observer().onNotice(host + ": " + status));
            return fleet.node(host).checkNewLogin(request);
        });
        failures.putAll(results);
        failures.values().removeIf(result -> result.kind() == Kind.ACCEPTED);
    }

    /**
     * Returns the hosts on which a range of steps may have closed the login. A command that is declared to change
     * nothing counts on a host that the run has changed before, because such a command often reloads a service.
     */
    private Set<String> findHostsToCheck(int from, int to) {
        var hosts = findHosts(
                from, to, (action, _) -> action.changesHostState() && action.hasEffect(Effect.RunsCommand.class));
        hosts.retainAll(findChangedHosts(0, from));
        hosts.addAll(findChangedHosts(from, to));
        return hosts;
    }

    /** Returns the hosts that a range of steps has changed, even if the changes were undone. The end is exclusive. */
    private Set<String> findChangedHosts(int from, int to) {
        return findHosts(from, to, LoginGuard::isChange);
    }

    private Set<String> findHosts(int from, int to, BiPredicate<Action, @Nullable StepVerdict> isRelevant) {
        var hosts = new TreeSet<String>();
        if (fleet.isSimulated()) {
            return hosts;
        }
        var verdicts = log.state().collectVerdicts(newestVerdicts);
        for (int number = from; number < to; number++) {
            var step = log.state().steps().get(number);
            if (step == null || !policy.needsCheck().test(step.type())) {
                continue;
            }
            for (var host : step.actions().keySet()) {
                var verdict = verdicts.getOrDefault(number, Map.of()).get(host);
                if (step.hasAction(
                        host, (action, status) -> status.hasEverBegun() && isRelevant.test(action, verdict))) {
                    hosts.add(host);
                }
            }
        }
        return hosts;
    }

    /** As for a rollback, the author's {@code changed_when} decides for a command. A reboot logs in itself. */
    private static boolean isChange(Action action, @Nullable StepVerdict verdict) {
        boolean isReportedAsUnchanged =
                verdict != null && !verdict.changed() && action.hasEffect(Effect.RunsCommand.class);
        return action.countsAsChange()
                && !action.isDeclaredUnchanged()
                && !isReportedAsUnchanged
                && !action.hasEffect(Effect.RebootsHost.class);
    }

    private int countSteps() {
        return log.state().plan().map(plan -> plan.steps().size()).orElse(0);
    }

    private boolean isError(LoginResult result) {
        return result.kind() != Kind.NEEDS_PERSON && !policy.allowsClosedLogin();
    }

    private List<String> listHostsWith(Kind kind) {
        var hosts = new ArrayList<>(failures.keySet());
        hosts.removeIf(host -> Objects.requireNonNull(failures.get(host)).kind() != kind);
        return hosts;
    }

    LoginReport createReport() {
        var problems = new ArrayList<Problem>();
        for (var host : reopenedHosts) {
            problems.add(Problem.onHost(
                            host,
                            AllowedProblems.LOGIN_CLOSED,
                            "the run had closed the login, and a new login works again after the rollback",
                            "correct the task that closes the login. If " + ACCEPTANCE_HINT)
                    .asWarning());
        }
        failures.forEach((host, result) -> {
            var problem = describe(host, result);
            problems.add(isError(result) ? problem : problem.asWarning());
        });
        var closed = listHostsWith(Kind.REFUSED);
        var rescuable = new ArrayList<>(closed);
        rescuable.removeIf(
                host -> policy.allowsClosedLogin() || !fleet.node(host).hasOpenSession());
        closed.addAll(listHostsWith(Kind.UNREACHABLE));
        return new LoginReport(problems, closed, rescuable);
    }

    private Problem describe(String host, LoginResult result) {
        var repair = policy.allowsClosedLogin()
                ? "a later run or a revert needs another login, such as another user or port in the inventory"
                : "no command can connect until you repair the login, for example on the host's console. If "
                        + ACCEPTANCE_HINT;
        return switch (result.kind()) {
            case REFUSED ->
                Problem.onHost(
                        host, AllowedProblems.LOGIN_CLOSED, "the host refuses new logins: " + result.reason(), repair);
            case UNREACHABLE ->
                Problem.onHost(
                        host,
                        AllowedProblems.LOGIN_CLOSED,
                        "a new login does not reach the host: " + result.reason(),
                        "check the network and any jump host. If they work, " + repair);
            case CREDENTIAL_EXPIRED ->
                Problem.onHost(
                        host,
                        NOT_CHECKED,
                        "a new login was denied, but " + result.reason(),
                        "renew that credential on this machine, and check that you can log in");
            case NEEDS_PERSON ->
                Problem.onHost(
                        host,
                        NOT_CHECKED,
                        "a new login was not checked, because " + result.reason(),
                        "check that you can still log in");
            case ACCEPTED -> throw new IllegalArgumentException("an accepted login is no problem");
        };
    }
}
