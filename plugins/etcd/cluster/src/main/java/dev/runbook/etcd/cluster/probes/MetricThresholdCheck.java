package dev.runbook.etcd.cluster.probes;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.engine.jinja.JinjaCondition;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.etcd.cluster.client.MemberConnector;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.core.metrics.EtcdMetric;
import dev.runbook.etcd.core.metrics.PrometheusMetrics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** Compares the metrics of an etcd member with configured thresholds. */
record MetricThresholdCheck(MemberConnector members) {

    private record CompiledThreshold(MetricThresholdProbe.MetricThreshold limit, JinjaCondition condition) {
        static CompiledThreshold of(MetricThresholdProbe.MetricThreshold limit) {
            return new CompiledThreshold(
                    limit, JinjaCondition.parse(limit.condition(), EtcdMetric.createSampleValues()));
        }
    }

    /**
     * Checks all metric thresholds. Passes with a warning if a warning-only threshold is exceeded, or if a required
     * metric is missing.
     */
    ProbeResult checkThresholds(MetricThresholdProbe probe)
            throws NodeUnreachableException, MemberUnreachableException {
        var limits = probe.limits().stream().map(CompiledThreshold::of).toList();
        var violations = new ArrayList<String>();
        var warnings = new ArrayList<String>();
        try {
            var values = readMetrics(probe, limits);
            for (var compiled : limits) {
                var missing = compiled.condition().variableNames().stream()
                        .filter(name -> !values.containsKey(name))
                        .toList();
                if (!missing.isEmpty()) {
                    warnings.add(describeMissingMetrics(compiled.limit(), missing));
                } else if (!isSatisfied(compiled.condition(), values)) {
                    (compiled.limit().warn() ? warnings : violations).add(describeViolation(compiled, values));
                }
            }
        } catch (MemberUnreachableException e) {
            if (!probe.limits().stream().allMatch(MetricThresholdProbe.MetricThreshold::warn)) {
                throw e;
            }
            warnings.add("the member's metric limits were not checked: " + e.getMessage());
        }
        if (violations.isEmpty()) {
            return new ProbeResult.ProbeSuccess(
                    warnings.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", warnings)));
        }
        violations.addAll(warnings);
        return new ProbeResult.ProbeFailure(String.join("; ", violations));
    }

    private Map<String, Object> readMetrics(MetricThresholdProbe probe, List<CompiledThreshold> limits)
            throws NodeUnreachableException, MemberUnreachableException {
        var values = new HashMap<String, Object>();
        try (var member = members.open(probe.page().orElse(probe.access()))) {
            var page = PrometheusMetrics.parse(member.fetchMetrics());
            for (var metric : EtcdMetric.values()) {
                metric.readFrom(page).ifPresent(value -> values.put(metric.label(), value));
            }
        }
        // Listing etcd alarms requires quorum, so query them only if a metric threshold refers to them.
        if (limits.stream()
                .anyMatch(compiled -> compiled.condition().variableNames().contains(EtcdMetric.ALARMS.label()))) {
            try (var member = members.open(probe.access())) {
                values.put(EtcdMetric.ALARMS.label(), (long) member.listAlarms().size());
            }
        }
        return values;
    }

    private static boolean isSatisfied(JinjaCondition condition, Map<String, Object> values) {
        try {
            return condition.evaluate(values);
        } catch (JinjaException undefined) {
            // An evaluation error, such as division by a zero counter, counts as a violation of the metric threshold.
            return false;
        }
    }

    private static String describeViolation(CompiledThreshold compiled, Map<String, Object> values) {
        var names = compiled.condition().variableNames();
        return "condition `" + compiled.limit().condition() + "` is not met: "
                + names.stream()
                        .map(name -> name + " is "
                                + EtcdMetric.formatValueWithUnit(Objects.requireNonNull(values.get(name))))
                        .collect(Collectors.joining(", "))
                + " (" + EtcdMetric.fromLabel(names.getFirst()).remedy() + ")";
    }

    private static String describeMissingMetrics(MetricThresholdProbe.MetricThreshold limit, List<String> missing) {
        return "condition `" + limit.condition() + "` was not checked: the member does not report "
                + missing.stream()
                        .map(name -> EtcdMetric.fromLabel(name).prometheusSeriesName())
                        .collect(Collectors.joining(", "))
                + " (not provided by this etcd version, or not measured yet)";
    }
}
