package dev.runbook.etcd.objects.history;

import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.core.history.LoggedChange;
import dev.runbook.etcd.core.history.ObjectState;
import dev.runbook.etcd.core.objects.RegistryKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Changes that a user perceives as one event, together with the deletions that they caused. */
public final class ChangeGroup {
    private static final int MAX_KEYS = 20;
    private static final int MAX_NAMES = 3;
    private static final Comparator<ObjectChange> BY_REVISION =
            Comparator.comparingLong(each -> each.change().revision());

    /** The clients that may have changed any object, in addition to the object's oldest field manager. */
    private static final Set<String> GENERAL_CLIENTS = Set.of("kubectl", "runbook");

    private final List<ObjectChange> changes = new ArrayList<>();
    private final List<ObjectChange> consequences = new ArrayList<>();
    private final Map<String, ObjectChange> latestByKey = new HashMap<>();
    private final boolean repetitive;
    private String client = "";
    private Optional<HelmRecord> operation = Optional.empty();
    private ObjectChange anchor;
    private LoggedChange last;

    ChangeGroup(ObjectChange first, boolean repetitive) {
        this.repetitive = repetitive;
        anchor = first;
        last = first.change();
    }

    void add(ObjectChange next) {
        changes.add(next);
        latestByKey.put(next.change().key(), next);
        client = client.isEmpty() ? next.client() : client;
        anchor = next.type() == ObjectChange.Type.CREATED && !next.manager().isEmpty() ? anchor : next;
        last = next.change();
    }

    /** Creates the group of the Helm operation that has a pending record. Only that operation can extend the group. */
    static ChangeGroup forOperation(ObjectChange first, HelmRecord pending) {
        var group = new ChangeGroup(first, false);
        group.operation = Optional.of(pending);
        return group;
    }

    /** Returns the pending record, if the group is an installation, an upgrade or a rollback of a Helm release. */
    Optional<HelmRecord> operation() {
        return operation;
    }

    /** Returns the program that made the changes, or an empty string if it is unknown. */
    String client() {
        return client;
    }

    void addConsequence(ObjectChange deletion) {
        consequences.add(deletion);
        last = deletion.change();
    }

    /** Adds the changes of a group that began later. */
    void addAll(ChangeGroup later) {
        changes.addAll(later.changes);
        changes.sort(BY_REVISION);
        consequences.addAll(later.consequences);
        consequences.sort(BY_REVISION);
        latestByKey.putAll(later.latestByKey);
        client = client.isEmpty() ? later.client : client;
        last = later.last.revision() > last.revision() ? later.last : last;
    }

    /** Returns the changes and their consequences. */
    public List<ObjectChange> listAll() {
        return Stream.concat(changes.stream(), consequences.stream()).toList();
    }

    /** Returns the changes, and the consequences that no controller would repair. */
    List<ObjectChange> listPrincipalChanges() {
        var principal = new ArrayList<>(changes);
        for (var deletion : consequences) {
            if (ChangeSummarizer.DATA_RESOURCES.contains(
                            deletion.change().object().resource())
                    || !ObjectState.of(deletion.lastValue()).controlled()) {
                principal.add(deletion);
            }
        }
        return principal;
    }

    /** Returns the revision of the last request that deleted or changed an object, or 0. */
    long findLastDamagingRevision() {
        for (var each : changes.reversed()) {
            if (each.type() != ObjectChange.Type.CREATED) {
                return each.change().revision();
            }
        }
        return 0;
    }

    /** Returns whether {@code runbook} made the changes. */
    boolean isUndo() {
        return client.equals("runbook");
    }

    void extendTo(LoggedChange change) {
        last = change;
    }

    /**
     * Returns the change from which a pause is measured. New objects do not prolong a group of other changes, because
     * a client that creates objects all the time would join unrelated events.
     */
    LoggedChange findStartOfPause(ObjectChange next) {
        return next.type() == ObjectChange.Type.CREATED && anchor.type() == ObjectChange.Type.CREATED
                ? last
                : anchor.change();
    }

