package dev.runbook.etcd.objects.history;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import dev.runbook.etcd.core.encryption.EncryptionConfiguration;
import dev.runbook.etcd.core.history.ChangeHistory;
import dev.runbook.etcd.core.history.LogClock;
import dev.runbook.etcd.core.history.LoggedChange;
import dev.runbook.etcd.core.history.ObjectState;
import dev.runbook.etcd.core.objects.RegistryKey;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Groups a stream of changes into the events that a user would look for. etcd does not record who made a request, so
 * changes form a group if they are close in time and their field managers do not show different clients.
 * {@link HelmOperations} recognizes the groups of Helm.
 * {@link RelatedGroupMerger} then joins the groups whose deletions are related, across longer pauses.
 */
public final class ChangeSummarizer implements Consumer<LoggedChange> {
    /** The field managers of Kubernetes itself, which writes only in response to other changes or to restarts. */
    private static final Set<String> SYSTEM_MANAGERS = Set.of(
            "kube-apiserver",
            "kube-controller-manager",
            "kube-scheduler",
            "kubelet",
            "api-priority-and-fairness-config-producer-v1",
            "api-priority-and-fairness-config-consumer-v1",
            "clusterrole-aggregation-controller");

    /** The records that Kubernetes writes and deletes in response to a change of a Service, a Pod or a Node. */
    private static final Set<String> DERIVED_RESOURCES =
            Set.of("ipaddresses", "ranges", "volumeattachments", "csinodes");

    /** The resources whose content a controlling owner may be unable to create again. */
    static final Set<String> DATA_RESOURCES = Set.of("configmaps", "secrets", "persistentvolumeclaims");

    /** Changes form a group if they are less than this far apart. */
    static final Duration MAX_PAUSE = Duration.ofSeconds(5);

    /** A client writes an object all the time if it does so this often, with pauses shorter than the next constant. */
    private static final int MIN_REPETITIONS = 5;

    private static final Duration MAX_REPETITION_PAUSE = Duration.ofMinutes(2);

    private static final Duration MAX_REACTION_TIME = Duration.ofHours(1);

    /** Limits the memory and the time that decoding takes. */
    private static final int MAX_CHANGES = 50_000;

    /** The number of the newest groups that a change can continue. */
    private static final int OPEN_GROUPS = 100;

    private static final MemorySegment ENCRYPTED_PREFIX =
            MemorySegment.ofArray("k8s:enc:".getBytes(StandardCharsets.US_ASCII));

    public enum Detail {
        /** Like {@link #OBJECTS}, but also hides what Kubernetes and other controllers do on their own. */
        OVERVIEW,
        /** Hides Leases, Events, status updates and the records that Kubernetes derives from other objects. */
        OBJECTS,
        /** Hides nothing, and has one group for each revision. */
        ALL
    }

    private final LogClock clock;
    private final Detail detail;
    private final Optional<EncryptionConfiguration> encryption;
    private final long firstRevision;
    private final long lastRevision;
    private final Deque<LoggedChange> changes = new ArrayDeque<>();
    private final Set<String> customApiGroups = new HashSet<>();
    private int laterChanges;
    private long skippedRevision;

    /** Creates a summarizer that examines at least the changes in a range. {@link Long#MAX_VALUE} stands for the newest change. */
    public ChangeSummarizer(
            LogClock clock,
            Detail detail,
            Optional<EncryptionConfiguration> encryption,
            long firstRevision,
            long lastRevision) {
        this.clock = clock;
        this.detail = detail;
        this.encryption = encryption;
        this.firstRevision = firstRevision;
        this.lastRevision = lastRevision;
    }

