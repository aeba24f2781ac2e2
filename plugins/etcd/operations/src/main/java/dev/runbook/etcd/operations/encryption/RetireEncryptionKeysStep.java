package dev.runbook.etcd.operations.encryption;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.cluster.facts.NewControlPlaneFacts;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.history.store.BackupDownloadCache;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Removes the old keys from the API servers once no value needs them, and keeps a copy for older backups. */
public final class RetireEncryptionKeysStep extends ControlPlaneStep<RetireEncryptionKeysStep.Parameters> {
    /** The largest number of backups that the reminder at the end of the run lists. The plan lists all of them. */
    private static final int MAX_LISTED_BACKUPS = 10;

    public record Parameters(
            @Doc("Backup stores of this cluster, such as s3://bucket/prod. The plan names their backups, which"
                    + " still need the old keys.")
            List<String> backups) {}

    public RetireEncryptionKeysStep() {
        super(
                "retire-encryption-keys",
                Parameters.class,
                "Reads every value from etcd to check that none needs an old key, removes the old keys, and restarts"
                        + " the API servers one at a time. Keeps the old keys in a file next to the configuration.",
                StepExecutionRole.ROLLING);
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        return EncryptingApiServer.plan(context, server -> {
            if (!context.isStateFlagSetByEarlierStep(ControlPlaneFlag.KEY_IN_USE) || server.isCommitted()) {
                return server.refuseOrder("retire-encryption-keys must follow use-encryption-key");
            }
            // The copy is outside the run's directory, so `runs clean` never deletes it.
            var copy = server.path() + ".retired-" + context.run().id();
            var actions = server.newActionList();
            actions.add(server.check(
                    new ValuesDecryptableProbe(server.storage(), server.path(), Optional.of(server.newKeyName()))));
            actions.add(server.stage(actions, StageEncryptionConfig.KeyChange.COPY, copy));
            var plan = StepPlan.PlannedActions.builder()
                    .actions(server.changeAndRestart(actions, StageEncryptionConfig.KeyChange.REMOVE_OTHERS));
            return context.isFirstHost() ? addBackups(plan, parameters.backups(), server, copy) : plan.build();
        });
    }

    private static StepPlan addBackups(
            StepPlan.PlannedActions.Builder plan, List<String> stores, EncryptingApiServer server, String copy) {
        var backups = new ArrayList<String>();
        for (var store : stores) {
            try {
                backups.addAll(BackupDownloadCache.find(server.context().files().remote())
                        .orElseThrow(() -> new IOException("this command has no access to backup stores"))
                        .listBackups(store));
            } catch (IOException e) {
                return StepPlan.PlanningFailure.createFailure(Problem.onCommandLine(
                        "store-access-failed", "cannot list the backups in " + store + ": " + e.getMessage(), ""));
            }
        }
        var names = server.configuration().listKeyNames();
        var oldKeys = (names.size() == 1 ? "the old key " : "the old keys ") + String.join(", ", names);
        return plan.notes(backups.stream()
                        .map(name -> "backup " + name + " still needs " + oldKeys)
                        .toList())
                .warnings(List.of(
                        NewControlPlaneFacts.createFollowUpNote(
                                "snapshots and backups from before the end of this run still need " + oldKeys
                                        + describeBackups(stores, backups),
                                "keep " + copy
                                        + " for as long as you keep them. Every API server host has that file, which"
                                        + " holds both the old and the new keys"),
                        NewControlPlaneFacts.createFollowUpNote(
                                "the new key " + server.newKeyName() + " exists only on the API server hosts",
                                "back up the host files with the backup-offsite runbook. If a tool such as Ansible"
                                        + " manages "
                                        + server.path() + ", give it the new content before it runs again")))
                .build();
    }

    private static String describeBackups(List<String> stores, List<String> backups) {
        if (backups.isEmpty()) {
            return stores.isEmpty() ? "" : " (there is no backup in " + String.join(", ", stores) + ")";
        }
        return ", including "
                + (backups.size() <= MAX_LISTED_BACKUPS
                        ? String.join(", ", backups)
                        : "the " + backups.size() + " backups from " + backups.getFirst() + " to " + backups.getLast());
    }
}
