package dev.runbook.etcd.objects.history;

import dev.runbook.etcd.core.history.LogClock;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Joins the groups whose deletions are related, such as the waves of a prune. Each instance merges one list. */
final class RelatedGroupMerger {
    /** By default, Helm waits for five minutes for a hook or for deleted objects. The rest allows for the clock's precision. */
    private static final Duration MAX_PAUSE = Duration.ofMinutes(6);

    /** An open deletion in the same namespace is weaker evidence than a reference, and a finalizer can be stuck for days. */
    private static final Duration MAX_PAUSE_WHILE_HELD = Duration.ofMinutes(2);

    /** Without this limit, an application that deletes an object every few minutes would form one endless group. */
    private static final Duration MAX_DURATION = Duration.ofMinutes(30);

    private record HeldDeletion(ChangeGroup group, ObjectRelations relations, long lastRevision) {}

    private final LogClock clock;
    private final Map<Long, Long> deletionEnds;
    private final Map<String, ChangeGroup> groupsByRelation = new HashMap<>();
    private final Map<String, ChangeGroup> groupsByDeletedKey = new HashMap<>();
    private final Map<String, HeldDeletion> heldByNamespace = new HashMap<>();
    private final Map<ChangeGroup, ChangeGroup> mergedInto = new HashMap<>();

    /** The groups that have ended because somebody began to repair them. */
    private final Set<ChangeGroup> ended = new HashSet<>();

    /** Creates a merger. {@code deletionEnds} maps the revision at which a deletion began to the one that removed the key. */
    RelatedGroupMerger(LogClock clock, Map<Long, Long> deletionEnds) {
        this.clock = clock;
        this.deletionEnds = deletionEnds;
    }

    /** Adds each group to the earlier groups that it continues, and returns the groups that are left, oldest first. */
    List<ChangeGroup> merge(List<ChangeGroup> oldestFirst) {
        for (var group : oldestFirst) {
            var related = new LinkedHashSet<ChangeGroup>();
            for (var change : group.listPrincipalChanges()) {
                if (change.isRemoval()) {
                    followRelations(group, change, related);
                } else {
                    endRelations(change);
                }
            }
            for (var earlier : related) {
                mergePair(resolve(earlier), resolve(group));
            }
        }
        return oldestFirst.stream()
                .filter(group -> !mergedInto.containsKey(group))
                .toList();
    }

    private void followRelations(ChangeGroup group, ObjectChange removal, Set<ChangeGroup> related) {
        var change = removal.change();
        var relations = ObjectRelations.of(removal);
        for (var name : relations.sought()) {
            var earlier = groupsByRelation.get(name);
            if (earlier != null && clock.isWithin(MAX_PAUSE, resolve(earlier).last(), change)) {
                related.add(earlier);
            }
        }
        relations.offered().forEach(name -> groupsByRelation.put(name, group));
        groupsByDeletedKey.put(change.key(), group);

        var namespace = change.object().namespace();
        var held = heldByNamespace.get(namespace);
        if (held != null
                && (held.lastRevision() < change.revision()
                        || !clock.isWithin(
                                MAX_PAUSE_WHILE_HELD, resolve(held.group()).last(), change))) {
            held = null;
        }
        if (held != null && !relations.isOfOtherApplicationThan(held.relations())) {
            related.add(held.group());
        }
        long end = deletionEnds.getOrDefault(change.revision(), Long.MAX_VALUE);
        if (relations.isHeld() && !namespace.isEmpty() && (held == null || held.lastRevision() <= end)) {
            heldByNamespace.put(namespace, new HeldDeletion(group, relations, end));
        }
    }

    /** A recreated object ends the group that deleted it, and a new revision of a release ends Helm's previous operation. */
    private void endRelations(ObjectChange write) {
        var deleter = groupsByDeletedKey.remove(write.change().key());
        if (deleter != null) {
            ended.add(resolve(deleter));
        }
        var operation = HelmRecord.findRelease(write.change().object())
                .map(release -> groupsByRelation.remove(release.describe()));
        operation.ifPresent(group -> ended.add(resolve(group)));
    }

    private void mergePair(ChangeGroup one, ChangeGroup other) {
        var earlier = one.first().revision() <= other.first().revision() ? one : other;
        var later = earlier.equals(one) ? other : one;
        if (earlier.equals(later)
                || ended.contains(earlier)
                || ended.contains(later)
                || !clock.isWithin(MAX_DURATION, earlier.first(), later.first())) {
            return;
        }
        for (var change : later.listPrincipalChanges()) {
            // One uninstallation writes Helm's record several times.
            if (HelmRecord.findRelease(change.change().object()).isEmpty() && earlier.isSupersededBy(change)) {
                return;
            }
        }
        earlier.addAll(later);
        mergedInto.put(later, earlier);
    }

    private ChangeGroup resolve(ChangeGroup group) {
        var target = mergedInto.get(group);
        return target == null ? group : resolve(target);
    }
}
