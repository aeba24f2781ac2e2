package dev.runbook.engine.runtime.simulator;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ControllerEvaluatedAction;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.RebootHost;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.action.WaitForProbeAction;
import java.time.Duration;

/** The durations of operations on simulated hosts, in virtual time. The values were measured on the test cluster. */
final class SimulatedLatencies {
    /** The duration of one file operation over SSH, when it is sent as part of a batch. */
    static final Duration FILE_ACTION = Duration.ofMillis(13);

    /** The transfer rate of uploads. */
    static final long BYTES_PER_SECOND = 69_000_000;

    /** The time for which a rebooting host is down. This value is assumed, because it depends on the hardware. */
    static final Duration BOOT = Duration.ofSeconds(30);

    /** The time to stop or restart a unit. */
    static final Duration UNIT_RESTART = Duration.ofMillis(100);

    private SimulatedLatencies() {}

    /** Returns the duration of the action itself, excluding any operation that the action triggers and waits for. */
    static Duration estimateDuration(Action action) {
        return switch (action) {
            case TransferAction.SendFile send -> FILE_ACTION.plusMillis(send.size() * 1000 / BYTES_PER_SECOND);
            case SystemdUnitAction.StopUnit _, SystemdUnitAction.RestartUnit _, SystemdUnitAction.SetUnitState _ ->
                UNIT_RESTART;
            case FileAction _,
                    RunCommandAction _,
                    ControllerEvaluatedAction _,
                    TransferAction _,
                    SystemdUnitAction _,
                    PluginAction _ -> FILE_ACTION;
            // The downtime of the reboot is not included here, because SimulatedServiceManager adds it.
            case RebootHost _ -> FILE_ACTION;
            case WaitForProbeAction _ -> Duration.ZERO;
        };
    }
}
