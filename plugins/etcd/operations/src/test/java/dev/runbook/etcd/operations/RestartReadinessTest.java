package dev.runbook.etcd.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.etcd.cluster.facts.CertificateFacts;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.facts.StartupPrerequisite;
import dev.runbook.etcd.cluster.handshake.HandshakeProbe;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.cluster.testing.MemoryFleet;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which plans an unmet startup prerequisite rejects, and that it never blocks a recovery. */
class RestartReadinessTest {
    private static final String CODE = "cannot-restart";
    private static final String RESTART = "- {hosts: etcd, restart-etcd: {}}\n";
    private static final String PEER = "/etc/etcd/pki/peer.crt";
    private static final StartupRequirement CERTIFICATE =
            new StartupRequirement.RequiredTlsFile("etcd", PEER, Optional.empty());
    private static final ClusterFacts HEALTHY =
            FactEdits.editAllHosts(SampleFacts.external(), FactEdits.withTool("etcdctl", "etcdctl version: 3.5.16"));

    @TempDir
    private Path directory;

    private SamplePlans withUnmet(String host, StartupRequirement... needs) throws IOException {
        var unmet = Stream.of(needs)
                .map(need -> new StartupPrerequisite(need, Optional.of("it is spoiled")))
                .toList();
        return new SamplePlans(directory, HEALTHY.withHost(HEALTHY.of(host).withMorePrerequisites(unmet)));
    }

    private static StartupRequirement.RequiredConnection connectionTo(String host) {
        return new StartupRequirement.RequiredConnection(
                "etcd", Optional.of(host), new EtcdConnectionConfig(host, 2380, Optional.empty()));
    }

    private static void assertRejected(Planner.PlanningResult result) {
        assertThat(result)
                .isInstanceOfSatisfying(
                        Planner.PlanningResult.RejectedPlan.class,
                        rejected -> assertThat(rejected.problems())
                                .filteredOn(Problem::isError)
                                .extracting(Problem::code)
                                .containsOnly(CODE));
    }

    @Test
    void rejectsRestartWithoutPreflightChecks() throws IOException {
        assertRejected(withUnmet("etcd2", CERTIFICATE).planSteps(RESTART));
    }

    @Test
    void acceptsFaultByItsCode() throws IOException {
        var plans = withUnmet("etcd2", CERTIFICATE);
        String allow = "allow=" + CODE;

        assertRejected(plans.planBundled("restore.yml", plans.snapshotInput()));
        for (var result : List.of(
                plans.planBundled("restore.yml", plans.snapshotInput(), allow),
                plans.planBundledWithEdit(
                        "restore.yml", "'{{ inputs.allow }}'", "'{{ inputs.allow + [\"" + CODE + "\"] }}'"),
                plans.planSteps("- preflight: {allow: [" + CODE + "]}\n" + RESTART))) {
            assertThat(SamplePlans.requirePlan(result).warnings())
                    .extracting(Problem::code)
                    .contains(CODE);
        }
    }

    private SamplePlans withChangedKubelets(Optional<String> objection) throws IOException {
        var need = new StartupRequirement.RequiredKubeletSettings("kubelet", List.of("/var/lib/kubelet/config.yaml"));
        return new SamplePlans(
                directory,
                FactEdits.editAllHosts(
                        SampleFacts.stacked(),
                        host -> host.withMorePrerequisites(List.of(new StartupPrerequisite(need, objection)))));
    }

    @Test
    void rejectsSettingsThatKubeletRejects() throws IOException {
        var plans = withChangedKubelets(Optional.of("maxPods is invalid"));

        assertRejected(plans.planBundled("restore.yml", plans.snapshotInput()));
        SamplePlans.requirePlan(plans.planBundled("restore.yml", plans.snapshotInput(), "allow=" + CODE));
    }

    @Test
    void restoresWithoutRestartingKubeletWhoseSettingsAreUntested() throws IOException {
        var plans = withChangedKubelets(Optional.empty());

        var plan = SamplePlans.requirePlan(plans.planBundled("restore.yml", plans.snapshotInput()));

        assertThat(plan.warnings()).extracting(Problem::code).contains("kubelet-not-restarted");
        assertThat(plan.steps().stream()
                        .flatMap(step -> step.hosts().values().stream())
                        .flatMap(host -> host.actions().stream()))
                .noneMatch(action -> action instanceof SystemdUnitAction.StopUnit
                        || action instanceof SystemdUnitAction.RestartUnit);
        assertThat(new MemoryFleet(SampleFacts.stacked()).apply(plan)).isEqualTo(new RunOutcome.SuccessOutcome());
    }

    @Test
    void removesMemberThatCannotStart() throws IOException {
        var plan = SamplePlans.requirePlan(
                withUnmet("etcd3", CERTIFICATE).planBundled("remove-member.yml", "member=etcd3"));

        assertThat(plan.warnings()).extracting(Problem::code).doesNotContain(CODE);
    }

