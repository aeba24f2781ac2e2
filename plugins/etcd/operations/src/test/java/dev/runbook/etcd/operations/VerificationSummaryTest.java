package dev.runbook.etcd.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.ExpectedMemberState;
import dev.runbook.etcd.cluster.probes.LeaseRenewalProbe;
import dev.runbook.etcd.cluster.probes.MemberStateProbe;
import dev.runbook.etcd.cluster.probes.MemberVersionProbe;
import dev.runbook.etcd.cluster.probes.MemberWritableProbe;
import dev.runbook.etcd.cluster.probes.QuorumSafetyProbe;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class VerificationSummaryTest {
    private static final EtcdConnectionConfig ACCESS = new EtcdConnectionConfig("127.0.0.1", 2379, Optional.empty());
    private static final Action LEASES = new WaitForProbeAction(
            new LeaseRenewalProbe(ACCESS, 5, Optional.empty(), Optional.empty(), Optional.empty()),
            Duration.ofMinutes(1),
            ActionExecutionPhase.FORWARD);

    private static List<String> verifiedChecksWith(Optional<String> caveat) {
        var text = new VerificationSummary();
        text.processEvent(new RunEvent.StepIntended(
                Instant.EPOCH,
                0,
                "Report",
                "post-restore-checks",
                Set.of(),
                new TreeMap<>(Map.of("n1", List.of(LEASES)))));
        text.processEvent(new RunEvent.ActionEnded(
                Instant.EPOCH, 0, "n1", 0, new ActionResult.SuccessResult(Duration.ZERO, caveat)));
        return text.describePassedChecks();
    }

    @Test
    void doesNotReportWriteCheckAsPassedWhileAlarmIsActive() {
        var text = new VerificationSummary();
        var write = new WaitForProbeAction(
                new MemberWritableProbe(ACCESS, List.of("NOSPACE")), Duration.ZERO, ActionExecutionPhase.FORWARD);

        text.processEvent(actionEndedEvent(
                text, write, new ActionResult.SuccessResult(Duration.ZERO, Optional.of("etcd still rejects writes"))));

        assertThat(text.describePassedChecks()).isEmpty();
        assertThat(text.activeAlarmHint()).contains("etcd still rejects writes");
    }

    /**
     * Records that a step with the given action is about to start, and returns the event for the end of that action.
     */
    private static RunEvent actionEndedEvent(VerificationSummary text, Action action, ActionResult result) {
        text.processEvent(new RunEvent.StepIntended(
                Instant.EPOCH, 0, "Step", "any", Set.of(), new TreeMap<>(Map.of("n1", List.of(action)))));
        return new RunEvent.ActionEnded(Instant.EPOCH, 0, "n1", 0, result);
    }

    @Test
    void doesNotListCheckWhoseLastFailureWasIgnored() {
        var text = new VerificationSummary();
        var check = new WaitForProbeAction(
                new Probe.HttpsHealthProbe("127.0.0.1", 443, "/", Optional.empty()),
                Duration.ZERO,
                ActionExecutionPhase.FORWARD);
        var failure = ActionResult.SuccessResult.ofIgnoredFailure(Duration.ZERO, "server returned 503");

        text.processEvent(actionEndedEvent(text, check, new ActionResult.SuccessResult(Duration.ZERO)));
        text.processEvent(actionEndedEvent(text, check, failure));

        assertThat(text.render()).isEmpty();
    }

    @Test
    void doesNotListInconclusiveCheckAsVerified() {
        assertThat(verifiedChecksWith(Optional.empty())).hasSize(1);
        assertThat(verifiedChecksWith(Optional.of("etcd has no leases of Kubernetes, so nothing was checked")))
                .isEmpty();
    }

    @Test
    void listsPostChangeChecksOnceForAllHosts() {
        var healthy = new ExpectedMemberState(
                Optional.empty(), Optional.empty(), OptionalLong.empty(), Optional.empty(), true);
        var probes = List.<Probe>of(
                new QuorumSafetyProbe(ACCESS, List.of(), 1),
                new MemberStateProbe(ACCESS, healthy.withToleratedAlarms(List.of("NOSPACE"))),
                new MemberVersionProbe(ACCESS, "3.5.16", Optional.empty()),
                new MemberVersionProbe(ACCESS, "3.6.4", Optional.empty()),
                new MemberWritableProbe(ACCESS, List.of("NOSPACE")));
        var summary = new VerificationSummary();
        for (var probe : probes) {
            var actions = List.<Action>of(new WaitForProbeAction(probe, Duration.ZERO, ActionExecutionPhase.FORWARD));
            summary.processEvent(new RunEvent.StepIntended(
                    Instant.EPOCH, 0, "Step", "any", Set.of(), Map.of("n1", actions, "n2", actions)));
            for (var host : List.of("n1", "n2")) {
                summary.processEvent(new RunEvent.ActionEnded(
                        Instant.EPOCH, 0, host, 0, new ActionResult.SuccessResult(Duration.ZERO)));
            }
        }

        assertThat(summary.render())
                .containsExactly(
                        "Verified:",
                        "  n1, n2: the member at http://127.0.0.1:2379 runs etcd 3.6.4",
                        "  n1, n2: the member at http://127.0.0.1:2379 has no alarms and accepts writes");
    }
}
