package dev.runbook.etcd.backup.schedule;

import java.util.Map;

/** Renders a schedule as systemd units, with the instructions that install them. */
public final class SystemdTimerRenderer {
    private SystemdTimerRenderer() {}

    /** Returns the contents of the unit files, keyed by file name. */
    public static Map<String, String> render(ScheduledRun run) throws InvalidScheduleException {
        var service = run.renderSetup("root")
                + """
            # Install: cp %1$s.service %1$s.timer /etc/systemd/system/
            #          systemctl daemon-reload && systemctl enable --now %1$s.timer
            # Test:    systemctl start %1$s.service; journalctl -u %1$s
            """.formatted(run.name())
                + toService(run).renderOneShot(run.timeout());
        return Map.of(run.name() + ".service", service, run.name() + ".timer", renderTimer(run));
    }

    /** Returns a service that runs all the time, keyed by file name. */
    public static Map<String, String> renderDaemon(ScheduledRun run) throws InvalidScheduleException {
        return Map.of(
                run.name() + ".service",
                run.renderSetup("root")
                        + """
            # Install: cp %1$s.service /etc/systemd/system/
            #          systemctl daemon-reload && systemctl enable --now %1$s.service
            # Test:    journalctl -f -u %1$s
            """.formatted(run.name())
                        + toService(run).renderDaemon());
    }

    private static SystemdService toService(ScheduledRun run) throws InvalidScheduleException {
        return new SystemdService(
                run.name(),
                run.title(),
                run.buildCommand(),
                run.credentials(),
                ScheduledRun.CONFIG_DIRECTORY + "/environment");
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
                        SystemdService.escapeDescription(run.title()).stripTrailing(),
                        run.times(),
                        run.zone().map(zone -> " " + zone.getId()).orElse(""));
    }
}
