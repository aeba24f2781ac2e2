package dev.runbook.etcd.backup.steps;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.hosts.HostConnector;
import dev.runbook.engine.controller.stages.PlanPreflight;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlanRule;
import dev.runbook.etcd.backup.DefaultSftpDialer;
import dev.runbook.etcd.backup.writer.DefaultBackupWriter;
import dev.runbook.etcd.cluster.model.ControlPlaneRoles;
import dev.runbook.etcd.cluster.snapshot.BackupResolver;
import dev.runbook.etcd.cluster.snapshot.CachingSnapshotReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Handles the aspects of backups that depend on more than one step. */
public final class BackupRule implements PlanRule, PlanPreflight {
    @Override
    public List<Problem> checkInputs(RunbookLoadResult.LoadedRunbook loaded, ControllerFileAccess files) {
        boolean restoresFromAStore =
                !CachingSnapshotReader.of(files).remoteOnlyBackups().isEmpty()
                        && loaded.selectedSteps().stream()
                                .anyMatch(step -> step.call().type().hasRole(ControlPlaneRoles.RESTORES_DATA));
        return BackupResolver.of(files.remote()).shouldDownloadSnapshotsToController() || restoresFromAStore
                ? List.of()
                : List.of(Problem.onCommandLine(
                        "not-downloaded",
                        "--no-download can be used only when restoring a backup from S3",
                        "remove --no-download"));
    }

    @Override
    public Plan completePlan(Plan plan) {
        return new Plan(
                plan.run(), plan.runbook(), BackupPartLinker.linkParts(plan.steps()), plan.facts(), plan.warnings());
    }

    /** Returns the problems that would make the plan's backups fail. */
    @Override
    public List<Problem> checkControllerAccess(Plan plan, HostConnector connector) throws UsageException {
        var problems = new ArrayList<Problem>();
        for (var target : BackupPartLinker.listTargets(plan.steps())) {
            try {
                var controller = connector
                        .findController()
                        .orElseThrow(() ->
                                new IOException("backup stores are not supported with this type of host connection"));
                DefaultBackupWriter.checkTargetIsWritable(
                        DefaultSftpDialer.createStoreFactory(controller.ssh()), target);
            } catch (IOException e) {
                problems.add(Problem.onCommandLine(
                        "store-access-failed", "cannot write backup " + target + ": " + e.getMessage(), ""));
            }
        }
        return problems;
    }
}
