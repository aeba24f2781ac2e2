package dev.runbook.etcd.objects.undelete;

import dev.runbook.etcd.core.objects.RestoreStage;
import dev.runbook.etcd.objects.undelete.ObjectResult.Outcome;
import dev.runbook.etcd.objects.undelete.PlannedObject.Action;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Restores deleted Kubernetes objects in dependency order, one stage at a time. The objects of a stage are written
 * concurrently. A failed object blocks only the objects that depend on it.
 */
public final class UndeleteExecutor {
    /** The minimum time to retry temporary API errors, even if the user chose not to wait for workloads. */
    private static final Duration MIN_RETRY_TIME = Duration.ofSeconds(5);

    /** How long to wait for CustomResourceDefinitions, namespaces and ResourceQuotas to take effect. */
    private static final Duration PREREQUISITE_TIMEOUT = Duration.ofSeconds(30);

    /** How long to wait for Kubernetes controllers to delete a restored object that they consider invalid. */
    private static final Duration SETTLE_TIME = Duration.ofMillis(300);

    private static final Duration FIRST_POLL_DELAY = Duration.ofMillis(100);
    private static final Duration MAX_POLL_DELAY = Duration.ofSeconds(2);

    private final UndeletePlan plan;
    private final ApiClient client;
    private final Duration timeout;
    private final Consumer<String> progress;
    private final List<ObjectWriter> writers;

    /** The writers of the Kubernetes objects whose restore has started, one writer per object. */
    private final List<ObjectWriter> started = new ArrayList<>();

    private UndeleteExecutor(UndeletePlan plan, ApiClient client, Duration timeout, Consumer<String> progress) {
        this.plan = plan;
        this.client = client;
        this.timeout = timeout;
        this.progress = progress;
        var currentUids = new ConcurrentHashMap<String, String>();
        for (var planned : plan.objects()) {
            planned.live()
                    .filter(live -> !live.isBeingDeleted())
                    .ifPresent(live -> currentUids.put(planned.object().uid(), live.uid()));
        }
        this.writers = plan.objectsToChange().stream()
                .map(planned -> new ObjectWriter(planned, client, plan.dropUnknownFields(), currentUids))
                .toList();
    }

    /**
     * Restores the planned Kubernetes objects, and returns a result for each object that is not omitted.
     *
     * @param timeout how long to wait for workloads and claims and to retry temporary failures, or zero not to wait
     * @param progress receives a message before each long wait
     */
    public static List<ObjectResult> execute(
            UndeletePlan plan, ApiClient client, Duration timeout, Consumer<String> progress)
            throws InterruptedException {
        return new UndeleteExecutor(plan, client, timeout, progress).run();
    }

    private List<ObjectResult> run() throws InterruptedException {
        for (var stage : EnumSet.range(RestoreStage.DEFINITIONS, RestoreStage.WORKLOADS)) {
            restoreObjectsInStage(stage);
        }
        var deadline = Instant.now().plus(timeout);
        if (started.size() < writers.size()) {
            skipWebhooksWithUnreadyBackend(awaitReady(List.copyOf(started), deadline));
            restoreObjectsInStage(RestoreStage.WEBHOOKS);
            skipDeletionsAfterFailure();
            restoreObjectsInStage(RestoreStage.GUARDED);
        }
        retryPendingObjectsUntil(Collections.max(List.of(deadline, Instant.now().plus(MIN_RETRY_TIME))));
        if (!writers.isEmpty()) {
            Thread.sleep(SETTLE_TIME);
        }
        awaitReady(writers, deadline);
        return collectResults(readWrittenObjects(writers));
    }

    /** An object that was not reverted may still use a created object, or may be inside a created namespace. */
    private void skipDeletionsAfterFailure() {
        if (plan.hasBlockedObjects() || started.stream().anyMatch(writer -> writer.hasFailed() || writer.isPending())) {
            writers.stream()
                    .filter(writer -> writer.planned().action() == Action.DELETE)
                    .forEach(writer -> writer.fail("not deleted, because other changes were not undone"));
        }
    }

