package dev.runbook.engine.language;

import dev.runbook.engine.language.inventory.pattern.HostPattern;
import java.util.Optional;
import java.util.Set;

/**
 * A position in a runbook at which a handler runs on the hosts that have notified it.
 *
 * @param handler identifies the handler among those of all files
 * @param firstStep the index of the first step of this call
 * @param notifiers the indexes of the earlier steps whose notifications may be pending
 * @param hosts the hosts whose notifications are flushed
 * @param when the condition of the flush. The other hosts keep their notifications.
 */
public record HandlerCall(
        int handler, int firstStep, Set<Integer> notifiers, HostPattern hosts, Optional<StepWhenCondition> when) {
    public HandlerCall {
        notifiers = Set.copyOf(notifiers);
    }
}
