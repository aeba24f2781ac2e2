package dev.runbook.engine.runtime.simulator;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The state shared by all simulated hosts of a run, and the monitor on which they synchronize. */
public final class Simulation {
    private final SimulationContext context;
    private final SimulatedClock time;
    private final Set<String> unstoppable = new TreeSet<>();
    private final Set<String> committedHosts = new TreeSet<>();
    private final List<String> eventSequence = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private final Map<String, SimulatedFileSystem> fileSystems = new HashMap<>();
    private final int hosts;
    private long progress;

    Simulation(SimulationContext context, Instant begin, int hosts) {
        this.context = context;
        this.time = new SimulatedClock(begin);
        this.hosts = hosts;
    }

    public SimulationContext context() {
        return context;
    }

    public SimulatedClock virtualClock() {
        return time;
    }

    /** Records the start or stop of a service, for the trace of a failed scenario. */
    public void recordEvent(String description) {
        eventSequence.add(description);
    }

    /** Returns the log of all service starts and stops, with entries such as {@code cp1 reboots}. */
    public List<String> eventSequence() {
        return List.copyOf(eventSequence);
    }

    public List<String> invariantViolations() {
        return List.copyOf(violations);
    }

    /** Records an unsafe event, which fails the scenario whatever the outcome of the run. */
    public void recordViolation(String description) {
        violations.add(description);
    }

    /** Signals that a host has completed an action, so that waiting hosts check their conditions again. */
    void signalProgress() {
        progress++;
        notifyAll();
    }

    long progress() {
        return progress;
    }

    /** Sets whether a host's services can be stopped. They cannot if the host is down or an undo action failed. */
    void setServicesStoppable(String host, boolean canStop) {
        if (canStop) {
            unstoppable.remove(host);
        } else {
            unstoppable.add(host);
        }
    }

    public boolean canStopServices(String host) {
        return !unstoppable.contains(host);
    }

    void registerFileSystem(String host, SimulatedFileSystem files) {
        fileSystems.put(host, files);
    }

    Optional<SimulatedFileSystem> findFileSystem(String host) {
        return Optional.ofNullable(fileSystems.get(host));
    }

    void onJournalNote(String host, String line) {
        if (line.equals("commit")) {
            committedHosts.add(host);
        }
    }

    public boolean isRunCommittedOnAllHosts() {
        return committedHosts.size() == hosts;
    }
}
