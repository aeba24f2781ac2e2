package dev.runbook.steps.shared.rolling;

import dev.runbook.facts.ApiServerFacts;
import dev.runbook.facts.LiveMember;
import dev.runbook.model.action.Await;
import dev.runbook.model.action.Direction;
import dev.runbook.step.StepContext;
import dev.runbook.steps.shared.ApiServerAddress;
import java.time.Duration;
import java.util.List;

/**
 * Makes a rollback wait for an API server that was ready before. Its container runs for seconds before it lets anybody do
 * anything: at first its port is closed, then it refuses administrators too, because its rules are not loaded.
 */
public final class ReadyBefore {
    /** An API server with a large cache is not ready for long. */
    private static final Duration READY = Duration.ofMinutes(5);

    private ReadyBefore() {}

    /** Empty where it was not ready, or where that is not known. */
    public static List<Await> await(StepContext context) {
        return ApiServerAddress.of(context.facts()).stream()
                .filter(_ -> keptItsLease(context))
                // What is undone last comes first.
                .flatMap(api -> api.recovery().reversed().stream())
                .map(probe -> new Await(probe, context.membersTimeoutOr(READY), Direction.BACKWARD))
                .toList();
    }

    /** Only an API server that reaches etcd renews its lease, which ends after 15 s where the members have a leader. */
    static boolean keptItsLease(StepContext context) {
        return ApiServerFacts.of(context.facts()).stream()
                .anyMatch(server -> context.cluster()
                        .answers()
                        .filter(member -> member.leaderId().isPresent())
                        .map(LiveMember.Answers::apiServers)
                        .anyMatch(leases -> leases.stream().anyMatch(server::isAt)));
    }
}
