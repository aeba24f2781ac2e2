package dev.runbook.etcd.backup.schedule;

import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A runbook that is applied on a recurring schedule.
 *
 * @param name the name for units, files and Kubernetes objects, consisting of lowercase letters, digits and dashes
 * @param title the name declared in the runbook
 * @param binary the path of the CLI on the machine that runs the schedule
 * @param runbook the absolute path of the runbook
 * @param inventories absolute paths or comma-separated host lists
 * @param values input values, each either {@code NAME=VALUE} or {@code @} followed by an absolute path
 * @param options additional arguments for {@code apply}
 * @param times the schedule, in the syntax of the scheduler
 * @param zone the time zone of the schedule, or empty for the machine's time zone
 * @param timeout the maximum duration of a run
 */
public record ScheduledRun(
        String name,
        String title,
        String binary,
        String runbook,
        List<String> inventories,
        List<String> values,
        List<String> options,
        String times,
        Optional<ZoneId> zone,
        Duration timeout) {
    /** The directory that contains the SSH key and the known hosts file on the machine that runs the scheduled job. */
    static final String CONFIG_DIRECTORY = "/etc/runbook";

    static final String KEY = "ssh-key";
    static final String KNOWN_HOSTS = "known_hosts";

    /** The home and state directory of the {@code runbook} user. */
    static final String STATE_DIRECTORY = "/var/lib/runbook";

    public ScheduledRun {
        inventories = List.copyOf(inventories);
        values = List.copyOf(values);
        options = List.copyOf(options);
    }

    /**
     * Returns the CLI arguments for the scheduled run. {@code pathMapper} converts each local path to the corresponding
     * path in the environment where the scheduled job runs.
     */
    List<String> buildArguments(UnaryOperator<String> pathMapper) throws InvalidScheduleException {
        var arguments = new ArrayList<>(List.of("apply", pathMapper.apply(runbook)));
        for (var inventory : inventories) {
            arguments.addAll(List.of("-i", isInventoryFile(inventory) ? pathMapper.apply(inventory) : inventory));
        }
        for (var value : values) {
            arguments.addAll(
                    List.of("-e", isInputFileReference(value) ? "@" + pathMapper.apply(value.substring(1)) : value));
        }
        arguments.addAll(options);
        arguments.add("--yes");
        for (var argument : arguments) {
            if (argument.chars().anyMatch(Character::isISOControl)) {
                throw new InvalidScheduleException(
                        "arguments of a scheduled run cannot contain line breaks or other control characters, but got"
                                + " \""
                                + argument.replaceAll("\\p{Cntrl}", "?")
                                + "\"; put the values in a file and pass `-e @FILE`");
            }
        }
        return arguments;
    }

    /** Returns the options that select the SSH key and the known hosts file in the given directory. */
    static List<String> buildSshOptions(String directory) {
        return List.of("--private-key", directory + "/" + KEY, "--known-hosts", directory + "/" + KNOWN_HOSTS);
    }

    List<String> listNonSecretFiles() {
        return Stream.concat(Stream.of(runbook), inventories.stream().filter(ScheduledRun::isInventoryFile))
                .toList();
    }

    /** Returns the paths of the files with input values, which may contain secrets. */
    List<String> listInputValueFiles() {
        return values.stream()
                .filter(ScheduledRun::isInputFileReference)
                .map(value -> value.substring(1))
                .toList();
    }

    /** Returns the local paths of all files that the scheduled run reads. */
    List<String> listFiles() {
        return Stream.of(List.of(binary), listNonSecretFiles(), listInputValueFiles())
                .flatMap(List::stream)
                .toList();
    }

    private static boolean isInventoryFile(String inventory) {
        return inventory.startsWith("/");
    }

    private static boolean isInputFileReference(String value) {
        return value.startsWith("@");
    }
}
