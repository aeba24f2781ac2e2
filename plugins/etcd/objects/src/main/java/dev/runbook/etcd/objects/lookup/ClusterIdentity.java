package dev.runbook.etcd.objects.lookup;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.history.LogClock;
import dev.runbook.etcd.core.history.ObjectState;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.TreeSet;
import java.util.function.BinaryOperator;

/** Identifies a Kubernetes cluster. etcd's cluster ID does not, because a cluster that is installed again has the same ID. */
final class ClusterIdentity {
    private ClusterIdentity() {}

    /** Returns the UID of the namespace kube-system, or an empty string if the namespace is missing or encrypted. */
    static String read(KeyspaceView keys, LogClock clock) throws InvalidSnapshotException {
        return read(keys, clock, (_, value) -> value);
    }

    /** Like {@link #read(KeyspaceView, LogClock)}, with a function from a key and its stored value to the plain value. */
    static String read(KeyspaceView keys, LogClock clock, BinaryOperator<byte[]> decryption)
            throws InvalidSnapshotException {
        var prefixes = new ArrayList<>(new TreeSet<>(clock.prefixes()));
        prefixes.addFirst("/registry/");
        for (var prefix : prefixes) {
            var name = (prefix + "namespaces/kube-system").getBytes(StandardCharsets.ISO_8859_1);
            var namespace = keys.findKey(name);
            if (namespace.isPresent()) {
                return ObjectState.of(MemorySegment.ofArray(
                                decryption.apply(name, namespace.get().valueBytes())))
                        .uid();
            }
        }
        return "";
    }
}
