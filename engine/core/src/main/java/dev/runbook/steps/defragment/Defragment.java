package dev.runbook.steps.defragment;

import dev.cel.runtime.CelEvaluationException;
import dev.runbook.cel.Condition;
import dev.runbook.etcd.metrics.Metric;
import dev.runbook.facts.HostFacts;
import dev.runbook.facts.LiveMember;
import dev.runbook.model.Problem;
import dev.runbook.model.action.Action;
import dev.runbook.model.action.MaintenanceAction;
import dev.runbook.model.action.MembershipAction.Through;
import dev.runbook.model.action.RunProgram;
import dev.runbook.step.Default;
import dev.runbook.step.Doc;
import dev.runbook.step.NamedStepType;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;
import dev.runbook.steps.shared.Actions;
import dev.runbook.steps.shared.TemporaryDatabases;
import dev.runbook.steps.shared.rolling.ServingMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Gives the free pages of databases back, one member after the other. */
public final class Defragment extends NamedStepType<Defragment.Parameters> {
    /** Bytes a second, of a cloud disk. */
    private static final long RATE = 100_000_000;

    /** Bytes per second that the deadline allows for with {@code slow_disk}. */
    private static final long SLOW_RATE = 1_000_000;

    private static final Duration LONG_PAUSE = MaintenanceAction.Defragment.LONG_PAUSE;

    /** Time between two long pauses: twice the 15 s after which a controller that lost its lease is replaced. */
    private static final Duration RECOVERY = Duration.ofSeconds(30);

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
            Duration slowestWrite,

            @Doc("Upper estimate of the bytes in use after an earlier compaction, for the check of the free disk space."
                    + " 0 takes the present value.")
            @Default("0")
            long inUse,

            @Doc("Expect pauses of more than 7 s: transfer the leadership first, and wait 30 s between members."
                    + " Otherwise the run stops after a member that pauses for so long unexpectedly.")
            @Default("false")
            boolean slowDisk,

