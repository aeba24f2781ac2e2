package dev.runbook.etcd.backup.schedule;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Renders a schedule as a systemd service and timer. */
public final class SystemdTimerRenderer {
    /** Matches paths in the directories that the systemd options ProtectHome and PrivateTmp hide from the service. */
    private static final Pattern HIDDEN = Pattern.compile("/(?:home|root|run/user|tmp|var/tmp)/.*");

    private SystemdTimerRenderer() {}

    /** Returns the contents of the unit files, keyed by file name. */
    public static Map<String, String> render(ScheduledRun run) throws InvalidScheduleException {
        requireVisibleFiles(run.listFiles());
        return Map.of(run.name() + ".service", renderService(run), run.name() + ".timer", renderTimer(run));
    }

    /** Returns the service that runs {@code backups ship}, keyed by file name. The words begin with the binary. */
    public static Map<String, String> renderShipper(String name, List<String> words) throws InvalidScheduleException {
        requireVisibleFiles(words);
        if (words.stream().anyMatch(word -> word.chars().anyMatch(Character::isISOControl))) {
            throw new InvalidScheduleException("the arguments of a service cannot contain control characters");
        }
        var install = """
            # Install: cp %1$s.service /etc/systemd/system/
            #          systemctl daemon-reload && systemctl enable --now %1$s.service
            # Test:    journalctl -f -u %1$s
            """.formatted(name);
        var start = """
            Type=exec
            ExecStart=%s
            Restart=always
            RestartSec=10
            # Java exits with this status after SIGTERM.
            SuccessExitStatus=143
            """.formatted(formatCommand(words));
        return Map.of(
                name + ".service",
                renderService(name, "Ship the log of etcd to a store", install, start)
                        + "\n[Install]\nWantedBy=multi-user.target\n");
    }

    private static void requireVisibleFiles(List<String> files) throws InvalidScheduleException {
        for (var file : files) {
            if (HIDDEN.matcher(file).matches()) {
                throw new InvalidScheduleException(file
                        + " cannot be read by the service, which has no access to home directories or /tmp;"
                        + " move the file to /etc/runbook or /opt, and run this command again with the new"
                        + " path");
            }
        }
    }

    private static String renderService(ScheduledRun run) throws InvalidScheduleException {
        var words = new ArrayList<>(List.of(run.binary()));
        words.addAll(run.buildArguments(UnaryOperator.identity()));
        var install = """
            # Install: cp %1$s.service %1$s.timer /etc/systemd/system/
            #          systemctl daemon-reload && systemctl enable --now %1$s.timer
            # Test:    systemctl start %1$s.service; journalctl -u %1$s
            """.formatted(run.name());
        var start = """
            Type=oneshot
            ExecStart=%s
            TimeoutStartSec=%d
            # Allow time for a rollback when the service is stopped during a run.
            TimeoutStopSec=5min
            """.formatted(formatCommand(words), run.timeout().toSeconds());
        return renderService(run.name(), run.title(), install, start);
    }

    private static String formatCommand(List<String> words) {
        return Stream.concat(words.stream(), ScheduledRun.buildSshOptions("\0").stream())
                .map(SystemdTimerRenderer::quoteArgument)
                .collect(Collectors.joining(" "))
                .replace("\0", "${CREDENTIALS_DIRECTORY}");
    }

    /**
     * Renders the service unit. MemoryDenyWriteExecute must stay off because the JVM compiles code at run time.
     * ProtectSystem is not set to strict so that backups can be written to any directory that the user owns.
     */
    private static String renderService(String name, String title, String install, String start) {
        return """
            # Setup:   useradd --system --home-dir /var/lib/runbook --create-home --shell /usr/sbin/nologin runbook
            #          install -m 600 KEY /etc/runbook/ssh-key; install -m 644 KNOWN_HOSTS /etc/runbook/known_hosts
            %4$s
            [Unit]
            Description=%2$s
            Wants=network-online.target
            After=network-online.target

            [Service]
            %3$s
            SyslogIdentifier=%1$s

            User=runbook
            StateDirectory=runbook
            StateDirectoryMode=0700
            WorkingDirectory=%5$s
            Environment=RUNBOOK_STATE=%5$s
            # Only root needs to read these files. Set passwords and store keys as variables in the environment file.
            LoadCredential=%7$s:%6$s/%7$s
            LoadCredential=%8$s:%6$s/%8$s
            EnvironmentFile=-%6$s/environment

            UMask=0077
            CapabilityBoundingSet=
            LockPersonality=yes
            NoNewPrivileges=yes
            PrivateDevices=yes
            PrivateTmp=yes
            ProtectClock=yes
            ProtectControlGroups=yes
            ProtectHome=yes
            ProtectHostname=yes
            ProtectKernelLogs=yes
            ProtectKernelModules=yes
            ProtectKernelTunables=yes
            ProtectProc=invisible
            ProtectSystem=full
            RemoveIPC=yes
            RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX
            RestrictNamespaces=yes
            RestrictRealtime=yes
            RestrictSUIDSGID=yes
            SystemCallArchitectures=native
            SystemCallErrorNumber=EPERM
            SystemCallFilter=@system-service
            """.formatted(
                        name,
                        escapeDescription(title),
                        start.strip(),
                        install.strip(),
                        ScheduledRun.STATE_DIRECTORY,
                        ScheduledRun.CONFIG_DIRECTORY,
                        ScheduledRun.KEY,
                        ScheduledRun.KNOWN_HOSTS);
    }

    private static String renderTimer(ScheduledRun run) throws InvalidScheduleException {
        if (!run.times().matches("[\\w*,/:.~+@ -]+")) {
            throw new InvalidScheduleException("`" + run.times()
                    + "` is not a calendar expression; use a value such as `Mon..Fri 02:30` or `daily`");
        }
        return """
            [Unit]
            Description=%s (scheduled)

            [Timer]
            OnCalendar=%s%s
            RandomizedDelaySec=5min
            # Catch up on a run that was missed while the machine was off.
            Persistent=true

            [Install]
            WantedBy=timers.target
            """.formatted(
                        escapeDescription(run.title()).stripTrailing(),
                        run.times(),
                        run.zone().map(zone -> " " + zone.getId()).orElse(""));
    }

    /** A final backslash would join the next line. {@code Description=} has no escape for it, but drops a final space. */
    private static String escapeDescription(String title) {
        var text = title.replace("%", "%%").replaceAll("\\p{Cntrl}", " ").strip();
        return text.endsWith("\\") ? text + " " : text;
    }

    /** Quotes an argument for {@code ExecStart=} so that systemd reads it literally. */
    static String quoteArgument(String text) {
        var escaped = text.replace("\\", "\\\\")
                .replace("\"", "\\\"")
                .replace("%", "%%")
                .replace("$", "$$");
        return text.matches("[\\w/.,:=@%$+\0-]+") ? escaped : "\"" + escaped + "\"";
    }
}