    /** Returns whether one client may have made this group's changes and the next change. */
    boolean canHaveSameClient(ObjectChange next) {
        if (repetitive
                || operation.isPresent()
                || first().object().resource().isEmpty()
                        != next.change().object().resource().isEmpty()) {
            return false;
        }
        if (client.isEmpty() == next.client().isEmpty()) {
            return client.equals(next.client());
        }
        var known = client + next.client();
        var managers =
                ObjectState.of((client.isEmpty() ? anchor : next).lastValue()).managers();
        return GENERAL_CLIENTS.contains(known)
                || (!managers.isEmpty()
                        && ObjectChange.toClient(managers.getFirst()).equals(known));
    }

    /** Returns whether the next change replaces a result of this group, so that a user may want the state between them. */
    boolean isSupersededBy(ObjectChange next) {
        var object = next.change().object();
        if (next.type() == ObjectChange.Type.DELETED
                && object.canContainObjects()
                && changes.stream()
                        .filter(each -> each.type() == ObjectChange.Type.CREATED)
                        .map(each -> each.change().object())
                        .anyMatch(created ->
                                object.equals(created.toNamespaceKey()) || object.equals(created.toDefinitionKey()))) {
            return true;
        }
        var earlier = latestByKey.get(next.change().key());
        return earlier != null
                && (earlier.fields().isEmpty()
                        || !Collections.disjoint(
                                earlier.fields().get(), next.fields().orElse(List.of())));
    }

    public LoggedChange first() {
        return changes.getFirst().change();
    }

    public LoggedChange last() {
        return last;
    }

    /** Returns the changes that clients requested, oldest first. */
    public List<ObjectChange> changes() {
        return Collections.unmodifiableList(changes);
    }

    /** Returns the deletions of the objects that a deleted object contained or controlled. */
    public List<ObjectChange> consequences() {
        return Collections.unmodifiableList(consequences);
    }

    public boolean has(ObjectChange.Type type) {
        return changes.stream().anyMatch(change -> change.type() == type);
    }

    /** Returns whether the group has changed or deleted only objects that it created. */
    public boolean onlyCreates() {
        return findCreatedKeys().containsAll(latestByKey.keySet());
    }

    /**
     * Returns whether an undo is complete only if it deletes the created objects. As long as the record of an operation
     * exists, Helm regards that revision as the current one.
     */
    public boolean needsDeletionToUndo() {
        return onlyCreates() || operation.isPresent();
    }

    private Set<String> findCreatedKeys() {
        var seen = new HashSet<String>();
        var created = new HashSet<String>();
        for (var each : changes) {
            if (seen.add(each.change().key()) && each.type() == ObjectChange.Type.CREATED) {
                created.add(each.change().key());
            }
        }
        return created;
    }

    /** Returns whether the group deleted objects, or may be the work of a person rather than of a controller. */
    boolean isSuspect() {
        return client.isEmpty() || GENERAL_CLIENTS.contains(client) || has(ObjectChange.Type.DELETED);
    }

    /** Returns whether the group consists of the writes that one client keeps making to one object. */
    public boolean isRepetitive() {
        return repetitive;
    }

    /** Returns the number of changes, including their consequences. */
    public long count() {
        return (long) changes.size() + consequences.size();
    }

    /** Returns the first 20 keys. */
    public List<String> keys() {
        return listAll().stream()
                .map(each -> each.change().keyAsText())
                .distinct()
                .limit(MAX_KEYS)
                .toList();
    }

    /** Returns the revisions as {@code FIRST-LAST}, or the only revision. */
    public String formatRange() {
        return range().toString();
    }

    public RevisionRange range() {
        return new RevisionRange(first().revision(), last.revision());
    }

    /** Describes the changes without any value that may be secret. The text may contain control characters. */
    public String describe() {
        return operation.map(ChangeGroup::describeOperation).orElse("")
                + describeChanges()
                + (client.isEmpty() ? "" : ", by " + client);
    }

    private static String describeOperation(HelmRecord pending) {
        var noun = switch (pending.status()) {
            case PENDING_INSTALL -> "installation";
            case PENDING_UPGRADE -> "upgrade";
            case PENDING_ROLLBACK -> "rollback";
            case UNINSTALLED, FINISHED -> "change";
        };
        return noun + " of " + pending.release().describe() + ": ";
    }

