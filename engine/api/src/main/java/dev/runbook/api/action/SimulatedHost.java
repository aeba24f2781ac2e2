package dev.runbook.api.action;

import java.util.Map;
import java.util.Optional;

/**
 * A host in memory, on which a plugin simulates its actions and probes. After a rollback, {@code prove} requires the
 * files, the units and {@link #state()} to be as they were before the run. All paths are absolute.
 */
public interface SimulatedHost {
    /** Returns the host's name in the inventory. */
    String name();

    /** Returns the content of a file, or empty if the path does not exist or is a directory. */
    Optional<String> readFile(String path);

    /** Overwrites a file in place, or creates the file and any missing parent directories. */
    void writeFile(String path, String content);

    /** Removes a file, or a directory with its contents. Does nothing if the path does not exist. */
    void removeFile(String path);

    /** Returns whether a unit, such as {@code haproxy.service}, is running. Unknown units are assumed to be. */
    boolean isUnitActive(String unit);

    /** Starts or stops a systemd unit. Outside a run, also installs the unit if it is unknown. */
    void setUnitActive(String unit, boolean active);

    /**
     * Returns the modifiable state that is not kept in files, such as whether a load balancer's server is drained.
     * Start each key with the name of the plugin. The map is empty at the start of every scenario of {@code prove}, so
     * represent the usual state by the absence of its key.
     */
    Map<String, String> state();

    /**
     * Returns the modifiable record that the current action shares with its undo actions, as {@link ActionId#record} does
     * on a real host. Records are not compared after a rollback.
     */
    Map<String, String> record();

    /** Tells the user about something that could not be simulated, and what was assumed instead. */
    void recordAssumption(String sentence);

    /**
     * Returns a plugin's own model of this host. Only a plugin that extends the simulator has such a model.
     *
     * @throws IllegalStateException if the host has no model of the given type
     */
    <T> T model(Class<T> type);
}
