package dev.runbook.etcd.doctor.reports;

import dev.runbook.etcd.cluster.health.HealthIndicator;
import dev.runbook.etcd.cluster.health.MemberHealth;
import dev.runbook.etcd.doctor.diagnosis.Cause;
import dev.runbook.etcd.doctor.diagnosis.Diagnosis;
import dev.runbook.etcd.doctor.diagnosis.HostSummary;
import dev.runbook.etcd.doctor.diagnosis.NextStep;
import dev.runbook.etcd.doctor.evidence.Evidence;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;

/** Converts a diagnosis and its evidence to lines of JSON output. */
public final class DiagnosisJsonMapper {
    private DiagnosisJsonMapper() {}

    /** Returns the lines of the certificates and the measurements, followed by the lines of the diagnosis. */
    public static List<HealthJsonOutput> toJsonLines(Evidence evidence, Diagnosis diagnosis) {
        var lines = new ArrayList<HealthJsonOutput>();
        evidence.listCertificates()
                .forEach(file -> lines.add(new HealthJsonOutput.Certificate(
                        file.host(), file.path(), file.subject(), file.issuer(), file.notAfter(), file.authority())));
        evidence.measurements().forEach(member -> lines.add(toJsonLine(member)));
        lines.addAll(toJsonLines(diagnosis));
        return lines;
    }

    /** Returns a line for each host and each cause, and the verdict last. */
    public static List<HealthJsonOutput> toJsonLines(Diagnosis diagnosis) {
        var lines = new ArrayList<HealthJsonOutput>();
        diagnosis.hosts().forEach(host -> lines.add(toJsonLine(host)));
        diagnosis.causes().forEach(cause -> lines.add(toJsonLine(cause)));
        lines.add(new HealthJsonOutput.Verdict(diagnosis.status(), diagnosis.verdict(), diagnosis.notes()));
        return lines;
    }

    private static HealthJsonOutput toJsonLine(HostSummary host) {
        return new HealthJsonOutput.HostStatus(
                host.host(),
                host.ssh(),
                host.runtime(),
                host.kubelet(),
                host.etcd(),
                host.apiServer(),
                host.version(),
                host.role(),
                host.databaseBytes().stream().mapToLong(Long::longValue).findFirst(),
                host.freeBytes().stream().mapToLong(Long::longValue).findFirst());
    }

    private static HealthJsonOutput toJsonLine(Cause cause) {
        return new HealthJsonOutput.RootCause(
                cause.kind(),
                !cause.isError(),
                cause.hosts(),
                cause.summary(),
                cause.evidence(),
                cause.steps().stream().map(DiagnosisJsonMapper::toJson).toList());
    }

    private static HealthJsonOutput.SuggestedStep toJson(NextStep step) {
        var observations = new ArrayList<HealthJsonOutput.SupportingObservation>();
        for (var premise : step.premises()) {
            premise.observations()
                    .forEach((source, detail) -> observations.add(
                            new HealthJsonOutput.SupportingObservation(premise.statement(), source, detail)));
        }
        return new HealthJsonOutput.SuggestedStep(
                step.description(), step.commands(), step.cost(), step.losesData(), observations);
    }

    private static HealthJsonOutput toJsonLine(MemberHealth member) {
        Function<HealthIndicator, OptionalLong> rounded = indicator ->
                member.indicatorValue(indicator).stream().mapToLong(Math::round).findFirst();
        return new HealthJsonOutput.MemberHealth(
                member.host(),
                member.unreachableReason(),
                member.isLeader(),
                member.leaderChanges(),
                member.databaseBytes(),
                member.freeBytes(),
                rounded.apply(HealthIndicator.FSYNC_MEDIAN),
                rounded.apply(HealthIndicator.FSYNC),
                rounded.apply(HealthIndicator.COMMIT),
                rounded.apply(HealthIndicator.ROUND_TRIP),
                rounded.apply(HealthIndicator.PEERS_LOST),
                rounded.apply(HealthIndicator.PROCESSOR_WAIT),
                rounded.apply(HealthIndicator.ALARMS),
                rounded.apply(HealthIndicator.QUOTA_USED));
    }
}
