package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.RevertAction;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.step.StepPlan;
import dev.runbook.engine.runtime.plan.HostPlan;
import dev.runbook.engine.transport.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Queries a host for the effects of its {@link RevertAction}s, and for what has changed since the reverted run. */
public final class RevertCheck {
    /** The number of fields that {@code rb_report_revert} prints. */
    private static final int FIELDS = 4;

    /** Something that is not as the reverted run left it. The key is usually a path. */
    public record Conflict(RevertAction action, String key, String message) {}

    private final List<Conflict> conflicts = new ArrayList<>();
    private final Map<Action, HostPlan> previews = new HashMap<>();
    private final Set<String> covered = new HashSet<>();
    private final Set<String> coveredTrees = new HashSet<>();
    private final Map<String, String> texts = new HashMap<>();
    private boolean removesPaths;

    private RevertCheck() {}

    /**
     * Checks the actions of one host, which are in the order of the revert.
     *
     * @throws IOException if the host cannot revert an action at all
     */
    public static RevertCheck run(Node node, Stream<Action> actions) throws NodeUnreachableException, IOException {
        var reverts = actions.filter(RevertAction.class::isInstance)
                .map(RevertAction.class::cast)
                .toList();
        var check = new RevertCheck();
        for (var action : reverts) {
            var result = node.query(List.of(new ShellQuery(action.check())), action.deadline())
                    .getFirst();
            if (!(result instanceof HostQueryResult.TextResult(var text))) {
                throw new IOException(
                        result instanceof HostQueryResult.QueryFailure(var reason) ? reason : result.toString());
            }
            check.readReport(action, text.split("\0", -1));
        }
        return check;
    }

    public List<Conflict> conflicts() {
        return List.copyOf(conflicts);
    }

    /** Returns whether the revert removes a path that the run has created. */
    boolean removesPaths() {
        return removesPaths;
    }

    /** Returns the actions of a step together with their notes and diffs. */
    HostPlan describe(List<Action> actions) {
        var found = actions.stream()
                .flatMap(action -> Stream.ofNullable(previews.get(action)))
                .toList();
        return new HostPlan(
                actions,
                found.stream().flatMap(each -> each.notes().stream()).toList(),
                found.stream().flatMap(each -> each.diffs().stream()).toList());
    }

    private void readReport(RevertAction action, String[] fields) throws IOException {
        var notes = new ArrayList<String>();
        var diffs = new ArrayList<StepPlan.FileDiff>();
        for (int start = 0; start + FIELDS < fields.length; start += FIELDS) {
            var key = fields[start + 1];
            switch (fields[start]) {
                case "changed" -> {
                    if (!isCovered(key) && !covered.contains(fields[start + 3])) {
                        conflicts.add(new Conflict(action, key, fields[start + 2]));
                    }
                }
                case "covers" -> covered.add(key);
                case "covers-tree" -> coveredTrees.add(key);
                case "removes" -> removesPaths = true;
                case "note" -> notes.add(key);
                case "diff" -> {
                    // An earlier step of the revert may have changed the file by then.
                    var before = Objects.requireNonNullElse(texts.put(key, fields[start + 3]), fields[start + 2]);
                    if (!before.equals(fields[start + 3])) {
                        diffs.add(new StepPlan.FileDiff(key, before, fields[start + 3]));
                    }
                }
                default -> throw new IOException("the host sent a malformed report");
            }
        }
        previews.put(action, new HostPlan(List.of(), notes, diffs));
    }

    private boolean isCovered(String key) {
        return covered.contains(key) || coveredTrees.stream().anyMatch(tree -> (key + "/").startsWith(tree + "/"));
    }
}
