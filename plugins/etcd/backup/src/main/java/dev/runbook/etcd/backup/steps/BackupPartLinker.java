package dev.runbook.etcd.backup.steps;

import dev.runbook.api.action.Action;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.etcd.backup.actions.BackupAction;
import dev.runbook.etcd.backup.actions.BackupTarget;
import java.util.List;

/**
 * Tells each action that writes a part of a backup about all parts that the run writes. Different steps write the
 * parts, so only the complete plan has this information. Each signed manifest then lists every part, and nobody can
 * delete a part unnoticed.
 */
record BackupPartLinker(List<BackupTarget> targets) {
    static List<BackupTarget> listTargets(List<PlannedStep> steps) {
        return steps.stream()
                .flatMap(step -> step.hosts().values().stream())
                .flatMap(host -> host.actions().stream())
                .filter(BackupAction.class::isInstance)
                .map(action -> ((BackupAction) action).target())
                .toList();
    }

    static List<PlannedStep> linkParts(List<PlannedStep> steps) {
        var linker = new BackupPartLinker(listTargets(steps));
        return linker.targets.isEmpty()
                ? steps
                : steps.stream().map(linker::link).toList();
    }

    private PlannedStep link(PlannedStep step) {
        var linked = step;
        for (var host : step.hosts().keySet()) {
            linked = linked.withActions(
                    host, step.actionsOn(host).stream().map(this::link).toList());
        }
        return linked;
    }

    private Action link(Action action) {
        if (!(action instanceof BackupAction backup)) {
            return action;
        }
        var parts = targets.stream()
                .filter(backup.target()::isInSameBackupAs)
                .map(BackupTarget::part)
                .distinct()
                .sorted()
                .toList();
        return backup.withTarget(backup.target().withParts(parts));
    }
}
