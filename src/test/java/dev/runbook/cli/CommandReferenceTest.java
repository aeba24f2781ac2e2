package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.GoldenFiles;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.usage.CommandHelp;
import dev.runbook.cli.usage.HostOperand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Help;

/** Tests that the command reference is up to date. Run with {@code -Dgolden.update=true} to regenerate the page. */
class CommandReferenceTest {
    @Test
    void keepsCommandReferenceUpToDate() throws IOException {
        GoldenFiles.assertReferencePageMatches(
                "commands.md",
                listVisibleCommands(Main.buildCommandLine(CommandEnvironment.ofProcess()))
                        .map(CommandReferenceTest::renderSection)
                        .collect(Collectors.joining("\n\n")));
    }

    @Test
    void listsEveryCommandInHelpThatFitsOnOneScreen() {
        var program = Main.buildCommandLine(CommandEnvironment.ofProcess());
        var lines = program.getUsageMessage(Help.Ansi.OFF).lines().toList();

        assertThat(lines).hasSizeLessThanOrEqualTo(40).allMatch(line -> line.length() <= 80);
        assertThat(lines)
                .filteredOn(line -> line.matches("  [a-z]+  +[A-Z].*"))
                .map(line -> line.strip().split(" ", 2)[0])
                .containsExactlyInAnyOrderElementsOf(
                        program.getHelp().subcommands().keySet());
    }

    @Test
    void showsSharedOptionsAsOneLineUnlessHelpIsRepeated(@TempDir Path directory) {
        assertThat(printHelp(directory, "doctor", "--help"))
                .contains("--backups=", "--inventory=", "--html=")
                .doesNotContain("--known-hosts", "--identity", "--json")
                .endsWith("\nShared options (SSH, passwords, backup keys, output): see -hh.\n");
        assertThat(printHelp(directory, "doctor", "-hh"))
                .contains("--backups=", "--known-hosts", "--identity", "--json");
        assertThat(printHelp(directory, "backups", "copy", "-hh")).contains("--all-missing", "--known-hosts");
    }

    private static String printHelp(Path directory, String... arguments) {
        var output = new ByteArrayOutputStream();
        var stream = new PrintStream(output, true, StandardCharsets.UTF_8);
        var variables = Map.of("RUNBOOK_STATE", "state", "RUNBOOK_CACHE", "cache");
        assertThat(Main.execute(
                        CommandEnvironment.of(variables, directory, stream, stream, Clock.systemUTC()), arguments))
                .isZero();
        return output.toString(StandardCharsets.UTF_8);
    }

    @Test
    void showsExamplesThatParseInHelpOfEveryCommand() {
        assertThat(listVisibleCommands(Main.buildCommandLine(CommandEnvironment.ofProcess())))
                .allSatisfy(command -> {
                    var name = command.getCommandSpec().qualifiedName();
                    assertThat(Stream.of(command.getCommandSpec().usageMessage().footer())
                                    .filter(line -> line.startsWith("  ")))
                            .as(name)
                            .isNotEmpty()
                            .allSatisfy(example -> {
                                assertThat(example).startsWith("  " + name);
                                var words =
                                        example.substring("  runbook ".length()).split(" ", -1);
                                var program = Main.buildCommandLine(CommandEnvironment.ofProcess(), words)
                                        .setCaseInsensitiveEnumValuesAllowed(true);
                                program.parseArgs(HostOperand.insertInventoryOption(
                                        CommandEnvironment.ofProcess(), program.getCommandSpec(), words));
                            });
                });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        doctor 127.0.0.1                           | doctor -i 127.0.0.1
        history ops@cp1:2222 shop                  | history -i ops@cp1:2222 shop
        undelete localhost root@cp1 --from b.db    | undelete localhost -i root@cp1 --from b.db
        apply -y backup root@cp1 -e to=a@b         | apply -y backup -i root@cp1 -e to=a@b
        undelete localhost --from b.db             |
        undelete rolebinding/shop/ann@example.com  |
        history ann@example.com -i prod.yml        |
        undelete localhost 127.0.0.1               | undelete localhost -i 127.0.0.1
        plan p.yml localhost --limit localhost     | plan p.yml -i localhost --limit localhost
        history 1200                               |
        apply site@2.yml -l localhost              |
        runs root@cp1                              | runs -i root@cp1
        rollback localhost root@cp1                | rollback localhost -i root@cp1
        resume RUN --from-node root@cp1            | resume -i root@cp1 RUN --from-node root@cp1
        resume localhost                           |
        runs clean localhost                       |
        unlock root@cp1                            |
        """)
    void treatsOnlyHostOperandAsInventory(String typed, @Nullable String expected) {
        var words = typed.split(" ", -1);

        assertThat(String.join(
                        " ",
                        HostOperand.insertInventoryOption(
                                CommandEnvironment.ofProcess(),
                                Main.buildCommandLine(CommandEnvironment.ofProcess(), words)
                                        .getCommandSpec(),
                                words)))
                .isEqualTo(expected == null ? typed : expected);
    }

    private static Stream<CommandLine> listVisibleCommands(CommandLine command) {
        var subcommands = command.getSubcommands().values().stream()
                .distinct()
                .filter(each -> !each.getCommandSpec().usageMessage().hidden())
                .flatMap(CommandReferenceTest::listVisibleCommands);
        return Stream.concat(Stream.of(command), subcommands);
    }

    private static String renderSection(CommandLine command) {
        command.getCommandSpec().usageMessage().autoWidth(false).width(110);
        var help = CommandHelp.renderComplete(command.setColorScheme(Help.defaultColorScheme(Help.Ansi.OFF)))
                .lines()
                .map(String::stripTrailing)
                .collect(Collectors.joining("\n"));
        return "## " + command.getCommandSpec().qualifiedName() + "\n\n```text\n" + help.strip() + "\n```";
    }
}
