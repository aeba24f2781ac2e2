package dev.runbook.api.step;

import dev.runbook.api.facts.Facts;
import dev.runbook.api.facts.PluginFacts;
import dev.runbook.api.model.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A type of step, such as {@code copy}. Planning is a pure function: the same parameters and facts always
 * give the same plan.
 *
 * <p>The components of the parameter record are the step's YAML fields, so {@code skipHashCheck} is written
 * {@code skip_hash_check}. A component is required unless it is an {@code Optional}, a {@code List} or a {@code Map},
 * or is annotated with {@link Default}.
 *
 * <p>The supported component types are String, boolean, int, long, Duration, Path (a file on the controller),
 * SecretText, EvaluatedCondition, MessageText and enums (written in kebab case). Records, Optionals, Lists and Maps with
 * String keys of these types are also supported.
 *
 * <p>Validate values in the record's compact constructor. An IllegalArgumentException is reported at the position of
 * the record, and a {@link dev.runbook.api.model.TextParseException} is reported at the invalid part of the text.
 *
 * @param <P> the type of the parameter record
 */
public interface StepType<P extends Record> {
    /** Returns the name of the step type as written in YAML, in kebab case. */
    String name();

    /** Returns a one-sentence description for the reference documentation and for "did you mean" suggestions. */
    String summary();

    Class<P> parameters();

    /** Returns the types of plugin facts that the step reads with {@link StepContext#fact}. */
    default Set<Class<? extends PluginFacts>> requiredFacts(RawStepParameter parameters) {
        return Set.of();
    }

    /**
     * Returns the outputs that later steps can reference as {@code steps.<id>.<name>}. Outputs are known at planning
     * time.
     */
    default List<StepOutputDeclaration> outputs() {
        return List.of();
    }

    default Set<StepExecutionRole> roles() {
        return Set.of();
    }

    default boolean hasRole(StepExecutionRole role) {
        return roles().contains(role);
    }

    /**
     * Returns whether the step supports {@code on_failure: continue}. If it does, later steps must not depend on
     * anything that this step changes or verifies.
     *
     * @param parameters the parameters that can be resolved from the runbook alone
     */
    default boolean canContinueAfterFailure(RawStepParameter parameters) {
        return false;
    }

    /**
     * Returns whether the step still works if some of its hosts are unreachable. If so, a read-only runbook runs the
     * step on the remaining hosts and warns the user.
     */
    default boolean toleratesUnreachableHosts(RawStepParameter parameters) {
        return false;
    }

    /**
     * Returns the step's preconditions and postconditions, which the linter uses to check the order of steps.
     */
    default StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(
                hasRole(StepExecutionRole.READ_ONLY)
                        ? StepConditions.StepCategory.OBSERVES
                        : StepConditions.StepCategory.CHANGES);
    }

    /**
     * Returns the problems with the local files that the step needs. Called before any host is contacted, unless the
     * engine examines the hosts while it reads a large input file.
     */
    default List<Problem> checkLocalFiles(P parameters, ControllerFileAccess files) {
        return List.of();
    }

    /**
     * Returns the facts that must be gathered, in addition to {@link #requiredFacts}, before this step can be planned
     * on a host. These facts are gathered before any step is planned, so the parameters cannot depend on an earlier
     * step's outputs.
     */
    default List<FactRequest> listFactRequests(P parameters) {
        return List.of();
    }

    /** Returns whether {@link #listFactRequests(Record)} may return a {@link FactRequest.OtherHostRequest}. */
    default boolean readsOtherHosts(RawStepParameter parameters) {
        return false;
    }

    /** Returns the requests for one host. Override this variant if the requests depend on the host's facts. */
    default List<FactRequest> listFactRequests(P parameters, String host, Facts facts) {
        return listFactRequests(parameters);
    }

    /** Returns further requests that depend on files of the controller, such as the names in a directory. */
    default List<FactRequest> listFactRequestsForLocalFiles(P parameters, ControllerFileAccess files) {
        return List.of();
    }

    /** Plans the step on one host. Called once per host, in inventory order. */
    StepPlan plan(P parameters, StepContext context);

    /** Returns the facts that apply after this step has run on a host. Called once the host has been planned. */
    default Facts predictFacts(StepContext context) {
        return context.facts();
    }

    /**
     * Returns whether a plan shows this step's changes to files that not every user can read. Return true only if the
     * step knows the format of those files, and edits settings that are not secret.
     */
    default boolean showsChangesToPrivateFiles() {
        return false;
    }

    /**
     * A step type that amends the plan of another type, which needs no facts of plugins and has no outputs.
     *
     * @param <P> the parameters of both types
     */
    interface Decorator<P extends Record> extends StepType<P> {
        StepType<P> type();

        /** Returns the plan that replaces the plan of the other type. */
        StepPlan.PlannedActions amend(StepPlan.PlannedActions planned, StepContext context);

        /** Returns the facts that {@link #amend} reads. */
        default List<FactRequest> listOwnFactRequests() {
            return List.of();
        }

        @Override
        default String name() {
            return type().name();
        }

        @Override
        default String summary() {
            return type().summary();
        }

        @Override
        default Class<P> parameters() {
            return type().parameters();
        }

        @Override
        default StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
            return type().declarePreAndPostconditions(parameters);
        }

        @Override
        default List<Problem> checkLocalFiles(P parameters, ControllerFileAccess files) {
            return type().checkLocalFiles(parameters, files);
        }

        @Override
        default List<FactRequest> listFactRequests(P parameters, String host, Facts facts) {
            var requests = new ArrayList<>(type().listFactRequests(parameters, host, facts));
            requests.addAll(listOwnFactRequests());
            return requests;
        }

        @Override
        default List<FactRequest> listFactRequestsForLocalFiles(P parameters, ControllerFileAccess files) {
            return type().listFactRequestsForLocalFiles(parameters, files);
        }

        @Override
        default StepPlan plan(P parameters, StepContext context) {
            var plan = type().plan(parameters, context);
            return plan instanceof StepPlan.PlannedActions planned ? amend(planned, context) : plan;
        }
    }
}
