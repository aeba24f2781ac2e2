package dev.runbook.engine.language.playbooks;

import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.CommandResult;
import dev.runbook.engine.language.inventory.InventoryHost;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads from hosts while a playbook is expanded. Methods throw an IllegalStateException if a host cannot be reached. */
public interface HostReader {
    /** Returns the facts of Ansible's {@code setup} module without their prefix, by host. */
    Map<String, Map<String, Object>> gatherFacts(List<InventoryHost> hosts);

    /** Runs a command that changes nothing. Returns empty if the host is simulated or the command does not succeed. */
    Optional<CommandResult> read(InventoryHost host, RunCommandAction command);

    /** Returns whether the user permits the tasks that have {@code check_mode: false} to run before the run starts. */
    boolean allowsCommands();
}
