package dev.runbook.etcd.objects.undelete;

import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import dev.runbook.etcd.core.encryption.EncryptionConfiguration;
import dev.runbook.etcd.core.history.ChangeHistory;
import dev.runbook.etcd.core.history.LoggedChange;
import dev.runbook.etcd.core.history.ObjectState;
import dev.runbook.etcd.core.objects.RegistryKey;
import dev.runbook.etcd.core.objects.RestoreStage;
import dev.runbook.etcd.core.objects.StoredObject;
import dev.runbook.etcd.core.objects.UnstructuredObject;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.objects.history.ChangeSelection;
import dev.runbook.etcd.objects.history.ChangeSummarizer;
import dev.runbook.etcd.objects.history.FieldChanges;
import dev.runbook.etcd.objects.history.FieldManagers;
import dev.runbook.etcd.objects.history.HelmRecord;
import dev.runbook.etcd.objects.history.ObjectChange;
import dev.runbook.etcd.objects.history.RevisionRange;
import dev.runbook.etcd.objects.search.ObjectIndexEntry;
import dev.runbook.etcd.objects.undelete.PlannedObject.Action;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Plans the reversal of the changes in a range of revisions. Planning changes nothing. */
public final class UndoPlanner {
    /** The programs that apply their own copy of an object again, by a prefix of their field managers, labels and annotations. */
    private static final Map<String, String> RECONCILERS = new TreeMap<>(Map.of(
            "argocd", "Argo CD",
            "kustomize-controller", "Flux",
            "kustomize.toolkit.fluxcd.io/", "Flux",
            "helm.toolkit.fluxcd.io/", "Flux",
            "meta.helm.sh/", "Helm"));

    private final ChangeHistory history;
    private final Optional<EncryptionConfiguration> encryption;
    private final ApiClient client;
    private final UndeleteOptions options;
    private final boolean deleteCreated;
    private final List<String> warnings = new ArrayList<>();
    private final SortedMap<String, DecodingObstacle> unrecoverable = new TreeMap<>();

    /** Maps the UID of a created object to an object that Kubernetes would delete with it, and that the range did not create. */
    private final Map<String, RegistryKey> endangered = new HashMap<>();

    /** Creates a planner for one plan. {@code deleteCreated} specifies whether the objects that the changes created are deleted. */
    public UndoPlanner(
            ChangeHistory history,
            Optional<EncryptionConfiguration> encryption,
            ApiClient client,
            UndeleteOptions options,
            boolean deleteCreated) {
        this.history = history;
        this.encryption = encryption;
        this.client = client;
        this.options = options;
        this.deleteCreated = deleteCreated;
    }

