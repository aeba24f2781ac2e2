package dev.runbook.etcd.objects.history;

import dev.runbook.etcd.core.history.LogClock;
import dev.runbook.etcd.objects.history.HelmRecord.Release;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * Collects each installation, upgrade and rollback of a Helm release in one group. Helm creates a pending record, runs
 * hooks, writes the objects, may wait for minutes, and ends by updating the records (helm: pkg/action).
 */
final class HelmOperations {
    /** A deletion shows no client, so it counts as Helm's only while an operation can be expected to last. */
    private static final Duration MAX_PAUSE = Duration.ofMinutes(6);

    /** These hooks have done their work. They are mostly immutable, and would run again if they were recreated. */
    private static final Set<String> TASK_RESOURCES = Set.of("jobs", "pods");

    private final LogClock clock;
    private final Map<Release, ChangeGroup> open = new HashMap<>();

    /** Maps the revision that pruned an old record to the pending record for which it made room. */
    private final Map<Long, HelmRecord> prunedFor = new HashMap<>();

    /** The last deletion of each key. */
    private final Map<String, ObjectChange> deletions = new HashMap<>();

    /** Creates a collector for a list of changes, oldest first. */
    HelmOperations(LogClock clock, List<ObjectChange> changes) {
        this.clock = clock;
        findPrunedRecords(changes);
    }

    /** Helm deletes the records beyond {@code --history-max} directly before it creates the next one. */
    private void findPrunedRecords(List<ObjectChange> changes) {
        var creations = new HashMap<Release, ObjectChange>();
        for (var each : changes.reversed()) {
            var record = readRecord(each).orElse(null);
            if (record == null) {
                continue;
            }
            var creation = creations.get(record.release());
            if (each.type() == ObjectChange.Type.CREATED && record.status().isPending()) {
                creations.put(record.release(), each);
            } else if (each.type() == ObjectChange.Type.DELETED
                    && creation != null
                    && clock.isWithin(ChangeSummarizer.MAX_PAUSE, each.change(), creation.change())) {
                readRecord(creation)
                        .filter(pending -> pending.number() > record.number())
                        .ifPresent(pending -> prunedFor.put(each.change().revision(), pending));
            }
        }
    }

    private static Optional<HelmRecord> readRecord(ObjectChange change) {
        return HelmRecord.of(change.change().object(), change.lastValue());
    }

    /**
     * Returns the group of the operation that a change begins or continues. The caller passes every change once, in
     * order, and adds it to the group.
     */
    Optional<ChangeGroup> follow(ObjectChange next) {
        // A group is still empty if the caller hides its first change, as it does with the work of an operator.
        open.values().removeIf(group -> group.changes().isEmpty());
        var release = HelmRecord.findRelease(next.change().object());
        var group = release.isPresent() ? followRecord(release.get(), next) : followObject(next);
        if (next.type() == ObjectChange.Type.DELETED) {
            deletions.put(next.change().key(), next);
        }
        return group;
    }

    /** Returns whether a change concerns a Job or a Pod that is a hook. */
    static boolean isHookTask(ObjectChange next) {
        return TASK_RESOURCES.contains(next.change().object().resource())
                && ObjectChange.decode(next.lastValue())
                        .filter(HelmOperations::isHook)
                        .isPresent();
    }

    private Optional<ChangeGroup> followObject(ObjectChange next) {
        var object =
                open.isEmpty() ? null : ObjectChange.decode(next.lastValue()).orElse(null);
        var group = object == null ? null : findOpenOperation(object).orElse(null);
        if (object == null || group == null) {
            return Optional.empty();
        }
        // Within one operation, Helm deletes and recreates only hooks. Any other object was recovered by somebody.
        var deletion = deletions.get(next.change().key());
        if (deletion != null && deletion.change().revision() > group.first().revision() && !isHook(object)) {
            return Optional.empty();
        }
        // The manager of the objects is the name of the executable, such as helm4 or helm-controller.
        boolean isByHelm = next.client().isEmpty()
                ? clock.isWithin(MAX_PAUSE, group.last(), next.change())
                : next.client().contains("helm") || next.client().equals(group.client());
        return isByHelm ? Optional.of(group) : Optional.empty();
    }

    /** A recovered record has the field managers of its original. A new record has other content, such as its time. */
    private boolean isRecovered(ObjectChange creation) {
        var deletion = deletions.get(creation.change().key());
        return deletion != null && readData(deletion).equals(readData(creation));
    }

    private static Optional<JsonNode> readData(ObjectChange change) {
        return ObjectChange.decode(change.lastValue()).map(object -> object.path("data"));
    }

    private Optional<ChangeGroup> followRecord(Release release, ObjectChange next) {
        var record = readRecord(next);
        boolean isPending = record.filter(found -> found.status().isPending()).isPresent();
        var begun = next.type() == ObjectChange.Type.CREATED && isPending && !isRecovered(next)
                ? record
                : Optional.ofNullable(prunedFor.get(next.change().revision()));
        if (begun.isPresent()) {
            return Optional.of(open.merge(
                    release,
                    ChangeGroup.forOperation(next, begun.get()),
                    (earlier, fresh) -> earlier.operation().equals(begun) ? earlier : fresh));
        }
        var group = open.get(release);
        if (group == null || next.type() != ObjectChange.Type.CHANGED || next.isRemoval() || isRepair(next)) {
            open.remove(release);
            return Optional.empty();
        }
        if (!isPending
                && record.map(HelmRecord::number).equals(group.operation().map(HelmRecord::number))) {
            open.remove(release);
        }
        return Optional.of(group);
    }

    private static boolean isRepair(ObjectChange change) {
        return change.client().equals("kubectl") || change.client().equals("runbook");
    }

    private Optional<ChangeGroup> findOpenOperation(JsonNode object) {
        var owner = Release.findOwnerOf(object);
        if (owner.isPresent() || !isHook(object)) {
            return owner.map(open::get);
        }
        // A hook does not name its release.
        var namespace = object.at("/metadata/namespace").asString("");
        return open.entrySet().stream()
                .filter(each -> namespace.isEmpty() || each.getKey().namespace().equals(namespace))
                .map(Map.Entry::getValue)
                .max(Comparator.comparingLong(group -> group.first().revision()));
    }

    private static boolean isHook(JsonNode object) {
        return object.at("/metadata/annotations").has("helm.sh/hook");
    }
}
