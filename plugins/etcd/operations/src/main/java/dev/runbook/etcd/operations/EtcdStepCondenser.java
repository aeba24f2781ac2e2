package dev.runbook.etcd.operations;

import dev.runbook.api.action.Action;
import dev.runbook.api.step.StepPlan;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.runtime.plan.HostPlan;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.text.StepCondenser;
import dev.runbook.etcd.backup.actions.StreamSnapshot;
import dev.runbook.etcd.cluster.kubeadm.KubeadmConfigUpdate;
import dev.runbook.etcd.cluster.model.ControlPlaneRoles;
import dev.runbook.etcd.operations.restore.RestoreSnapshot;
import java.util.ArrayList;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Reduces an etcd step to its name, the settings that it changes, and the notes that can affect a decision. */
final class EtcdStepCondenser implements StepCondenser {
    /** The step types whose actions follow from their purpose. Other types keep the actions without a working path. */
    private static final Set<String> SELF_EXPLANATORY =
            Set.of(("stop-apiserver stop-etcd start-apiserver start-etcd restart-etcd restart-apiserver restart-kubelet"
                            + " restart-static-pods release-leader-leases patch-manifest restore switch-data upgrade-etcd drill"
                            + " salvage replay update-etcd-servers update-kubeadm-config")
                    .split(" "));

    /** Matches the start of the notes that only explain how the work is divided. Any other note is shown. */
    private static final Pattern ROUTINE_NOTE = Pattern.compile(String.join(
            "|",
            "checks passed",
            "(runs|checked) once, on ",
            "the (snapshot is taken|log is replayed|restore drill runs) on ",
            "the members are compared with each other only once",
            "members (start|stop) one at a time",
            "the restore creates member ",
            "no controller manager or scheduler",
            "the component's configuration already has",
            "the etcd data on this host is not used",
            "skipped: the `when` condition"));

    /** Matches a line of a manifest or an environment file that sets only the member list or its state. */
    private static final Pattern MEMBER_LIST_SETTING =
            Pattern.compile("(?i)[\\s\"-]*(etcd.)?initial.cluster(.state)?[=:] ?\\S*");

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
                    && !action.describeInPlan().contains("runbook-" + plan.run().id())) {
                actions.add(action);
            }
        }
        for (var note : host.notes()) {
            if (!ROUTINE_NOTE.matcher(note).lookingAt()) {
                notes.add(note);
            }
        }
        var diffs = new ArrayList<StepPlan.FileDiff>();
        for (var diff : host.diffs()) {
            var rest = diff;
            var members = findMemberList(plan);
            // Only a restore checks that the flag, the mount and the volume lead to the same data.
            if (members.isPresent()) {
                rest = omitMemberList(diff, members.get());
                var change = DataDirectoryChange.find(diff);
                if (change.isPresent()) {
                    notes.add(change.get().describe());
                    rest = change.get().omitFrom(rest);
                } else if (step.type().equals(KubeadmConfigUpdate.STEP_TYPE)) {
                    for (var shown : DataDirectoryChange.findAll(plan)) {
                        rest = shown.omitFrom(rest);
                    }
                }
            }
            if (!rest.before().equals(rest.after())) {
                diffs.add(rest);
            }
        }
        return new HostPlan(actions, notes, diffs);
    }

    private static Optional<String> findMemberList(Plan plan) {
        return plan.steps().stream()
                .filter(step -> step.roles().contains(ControlPlaneRoles.RESTORES_DATA))
                .flatMap(PlannedStep::streamForwardActions)
                .filter(RestoreSnapshot.class::isInstance)
                .map(action -> ((RestoreSnapshot) action).member().initialCluster())
                .findFirst();
    }

    /** Removes the lines that install the member list which the restore step already shows. */
    private static StepPlan.FileDiff omitMemberList(StepPlan.FileDiff diff, String members) {
        if (diff.before().isEmpty() || !diff.after().contains(members)) {
            return diff;
        }
        var isSetting = MEMBER_LIST_SETTING.asMatchPredicate();
        var after = new ArrayList<>(diff.after().lines().toList());
        after.removeIf(line ->
                isSetting.test(line) && line.matches(".*[=:][ \"']*(existing|" + Pattern.quote(members) + ")[\"']?"));
        var before = new ArrayList<>(diff.before().lines().toList());
        before.removeIf(line -> isSetting.test(line) && !after.contains(line));
        return new StepPlan.FileDiff(diff.path(), String.join("\n", before) + "\n", String.join("\n", after) + "\n");
    }
}