    /**
     * Builds the plan.
     *
     * @param excludes the objects to leave as they are, even if other objects depend on them
     */
    public UndeletePlan plan(ChangeSelection selection, List<ObjectPattern> excludes)
            throws IOException, InvalidSnapshotException, InterruptedException {
        if (!selection.emptyRanges().isEmpty()) {
            var empty = selection.emptyRanges().getFirst();
            throw new UndeleteException(
                    "no object was changed in revisions " + empty.first() + " to " + empty.last()
                            + ". The history covers " + history.describe(),
                    "take a range from `runbook history`. For a change that only the history of one object shows, pass --only OBJECT");
        }
        warnings.addAll(selection.listWarnings(key -> ObjectPattern.matchesAny(excludes, key)));
        var byKey = selection.changes().stream()
                .collect(Collectors.groupingBy(each -> each.change().key(), TreeMap::new, Collectors.toList()));
        var source = readSurroundings(byKey.keySet());
        var deleted = new ArrayList<String>();
        var excluded = new ArrayList<String>();
        var existing = new LinkedHashMap<ApiObject, List<ObjectChange>>();
        for (var changes : byKey.values()) {
            var newest = changes.getLast();
            var key = newest.change().keyAsText();
            boolean isNew = changes.getFirst().type() == ObjectChange.Type.CREATED;
            if (ObjectPattern.matchesAny(excludes, newest.change().object())) {
                excluded.add(newest.change().object().toString());
            } else if (newest.type() != ObjectChange.Type.DELETED) {
                ObjectChange.decode(newest.lastValue())
                        .filter(fields ->
                                new UnstructuredObject(fields, List.of()).matchesRegistryKey(RegistryKey.of(key)))
                        .ifPresentOrElse(
                                fields -> existing.put(new ApiObject(fields), changes), () -> reportUnreadable(newest));
            } else if (!isNew) {
                findValueBeforeDeletion(changes)
                        .ifPresentOrElse(
                                value -> {
                                    source.values().put(key, value);
                                    deleted.add(key);
                                },
                                () -> reportUnreadable(newest));
            }
        }
        var related = RelatedObjects.collectKeys(
                source,
                deleted,
                byKey.firstEntry().getValue().getFirst().change().keyAsText(),
                excludes);
        requireMatches(excludes, selection, related);
        if (!excluded.isEmpty()) {
            warnings.add("--exclude leaves out " + String.join(", ", excluded));
        }
        var mismatch =
                UndeletePlanner.findClusterIdentityMismatch(client, related.findSystemNamespace(), "the history");
        if (mismatch.isPresent()) {
            throw new UndeleteException(
                    mismatch.get(), "select the cluster of these etcd members with --kubeconfig and --context");
        }
        if (deleteCreated && !options.overwrite()) {
            findEndangeredObjects(existing);
        }
        var objects = new ArrayList<PlannedObject>();
        var live = client.getAll(List.copyOf(existing.keySet()));
        existing.forEach((object, changes) -> objects.addAll(planExistingObject(object, changes, live)));
        var planned = objects.stream().map(each -> each.object().id()).collect(Collectors.toSet());
        var lastValues = findEditedAndDeletedObjects(byKey.values());
        for (var each : ClusterComparison.compare(related, client, options, Optional.empty())) {
            var asDeleted = lastValues.get(each.object().id());
            if (each.action() == Action.KEEP_DIFFERENT
                    && asDeleted != null
                    && DryRun.isEquivalent(client, asDeleted, each.live().orElseThrow(), each.restoresStatus())) {
                objects.add(new PlannedObject(
                        each.object(),
                        each.live(),
                        Action.OVERWRITE,
                        each.stage(),
                        "was recreated with the changes that preceded its deletion",
                        List.of(),
                        each.restoresStatus()));
            } else if (each.action() == Action.KEEP_DIFFERENT) {
                objects.add(createEntry(each.object(), each.live(), Action.BLOCKED, "conflict: " + each.reason()));
            } else if (each.action() != Action.KEEP
                    || !planned.contains(each.object().id())) {
                objects.add(each);
            }
        }
        objects.sort(Comparator.comparing(PlannedObject::stage)
                .thenComparing(each -> each.object().toString()));
        warnOfReconcilers(objects);
        return new UndeletePlan(
                "the state before revision "
                        + RevisionRange.span(selection.ranges()).first(),
                client.describeCluster(),
                PlanReview.review(objects, client, options),
                List.of(),
                unrecoverable,
                warnings,
                Set.of(),
                options.dropUnknownFields());
    }

    /** Returns the last values. An undo of only the deletion recreates such a value, which is then no conflict. */
    private static Map<ApiObject.Id, ApiObject> findEditedAndDeletedObjects(
            Collection<List<ObjectChange>> changesByKey) {
        var objects = new HashMap<ApiObject.Id, ApiObject>();
        for (var changes : changesByKey) {
            if (changes.size() > 1 && changes.getLast().type() == ObjectChange.Type.DELETED) {
                ObjectChange.decode(changes.getLast().lastValue())
                        .map(ApiObject::new)
                        .ifPresent(object -> objects.put(object.id(), object));
            }
        }
        return objects;
    }

    /** A misspelled pattern must not lead to the change of an object that the user wants to leave out. */
    private static void requireMatches(List<ObjectPattern> excludes, ChangeSelection selection, RelatedObjects related)
            throws UndeleteException {
        for (var pattern : excludes) {
            if (!related.hasExcludedObjectMatching(pattern)
                    && selection.changes().stream()
                            .noneMatch(each -> pattern.matches(each.change().object()))) {
                throw new UndeleteException(
                        "--exclude " + pattern.text() + " matches no object of this change",
                        "name an object of the plan as KIND/NAMESPACE/NAME, such as secret/shop/login");
            }
        }
    }

    /** Reads the objects that the changed objects may depend on: those in the same namespaces, and those in none. */
    private StoredValues readSurroundings(Set<String> keys) throws InvalidSnapshotException {
        var namespaces = keys.stream()
                .map(key -> RegistryKey.of(key).namespace())
                .collect(Collectors.toCollection(HashSet::new));
        namespaces.add("");
        return readCurrentValues(
                (key, _) -> namespaces.contains(RegistryKey.of(key).namespace()));
    }

