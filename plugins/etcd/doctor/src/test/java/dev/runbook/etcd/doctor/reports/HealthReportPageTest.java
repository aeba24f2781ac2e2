package dev.runbook.etcd.doctor.reports;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Severity;
import dev.runbook.etcd.cluster.health.MemberHealth;
import dev.runbook.etcd.doctor.diagnosis.Cause;
import dev.runbook.etcd.doctor.diagnosis.CauseKind;
import dev.runbook.etcd.doctor.diagnosis.Diagnosis;
import dev.runbook.etcd.doctor.diagnosis.NextStep;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that output from hosts is escaped on the health page. */
class HealthReportPageTest {

    private static final Instant AT = Instant.parse("2026-01-02T03:04:05Z");

    @Test
    void escapesMarkupInAttributes() {
        var members = List.of(new MemberHealth("\"><b>", Optional.empty(), true, 0, 1, 1, Map.of()));
        var step = new NextStep("<b>", List.of("ssh <b>"), "<b>");
        var cause =
                new Cause(CauseKind.UNKNOWN, Severity.ERROR, List.of("cp1"), "<b>", List.of("log: <b>"), List.of(step));
        var diagnosis = new Diagnosis(
                Diagnosis.ClusterStatus.DEGRADED,
                "<b>",
                List.of(),
                List.of(cause),
                List.of(new Diagnosis.Note(Diagnosis.Note.Kind.ADVICE, "<b>")));
        assertThat(HealthReportPage.render(diagnosis, members, List.of(members), AT, AT))
                .contains(
                        "aria-label=\"&quot;&gt;&lt;b&gt;: not measured\"",
                        "cp1: &lt;b&gt;",
                        "log: &lt;b&gt;",
                        "ssh &lt;b&gt;")
                .doesNotContain("<b>");
    }
}
