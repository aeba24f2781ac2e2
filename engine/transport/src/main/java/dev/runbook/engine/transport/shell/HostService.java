package dev.runbook.engine.transport.shell;

import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ShellCall;
import java.util.Optional;

/** An object that a plugin keeps for one real host. The plugin finds it by type with {@link RemoteShellNode#service}. */
public interface HostService {
    /** Called before a run locks the host, and therefore before the run changes anything. */
    default void onLocking() {}

    /** Called when the connection to the host and its tunnels are closed. The host may be connected again later. */
    default void onDisconnect() {}

    /** Returns a read-only call whose output explains why the controller's wait for a probe has timed out. */
    default Optional<ShellCall> findTimeoutDiagnosis(Probe probe) {
        return Optional.empty();
    }

    /** Creates a service for each host. A factory is shared by all hosts and must be thread-safe. */
    @FunctionalInterface
    interface Factory {
        /** Creates the service without using the host yet. */
        HostService createService(RemoteShellNode node);
    }
}
