package dev.runbook.cli.runs;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.cli.apply.ApplyWorkflow;
import dev.runbook.cli.inventory.CliHostConnector;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.options.ShippedFileLocator;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.ReportCollector;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.store.RunIdentityGenerator;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.etcd.operations.restore.EtcdRevertMethod;
import dev.runbook.etcd.operations.restore.RestoreReversal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Explains the revert that the engine has planned, and applies its runs after one confirmation.
 *
 * @param values additional inputs for the new run, which override the recorded inputs
 * @param unreachable a pattern that matches the hosts that are down
 * @param limit a pattern that matches the hosts to revert
 * @param details whether to show every action of the plans
 */
record RevertWorkflow(
        RunRecoveryWorkflow session,
        List<String> values,
        Optional<String> unreachable,
        Optional<String> limit,
        boolean details) {
    ExitCode revert(PreviousRun earlier) throws UsageException, IOException {
        if (RunIdentityGenerator.isSimulatedRunId(earlier.runId())) {
            session.connections().simulate(true);
        }
        var given = new CliHostConnector(session.connections()).attachCredentials(buildRequest(Path.of(""), values));
        if (earlier.canRevertFromRecords(session.engine().catalog())) {
            return createApplyWorkflow().revert(session.engine(), earlier, given, createSettings());
        }
        if (limit.isPresent()) {
            session.engine().abandonTakeover(earlier, session.inventory(), session.printer());
            throw new UsageException("run " + earlier.runId() + " cannot be reverted on only some hosts; omit --limit");
        }
        var planned = session.engine().planRevert(earlier, given, session.printer());
        if (planned.isEmpty()) {
            return ExitCode.BAD_INPUT;
        }
        var plan = planned.get();
        if (!(plan.method() instanceof EtcdRevertMethod method)) {
            throw new UsageException("run " + earlier.runId() + " cannot be reverted from the command line");
        }
        var terminal = session.terminal();
        for (var later : plan.laterRuns()) {
            terminal.printNote("warning: run " + later
                    + " is a later restore or upgrade of these hosts. This revert goes back further, to the"
                    + " state before run " + earlier.runId() + ". To undo only the later run, use "
                    + SuggestedCommand.of("revert", later).inBackticks() + ".");
        }
        boolean isUnfinished = !earlier.hasEnded() && !(method instanceof EtcdRevertMethod.VersionChange);
        if (isUnfinished) {
            terminal.println(
                    "Run " + earlier.runId()
                            + " is unfinished. After the restore, the revert starts the components that this run still keeps stopped, and closes the run.");
        }
        var code = switch (method) {
            case EtcdRevertMethod.VersionChange change -> changeVersion(change, earlier);
            case EtcdRevertMethod.SnapshotRestore restore -> restoreSnapshot(restore, earlier);
            case EtcdRevertMethod.RetainedDataRestore(var reversal) -> restoreRetainedData(reversal, earlier);
        };
        if (code != ExitCode.DONE || !isUnfinished) {
            return code;
        }
        terminal.println("");
        earlier.releaseDirectoryLock();
        return session.closeRevertedRun(earlier.runId());
    }

    private ExitCode changeVersion(EtcdRevertMethod.VersionChange change, PreviousRun earlier)
            throws UsageException, IOException {
        var terminal = session.terminal();
        terminal.println("Reverting run " + earlier.runId() + ": the members will return to etcd " + change.version()
                + " one at a time. No writes will be lost.");
        var workflow = createApplyWorkflow();
        workflow.setRevertedRun(earlier.runId());
        var request = buildRequest(
                new ShippedFileLocator(session.terminal().environment()).resolveRunbook(change.runbook()),
                Stream.concat(change.inputs().stream(), values.stream()).toList());
        var code = workflow.apply(request, session.connections(), createSettings());
        if (code == ExitCode.PREFLIGHT && change.restoreCommand().isPresent()) {
            terminal.printNote(
                    "If you cannot fix this, restore the snapshot taken before the run. All writes since that snapshot"
                            + " will be lost:");
            terminal.printNote("  " + change.restoreCommand().get());
        }
        return code;
    }

    private ExitCode restoreSnapshot(EtcdRevertMethod.SnapshotRestore restore, PreviousRun earlier)
            throws UsageException, IOException {
        var terminal = session.terminal();
        if (restore.isSafetySnapshot()) {
            terminal.println("Reverting run " + earlier.runId()
                    + " restores the snapshot that was taken at the start of that run.");
            terminal.println("  All writes since that snapshot will be lost, and all Kubernetes clients will have to"
                    + " list their objects again.");
        }
        return applyRestore(restore.reversal(), restore.request(), Optional.empty(), earlier);
    }

    private ExitCode restoreRetainedData(RestoreReversal reversal, PreviousRun earlier)
            throws UsageException, IOException {
        var terminal = session.terminal();
        var salvageRun = RunIdentityGenerator.createRunIdentity(
                session.engine().store(), session.engine().clock());
        var snapshot = salvageRun.artifacts().resolve("retained.db");
        terminal.println("Reverting run " + earlier.runId()
                + " restores the data that the members had when that run stopped them.");
        terminal.println(
                "  All writes since the restore will be lost, and all Kubernetes clients will have to list their"
                        + " objects again.");
        terminal.println("First, a snapshot is created from the retained data directories. The cluster keeps running.");
        // The snapshot from an earlier attempt is not reused, because it may come from fewer hosts.
        var salvage = reversal.buildSalvageRequest(
                new ShippedFileLocator(session.terminal().environment()).resolveRunbook("salvage"), snapshot);
        var code =
                createApplyWorkflow().applyPrerequisite(salvage, salvageRun, session.connections(), createSettings());
        if (code != ExitCode.DONE) {
            suggestOtherSources(code, reversal, earlier);
            return code;
        }

        terminal.println("");
        code = applyRestore(reversal, reversal.buildRestoreRequest(snapshot), Optional.of(snapshot), earlier);
        if (code == ExitCode.DONE) {
            Files.deleteIfExists(snapshot);
        }
        return code;
    }

    private void suggestOtherSources(ExitCode salvageResult, RestoreReversal reversal, PreviousRun earlier)
            throws UsageException {
        var terminal = session.terminal();
        if (salvageResult == ExitCode.ROLLED_BACK) {
            terminal.printNote("If the log cannot be replayed, for example because the log is damaged or the host has"
                    + " too little memory, use only the retained database. The plan shows how many log entries"
                    + " that database lacks:");
            terminal.printNote(
                    "  " + SuggestedCommand.of("revert", earlier.runId()).withInputs("database_only=true"));
        }
        if (salvageResult != ExitCode.BAD_INPUT && Files.exists(RestoreReversal.resolveSafetySnapshot(earlier))) {
            terminal.printNote(
                    "If the retained data cannot be used, restore the snapshot that was taken at the start of"
                            + " the run. That snapshot may lack the last writes before the restore:");
            terminal.printNote("  "
                    + SuggestedCommand.of("revert", earlier.runId())
                            .withInputs(reversal.findSnapshotInput() + "="
                                    + RestoreReversal.resolveSafetySnapshot(earlier)));
        }
    }

    private ExitCode applyRestore(
            RestoreReversal reversal, RunbookLoadRequest request, Optional<Path> salvaged, PreviousRun earlier)
            throws UsageException, IOException {
        var runs = new ArrayList<String>();
        var code = createApplyWorkflow()
                .applyRevert(earlier.runId(), request, salvaged, session.connections(), createSettings(), prepared -> {
                    reversal.requireRestoresSnapshot(prepared);
                    runs.add(prepared.plan().run().id());
                });
        if (code != ExitCode.DONE) {
            return code;
        }
        var skipped = reversal.findSkippedRestore(runs.getLast());
        skipped.ifPresent(session.terminal()::printNote);
        return skipped.isPresent() ? ExitCode.STUCK : code;
    }

    private RunbookLoadRequest buildRequest(Path runbook, List<String> inputs) {
        return RunbookTargetOptions.buildRequest(
                        session.terminal().environment(),
                        runbook,
                        session.inventory().inventories(),
                        inputs,
                        limit)
                .withUnreachableHosts(unreachable);
    }

    private ApplyWorkflow createApplyWorkflow() {
        var engine = session.engine();
        return new ApplyWorkflow(ReportCollector.none(session.terminal(), engine.clock()), engine.store());
    }

    private ApplyWorkflow.ApplySettings createSettings() {
        return new ApplyWorkflow.ApplySettings(session.assumeYes(), false, true, details, false);
    }
}
