package dev.runbook.etcd.objects.undelete;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.objects.lookup.CompletedHistory;
import dev.runbook.etcd.objects.search.SnapshotHistory;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Chooses a backup and compares it with the cluster. Planning changes nothing, and sends no data from the backup
 * to another cluster.
 */
public record UndeletePlanner(
        SnapshotHistory history, ApiClient client, ObjectSelection selection, UndeleteOptions options) {
    /**
     * Builds a plan from the newest backup that has objects to restore. If there is none, uses the newest backup that
     * contains the requested objects. Ignores backups that were taken while the objects were being deleted.
     */
    public UndeletePlan planFromNewestUsableBackup()
            throws IOException, InvalidSnapshotException, InterruptedException {
        UndeletePlan newest = null;
        var newestName = "";
        for (int position = 0; position < history.size(); position++) {
            var related = RelatedObjects.collect(new ObjectSource.InBackup(history, position), selection)
                    .filter(found -> !found.isDeletionInProgress());
            if (related.isEmpty()) {
                continue;
            }
            UndeletePlan plan;
            try {
                plan = buildPlan(related.get());
            } catch (UndeleteException e) {
                // A missing object may be among the unreadable ones, but not in the backup of another cluster.
                if (newest == null || (!related.get().unreadable().isEmpty() && !options.skipUnreadable())) {
                    throw e;
                }
                return newest.withWarning("the search for missing objects stopped at "
                        + history.snapshot(position).name() + ": " + e.getMessage());
            }
            if (!plan.objectsToChange().isEmpty() || plan.hasBlockedObjects()) {
                return newest == null
                        ? plan
                        : plan.withWarning(
                                "using an older backup because the newer backup "
                                        + newestName
                                        + " contains no selected object that needs to be restored; check that the plan"
                                        + " does not restore objects that were deleted or changed on purpose",
                                UndeleteRisk.OLDER_BACKUP);
            }
            if (newest == null) {
                newest = plan;
                newestName = history.snapshot(position).name();
            }
        }
        if (newest == null) {
            throw new UndeleteException(
                    "no backup contains " + describeSelection() + " in a restorable state (backups searched: "
                            + history.size() + ")",
                    "run "
                            + SuggestedCommand.of("history", "NAME", "--from", "STORE")
                                    .inBackticks() + " to search the backups for a part of the name");
        }
        return newest;
    }

    /**
     * Builds a plan from the last value that each object had before its deletion. If the history has no such deletion,
     * the objects come from a backup.
     */
    public UndeletePlan planFromHistory(CompletedHistory changes, Instant now)
            throws IOException, InvalidSnapshotException, InterruptedException {
        var deleted = new DeletedObjects(changes, history, selection, now);
        if (!deleted.hasDeletionOfSelectedObject() && history.size() > 0) {
            return planFromNewestUsableBackup();
        }
        if (options.overwrite() && !deleted.hasDeletionOfSelectedObject()) {
            throw new UndeleteException(
                    "found no deletion of " + describeSelection() + " in " + deleted.describe(),
                    "to revert an object that was only modified, find the change with `runbook history`");
        }
        var related = RelatedObjects.collect(deleted, selection)
                .orElseThrow(() -> new UndeleteException(
                        deleted.listUnrecoverable().isEmpty()
                                ? "found no deletion of " + describeSelection() + " in " + deleted.describe()
                                : "the log has the deletion, but not the last value, of "
                                        + String.join(", ", deleted.listUnrecoverable()) + ". It covers "
                                        + changes.describe(),
                        "pass --from with a backup from before the deletion"));
        var plan = buildPlan(related);
        var warnings = new ArrayList<>(plan.warnings());
        warnings.addAll(deleted.warnings());
        if (options.overwrite()) {
            warnings.add(
                    "with -i, --overwrite reverts only objects that were deleted and created again. To revert other"
                            + " changes, find them with `runbook history`");
        }
        // A copy in another namespace keeps the UID of its original until it is written.
        var origins = new HashMap<String, String>();
        related.objects()
                .forEach(each -> deleted.describeOrigin(each.key())
                        .ifPresent(origin -> origins.put(each.object().uid(), origin)));
        var objects = new ArrayList<PlannedObject>();
        for (var planned : plan.objects()) {
            var origin = origins.get(planned.object().uid());
            boolean isRestored = planned.action() == PlannedObject.Action.CREATE
                    || planned.action() == PlannedObject.Action.OVERWRITE;
            objects.add(origin != null && isRestored ? planned.withNote(origin) : planned);
        }
        var unrecoverable = new TreeMap<String, DecodingObstacle>();
        deleted.listUnrecoverable().forEach(key -> unrecoverable.put(key, DecodingObstacle.MISSING_OR_INVALID));
        return new UndeletePlan(
                plan.source(),
                plan.cluster(),
                List.copyOf(objects),
                plan.unreadable(),
                unrecoverable,
                List.copyOf(warnings),
                plan.risks(),
                plan.dropUnknownFields());
    }

    private String describeSelection() {
        return (selection.hasFilters() ? "matching objects in " : "") + selection.describeTargets();
    }

    private UndeletePlan buildPlan(RelatedObjects related)
            throws IOException, InvalidSnapshotException, InterruptedException {
        var copy = options.targetNamespace().isEmpty()
                ? Optional.<NamespaceCopyMapper>empty()
                : Optional.of(NamespaceCopyMapper.of(
                        selection, options.targetNamespace().get()));
        var warnings = new ArrayList<String>();
        checkClusterIdentity(related).ifPresent(warnings::add);
        if (!related.unreadable().isEmpty()
                && (!options.skipUnreadable() || related.objects().isEmpty())) {
            throw new UndeleteException(
                    "cannot decode these objects: " + String.join(", ", related.unreadable()),
                    related.obstacles().stream().map(DecodingObstacle::advice).collect(Collectors.joining("; "))
                            + ". Pass --skip-unreadable to restore only the other objects");
        }
        var risks = EnumSet.noneOf(UndeleteRisk.class);
        for (var pattern : selection.excludes()) {
            if (!related.hasExcludedObjectMatching(pattern)) {
                warnings.add("--exclude " + pattern.text() + " matches no object");
                risks.add(UndeleteRisk.UNMATCHED_EXCLUDE);
            }
        }
        var objects = PlanReview.review(ClusterComparison.compare(related, client, options, copy), client, options);
        return new UndeletePlan(
                related.source().describe(),
                client.describeCluster(),
                objects,
                related.unreadable(),
                new TreeMap<>(),
                warnings,
                risks,
                options.dropUnknownFields());
    }

    /**
     * Verifies that the backup comes from the target cluster. With {@code --allow-other-cluster}, returns a warning
     * instead of failing.
     */
    private Optional<String> checkClusterIdentity(RelatedObjects related) throws IOException, InvalidSnapshotException {
        var problem = findClusterIdentityMismatch(client, related.findSystemNamespace(), "the backup");
        if (problem.isPresent() && !options.allowOtherCluster()) {
            throw new UndeleteException(
                    problem.get(),
                    "select the backup's cluster with --context, or pass --allow-other-cluster to send the objects,"
                            + " including Secrets, to this cluster");
        }
        return problem;
    }

    static Optional<String> findClusterIdentityMismatch(ApiClient client, Optional<ApiObject> inBackup, String source)
            throws ApiException {
        var unverified = "cannot verify that " + source + " comes from " + client.describeCluster() + ": ";
        if (inBackup.isEmpty()) {
            return Optional.of(unverified + source + " has no readable kube-system namespace");
        }
        try {
            var uid = client.get(inBackup.get()).map(ApiObject::uid).orElse("no UID");
            return uid.equals(inBackup.get().uid())
                    ? Optional.empty()
                    : Optional.of(source + " comes from a different cluster than " + client.describeCluster()
                            + ": the namespace kube-system has the UID "
                            + inBackup.get().uid() + " in " + source + " and " + uid + " in the cluster");
        } catch (ApiException e) {
            if (e.code() != 403) {
                throw e;
            }
            return Optional.of(unverified + e.describe());
        }
    }
}
