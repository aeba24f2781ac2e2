package dev.runbook.engine.controller.reports.live;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.CommandOptions;
import dev.runbook.api.action.RunCommandAction;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RunningActionFormatterTest {
    @Test
    void hidesArgumentsOfConcealedCommand() {
        var command = new RunCommandAction(
                        List.of("login", "tiger-lily"),
                        Optional.empty(),
                        Duration.ZERO,
                        new RunCommandAction.CommandSideEffect.NoSideEffect())
                .withOptions(CommandOptions.of(Map.of(), List.of(0)));

        assertThat(RunningActionFormatter.describe(command)).contains("tiger-lily");
        assertThat(RunningActionFormatter.describe(command.conceal())).doesNotContain("tiger-lily");
    }
}