    private String describeChanges() {
        var head = changes.getFirst();
        var object = first().object();
        if (first().kind() == LoggedChange.Kind.RANGE_DELETION) {
            return first().describe() + (count() == 1 ? "" : ": at least " + CountFormatter.format(count() - 1, "key"));
        }
        if (repetitive) {
            return object + " changed " + changes.size() + " times";
        }
        if (changes.size() == 1 && isContainerDeletion(head)) {
            return describeDeletedContainers().getFirst()
                    + (consequences.isEmpty() ? "" : ": " + CountFormatter.format(consequences.size(), "object"));
        }
        if (changes.size() > 1 && object.resource().isEmpty()) {
            boolean onlyDeletes = !has(ObjectChange.Type.CHANGED) && !has(ObjectChange.Type.CREATED);
            return object + " and " + CountFormatter.format(changes.size() - 1, "other key")
                    + (onlyDeletes ? " deleted" : " changed");
        }
        return (changes.size() == 1 ? head.describe() : countObjects())
                + (consequences.isEmpty()
                        ? ""
                        : ", with " + CountFormatter.format(consequences.size(), "dependent object"));
    }

    private static boolean isContainerDeletion(ObjectChange change) {
        return change.type() == ObjectChange.Type.DELETED
                && change.change().object().canContainObjects();
    }

    /** Names the deleted namespaces and definitions, because each of them takes many objects along. */
    private List<String> describeDeletedContainers() {
        var namesByNoun = new TreeMap<String, List<String>>(Comparator.reverseOrder());
        var named = new HashSet<RegistryKey>();
        for (var each : changes) {
            var object = each.change().object();
            if (isContainerDeletion(each) && named.add(object)) {
                var noun = object.isDefinition() ? "CustomResourceDefinition" : "namespace";
                namesByNoun.computeIfAbsent(noun, _ -> new ArrayList<>()).add(object.name());
            }
        }
        var parts = new ArrayList<String>();
        namesByNoun.forEach((noun, names) -> parts.add(noun
                + (names.size() == 1 ? " " : "s ")
                + String.join(", ", names.subList(0, Math.min(MAX_NAMES, names.size())))
                + (names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more" : "")
                + " deleted"));
        return parts;
    }

    private String countObjects() {
        var containers = describeDeletedContainers();
        var parts = new ArrayList<>(containers);
        var created = findCreatedKeys();
        for (var type : ObjectChange.Type.values()) {
            var kinds = latestByKey.values().stream()
                    .filter(each -> !isContainerDeletion(each) && findNetEffect(each, created) == type)
                    .sorted(Comparator.comparingLong(each -> each.change().revision()))
                    .collect(Collectors.groupingBy(
                            each -> each.change().object().resource(), LinkedHashMap::new, Collectors.toList()))
                    .values();
            if (!kinds.isEmpty()) {
                var noun = type == ObjectChange.Type.DELETED && !containers.isEmpty() ? "other object" : "object";
                parts.add((kinds.size() > 2
                                ? CountFormatter.format(
                                        kinds.stream().mapToLong(List::size).sum(), noun)
                                : kinds.stream()
                                        .map(same -> same.getFirst().formatCount(same.size()))
                                        .collect(Collectors.joining(" and ")))
                        + " " + type.verb());
            }
        }
        var namespaces = changes.stream()
                .map(each -> each.change().object().namespace())
                .distinct()
                .toList();
        var counts = String.join(", ", parts);
        // A cluster-scoped object is in no namespace.
        if (namespaces.contains("")) {
            return counts;
        }
        return counts
                + (namespaces.size() == 1
                        ? " in namespace " + namespaces.getFirst()
                        : " in " + namespaces.size() + " namespaces");
    }

    private static ObjectChange.Type findNetEffect(ObjectChange latest, Set<String> createdKeys) {
        return latest.type() == ObjectChange.Type.CHANGED
                        && createdKeys.contains(latest.change().key())
                ? ObjectChange.Type.CREATED
                : latest.type();
    }
}
