package dev.runbook.engine.controller.reports.live;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Shows which hosts have not yet responded while facts are gathered before a run. */
public final class PendingHostsProgress implements LiveProgress {
    private final Clock clock;
    private final Set<String> pending;
    private final ActiveOperation operation;

    public PendingHostsProgress(Clock clock, Collection<String> hosts) {
        this.clock = clock;
        this.pending = new LinkedHashSet<>(hosts);
        this.operation = new ActiveOperation(Optional.empty(), "", clock.instant());
    }

    /** Records that fact gathering on a host has finished or was abandoned. */
    public synchronized void markFinished(String host) {
        pending.remove(host);
    }

    private Instant refreshDescription() {
        operation.setDescription(
                pending.isEmpty()
                        ? "comparing the facts from all hosts"
                        : "waiting for " + String.join(", ", pending) + " to respond");
        return clock.instant();
    }

    @Override
    public synchronized List<TerminalStatusLine> renderStatusLines(int maxRows) {
        var now = refreshDescription();
        return operation.getElapsedTime(now).compareTo(LiveRunTracker.MIN_DISPLAY_DURATION) < 0
                ? List.of()
                : List.of(TerminalStatusLine.of("", operation.toProgressMessage(now, Optional.empty())));
    }

    @Override
    public synchronized List<ProgressMessage> pollDueProgressMessages() {
        var now = refreshDescription();
        return operation.isLogMessageDue(now)
                ? List.of(operation.takeProgressLogMessage(now, Optional.<Duration>empty()))
                : List.of();
    }

    /** Returns no timeout warnings, because fact gathering has only per-host timeouts and no overall timeout. */
    @Override
    public List<ProgressMessage> pollDeadlineWarnings() {
        return List.of();
    }
}
