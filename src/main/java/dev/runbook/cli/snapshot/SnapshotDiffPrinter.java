package dev.runbook.cli.snapshot;

import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.formats.text.Durations;
import dev.runbook.etcd.cluster.snapshot.SnapshotDiffJsonOutput;
import dev.runbook.etcd.cluster.snapshot.SnapshotValueReader;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.objects.KeyChange;
import dev.runbook.etcd.core.objects.KeyChange.ChangeType;
import dev.runbook.etcd.core.objects.SnapshotAgeEstimator;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.operations.restore.RestoreDiffCounter;
import dev.runbook.etcd.operations.restore.RestoreSideEffect;
import dev.runbook.etcd.operations.restore.RestoreSideEffectFinder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Prints the Kubernetes objects that restoring a snapshot would delete, recreate or revert. */
public final class SnapshotDiffPrinter implements Consumer<KeyChange> {
    private static final int MAX_KINDS_PER_LINE = 5;

    /** The maximum number of object names on a line. Any further objects are shown as a count. */
    private static final int MAX_NAMES_PER_LINE = 6;

    private static final int MAX_PODS_TO_STOP = 200;

    private final Terminal terminal;
    private final boolean summary;
    private final ObjectFilterOptions objects;
    private final List<String> failIfLost;
    private final RestoreDiffCounter counts = new RestoreDiffCounter();
    private final RestoreDiffCounter lost = new RestoreDiffCounter();
    private final KeyspaceView snapshot;
    private final RestoreSideEffectFinder sideEffects;

    SnapshotDiffPrinter(
            Terminal terminal,
            KeyspaceView snapshot,
            boolean summary,
            ObjectFilterOptions objects,
            List<String> failIfLost)
            throws InvalidSnapshotException {
        this.snapshot = snapshot;
        this.sideEffects = new RestoreSideEffectFinder(snapshot, SnapshotValueReader.LOCAL);
        this.terminal = terminal;
        this.summary = summary;
        this.objects = objects;
        this.failIfLost = failIfLost;
    }

    /** Prints the snapshot's age, estimated from its newest object. */
    void printAge(String file) throws InvalidSnapshotException {
        if (terminal.isJsonEnabled()) {
            terminal.emitJson(new SnapshotDiffJsonOutput.SnapshotAge(
                    file, snapshot.revision(), SnapshotAgeEstimator.findNewestCreationTime(snapshot)));
        } else {
            terminal.println(
                    describeAge(snapshot, file, terminal.environment().clock().instant()));
        }
    }

    public static String describeAge(KeyspaceView snapshot, String file, Instant now) throws InvalidSnapshotException {
        return file + ": revision " + snapshot.revision() + ", "
                + SnapshotAgeEstimator.findNewestCreationTime(snapshot)
                        .map(instant -> "newest object created at " + describeTime(instant, now))
                        .orElse("age unknown because its newest keys have no creation timestamp");
    }

    public static String describeTime(Instant time, Instant now) {
        return time + " ("
                + (time.isAfter(now)
                        ? "in the future, which indicates clock skew"
                        : Durations.describe(Duration.between(time, now)) + " ago")
                + ")";
    }

    @Override
    public void accept(KeyChange change) {
        var object = change.toRegistryKey();
        sideEffects.accept(change);
        if (!objects.matches(object)) {
            return;
        }
        counts.accept(change);
        if (change.effect() == ChangeType.DELETED && failIfLost.stream().anyMatch(object::isKind)) {
            lost.accept(change);
        }
        if (terminal.isJsonEnabled() && !summary) {
            terminal.emitJson(new SnapshotDiffJsonOutput.DiffObject(
                    change.effect(),
                    object.resource(),
                    object.namespace(),
                    object.name(),
                    change.snapshotRevision(),
                    change.currentRevision(),
                    change.key()));
        } else if (!summary) {
            terminal.println(toDiffSymbol(change.effect()) + " " + object
                    + (change.effect() == ChangeType.REVERTED
                            ? " (reverted from revision " + change.currentRevision() + " to "
                                    + change.snapshotRevision() + ")"
                            : ""));
        }
    }

    /**
     * Prints the number of objects that a restore would change.
     *
     * @param isMirror tests whether a key in the current etcd data belongs to a mirror pod
     * @param podsOnControlPlane see {@link RestoreSideEffectFinder#listPodsOnControlPlane}
     * @return whether the restore would cause a loss listed in {@code --fail-if-lost}
     */
    boolean showTotals(Predicate<String> isMirror, Set<String> podsOnControlPlane) throws InvalidSnapshotException {
        counts.byResource()
                .forEach((group, effects) -> terminal.emitJson(new SnapshotDiffJsonOutput.DiffSummary(
                        group.resource(),
                        group.namespace(),
                        effects.getOrDefault(ChangeType.DELETED, 0L),
                        effects.getOrDefault(ChangeType.RESTORED, 0L),
                        effects.getOrDefault(ChangeType.REVERTED, 0L))));
        terminal.printText(renderLines(counts));
        var consequences = sideEffects.collectSideEffects(isMirror, podsOnControlPlane);
        consequences.forEach((consequence, names) -> terminal.emitJson(
                new SnapshotDiffJsonOutput.DiffConsequence(consequence.code(), names, consequence.advice())));
        terminal.printText(renderSideEffects(consequences));
        lost.byResource()
                .forEach((group, effects) -> terminal.printNote("runbook: a restore would delete "
                        + effects.getOrDefault(ChangeType.DELETED, 0L) + " " + group.resource()
                        + (group.namespace().isEmpty() ? "" : " in " + group.namespace())));
        var refused = consequences.keySet().stream()
                .filter(consequence -> failIfLost.contains(consequence.code()))
                .toList();
        refused.forEach(consequence -> terminal.printNote(
                "runbook: a restore would have a side effect that is listed in --fail-if-lost: " + consequence.code()));
        return lost.computeTotal(ChangeType.DELETED) > 0 || !refused.isEmpty();
    }

