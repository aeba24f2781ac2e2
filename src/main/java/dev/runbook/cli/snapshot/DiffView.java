package dev.runbook.cli.snapshot;

import dev.runbook.cli.terminal.Terminal;
import dev.runbook.etcd.aftercare.Consequence;
import dev.runbook.etcd.aftercare.ConsequenceFinder;
import dev.runbook.etcd.bbolt.BadSnapshot;
import dev.runbook.etcd.objects.DiffCounts;
import dev.runbook.etcd.objects.KeyChange;
import dev.runbook.etcd.objects.SnapshotAge;
import dev.runbook.etcd.snapshot.StoreView;
import dev.runbook.report.line.LineVocabulary;
import dev.runbook.report.line.SnapshotDiffLine;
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
import org.jspecify.annotations.Nullable;

/** The view of what a restore would delete, restore and revert. */
public final class DiffView implements Consumer<KeyChange> {
    /** Kinds in a line of the overview. */
    private static final int NAMED = 5;

    /** The most numerous, and the least missed: they come last. */
    private static final Set<String> RECREATED =
            Set.of("events", "leases", "masterleases", "pods", "replicasets", "endpoints", "endpointslices");

    private final Terminal terminal;
    private final boolean summary;
    private final ObjectOptions objects;
    private final List<String> failIfLost;
    private final DiffCounts counts = new DiffCounts();
    private final DiffCounts lost = new DiffCounts();
    private @Nullable ConsequenceFinder aftercare;

    DiffView(Terminal terminal, boolean summary, ObjectOptions objects, List<String> failIfLost) {
        this.terminal = terminal;
        this.summary = summary;
        this.objects = objects;
        this.failIfLost = failIfLost;
    }

    /** Shows the age of the snapshot, by its youngest object. */
    void start(StoreView snapshot, String file) throws BadSnapshot {
        aftercare = new ConsequenceFinder(snapshot);
        if (terminal.json()) {
            terminal.emit(new SnapshotDiffLine.SnapshotAge(file, snapshot.revision(), SnapshotAge.youngest(snapshot)));
        } else {
            terminal.line(age(snapshot, file));
        }
    }

    /**
     * One line with the age of a snapshot.
     *
     * @throws BadSnapshot when the file proves to be damaged
     */
    public static String age(StoreView snapshot, String file) throws BadSnapshot {
        return file + ": revision " + snapshot.revision() + ", "
                + SnapshotAge.youngest(snapshot)
                        .map(instant -> "taken after " + instant + ", when its youngest object was created ("
                                + (instant.isAfter(Instant.now())
                                        ? "in the future, so a clock is or was wrong"
                                        : HumanText.age(Duration.between(instant, Instant.now())) + " ago")
                                + ")")
                        .orElse("of unknown age, because its newest keys have no creation time");
    }

    @Override
    public void accept(KeyChange change) {
        var object = change.object();
        if (aftercare != null) {
            aftercare.accept(change);
        }
        if (!objects.matches(object)) {
            return;
        }
        counts.accept(change);
        if (change.effect() == KeyChange.Effect.DELETED && failIfLost.stream().anyMatch(object::isKind)) {
            lost.accept(change);
        }
        if (terminal.json() && !summary) {
            terminal.emit(new SnapshotDiffLine.DiffObject(
                    effect(change.effect()),
                    object.resource(),
                    object.namespace(),
                    object.name(),
                    change.snapshotRevision(),
                    change.currentRevision(),
                    change.key()));
        } else if (!summary) {
            terminal.line(sign(change.effect()) + " " + object
                    + (change.effect() == KeyChange.Effect.REVERTED
                            ? " (reverted from revision " + change.currentRevision() + " to "
                                    + change.snapshotRevision() + ")"
                            : ""));
        }
    }

