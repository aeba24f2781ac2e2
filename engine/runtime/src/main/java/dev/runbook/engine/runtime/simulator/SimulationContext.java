package dev.runbook.engine.runtime.simulator;

import dev.runbook.api.action.SimulatedHost;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The settings and caches that several simulations share, such as all scenarios of one plan. Thread-safe. */
public final class SimulationContext {
    private final boolean writesFiles;
    private final Consumer<SimulatedHost> hostSetUp;
    private final Map<Class<?>, Object> caches = new ConcurrentHashMap<>();

    private SimulationContext(boolean writesFiles, Consumer<SimulatedHost> hostSetUp) {
        this.writesFiles = writesFiles;
        this.hostSetUp = hostSetUp;
    }

    /** Creates a context in which simulated hosts write fetched files to the controller's disk. */
    public static SimulationContext createWithDiskWritesEnabled() {
        return new SimulationContext(true, _ -> {});
    }

    /** Creates a context in which simulated hosts write nothing to the controller's disk. */
    public static SimulationContext createForDryRun() {
        return createForDryRun(_ -> {});
    }

    /** Creates a context for dry runs that passes each new host to {@code hostSetUp} after the host has booted. */
    public static SimulationContext createForDryRun(Consumer<SimulatedHost> hostSetUp) {
        return new SimulationContext(false, hostSetUp);
    }

    public boolean writesFiles() {
        return writesFiles;
    }

    Consumer<SimulatedHost> hostSetUp() {
        return hostSetUp;
    }

    /** Returns a plugin's cache of the given type. The cache must be thread-safe. */
    public <T> T getOrCreateCache(Class<T> type, Supplier<T> create) {
        return type.cast(caches.computeIfAbsent(type, _ -> create.get()));
    }
}
