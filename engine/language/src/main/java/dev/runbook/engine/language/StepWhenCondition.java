package dev.runbook.engine.language;

import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.language.expression.ExpressionScope;
import dev.runbook.engine.language.expression.ParameterBindingResult;
import dev.runbook.engine.language.expression.Template;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The condition under which a step runs on a host. */
public sealed interface StepWhenCondition {
    ParameterBindingResult<Boolean> evaluate(ExpressionScope scope);

    /** Returns the qualified names of the variables that the step's {@code when} condition refers to. */
    Set<String> references();

    /** Returns the source text of the condition, for display in the plan. */
    String text();

    /** Returns the conditions that must all hold, outermost first. */
    default List<StepWhenCondition> listParts() {
        return this instanceof NestedCondition(var outer, var inner)
                ? Stream.concat(outer.listParts().stream(), inner.listParts().stream())
                        .toList()
                : List.of(this);
    }

    /** Returns the logical AND of two optional conditions, or empty if both are absent. */
    static Optional<StepWhenCondition> combineWithAnd(
            Optional<StepWhenCondition> outer, Optional<StepWhenCondition> inner) {
        return outer.isPresent() && inner.isPresent()
                ? Optional.of(new NestedCondition(outer.get(), inner.get()))
                : outer.or(() -> inner);
    }

    /** Two conditions that must both hold. The inner condition is evaluated only if the outer condition holds. */
    record NestedCondition(StepWhenCondition outer, StepWhenCondition inner) implements StepWhenCondition {
        @Override
        public ParameterBindingResult<Boolean> evaluate(ExpressionScope scope) {
            var result = outer.evaluate(scope);
            return result.equals(new ParameterBindingResult.BoundValue<>(true)) ? inner.evaluate(scope) : result;
        }

        @Override
        public Set<String> references() {
            return Stream.concat(outer.references().stream(), inner.references().stream())
                    .collect(Collectors.toUnmodifiableSet());
        }

        @Override
        public String text() {
            return "(" + outer.text() + ") and (" + inner.text() + ")";
        }
    }

    /** A condition that is the literal {@code true} or {@code false}. */
    record LiteralCondition(boolean value) implements StepWhenCondition {
        @Override
        public ParameterBindingResult<Boolean> evaluate(ExpressionScope scope) {
            return new ParameterBindingResult.BoundValue<>(value);
        }

        @Override
        public Set<String> references() {
            return Set.of();
        }

        @Override
        public String text() {
            return Boolean.toString(value);
        }
    }

    /**
     * The condition of an Ansible task, which has already been evaluated.
     *
     * @param origin empty for a step of a runbook
     * @param guards the reading tasks whose results may decide whether the task runs
     */
    record TaskCondition(
            Map<String, HostTask> hosts,
            Optional<TaskOrigin> origin,
            boolean isHandler,
            Set<StepExecutionRole> roles,
            Set<TaskOrigin> guards)
            implements StepWhenCondition {
        /** The role of a step that has guards, or a check of {@code creates} or {@code removes}. */
        public static final StepExecutionRole GUARDED = new StepExecutionRole("GUARDED");

        /** The role of a step whose result is registered under the name of a secret. */
        public static final StepExecutionRole PRINTS_SECRET = new StepExecutionRole("PRINTS_SECRET");

        /** Matches every read of a run. It is the guard of a task whose real guards may be in a file that the forecast has not read. */
        public static final TaskOrigin ANY_READ = new TaskOrigin("any read", "");

        public TaskCondition(Map<String, HostTask> hosts, Optional<TaskOrigin> origin) {
            this(hosts, origin, false, Set.of(), Set.of());
        }

        public TaskCondition withHosts(Map<String, HostTask> other) {
            return new TaskCondition(other, origin, isHandler, roles, guards);
        }

        /** A condition on planned outputs, with the values that its variables had when the interpreter reached it. */
        public record PlannedCondition(StepWhenCondition condition, Map<String, Object> taskVariables) {}

        /**
         * The task on one host that does not skip it.
         *
         * @param triggers the steps of which one must change its host, or empty if the step always runs
         * @param uncertainty in a forecast, a note that says what only the run can decide about the step
         * @param needsOutput whether the interpreter may read the result of the command that a typed step plans
         * @param plannedConditions the conditions that the planner evaluates
         */
        public record HostTask(
                List<Cause> triggers,
                Optional<String> uncertainty,
                Concealment concealment,
                boolean needsOutput,
                List<PlannedCondition> plannedConditions) {
            /** A task that always runs, and whose result nothing reads. */
            public static final HostTask UNCONDITIONAL =
                    new HostTask(List.of(), Optional.empty(), Concealment.NONE, false, List.of());

            /**
             * An earlier step of the same stage.
             *
             * @param step the step's {@link Step#index}
             * @param host the host of the task, even if the step is delegated
             * @param task names the task and its position
             */
            public record Cause(int step, String host, String task) {}

            public HostTask withTriggers(List<Cause> others) {
                return new HostTask(List.copyOf(others), uncertainty, concealment, needsOutput, plannedConditions);
            }
        }

        @Override
        public ParameterBindingResult<Boolean> evaluate(ExpressionScope scope) {
            var task = hosts.get(scope.host().name());
            if (task == null) {
                return new ParameterBindingResult.BoundValue<>(false);
            }
            for (var planned : task.plannedConditions()) {
                var result = planned.condition().evaluate(scope.withTaskVariables(planned.taskVariables()));
                if (!result.equals(new ParameterBindingResult.BoundValue<>(true))) {
                    return result;
                }
            }
            return new ParameterBindingResult.BoundValue<>(true);
        }

        @Override
        public Set<String> references() {
            return Set.of("vars.inventory_hostname");
        }

        @Override
        public String text() {
            return "the task applies to the host";
        }
    }

    record ExpressionCondition(Template expression, String text) implements StepWhenCondition {
        @Override
        public ParameterBindingResult<Boolean> evaluate(ExpressionScope scope) {
            return expression.evaluateCondition(scope);
        }

        @Override
        public Set<String> references() {
            return expression.references();
        }
    }
}
