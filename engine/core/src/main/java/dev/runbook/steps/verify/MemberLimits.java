package dev.runbook.steps.verify;

import dev.runbook.facts.MemberFacts;
import dev.runbook.model.Probe;
import dev.runbook.model.action.Action;
import dev.runbook.model.action.Await;
import dev.runbook.model.action.Direction;
import java.time.Duration;
import java.util.List;

/** Limits for the metrics of one member. */
final class MemberLimits {
    /** Enough for pending proposals to be committed; what else is beyond a limit stays so for longer than any step waits. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private MemberLimits() {}

    static Action of(MemberFacts member, List<Verify.Limit> limits) {
        var probe = new Probe.WithinLimits(
                member.access(),
                member.metricsPage(),
                limits.stream()
                        .map(limit -> new Probe.Limit(limit.condition(), limit.warn()))
                        .toList());
        return new Await(probe, PATIENCE, Direction.FORWARD);
    }
}
