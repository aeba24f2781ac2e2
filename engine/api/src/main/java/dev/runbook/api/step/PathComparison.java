package dev.runbook.api.step;

import dev.runbook.api.action.ComparisonQuery;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.PathPrediction;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.FileMode;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.PathResolution;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.Sha256;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * Finds out whether paths are up to date when the predicted state lacks their content, as for private files and
 * directory trees. The answers describe the host before the run, so they count only until a planned change affects them.
 */
final class PathComparison {
    static final ShellScript SCRIPT = ShellScript.of(PathComparison.class, "comparisons.sh");

    /** Lower than the limit of an edit, because the files of all hosts are in memory at the same time. */
    private static final int MAX_COMPARED_BYTES = 1 << 20;

    // The file types of inode(7).
    private static final int TYPE_MASK = 0170000;
    private static final int LINK = 0120000;
    private static final int DIRECTORY = 0040000;

    private PathComparison() {}

    /** Asks whether an edit leaves the content of a file as it is. */
    private record EditQuery(String path, PathAction.Edit goal) implements ComparisonQuery {
        @Override
        public ShellCall call() {
            return SCRIPT.call("compare_print_encoded_file", path, Integer.toString(MAX_COMPARED_BYTES));
        }

        @Override
        public List<String> listPrintedFiles() {
            return List.of(path);
        }

        @Override
        public SecretText text() {
            return goal.edit().text();
        }

        @Override
        public boolean matches(String output, String revealed) {
            var content = Base64.getMimeDecoder().decode(output);
            return Arrays.equals(content, goal.apply(content, revealed));
        }
    }

    /** Asks whether a file has the given content. */
    private record ContentQuery(ShellCall call, SecretText text) implements ComparisonQuery {
        @Override
        public boolean matches(String output, String revealed) {
            return output.startsWith(Sha256.hashText(revealed));
        }
    }

    /** Lists the distinct combinations of type, mode, owner and group below a directory. */
    private record TreeQuery(String path, ShellCall call) implements PluginQuery {
        @Override
        public HostQueryResult simulate(SimulatedHost host) {
            return new HostQueryResult.NotFoundResult();
        }
    }

    /** Asks whether a path has properties that the predicted state lacks. The answer is then {@code same}. */
    private record InodeQuery(ShellCall call) implements PluginQuery {
        @Override
        public HostQueryResult simulate(SimulatedHost host) {
            return new HostQueryResult.NotFoundResult();
        }
    }

    /** Returns the query that a change needs in addition to the state of its path. */
    static Optional<PluginQuery> of(PathAction change) {
        var path = change.path();
        return switch (change.goal()) {
            case PathAction.Edit edit -> Optional.of(new EditQuery(path, edit));
            case PathAction.Times(var accessed, var modified) ->
                Optional.of(new InodeQuery(SCRIPT.call("compare_times", path, accessed, modified)));
            case PathAction.LinkOwner _ ->
                Optional.of(new InodeQuery(SCRIPT.call(
                        "compare_link_owner",
                        path,
                        change.attributes().formatOwner().orElse(""),
                        change.attributes().formatGroup().orElse(""))));
            case PathAction.Text(var name, var content, var _)
            when content.findPlainText().isEmpty() ->
                Optional.of(new ContentQuery(
                        SCRIPT.call("compare_print_destination_hash", path, name.orElse("")), content));
            case PathAction.TreeAttributes _ ->
                Optional.of(new TreeQuery(path, SCRIPT.call("compare_print_tree_attributes", path)));
            // This query covers only the copies of the paths in the source, and fails if one of them differs.
            case PathAction.Copy copy
            when !PathAction.isStaged(copy.source()) && !copy.followsLinks().orElse(false) -> {
                var top = PathResolution.tidy(path + "/" + copy.fileName());
                var ifExists = change.options().keepsExisting() ? "keep" : "replace";
                yield Optional.of(
                        new TreeQuery(top, SCRIPT.call("compare_print_copy_attributes", copy.source(), top, ifExists)));
            }
            case PathAction.Goal _ -> Optional.empty();
        };
    }

