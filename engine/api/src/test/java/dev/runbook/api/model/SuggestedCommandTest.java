package dev.runbook.api.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.SuggestedCommand.Invocation;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SuggestedCommandTest {
    private static final Invocation INVOCATION = new Invocation(
            List.of("/a.jar"), List.of("hosts.yml", "my groups.yml"), List.of("--known-hosts", "my $hosts"));

    @ParameterizedTest
    @ValueSource(strings = {"resume r1", "plan x", "runs --from-node a", "runs clean r1", "snapshot diff a --live"})
    void addsConnectionOptionsToCommandThatConnects(String arguments) {
        assertThat(SuggestedCommand.of(arguments.split(" ")).format(INVOCATION))
                .isEqualTo("runbook --plugin /a.jar " + arguments + " --known-hosts 'my $hosts'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"runs", "runs watch r1", "plan show saved", "validate x"})
    void addsOnlyPluginsToOtherCommands(String arguments) {
        assertThat(SuggestedCommand.of(arguments.split(" ")).format(INVOCATION))
                .isEqualTo("runbook --plugin /a.jar " + arguments);
    }

    @Test
    void insertsOptionsOnceAtTheirPositions() {
        var command = SuggestedCommand.of("doctor")
                .withInventory()
                .withConnectionOptions()
                .with("--watch");

        assertThat(command.format(INVOCATION))
                .isEqualTo(
                        "runbook --plugin /a.jar doctor -i hosts.yml -i 'my groups.yml' --known-hosts 'my $hosts' --watch");
        assertThat(command.format(Invocation.NONE)).isEqualTo("runbook doctor -i INVENTORY --watch");
    }

    @Test
    void keepsArgumentsThatLookLikePlaceholdersOrShellSyntax() {
        var command = SuggestedCommand.of("validate", "-i", "INVENTORY").withInputs("a=it's $b");

        assertThat(CommandText.splitCommandLine(command.format(INVOCATION)))
                .endsWith("validate", "-i", "INVENTORY", "-e", "a=it's $b");
    }
}
