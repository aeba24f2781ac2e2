package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.runtime.execute.ServiceHolds;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.datadir.MoveMemberData;
import dev.runbook.etcd.cluster.planning.RunDirectories;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds the data that clients may have written while a restore was unfinished, and says what happens to that data. */
public record NewWritesFinder(ServiceHolds.Inspection inspection, NodeSet fleet) {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** Prints those of the directories in which a member has run on the restored data. */
    private record UsedDataQuery(String marker, List<String> directories) implements PluginQuery {
        @Override
        public ShellCall call() {
            var arguments = new ArrayList<>(List.of(marker));
            arguments.addAll(directories);
            return RestoreScript.SCRIPT.call("rb_find_used_restored_data", arguments);
        }

        @Override
        public HostQueryResult simulate(SimulatedHost host) {
            var used = directories.stream()
                    .filter(directory -> RemoveRestoredData.isUsed(SimulatedControlPlane.of(host), directory))
                    .toList();
            return new HostQueryResult.TextResult(String.join("\n", used));
        }
    }

    /** Prints the data directories that a rollback of the run has retained. */
    private record RetainedDataQuery(String prepared) implements PluginQuery {
        @Override
        public ShellCall call() {
            return RestoreScript.SCRIPT.call("rb_find_retained_data", List.of(prepared));
        }

        /** Returns no paths, because a simulated host does not record retained directories. */
        @Override
        public HostQueryResult simulate(SimulatedHost host) {
            return new HostQueryResult.TextResult("");
        }
    }

    /** Returns complete sentences. */
    public List<String> describe() {
        var restored = new TreeSet<String>();
        var others = new TreeSet<String>();
        NodeSet.runInParallel(inspection.findings().keySet(), this::hasUsedRestoredData)
                .forEach((host, isUsed) -> {
                    if (isUsed) {
                        restored.add(host);
                    } else if (!inspection
                            .findings()
                            .getOrDefault(host, List.of())
                            .isEmpty()) {
                        others.add(host);
                    }
                });
        var lines = new ArrayList<String>();
        if (!restored.isEmpty()) {
            lines.add("warning: etcd has run on the restored data on " + String.join(", ", restored)
                    + ", and may have accepted writes. "
                    + (inspection.rollsBack()
                            ? "The rollback takes those writes out of the cluster. It retains"
                            : "Those writes stay in the cluster if the run succeeds. Otherwise, its rollback retains")
                    + " that data, and prints the location.");
        }
        var replaced =
                ReplacedDataFinder.findReplacedData(inspection.state().plan().orElseThrow());
        replaced.keySet().retainAll(others);
        if (!inspection.rollsBack() && !replaced.isEmpty()) {
            lines.add("warning: the old data may have accepted writes since the run stopped etcd. The restore takes"
                    + " those writes out of the cluster, and retains the old data in "
                    + ReplacedDataFinder.formatDirectories(replaced) + ".");
        }
        if (inspection.rollsBack()) {
            new TreeMap<>(NodeSet.runInParallel(inspection.findings().keySet(), this::describeRetainedData))
                    .values()
                    .forEach(lines::addAll);
        }
        return lines;
    }

    /** Names the retained data again, because the operator may not have seen the output of the earlier rollback. */
    private List<String> describeRetainedData(String host) {
        var queries = new ArrayList<HostQuery>();
        listPreparedDirectories(host).forEach(prepared -> queries.add(new RetainedDataQuery(prepared)));
        return listPaths(host, queries).stream()
                .map(directory -> "warning: the rollback has already retained data that may hold acknowledged writes"
                        + " in " + host + ":" + directory + ".")
                .toList();
    }

    private boolean hasUsedRestoredData(String host) {
        var queries = new ArrayList<HostQuery>();
        for (var prepared : listPreparedDirectories(host)) {
            var marker = prepared + RestoreSnapshot.RESTORE_MARKER_SUFFIX;
            queries.add(new UsedDataQuery(marker, listLocations(host, prepared)));
        }
        return !listPaths(host, queries).isEmpty();
    }

    private List<String> listPreparedDirectories(String host) {
        var directories = new ArrayList<String>();
        for (var step : inspection.state().steps().values()) {
            for (var action : step.actionsOn(host)) {
                if (action instanceof RestoreSnapshot restore) {
                    directories.add(restore.dataDir());
                }
            }
        }
        return directories;
    }

    private List<String> listPaths(String host, List<HostQuery> queries) {
        if (queries.isEmpty()) {
            return List.of();
        }
        try {
            var paths = new ArrayList<String>();
            for (var result : fleet.node(host).query(queries, TIMEOUT)) {
                if (result instanceof HostQueryResult.TextResult(var text)) {
                    paths.addAll(text.strip().lines().toList());
                }
            }
            return List.copyOf(paths);
        } catch (NodeUnreachableException e) {
            // The run reports the host, and its rollback retains used data in any case.
            return List.of();
        }
    }

    /** Returns the directory in which the data is restored, and the directories to which the plan moves that data. */
    private List<String> listLocations(String host, String prepared) {
        var directories = new ArrayList<>(List.of(prepared));
        for (var step : inspection.state().plan().orElseThrow().steps()) {
            for (var action : step.actionsOn(host)) {
                if (action instanceof MoveMemberData move && move.from().equals(prepared + "/member")) {
                    directories.add(RunDirectories.getParentPath(move.to()));
                }
            }
        }
        return directories;
    }
}
