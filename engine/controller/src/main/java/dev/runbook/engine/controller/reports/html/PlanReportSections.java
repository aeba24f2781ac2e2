package dev.runbook.engine.controller.reports.html;

import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.SecretMasker;
import dev.runbook.api.model.SecretMasker.OutputPolicy;
import dev.runbook.engine.controller.reports.RunHistory;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The sections that the HTML reports of a run and of a plan have in common.
 *
 * @param checksums the SHA-256 checksums of the runbook, the inventory and the files sent to hosts, by file name
 */
record PlanReportSections(
        boolean planOnly,
        List<String> warnings,
        List<FileDiffView> edits,
        List<StepView> steps,
        List<VerificationTableRow> verification,
        Map<String, String> inputs,
        Map<String, String> checksums) {
    static PlanReportSections of(RunEvent.RunInvocation call, RunHistory history, boolean planOnly) {
        var inventories = String.join(" ", call.inventories());
        var inputs = new LinkedHashMap<String, String>();
        inputs.put("runbook", call.runbookFile());
        inputs.put("inventory", inventories);
        new TreeMap<>(call.inputs())
                .forEach((name, value) -> inputs.put(
                        name.startsWith("--") ? name : "-e " + name,
                        SecretMasker.isSecret(name, value) ? SecretMasker.MASK : SecretMasker.maskSecrets(value)));
        var sums = new LinkedHashMap<>(call.listRunbookHashes());
        call.inventorySha256().ifPresent(sum -> sums.put(inventories, sum));
        history.plannedSteps().stream()
                .flatMap(RunPlan.Step::streamActions)
                .filter(TransferAction.SendFile.class::isInstance)
                .map(TransferAction.SendFile.class::cast)
                .forEach(file -> sums.putIfAbsent(file.source().toString(), file.sha256()));
        var review = history.findPlanReviewRecord().orElse(new RunEvent.PlanReview(List.of(), List.of()));
        var steps = history.plannedSteps().stream()
                .map(step -> StepView.of(step, history, planOnly))
                .toList();
        return new PlanReportSections(
                planOnly,
                review.warnings(),
                OutputPolicy.current().showsFileContent() ? FileDiffView.of(review.edits(), history) : List.of(),
                steps,
                VerificationTableRow.of(history),
                inputs,
                sums);
    }

    boolean isVerificationSkipped() {
        return !planOnly && verification.stream().noneMatch(VerificationTableRow::isReached);
    }
}
