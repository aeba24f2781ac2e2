package dev.runbook.api.action;

import dev.runbook.api.model.StoredName;
import java.time.Duration;
import java.util.List;

/**
 * Reboots the host and waits until it accepts connections again. The host records its boot ID before the reboot, so
 * repeating the action never reboots the host a second time.
 *
 * @param host the inventory name of the host, for messages
 * @param command the command that starts the reboot
 * @param deadline how long the host may take to shut down and boot
 */
@StoredName("host.reboot")
public record RebootHost(String host, List<String> command, Duration deadline) implements Action {
    public RebootHost {
        command = List.copyOf(command);
    }

    /** Returns false if the reboot command gains the privileges itself. */
    @Override
    public boolean requiresRoot() {
        return !command.getFirst().matches("(.*/)?(sudo|doas)");
    }

    @Override
    public List<Effect> effects() {
        return List.of(new Effect.RebootsHost());
    }

    @Override
    public String describe() {
        return "reboot the host";
    }

    @Override
    public boolean countsAsChange() {
        return true;
    }

    @Override
    public RollbackStrategy rollbackStrategy() {
        return new RollbackStrategy.PermanentChange(host + " was rebooted");
    }

    @Override
    public boolean hasEffectToUndo() {
        return false;
    }
}
