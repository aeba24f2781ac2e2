package dev.runbook.engine.runtime.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.runtime.journal.RunState.ActionStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RunStateTest {
    private static final Instant AT = Instant.EPOCH;

    @Test
    void tracksThousandsOfStepsWithoutChangingEarlierStates() {
        var state = RunState.initial().applyEvent(new RunEvent.RunPlanned(AT, createStage(0), Optional.empty()));
        var halfway = state;
        for (int index = 0; index < 5000; index++) {
            if (index > 0 && index % 10 == 0) {
                state = state.applyEvent(new RunEvent.StagePlanned(AT, createStage(index), Optional.empty()));
            }
            state = state.applyEvent(
                    state.plan().orElseThrow().steps().get(index).toWriteAheadEvent(AT));
            if (index == 2500) {
                halfway = state;
            }
            state = state.applyEvent(
                            new RunEvent.ActionEnded(AT, index, "a", 0, new ActionResult.SuccessResult(Duration.ZERO)))
                    .applyEvent(new RunEvent.StepEnded(AT, index));
        }

        assertThat(List.copyOf(state.steps().keySet()))
                .isEqualTo(IntStream.range(0, 5000).boxed().toList());
        assertThat(state.finished()).isEqualTo(state.steps().keySet());
        assertThat(halfway.steps()).hasSize(2501);
        assertThat(halfway.finished()).hasSize(2500);
        assertThat(Objects.requireNonNull(halfway.steps().get(2500)).status("a", 0))
                .isEqualTo(ActionStatus.IN_DOUBT);
    }

    private static RunPlan createStage(int firstStep) {
        var steps = new ArrayList<RunPlan.Step>();
        for (int index = firstStep; index < firstStep + 10; index++) {
            steps.add(new RunPlan.Step(
                    index,
                    "step",
                    "command",
                    Set.of(),
                    Map.of("a", List.of(WithheldAction.SAMPLE)),
                    false,
                    true,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty()));
        }
        return new RunPlan(
                steps,
                List.of(new RunPlan.Stage(
                        firstStep, RunPlan.StageKind.INTERMEDIATE, false, List.of(), 0, Optional.empty())));
    }
}
