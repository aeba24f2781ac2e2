package dev.runbook.etcd.operations;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Probe;
import dev.runbook.engine.controller.reports.DowntimeTracker;
import dev.runbook.engine.controller.reports.FollowUpCommandSuggester;
import dev.runbook.engine.controller.reports.PlanConsequences;
import dev.runbook.engine.controller.reports.ReportExtension;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.text.StepCondenser;
import dev.runbook.etcd.backup.actions.SaveSnapshot;
import dev.runbook.etcd.backup.actions.StreamSnapshot;
import dev.runbook.etcd.cluster.action.SshTunnelProbe;
import dev.runbook.etcd.cluster.downtime.ApiDowntimeCalculator;
import dev.runbook.etcd.cluster.model.ControlPlaneRoles;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.ExpectedMemberState;
import dev.runbook.etcd.cluster.probes.BestEffortConsistencyProbe;
import dev.runbook.etcd.cluster.probes.KeyCountProbe;
import dev.runbook.etcd.cluster.probes.KeyExistenceProbe;
import dev.runbook.etcd.cluster.probes.MemberConsistencyProbe;
import dev.runbook.etcd.cluster.probes.MemberStateProbe;
import dev.runbook.etcd.cluster.probes.PeerPortClosedProbe;
import dev.runbook.etcd.cluster.probes.PeerPortOpenProbe;
import dev.runbook.etcd.operations.restore.ReplacedDataFinder;
import dev.runbook.etcd.operations.restore.RestoreReversal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Adds API downtime, the verification of the cluster, saved snapshots and {@code runbook revert} to the reports. */
public final class EtcdReportExtension implements ReportExtension {

    private static final String SNAPSHOT = "cluster snapshot taken during this run";

    @Override
    public Optional<StepCondenser> createStepCondenser() {
        return Optional.of(new EtcdStepCondenser());
    }

    @Override
    public PlanConsequences assessPlan(Plan plan, Map<String, String> inputs) {
        return EtcdPlanAssessment.assess(plan, inputs);
    }

    @Override
    public Optional<DowntimeTracker> createDowntimeTracker() {
        return Optional.of(new ApiDowntimeCalculator());
    }

    @Override
    public List<String> summarizeVerification(List<RunEvent> events) {
        var verification = new VerificationSummary();
        events.forEach(verification::processEvent);
        return verification.render();
    }

    @Override
    public Optional<SavedFile> findSavedFile(Action action) {
        return switch (action) {
            case SaveSnapshot save -> Optional.of(new SavedFile(save.path(), false, SNAPSHOT));
            case StreamSnapshot stream ->
                Optional.of(new SavedFile(stream.target().toString(), true, SNAPSHOT));
            case Action _ -> Optional.empty();
        };
    }

    /** A run can be reverted if it changed the etcd version or kept the data that it replaced. */
    @Override
    public Optional<String> describeRevert(FollowUpCommandSuggester run) {
        boolean changesVersion = run.hasStepWithExecutionRole(ControlPlaneRoles.CHANGES_ETCD_VERSION);
        if (!run.hasStepWithExecutionRole(ControlPlaneRoles.RESTORES_DATA)) {
            return changesVersion ? Optional.of("to return to the previous version of etcd") : Optional.empty();
        }
        boolean keepsData = run.hasStepWithExecutionRole(ControlPlaneRoles.SAVES_SNAPSHOT)
                || !ReplacedDataFinder.findReplacedData(run.plan()).isEmpty();
        if (!changesVersion && !keepsData) {
            return Optional.empty();
        }
        var fixed = run.findInputs().flatMap(inputs -> RestoreReversal.findFixedParameter(run.plan(), inputs));
        return Optional.of(
                fixed.isPresent()
                        ? "to print the commands that restore the data from before the run"
                        : "to restore the data from before the run, losing all later writes");
    }

    @Override
    public List<VerifiedValue> listVerifiedValues(Probe probe, Map<String, String> mismatches) {
        if (!(probe instanceof MemberStateProbe(var access, var expected))) {
            return isVerification(probe) ? List.of(buildValueByProbeType(probe)) : List.of();
        }
        var values = new ArrayList<VerifiedValue>();
        expected.clusterId()
                .ifPresent(id -> values.add(compare("Cluster ID", id, ExpectedMemberState.CLUSTER_ID, mismatches)));
        expected.memberId()
                .ifPresent(id -> values.add(compare("Member ID", id, ExpectedMemberState.MEMBER_ID, mismatches)));
        expected.hash()
                .ifPresent(at -> values.add(compare(
                        "KV hash at revision " + at.revision(),
                        String.valueOf(at.hash()),
                        ExpectedMemberState.HASH,
                        mismatches)));
        expected.minimumRevision()
                .ifPresent(revision -> values.add(
                        compare("Revision", revision + " or higher", ExpectedMemberState.REVISION, mismatches)));
        return values.isEmpty() ? List.of(new VerifiedValue("Member at " + access.url(), "healthy")) : values;
    }

    private static VerifiedValue compare(String label, String predicted, String name, Map<String, String> mismatches) {
        var actual = Optional.ofNullable(mismatches.get(name));
        // The hash is compared last, so a different hash means that all other values matched.
        return new VerifiedValue(
                label, predicted, actual, actual.isEmpty() && mismatches.containsKey(ExpectedMemberState.HASH));
    }

    /** Returns whether a probe verifies the cluster, rather than waiting for another member to start or stop. */
    private static boolean isVerification(Probe probe) {
        return (probe instanceof SshTunnelProbe || probe instanceof Probe.HttpsHealthProbe)
                && !(probe instanceof PeerPortOpenProbe || probe instanceof PeerPortClosedProbe);
    }

    private static VerifiedValue buildValueByProbeType(Probe probe) {
        return switch (probe) {
            case Probe.HttpsHealthProbe https ->
                new VerifiedValue("https://" + https.host() + ":" + https.port() + https.path(), "200");
            case MemberConsistencyProbe(var members) -> buildValueForConsistencyProbe(members, true);
            case BestEffortConsistencyProbe compared ->
                buildValueForConsistencyProbe(compared.members(), compared.comparesHashes());
            case KeyCountProbe keys ->
                new VerifiedValue("Keys at revision " + keys.revision(), String.valueOf(keys.keys()));
            case KeyExistenceProbe key -> new VerifiedValue(key.key(), key.present() ? "present" : "absent");
            case Probe any -> new VerifiedValue(any.describe(), "yes");
        };
    }

    private static VerifiedValue buildValueForConsistencyProbe(List<EtcdConnectionConfig> members, boolean hashes) {
        return new VerifiedValue(
                hashes ? "Cluster ID, leader and KV hash" : "Cluster ID and leader",
                "identical on " + CountFormatter.format(members.size(), "member"));
    }
}