    /**
     * Examines the changes of a history around a range of revisions.
     *
     * @param object a namespace, an object or a prefix of keys, or an empty string for all changes
     */
    public static ChangeSummarizer read(
            ChangeHistory history,
            String object,
            boolean all,
            Optional<EncryptionConfiguration> encryption,
            long firstRevision,
            long lastRevision)
            throws InvalidSnapshotException {
        var detail = object.isEmpty() ? Detail.OVERVIEW : Detail.OBJECTS;
        var summary = new ChangeSummarizer(
                history.clock(), all ? Detail.ALL : detail, encryption, firstRevision, lastRevision);
        var filter = matchObject(object);
        Consumer<LoggedChange> visitor = change -> {
            if (filter.test(change)) {
                summary.accept(change);
            }
        };
        if (all) {
            history.forEachChange(visitor);
        } else {
            history.forEachNotableChange(visitor);
        }
        return summary;
    }

    /** Selects the changes of a namespace, an object or a prefix of keys. An empty string selects all changes. */
    public static Predicate<LoggedChange> matchObject(String object) {
        var reference = ObjectPathArgument.parseObjectOrNamespace(object);
        return change -> change.keyAsText().startsWith(object) || reference.includesEtcdKey(change.keyAsText());
    }

    @Override
    public void accept(LoggedChange change) {
        boolean isHidden = detail != Detail.ALL
                && change.kind() != LoggedChange.Kind.RANGE_DELETION
                && (change.isRoutine(clock) || isDerived(change.object()));
        if (isHidden || (change.revision() > lastRevision && ++laterChanges > MAX_CHANGES / 2)) {
            return;
        }
        changes.add(change);
        if (changes.size() > MAX_CHANGES && changes.getFirst().revision() < firstRevision) {
            skippedRevision = changes.removeFirst().revision();
        }
    }

    /** A derived record is deleted after its source, so the revision before its deletion already lacks the source. */
    private boolean isDerived(RegistryKey object) {
        // An APIService is named VERSION.GROUP, and a CustomResourceDefinition PLURAL.GROUP.
        var apiGroup = object.name().substring(object.name().indexOf('.') + 1);
        if (object.isDefinition()) {
            customApiGroups.add(apiGroup);
        }
        return DERIVED_RESOURCES.contains(object.resource())
                || (object.resource().equals("apiregistration.k8s.io/apiservices")
                        && customApiGroups.contains(apiGroup));
    }

    /** Returns the newest revision that was not examined because too many changes followed it, or 0. */
    public long skippedRevision() {
        return skippedRevision;
    }

    /** Returns the groups that start at or before the last revision, newest first. */
    public List<ChangeGroup> buildGroups() {
        return buildAllGroups().reversed().stream()
                .filter(group -> group.first().revision() <= lastRevision)
                .toList();
    }