    /** Returns a note for the plan if the query has shown that the change is not needed in the given state. */
    static Optional<String> findReasonForNoChange(StepContext context, PredictedHostState state, PathAction change) {
        var query = of(change).orElse(null);
        if (query == null || !(context.findResult(query).orElse(null) instanceof HostQueryResult.TextResult result)) {
            return Optional.empty();
        }
        var initial = context.facts().createInitialState(context.host());
        if (query instanceof InodeQuery) {
            // Almost any earlier change can affect a time, so the answer counts only if there is no such change.
            boolean isCurrent = state.hasReliableFiles()
                    && state.files().changedPaths().isEmpty()
                    && state.paths().equals(initial.paths());
            return isCurrent && result.text().equals("same")
                    ? Optional.of(change.path() + " is up to date")
                    : Optional.empty();
        }
        var named = query instanceof TreeQuery tree ? tree.path() : change.path();
        var path = query instanceof ContentQuery && PathResolution.isDirectory(state, named)
                ? named + "/" + change.findFileName().orElse("")
                : named;
        boolean hasContent = switch (change.goal()) {
            case PathAction.TreeAttributes _ -> haveAttributes(result.text(), change.attributes());
            case PathAction.Copy copy ->
                isUnaffected(initial, state, copy.source())
                        && haveAttributes(result.text(), change.attributes().withMode(Optional.empty()));
            case PathAction.Goal _ -> result.equals(ComparisonQuery.MATCH);
        };
        var attributes = new PathAction(path, new PathAction.Attributes(PathAction.ExpectedPath.FILE_OR_DIRECTORY))
                .withAttributes(change.attributes());
        return hasContent
                        && isUnaffected(initial, state, path)
                        && attributes.predict(state) instanceof PathPrediction.NoChange
                ? Optional.of(named + " already has the requested "
                        + (change.goal() instanceof PathAction.TreeAttributes ? "" : "content, ") + "owner and mode")
                : Optional.empty();
    }

    private static boolean haveAttributes(String lines, RequestedFileAttributes requested) {
        return lines.lines().allMatch(line -> {
            if (!line.matches("[0-9a-f]{4} [0-9]{1,9} [0-9]{1,9}")) {
                return false;
            }
            var words = line.split(" ", 3);
            int mode = Integer.parseInt(words[0], 16);
            int type = mode & TYPE_MASK;
            var found =
                    new PathAttributes(FileMode.format(mode), Integer.parseInt(words[1]), Integer.parseInt(words[2]));
            return (type == LINK ? requested.withMode(Optional.empty()) : requested)
                    .applyTo(found, type == DIRECTORY)
                    .isEquivalentTo(found);
        });
    }

    /** Returns whether the earlier actions are certain to leave a file or a tree as it was before the run. */
    static boolean isUnaffected(PredictedHostState initial, PredictedHostState state, String path) {
        if (!state.hasReliableFiles()
                || !(PathResolution.resolve(state, path, true) instanceof PathResolution.Resolved found)
                || !found.equals(PathResolution.resolve(initial, path, true))) {
            return false;
        }
        var changedPaths = state.files().changedPaths();
        var relevant = new ArrayList<String>();
        if (found.state() instanceof PathState.Directory) {
            relevant.addAll(changedPaths);
            relevant.addAll(state.paths().keySet());
            relevant.removeIf(other -> !overlaps(other, found.path()) && !mayShareInodes(initial, other));
        } else {
            // Nothing is below a file, so only the file and its parents count.
            for (int end = found.path().length(); end >= 0; end = found.path().lastIndexOf('/', end - 1)) {
                relevant.add(found.path().substring(0, end));
            }
        }
        // Other actions change the predicted paths without being listed.
        return relevant.stream()
                .allMatch(other -> !changedPaths.contains(other)
                        && state.findPathState(other).equals(initial.findPathState(other)));
    }

    private static boolean overlaps(String first, String second) {
        return first.equals(second) || isBelow(first, second) || isBelow(second, first);
    }

    private static boolean isBelow(String path, String directory) {
        return path.startsWith("/", directory.length()) && path.startsWith(directory);
    }

    /** The plan does not know the hard links in a tree, through which a change of attributes may reach it. */
    private static boolean mayShareInodes(PredictedHostState host, String path) {
        return host.files().hardLinks().containsKey(path) || host.paths().get(path) instanceof PathState.Directory;
    }
}
