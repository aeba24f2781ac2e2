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
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.Sha256;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds out whether paths are up to date when the predicted state lacks their content, as for private files and
 * directory trees. The answers describe the host before the run, so they count only until a planned change affects them.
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
            return hasMatch(context, this, path) && hasAttributes(context, path, attributes);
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
            var file = isDirectory ? path + "/" + fileName.orElse("") : path;
            return hasMatch(context, this, file) && hasAttributes(context, file, attributes);
        }
    }

    /** Lists the distinct combinations of type, mode, owner and group below a directory. */
    record TreeQuery(String path, Optional<String> source, ShellCall call) implements PluginQuery {
        // The file types of inode(7).
        private static final int TYPE_MASK = 0170000;
        private static final int LINK = 0120000;
        private static final int DIRECTORY = 0040000;

        static TreeQuery forDirectory(String path) {
            return new TreeQuery(path, Optional.empty(), SCRIPT.call("system_print_tree_attributes", path));
        }

        /** Covers only the copies of the paths in the source, and has no valid answer if one of them differs. */
        static TreeQuery forCopy(String source, String dest, String name, boolean keepsExisting) {
            var path = PathSteps.tidy(dest + "/" + name);
            return new TreeQuery(
                    path,
                    Optional.of(source),
                    SCRIPT.call("system_print_copy_attributes", source, path, keepsExisting ? "keep" : "replace"));
        }

        @Override
        public HostQueryResult simulate(SimulatedHost host) {
            return new HostQueryResult.NotFoundResult();
        }

        boolean isUpToDate(StepContext context, RequestedFileAttributes top, RequestedFileAttributes below) {
            return context.findResult(this).orElse(null) instanceof HostQueryResult.TextResult(var text)
                    && isUnaffected(context, path)
                    && source.stream().allMatch(other -> isUnaffected(context, other))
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

    private static boolean hasMatch(StepContext context, ComparisonQuery query, String file) {
        return context.findResult(query).equals(Optional.of(ComparisonQuery.MATCH)) && isUnaffected(context, file);
    }

    /** Returns whether the earlier steps are certain to leave a file or a tree as it was before the run. */
    private static boolean isUnaffected(StepContext context, String path) {
        var state = context.predictedHostState();
        var initial = context.facts().createInitialState(context.host());
        if (!state.hasReliableFiles()
                || !(PathResolution.resolve(state, path, true) instanceof PathResolution.Resolved found)
                || !found.equals(PathResolution.resolve(initial, path, true))) {
            return false;
        }
        // The file actions of other plugins change the predicted paths without being listed.
        var differing = state.paths().keySet().stream()
                .filter(other -> !state.findPathState(other).equals(initial.findPathState(other)));
        return Stream.concat(state.files().changedPaths().stream(), differing)
                .noneMatch(changed -> overlaps(changed, found.path())
                        || (found.state() instanceof PathState.Directory && mayShareInodes(initial, changed)));
    }

    private static boolean overlaps(String first, String second) {
        return (first + "/").startsWith(second + "/") || second.startsWith(first + "/");
    }

    /** The plan does not know the hard links in a tree, through which a change of attributes may reach it. */
    private static boolean mayShareInodes(PredictedHostState host, String path) {
        return host.files().hardLinks().containsKey(path) || host.paths().get(path) instanceof PathState.Directory;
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
