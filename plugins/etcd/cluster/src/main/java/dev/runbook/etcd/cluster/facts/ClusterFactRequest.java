package dev.runbook.etcd.cluster.facts;

import dev.runbook.api.action.Probe;
import dev.runbook.api.step.FactRequest;
import dev.runbook.etcd.cluster.model.MemberDataLocation;
import dev.runbook.etcd.core.history.RecoveryTarget;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A request for facts about the control plane that are gathered only if a step needs them. */
public sealed interface ClusterFactRequest extends FactRequest.PluginRequest {
    /** Requests facts about a copy of an etcd data directory. The copy may be on any host of the run. */
    record MemberDataRequest(String host, MemberDataLocation location) implements ClusterFactRequest {}

    /**
     * Requests the file names and manifests in a directory. A path that ends in {@code *} selects the last matching
     * directory.
     */
    record DirectoryListingRequest(String path) implements ClusterFactRequest {}

    /** Requests the result of a read-only probe on the step's host. The result is stored in {@code VersionFacts}. */
    record ProbeRequest(Probe probe) implements ClusterFactRequest {}

    /** Requests the data of each member without a leader, and its comparison with the running cluster. */
    record StoppedMembersRequest() implements ClusterFactRequest {}

    /** Requests the version of every kubelet in the cluster. */
    record KubeletVersionsRequest() implements ClusterFactRequest {}

    /**
     * Requests the certificates of all hosts, and a renewed certificate for each certificate that is due for renewal.
     * If several steps request certificate renewal, only the first step's settings are used.
     *
     * @param validity the validity period of a renewed certificate
     * @param renewalWindow certificates that expire within this period are due for renewal
     * @param keys the CA private keys on the controller, which are used in addition to the keys on the hosts
     * @param sans DNS names and IP addresses to add to the API servers' certificates
     */
    record CertificateRenewalRequest(Duration validity, Duration renewalWindow, List<Path> keys, List<String> sans)
            implements ClusterFactRequest {
        public CertificateRenewalRequest {
            keys = List.copyOf(keys);
            sans = sans.stream().distinct().toList();
        }
    }

    /**
     * Requests the files and settings for a new control plane on the step's host. Later steps are planned as if that
     * control plane already existed.
     *
     * @param backup the backup that provides the host's files, or empty to copy them from a healthy host
     * @param endpoint the host and port at which clients reach the API of the restored cluster
     * @param replaces the host that the new host replaces
     */
    record NewHostConfigRequest(
            Optional<Path> backup, Optional<String> address, Optional<String> endpoint, Optional<String> replaces)
            implements ClusterFactRequest {}

    /** Requests the log entries that lead from a snapshot, or from a backup in a store, to a point in time. */
    record ReplayRequest(Path snapshot, RecoveryTarget until) implements ClusterFactRequest {}
}
