package dev.runbook.steps.compact;

import dev.runbook.etcd.metrics.Metric;
import dev.runbook.facts.ApiServerFacts;
import dev.runbook.facts.ClusterFacts;
import dev.runbook.model.Problem;
import dev.runbook.model.action.MaintenanceAction;
import dev.runbook.step.Default;
import dev.runbook.step.Doc;
import dev.runbook.step.NamedStepType;
import dev.runbook.step.Output;
import dev.runbook.step.Snapshots;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;
import dev.runbook.step.ValueType;
import dev.runbook.steps.shared.rolling.ServingMember;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Drops the history of keys, so that its pages are free. */
public final class Compact extends NamedStepType<Compact.Parameters> {
    /** Fields of the step. */
    public record Parameters(
            @Doc("Revisions that stay, counted back from the one at the time of the plan. A watch that is further"
                    + " behind has to list again.")
            @Default("1000")
            long keep,

            @Doc("Also where API servers or the members compact by themselves.") @Default("false")
            boolean always,

            @Doc("A snapshot of now: the plan shows what fills the database, and is refused where that is too much"
                    + " even without its history.")
            Optional<Path> snapshot,

            @Doc("The quota in bytes that a later step sets; 0 where it stays.") @Default("0")
            long quota) {
        public Parameters {
            if (keep < 0 || quota < 0) {
                throw new IllegalArgumentException("keep and quota are 0 or more");
            }
        }
    }

    /** Pages are filled to this part at most (etcd: server/storage/backend). */
    private static final double FILL = 0.9;

    public Compact() {
        super(
                "compact",
                Parameters.class,
                "Compacts the history, and waits until each member has freed its pages. Every key keeps its value; a"
                        + " rollback does not bring earlier ones back.");
    }

    @Override
    public List<Output> outputs() {
        return List.of(new Output("compacts", ValueType.BOOL, "Whether it does."));
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        long revision = context.cluster().highestRevision().orElse(0) - parameters.keep();
        var needless = revision < 2
                ? Optional.of("the history is no longer than what is to stay")
                : others(context.cluster()).filter(_ -> !parameters.always());
        var plan = ServingMember.plan(
                context,
                serving -> needless.isPresent()
                        ? StepPlan.Planned.nothing(needless.get())
                        : compact(parameters, serving, revision));
        return plan instanceof StepPlan.Planned planned
                ? new StepPlan.Planned(
                        planned.actions(),
                        Map.of("compacts", needless.isEmpty()),
                        planned.notes(),
                        List.of(),
                        planned.warnings(),
                        false)
                : plan;
    }

    private static Optional<String> others(ClusterFacts cluster) {
        if (cluster.members().stream()
                .anyMatch(member -> !isZero(member.flags().getOrDefault("auto-compaction-retention", "0")))) {
            return Optional.of("the members compact by themselves");
        }
        var known = cluster.hosts().values().stream()
                .flatMap(host -> ApiServerFacts.of(host).stream())
                .toList();
        boolean compacting = known.isEmpty()
                ? cluster.answers().anyMatch(answer -> !answer.apiServers().isEmpty())
                : known.stream()
                        .anyMatch(server ->
                                !isZero(server.flag("etcd-compaction-interval").orElse("5m")));
        return Optional.of("the API servers compact").filter(_ -> compacting);
    }

    private static boolean isZero(String amount) {
        return !amount.matches(".*[1-9].*");
    }

    private static StepPlan compact(Parameters parameters, ServingMember serving, long revision) {
        var context = serving.context();
        if (parameters.snapshot().map(context.snapshots()::read).orElse(null)
                instanceof Snapshots.Read.Bad(Problem problem)) {
            return StepPlan.Refused.because(problem);
        }
        var filling = parameters.snapshot().map(context.snapshots()::filling);
        var largest = filling.map(Snapshots.Filling::largest).orElse(List.of());
        double quota = parameters.quota() > 0 ? (double) parameters.quota() : serving.quota();
        if (quota < serving.quota()) {
            return StepPlan.Refused.because(Problem.ofCall(
                    "too-full",
                    "the new quota of " + Metric.format(quota) + " is below the present one, "
                            + Metric.format(serving.quota()),
                    "give a larger one, or none"));
        }
        long present = filling.map(Snapshots.Filling::presentBytes).orElse(0L);
        if (present > FILL * quota) {
            return StepPlan.Refused.because(Problem.ofCall(
                    "too-full",
                    "without their history the keys take " + Metric.format((double) present) + ", and the quota is "
                            + Metric.format(quota) + "; the largest: " + String.join("; ", largest),
                    "raise it with -e quota_mib=" + 2 * Math.ceilDiv(present, 1 << 20)
                            + " (etcd recommends 8192 at most), and then delete what is not needed"));
        }
        return serving.withEtcdctl(through -> StepPlan.Planned.of(
                List.of(new MaintenanceAction.Compact(
                        through, revision, context.membersTimeoutOr(Duration.ofMinutes(10)))),
                largest));
    }
}
