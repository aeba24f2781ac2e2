package dev.runbook.system;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.step.AbstractStepType;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.FilePlanner;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Plans a {@link SystemChange} from the differences that the host reports. */
abstract class SystemChangeStep<P extends Record> extends AbstractStepType<P> {
    static final String IRREVERSIBLE_DOC =
            "Whether the step cannot be undone. Once such a step has begun to change a host, a failure stops the run instead of rolling it back. ";

    /** Starts each line that {@code system_warn} in change.sh prints. Every other line is a difference. */
    private static final String WARNING_MARKER = "@warning ";

    /** Starts each line that names a unit which the step may restart. */
    private static final String RESTART_MARKER = "@restart ";

    SystemChangeStep(String name, Class<P> parameters, String summary) {
        super(name, parameters, summary);
    }

    abstract SystemChange toChange(P parameters, String host, Facts facts);

    /** Returns whether a change to the given path can give the step work that it did not have before the run. */
    abstract boolean isAffectedBy(P parameters, String path);

    /** Returns the changes to files that precede the {@link SystemChange}. */
    List<PathAction> listChangesBefore(P parameters) {
        return List.of();
    }

    /** Returns the changes to files that follow the {@link SystemChange}. */
    List<PathAction> listChangesAfter(P parameters) {
        return List.of();
    }

    boolean changesOnlyFiles(P parameters) {
        return false;
    }

    Optional<SecretText> findPassword(P parameters) {
        return Optional.empty();
    }

    /** Describes the services that the step may restart, for a plan that cannot know them. */
    Optional<String> describeUnknownRestarts(P parameters) {
        return Optional.empty();
    }

    /** Adds a problem code and a hint to a warning that the host reports together with the differences. */
    Problem explainWarning(String host, String summary) {
        return Problem.onHost(host, "invalid-value", summary, "");
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(
                parameters.field("irreversible").hasValue(true)
                        ? StepConditions.StepCategory.IRREVERSIBLE
                        : StepConditions.StepCategory.CHANGES);
    }

    @Override
    public List<FactRequest> listFactRequests(P parameters, String host, Facts facts) {
        var requests = new ArrayList<>(FilePlanner.listFactRequests(listChangesBefore(parameters)));
        requests.addAll(FilePlanner.listFactRequests(listChangesAfter(parameters)));
        if (!changesOnlyFiles(parameters)) {
            requests.add(
                    new FactRequest.QueryRequest(new SystemChange.DifferenceQuery(toChange(parameters, host, facts))));
        }
        return requests;
    }

    @Override
    public StepPlan plan(P parameters, StepContext context) {
        var before = listChangesBefore(parameters);
        var after = listChangesAfter(parameters);
        var planned = changesOnlyFiles(parameters)
                ? StepPlan.PlannedActions.noOp("no change is needed")
                : planChange(parameters, context);
        if (!(planned instanceof StepPlan.PlannedActions change) || (before.isEmpty() && after.isEmpty())) {
            return planned;
        }
        var actions = new ArrayList<Action>(before);
        actions.addAll(change.actions());
        actions.addAll(after);
        var combined = FilePlanner.plan(actions, context);
        if (!(combined instanceof StepPlan.PlannedActions all)
                || change.actions().isEmpty()) {
            return combined;
        }
        var notes = new ArrayList<>(change.notes());
        notes.addAll(all.notes());
        return StepPlan.PlannedActions.builder()
                .actions(all.actions())
                .diffs(all.diffs())
                .notes(notes)
                .warnings(change.warnings())
                .build();
    }

