package dev.runbook.etcd.cluster.probes;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberConnector;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.core.metrics.PrometheusMetrics;
import java.util.Optional;

/**
 * Checks that a member runs the expected etcd version.
 *
 * @param cluster the expected cluster version, such as 3.6, if it is to be checked. The cluster version changes
 *     once every member runs the new version.
 */
@StoredName("probe.member-version")
public record MemberVersionProbe(EtcdConnectionConfig access, String version, Optional<String> cluster)
        implements MemberProbe {
    @Override
    public String describe() {
        return "the member at " + access.url() + " runs etcd " + version
                + cluster.map(known -> " with cluster version " + known).orElse("");
    }

    @Override
    public String describeProgress() {
        return "waiting for the member at " + access.url() + " to run etcd " + version;
    }

    @Override
    public ProbeResult check(MemberConnector connector) throws NodeUnreachableException, MemberUnreachableException {
        try (var member = connector.open(access)) {
            var running = member.readStatus().version();
            if (!running.equals(version)) {
                return new ProbeResult.ProbeFailure("the member runs etcd " + running);
            }
            if (cluster.isEmpty()) {
                return new ProbeResult.ProbeSuccess();
            }
            var reported = readClusterVersion(member);
            return reported.equals(cluster)
                    ? new ProbeResult.ProbeSuccess()
                    : new ProbeResult.ProbeFailure("the cluster version is " + reported.orElse("unknown"));
        }
    }

    static Optional<String> readClusterVersion(EtcdMemberClient member) throws MemberUnreachableException {
        return PrometheusMetrics.parse(member.fetchMetrics()).findInfoLabel("etcd_cluster_version", "cluster_version");
    }
}