    private void restoreObjectsInStage(RestoreStage stage) throws InterruptedException {
        var members = writers.stream()
                .filter(writer -> writer.planned().stage() == stage)
                .toList();
        started.addAll(members);
        writePendingObjects(members);
        if (members.isEmpty()
                || !EnumSet.of(RestoreStage.DEFINITIONS, RestoreStage.NAMESPACES, RestoreStage.LIMITS)
                        .contains(stage)) {
            return;
        }
        var deadline = Instant.now().plus(PREREQUISITE_TIMEOUT);
        pollUntilConditionIsMet(deadline, () -> {
            var unwritten = members.stream()
                    .filter(writer ->
                            writer.isPending() && writer.findWrittenObject().isEmpty())
                    .toList();
            writePendingObjects(unwritten);
            return unwritten.isEmpty() && findUnreadyObjects(members).isEmpty();
        });
        client.clearDiscoveryCache();
        for (var member : members) {
            if (member.hasFailed()
                    && member.findWrittenObject().isEmpty()
                    && member.planned().action() == Action.CREATE) {
                markDependentObjectsAsFailed(member.planned().object());
            }
        }
    }

    private void markDependentObjectsAsFailed(ApiObject container) {
        for (var writer : writers) {
            if (container.contains(writer.planned().object())) {
                writer.fail(container + " was not restored");
            }
        }
    }

    /**
     * Does not restore an admission webhook whose backend is not ready, because the webhook could block API requests in
     * the whole cluster.
     */
    private void skipWebhooksWithUnreadyBackend(List<ObjectWriter> unready) {
        for (var writer : writers) {
            for (var service : writer.planned().object().findBackingServices()) {
                unready.stream()
                        .map(other -> other.planned().object())
                        .filter(workload -> workload.stage() == RestoreStage.WORKLOADS
                                && service.namespace().equals(workload.namespace()))
                        .findFirst()
                        .ifPresent(workload -> writer.fail(
                                "this object would make the API server send webhook or API requests to Service "
                                        + service.namespace() + "/" + service.name() + ", but " + workload
                                        + " is not ready; run the command again when the workload is ready"));
            }
        }
    }

    private void writePendingObjects(List<ObjectWriter> candidates) throws InterruptedException {
        var awaitedUids = writers.stream()
                .filter(writer -> writer.isPending()
                        && writer.planned().action() == Action.CREATE
                        && writer.findWrittenObject().isEmpty())
                .map(writer -> writer.planned().object().uid())
                .collect(Collectors.toSet());
        ApiClient.runConcurrently(
                candidates.stream().filter(ObjectWriter::isPending).toList(),
                writer -> writer.attemptRestore(awaitedUids));
    }

    /**
     * Retries restoring the pending objects of all started stages, in order. Returns true if no object is still
     * pending.
     */
    private boolean retryPendingObjectsOnce() throws InterruptedException {
        var pending = started.stream()
                .filter(ObjectWriter::isPending)
                .collect(Collectors.groupingBy(writer -> writer.planned().stage(), TreeMap::new, Collectors.toList()));
        if (!pending.isEmpty()) {
            client.clearDiscoveryCache();
        }
        for (var stage : pending.values()) {
            writePendingObjects(stage);
        }
        return started.stream().noneMatch(ObjectWriter::isPending);
    }

    private void retryPendingObjectsUntil(Instant deadline) throws InterruptedException {
        if (retryPendingObjectsOnce()) {
            return;
        }
        progress.accept("Retrying the objects that failed with a temporary error: "
                + writers.stream().filter(ObjectWriter::isPending).count());
        if (!pollUntilConditionIsMet(deadline, this::retryPendingObjectsOnce)) {
            writers.stream()
                    .filter(writer ->
                            writer.isPending() && writer.findWrittenObject().isEmpty())
                    .forEach(ObjectWriter::giveUp);
            // Finish restoring the Kubernetes objects whose owner could not be restored. Their reference to that owner
            // is omitted.
            writePendingObjects(writers);
            writers.stream().filter(ObjectWriter::isPending).forEach(ObjectWriter::giveUp);
        }
    }

