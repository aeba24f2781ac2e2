package dev.runbook.cli.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** A user who names one host instead of an inventory. {@code state} holds the inventories that discovery saves. */
public record SingleHostOperator(TestCluster fleet, Path state, Path knownHosts) {
    public SingleHostOperator(TestCluster fleet, Path state) {
        this(fleet, state, fleet.directory().resolve("known_hosts"));
    }

    public CliResult run(TestClusterNode host, String... command) {
        return new CliRunner(state).run(buildArguments(host, command));
    }

    /**
     * Runs {@code doctor} for a cluster that an unfinished run holds, and returns the arguments of the first command that it prints.
     *
     * @param command a pattern for the name of the command
     */
    public List<String> askDoctor(TestClusterNode host, String command) {
        var diagnosis = run(host, "doctor", "--duration=0s").expect(ExitCode.CHANGES);
        var printed =
                Pattern.compile("(?m)runbook ((" + command + ") \\S+ -i .*)$").matcher(diagnosis.stdout());
        assertThat(printed.find()).as("a command in%n%s", diagnosis).isTrue();
        return new ArrayList<>(List.of(printed.group(1).split(" ", -1)));
    }

    public List<String> buildArguments(TestClusterNode host, String... command) {
        var arguments = new ArrayList<>(List.of(command));
        arguments.add("root@" + host.address());
        arguments.add("--known-hosts=" + knownHosts);
        arguments.add("--private-key=" + fleet.directory().resolve("id_ed25519"));
        return arguments;
    }

    /** Runs the suggested command that follows the given condition. */
    CliResult follow(CliResult refusal, String condition) {
        return new CliRunner(state).run(findSuggestion(refusal, condition));
    }

    /** Returns the arguments of the suggested command that follows the given condition. */
    public static List<String> findSuggestion(CliResult refusal, String condition) {
        var command = Pattern.compile(Pattern.quote(condition) + ", run `runbook ([^`]+)`")
                .matcher(refusal.stderr());
        assertThat(command.find())
                .as("a command after \"%s\" in%n%s", condition, refusal)
                .isTrue();
        assertThat(command.group(1))
                .as("the saved inventory holds the SSH settings")
                .doesNotContain("--known-hosts", "--private-key");
        return List.of(command.group(1).split(" ", -1));
    }
}
