package dev.runbook.engine.runtime.execute;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.CommandOptions;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.RunCommandAction.CommandSideEffect.ReversibleSideEffect;
import dev.runbook.api.action.SystemdUnitAction.DesiredState;
import dev.runbook.api.action.SystemdUnitAction.SetUnitState;
import dev.runbook.api.action.UnitImpact;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the order of a rollback on journaled steps, without any host. */
class RollbackOrderTest {
    private static final ActionResult SUCCESS = new ActionResult.SuccessResult(Duration.ZERO);
    private static final Action CHANGE = new FileAction.MovePath("/etc/old", "/etc/new");
    private static final String UNDO_CHANGE = new FileAction.MovePath("/etc/new", "/etc/old").describe();
    private static final String RELOAD_UNITS = "reload the systemd unit files";
    private static final String STOP_IF_NEW = "stop app.service if it was not running before";
    private static final String RESTART = "restart app.service if it was running before";

    private final List<RunPlan.Step> steps = new ArrayList<>();
    private RunState state = RunState.initial();

    @Test
    void stopsNewUnitBeforeItsFilesGoAndRestartsOldUnitAfterwards() {
        run(CHANGE, service(DesiredState.RESTARTED));

        assertThat(describeWork()).containsExactly(STOP_IF_NEW, UNDO_CHANGE, RELOAD_UNITS, RESTART);
    }

    @ParameterizedTest
    @EnumSource(names = {"STARTED", "RESTARTED"})
    void restartsServiceThatAlwaysHasGivenTheNewFiles(DesiredState desired) {
        run(CHANGE);
        addStep(service(desired), Set.of(RunPlan.CLEANUP));

        assertThat(describeWork()).containsExactly(UNDO_CHANGE, RELOAD_UNITS, RESTART);
    }

    @ParameterizedTest
    @EnumSource(names = {"STOPPED", "RESTARTED", "RELOADED"})
    void doesNotStartServiceThatAlwaysHasStopped(DesiredState desired) {
        run(service(desired), CHANGE, service(desired));
        addStep(service(DesiredState.STOPPED), Set.of(RunPlan.CLEANUP));

        assertThat(describeWork()).containsOnly(STOP_IF_NEW, UNDO_CHANGE, RELOAD_UNITS);
    }

    @Test
    void undoesAlwaysOfRunThatHasBeenResumedSince() {
        addStep(service(DesiredState.STOPPED), Set.of(RunPlan.CLEANUP));
        run(CHANGE);

        assertThat(describeWork()).containsExactly(UNDO_CHANGE, "return app.service to its previous state");
    }

    @Test
    void startsServiceOfBatchBeforeUndoingChangeThatAllHostsShare() {
        run(CHANGE);
        addStep(service(DesiredState.STOPPED), Set.of(StepExecutionRole.SERIAL, StepExecutionRole.BEGINS_BATCH));

        assertThat(describeWork())
                .containsSubsequence("return app.service to its previous state", UNDO_CHANGE, RESTART);
    }

    @Test
    void listsTheRestOfTheSameWorkAfterEachPart() {
        runStepsOfEveryKind();
        var all = RollbackOrder.listWork(state);

        for (int index = 0; index < all.size(); index++) {
            // An attempt may be repeated.
            assertThat(listPositionsWithoutAttempts(RollbackOrder.listWork(state)))
                    .isEqualTo(listPositionsWithoutAttempts(all.subList(index, all.size())));
            var work = all.get(index);
            for (var undo : work.actions().undos()) {
                state = state.applyEvent(
                        new RunEvent.UndoEnded(Instant.EPOCH, work.number(), "a", undo.index(), SUCCESS));
            }
        }

        assertThat(RollbackOrder.listWork(state)).isEmpty();
    }

    @Test
    void reservesRecordsForEveryRestartAndAttempt() {
        runStepsOfEveryKind();

        assertThat(ActionSequenceNumbers.computeMaxRecordsPerNode(new RunPlan(steps)))
                .isGreaterThanOrEqualTo(2 * steps.size() + describeWork().size());
    }

    private void runStepsOfEveryKind() {
        for (int round = 0; round < 3; round++) {
            run(command("drain", "resume"), CHANGE, command("reload", "reload"));
            for (var desired : DesiredState.values()) {
                run(service(desired));
            }
        }
    }

    private static List<UndoWork.Position> listPositionsWithoutAttempts(List<UndoWork> work) {
        return work.stream()
                .map(UndoWork::position)
                .filter(position -> position.phase() != UndoWork.Phase.ATTEMPT)
                .toList();
    }

    private List<String> describeWork() {
        return RollbackOrder.listWork(state).stream()
                .flatMap(work -> work.actions().undos().stream())
                .map(undo -> undo.action().describe())
                .toList();
    }

    private void run(Action... actions) {
        for (var action : actions) {
            addStep(action, Set.of());
        }
    }

    private void addStep(Action action, Set<StepExecutionRole> roles) {
        var step = new RunPlan.Step(
                steps.size(),
                "step",
                "test",
                roles,
                Map.of("a", List.of(action)),
                false,
                true,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        steps.add(step);
        state = state.applyEvent(step.toWriteAheadEvent(Instant.EPOCH))
                .applyEvent(new RunEvent.ActionEnded(Instant.EPOCH, step.index(), "a", 0, SUCCESS));
    }

    private static Action service(DesiredState desired) {
        var impact = new UnitImpact(List.of(), List.of(), List.of());
        return new SetUnitState("app.service", desired, impact, Duration.ofMinutes(1), false);
    }

    private static Action command(String command, String undo) {
        return new RunCommandAction(
                        List.of(command),
                        Optional.empty(),
                        Duration.ofMinutes(1),
                        new ReversibleSideEffect(List.of(undo)))
                .withOptions(CommandOptions.of(Map.of(), List.of(0)));
    }
}
