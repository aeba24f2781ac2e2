package dev.runbook.etcd.cluster.action;

import dev.runbook.api.action.PluginProbe;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.StoredName;
import dev.runbook.api.model.UrlHostFormatter;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.cluster.action.execution.ControlPlaneExecutions;
import dev.runbook.etcd.cluster.model.ApiServerAccess;
import dev.runbook.etcd.cluster.model.ApiServerStorage;
import dev.runbook.etcd.cluster.model.EtcdAlarms;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.ExpectedMemberState;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** A condition of an etcd member or a Kubernetes control plane component. */
public sealed interface ControlPlaneProbe extends PluginProbe {
    @Override
    default Evaluation evaluation() {
        return ControlPlaneExecutions.forProbe(this);
    }

    @Override
    default ProbeResult simulate(SimulatedHost host) {
        return host.model(ControlPlaneSimulation.class).check(this);
    }

    @Override
    default String describeProgress() {
        return ProgressDescriptions.describe(this);
    }

    /** A probe that is evaluated by a short shell script on the host. */
    sealed interface ShellProbe extends ControlPlaneProbe {
        @Override
        default boolean runsOnController() {
            return false;
        }
    }

    /** A probe that is evaluated over an SSH tunnel through the host. */
    sealed interface SshTunnelProbe extends ControlPlaneProbe {
        @Override
        default boolean runsOnController() {
            return true;
        }
    }

    /** Checks that the named container is running in the kubelet's container runtime. */
    @StoredName("probe.container-running")
    record ContainerRunningProbe(String name) implements ShellProbe {
        @Override
        public String describe() {
            return "container " + name + " is running";
        }
    }

    /** Checks that the named container is not running in the kubelet's container runtime. */
    @StoredName("probe.container-stopped")
    record ContainerStoppedProbe(String name) implements ShellProbe {
        @Override
        public String describe() {
            return "container " + name + " is not running";
        }

        @Override
        public boolean waitsForServiceToStop() {
            return true;
        }
    }

    /** Checks that the files and images that control plane components need in order to restart are present. */
    @StoredName("probe.startup-requirements")
    record StartupRequirementsProbe(List<StartupRequirement> requirements) implements ShellProbe {
        public StartupRequirementsProbe {
            requirements = List.copyOf(requirements);
        }

        @Override
        public String describe() {
            var components = requirements.stream()
                    .map(StartupRequirement::component)
                    .distinct()
                    .toList();
            return "all " + requirements.size() + " files and images that " + String.join(", ", components)
                    + (components.size() == 1 ? " needs" : " need") + " to restart are present";
        }
    }

    /** A check that guards the rotation of an encryption key. */
    sealed interface EncryptionProbe extends SshTunnelProbe {}

    /** Checks that no API server other than those at the given IP addresses holds a lease in etcd. */
    @StoredName("probe.no-other-api-server")
    record NoOtherApiServerProbe(ApiServerStorage storage, List<String> addresses) implements EncryptionProbe {
        public NoOtherApiServerProbe {
            addresses = List.copyOf(addresses);
        }

        @Override
        public String describe() {
            return "every API server that holds a lease in etcd takes part in this run";
        }
    }

    /**
     * Reads every value from etcd itself, and checks that an EncryptionConfiguration can decrypt it. A request to an
     * API server cannot show this, because the watch cache returns objects whose key is gone.
     *
     * @param onlyKey if present, only the key with this name may be used
     */
    @StoredName("probe.values-decryptable")
    record ValuesDecryptableProbe(ApiServerStorage storage, String configuration, Optional<String> onlyKey)
            implements EncryptionProbe {
        @Override
        public String describe() {
            return onlyKey.map(key -> "no value in etcd needs a key other than " + key)
                    .orElse(configuration + " can decrypt every value in etcd");
        }
    }

    /** Checks that a kubeconfig may list and patch every resource that an EncryptionConfiguration encrypts. */
    @StoredName("probe.rewrite-permitted")
    record RewritePermittedProbe(ApiServerAccess api, String configuration) implements EncryptionProbe {
        @Override
        public String describe() {
            return api.kubeconfig() + " may list and patch every encrypted resource";
        }
    }

    /** Checks that an etcd binary runs on this host and reports the expected version, such as {@code 3.5.30}. */
    @StoredName("probe.binary-version")
    record BinaryVersionProbe(String path, String version) implements ShellProbe {
        @Override
        public String describe() {
            return path + " runs on this host and reports version " + version;
        }
    }

