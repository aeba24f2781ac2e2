package dev.runbook.etcd.operations;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.api.step.StepPlan;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.runtime.plan.HostPlan;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.text.StepCondenser;
import dev.runbook.etcd.backup.actions.SaveSnapshot;
import dev.runbook.etcd.backup.actions.StreamSnapshot;
import dev.runbook.etcd.cluster.components.MoveHoldFile;
import dev.runbook.etcd.cluster.kubeadm.KubeadmConfigUpdate;
import dev.runbook.etcd.cluster.model.ControlPlaneRoles;
import dev.runbook.etcd.operations.restore.RestoreSnapshot;
import java.util.ArrayList;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reduces an etcd step to its name, the settings that it changes, and the notes that can affect a decision. */
final class EtcdStepCondenser implements StepCondenser {
    /** The step types whose actions follow from their purpose. Other types keep the actions without a working path. */
    private static final Set<String> SELF_EXPLANATORY =
            Set.of(("stop-apiserver stop-etcd start-apiserver start-etcd restart-etcd restart-apiserver restart-kubelet"
                            + " restart-static-pods release-leader-leases patch-manifest restore switch-data upgrade-etcd drill"
                            + " try-apiserver salvage replay update-etcd-servers update-kubeadm-config")
                    .split(" "));

    /** Returns whether the etcd plugin provides this step type. The automatic update of kubeadm-config does not count. */
    static boolean isEtcdStep(String stepType) {
        return Catalog.installed().findProvider(stepType).orElse(null) instanceof EtcdPlugin;
    }

    @Override
    public boolean canCondense(String stepType) {
        return stepType.equals(KubeadmConfigUpdate.STEP_TYPE) || isEtcdStep(stepType);
    }

    @Override
    public HostPlan condense(Plan plan, PlannedStep step, HostPlan host) {
        var actions = new ArrayList<Action>();
        var notes = new ArrayList<String>();
        for (var action : host.actions()) {
            if (action instanceof RestoreSnapshot restore && step.roles().contains(ControlPlaneRoles.RESTORES_DATA)) {
                notes.add("member list: " + restore.member().initialCluster().replace(",", ", "));
            } else if (action instanceof StreamSnapshot stream) {
                if (!stream.target().startsWith(plan.run().artifacts())) {
                    notes.add("save a snapshot as " + stream.target() + " on the controller");
                }
            } else if (!SELF_EXPLANATORY.contains(step.type())
                    && !action.isAuxiliary()
                    && !usesWorkingPath(action, plan.run())) {
                actions.add(action);
            }
        }
        notes.addAll(host.notes());
        var diffs = new ArrayList<StepPlan.FileDiff>();
        var members = findMemberList(plan);
        for (var diff : host.diffs()) {
            var rest = diff;
            // Only a restore checks that the flag, the mount and the volume lead to the same data.
            if (members.isPresent() && !diff.before().isEmpty()) {
                if (step.type().equals(KubeadmConfigUpdate.STEP_TYPE)) {
                    for (var shown : DataDirectoryChange.findAll(plan)) {
                        rest = KubeadmConfigUpdate.omitDataDirectory(rest, shown.to());
                    }
                } else {
                    rest = new RestoredMemberList(members.get()).omitFrom(diff);
                    var change = DataDirectoryChange.find(diff);
                    if (change.isPresent()) {
                        notes.add(change.get().describe());
                        rest = change.get().omitFrom(rest);
                    }
                }
            }
            if (!rest.before().equals(rest.after())) {
                diffs.add(rest);
            }
        }
        return new HostPlan(actions, notes, diffs);
    }

    /**
     * Returns whether an action works in a directory of the run. An edit that only retains its original there does not.
     */
    private static boolean usesWorkingPath(Action action, RunIdentity run) {
        if (action instanceof SaveSnapshot save) {
            return run.ownsPath(save.path());
        }
        var paths = new ArrayList<>(action.streamAffectedPaths().toList());
        action.streamEffects(Effect.ReceivesFile.class).forEach(received -> paths.add(received.path()));
        if (action instanceof FileAction.MovePath || action instanceof MoveHoldFile || paths.isEmpty()) {
            return Stream.concat(paths.stream(), action.command().stream()).anyMatch(run::ownsPath);
        }
        return paths.stream().allMatch(run::ownsPath);
    }

    private static Optional<String> findMemberList(Plan plan) {
        return plan.steps().stream()
                .filter(step -> step.roles().contains(ControlPlaneRoles.RESTORES_DATA))
                .flatMap(PlannedStep::streamForwardActions)
                .filter(RestoreSnapshot.class::isInstance)
                .map(action -> ((RestoreSnapshot) action).member().initialCluster())
                .findFirst();
    }
}
