package dev.runbook.engine.runtime.execute;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.RunCommandAction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReconnectBudgetTest {
    private static final Action ACTION = new RunCommandAction(
            List.of("true"),
            Optional.empty(),
            Duration.ofMinutes(5),
            new RunCommandAction.CommandSideEffect.NoSideEffect());

    private final ReconnectBudget budget = new ReconnectBudget();

    private int countRepetitions(long number, Duration sessionLength) {
        int count = 0;
        while (budget.allowsAnotherAttempt(number, ACTION, sessionLength)) {
            count++;
        }
        return count;
    }

    @Test
    void reconnectsUntilDeadlineOfActionHasPassed() {
        assertThat(countRepetitions(1, Duration.ofSeconds(30))).isEqualTo(11);
    }

    @Test
    void repeatsEachActionTwiceIfItsSessionEndsAtOnceOrItHangs() {
        assertThat(countRepetitions(1, Duration.ZERO)).isEqualTo(2);
        assertThat(countRepetitions(2, Duration.ofMinutes(6))).isEqualTo(2);
    }
}
