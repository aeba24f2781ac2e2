package dev.runbook.etcd.cluster.probes;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.client.MemberConnector;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Checks an etcd member's metrics against thresholds. {@code page} holds the connection settings of the member's
 * separate metrics listener, if it has one.
 */
@StoredName("probe.metric-threshold")
public record MetricThresholdProbe(
        EtcdConnectionConfig access, Optional<EtcdConnectionConfig> page, List<MetricThreshold> limits)
        implements MemberProbe {
    /**
     * A limit on a member's metrics.
     *
     * @param condition a Jinja expression over the metric names defined in {@code etcd.metrics}
     * @param warn whether exceeding the limit is only a warning
     */
    public record MetricThreshold(String condition, boolean warn) {
        String describe() {
            return condition + (warn ? " (warning only)" : "");
        }
    }

    public MetricThresholdProbe {
        limits = List.copyOf(limits);
    }

    @Override
    public String describe() {
        return "the metrics of the member at " + access.url()
                + page.map(other -> " (read from " + other.url() + ")").orElse("") + " are within these limits: "
                + limits.stream().map(MetricThreshold::describe).collect(Collectors.joining(", "));
    }

    @Override
    public String describeProgress() {
        return "reading the metrics of the member at " + access.url();
    }

    @Override
    public ProbeResult check(MemberConnector connector) throws NodeUnreachableException, MemberUnreachableException {
        return new MetricThresholdCheck(connector).checkThresholds(this);
    }
}
