package dev.runbook.cli.hints;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.CliResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;

/** An operator who knows only the original job, and picks at random among the commands that the last output suggests. */
final class HintFollower {
    private static final int MAX_SUGGESTIONS = 4;

    /** Matches a command in backticks, after a label such as {@code next:}, or on a line of its own. */
    private static final Pattern COMMAND = Pattern.compile(
            "(?:`|: |^[ $]+)(runbook (?:resume|rollback|unlock|runs --from-node|apply \\.\\.\\.) .*?)(?:`|  |$)");

    /** Matches the advice to repeat the last command with another option. */
    private static final Pattern OPTION = Pattern.compile(
            "(?:pass|with|add) `?(--unreachable [\\w,]+|-e allow=[\\w,-]+|--trust-plan \\w+|--from-node etcd\\d|--force)");

    /** The only work that the output may leave to a person, because nothing else is broken: to bring the lost hosts back. */
    private static final Pattern NEEDS_REPAIR = Pattern.compile("fix the listed problems|When the host is back");

    private final IncidentSite site;
    private final Random random;
    private final StringBuilder transcript = new StringBuilder();

    HintFollower(IncidentSite site, Random random) {
        this.site = site;
        this.random = random;
    }

    /**
     * Runs a command of the operator's own, and then follows suggestions until the reachable hosts are unlocked.
     *
     * @return whether the last command has applied the job again
     */
    boolean unlockHosts(String firstCommand) throws IOException {
        var followed = new ArrayList<String>();
        var command = firstCommand;
        var result = run(command);
        while (!site.listLockedReachableHosts().isEmpty()) {
            var suggestions = listSuggestions(command, result);
            assertThat(suggestions)
                    .as("suggestions after%n%s", transcript)
                    .isNotEmpty()
                    .noneMatch(followed::contains);
            assertThat(followed).as("commands in%n%s", transcript).hasSizeLessThan(MAX_SUGGESTIONS);
            command = suggestions.get(random.nextInt(suggestions.size()));
            followed.add(command);
            result = run(command);
        }
        boolean hasApplied = command.startsWith("runbook apply");
        if (hasApplied || site.listLostHosts().isEmpty()) {
            // A resumed rollback exits with status 1, and a run that stops after a command without an undo exits with
            // 3.
            assertThat(result.exitCode())
                    .as("last status in%n%s", transcript)
                    .isIn(hasApplied ? List.of(0) : List.of(0, 1, 3));
        }
        return hasApplied;
    }

    private CliResult run(String command) throws IOException {
        var result = site.run(command);
        System.out.printf(
                "  status %d after %d s: %s%n",
                result.exitCode(), result.elapsed().toSeconds(), command.replaceAll(" (-i|--known-hosts) \\S+", ""));
        transcript.append("$ ").append(command).append('\n').append(result);
        assertThat(result.toString()).doesNotContain("internal error");
        return result;
    }

    private List<String> listSuggestions(String lastCommand, CliResult result) {
        var commands = new LinkedHashSet<String>();
        var options = new LinkedHashSet<String>();
        for (var line : (result.stdout() + result.stderr()).lines().toList()) {
            // The reason for a rollback quotes the command that asked for it.
            if (!line.startsWith("reason:") && !NEEDS_REPAIR.matcher(line).find()) {
                COMMAND.matcher(line).results().forEach(match -> commands.add(fillIn(match.group(1))));
                OPTION.matcher(line).results().forEach(match -> options.add(match.group(1)));
            }
        }
        if (commands.isEmpty()) {
            options.forEach(option -> commands.add(lastCommand + " " + option));
        }
        return List.copyOf(commands);
    }

    private String fillIn(String command) {
        // The suggestion already has the connection options.
        var job = site.formatJob().replaceFirst(" --known-hosts .*", "");
        return command.replace("runbook apply ...", job)
                .replace("INVENTORY", site.inventory().toString())
                .replace("HOST", site.listLockedReachableHosts().getFirst());
    }

    @Override
    public String toString() {
        return transcript.toString();
    }
}
