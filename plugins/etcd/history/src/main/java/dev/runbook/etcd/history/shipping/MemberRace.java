package dev.runbook.etcd.history.shipping;

import com.google.common.base.Throwables;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.core.wal.LogGapException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads a round from the first member that delivers it. A host can freeze at any point of a round, and a member applies no
 * writes while it hashes its database for a backup. No timeout fits both that and a slow link. The next member is therefore
 * asked as soon as the earlier ones are silent, and those keep their chance.
 *
 * <p>Only one thread may call {@link #readRound}. The lock of this object guards the state of all attempts.
 */
final class MemberRace {
    private static final Duration MAX_SILENCE = Duration.ofSeconds(1);

    @FunctionalInterface
    interface SessionOpener {
        MemberSession open(String host) throws NodeUnreachableException, MemberUnreachableException;
    }

    private final Executor executor;
    private final Consumer<MemberSession> retirement;

    /** Includes the hosts of earlier rounds, so that the threads that wait for a frozen host do not pile up. */
    private final Set<String> busyHosts = new HashSet<>();

    /** Creates a race. {@code retirement} receives each session that has failed or lost, on the thread that has used it. */
    MemberRace(Executor executor, Consumer<MemberSession> retirement) {
        this.executor = executor;
        this.retirement = retirement;
    }

    /**
     * Returns a session that has read a round, and has not yet published it.
     *
     * @param hosts at least one host, in the order of preference
     * @throws LogGapException if all hosts have failed, and the log of any of them does not continue the history
     */
    synchronized MemberSession readRound(List<String> hosts, SessionOpener opener) throws IOException {
        var round = new Round();
        var waiting = hosts.iterator();
        try {
            while (round.winner == null) {
                long patience = round.findRemainingPatience();
                if (patience > 0) {
                    TimeUnit.NANOSECONDS.timedWait(this, patience);
                } else if (waiting.hasNext()) {
                    start(new Attempt(round, waiting.next()), opener);
                } else if (round.attempts.stream().anyMatch(attempt -> attempt.isRunning)) {
                    wait();
                } else {
                    throw round.explainFailure();
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            round.isOver = true;
            notifyAll();
        }
        if (round.winner == null) {
            throw new InterruptedIOException("interrupted");
        }
        return round.winner;
    }

    private void start(Attempt attempt, SessionOpener opener) {
        attempt.round.attempts.add(attempt);
        if (busyHosts.add(attempt.host)) {
            executor.execute(() -> run(attempt, opener));
        } else {
            attempt.isRunning = false;
            attempt.failure = new IOException("an earlier request is still unanswered");
        }
    }

    private void run(Attempt attempt, SessionOpener opener) {
        MemberSession session = null;
        Throwable failure = null;
        try {
            session = opener.open(attempt.host);
            session.readRound(() -> recordProgress(attempt));
        } catch (IOException | NodeUnreachableException | MemberUnreachableException | RuntimeException | Error e) {
            failure = e;
        }
        if (!finish(attempt, session, failure) && session != null) {
            retirement.accept(session);
        }
    }

    /** Pauses an attempt if an earlier member has answered after all, because both would share a slow link. */
    private synchronized void recordProgress(Attempt attempt) throws IOException {
        attempt.lastProgress = System.nanoTime();
        try {
            while (!attempt.round.isOver && attempt.followsAnsweringMember()) {
                wait();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
        if (attempt.round.isOver) {
            throw new IOException("another member has delivered the round");
        }
    }

    /** Returns whether the attempt has won. */
    private synchronized boolean finish(Attempt attempt, @Nullable MemberSession session, @Nullable Throwable failure) {
        attempt.isRunning = false;
        attempt.failure = failure;
        busyHosts.remove(attempt.host);
        notifyAll();
        if (failure != null || attempt.round.isOver) {
            return false;
        }
        attempt.round.winner = session;
        attempt.round.isOver = true;
        return true;
    }

    private static final class Round {
        private final List<Attempt> attempts = new ArrayList<>();
        private @Nullable MemberSession winner;
        private boolean isOver;

        /** Returns the nanoseconds until every running attempt counts as silent. */
        long findRemainingPatience() {
            return attempts.stream()
                    .filter(attempt -> attempt.isRunning)
                    .mapToLong(attempt -> attempt.lastProgress + MAX_SILENCE.toNanos() - System.nanoTime())
                    .max()
                    .orElse(0);
        }

        IOException explainFailure() {
            var failures = attempts.stream()
                    .map(attempt -> Objects.requireNonNull(attempt.failure))
                    .toList();
            failures.forEach(Throwables::throwIfUnchecked);
            var message = attempts.stream()
                    .map(attempt -> attempt.host + ": "
                            + Objects.requireNonNull(attempt.failure).getMessage())
                    .collect(Collectors.joining("; "));
            if (failures.stream().anyMatch(LogGapException.DivergedException.class::isInstance)) {
                return new LogGapException.DivergedException(message);
            }
            return failures.stream().anyMatch(LogGapException.class::isInstance)
                    ? new LogGapException(message)
                    : new IOException(message);
        }
    }

    /** The times are those of {@link System#nanoTime}. */
    private static final class Attempt {
        private final Round round;
        private final String host;
        private final long start = System.nanoTime();
        private long lastProgress = start;
        private boolean isRunning = true;
        private @Nullable Throwable failure;

        Attempt(Round round, String host) {
            this.round = round;
            this.host = host;
        }

        boolean followsAnsweringMember() {
            return round.attempts.subList(0, round.attempts.indexOf(this)).stream()
                    .anyMatch(earlier -> earlier.isRunning && earlier.lastProgress - start > 0);
        }
    }
}
