package dev.runbook.steps.verify;

import dev.runbook.facts.MemberFacts;
import dev.runbook.model.Probe;
import dev.runbook.model.action.Action;
import dev.runbook.model.action.Await;
import dev.runbook.model.action.Direction;
import java.time.Duration;
import java.util.List;

/** Builds the check that one member's metrics are within their limits. */
final class MemberLimits {
    /**
     * Long enough for pending proposals to be committed. Any other metric that exceeds a limit stays high for longer
     * than a step can wait.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private MemberLimits() {}

    static Action of(MemberFacts member, List<Verify.Limit> limits) {
        var probe = new Probe.WithinLimits(
                member.access(),
                member.metricsAccess(),
                limits.stream()
                        .map(limit -> new Probe.Limit(limit.condition(), limit.warn()))
                        .toList());
        return new Await(probe, TIMEOUT, Direction.FORWARD);
    }
}