    /** Waits until the restored Kubernetes objects are ready, and returns those that are not ready by the deadline. */
    private List<ObjectWriter> awaitReady(List<ObjectWriter> candidates, Instant deadline) throws InterruptedException {
        var unready = new ArrayList<>(candidates);
        if (timeout.isZero()) {
            return List.of();
        }
        unready.removeIf(
                writer -> !ReadinessChecker.hasReadinessStatus(writer.planned().object()));
        if (!unready.isEmpty() && Instant.now().isBefore(deadline)) {
            progress.accept("Waiting up to "
                    + Duration.between(Instant.now(), deadline).plusMillis(500).toSeconds()
                    + " s for the objects to become ready");
        }
        pollUntilConditionIsMet(deadline, () -> {
            // Retry the pending objects first, because a workload may depend on an object whose creation failed with a
            // temporary error.
            retryPendingObjectsOnce();
            unready.retainAll(new HashSet<>(findUnreadyObjects(unready)));
            return unready.isEmpty();
        });
        return List.copyOf(unready);
    }

    private List<ObjectWriter> findUnreadyObjects(List<ObjectWriter> candidates) throws InterruptedException {
        var reporting = candidates.stream()
                .filter(writer ->
                        ReadinessChecker.hasReadinessStatus(writer.planned().object()))
                .toList();
        var live = readWrittenObjects(reporting);
        return reporting.stream()
                .filter(writer -> writer.findWrittenObject()
                        .map(object -> live.findFailure(object).isPresent()
                                || live.find(object)
                                        .flatMap(ReadinessChecker::findNotReadyReason)
                                        .isPresent())
                        .orElse(writer.isPending()))
                .toList();
    }

    private ApiClient.LiveObjects readWrittenObjects(List<ObjectWriter> candidates) throws InterruptedException {
        return client.getAll(candidates.stream()
                .flatMap(writer -> writer.findWrittenObject().stream())
                .toList());
    }

    private List<ObjectResult> collectResults(ApiClient.LiveObjects live) {
        var results = new ArrayList<ObjectResult>();
        writers.forEach(writer -> results.add(writer.toResult(live, !timeout.isZero())));
        for (var planned : plan.objects()) {
            if (!planned.action().changesCluster() && planned.action() != Action.OMIT) {
                results.add(new ObjectResult(
                        planned.object().toString(),
                        planned.action() == Action.BLOCKED ? Outcome.FAILED : Outcome.SKIPPED,
                        Stream.concat(Stream.of(planned.reason()), planned.notes().stream())
                                .collect(Collectors.joining("; "))));
            }
        }
        plan.unreadable()
                .forEach(object -> results.add(new ObjectResult(object, Outcome.SKIPPED, "cannot be decoded")));
        results.sort(Comparator.comparing(ObjectResult::outcome));
        return results;
    }

    @FunctionalInterface
    private interface PollCondition {
        boolean isMet() throws InterruptedException;
    }

    /**
     * Polls a condition with exponential backoff until a deadline, at least once. Returns whether the condition was
     * met.
     */
    private static boolean pollUntilConditionIsMet(Instant deadline, PollCondition condition)
            throws InterruptedException {
        var delay = FIRST_POLL_DELAY;
        while (!condition.isMet()) {
            if (Instant.now().isAfter(deadline)) {
                return false;
            }
            Thread.sleep(delay);
            delay = Collections.min(List.of(delay.multipliedBy(2), MAX_POLL_DELAY));
        }
        return true;
    }
}