    /** Returns the groups of all examined changes, oldest first. */
    List<ChangeGroup> buildAllGroups() {
        var examined = changes.stream().map(this::decrypt).map(ObjectChange::of).toList();
        var series = findSeries(examined);
        var groups = new ArrayList<ChangeGroup>();
        var helm = new HelmOperations(clock, examined);
        // The group of each deleted object by its UID, and of each object that is still being deleted by its key.
        var owners = new HashMap<String, ChangeGroup>();
        var containers = new HashMap<RegistryKey, ChangeGroup>();
        var deletedKeys = new HashSet<String>();
        var deletionStarts = new HashMap<String, Long>();
        var deletionEnds = new HashMap<Long, Long>();
        for (var next : examined) {
            var change = next.change();
            var object = change.object();
            var state = ObjectState.of(next.lastValue());
            var container = containers.getOrDefault(object.toNamespaceKey(), containers.get(object.toDefinitionKey()));
            var cause = container == null ? owners.get(state.controller()) : container;
            Optional<ChangeGroup> operation = detail == Detail.ALL ? Optional.empty() : helm.follow(next);
            if (detail == Detail.OVERVIEW
                    && cause == null
                    && operation.isPresent()
                    && HelmOperations.isHookTask(next)) {
                continue;
            }
            if (detail == Detail.ALL) {
                addToGroup(groups, next, operation);
            } else if (change.previousValue()
                    .filter(value -> ObjectState.of(value).terminating())
                    .isPresent()) {
                // The deletion was already counted when it began.
                if (change.kind() == LoggedChange.Kind.DELETION) {
                    Optional.ofNullable(containers.remove(object)).ifPresent(group -> group.extendTo(change));
                    var start = deletionStarts.remove(change.key());
                    if (start != null) {
                        deletionEnds.put(start, change.revision());
                    }
                }
            } else if (next.type() == ObjectChange.Type.DELETED && (cause != null || !isHidden(next, state))) {
                var group = cause == null ? addToGroup(groups, next, operation) : cause;
                if (cause != null) {
                    cause.addConsequence(next);
                }
                deletedKeys.add(change.key());
                if (state.terminating()) {
                    deletionStarts.put(change.key(), change.revision());
                }
                if (!state.uid().isEmpty()) {
                    owners.put(state.uid(), group);
                }
                if (object.canContainObjects() && state.terminating()) {
                    containers.put(object, group);
                }
            } else if (container == null && !isHidden(next, state)) {
                var repeated = series.get(change.revision());
                if (repeated == null || operation.isPresent()) {
                    // A recovered object has the field managers of its original, which do not show who recovered it.
                    boolean isRecovered = deletedKeys.remove(change.key()) && operation.isEmpty();
                    addToGroup(
                            groups,
                            isRecovered ? new ObjectChange(change, next.type(), "", next.fields()) : next,
                            operation);
                } else if (detail != Detail.OVERVIEW || next.client().equals("kubectl")) {
                    if (repeated.changes().isEmpty()) {
                        groups.add(repeated);
                    }
                    repeated.add(next);
                }
            }
        }
        return detail == Detail.ALL ? groups : new RelatedGroupMerger(clock, deletionEnds).merge(groups);
    }

    /** Returns the newest examined change of each of the given keys, with decrypted values. */
    Map<String, LoggedChange> findNewestChanges(Set<String> keys) {
        var newest = new HashMap<String, LoggedChange>();
        for (var change : changes.reversed()) {
            if (keys.contains(change.key())) {
                newest.computeIfAbsent(change.key(), _ -> decrypt(change));
            }
        }
        return newest;
    }

    /** Returns the newest group that deleted or changed objects. Ignores changes that controllers made shortly after that group. */
    public Optional<ChangeGroup> findProbableAccident(List<ChangeGroup> newestFirst) {
        var candidates = newestFirst.stream()
                .filter(group -> !group.onlyCreates() && !group.isRepetitive())
                .sorted(Comparator.comparingLong(ChangeGroup::findLastDamagingRevision)
                        .reversed())
                .toList();
        return candidates.stream()
                .filter(group -> (group.isSuspect() || group.client().equals("helm"))
                        && clock.isWithin(
                                MAX_REACTION_TIME,
                                group.last(),
                                candidates.getFirst().first()))
                .findFirst()
                .or(() -> candidates.stream().findFirst());
    }

    private boolean isHidden(ObjectChange next, ObjectState state) {
        if (next.fields().filter(List::isEmpty).isPresent()) {
            return true;
        }
        if (detail != Detail.OVERVIEW || next.client().equals("kubectl")) {
            return false;
        }
        boolean isData = DATA_RESOURCES.contains(next.change().object().resource());
        if (next.type() == ObjectChange.Type.DELETED) {
            return state.controlled() && !isData;
        }
        // The default ServiceAccount has no fields, and therefore no field manager.
        boolean isDefaultObject = next.type() == ObjectChange.Type.CREATED
                && next.change().keyAsText().matches(".*/serviceaccounts/[^/]+/default");
        // Removing a field can also remove its manager from managedFields, so check the earlier managers too.
        var earlierState = ObjectState.of(next.change().previousValue().orElse(MemorySegment.NULL));
        boolean hasOnlySystemManagers = next.manager().isEmpty()
                && !state.managers().isEmpty()
                && SYSTEM_MANAGERS.containsAll(state.managers())
                && SYSTEM_MANAGERS.containsAll(earlierState.managers());
        boolean removesData =
                isData && next.manager().isEmpty() && next.fields().isPresent();
        return (state.controlled() && !removesData && !next.manager().equals("runbook"))
                || SYSTEM_MANAGERS.contains(next.manager())
                || hasOnlySystemManagers
                || isDefaultObject;
    }

