package dev.runbook.steps.defragment;

import dev.cel.runtime.CelEvaluationException;
import dev.runbook.cel.Condition;
import dev.runbook.etcd.metrics.Metric;
import dev.runbook.facts.LiveMember;
import dev.runbook.model.Problem;
import dev.runbook.model.action.MaintenanceAction;
import dev.runbook.step.Default;
import dev.runbook.step.Doc;
import dev.runbook.step.NamedStepType;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;
import dev.runbook.steps.shared.Actions;
import dev.runbook.steps.shared.rolling.ServingMember;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Gives the free pages of databases back, one member after the other. */
public final class Defragment extends NamedStepType<Defragment.Parameters> {
    /** Bytes a second, of a cloud disk. */
    private static final long RATE = 100_000_000;

    /** 5 s and two election timeouts (etcd: ServerConfig.ReqTimeout). */
    private static final long REQUEST_SECONDS = 7;

    /** Fields of the step. */
    public record Parameters(
            @Doc("Which members: a condition in CEL over db_size, db_in_use and quota, in bytes at the time of the"
                    + " plan.")
            @Default("db_size > 0.5 * quota && db_in_use < 0.6 * db_size")
            String rule,

            @Doc("Whether an earlier step compacts. What that frees is not known before, so db_in_use counts as 0.")
            @Default("false")
            boolean compacted,

            @Doc("A member whose writes take longer than this for a minute, before or after its turn, ends the run.")
            @Default("1s")
            Duration slowestWrite) {
        public Parameters {
            condition(rule);
        }
    }

    public Defragment() {
        super(
                "defragment",
                Parameters.class,
                "Defragments one member after the other, the leader last, each once all members serve. A member"
                        + " answers no request meanwhile; a leader that would pause for 7 s or more hands over first.");
    }

    private static Condition condition(String rule) {
        return Condition.of(rule, values(1, 1, 1));
    }

    private static Map<String, Object> values(long size, long inUse, double quota) {
        return Map.of(
                Metric.DB_SIZE.label(),
                (double) size,
                Metric.DB_IN_USE.label(),
                (double) inUse,
                Metric.QUOTA.label(),
                quota);
    }

    @Override
    public boolean inTurn() {
        return true;
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        return ServingMember.plan(context, serving -> plan(parameters, serving));
    }

    private static StepPlan plan(Parameters parameters, ServingMember serving) {
        var host = serving.context().host();
        var data = serving.member().data();
        var database =
                serving.answer().database().orElse(new LiveMember.Database(data.databaseBytes(), data.databaseBytes()));
        var sizes = Metric.format((double) database.inUse()) + " of " + Metric.format((double) database.size())
                + " in use, quota " + Metric.format(serving.quota());
        try {
            if (!condition(parameters.rule())
                    .holds(values(database.size(), parameters.compacted() ? 0 : database.inUse(), serving.quota()))) {
                return StepPlan.Planned.nothing("the rule does not hold: " + sizes);
            }
        } catch (CelEvaluationException e) {
            return StepPlan.Refused.because(
                    Problem.on(host, "bad-rule", "the rule fails for " + sizes + ": " + e.getMessage(), "correct it"));
        }
        if (data.freeBytes() < database.inUse()) {
            return StepPlan.Refused.because(Problem.on(
                    host,
                    "no-space",
                    "the new database is written beside the old one (" + sizes + "), and " + data.path() + " has "
                            + Metric.format((double) data.freeBytes()) + " free",
                    "free space there, or grow the file system"));
        }
        return serving.withEtcdctl(through -> {
            var deadline = serving.context().membersTimeoutOr(Duration.ofMinutes(3));
            var actions = new Actions(serving.context().state());
            serving.awaitAll(actions, deadline);
            serving.tryWrite(parameters.slowestWrite()).ifPresent(actions::add);
            long seconds = Math.ceilDiv(database.inUse(), RATE);
            boolean brief = seconds < REQUEST_SECONDS;
            // A hand-over drops the writes that are under way (findings/etcd-move-leader-drops-writes.sh). A leader
            // that pauses still commits those of the others, but renews no leases.
            serving.handOver().filter(_ -> !brief).ifPresent(actions::add);
            actions.add(new MaintenanceAction.Defragment(through, deadline));
            serving.awaitAll(actions, deadline);
            serving.tryWrite(parameters.slowestWrite()).ifPresent(actions::add);

            var pause = "it pauses for " + (parameters.compacted() ? "up to " : "about ") + seconds + " s at 100 MB/s";
            var warning = Problem.on(
                            host,
                            "long-pause",
                            pause + ", and after " + REQUEST_SECONDS
                                    + " s etcd answers a write that waits there with `request timed out`",
                            "choose a quiet hour, and have the load balancer of the API servers check /readyz, so that"
                                    + " it avoids one whose member pauses")
                    .asWarning();
            return new StepPlan.Planned(
                    actions.list(),
                    Map.of(),
                    List.of(pause + ": " + sizes),
                    List.of(),
                    brief ? List.of() : List.of(warning),
                    false);
        });
    }
}
