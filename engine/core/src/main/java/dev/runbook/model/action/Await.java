package dev.runbook.model.action;

import dev.runbook.model.Probe;
import java.time.Duration;

/**
 * Waits until a probe holds. With {@link Direction#BACKWARD} it is skipped on the way forward and waited for in a
 * rollback: placed before an action, it is what must hold again once that action is undone.
 */
public record Await(Probe probe, Duration deadline, Direction direction) implements Action {
    /** A step's {@code timeout} bounds the way forward. A rollback must succeed, so it has at least this long. */
    private static final Duration LEAST_BACKWARD = Duration.ofMinutes(2);

    @Override
    public String describe() {
        return "wait until " + probe.describe();
    }

    @Override
    public boolean mutates() {
        return false;
    }

    @Override
    public boolean needsSpace() {
        return false;
    }

    @Override
    public boolean worksOutside() {
        return true;
    }

    @Override
    public Compensation compensation() {
        return direction.backward()
                ? Compensation.by(new Await(probe, backwardDeadline(), Direction.FORWARD))
                : new Compensation.Nothing("it only waits");
    }

    /** What only a rollback waits for, with time for members to read their data on top of the least. Any other wait as it is. */
    public Await allowingInRollback(Duration reading) {
        var least = LEAST_BACKWARD.plus(reading);
        return direction.forward() || backwardDeadline().compareTo(least) >= 0
                ? this
                : new Await(probe, least, direction);
    }

    private Duration backwardDeadline() {
        return deadline.compareTo(LEAST_BACKWARD) < 0 ? LEAST_BACKWARD : deadline;
    }
}
