package dev.runbook.etcd.operations;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.reports.FollowUpCommandSuggester;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.formats.text.ByteSizeFormatter;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.etcd.backup.BackupSide;
import dev.runbook.etcd.backup.LossReport;
import dev.runbook.etcd.backup.actions.BackUpSnapshot;
import dev.runbook.etcd.backup.actions.SnapshotAction;
import dev.runbook.etcd.backup.actions.StreamSnapshot;
import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.model.ControlPlaneRoles;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import dev.runbook.etcd.operations.restore.ReplacedDataFinder;
import dev.runbook.etcd.operations.restore.RestoreReversal;
import dev.runbook.etcd.operations.restore.RestoreSnapshot;
import dev.runbook.etcd.operations.restore.VerifyReplayAction;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Describes what is true after a successful run with etcd steps, and what the operator can do next. */
public final class EtcdRunSummary {
    private static final Set<String> SAVING_STEP_TYPES = Set.of("snapshot", "salvage", "replay");

    private EtcdRunSummary() {}

    /** Returns whether only etcd steps have acted, in which case a count of changed hosts tells the operator nothing. */
    public static boolean hasOnlyEtcdSteps(RunPlan plan) {
        var condenser = new EtcdStepCondenser();
        var acting = plan.steps().stream()
                .filter(step -> step.streamActions().findAny().isPresent())
                .toList();
        return !acting.isEmpty() && acting.stream().allMatch(step -> condenser.canCondense(step.type()));
    }

    /** Returns the lines that follow the outcome. This method reads the snapshots that the run has saved. */
    public static List<String> describe(FollowUpCommandSuggester run) {
        var lines = new ArrayList<String>();
        var steps = run.plan().steps();
        if (hasCommittedRestore(run)) {
            lines.add("The cluster now has the data of the snapshot."
                    + describeOldData(run).map(sentence -> " " + sentence).orElse(""));
            var holders = listHostsWithOnlyCopy(run.plan());
            if (!holders.isEmpty()) {
                lines.add("The recovered data exists only on " + String.join(", ", holders) + ".");
            }
            lines.add("next: check your workloads, and take a backup with "
                    + SuggestedCommand.apply("backup")
                            .withInputs("to=after-" + run.run() + ".db")
                            .inBackticks());
        } else {
            for (var event : run.events()) {
                if (event instanceof RunEvent.ActionEnded ended
                        && ended.result() instanceof ActionResult.SuccessResult
                        && !ended.result().isIgnoredFailure()
                        && ended.step() < steps.size()
                        && SAVING_STEP_TYPES.contains(steps.get(ended.step()).type())) {
                    var step = steps.get(ended.step());
                    var action = step.actionsOn(ended.host()).get(ended.index());
                    // A snapshot in the run's own directory is not reported, because the user did not ask for it.
                    findSavedSnapshot(step, action)
                            .filter(file -> !file.toString().contains("/runs/" + run.run() + "/"))
                            .ifPresent(file -> lines.add(describeSnapshot(file)));
                    if (action instanceof SnapshotAction saved && !(action instanceof BackUpSnapshot)) {
                        saved.side().ifPresent(side -> lines.add("  This snapshot is of " + side.describe() + "."));
                    }
                }
            }
            describeRetiredData(run).ifPresent(lines::add);
        }
        if (run.canRevert()) {
            lines.addAll(describeWayBack(run));
        }
        return lines;
    }

    /** Returns the reason why a run has saved snapshots, but none that is known to have the current data. */
    public static Optional<String> explainMissingBackup(FollowUpCommandSuggester run) {
        var sides = new ArrayList<BackupSide>();
        for (var action : run.plan().streamActions().toList()) {
            if (action instanceof SnapshotAction snapshot) {
                snapshot.side().ifPresent(sides::add);
            }
        }
        return hasCommittedRestore(run)
                ? Optional.empty()
                : BackupSide.explainMissingCurrent(sides)
                        .or(() -> findLoss(run).map(loss -> "The backup was saved, but " + loss.describe() + "."));
    }

