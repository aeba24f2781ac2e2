package dev.runbook.cli.doctor;

import dev.runbook.cli.snapshot.DisplayFormatter;
import dev.runbook.engine.formats.text.ByteSizeFormatter;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.etcd.cluster.facts.CertificateFile;
import dev.runbook.etcd.cluster.health.HealthIndicator;
import dev.runbook.etcd.cluster.health.MemberHealth;
import dev.runbook.etcd.doctor.diagnosis.Cause;
import dev.runbook.etcd.doctor.diagnosis.Diagnosis;
import dev.runbook.etcd.doctor.diagnosis.Diagnosis.Note;
import dev.runbook.etcd.doctor.diagnosis.HostSummary;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** Formats a diagnosis as text. Each command is on a line of its own, so that it can be copied. */
record DiagnosisFormatter(OutputStyle style) {
    private static final String ABSENT = "-";

    List<String> render(Diagnosis diagnosis) {
        var lines = new ArrayList<String>();
        lines.add(
                switch (diagnosis.status()) {
                    case HEALTHY -> style.green(diagnosis.verdict());
                    case AT_RISK, DEGRADED, UNKNOWN -> style.yellow(diagnosis.verdict());
                    case OUTAGE -> style.red(diagnosis.verdict());
                });
        lines.add("");
        lines.addAll(renderHosts(diagnosis.hosts()));
        for (int index = 0; index < diagnosis.causes().size(); index++) {
            lines.add("");
            lines.addAll(renderCause(index + 1, diagnosis.causes().get(index)));
        }
        var notes = diagnosis.observations().stream()
                .filter(note -> note.kind() != Note.Kind.BACKGROUND
                        || !diagnosis.causes().isEmpty())
                .toList();
        if (!notes.isEmpty()) {
            lines.add("");
            notes.forEach(
                    note -> lines.add((note.kind() == Note.Kind.RECOVERY ? "Recovery: " : "Note: ") + note.text()));
        }
        return lines;
    }

    static List<String> renderHosts(List<HostSummary> hosts) {
        var rows = new ArrayList<List<String>>();
        rows.add(List.of(
                "HOST", "SSH", "RUNTIME", "KUBELET", "ETCD", "API SERVER", "VERSION", "ROLE", "DATABASE", "DISK FREE"));
        for (var host : hosts) {
            rows.add(Stream.of(
                            Optional.of(host.host()),
                            Optional.of(host.ssh()),
                            host.runtime(),
                            host.kubelet(),
                            host.etcd(),
                            host.apiServer(),
                            host.version(),
                            host.role(),
                            host.databaseBytes().map(ByteSizeFormatter::format),
                            host.freeBytes().map(ByteSizeFormatter::format))
                    .map(cell -> cell.orElse(ABSENT))
                    .toList());
        }
        return DisplayFormatter.alignColumns(rows);
    }

    private List<String> renderCause(int number, Cause cause) {
        var lines = new ArrayList<String>();
        lines.add(style.bold((cause.isError() ? "Cause " : "Warning ") + number + ": " + cause.formatTitle()));
        cause.evidence().forEach(line -> lines.add("  " + line));
        var label = "Next: ";
        for (var step : cause.steps()) {
            lines.add("  " + label + step.description());
            step.commands().forEach(command -> lines.add("    " + style.cyan(command)));
            if (!step.cost().isEmpty()) {
                lines.add("  Cost: " + step.cost());
            }
            label = "Otherwise: ";
        }
        return lines;
    }

    List<String> renderMeasurements(List<MemberHealth> members) {
        if (members.isEmpty()) {
            return List.of();
        }
        var rows = new ArrayList<List<String>>();
        rows.add(List.of());
        rows.add(buildRow(members, "", MemberHealth::host));
        for (var indicator : HealthIndicator.values()) {
            rows.add(buildRow(
                    members,
                    indicator.label(),
                    member -> member.indicatorValue(indicator)
                            .map(indicator::format)
                            .orElse(ABSENT)));
        }
        rows.add(buildRow(members, "leader changes", member -> Long.toString(member.leaderChanges())));
        return DisplayFormatter.alignColumns(rows);
    }

    private static List<String> buildRow(
            List<MemberHealth> members, String label, Function<MemberHealth, String> cell) {
        return Stream.concat(Stream.of(label), members.stream().map(cell)).toList();
    }

    /** Renders one row for the certificates that have the same path, issuer and expiry date on several hosts. */
    List<String> renderCertificates(List<CertificateFile> certificates, Instant now) {
        var hosts = new LinkedHashMap<List<String>, Set<String>>();
        for (var file : certificates) {
            var row = List.of(
                    LocalDate.ofInstant(file.notAfter(), ZoneOffset.UTC).toString(),
                    file.notAfter().isBefore(now)
                            ? "expired"
                            : Duration.between(now, file.notAfter()).toDays() + " d",
                    file.path(),
                    file.authority() ? "(CA certificate)" : file.issuer());
            hosts.computeIfAbsent(row, _ -> new TreeSet<>()).add(file.host());
        }
        var rows = new ArrayList<List<String>>(
                List.of(List.of(), List.of("EXPIRES", "LEFT", "FILE", "SIGNED BY", "HOSTS")));
        hosts.forEach((row, names) -> rows.add(
                Stream.concat(row.stream(), Stream.of(String.join(", ", names))).toList()));
        return DisplayFormatter.alignColumns(rows);
    }
}
