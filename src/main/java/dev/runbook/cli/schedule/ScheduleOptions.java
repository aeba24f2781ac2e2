package dev.runbook.cli.schedule;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.reports.json.CliJsonOutput;
import dev.runbook.engine.controller.reports.json.JsonOutputEnums;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that set the times and the name of a schedule, and the destination of the rendered files. */
final class ScheduleOptions {
    private static final Duration VALIDATION_TIMEOUT = Duration.ofSeconds(10);

    @Option(
            names = "--at",
            paramLabel = "TIMES",
            description =
                    "The schedule. For systemd, use an OnCalendar= expression, such as 'Mon..Fri 02:30' or daily. For"
                            + " cron and Kubernetes, use a five-field cron expression, such as '30 2 * * 1-5', or"
                            + " @daily.")
    String times = "";

    @Option(
            names = "--time-zone",
            paramLabel = "ZONE",
            description =
                    "The time zone, such as Europe/Berlin. Default: the system time zone, or Etc/UTC for Kubernetes.")
    @Nullable
    ZoneId zone;

    @Option(
            names = "--run-timeout",
            paramLabel = "MINUTES",
            defaultValue = "60",
            description = "The timeout for each run (default: ${DEFAULT-VALUE}).")
    int minutes = 60;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description =
                    "The name of the generated units, files and objects. Default: derived from the runbook and cluster"
                            + " names.")
    @Nullable
    String name;

    @Option(
            names = "--output",
            paramLabel = "DIR",
            description =
                    "Write the files to this directory instead of printing them. Existing files are never overwritten.")
    @Nullable
    Path directory;

    private final CommandEnvironment environment;

    ScheduleOptions(CommandEnvironment environment) {
        this.environment = environment;
    }

    boolean hasTimes() {
        return !times.isBlank();
    }

    String times() throws UsageException {
        if (!hasTimes()) {
            throw new UsageException(
                    "no schedule specified; pass --at TIMES, such as --at daily for systemd or --at @daily");
        }
        return times.strip();
    }

    /** Returns the calendar expression after validating it with systemd-analyze, if that command is installed. */
    String validateSystemdCalendarExpression() throws UsageException {
        try {
            var check = environment
                    .forChildProcesses()
                    .createProcessBuilder("systemd-analyze", "calendar", "--", times())
                    .redirectErrorStream(true)
                    .start();
            if (!check.waitFor(VALIDATION_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                check.destroyForcibly();
                return times();
            }
            var message = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (check.exitValue() != 0) {
                throw new UsageException("systemd rejected the --at value: " + message.strip()
                        + "; use a value such as `Mon..Fri 02:30` or `daily`");
            }
        } catch (IOException notInstalled) {
            // Skip validation if systemd-analyze is missing or hangs. An invalid schedule is still reported when the
            // timer is installed.
            return times();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return times();
    }

    Optional<ZoneId> zone() {
        return Optional.ofNullable(zone);
    }

    Duration runTimeout() {
        return Duration.ofMinutes(minutes);
    }

    /**
     * Returns the schedule name after checking that it is a valid CronJob name. The limit is 52 characters, because
     * Kubernetes appends 11 characters for each Job.
     */
    String resolveName(String defaultName) throws UsageException {
        if (name == null) {
            return defaultName;
        }
        if (!name.matches("[a-z0-9](?:[a-z0-9-]{0,50}[a-z0-9])?")) {
            throw new UsageException(
                    "--name " + name + " is invalid; use at most 52 lowercase letters, digits and hyphens");
        }
        return name;
    }

    /** Prints the rendered files, or writes them to the output directory without overwriting existing files. */
    void writeFiles(Terminal terminal, Map<String, String> texts) throws UsageException {
        var byName = new TreeMap<>(texts);
        if (directory == null) {
            if (terminal.isJsonEnabled()) {
                throw new UsageException("the schedule cannot be printed as JSON; also specify --output DIR");
            }
            byName.forEach((name, text) -> terminal.printDocument("# " + name + "\n" + text + "\n"));
            return;
        }
        for (var name : byName.keySet()) {
            if (Files.exists(directory.resolve(name))) {
                throw new UsageException(directory.resolve(name)
                        + " already exists; choose another directory, or move the existing file");
            }
        }
        for (var entry : byName.entrySet()) {
            var file = directory.resolve(entry.getKey());
            try {
                Files.createDirectories(directory);
                Files.writeString(file, entry.getValue(), StandardOpenOption.CREATE_NEW);
            } catch (IOException e) {
                throw new UsageException("cannot write " + file + ": " + e);
            }
            terminal.emitJson(new CliJsonOutput.FileWritten(file.toString(), JsonOutputEnums.FileKind.SCHEDULE));
            terminal.printNote("Wrote " + file + ". See the top of the file for installation instructions.");
        }
    }
}
