package dev.runbook.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.InventoryOptions;
import dev.runbook.cli.options.OutputOptions;
import dev.runbook.formats.text.OutputStyle;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

class InventoryHintTest {
    @Command
    static final class SampleCommand {
        @Mixin
        OutputOptions output = new OutputOptions();

        @Mixin
        InventoryOptions inventory = new InventoryOptions();

        @Mixin
        ConnectionOptions connections = new ConnectionOptions();
    }

    private static String printHints(String... arguments) {
        var command = new SampleCommand();
        new CommandLine(command).parseArgs(arguments);
        var bytes = new ByteArrayOutputStream();
        var stream = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        var terminal = new Terminal(stream, stream, OutputStyle.PLAIN, false, Optional.empty(), Optional.empty());
        terminal.setDefaultInventories(command.output.inventoryArguments());
        terminal.println("runbook unlock -i INVENTORY");
        terminal.printProblems(List.of(Problem.onCommandLine("a", "failed", "runbook check -i INVENTORY")));
        return bytes.toString(StandardCharsets.UTF_8);
    }

    @Test
    void includesGivenInventoryPathsInHints() {
        assertThat(printHints("-i", "hosts.yml", "--inventory=my groups.yml"))
                .contains(
                        "runbook unlock -i hosts.yml -i 'my groups.yml'",
                        "runbook check -i hosts.yml -i 'my groups.yml'");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        next: runbook resume r1                       | next: runbook resume r1 OPTIONS
        or: runbook rollback r1  (undoes the run)     | or: runbook rollback r1 OPTIONS  (undoes the run)
        run `runbook apply x -e 'a=b c'` again        | run `runbook apply x -e 'a=b c' OPTIONS` again
        `runbook runs --from-node a`, `runbook runs`  | `runbook runs --from-node a OPTIONS`, `runbook runs`
        `runbook doctor OPTIONS --watch`              | `runbook doctor OPTIONS --watch`
        `runbook runs watch r1`, `runbook revert`     | `runbook runs watch r1`, `runbook revert`
        `runbook plan show saved`                     | `runbook plan show saved`
        """)
    void addsConnectionOptionsOnceToCommandsThatConnect(String hint, String expected) {
        var command = new SampleCommand();
        new CommandLine(command).parseArgs("--known-hosts", "my $hosts");
        var options = "--known-hosts 'my $hosts'";

        assertThat(Terminal.forCurrentProcess(command.output)
                        .completeSuggestedCommands(hint.replace("OPTIONS", options)))
                .isEqualTo(expected.replace("OPTIONS", options));
    }

    @Test
    void printsPlaceholderInHintsWhenNoInventoryIsGiven() {
        assertThat(printHints()).contains("runbook unlock -i INVENTORY", "runbook check -i INVENTORY");
    }
}
