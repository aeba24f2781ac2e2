package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides whether an action continues on a new session. A host may end any number of sessions, so only the action's own
 * deadline limits them. An action that ends its session at once, or that is overdue, gets only a few more attempts.
 */
final class ReconnectBudget {
    private static final int MAX_FUTILE_ATTEMPTS = 2;

    /** An attempt that has lasted this long was not ended by the start of its action. */
    private static final Duration MIN_USEFUL_ATTEMPT = Duration.ofSeconds(1);

    private final Map<Long, Duration> spent = new HashMap<>();
    private final Map<Long, Integer> futileAttempts = new HashMap<>();

    /** Records that an attempt of the action with the given number has lost its session after {@code took}. */
    boolean allowsAnotherAttempt(long number, Action action, Duration took) {
        var total = spent.merge(number, took, Duration::plus);
        return (took.compareTo(MIN_USEFUL_ATTEMPT) >= 0 && total.compareTo(action.deadline()) < 0)
                || futileAttempts.merge(number, 1, Integer::sum) <= MAX_FUTILE_ATTEMPTS;
    }
}
