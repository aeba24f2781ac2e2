package dev.runbook.etcd.history.shipping;

import dev.runbook.engine.transport.Node;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The cluster whose log is shipped. No method changes or locks a host. Implementations are thread-safe. */
public interface ShippedCluster {
    /** A member that can be queried through its host. */
    record Member(Node node, EtcdConnectionConfig access, String walDirectory) {}

    /**
     * The state of the reachable hosts.
     *
     * @param members the members by their name in the answer
     * @param keyChecksums the SHA-256 of each file with a CA or an encryption key, in hexadecimal
     */
    record Examination(CurrentCluster answer, Map<String, Member> members, Set<String> keyChecksums) {}

    /** Throws a {@code BackupException} if no later attempt can read the log either. */
    Examination examine() throws IOException;

    /** Returns whether a key, a cluster record or the set of reachable hosts has changed since the last call, or else since the first examination. */
    boolean hasChanged();

    /** Returns a run that is executing on the hosts. */
    Optional<String> findActiveRun();

    /** Writes a backup to the store of the log. */
    void backUp() throws IOException;

    /** Returns some committed entries from the hosts' archive, including the given one, for each history that has it. */
    List<WriteAheadLog> readArchive(ClusterId clusterId, long index);
}
