package dev.runbook.etcd.operations.restore;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.snapshot.SnapshotValueReader;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.client.KeyEntry;
import dev.runbook.etcd.core.objects.UnstructuredObject;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.store.MvccKeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * The persistent volumes of a snapshot, and the pods that keep running on them. The restore terminates every other pod,
 * while the restored pods and controllers start on the same volumes without waiting.
 *
 * @param prefix the value of {@code --etcd-prefix}, with a leading and a final slash
 * @param isRead false if the snapshot was not downloaded, so that only its revision is known
 * @param volumes the name of the volume by {@code namespace/claim}. A name is empty if the claim is unbound or unreadable.
 * @param writers the identity by {@code namespace/name} of each scheduled pod that may write to a claim
 */
public record RestoredVolumes(
        String prefix, long revision, boolean isRead, Map<String, String> volumes, Map<String, String> writers) {
    private static final String CLAIMS = "persistentvolumeclaims/";
    private static final String PODS = "pods/";

    /** The number of values that are read and held at once. */
    private static final int VALUES_PER_READ = 200;

    static RestoredVolumes ofUnreadSnapshot(String prefix, long revision) {
        return new RestoredVolumes(prefix, revision, false, Map.of(), Map.of());
    }

    static RestoredVolumes read(KeyspaceView snapshot, SnapshotValueReader values, String prefix)
            throws InvalidSnapshotException {
        var volumes = new TreeMap<String, String>();
        visit(
                snapshot,
                values,
                directory -> directory.startsWith(prefix + CLAIMS),
                (key, value) -> volumes.put(
                        key.keyAsString().substring((prefix + CLAIMS).length()), findVolume(decode(value))));
        var directories = listPodDirectories(prefix, volumes.keySet());
        var pods = new TreeMap<String, String>();
        visit(snapshot, values, directories::contains, (key, value) -> {
            var pod = new StoredPod(key.keyAsString(), key.createRevision(), decode(value));
            if (pod.mayBeRunning()
                    && (pod.fields().isEmpty() || !pod.listWritableClaims().isEmpty())) {
                pods.put(pod.qualifiedName(), pod.identify());
            }
        });
        return new RestoredVolumes(prefix, snapshot.revision(), true, volumes, pods);
    }

    private static void visit(
            KeyspaceView snapshot,
            SnapshotValueReader values,
            Predicate<String> directories,
            BiConsumer<MvccKeyValue, byte[]> visitor)
            throws InvalidSnapshotException {
        var keys = new ArrayList<MvccKeyValue>();
        snapshot.forEachKeyIn(directories, keys::add);
        for (var batch : Lists.partition(keys, VALUES_PER_READ)) {
            var read = values.read(batch);
            for (int index = 0; index < batch.size(); index++) {
                visitor.accept(batch.get(index), read.get(index));
            }
        }
    }

    /** Returns a sentence for the case that the current pods are unknown. */
    String describeWriters() {
        return "A pod with a persistent volume can run twice if it was replaced after the snapshot"
                + (writers.isEmpty() ? "" : ": " + String.join(", ", new TreeSet<>(writers.keySet())));
    }

    boolean hasNoClaims() {
        return isRead && volumes.isEmpty();
    }

    /**
     * Returns the pods that the restore terminates while they write to one of these volumes, if that volume is meant for
     * one writer. A pod or a claim that cannot be decoded counts as such a writer or volume.
     *
     * @param hasLeader whether the member can serve a list of values. Otherwise, only newer keys are read, one at a time.
     */
    List<StoredPod> findDuplicatedPods(EtcdMemberClient member, boolean hasLeader) throws MemberUnreachableException {
        var restored = Set.copyOf(volumes.values());
        var claims = new TreeSet<String>();
        visitLive(member, hasLeader, prefix + CLAIMS, 0, entry -> {
            var name = entry.key().toStringUtf8().substring((prefix + CLAIMS).length());
            var claim = decode(entry.value().toByteArray());
            var volume = findVolume(claim);
            // An unbound claim of the snapshot may bind to the volume that the claim has now.
            boolean isRestored = volume.isEmpty()
                    ? volumes.containsKey(name)
                    : restored.contains(volume) || "".equals(volumes.get(name));
            if ((isRestored || !isRead)
                    && claim.filter(RestoredVolumes::isShared).isEmpty()) {
                claims.add(name);
            }
        });
        var found = new ArrayList<StoredPod>();
        for (var directory : listPodDirectories(prefix, claims)) {
            visitLive(member, hasLeader, directory, revision, entry -> {
                var pod = new StoredPod(
                        entry.key().toStringUtf8(),
                        entry.createRevision(),
                        decode(entry.value().toByteArray()));
                boolean isKept = isRead
                        ? pod.identify().equals(writers.get(pod.qualifiedName()))
                        : entry.modRevision() <= revision;
                if (!isKept
                        && pod.mayBeRunning()
                        && (pod.fields().isEmpty()
                                || pod.listWritableClaims().stream().anyMatch(claims::contains))) {
                    found.add(pod);
                }
            });
        }
        return found;
    }

    private static void visitLive(
            EtcdMemberClient member, boolean hasLeader, String directory, long after, Consumer<KeyEntry> visitor)
            throws MemberUnreachableException {
        if (hasLeader) {
            member.visitValues(directory, visitor);
            return;
        }
        var keys = new ArrayList<KeyEntry>();
        member.visitKeys(0, directory, keys::add);
        for (var key : keys) {
            if (key.modRevision() > after) {
                member.readValue(key.key().toStringUtf8())
                        .ifPresent(value -> visitor.accept(new KeyEntry(
                                key.key(),
                                ByteString.copyFrom(value),
                                key.createRevision(),
                                key.modRevision(),
                                key.version(),
                                key.lease())));
            }
        }
    }

    private static Set<String> listPodDirectories(String prefix, Set<String> claims) {
        return claims.stream()
                .map(claim -> prefix + PODS + claim.substring(0, claim.indexOf('/') + 1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Optional<JsonNode> decode(byte[] value) {
        return UnstructuredObject.tryDecodeFields(value).map(JsonNode.class::cast);
    }

    private static String findVolume(Optional<JsonNode> claim) {
        return claim.map(fields -> fields.at("/spec/volumeName").asString("")).orElse("");
    }

    private static boolean isShared(JsonNode claim) {
        var modes = claim.at("/spec/accessModes")
                .valueStream()
                .map(mode -> mode.asString(""))
                .toList();
        return modes.contains("ReadWriteMany") || modes.equals(List.of("ReadOnlyMany"));
    }
}
