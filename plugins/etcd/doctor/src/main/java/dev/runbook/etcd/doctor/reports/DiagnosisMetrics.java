package dev.runbook.etcd.doctor.reports;

import dev.runbook.etcd.doctor.diagnosis.Cause;
import dev.runbook.etcd.doctor.diagnosis.Diagnosis;
import dev.runbook.etcd.doctor.evidence.Evidence;
import dev.runbook.etcd.history.metrics.BackupMetrics;
import java.util.Map;
import java.util.TreeMap;

/** Renders a diagnosis and the expiry dates of the certificates in the Prometheus text format. */
public final class DiagnosisMetrics {
    private DiagnosisMetrics() {}

    public static String render(Evidence evidence, Diagnosis diagnosis) {
        var causes = new TreeMap<String, Long>();
        causes.put(
                "{severity=\"error\"}",
                diagnosis.causes().stream().filter(Cause::isError).count());
        causes.put(
                "{severity=\"warning\"}",
                diagnosis.causes().stream().filter(cause -> !cause.isError()).count());
        // If a file contains the same CA twice, the later expiry date replaces the earlier one.
        var expiries = new TreeMap<String, Long>();
        evidence.listCertificates()
                .forEach(file -> expiries.put(
                        "{host=\"%s\",path=\"%s\",subject=\"%s\",authority=\"%s\"}"
                                .formatted(
                                        BackupMetrics.escapeLabelValue(file.host()),
                                        BackupMetrics.escapeLabelValue(file.path()),
                                        BackupMetrics.escapeLabelValue(file.subject()),
                                        file.authority()),
                        file.notAfter().getEpochSecond()));
        return renderGauge("runbook_doctor_causes", "Number of root causes that were found.", causes)
                + renderGauge(
                        "runbook_certificate_expiry_timestamp_seconds",
                        "Certificate expiry time as a Unix timestamp.",
                        expiries);
    }

    private static String renderGauge(String name, String help, Map<String, Long> valuesByLabels) {
        var text = new StringBuilder("# HELP %1$s %2$s\n# TYPE %1$s gauge\n".formatted(name, help));
        valuesByLabels.forEach((labels, value) ->
                text.append(name).append(labels).append(' ').append(value).append('\n'));
        return text.toString();
    }
}
