package dev.runbook.engine.transport.factory;

import dev.runbook.engine.transport.shell.HostService;
import dev.runbook.engine.transport.ssh.SshSettings;
import java.util.List;

/**
 * Adds a plugin's services to every real host. A plugin whose actions are shell calls needs no such extension.
 *
 * <p>This interface is internal, and may change in any release.
 */
public interface TransportExtension {
    /** Returns the factories of the services. Must not open any connection. */
    List<HostService.Factory> createServiceFactories(Controller controller);

    /**
     * The process that connects to the hosts.
     *
     * @param name the user and the machine, as in {@code alice@laptop}
     * @param version the version of runbook
     */
    record Controller(SshSettings ssh, String name, String version) {}
}