    private void findEndangeredObjects(Map<ApiObject, List<ObjectChange>> existing) throws InvalidSnapshotException {
        var created = new HashMap<RegistryKey, String>();
        var transients = new TransientObjectFilter();
        existing.forEach((object, changes) -> {
            if (changes.getFirst().type() == ObjectChange.Type.CREATED) {
                created.put(changes.getFirst().change().object(), object.uid());
                transients.registerPossibleOwner(object.tree());
            }
        });
        var uids = Set.copyOf(created.values());
        BiFunction<String, MemorySegment, List<String>> findCauses = (key, value) -> {
            var object = RegistryKey.of(key);
            var state = ObjectState.of(ChangeSummarizer.decrypt(encryption, key, value));
            var containers = Stream.of(object.toNamespaceKey(), object.toDefinitionKey())
                    .map(container -> created.getOrDefault(container, ""));
            return Stream.concat(containers, state.owners().stream())
                    .filter(uid -> uids.contains(uid) && !uids.contains(state.uid()) && !state.terminating())
                    .toList();
        };
        var source =
                readCurrentValues((key, value) -> !findCauses.apply(key, value).isEmpty());
        source.values()
                .keySet()
                .forEach(key -> transients.registerPossibleOwner(StoredObject.of(source.readValue(key))));
        source.values().forEach((key, value) -> {
            if (UnstructuredObject.tryDecode(StoredObject.of(source.readValue(key)))
                    .filter(tree -> transients.findSkipReason(tree).isPresent()
                            || new ApiObject(tree.fields()).isUnmodifiedDefaultServiceAccount())
                    .isEmpty()) {
                findCauses.apply(key, value).forEach(uid -> endangered.putIfAbsent(uid, RegistryKey.of(key)));
            }
        });
    }

    private StoredValues readCurrentValues(BiPredicate<String, MemorySegment> filter) throws InvalidSnapshotException {
        var values = new TreeMap<String, MemorySegment>();
        BiConsumer<String, MemorySegment> update = (key, value) -> {
            if (value.byteSize() > 0 && filter.test(key, value) && !LoggedChange.isRoutineObject(key)) {
                values.put(key, value);
            } else {
                values.remove(key);
            }
        };
        if (history.keyspace().isPresent()) {
            history.keyspace().get().forEachKeyInFileOrder(key -> update.accept(key.keyAsString(), key.value()));
        }
        long stored = history.keyspace().map(KeyspaceView::revision).orElse(-1L);
        history.forEachNotableChange(change -> {
            if (change.revision() > stored) {
                update.accept(change.keyAsText(), change.value());
            }
        });
        return new StoredValues(values, encryption);
    }

    private Optional<MemorySegment> findValueBeforeDeletion(List<ObjectChange> changes) {
        var deletion = changes.getLast().change();
        var value = deletion.previousValue()
                .or(() -> DeletedObjects.removeDeletionMarks(MappedMemoryReader.copyToByteArray(deletion.value())))
                .filter(found -> ObjectChange.decode(found)
                        .filter(fields ->
                                new UnstructuredObject(fields, List.of()).matchesRegistryKey(deletion.object()))
                        .isPresent());
        if (changes.size() > 1
                && !options.dropUnknownFields()
                && changes.stream().anyMatch(UndoPlanner::hasUnknownFields)) {
            return Optional.empty();
        }
        // An unchanged value keeps its encoding, so that the fields which cannot be decoded are reported.
        return changes.size() == 1
                ? value
                : value.flatMap(ObjectChange::decode)
                        .flatMap(fields -> revertAll(changes.subList(0, changes.size() - 1), fields, _ -> false))
                        .map(fields -> MemorySegment.ofArray(JsonMapper.shared().writeValueAsBytes(fields)));
    }

    /** Reverts the changes of one object, newest first. Returns empty if a value is unknown. */
    private static Optional<ObjectNode> revertAll(
            List<ObjectChange> changes, ObjectNode current, Predicate<String> onConflict) {
        var result = current;
        var after = Optional.<ObjectNode>empty();
        for (var each : changes.reversed()) {
            // A deletion and the creation that follows it count as one update.
            after = each.type() == ObjectChange.Type.DELETED
                    ? after
                    : ObjectChange.decode(each.change().value());
            if (each.type() != ObjectChange.Type.CREATED) {
                var before = each.change().previousValue().flatMap(ObjectChange::decode);
                if (before.isEmpty() || after.isEmpty()) {
                    return Optional.empty();
                }
                result = FieldChanges.revert(before.get(), after.get(), result, onConflict);
            }
        }
        return Optional.of(result);
    }