    /** Returns a table of the changes by kind and namespace, followed by the totals. */
    public static List<String> renderLines(RestoreDiffCounter counts) {
        List<String> lines = new ArrayList<>();
        if (!counts.byResource().isEmpty()) {
            List<List<String>> rows = new ArrayList<>();
            rows.add(List.of("RESOURCE", "NAMESPACE", "DELETED", "RESTORED", "REVERTED"));
            counts.byResource().forEach((group, effects) -> {
                List<String> row = new ArrayList<>(List.of(group.resource(), group.namespace()));
                for (var effect : ChangeType.values()) {
                    row.add(Long.toString(effects.getOrDefault(effect, 0L)));
                }
                rows.add(row);
            });
            lines.addAll(DisplayFormatter.alignColumns(rows));
        }
        lines.add("A restore would delete " + CountFormatter.format(counts.computeTotal(ChangeType.DELETED), "object")
                + ", recreate "
                + CountFormatter.format(counts.computeTotal(ChangeType.RESTORED), "object") + " and revert "
                + CountFormatter.format(counts.computeTotal(ChangeType.REVERTED), "object") + " to an older version.");
        return lines;
    }

    /**
     * Returns one sentence each for the objects that a restore deletes, recreates and reverts, across all namespaces.
     */
    public static List<String> renderOverview(RestoreDiffCounter counts) {
        var effects = Stream.of(ChangeType.values())
                .filter(effect -> counts.computeTotal(effect) > 0)
                .map(effect -> describeRestoreEffect(effect, counts.computeTotal(effect)) + " ("
                        + summarizeByKind(counts, effect) + ")" + nameExamples(counts, effect))
                .toList();
        return effects.isEmpty()
                ? List.of("The snapshot and the member have the same keys at the same revisions.")
                : List.of("This restore " + String.join(". It ", effects) + ".");
    }

    private static String nameExamples(RestoreDiffCounter counts, ChangeType effect) {
        var names = counts.listExamples(effect);
        return names.isEmpty()
                ? ""
                : (names.size() < counts.computeTotal(effect) ? ", such as " : ": ") + String.join(", ", names);
    }

    private static String describeRestoreEffect(ChangeType effect, long count) {
        var objects = CountFormatter.format(count, "object");
        return switch (effect) {
            case DELETED -> "deletes " + objects;
            case RESTORED -> "recreates " + objects;
            case REVERTED -> "reverts " + objects + " to an older version";
        };
    }

    private static String summarizeByKind(RestoreDiffCounter counts, ChangeType effect) {
        var kinds = new TreeMap<String, Long>();
        counts.byResource()
                .forEach((group, effects) -> kinds.merge(
                        group.resource().isEmpty() ? "other keys" : group.resource(),
                        effects.getOrDefault(effect, 0L),
                        Long::sum));
        var all = kinds.entrySet().stream()
                .filter(kind -> kind.getValue() > 0)
                .sorted(Comparator.comparing((Map.Entry<String, Long> kind) ->
                                RestoreDiffCounter.GENERATED_RESOURCES.contains(kind.getKey()))
                        .thenComparingLong(kind -> -kind.getValue()))
                .map(kind -> kind.getKey() + ": " + kind.getValue())
                .toList();
        return String.join(", ", all.subList(0, Math.min(MAX_KINDS_PER_LINE, all.size())))
                + (all.size() > MAX_KINDS_PER_LINE ? ", and other kinds" : "");
    }

    private static String toDiffSymbol(ChangeType effect) {
        return switch (effect) {
            case DELETED -> "-";
            case RESTORED -> "+";
            case REVERTED -> "~";
        };
    }

    /**
     * Returns three lines for each side effect of a restore: the affected objects, a description of the side effect,
     * and advice for the user.
     */
    public static List<String> renderSideEffects(Map<RestoreSideEffect, List<String>> consequences) {
        var lines = new ArrayList<String>();
        if (!consequences.isEmpty()) {
            lines.add("Side effects of restoring this snapshot:");
        }
        consequences.forEach((consequence, names) -> {
            lines.add("  " + consequence.affectedObjects() + ": " + listNames(consequence, names));
            lines.add("    " + consequence.description());
            lines.add((consequence.needsPreparation() ? "    before the restore: " : "    next: ")
                    + consequence.advice());
        });
        return lines;
    }

    /**
     * Returns a one-line summary of each side effect of a restore. The advice is included, because some of it must be
     * followed before the restore.
     */
    public static List<String> summarizeSideEffects(Map<RestoreSideEffect, List<String>> consequences) {
        return consequences.entrySet().stream()
                .map(each -> each.getKey().affectedObjects() + " (" + listNames(each.getKey(), each.getValue()) + "): "
                        + (each.getKey().needsPreparation() ? "before you confirm the restore, " : "")
                        + each.getKey().advice())
                .toList();
    }

    private static String listNames(RestoreSideEffect effect, List<String> names) {
        int limit = effect.needsPodsStopped() ? MAX_PODS_TO_STOP : MAX_NAMES_PER_LINE;
        int more = names.size() - limit;
        return String.join(", ", names.subList(0, Math.min(limit, names.size())))
                + (more > 0 ? " and " + more + " more" : "");
    }
}
