package dev.runbook.engine.runtime.execute;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;

/** Passes the user's request to stop a run from another thread to the thread that executes the run. */
public final class RunCancellationSignal {
    public enum CancellationMode {
        NONE,
        /** Requests a rollback of the run as soon as the current action has finished or been cancelled. */
        ROLL_BACK,
        /** Stops the run immediately. The run can be rolled back or resumed later. */
        STOP_NOW
    }

    private final AtomicReference<CancellationMode> request = new AtomicReference<>(CancellationMode.NONE);
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    public CancellationMode requestedMode() {
        return request.get();
    }

    /**
     * Requests that the run stop. A request to stop immediately takes precedence over a request to roll back. A repeated
     * request to roll back has no effect, because it would cancel the work that the first request has caused.
     */
    public void requestStop(CancellationMode requested) {
        var earlier = request.getAndUpdate(before -> requested.compareTo(before) > 0 ? requested : before);
        if (earlier == CancellationMode.NONE || requested == CancellationMode.STOP_NOW) {
            listeners.forEach(Runnable::run);
        }
    }

    /** Adds a listener that runs on the thread of each request that has an effect. */
    public void addListener(Runnable listener) {
        listeners.add(listener);
    }
}
