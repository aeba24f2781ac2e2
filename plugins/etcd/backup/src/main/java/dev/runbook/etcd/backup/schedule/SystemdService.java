package dev.runbook.etcd.backup.schedule;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A sandboxed systemd service that runs as {@link JobUser#UNDER_SYSTEMD}.
 *
 * @param command the binary and its arguments. The paths of credentials are replaced with those of their copies.
 * @param credentials the files that systemd reads as root at each start, of at most 1 MB in total
 * @param environmentFile an optional file of variables, which only root needs to read
 */
public record SystemdService(
        String name, String title, List<String> command, Credentials credentials, String environmentFile) {
    /** Returns the unit of a service that starts with the machine, and is restarted whenever it exits. */
    public String renderDaemon() throws InvalidScheduleException {
        return render("exec", """
                Restart=always
                RestartSec=10
                # Java exits with this status after SIGTERM.
                SuccessExitStatus=143
                RuntimeDirectory=%s
                """.formatted(name)) + "\n[Install]\nWantedBy=multi-user.target\n";
    }

    String renderOneShot(Duration timeout) throws InvalidScheduleException {
        return render("oneshot", """
            TimeoutStartSec=%d
            # Allow time for a rollback when the service is stopped during a run.
            TimeoutStopSec=5min
            """.formatted(timeout.toSeconds()));
    }

    /**
     * MemoryDenyWriteExecute must stay off because the JVM compiles code at run time. ProtectSystem is not set to strict
     * so that backups can be written to any directory that the user owns.
     */
    private String render(String type, String settings) throws InvalidScheduleException {
        ScheduledRun.requireSingleLines(command);
        ScheduledRun.requireSingleLines(credentials.files());
        var start = credentials.relocate(command, "\0").stream()
                .map(SystemdService::quoteArgument)
                .collect(Collectors.joining(" "))
                .replace("\0", "${CREDENTIALS_DIRECTORY}");
        var loads = credentials.files().stream()
                .map(file -> "LoadCredential=" + credentials.nameOf(file) + ":" + file.replace("%", "%%") + "\n")
                .collect(Collectors.joining());
        return """
            [Unit]
            Description=%2$s
            Wants=network-online.target
            After=network-online.target

            [Service]
            Type=%3$s
            ExecStart=%4$s
            %5$sSyslogIdentifier=%1$s

            User=runbook
            StateDirectory=runbook-jobs
            StateDirectoryMode=0700
            WorkingDirectory=%6$s
            Environment=RUNBOOK_STATE=%6$s
            # Only root needs to read these files. Set passwords and store keys as variables in the environment file.
            %7$sEnvironmentFile=-%8$s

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
                        name, escapeDescription(title), type, start, settings, JobUser.HOME, loads, environmentFile);
    }

    /** A final backslash would join the next line. {@code Description=} has no escape for it, but drops a final space. */
    static String escapeDescription(String title) {
        var text = title.replace("%", "%%").replaceAll("\\p{Cntrl}", " ").strip();
        return text.endsWith("\\") ? text + " " : text;
    }

    /** Quotes an argument for {@code ExecStart=} so that systemd reads it literally. */
    private static String quoteArgument(String text) {
        var escaped = text.replace("\\", "\\\\")
                .replace("\"", "\\\"")
                .replace("%", "%%")
                .replace("$", "$$");
        return text.matches("[\\w/.,:=@%$+\0-]+") ? escaped : "\"" + escaped + "\"";
    }
}
