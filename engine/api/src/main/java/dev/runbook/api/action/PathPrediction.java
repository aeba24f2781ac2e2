package dev.runbook.api.action;

import dev.runbook.api.model.PredictedHostState;
import java.util.List;

/**
 * What a {@link PathAction} is expected to do. The prediction is certain only if {@link
 * PredictedHostState#hasReliableFiles()} holds for the state from which it was made.
 */
public sealed interface PathPrediction {
    /** The path is in the requested state. The note says so in a sentence without a final period. */
    record NoChange(String path, String note) implements PathPrediction {}

    /**
     * The action changes a path, or the plan cannot rule that out.
     *
     * @param path the changed path, with symbolic links resolved. For new directories, the first one that is created.
     * @param isInPlace whether only attributes or timestamps change, so that the parent directory is not modified
     */
    record Change(String path, boolean isInPlace, PredictedHostState after) implements PathPrediction {}

    /** The action cannot succeed. The components are those of a {@link dev.runbook.api.model.Problem}. */
    record Refusal(String code, String summary, String hint) implements PathPrediction {}

    /** Returns the changes that any action is expected to make to paths, as far as its effects declare them. */
    static List<Change> listChanges(Action action, PredictedHostState before) {
        if (action instanceof PathAction known) {
            return known.predict(before) instanceof Change change ? List.of(change) : List.of();
        }
        return action.streamEffects(Effect.PathEffect.class)
                .flatMap(effect -> effect.paths().stream().map(path -> new PathPredictor(before, path).predict(effect)))
                .toList();
    }
}