    /**
     * Shows the totals.
     *
     * @param isMirror whether a key of the current store is that of a static pod
     * @return whether an object is lost that must not be
     */
    boolean showTotals(Predicate<String> isMirror) throws BadSnapshot {
        if (terminal.json()) {
            counts.byResource()
                    .forEach((place, effects) -> terminal.emit(new SnapshotDiffLine.DiffSum(
                            place.resource(),
                            place.namespace(),
                            effects.getOrDefault(KeyChange.Effect.DELETED, 0L),
                            effects.getOrDefault(KeyChange.Effect.RESTORED, 0L),
                            effects.getOrDefault(KeyChange.Effect.REVERTED, 0L))));
        } else {
            terminal.lines(lines(counts));
        }
        var consequences = aftercare == null ? Map.<Consequence, List<String>>of() : aftercare.consequences(isMirror);
        if (terminal.json()) {
            consequences.forEach((consequence, names) ->
                    terminal.emit(new SnapshotDiffLine.DiffConsequence(consequence.code(), names, consequence.next())));
        } else {
            terminal.lines(AftercareText.lines(consequences));
        }
        lost.byResource()
                .forEach((place, effects) -> terminal.note("runbook: a restore would delete "
                        + effects.getOrDefault(KeyChange.Effect.DELETED, 0L) + " " + place.resource()
                        + (place.namespace().isEmpty() ? "" : " in " + place.namespace())));
        var refused = consequences.keySet().stream()
                .filter(consequence -> failIfLost.contains(consequence.code()))
                .toList();
        refused.forEach(consequence -> terminal.note("runbook: a restore has the consequence " + consequence.code()));
        return lost.total(KeyChange.Effect.DELETED) > 0 || !refused.isEmpty();
    }

    /** A table by kind and namespace, and the totals. */
    public static List<String> lines(DiffCounts counts) {
        List<String> lines = new ArrayList<>();
        if (!counts.byResource().isEmpty()) {
            List<List<String>> rows = new ArrayList<>();
            rows.add(List.of("RESOURCE", "NAMESPACE", "DELETED", "RESTORED", "REVERTED"));
            counts.byResource().forEach((place, effects) -> {
                List<String> row = new ArrayList<>(List.of(place.resource(), place.namespace()));
                for (var effect : KeyChange.Effect.values()) {
                    row.add(Long.toString(effects.getOrDefault(effect, 0L)));
                }
                rows.add(row);
            });
            lines.addAll(HumanText.columns(rows));
        }
        lines.add("A restore would delete " + counts.total(KeyChange.Effect.DELETED) + " objects, restore "
                + counts.total(KeyChange.Effect.RESTORED) + " and revert "
                + counts.total(KeyChange.Effect.REVERTED) + " to an older version.");
        return lines;
    }

    /** A line for each effect, however many namespaces there are. */
    public static List<String> overview(DiffCounts counts) {
        return List.of(
                "A restore would delete " + byKind(counts, KeyChange.Effect.DELETED) + ",",
                "  restore " + byKind(counts, KeyChange.Effect.RESTORED) + ",",
                "  and revert " + byKind(counts, KeyChange.Effect.REVERTED) + ".");
    }

    private static String byKind(DiffCounts counts, KeyChange.Effect effect) {
        var kinds = new TreeMap<String, Long>();
        counts.byResource()
                .forEach((place, effects) -> kinds.merge(
                        place.resource().isEmpty() ? "other keys" : place.resource(),
                        effects.getOrDefault(effect, 0L),
                        Long::sum));
        var all = kinds.entrySet().stream()
                .filter(kind -> kind.getValue() > 0)
                .sorted(Comparator.comparing((Map.Entry<String, Long> kind) -> RECREATED.contains(kind.getKey()))
                        .thenComparingLong(kind -> -kind.getValue()))
                .map(kind -> kind.getValue() + " " + kind.getKey())
                .toList();
        return all.isEmpty()
                ? "nothing"
                : String.join(", ", all.subList(0, Math.min(NAMED, all.size())))
                        + (all.size() > NAMED ? " and other kinds: " + counts.total(effect) + " objects" : "");
    }

    private static LineVocabulary.Effect effect(KeyChange.Effect effect) {
        return switch (effect) {
            case DELETED -> LineVocabulary.Effect.DELETED;
            case RESTORED -> LineVocabulary.Effect.RESTORED;
            case REVERTED -> LineVocabulary.Effect.REVERTED;
        };
    }

    private static String sign(KeyChange.Effect effect) {
        return switch (effect) {
            case DELETED -> "-";
            case RESTORED -> "+";
            case REVERTED -> "~";
        };
    }
}