            @Doc("Codes of problems to accept. member-away skips members that are down, as long as a quorum serves.")
            List<String> allow) {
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
        return ServingMember.planMaintenance(context, parameters.allow(), serving -> {
            try {
                return plan(parameters, serving, isSelected(parameters, serving), isLast(parameters, serving));
            } catch (CelEvaluationException e) {
                return StepPlan.Refused.because(Problem.on(
                        context.host(),
                        "bad-rule",
                        "the rule fails for " + describeSizes(serving) + ": " + e.getMessage(),
                        "correct the rule"));
            }
        });
    }

    private static StepPlan plan(Parameters parameters, ServingMember serving, boolean selected, boolean last) {
        var host = serving.context().host();
        var data = serving.member().data();
        var warnings = new ArrayList<Problem>();
        TemporaryDatabases.warning(host, data).ifPresent(warnings::add);
        if (!selected) {
            var note = "the rule does not hold: " + describeSizes(serving);
            return new StepPlan.Planned(List.of(), Map.of(), List.of(note), List.of(), warnings, false);
        }
        long inUse = database(serving).inUse();
        long written = parameters.inUse() > 0 ? Math.min(parameters.inUse(), inUse) : inUse;
        if (data.freeBytes() < written) {
            var noSpace = Problem.on(
                    host,
                    "no-space",
                    "the defragmentation writes a new database of up to " + Metric.format((double) written) + ", and "
                            + data.path() + " has " + Metric.format((double) data.freeBytes()) + " free",
                    "free space there or grow the file system"
                            + (parameters.inUse() > 0
                                    ? ""
                                    : "; `runbook apply make-room -i INVENTORY` needs less space if most of the data"
                                            + " is history"));
            return StepPlan.Refused.because(TemporaryDatabases.explain(noSpace, host, data));
        }
        long seconds = Math.ceilDiv(written, RATE);
        boolean longPause = parameters.slowDisk() || seconds >= LONG_PAUSE.toSeconds();
        var pause = parameters.slowDisk()
                ? "the member may pause for more than " + LONG_PAUSE.toSeconds() + " s on its slow disk"
                : "the member pauses for " + (parameters.compacted() ? "up to " : "about ") + seconds
                        + " s if its disk writes 100 MB/s";
        if (longPause) {
            warnings.add(Problem.on(
                            host,
                            "long-pause",
                            pause + ", and etcd fails a waiting write with `request timed out` after "
                                    + LONG_PAUSE.toSeconds() + " s",
                            "choose a quiet time, and let the load balancer of the API servers check /readyz, so that"
                                    + " it avoids an API server whose member pauses")
                    .asWarning());
        }
        return serving.withEtcdctl(through -> new StepPlan.Planned(
                buildActions(parameters, serving, through, longPause, last),
                Map.of(),
                List.of(pause + ": " + describeSizes(serving)),
                List.of(),
                warnings,
                false));
    }

    private static List<Action> buildActions(
            Parameters parameters, ServingMember serving, Through through, boolean longPause, boolean last) {
        var context = serving.context();
        var deadline = context.membersTimeoutOr(Duration.ofMinutes(3)
                .plusSeconds(parameters.slowDisk() ? database(serving).inUse() / SLOW_RATE : 0));
        // Under an alarm no client can write, so the members follow each other without delay.
        boolean protectsClients = !last && serving.answer().alarms().isEmpty();
        var actions = new Actions(context.state());
        serving.awaitServing(actions, deadline);
        serving.tryWrite(parameters.slowestWrite()).ifPresent(actions::add);
        // A leadership transfer drops the writes in flight (findings/etcd-move-leader-drops-writes.sh). A leader that
        // pauses briefly still commits the writes of the other members, but renews no leases.
        serving.handOver().filter(_ -> longPause).ifPresent(actions::add);
        actions.add(new MaintenanceAction.Defragment(
                through, deadline, Optional.of(LONG_PAUSE).filter(_ -> protectsClients && !longPause)));
        serving.awaitServing(actions, deadline);
        serving.tryWrite(parameters.slowestWrite()).ifPresent(actions::add);
        if (protectsClients && longPause) {
            actions.add(new RunProgram(
                    List.of("sleep", Long.toString(RECOVERY.toSeconds())),
                    Optional.empty(),
                    RECOVERY.plusMinutes(1),
                    new RunProgram.ProgramEffect.ReadOnly()));
        }
        return actions.list();
    }

    private static LiveMember.Database database(ServingMember serving) {
        long fileSize = serving.member().data().databaseBytes();
        return serving.answer().database().orElse(new LiveMember.Database(fileSize, fileSize));
    }

    private static String describeSizes(ServingMember serving) {
        var database = database(serving);
        return Metric.format((double) database.inUse()) + " of " + Metric.format((double) database.size())
                + " in use, quota " + Metric.format(serving.quota());
    }

    private static boolean isSelected(Parameters parameters, ServingMember serving) throws CelEvaluationException {
        var database = database(serving);
        return condition(parameters.rule())
                .holds(values(database.size(), parameters.compacted() ? 0 : database.inUse(), serving.quota()));
    }

    /** Returns whether no member is defragmented after this one. The plan takes the hosts in order, and the leader last. */
    private static boolean isLast(Parameters parameters, ServingMember serving) throws CelEvaluationException {
        var context = serving.context();
        var later = context.stepHosts().stream()
                .map(context.cluster()::of)
                .filter(serving.cluster().serving()::containsValue)
                .sorted(Comparator.comparing(HostFacts::leads))
                .dropWhile(host -> !host.host().equals(context.host()))
                .skip(1)
                .toList();
        for (var host : later) {
            var other = new ServingMember(
                    context, host.member().orElseThrow(), host.answer().orElseThrow(), serving.cluster());
            if (isSelected(parameters, other)) {
                return false;
            }
        }
        return true;
    }
}