    /** Returns the loss of data that a backup of the current side has found. */
    public static Optional<LossReport> findLoss(FollowUpCommandSuggester run) {
        var steps = run.plan().steps();
        for (var event : run.events()) {
            if (event instanceof RunEvent.ActionEnded ended
                    && ended.result().findOutput().isPresent()
                    && ended.step() < steps.size()
                    && steps.get(ended.step()).type().equals("snapshot")
                    && steps.get(ended.step()).actionsOn(ended.host()).get(ended.index())
                            instanceof BackUpSnapshot saved
                    && saved.side().stream().allMatch(side -> side.standing() == BackupSide.Standing.CURRENT)) {
                return BackUpSnapshot.findLoss(ended.result());
            }
        }
        return Optional.empty();
    }

    /** Returns the restored hosts if the snapshot was created on one of them. A download for the plan is no backup. */
    private static Set<String> listHostsWithOnlyCopy(RunPlan plan) {
        var hosts = new TreeSet<String>();
        boolean isOnlyOnHosts = false;
        for (var step : plan.steps()) {
            for (var host : step.actions().keySet()) {
                for (var action : step.actionsOn(host)) {
                    if (action instanceof RestoreSnapshot restore) {
                        hosts.add(host);
                        isOnlyOnHosts |= restore.sizeInPlace().isPresent();
                    }
                }
            }
        }
        return isOnlyOnHosts ? hosts : Set.of();
    }

    private static boolean hasCommittedRestore(FollowUpCommandSuggester run) {
        return run.isRunCommitted() && run.hasStepWithExecutionRole(ControlPlaneRoles.RESTORES_DATA);
    }

    /** Returns a sentence that says where the replaced data is, once a run has passed its commit step. */
    public static Optional<String> describeOldData(FollowUpCommandSuggester run) {
        if (!hasCommittedRestore(run)) {
            return run.isRunCommitted() ? describeRetiredData(run) : Optional.empty();
        }
        var replaced = ReplacedDataFinder.findReplacedData(run.plan());
        boolean acceptsLoss = run.findInputs().orElse(Map.of()).values().stream()
                .anyMatch(value -> value.contains(RecoverySource.DELETED_DATABASE_CODE));
        return replaced.isEmpty()
                ? Optional.empty()
                : Optional.of("The hosts retain the old data in " + ReplacedDataFinder.formatDirectories(replaced)
                        + (acceptsLoss ? ", except for any deleted database." : "."));
    }

    /** A rejoined member may have acknowledged writes that the cluster never had. */
    private static Optional<String> describeRetiredData(FollowUpCommandSuggester run) {
        var retired = ReplacedDataFinder.listRetiredDirectories(run.plan());
        return retired.isEmpty()
                ? Optional.empty()
                : Optional.of("The old data is retained in " + String.join(", ", retired) + ".");
    }

    private static List<String> describeWayBack(FollowUpCommandSuggester run) {
        boolean isRevertRefused = run.hasStepWithExecutionRole(ControlPlaneRoles.RESTORES_DATA)
                && run.findInputs()
                        .flatMap(inputs -> RestoreReversal.findFixedParameter(run.plan(), inputs))
                        .isPresent();
        if (!isRevertRefused) {
            return List.of(
                    "way back: " + SuggestedCommand.of("revert", run.run()).inBackticks() + " "
                            + run.describeEffectOfRevertCommand());
        }
        var lines =
                new ArrayList<>(List.of("way back: these commands restore the old data and lose all later writes:"));
        try {
            var finished = PreviousRun.of(run.run(), run.events());
            for (var command : RestoreReversal.listAlternativeCommands(finished, SuggestedCommand::withInventory)) {
                lines.add("  " + command);
            }
        } catch (UsageException e) {
            throw new IllegalStateException("a committed run has no start record", e);
        }
        return List.copyOf(lines);
    }

    private static Optional<Path> findSavedSnapshot(RunPlan.Step step, Action action) {
        return switch (action) {
            case StreamSnapshot stream -> Optional.of(stream.target());
            case TransferAction.FetchFile fetch when step.type().equals("salvage") -> Optional.of(fetch.target());
            case VerifyReplayAction replay -> Optional.of(replay.target());
            case Action _ -> Optional.empty();
        };
    }

    private static String describeSnapshot(Path file) {
        try (var snapshot = SnapshotFile.open(file)) {
            return "Saved " + file + ": " + ByteSizeFormatter.format(snapshot.size()) + ", revision "
                    + snapshot.readRevision() + ".";
        } catch (InvalidSnapshotException unreadable) {
            // A later step may have moved the file, or another controller may have saved it.
            return "Saved " + file + ", which cannot be read now: " + unreadable.getMessage();
        }
    }
}
