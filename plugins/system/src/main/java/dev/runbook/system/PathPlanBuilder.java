package dev.runbook.system;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.PathPrediction;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Collects the path actions of one step. Each action is predicted from the state that the earlier actions leave. */
final class PathPlanBuilder {
    private final StepContext context;
    private final List<Action> actions = new ArrayList<>();
    private final Set<String> notes = new LinkedHashSet<>();
    private final List<StepPlan.FileDiff> diffs = new ArrayList<>();
    private Optional<StepPlan> failure = Optional.empty();
    private String reasonForNoChange = "";
    private PredictedHostState state;

    PathPlanBuilder(StepContext context) {
        this.context = context;
        this.state = context.predictedHostState();
    }

    PredictedHostState state() {
        return state;
    }

    int nextNumber() {
        return PathSteps.nextNumber(state);
    }

    void add(PathAction action) {
        add(List.of(), action, _ -> {});
    }

    /**
     * Adds an action, unless it is certain to change nothing or to fail.
     *
     * @param preparation the actions that must come first, such as an upload
     * @param describer adds the notes and diffs of a needed action, while {@link #state} is still the state before it
     */
    void add(List<Action> preparation, PathAction action, Consumer<PathPrediction> describer) {
        var prediction = action.predict(state);
        if (state.hasReliableFiles() && prediction instanceof PathPrediction.NoChange(var _, var note)) {
            reasonForNoChange = note;
        } else if (state.hasReliableFiles() && prediction instanceof PathPrediction.Refusal) {
            failure = failure.or(() -> PathSteps.planWithoutAction(context, prediction));
        } else {
            describer.accept(prediction);
            actions.addAll(preparation);
            actions.add(action);
            state = action.predictState(state);
        }
    }

    void addNote(String note) {
        notes.add(note);
    }

    void addDiff(String path, String before, String after) {
        diffs.add(new StepPlan.FileDiff(path, before, after));
    }

    StepPlan build() {
        return failure.orElseGet(() -> actions.isEmpty()
                ? StepPlan.PlannedActions.noOp(reasonForNoChange)
                : StepPlan.PlannedActions.builder()
                        .actions(actions)
                        .notes(List.copyOf(notes))
                        .diffs(diffs)
                        .build());
    }
}
