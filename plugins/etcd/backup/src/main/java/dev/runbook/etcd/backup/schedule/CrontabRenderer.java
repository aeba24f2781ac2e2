package dev.runbook.etcd.backup.schedule;

import dev.runbook.engine.transport.shell.script.ShellQuoter;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Pattern;

/** Renders a schedule as a file for {@code /etc/cron.d}. */
public final class CrontabRenderer {
    /** The maximum command length in bytes. If a command is longer, cron ignores the entire file. */
    private static final int MAX_COMMAND_LENGTH = 998;

    private CrontabRenderer() {}

    private static final Pattern CRON_EXPRESSION =
            Pattern.compile("@(?:yearly|annually|monthly|weekly|daily|midnight|hourly)|[\\w*,/-]+(?: [\\w*,/-]+){4}");

    /** Checks that a schedule is in cron syntax, which Kubernetes also uses, and returns it unchanged. */
    static String validateCronExpression(String text) throws InvalidScheduleException {
        if (!CRON_EXPRESSION.matcher(text).matches()) {
            throw new InvalidScheduleException(
                    "`" + text + "` is not a valid cron expression: use five fields, as in `30 2 * * *`, or `@daily`");
        }
        return text;
    }

    /** Returns the content of the cron file, keyed by file name. */
    public static Map<String, String> render(ScheduledRun run) throws InvalidScheduleException {
        if (run.zone().isPresent()) {
            throw new InvalidScheduleException(
                    "cron supports only the system time zone; omit the time zone, or use systemd");
        }
        var arguments = run.buildCommand();
        // cron turns a bare percent sign into a line break, and removes a backslash before one. Debian's cron also
        // turns two backslashes into one. A user's backslash is in single quotes, so empty quotes can follow it.
        var command =
                "{ flock -n -E 75 %s/%s.lock timeout -k 300 %d %s || echo \"exit code $? (75: previous run is still active, 124: timed out)\"; } 2>&1 | logger -t %s"
                        .formatted(
                                JobUser.HOME,
                                run.name(),
                                run.timeout().toSeconds(),
                                ShellQuoter.quoteAll(arguments).replaceAll("\\\\(?=[\\\\%])", "$0''"),
                                run.name())
                        .replace("%", "\\%");
        int length = command.getBytes(StandardCharsets.UTF_8).length;
        if (length > MAX_COMMAND_LENGTH) {
            throw new InvalidScheduleException("cron limits commands to " + MAX_COMMAND_LENGTH
                    + " characters, but this command has " + length
                    + "; move the inputs to a file and pass it with -e @FILE, or use systemd");
        }
        return Map.of(
                run.name(),
                run.renderSetup(JobUser.NAME)
                        + """
            # Install: cp %s /etc/cron.d/
            # Output is sent to syslog. The keys of an S3 store belong in ~runbook/.aws/credentials.
            SHELL=/bin/sh
            PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
            RUNBOOK_STATE=%s
            %s runbook %s
            """.formatted(run.name(), JobUser.HOME, validateCronExpression(run.times()), command));
    }
}
