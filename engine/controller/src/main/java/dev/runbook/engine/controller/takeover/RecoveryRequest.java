package dev.runbook.engine.controller.takeover;

import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.language.RunbookLoadRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Names an earlier run that this process is going to resume, roll back or revert.
 *
 * @param inventory provides the inventories. If it has none, the run's own are used. Its runbook is ignored.
 * @param secrets the values of the run's secret inputs, which no journal contains
 * @param takeoverHost the host from which to read the plan, or empty to use the journal on this machine
 * @param trustedPlanDigest the SHA-256 of a stored plan that the operator has reviewed; see {@link StoredPlanTrust}
 * @param stopsOtherProcess whether to stop another process on this machine that is still executing the run
 * @param filesToUpload the current locations of files that the run still has to upload
 */
public record RecoveryRequest(
        Purpose purpose,
        String run,
        RunbookLoadRequest inventory,
        Secrets secrets,
        Optional<String> takeoverHost,
        Optional<String> trustedPlanDigest,
        boolean stopsOtherProcess,
        List<Path> filesToUpload) {
    /** The constants are named after the commands. */
    public enum Purpose {
        RESUME,
        ROLLBACK,
        REVERT
    }

    public RecoveryRequest {
        filesToUpload = List.copyOf(filesToUpload);
    }
}
