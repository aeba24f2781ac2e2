package dev.runbook.cli.schedule;

import dev.runbook.cli.options.OutputOptions;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.cli.terminal.UsageException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that set the times and the name of a schedule, and the destination of the rendered files. */
final class ScheduleOptions {
    private static final Duration VALIDATION_TIMEOUT = Duration.ofSeconds(10);

    @Option(
            names = "--at",
            required = true,
            paramLabel = "TIMES",
            description = "When: for systemd as in its OnCalendar=, 'Mon..Fri 02:30' or daily; for cron and Kubernetes"
                    + " cron's five fields, '30 2 * * 1-5', or @daily.")
    String times = "";

    @Option(
            names = "--time-zone",
            paramLabel = "ZONE",
            description = "Such as Europe/Berlin. Default: that of the machine; for Kubernetes Etc/UTC.")
    @Nullable
    ZoneId zone;

    @Option(
            names = "--run-timeout",
            paramLabel = "MINUTES",
            defaultValue = "60",
            description = "Longest time for one run (default: ${DEFAULT-VALUE}).")
    int minutes = 60;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Of units, files and objects. Default: made of what is run, and on which cluster.")
    @Nullable
    String name;

    @Option(
            names = "--output",
            paramLabel = "DIR",
            description = "Write files into this folder instead of printing them; none is replaced.")
    @Nullable
    Path directory;

    @Mixin
    OutputOptions output = new OutputOptions();

    String times() {
        return times.strip();
    }

    /** Returns the calendar expression after validating it with systemd-analyze, if that command is installed. */
    String systemdTimes() throws UsageException {
        try {
            var check = new ProcessBuilder("systemd-analyze", "calendar", "--", times())
                    .redirectErrorStream(true)
                    .start();
            if (!check.waitFor(VALIDATION_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                check.destroyForcibly();
                return times();
            }
            var message = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (check.exitValue() != 0) {
                throw new UsageException(
                        "--at: systemd says: " + message.strip() + "; try `Mon..Fri 02:30` or `daily`");
            }
        } catch (IOException notInstalled) {
            // Skip validation if systemd-analyze is missing or hangs. systemd reports the same error when the timer is
            // installed.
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

    String name(String defaultName) throws UsageException {
        return name == null ? defaultName : ScheduledCommandLine.validateName(name);
    }

    Terminal terminal() {
        return Terminal.forCurrentProcess(output);
    }

    RenderedFiles files(Terminal terminal) {
        return new RenderedFiles(terminal, Optional.ofNullable(directory));
    }
}
