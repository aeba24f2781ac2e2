package dev.runbook.api.action;

import dev.runbook.api.model.StoredName;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Waits until a probe succeeds. With {@link ActionExecutionPhase#BACKWARD}, the action waits only during a rollback. A
 * rollback runs in reverse order, so a wait that is placed before another action checks the state after that action is
 * undone.
 */
@StoredName("wait.for-probe")
public record WaitForProbeAction(Probe probe, Duration deadline, ActionExecutionPhase direction) implements Action {
    /** The minimum timeout for a wait during a rollback. It overrides a step's shorter {@code timeout}. */
    private static final Duration MIN_ROLLBACK_DEADLINE = Duration.ofMinutes(2);

    @Override
    public List<Effect> effects() {
        return List.of(new Effect.WaitsFor(probe));
    }

    @Override
    public String describe() {
        return "wait until " + probe.describe();
    }

    @Override
    public boolean changesHostState() {
        return false;
    }

    /** A runbook waits for a path because another program is about to create or remove it. */
    @Override
    public boolean mayChangeUnknownPaths() {
        return probe instanceof Probe.PathExistsProbe || probe instanceof Probe.PathAbsentProbe;
    }

    @Override
    public Stream<String> streamSecretNames() {
        return probe.findShellCall().stream().flatMap(ShellCall::streamSecretNames);
    }

    @Override
    public boolean isRepeatableCheck() {
        return true;
    }

    @Override
    public RollbackStrategy rollbackStrategy() {
        return direction.appliesToRollback()
                ? RollbackStrategy.ofActions(
                        new WaitForProbeAction(probe, computeRollbackDeadline(), ActionExecutionPhase.FORWARD))
                : RollbackStrategy.NONE;
    }

    /**
     * Returns a copy of this wait action whose timeout is long enough for a service to load its data. The
     * timeout is extended only if the action runs solely during a rollback. Otherwise, the action is returned
     * unchanged.
     */
    public WaitForProbeAction withExtraRollbackTime(Duration loadTime) {
        var minimum = MIN_ROLLBACK_DEADLINE.plus(loadTime);
        return direction.appliesToNormalRun() || computeRollbackDeadline().compareTo(minimum) >= 0
                ? this
                : new WaitForProbeAction(probe, minimum, direction);
    }

    private Duration computeRollbackDeadline() {
        return deadline.compareTo(MIN_ROLLBACK_DEADLINE) < 0 ? MIN_ROLLBACK_DEADLINE : deadline;
    }
}
