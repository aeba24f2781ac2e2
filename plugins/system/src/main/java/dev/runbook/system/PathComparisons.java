package dev.runbook.system;

import dev.runbook.api.action.ComparisonQuery;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.PathPrediction;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.action.TextEdit;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.PathResolution;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.Sha256;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;

/**
 * Finds out whether paths are up to date when the predicted state lacks their content, as for private files and
 * directory trees. The answers describe the host before the run, so they count only until the first planned change.
 */
final class PathComparisons {
    private static final ShellScript SCRIPT = ShellScript.of(PathComparisons.class, "comparisons.sh");

    /** Lower than the limit of an edit, because the files of all hosts are in memory at the same time. */
    private static final int MAX_COMPARED_BYTES = 1 << 20;

    private PathComparisons() {}

    /** Asks whether an edit leaves the content of a file as it is. */
    record EditQuery(String path, TextEdit edit) implements ComparisonQuery {
        @Override
        public ShellCall call() {
            return SCRIPT.call("system_print_encoded_file", path, Integer.toString(MAX_COMPARED_BYTES));
        }

        @Override
        public SecretText text() {
            return edit.text();
        }

        @Override
        public boolean matches(String output, String revealed) {
            var content = Base64.getMimeDecoder().decode(output);
            return Arrays.equals(content, edit.apply(content, revealed));
        }

        boolean isUpToDate(StepContext context, RequestedFileAttributes attributes) {
            return hasMatch(context, this) && hasAttributes(context, path, attributes);
        }
    }

    /**
     * Asks whether a file has the given content.
     *
     * @param fileName the name of the file if the path is a directory
     */
    record ContentQuery(String path, Optional<String> fileName, SecretText text) implements ComparisonQuery {
        @Override
        public ShellCall call() {
            return SCRIPT.call("system_print_destination_hash", path, fileName.orElse(""));
        }

        @Override
        public boolean matches(String output, String revealed) {
            return output.startsWith(Sha256.hashText(revealed));
        }

        boolean isUpToDate(StepContext context, RequestedFileAttributes attributes) {
            boolean isDirectory = PathResolution.resolve(context.predictedHostState(), path, true)
                    instanceof PathResolution.Resolved(var _, PathState.Directory _);
            return hasMatch(context, this)
                    && hasAttributes(context, isDirectory ? path + "/" + fileName.orElse("") : path, attributes);
        }
    }

    /** Lists the distinct combinations of type, mode, owner and group below a directory. */
    record TreeQuery(String path, ShellCall call) implements PluginQuery {
        // The file types of inode(7).
        private static final int TYPE_MASK = 0170000;
        private static final int LINK = 0120000;
        private static final int DIRECTORY = 0040000;

        static TreeQuery forDirectory(String path) {
            return new TreeQuery(path, SCRIPT.call("system_print_tree_attributes", path));
        }

        /** Covers only the copies of the paths in the source, and has no valid answer if one of them differs. */
        static TreeQuery forCopy(String source, String dest, String name, boolean keepsExisting) {
            var path = PathSteps.tidy(dest + "/" + name);
            return new TreeQuery(
                    path,
                    SCRIPT.call("system_print_copy_attributes", source, path, keepsExisting ? "keep" : "replace"));
        }

        @Override
        public HostQueryResult simulate(SimulatedHost host) {
            return new HostQueryResult.NotFoundResult();
        }

        boolean isUpToDate(StepContext context, RequestedFileAttributes top, RequestedFileAttributes below) {
            return findValidResult(context, this).orElse(null) instanceof HostQueryResult.TextResult(var text)
                    && hasAttributes(context, path, top)
                    && text.lines().allMatch(line -> isSatisfied(line, below));
        }

        private static boolean isSatisfied(String line, RequestedFileAttributes requested) {
            if (!line.matches("[0-9a-f]{4} [0-9]{1,9} [0-9]{1,9}")) {
                return false;
            }
            var words = line.split(" ", 3);
            int mode = Integer.parseInt(words[0], 16);
            int type = mode & TYPE_MASK;
            var found = new PathAttributes(
                    "%04o".formatted(mode & ~TYPE_MASK), Integer.parseInt(words[1]), Integer.parseInt(words[2]));
            return (type == LINK ? requested.withMode(Optional.empty()) : requested)
                    .applyTo(found, type == DIRECTORY)
                    .isEquivalentTo(found);
        }
    }

    static StepPlan planNoChange(String path) {
        return StepPlan.PlannedActions.noOp(path + " already has the requested content, owner and mode");
    }

    private static boolean hasMatch(StepContext context, ComparisonQuery query) {
        return findValidResult(context, query).equals(Optional.of(ComparisonQuery.MATCH));
    }

    private static Optional<HostQueryResult> findValidResult(StepContext context, PluginQuery query) {
        var state = context.predictedHostState();
        // The file actions of other plugins change the predicted paths without being counted.
        return context.findResult(query)
                .filter(_ -> PathSteps.hasInitialFiles(state)
                        && state.paths()
                                .equals(context.facts()
                                        .createInitialState(context.host())
                                        .paths()));
    }

    private static boolean hasAttributes(StepContext context, String path, RequestedFileAttributes attributes) {
        var state = context.predictedHostState();
        var change = new PathAction.SetPathAttributes(
                PathSteps.nextNumber(state),
                path,
                attributes,
                PathAction.SetPathAttributes.ExpectedPath.FILE_OR_DIRECTORY);
        return change.predict(state) instanceof PathPrediction.NoChange;
    }
}
