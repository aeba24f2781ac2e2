package dev.runbook.etcd.operations;

import dev.runbook.api.action.Action;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.planfile.DriftDetector;
import dev.runbook.engine.runtime.planfile.HostFingerprint;
import dev.runbook.engine.runtime.planfile.SavedPlan;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.backup.actions.StreamSnapshot;
import dev.runbook.etcd.cluster.discovery.UnreachableMemberCheck;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.HostFactsFingerprint;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.facts.file.FactsFile;
import dev.runbook.etcd.cluster.kubeadm.KubeadmConfigUpdate;
import dev.runbook.etcd.operations.restore.RestoreSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;

/** Detects the changes to a cluster that make a plan stale. */
public final class ClusterDriftDetector implements DriftDetector<HostFacts> {
    @Override
    public Class<HostFacts> hostType() {
        return HostFacts.class;
    }

    @Override
    public Map<String, HostFacts> extractMaskedFacts(Facts facts) {
        return FactsFile.maskSecrets(ClusterFacts.from(facts)).hosts();
    }

    @Override
    public Facts addStoredFacts(Facts facts, SequencedMap<String, HostFacts> stored) {
        return stored.values().stream().allMatch(HostFacts::hasOnlyLoginUserAndClockSkew)
                ? facts
                : facts.with(new ClusterFacts(stored, facts.groups()));
    }

    @Override
    public HostFingerprint computeFingerprint(Facts facts, String host) {
        return facts.find(ClusterFacts.class)
                .map(cluster -> HostFactsFingerprint.of(cluster.of(host)))
                .orElse(new HostFingerprint(new TreeMap<>()));
    }

    @Override
    public Set<String> listUnstableParts(HostFingerprint before, HostFingerprint now) {
        return HostFactsFingerprint.listUnstableParts(before, now);
    }

    @Override
    public Optional<String> describeMissingAnswer(Facts planned, Facts now, String host) {
        var before = ClusterFacts.from(planned).of(host);
        var after = ClusterFacts.from(now).of(host);
        if (before.findUnansweredUnitQuery().isPresent()
                != after.findUnansweredUnitQuery().isPresent()) {
            return Optional.of(
                    after.findUnansweredUnitQuery().isPresent()
                            ? "systemd has stopped answering in time"
                            : "systemd has started to answer");
        }
        if (isMemberStateUnknown(after) && before.memberStatus().isPresent()) {
            return Optional.of("the etcd member has stopped answering in time");
        }
        return isMemberStateUnknown(before) && after.memberStatus().isPresent()
                ? Optional.of("the etcd member has started to answer")
                : Optional.empty();
    }

    private static boolean isMemberStateUnknown(HostFacts host) {
        return host.isMemberUnreachable(MemberUnreachableReason.TIMED_OUT, MemberUnreachableReason.TUNNEL_FAILED);
    }

    @Override
    public List<HostChange> checkFacts(Plan plan, Facts now) {
        var changes = new ArrayList<HostChange>();
        ClusterFacts.from(now).highestRevision().ifPresent(liveRevision -> {
            var description =
                    "the restore would move the revision backward, because the cluster has advanced to revision "
                            + liveRevision;
            for (var step : plan.steps()) {
                step.actionsByHost()
                        .forEach((host, actions) -> actions.stream()
                                .filter(action -> isRestoreToOlderRevision(liveRevision, action))
                                .forEach(_ -> changes.add(new HostChange(host, description))));
            }
        });
        return changes;
    }

    /**
     * Returns whether the action would restore a revision that is older than the cluster's current revision. Such a
     * restore would make watch clients miss events.
     */
    private static boolean isRestoreToOlderRevision(long liveRevision, Action action) {
        return action instanceof RestoreSnapshot restore
                && restore.member().bump().isPresent()
                && restore.member().revision() < liveRevision;
    }

    @Override
    public List<HostChange> checkHosts(Plan plan, NodeSet fleet) {
        var changes = new ArrayList<HostChange>();
        KubeadmConfigUpdate.findHostThatDetectsConfigMapDrift(plan, fleet)
                .ifPresent(host ->
                        changes.add(new HostChange(host, "the ConfigMap kube-system/kubeadm-config has changed")));
        if (plan.steps().stream().anyMatch(step -> step.roles().contains(StepExecutionRole.STOPS_MEMBERS))) {
            boolean restores = plan.steps().stream()
                    .flatMap(PlannedStep::streamForwardActions)
                    .anyMatch(RestoreSnapshot.class::isInstance);
            changes.addAll(
                    UnreachableMemberCheck.findReturnedMembers(fleet, ClusterFacts.from(plan.facts()), restores));
        }
        return changes;
    }

    @Override
    public List<Problem> checkLocalFiles(SavedPlan saved, ControllerFileAccess files) {
        return saved.findActionsOfType(StreamSnapshot.class)
                .map(StreamSnapshot::target)
                .distinct()
                .filter(files::exists)
                .map(path -> Problem.onCommandLine(
                        "plan-is-stale",
                        path + " was created after the plan was made, and a snapshot never overwrites an existing file",
                        "move the existing file to another location, or create a new plan with a different path"))
                .toList();
    }
}
