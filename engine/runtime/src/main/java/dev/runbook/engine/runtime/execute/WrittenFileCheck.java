package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.runtime.journal.RevertPathAction;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.transport.NodeSet;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Checks whether something other than the file steps of a run has changed a file during that run. */
public record WrittenFileCheck(NodeSet fleet, String run, RunState state) {
    /** The host hashes each file. */
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /**
     * Returns whether a task that writes a path again would replace such content.
     *
     * @param path a file, or the directory into which the task copies
     * @param task the name of the task, whose earlier steps show its files and its delegate
     */
    public boolean hasOtherContent(String host, String path, String task) throws IOException {
        var files = new TreeMap<String, List<String>>();
        files.computeIfAbsent(host, _ -> new ArrayList<>()).add(path);
        for (var step : state.steps().values()) {
            step.actions().forEach((target, actions) -> {
                if (step.name().startsWith(task)
                        && (target.equals(host) || !step.actions().containsKey(host))) {
                    actions.stream()
                            .flatMap(action -> StepRollbackActions.findRecordedPath(action).stream())
                            .filter(written -> (written + "/").startsWith(path.replaceFirst("/*$", "/")))
                            .forEach(written -> files.computeIfAbsent(target, _ -> new ArrayList<>())
                                    .add(written));
                }
            });
        }
        for (var entry : files.entrySet()) {
            if (fleet.nodes().containsKey(entry.getKey()) && query(entry.getKey(), entry.getValue())) {
                return true;
            }
        }
        return false;
    }

    private boolean query(String host, List<String> paths) throws IOException {
        var queries = paths.stream()
                .distinct()
                .<HostQuery>map(
                        path -> new ShellQuery(RevertPathAction.checkContent(run, path, listRecords(host, path))))
                .toList();
        try {
            // If the query fails, the file counts as changed.
            return !fleet.node(host).query(queries, TIMEOUT).stream()
                    .allMatch(result -> result instanceof HostQueryResult.TextResult(var text) && text.isBlank());
        } catch (NodeUnreachableException e) {
            throw new IOException(e.formatMessageWithHost(host), e);
        }
    }

    private List<String> listRecords(String host, String path) {
        var records = new ArrayList<String>();
        new TreeMap<>(state.steps()).forEach((number, step) -> {
            var actions = step.actionsOn(host);
            for (int index = 0; index < actions.size(); index++) {
                if (StepRollbackActions.findRecordedPath(actions.get(index)).equals(Optional.of(path))
                        && step.status(host, index) == RunState.ActionStatus.DONE) {
                    records.add(ActionSequenceNumbers.nameRecord(number, index));
                }
            }
        });
        return records;
    }
}