    private StepPlan planChange(P parameters, StepContext context) {
        var change = toChange(parameters, context.host(), context.facts());
        var result = context.findResult(new SystemChange.DifferenceQuery(change))
                .orElseGet(HostQueryResult.NotFoundResult::new);
        var state = context.predictedHostState();
        boolean isHostUnchanged = state.hasInitialFiles();
        var restarts = new ArrayList<String>();
        var warnings = new ArrayList<Problem>();
        var plan = StepPlan.PlannedActions.builder();
        if (result instanceof HostQueryResult.QueryFailure(var reason)) {
            // For another user, the planner reports the missing privileges, which are the likely cause.
            if (isHostUnchanged && context.identity().uid() == 0) {
                return refuse(change, reason, context);
            }
            plan.notes(List.of("this step fails unless an earlier step resolves the following: " + reason));
        } else if (result instanceof HostQueryResult.TextResult(var text)) {
            var differences = text.lines()
                    .filter(line -> !line.startsWith(WARNING_MARKER) && !line.startsWith(RESTART_MARKER))
                    .toList();
            text.lines()
                    .filter(line -> line.startsWith(RESTART_MARKER))
                    .forEach(line -> restarts.add(line.substring(RESTART_MARKER.length())));
            if (isHostUnchanged || change.kind() == SystemChange.Kind.PACKAGE || !differences.isEmpty()) {
                warnings.addAll(listWarnings(text, context));
            }
            if (!differences.isEmpty()) {
                plan.notes(differences);
                if (isHostUnchanged && change.kind() == SystemChange.Kind.PACKAGE) {
                    change = change.with("planned", String.join("\n", differences));
                }
            } else if (findPassword(parameters).isPresent()) {
                plan.notes(List.of("the host compares the password during the run"));
            } else if (mayBeAffectedByEarlierSteps(parameters, context)) {
                plan.notes(List.of("no change is needed now, so the step acts only if an earlier step changes that"));
            } else {
                var subject = change.getOption("name").isEmpty() ? "the host" : change.getOption("name");
                return plan.notes(List.of(subject + " is already in the desired state"))
                        .warnings(warnings)
                        .build();
            }
        }
        if (!isHostUnchanged) {
            describeUnknownRestarts(parameters).ifPresent(restarts::add);
            var critical = change.getOption("critical_units");
            if (describeUnknownRestarts(parameters).isPresent() && !critical.isEmpty()) {
                warnings.add(explainWarning(
                                context.host(),
                                "an upgrade does not restart " + critical.replace(" ", ", ")
                                        + ", which the control plane needs, so an old version may keep running. restart such a unit with a `service` task, which takes one host at a time")
                        .asWarning());
            }
        }
        plan.warnings(warnings);
        if (!restarts.isEmpty()) {
            change = change.with("restarts", String.join("\n", restarts));
        }
        var timeout = context.timeoutOrDefault(Duration.ofMinutes(10));
        return plan.actions(List.of(new SystemChangeAction.Apply(change, timeout, findPassword(parameters))))
                .build();
    }

    private boolean mayBeAffectedByEarlierSteps(P parameters, StepContext context) {
        var initial = context.facts().createInitialState(context.host()).paths();
        var predicted = context.predictedHostState();
        return predicted.hasUntrackedChanges()
                // An action on a whole directory does not predict each path.
                || (!predicted.files().changedPaths().isEmpty() && isAffectedBy(parameters, "/"))
                || predicted.paths().entrySet().stream()
                        .anyMatch(path -> !path.getValue().equals(initial.get(path.getKey()))
                                && isAffectedBy(parameters, path.getKey()));
    }

    /** The last sentence of a refusal says what to do. */
    private static StepPlan refuse(SystemChange change, String reason, StepContext context) {
        int end = reason.lastIndexOf(". ");
        var summary = "cannot " + change.description() + ": " + (end < 0 ? reason : reason.substring(0, end));
        var hint = end < 0 ? "" : reason.substring(end + 2);
        return context.createPlanningFailure(
                "impossible-change",
                summary,
                hint.isEmpty()
                        ? "correct the step or the host, and plan again"
                        : Character.toLowerCase(hint.charAt(0)) + hint.substring(1));
    }

    private List<Problem> listWarnings(String text, StepContext context) {
        return text.lines()
                .filter(line -> line.startsWith(WARNING_MARKER))
                .map(line -> explainWarning(context.host(), line.substring(WARNING_MARKER.length()))
                        .asWarning())
                .toList();
    }
}
