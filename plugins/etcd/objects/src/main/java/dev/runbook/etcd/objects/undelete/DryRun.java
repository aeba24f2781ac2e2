package dev.runbook.etcd.objects.undelete;

import dev.runbook.etcd.core.objects.RestoreStage;
import dev.runbook.etcd.objects.undelete.PlannedObject.Action;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the writes of a plan with {@code dryRun=All}, so that the API server applies its defaults, its validation and
 * its admission control without storing anything. An object cannot be tried before its namespace and its kind exist.
 */
final class DryRun {
    private static final Logger LOG = LoggerFactory.getLogger(DryRun.class);

    private final ApiClient client;
    private final List<PlannedObject> planned;
    private final ApiClient.WriteOptions options;
    private final Map<ApiObject.Id, ApiException> refusals = new ConcurrentHashMap<>();

    /** A webhook that does not respond delays each request by up to 30 s, so similar objects are not tried. */
    private final Set<List<String>> unavailableCollections = ConcurrentHashMap.newKeySet();

    DryRun(ApiClient client, List<PlannedObject> planned, UndeleteOptions options) {
        this.client = client;
        this.planned = planned;
        this.options = ApiClient.WriteOptions.forDryRun(options.dropUnknownFields());
    }

    /** Returns whether a stored object differs from the live object only in what the API server adds to it. */
    static boolean isEquivalent(ApiClient client, ApiObject stored, ApiObject live, boolean includeStatus) {
        try {
            var result = client.replace(stored.prepareToReplace(live), ApiClient.WriteOptions.forDryRun(false));
            return result.normalizeForComparison(includeStatus)
                    .hasSameFields(live.normalizeForComparison(includeStatus));
        } catch (ApiException refused) {
            // An immutable field differs, or the user may not update the object. The caller reports the difference.
            return false;
        }
    }

    /** Returns the plan with the obstacles that the API server reports. */
    List<PlannedObject> checkWrites() throws InterruptedException {
        var writes =
                planned.stream().filter(each -> each.action().changesCluster()).toList();
        if (writes.isEmpty()) {
            return planned;
        }
        var missingContainers = writes.stream()
                .filter(DryRun::isNewContainer)
                .map(PlannedObject::object)
                .toList();
        ApiClient.runConcurrently(writes, each -> {
            if (findContainer(missingContainers, each).isEmpty()) {
                tryWrite(each);
            }
        });
        var webhooks = listWebhooks(writes);
        var blockedContainers = new ArrayList<ApiObject>();
        var result = new ArrayList<PlannedObject>();
        for (var each : planned) {
            var checked = each;
            if (each.action().changesCluster()) {
                var container = findContainer(blockedContainers, each);
                checked = container.isPresent()
                        ? each.block(container.get() + " cannot be restored")
                        : addObstacles(each, writes, webhooks);
            }
            if (isNewContainer(each) && checked.action() == Action.BLOCKED) {
                blockedContainers.add(each.object());
            }
            result.add(checked);
        }
        return result;
    }

    private static boolean isNewContainer(PlannedObject planned) {
        return planned.action() == Action.CREATE && planned.stage().compareTo(RestoreStage.NAMESPACES) <= 0;
    }

    private static Optional<ApiObject> findContainer(List<ApiObject> containers, PlannedObject planned) {
        return containers.stream()
                .filter(container -> container.contains(planned.object()))
                .findFirst();
    }

    private void tryWrite(PlannedObject write) {
        var object = write.object();
        var collection = List.of(object.type(), object.namespace());
        if (unavailableCollections.contains(collection)) {
            return;
        }
        try {
            switch (write.action()) {
                case CREATE -> client.create(object.prepareForCreation(), options);
                case OVERWRITE ->
                    client.replace(object.prepareToReplace(write.live().orElseThrow()), options);
                case REVERT -> client.replace(object, options);
                case DELETE, RETAIN_VOLUME, RELEASE_VOLUME, LINK_OWNERS, KEEP, KEEP_DIFFERENT, SKIP, OMIT, BLOCKED -> {
                    // These actions send no recovered content.
                }
            }
        } catch (ApiException e) {
            if ((e.code() == 0 || e.code() >= 500) && !object.namespace().isEmpty()) {
                unavailableCollections.add(collection);
            }
            // The real write handles a concurrent change, and replaces a node port that is taken.
            boolean isPortTaken = write.action() == Action.CREATE
                    && e.invalidFields().stream().anyMatch(ObjectWriter.NODE_PORT_FIELD.asMatchPredicate());
            if (e.code() != 409 && !isPortTaken) {
                refusals.put(object.id(), e);
            }
        }
    }

    /** Lists the webhooks that the plan itself does not change. */
    private List<Webhook> listWebhooks(List<PlannedObject> writes) {
        var changed = writes.stream().map(each -> each.object().id()).collect(Collectors.toSet());
        try {
            return Webhook.listFailClosed(client).stream()
                    .filter(webhook -> !changed.contains(webhook.configuration().id()))
                    .toList();
        } catch (ApiException e) {
            // A restore does not need this permission. The plan then quotes the API server, which names the webhook.
            LOG.warn("cannot list the admission webhooks", e);
            return List.of();
        }
    }

    private PlannedObject addObstacles(PlannedObject write, List<PlannedObject> writes, List<Webhook> webhooks) {
        var refusal = refusals.get(write.object().id());
        if (refusal == null) {
            return noteWaitingWebhooks(write, webhooks);
        }
        for (var webhook : webhooks) {
            if (webhook.isUnreachableIn(refusal)) {
                var obstacle = webhook + " must admit this object, but is unreachable";
                return webhook.mayNeed(write.object()) && !canOtherWriteHelp(write, writes, webhook)
                        ? write.block(obstacle + ". To restore the object, " + webhook.describeWayOut())
                        : write.withCaveat(obstacle + ". If it stays unreachable, " + webhook.describeWayOut());
            }
        }
        var obstacle = "the API server refused a dry run: " + refusal.describe();
        // A policy can depend on any other object, such as a label of the namespace that the plan sets back.
        boolean followsOtherWrite = writes.getFirst().stage().compareTo(write.stage()) < 0;
        if (refusal.isTemporary() || followsOtherWrite) {
            return write.withCaveat(obstacle + ". The write is still tried in its turn");
        }
        // The objects of a stage are written concurrently, so this write could not rely on any other.
        return write.block(
                refusals.size() < writes.size()
                        ? obstacle
                                + ". If the object needs another object of this plan, run this command again afterwards"
                        : obstacle);
    }

    /** Returns whether the API server accepts a write that may bring the webhook's server back. */
    private boolean canOtherWriteHelp(PlannedObject refused, List<PlannedObject> writes, Webhook webhook) {
        return !isNewContainer(refused)
                && writes.stream()
                        .map(PlannedObject::object)
                        .anyMatch(other -> webhook.mayNeed(other) && !refusals.containsKey(other.id()));
    }

    /** No dry run shows whether a webhook blocks the pods of its own server, or the objects of a missing namespace. */
    private static PlannedObject noteWaitingWebhooks(PlannedObject write, List<Webhook> webhooks) {
        var result = write;
        for (var webhook : webhooks) {
            if (write.action() == Action.CREATE && webhook.isServedBy(write.object())) {
                result = result.withNote(
                        webhook + " refuses requests until this Service responds. If it blocks its own server, "
                                + webhook.describeWayOut());
            }
        }
        return result;
    }
}
