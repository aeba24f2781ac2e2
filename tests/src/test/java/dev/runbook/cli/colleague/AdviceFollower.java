package dev.runbook.cli.colleague;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.doctor.JsonDiagnosis;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.OperatorShell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An operator who knows the inventory and the snapshot, but not what the colleague has done. After a first look, the
 * operator runs only commands that the output suggests, and asks {@code doctor} whenever there is no suggestion.
 */
final class AdviceFollower {
    private static final int MAX_SUGGESTIONS = 8;

    private static final Pattern CONNECTION_OPTION = Pattern.compile(" (-i|-o|--known-hosts|--from-node) \\S+");

    /** Matches a command in backticks, after a label such as {@code next:}, or on a line of its own. */
    private static final Pattern COMMAND = Pattern.compile(
            "(?:`|: |^[ #]*)(runbook (?:resume|rollback|unlock|doctor|runs --from-node|apply) .*?)(?:`|  |$)");

    /** Matches the advice to repeat the last command with another option. */
    private static final Pattern OPTION = Pattern.compile("--file FILE|--trust-plan \\w+");

    /** How following the advice has ended. */
    enum Ending {
        HEALTHY,
        /** Every suggested command has been tried. */
        LEFT_TO_PERSON
    }

    private final Hosts hosts;
    private final Scenario scenario;
    private final OperatorShell shell;
    private final List<String> followed = new ArrayList<>();
    private final StringBuilder transcript = new StringBuilder();
    private final StringBuilder output = new StringBuilder();

    /** Creates an operator on the machine whose state is in {@code directory/state}. */
    AdviceFollower(Hosts hosts, Scenario scenario, Path directory) throws IOException {
        this.hosts = hosts;
        this.scenario = scenario;
        shell = new OperatorShell(directory);
        shell.define("INVENTORY", hosts.cluster().fleet().inventory());
        shell.define("HOST", hosts.nodes().getFirst().name());
    }

    Ending recover() {
        followSuggestions(takeFirstLook());
        while (true) {
            var diagnosis = diagnose();
            if (diagnosis.isHealthy()) {
                return Ending.HEALTHY;
            }
            var scripts = new ArrayList<String>();
            for (var step : diagnosis.causes().getFirst().steps()) {
                if (step.isRepair()) {
                    scripts.add(step.script());
                }
            }
            if (choose(scripts).isEmpty()) {
                return Ending.LEFT_TO_PERSON;
            }
            followSuggestions(scripts);
        }
    }

    private List<String> takeFirstLook() {
        return switch (scenario.firstLook()) {
            case HOLD -> readHold();
            case RUNS -> findCommands(run("runbook runs --from-node HOST -i INVENTORY"));
            case DOCTOR -> List.of();
        };
    }

    /** Returns the commands in the first hold that the colleague has left in place. */
    private List<String> readHold() {
        for (var node : hosts.nodes()) {
            var hold = hosts.call(node, "show_hold");
            if (!hold.isEmpty()) {
                transcript.append("the hold on ").append(node.name()).append(":\n" + hold);
                var commands = findCommands(hold);
                assertThat(commands).as("commands in the hold").isNotEmpty();
                return commands;
            }
        }
        return List.of();
    }

    /** Runs one of the scripts, and then the commands that the output suggests, until one succeeds or none is left. */
    private void followSuggestions(List<String> first) {
        var script = choose(first);
        while (script.isPresent()) {
            assertThat(followed).as("the suggestions so far").hasSizeLessThan(MAX_SUGGESTIONS);
            followed.add(abbreviate(script.get()));
            script = choose(runScript(script.get()));
        }
    }

    /** Chooses the first script that is new, but follows the preference between a resume and a rollback. */
    private Optional<String> choose(List<String> scripts) {
        var unwanted = scenario.prefersRollback() ? "runbook resume " : "runbook rollback ";
        return scripts.stream()
                .filter(script -> !followed.contains(abbreviate(script)))
                .min(Comparator.comparing(script -> script.startsWith(unwanted)));
    }

    private static String abbreviate(String script) {
        return CONNECTION_OPTION.matcher(script).replaceAll("");
    }

    /** Runs the commands of a script until one fails, and returns the commands that the failure suggests. */
    private List<String> runScript(String script) {
        for (var command : script.lines().toList()) {
            var result = run(command);
            if (command.startsWith("runbook runs ")) {
                return findCommands(result);
            }
            if (result.exitCode() != ExitCode.DONE.number()) {
                var option = OPTION.matcher(result.toString());
                return option.find()
                        ? List.of(command + " "
                                + option.group()
                                        .replace("FILE", hosts.snapshot().toString()))
                        : findCommands(result);
            }
        }
        return List.of();
    }

    private static List<String> findCommands(CliResult result) {
        return findCommands(result.stdout() + result.stderr());
    }

    private static List<String> findCommands(String text) {
        var commands = new ArrayList<String>();
        for (var line : text.lines().toList()) {
            // The reason for a rollback quotes the command that asked for it.
            if (!line.startsWith("reason:")) {
                COMMAND.matcher(line).results().forEach(match -> commands.add(match.group(1)));
            }
        }
        // The operator asks doctor anyway if nothing else is suggested.
        commands.removeIf(command -> command.startsWith("runbook doctor "));
        return commands;
    }

    private JsonDiagnosis diagnose() {
        var diagnosis = JsonDiagnosis.parse(run("runbook doctor --json --duration 0s -i INVENTORY"));
        assertThat(diagnosis.isHealthy() || !diagnosis.causes().isEmpty())
                .as("doctor names a cause unless the cluster is healthy")
                .isTrue();
        return diagnosis;
    }

    private CliResult run(String command) {
        // Only this machine knows where it keeps the host keys.
        boolean lacksHostKeys = command.startsWith("runbook ") && !command.contains("--known-hosts");
        var result = shell.execute(lacksHostKeys ? command + " --known-hosts " + hosts.knownHosts() : command);
        System.out.printf(
                "  status %d after %d s: %s%n",
                result.exitCode(), result.elapsed().toSeconds(), abbreviate(command));
        var printed = result.toString().replaceAll("(?m)^.*\"type\":\"certificate\".*\n", "");
        output.append(printed);
        transcript.append("$ ").append(command).append('\n').append(printed);
        assertThat(printed).doesNotContain("internal error");
        return result;
    }

    /** Returns everything that the commands have printed. */
    String output() {
        return output.toString();
    }

    /** Returns every command with its output. */
    String transcript() {
        return transcript.toString();
    }
}
