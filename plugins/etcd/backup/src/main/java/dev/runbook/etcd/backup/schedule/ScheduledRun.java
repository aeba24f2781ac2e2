package dev.runbook.etcd.backup.schedule;

import dev.runbook.engine.transport.shell.script.ShellQuoter;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A command that a scheduler starts.
 *
 * @param name the name for units, files and Kubernetes objects, consisting of lowercase letters, digits and dashes
 * @param command the binary and its arguments with absolute paths, without the options for SSH
 * @param privateFiles the files in the command that the job reads as {@link Credentials}
 * @param newDirectories the directories that the job writes to, and that do not exist yet
 * @param times the schedule, in the syntax of the scheduler
 * @param zone the time zone of the schedule, or empty for the machine's time zone
 * @param timeout the maximum duration of a run
 */
public record ScheduledRun(
        String name,
        String title,
        List<String> command,
        List<String> privateFiles,
        List<String> newDirectories,
        String times,
        Optional<ZoneId> zone,
        Duration timeout) {
    static final String CONFIG_DIRECTORY = "/etc/runbook";
    public static final String SSH_KEY = CONFIG_DIRECTORY + "/ssh-key";
    static final String KNOWN_HOSTS = CONFIG_DIRECTORY + "/known_hosts";

    public ScheduledRun {
        command = List.copyOf(command);
        privateFiles = List.copyOf(privateFiles);
        newDirectories = List.copyOf(newDirectories);
    }

    List<String> buildCommand() throws InvalidScheduleException {
        requireSingleLines(command);
        return Stream.concat(command.stream(), Stream.of("--private-key", SSH_KEY, "--known-hosts", KNOWN_HOSTS))
                .toList();
    }

    static void requireSingleLines(List<String> words) throws InvalidScheduleException {
        for (var word : words) {
            if (word.chars().anyMatch(Character::isISOControl)) {
                throw new InvalidScheduleException(
                        "arguments of a scheduled run cannot contain line breaks or other control characters, but got \""
                                + word.replaceAll("\\p{Cntrl}", "?")
                                + "\"; put the values in a file and pass `-e @FILE`");
            }
        }
    }

    Credentials credentials() {
        return new Credentials(Stream.concat(Stream.of(SSH_KEY, KNOWN_HOSTS), privateFiles.stream())
                .toList());
    }

    /** Returns comments with the commands that prepare a machine for the job. */
    String renderSetup(String ownerOfKey) throws InvalidScheduleException {
        requireSingleLines(newDirectories);
        return """
            # Setup:   %s
            #          install -D -o %s -m 600 KEY %s; install -m 644 KNOWN_HOSTS %s
            """.formatted(JobUser.CREATE_COMMAND, ownerOfKey, SSH_KEY, KNOWN_HOSTS)
                + Stream.concat(Stream.of(JobUser.HOME), newDirectories.stream())
                        .map(path -> "#          install -d -o runbook -m 700 " + ShellQuoter.quote(path) + "\n")
                        .collect(Collectors.joining());
    }
}