    private List<PlannedObject> planExistingObject(
            ApiObject object, List<ObjectChange> changes, ApiClient.LiveObjects live) {
        var current = live.find(object).filter(found -> !found.isBeingDeleted());
        var failure = live.findFailure(object);
        if (failure.isPresent()) {
            return List.of(createEntry(
                    object,
                    current,
                    Action.BLOCKED,
                    "cannot read the object: " + failure.get().describe()));
        }
        if (changes.getFirst().type() == ObjectChange.Type.CREATED) {
            return List.of(planCreatedObject(object, current));
        }
        if (current.isEmpty() || !object.tree().hasFieldsOf(current.get().apiVersion())) {
            return List.of(createEntry(
                    object,
                    current,
                    Action.BLOCKED,
                    current.isEmpty()
                            ? "conflict: the object was deleted later; undo its deletion first"
                            : "the API server no longer serves " + object.apiVersion()));
        }
        var conflicts = new TreeSet<String>();
        var reverted = revertAll(changes, current.get().fields(), path -> {
            conflicts.add(path);
            return options.overwrite();
        });
        if (reverted.isEmpty()) {
            reportUnreadable(changes.getFirst());
            return List.of();
        }
        if (!options.dropUnknownFields() && changes.stream().anyMatch(UndoPlanner::hasUnknownFields)) {
            return List.of(
                    createEntry(
                            object,
                            current,
                            Action.BLOCKED,
                            "the object has fields that this version of runbook does not know; upgrade runbook, or pass --drop-unknown-fields to revert the other fields"));
        }
        // The claim may be gone by the time of the write, so even a bound volume is not safe.
        if (ClusterComparison.hasRetainReclaimPolicy(current.get())
                && !ClusterComparison.hasRetainReclaimPolicy(new ApiObject(reverted.get()))) {
            return List.of(createEntry(
                    object,
                    current,
                    Action.BLOCKED,
                    "the earlier reclaim policy would delete the data of a released volume; set it back by hand"));
        }
        warnOfIgnoredFields(object, changes);
        var entries = new ArrayList<PlannedObject>();
        var fields = FieldChanges.find(current.get().fields(), reverted.get());
        if (!fields.isEmpty()) {
            entries.add(createEntry(
                    new ApiObject(reverted.get()),
                    current,
                    Action.REVERT,
                    "sets " + CountFormatter.format(fields.size(), "field") + " back"));
        } else if (!FieldManagers.haveSameOwners(current.get().fields(), reverted.get())) {
            entries.add(createEntry(
                    new ApiObject(reverted.get()),
                    current,
                    Action.REVERT,
                    "already has its earlier values; sets their field managers back"));
        }
        if (!conflicts.isEmpty() && !options.overwrite()) {
            entries.add(createEntry(
                    object,
                    current,
                    Action.BLOCKED,
                    "conflict: changed again since: " + String.join(", ", conflicts)
                            + "; pass --overwrite to discard the later change"));
        }
        return entries.isEmpty()
                ? List.of(createEntry(object, current, Action.KEEP, "already has its earlier values"))
                : entries;
    }

    /** Controllers maintain these fields, and an outdated value could block or cause the deletion of the object. */
    private void warnOfIgnoredFields(ApiObject object, List<ObjectChange> changes) {
        var before = changes.getFirst().change().previousValue().flatMap(ObjectChange::decode);
        for (var field : List.of("finalizers", "ownerReferences")) {
            var pointer = "/metadata/" + field;
            if (before.filter(old -> !old.at(pointer).equals(object.fields().at(pointer)))
                    .isPresent()) {
                warnings.add("the field metadata." + field + " of " + object + " was changed too, and is not set back");
            }
        }
    }

    private static boolean hasUnknownFields(ObjectChange change) {
        return Stream.concat(
                        change.change().previousValue().stream(),
                        Stream.of(change.change().value()))
                .flatMap(value ->
                        UnstructuredObject.tryDecode(StoredObject.of(MappedMemoryReader.copyToByteArray(value)))
                                .stream())
                .flatMap(object -> object.undecoded().stream())
                .anyMatch(path -> !path.matches("\\.?status\\b.*"));
    }