    /**
     * Checks that the Raft snapshot and WAL entries that a member reads at startup were written by etcd 3.6, as an
     * upgrade to etcd 3.7 requires.
     */
    @StoredName("probe.raft-snapshot-version")
    record RaftSnapshotVersionProbe(String snapshots, String log) implements ShellProbe {
        @Override
        public String describe() {
            return "the member is ready for etcd 3.7";
        }
    }

    /** Checks that the latest Raft snapshot has no v2 keys, users or roles, which prevent etcd 3.6 from starting. */
    @StoredName("probe.v2-store-empty")
    record V2StoreEmptyProbe(String snapshots) implements ShellProbe {
        @Override
        public String describe() {
            return "the member's Raft snapshot contains no v2 data";
        }
    }

    /** Checks that the WAL has no v2 requests after the latest Raft snapshot, because etcd 3.6 cannot replay them. */
    @StoredName("probe.wal-v2-request")
    record WalV2RequestProbe(String log) implements ShellProbe {
        @Override
        public String describe() {
            return "the member's WAL contains no v2 requests to replay";
        }
    }

    /** Checks that a member responds and has the expected identity and state. */
    @StoredName("probe.member-state")
    record MemberStateProbe(EtcdConnectionConfig access, ExpectedMemberState expected) implements SshTunnelProbe {
        @Override
        public String describe() {
            return "the member at " + access.url() + " " + expected.describe();
        }
    }

    /**
     * Checks that no alarm is raised and that the member accepts a write. The write changes no key, revision or HashKV.
     *
     * @param accepted the alarms that existed before the run, in the form that {@link EtcdAlarms#findUnexpected}
     *     accepts. While one of them is raised, the probe succeeds with a warning that explains how to clear the alarm.
     */
    @StoredName("probe.member-writable")
    record MemberWritableProbe(EtcdConnectionConfig access, List<String> accepted) implements SshTunnelProbe {
        public MemberWritableProbe {
            accepted = List.copyOf(accepted);
        }

        @Override
        public String describe() {
            return "the member at " + access.url() + " has no alarms and accepts writes"
                    + (accepted.isEmpty() ? "" : ", unless " + String.join(" or ", accepted) + " is still active");
        }

        /**
         * Returns true, because this probe can explain why an API server did not become ready: an etcd alarm that
         * blocks writes also prevents readiness.
         */
        @Override
        public boolean isUsefulForFailureDiagnosis() {
            return true;
        }
    }

    /**
     * Checks that a member runs the expected etcd version.
     *
     * @param cluster the expected cluster version, such as 3.6, if it is to be checked. The cluster version changes
     *     once every member runs the new version.
     */
    @StoredName("probe.member-version")
    record MemberVersionProbe(EtcdConnectionConfig access, String version, Optional<String> cluster)
            implements SshTunnelProbe {
        @Override
        public String describe() {
            return "the member at " + access.url() + " runs etcd " + version
                    + cluster.map(known -> " with cluster version " + known).orElse("");
        }
    }

    /**
     * Checks that a member can be rolled back to its previous etcd version. The other members must have quorum without
     * it, and the cluster version must still be the previous one. Rollback is unsafe as soon as the last member is
     * upgraded, because etcd raises the cluster version a few seconds later.
     *
     * @param others the other members, or an empty list in a single-member cluster
     * @param version the previous minor version, such as 3.5
     */
    @StoredName("probe.member-rollback-safety")
    record MemberRollbackSafetyProbe(EtcdConnectionConfig member, List<EtcdConnectionConfig> others, String version)
            implements SshTunnelProbe {
        public MemberRollbackSafetyProbe {
            others = List.copyOf(others);
        }

        @Override
        public String describe() {
            return "the member can be rolled back to etcd " + version + " and the other members are healthy";
        }

        @Override
        public boolean isRollbackPrecondition() {
            return true;
        }
    }