    /** Finds the writes that one client keeps making to one object. Returns an empty group for each series, by revision. */
    private Map<Long, ChangeGroup> findSeries(List<ObjectChange> examined) {
        var open = new HashMap<List<String>, List<ObjectChange>>();
        var groups = new HashMap<Long, ChangeGroup>();
        for (var next : examined) {
            if (next.fields().orElse(List.of()).isEmpty()
                    || next.manager().isEmpty()
                    || next.manager().equals("runbook")
                    || next.isRemoval()) {
                continue;
            }
            var writes = open.computeIfAbsent(List.of(next.change().key(), next.manager()), _ -> new ArrayList<>());
            // A person may well run the same kubectl command several times within minutes.
            var pause = next.client().equals("kubectl") ? MAX_PAUSE : MAX_REPETITION_PAUSE;
            if (!writes.isEmpty() && !clock.isWithin(pause, writes.getLast().change(), next.change())) {
                writes.clear();
            }
            writes.add(next);
            if (writes.size() >= MIN_REPETITIONS) {
                var group = groups.computeIfAbsent(
                        writes.getFirst().change().revision(), _ -> new ChangeGroup(writes.getFirst(), true));
                writes.subList(writes.size() - MIN_REPETITIONS, writes.size())
                        .forEach(write -> groups.put(write.change().revision(), group));
            }
        }
        return groups;
    }

    private ChangeGroup addToGroup(List<ChangeGroup> groups, ObjectChange next, Optional<ChangeGroup> operation) {
        var change = next.change();
        var group = operation
                .or(() -> groups.reversed().stream()
                        .limit(1)
                        .filter(newest -> newest.last().revision() == change.revision()
                                && newest.last().index() == change.index())
                        .findFirst())
                .or(() -> groups.reversed().stream()
                        .limit(detail == Detail.ALL ? 0 : OPEN_GROUPS)
                        .filter(earlier -> clock.isWithin(MAX_PAUSE, earlier.findStartOfPause(next), change)
                                && earlier.canHaveSameClient(next))
                        .findFirst()
                        .filter(earlier -> !earlier.isSupersededBy(next)))
                .orElseGet(() -> new ChangeGroup(next, false));
        if (group.changes().isEmpty()) {
            groups.add(group);
        }
        group.add(next);
        return group;
    }

    private LoggedChange decrypt(LoggedChange change) {
        return new LoggedChange(
                change.index(),
                change.revision(),
                change.source(),
                change.kind(),
                change.key(),
                decrypt(encryption, change.key(), change.value()),
                change.previousRevision(),
                change.previousValue().map(value -> decrypt(encryption, change.key(), value)));
    }

    /** Decrypts the value of a {@link LoggedChange#key}. A value that no key decrypts is returned as it is. */
    public static MemorySegment decrypt(Optional<EncryptionConfiguration> encryption, String key, MemorySegment value) {
        if (encryption.isEmpty() || value.mismatch(ENCRYPTED_PREFIX) != ENCRYPTED_PREFIX.byteSize()) {
            return value;
        }
        try {
            return MemorySegment.ofArray(encryption
                    .get()
                    .decrypt(key.getBytes(StandardCharsets.ISO_8859_1), MappedMemoryReader.copyToByteArray(value)));
        } catch (EncryptionConfiguration.DecryptionException unknownKey) {
            return value;
        }
    }
}
