package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Finds the paths that have changed since the last changing action of a run on the host. The host compares two of its
 * own timestamps, so the controller's clock does not matter. The result is a {@link HostQueryResult.NameList}, which
 * {@link Changes#of} reads.
 *
 * @param source the directory or archive that an action writes into the path, or an empty string
 */
record RecentChangeQuery(String run, String path, Scope scope, String source) implements PluginQuery {
    private static final ShellScript SCRIPT = ShellScript.of(RecentChangeQuery.class, "edits.sh");

    enum Scope {
        /** The file at the path, or the file to which a link at the path leads. */
        FILE,
        /** A symbolic link at the path, or everything in a directory at the path. */
        TREE,
        /** The file or everything in the directory to which the path leads. */
        LINKED_TREE
    }

    /** How the last changing action of the run stands. */
    enum LastAction {
        ENDED,
        RUNNING,
        /** The action was killed, so the time of its end is unknown. */
        UNKNOWN,
        /** The host has no timestamps, so a reported change may also precede that action. */
        UNTIMED
    }

    /**
     * The answer to the query.
     *
     * @param names the changed paths, relative to the path of the query. That path itself has an empty name.
     */
    record Changes(LastAction lastAction, List<String> names) {
        static Changes of(HostQueryResult.NameList result) {
            var names = result.names();
            return new Changes(LastAction.valueOf(names.getFirst()), names.subList(1, names.size()));
        }
    }

    @Override
    public ShellCall call() {
        return SCRIPT.call(
                "edits_list_changes",
                run,
                path,
                scope.name().toLowerCase(Locale.ROOT).replace('_', '-'),
                source);
    }

    @Override
    public HostQueryResult parse(String output) {
        var items = splitItems(output);
        if (items.isEmpty()) {
            throw new IllegalArgumentException("the host did not report the state of the last action");
        }
        items.set(
                0, LastAction.valueOf(items.getFirst().toUpperCase(Locale.ROOT)).name());
        return new HostQueryResult.NameList(items);
    }

    /** Simulated files have no timestamps, so any file may have changed, and no change in a tree can be found. */
    @Override
    public HostQueryResult simulate(SimulatedHost host) {
        var unknown = LastAction.UNTIMED.name();
        return new HostQueryResult.NameList(scope == Scope.FILE ? List.of(unknown, "") : List.of(unknown));
    }

    private static List<String> splitItems(String output) {
        var items = new ArrayList<>(List.of(output.split("\0", -1)));
        items.removeLast();
        return items;
    }

    /** Lists the paths in a directory or an archive as a {@link HostQueryResult.NameList}. */
    record MemberQuery(String source) implements PluginQuery {
        @Override
        public ShellCall call() {
            return SCRIPT.call("edits_list_members", source);
        }

        @Override
        public HostQueryResult parse(String output) {
            return new HostQueryResult.NameList(splitItems(output));
        }

        @Override
        public HostQueryResult simulate(SimulatedHost host) {
            return new HostQueryResult.NotFoundResult();
        }
    }
}