    @Test
    void acceptsExpiredCertificateOnlyOnMemberThatLeaves() throws IOException {
        var expired = new CertificateFacts(PEER, "CN=etcd1", Instant.EPOCH, Optional.empty());
        var facts = FactEdits.editHost(HEALTHY, "etcd1", FactEdits.withCertificate(expired));
        var rejecting = FactEdits.withUnreachableMember("certificate expired", MemberUnreachableReason.TLS);
        var plans = new SamplePlans(directory, FactEdits.editHost(facts, "etcd1", rejecting));

        assertThat(SamplePlans.requirePlan(plans.planBundled("remove-member.yml", "member=etcd1"))
                        .warnings())
                .extracting(Problem::code)
                .contains("certificate-expired");
        assertThat(plans.planBundled("remove-member.yml", "member=etcd2"))
                .isInstanceOfSatisfying(
                        Planner.PlanningResult.RejectedPlan.class,
                        rejected -> assertThat(rejected.problems())
                                .filteredOn(Problem::isError)
                                .extracting(Problem::code)
                                .contains("certificate-expired"));
    }

    @Test
    void rejectsRestartOnlyIfFailedConnectionsLeaveNoMajority() throws IOException {
        var plan = SamplePlans.requirePlan(
                withUnmet("etcd1", connectionTo("etcd3")).planSteps(RESTART));

        assertThat(plan.warnings()).extracting(Problem::code).doesNotContain(CODE);
        assertRejected(
                withUnmet("etcd1", connectionTo("etcd2"), connectionTo("etcd3")).planSteps(RESTART));
    }

    @Test
    void acceptsRunbookThatReplacesTheFileAndNeverRestoresThatFile() throws IOException {
        String repair = "- {hosts: etcd2, copy: {content: new, dest: " + PEER + "}}\n";

        var plan = SamplePlans.requirePlan(withUnmet("etcd2", CERTIFICATE).planSteps(repair + RESTART));

        assertThat(plan.steps().getFirst().actionsOn("etcd2"))
                .singleElement()
                .extracting(Action::rollbackStrategy)
                .isInstanceOf(RollbackStrategy.PermanentChange.class);
    }

    @Test
    void acceptsRestoreOnlyAfterStepThatReplacesTheFile() throws IOException {
        var plans = withUnmet("etcd2", CERTIFICATE);
        String preflight = "- preflight: {snapshot: '" + plans.snapshotInput().replace("snapshot=", "") + "'}";

        assertThat(plans.planSteps("- {hosts: etcd2, copy: {content: new, dest: " + PEER + "}}\n" + preflight))
                .isInstanceOf(Planner.PlanningResult.SuccessfulPlan.class);
        assertRejected(plans.planSteps("- {hosts: etcd2, command: {argv: [date], irreversible: true}}\n" + preflight));
    }

    @Test
    void acceptsRunbookThatReplacesBrokenBinary() throws IOException {
        var plans = withUnmet("etcd2", new StartupRequirement.RequiredUnit("etcd", "etcd.service", List.of()));

        assertRejected(plans.planSteps(RESTART));
        assertThat(plans.planSteps("- {hosts: etcd2, copy: {content: new, dest: /usr/bin/etcd}}\n" + RESTART))
                .isInstanceOf(Planner.PlanningResult.SuccessfulPlan.class);
    }

    @Test
    void acceptsRepairWhileMemberIsStopped() throws IOException {
        var result = withUnmet("etcd2", CERTIFICATE).planSteps("""
            - {hosts: etcd2, stop-etcd: {}}
            - {hosts: etcd2, copy: {content: new, dest: %s}}
            - {hosts: etcd2, start-etcd: {}}
            """.formatted(PEER));

        assertThat(result).isInstanceOf(Planner.PlanningResult.SuccessfulPlan.class);
    }

    @Test
    void acceptsRestartOnlyIfItSetsTheInvalidFlag() throws IOException {
        var plans =
                withUnmet("etcd2", new StartupRequirement.RequiredSetting("etcd", "/etc/default/etcd", "--max-wals"));

        assertThat(plans.planSteps("- {hosts: etcd, restart-etcd: {flags: {max-wals: '6'}}}"))
                .isInstanceOf(Planner.PlanningResult.SuccessfulPlan.class);
        assertRejected(plans.planSteps("- {hosts: etcd, restart-etcd: {flags: {snapshot-count: '6000'}}}"));
    }

    @Test
    void testsConnectionsAgainBeforeMemberStops() throws IOException {
        var connection = connectionTo("etcd2");
        var host = HEALTHY.of("etcd1")
                .withMorePrerequisites(List.of(new StartupPrerequisite(connection, Optional.empty())));
        var plans = new SamplePlans(directory, HEALTHY.withHost(host));

        var plan = SamplePlans.requirePlan(plans.planBundled("restore.yml", plans.snapshotInput()));

        assertThat(plan.steps())
                .filteredOn(step -> step.type().equals("stop-etcd"))
                .flatMap(step -> step.actionsOn("etcd1"))
                .first()
                .isInstanceOfSatisfying(
                        WaitForProbeAction.class,
                        wait -> assertThat(wait.probe()).isEqualTo(new HandshakeProbe(List.of(connection))));
    }
}
