package dev.runbook.system;

import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.PathAction.EditFile.IfMissing;
import dev.runbook.api.action.PathPrediction;
import dev.runbook.api.action.TextEdit;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.model.SecretMasker;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Plans the actions of the lineinfile and blockinfile steps. */
record FileEditPlanner(
        String path,
        TextEdit edit,
        IfMissing ifMissing,
        RequestedFileAttributes attributes,
        Optional<String> validate) {
    static final String PATH_DOC = "Absolute path of the file on the host. A symbolic link is followed.";
    static final String CREATE_DOC = "Whether to create a missing file, together with its parent directories.";
    static final String INSERT_AFTER_DOC =
            "Regular expression for the line after which new text goes, or `EOF`. The last match counts. Without a"
                    + " match, the text goes to the end of the file.";
    static final String INSERT_BEFORE_DOC =
            "Like `insertafter`, for the line before which new text goes, or `BOF` for the beginning of the file.";

    /** The number of unchanged lines that a diff shows around a change. */
    private static final int CONTEXT_LINES = 2;

    /** Throws an IllegalArgumentException if the parameters that both steps have are invalid. */
    static void checkParameters(
            String path, Optional<String> insertAfter, Optional<String> insertBefore, Optional<String> validate) {
        PathSteps.validatePath("path", path);
        if (PathSteps.namesDirectory(path)) {
            throw new IllegalArgumentException("`path` must end with a file name, but is " + path);
        }
        if (insertAfter.isPresent() && insertBefore.isPresent()) {
            throw new IllegalArgumentException("specify at most one of `insertafter` and `insertbefore`");
        }
        PathSteps.checkValidator(validate);
    }

    List<FactRequest> listFactRequests() {
        boolean hasSecrets = edit.text().findPlainText().isEmpty();
        var requests = new ArrayList<>(FileWritePlanner.listFactRequests(path, Optional.empty(), hasSecrets));
        requests.add(new FactRequest.QueryRequest(new PathComparisons.EditQuery(path, edit)));
        return PathSteps.listFactRequests(attributes, requests);
    }

    StepPlan plan(StepContext context) {
        return PathSteps.planWithAttributes(context, attributes, resolved -> {
            if (new PathComparisons.EditQuery(path, edit).isUpToDate(context, resolved)) {
                return PathComparisons.planNoChange(path);
            }
            var plan = new PathPlanBuilder(context);
            var file = PathSteps.tidy(path);
            var parent = file.substring(0, file.lastIndexOf('/'));
            if (ifMissing == IfMissing.CREATE && !parent.isEmpty()) {
                plan.add(new PathAction.EnsureDirectory(
                        plan.nextNumber(), parent, RequestedFileAttributes.NONE, /* updatesExisting= */ false));
            }
            plan.add(
                    List.of(),
                    new PathAction.EditFile(
                            plan.nextNumber(),
                            file,
                            resolved,
                            edit,
                            ifMissing,
                            PathSteps.createWriteOptions(context, /* force= */ true, validate)),
                    prediction -> describe(prediction, plan));
            return plan.build();
        });
    }

    private void describe(PathPrediction prediction, PathPlanBuilder plan) {
        switch (prediction) {
            case PathPrediction.NoChange _ ->
                plan.addNote(path + " needs no edit now, and is edited only if an earlier step changes it");
            case PathPrediction.Refusal _ ->
                plan.addNote("no diff is shown, because the file depends on what earlier steps do");
            case PathPrediction.Change change
            when change.isInPlace() ->
                plan.addNote("the content is up to date, so only the owner or mode of " + path + " changes");
            case PathPrediction.Change change -> {
                var before = findPublicText(plan.state(), change.path());
                var after = findPublicText(change.after(), change.path());
                if (before.isEmpty() || after.isEmpty()) {
                    plan.addNote(
                            "no diff is shown, because the file is private, binary, large or not yet written. The edit"
                                    + " is made only if it changes the file");
                } else if (!before.equals(after)) {
                    addExcerptDiff(plan, change.path(), before.get(), after.get());
                }
            }
        }
    }

    private static Optional<String> findPublicText(PredictedHostState host, String file) {
        return host.findPathState(file).orElse(null) instanceof PathState.AbsentPath
                ? Optional.of("")
                : host.findTextFile(file)
                        .filter(found -> found.attributes().isWorldReadable())
                        .map(found -> SecretMasker.maskSecrets(found.text()));
    }

    /** A saved plan stores both texts of a diff. The distant lines belong to the host, so they are emptied. */
    private static void addExcerptDiff(PathPlanBuilder plan, String file, String before, String after) {
        var oldLines = Arrays.asList(before.split("\n", -1));
        var newLines = Arrays.asList(after.split("\n", -1));
        int start = clearCommonStart(oldLines, newLines);
        var _ = clearCommonStart(
                oldLines.subList(start, oldLines.size()).reversed(),
                newLines.subList(start, newLines.size()).reversed());
        plan.addDiff(file, String.join("\n", oldLines), String.join("\n", newLines));
    }

    /** Empties the equal lines at the start of two lists, except for the context. Returns the number of equal lines. */
    private static int clearCommonStart(List<String> first, List<String> second) {
        int equal = Arrays.mismatch(first.toArray(), second.toArray());
        for (int index = 0; index < equal - CONTEXT_LINES; index++) {
            first.set(index, "");
            second.set(index, "");
        }
        return equal;
    }
}