    /**
     * Checks that stopping a member will not cause a loss of quorum. The check passes if enough other members have a
     * leader, or if the member is already unhealthy.
     *
     * @param others the other voting members
     * @param required the number of other members that must have a leader
     */
    @StoredName("probe.quorum-safety")
    record QuorumSafetyProbe(EtcdConnectionConfig member, List<EtcdConnectionConfig> others, int required)
            implements SshTunnelProbe {
        public QuorumSafetyProbe {
            others = List.copyOf(others);
        }

        @Override
        public String describe() {
            return required == 0
                    ? "the member can be stopped (no other member has to be healthy first)"
                    : "at least " + required + " of the other members " + (required == 1 ? "is" : "are") + " healthy";
        }

        @Override
        public boolean isRollbackPrecondition() {
            return true;
        }
    }

    /**
     * Checks that the Kubernetes API stays available when an API server is stopped. The check passes if another API
     * server is ready, or if the API server to be stopped is not ready anyway.
     *
     * @param others the other API servers, or an empty list if no other API server has to be ready
     */
    @StoredName("probe.api-server-redundancy")
    record ApiServerRedundancyProbe(HttpsHealthProbe server, List<HttpsHealthProbe> others) implements SshTunnelProbe {
        public ApiServerRedundancyProbe {
            others = List.copyOf(others);
        }

        @Override
        public String describe() {
            return others.isEmpty()
                    ? "the API server can be stopped (there is no other API server to wait for)"
                    : "another API server is ready";
        }

        @Override
        public boolean isRollbackPrecondition() {
            return true;
        }
    }

    /**
     * Checks that all etcd members report the same cluster ID, leader and HashKV at a common revision. This probe is
     * used when the plan cannot predict these values. All members are queried from the same host.
     */
    @StoredName("probe.member-consistency")
    record MemberConsistencyProbe(List<EtcdConnectionConfig> members) implements SshTunnelProbe {
        public MemberConsistencyProbe {
            members = List.copyOf(members);
        }

        @Override
        public String describe() {
            return CountFormatter.format(members.size(), "member agrees", "members agree")
                    + " on the cluster ID, leader and KV hash";
        }
    }

    /** Returns a probe that checks that the members agree with each other. Large databases are not hashed. */
    static Probe createConsistencyProbe(List<EtcdConnectionConfig> members, long databaseBytes) {
        return databaseBytes > BestEffortConsistencyProbe.MAX_HASHED_BYTES
                ? new BestEffortConsistencyProbe(members, Optional.empty())
                : new MemberConsistencyProbe(members);
    }

    /**
     * Compares etcd members on a best-effort basis, after a backup or after each member has been verified. A member
     * that does not respond in time is reported but does not fail the probe. Any difference between members fails the
     * probe.
     *
     * @param hashes true to compare the KV hashes too. A member applies no writes while it computes its hash.
     */
    @StoredName("probe.best-effort-consistency")
    record BestEffortConsistencyProbe(List<EtcdConnectionConfig> members, Optional<Boolean> hashes)
            implements SshTunnelProbe {
        /**
         * The largest database size in bytes that is hashed even if no data is copied. A member reads that much in
         * 0.1 s from memory and in 1 s from a slow disk.
         */
        public static final int MAX_HASHED_BYTES = 100_000_000;

        public BestEffortConsistencyProbe {
            members = List.copyOf(members);
        }

        @Override
        public String describe() {
            return CountFormatter.format(members.size(), "member agrees", "members agree")
                    + (comparesHashes() ? " on the cluster ID, leader and KV hash" : " on the cluster ID and leader")
                    + " (unresponsive members are skipped)";
        }

        public boolean comparesHashes() {
            return hashes.orElse(false);
        }
    }

    /**
     * Checks that an API server accepts authenticated requests by listing Nodes, which requires a read from etcd. The
     * request succeeds a few seconds before /readyz returns 200. If the client certificate lacks permission to list
     * Nodes, the probe waits for /readyz instead and reports a warning.
     */
    @StoredName("probe.authenticated-api-request")
    record AuthenticatedApiRequestProbe(HttpsHealthProbe ready, EtcdConnectionConfig.ClientCertificate identity)
            implements SshTunnelProbe {
        /** Returns the request that lists Nodes, which is sent with the client certificate. */
        public HttpsHealthProbe buildRequest() {
            return new HttpsHealthProbe(ready.host(), ready.port(), "/api/v1/nodes?limit=1", ready.caFile());
        }

        @Override
        public String describe() {
            return "https://" + UrlHostFormatter.formatHostForUrl(ready.host()) + ":" + ready.port()
                    + " accepts authenticated requests";
        }
    }

