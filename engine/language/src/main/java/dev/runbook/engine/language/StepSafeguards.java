package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.api.step.HostStateFlag;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Finds the typed steps whose outcome an author cannot override, such as the etcd steps and {@code commit}. */
public final class StepSafeguards {
    private StepSafeguards() {}

    /** Returns whether a rollback cannot pass the step. */
    public static boolean limitsRollback(Step step) {
        return step.call().type().hasRole(StepExecutionRole.CHECKPOINT)
                || step.call().resolvePreconditionsAndEffects(Map.of()).sets().contains(HostStateFlag.COMMITTED);
    }

    /** Returns whether the plan of later steps depends on whether this step runs. */
    public static boolean isClusterWide(Step step) {
        return limitsRollback(step) || changesAllHostsTogether(step.call().resolvePreconditionsAndEffects(Map.of()));
    }

    static boolean changesAllHostsTogether(StepConditions conditions) {
        return conditions.listStateFlagsSetOrCleared().stream().anyMatch(HostStateFlag::mustChangeOnAllHostsTogether);
    }

    /** Returns whether the step works on a cluster that a plugin protects, so that its failure must end the run. */
    public static boolean mustSucceed(Step step) {
        var type = step.call().type();
        var parameters = step.call().resolveStaticParameters(Map.of());
        // An ordinary step, such as one for a service, stays ordinary if another plugin amends its conditions.
        return limitsRollback(step)
                || changesAllHostsTogether(type.declarePreAndPostconditions(parameters))
                || !type.requiredFacts(parameters).isEmpty()
                || (type.name().equals("command")
                        && !parameters.field("restarts").equals(new RawStepParameter.ListValue(List.of())));
    }

    /** Returns whether the step is one of those that a plugin provides for its cluster, such as the etcd steps. */
    public static boolean worksOnCluster(Step step) {
        return !limitsRollback(step) && !step.call().type().name().equals("command") && mustSucceed(step);
    }

    /** Reports a step that begins an outage in a block with {@code always}. */
    public static void checkBlockWithAlways(Step step, Consumer<Problem> problems) {
        if (isClusterWide(step) && !limitsRollback(step)) {
            problems.accept(Problem.at(
                    step.call().position(),
                    "not-supported",
                    "this " + step.call().type().name()
                            + " step cannot be in a block with `always`, because a rollback must end its outage first",
                    "move the step out of the block. For work that must follow any outcome, use `finally`"));
        }
    }

    /** Reports the keywords that judge the result of a step that must succeed. */
    public static void checkKeywords(
            Step step, Function<String, Optional<YamlValue>> keywords, Consumer<Problem> problems) {
        for (var keyword : List.of("ignore_errors", "failed_when", "changed_when", "until", "retries")) {
            var value = keywords.apply(keyword);
            if (value.isPresent()
                    && !(keyword.equals("ignore_errors")
                            && Boolean.FALSE.equals(value.get().toJavaValue()))
                    && mustSucceed(step)) {
                problems.accept(
                        createProblem(step, value.get().position(), "have `" + keyword + "`", "remove the keyword"));
            }
        }
        if (keywords.apply("loop_control").orElse(null) instanceof Mapping control
                && control.keys().contains("break_when")
                && mustSucceed(step)) {
            problems.accept(createProblem(step, control.position(), "have `break_when`", "remove the keyword"));
        }
    }

    /** Reports a step that must succeed in a section in which the run continues after a failure. */
    public static void checkSection(Step step, boolean isRescued, boolean isInAlways, Consumer<Problem> problems) {
        if ((isRescued || isInAlways) && mustSucceed(step)) {
            problems.accept(createProblem(
                    step,
                    step.call().position(),
                    isRescued ? "be in a block with `rescue`" : "be in an `always` section",
                    "move the step out of the block"));
        }
    }

    private static Problem createProblem(Step step, SourcePosition position, String predicate, String hint) {
        return Problem.at(
                position,
                "not-supported",
                "this " + step.call().type().name() + " step cannot " + predicate
                        + ", because later steps and the rollback rely on its outcome",
                hint + ". If the step fails, the run rolls back. To inspect the hosts instead, set `on_failure: stop`");
    }
}