    private PlannedObject planCreatedObject(ApiObject object, Optional<ApiObject> current) {
        if (current.filter(found -> found.uid().equals(object.uid())).isEmpty()) {
            return createEntry(object, Optional.empty(), Action.SKIP, "was created, and is already gone");
        }
        if (!deleteCreated) {
            var kept = createEntry(object, current, Action.KEEP, "was created; pass --delete-created to delete it");
            return HelmRecord.of(object.fields()).isPresent()
                    ? kept.withNote("Helm still counts this revision, so a later `helm rollback` can return to it")
                    : kept;
        }
        // Kubernetes adds fields and annotations to a new object, so only changed and removed fields are conflicts.
        if (!options.overwrite()
                && FieldChanges.find(object.fields(), current.orElseThrow().fields()).stream()
                        .anyMatch(field ->
                                !field.before().isMissingNode() || !field.path().matches("(metadata|spec)\\..*"))
                && !DryRun.isEquivalent(client, object, current.orElseThrow(), false)) {
            return createEntry(
                    object,
                    current,
                    Action.BLOCKED,
                    "conflict: changed since its creation; pass --overwrite to delete it anyway");
        }
        if (endangered.containsKey(object.uid())) {
            return createEntry(
                    object,
                    current,
                    Action.BLOCKED,
                    "conflict: its deletion would also delete " + endangered.get(object.uid())
                            + ", which this change did not create; pass --overwrite to delete it anyway");
        }
        boolean isContainer = object.stage().compareTo(RestoreStage.NAMESPACES) <= 0;
        return new PlannedObject(
                object,
                current,
                Action.DELETE,
                RestoreStage.GUARDED,
                "was created",
                isContainer ? List.of("all objects that it contains are deleted too, including later ones") : List.of(),
                false);
    }

    private static PlannedObject createEntry(
            ApiObject object, Optional<ApiObject> current, Action action, String reason) {
        return new PlannedObject(object, current, action, object.stage(), reason, List.of(), false);
    }

    private void reportUnreadable(ObjectChange change) {
        var key = change.change().object();
        var encoding = StoredObject.of(MappedMemoryReader.copyToByteArray(change.change()
                .previousValue()
                .filter(value -> value.byteSize() > 0)
                .orElse(change.lastValue())));
        if (!key.isCreatedWithNamespace()) {
            var obstacle = DecodingObstacle.of(encoding);
            unrecoverable.put(key.toString(), obstacle);
            if (obstacle == DecodingObstacle.MISSING_KEY) {
                warnings.add(key + " is " + encoding.encoding() + "; pass --encryption-config FILE with that key");
            }
        }
    }

    private void warnOfReconcilers(List<PlannedObject> objects) {
        var counts = new TreeMap<String, Integer>();
        for (var each : objects.stream()
                .filter(planned -> planned.action().changesCluster())
                .toList()) {
            var metadata = each.object().fields().path("metadata");
            var marks = new ArrayList<>(metadata.path("managedFields").findValuesAsString("manager"));
            marks.addAll(metadata.path("labels").propertyNames());
            marks.addAll(metadata.path("annotations").propertyNames());
            RECONCILERS.entrySet().stream()
                    .filter(known -> marks.stream().anyMatch(mark -> mark.startsWith(known.getKey())))
                    .map(Map.Entry::getValue)
                    .distinct()
                    .forEach(name -> counts.merge(name, 1, Integer::sum));
        }
        counts.forEach((name, count) -> warnings.add(name + " manages " + count
                + " of these objects. If the change came from there, correct its source too, or " + name
                + " will apply the change again"));
    }

    /** The current objects of the cluster, and the deleted objects that are to be recreated. */
    private record StoredValues(Map<String, MemorySegment> values, Optional<EncryptionConfiguration> encryption)
            implements ObjectSource {
        @Override
        public List<ObjectIndexEntry> loadIndex() {
            return DeletedObjects.buildIndex(values);
        }

        @Override
        public byte[] readValue(String key) {
            return MappedMemoryReader.copyToByteArray(
                    ChangeSummarizer.decrypt(encryption, key, values.getOrDefault(key, MemorySegment.NULL)));
        }

        @Override
        public boolean hasEarlierVersion(RegistryKey key) {
            return true;
        }

        @Override
        public String describe() {
            return "the history";
        }
    }
}