    /**
     * Checks that the member responds to the peer protocol. A starting member opens its peer port before the initial
     * corruption check but responds only after the check.
     */
    @StoredName("probe.peer-port-open")
    record PeerPortOpenProbe(String host, int port, boolean tls) implements SshTunnelProbe {
        @Override
        public String describe() {
            return "the member at " + (tls ? "https://" : "http://") + UrlHostFormatter.formatHostForUrl(host) + ":"
                    + port + " responds to peer requests";
        }
    }

    /** Checks that the member has stopped by testing that nothing listens on its peer port, which etcd closes last. */
    @StoredName("probe.peer-port-closed")
    record PeerPortClosedProbe(String host, int port) implements SshTunnelProbe {
        @Override
        public String describe() {
            return "the member at " + UrlHostFormatter.formatHostForUrl(host) + ":" + port + " has stopped";
        }
    }

    @StoredName("probe.key-existence")
    record KeyExistenceProbe(EtcdConnectionConfig access, String key, boolean present) implements SshTunnelProbe {
        @Override
        public String describe() {
            return key + (present ? " is present" : " is absent") + " at " + access.url();
        }
    }

    /**
     * Checks the number of keys in an etcd member's in-memory index at a revision. This check complements HashKV, which
     * reads only the database file.
     */
    @StoredName("probe.key-count")
    record KeyCountProbe(EtcdConnectionConfig access, long revision, long keys) implements SshTunnelProbe {
        @Override
        public String describe() {
            return "the member at " + access.url() + " has " + CountFormatter.format(keys, "key") + " at revision "
                    + revision;
        }
    }

    /**
     * Checks that the kubelets, Kubernetes controllers and API servers have renewed their leases since a given etcd
     * revision.
     *
     * @param since the first revision of the restored data, or a revision that precedes the start of the API servers
     * @param leaders the controllers that must hold a leader lease, or empty for none. Other controllers are checked
     *     only if their lease exists.
     * @param prefix the API servers' {@code --etcd-prefix} with a final slash, or empty for the default
     */
    @StoredName("probe.lease-renewal")
    record LeaseRenewalProbe(
            EtcdConnectionConfig access, long since, Optional<List<String>> leaders, Optional<String> prefix)
            implements SshTunnelProbe {

        @Override
        public String describe() {
            return "kubelets, controllers and API servers have renewed their leases since revision " + since;
        }

        @Override
        public boolean isAdvisory() {
            return true;
        }
    }

    /**
     * Checks that kubelets have renewed their node leases after both the given etcd revision and the start of the last
     * API server.
     *
     * @param nodes the names of the Kubernetes nodes that must have renewed their leases. If the list is empty, all
     *     nodes are checked, and the result is reported but cannot fail the step.
     * @param prefix the API servers' {@code --etcd-prefix} with a final slash, or empty for the default
     */
    @StoredName("probe.kubelet-heartbeat")
    record KubeletHeartbeatProbe(EtcdConnectionConfig access, long since, List<String> nodes, Optional<String> prefix)
            implements SshTunnelProbe {
        public KubeletHeartbeatProbe {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String describe() {
            return "the kubelets on " + (nodes.isEmpty() ? "all nodes" : String.join(", ", nodes))
                    + " can reach the API server";
        }

        @Override
        public boolean isAdvisory() {
            return nodes.isEmpty();
        }
    }

    /**
     * Checks an etcd member's metrics against thresholds. {@code page} holds the connection settings of the member's
     * separate metrics listener, if it has one.
     */
    @StoredName("probe.metric-threshold")
    record MetricThresholdProbe(
            EtcdConnectionConfig access, Optional<EtcdConnectionConfig> page, List<MetricThreshold> limits)
            implements SshTunnelProbe {
        public MetricThresholdProbe {
            limits = List.copyOf(limits);
        }

        @Override
        public String describe() {
            return "the metrics of the member at " + access.url()
                    + page.map(other -> " (read from " + other.url() + ")").orElse("") + " are within these limits: "
                    + limits.stream().map(MetricThreshold::describe).collect(Collectors.joining(", "));
        }
    }

    /**
     * A limit on a member's metrics.
     *
     * @param condition a Jinja expression over the metric names defined in {@code etcd.metrics}
     * @param warn whether exceeding the limit is only a warning
     */
    record MetricThreshold(String condition, boolean warn) {
        String describe() {
            return condition + (warn ? " (warning only)" : "");
        }
    }
}
