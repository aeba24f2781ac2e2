package dev.runbook.engine.controller.reports.html;

import dev.runbook.api.action.Probe;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.engine.controller.reports.ActionRecord;
import dev.runbook.engine.controller.reports.ReportExtension;
import dev.runbook.engine.controller.reports.ReportExtension.VerifiedValue;
import dev.runbook.engine.controller.reports.RunHistory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A row in a report's verification table, with an expected value and the actual value. The actual value is empty if the
 * run did not reach the check.
 */
record VerificationTableRow(
        String label, String predicted, String actual, VerificationState state, List<String> hosts) {
    enum VerificationState {
        EQUAL,
        DIFFERENT,
        NOT_REACHED
    }

    boolean isEqual() {
        return state == VerificationState.EQUAL;
    }

    boolean isDifferent() {
        return state == VerificationState.DIFFERENT;
    }

    boolean isReached() {
        return state != VerificationState.NOT_REACHED;
    }

    /** Returns one table row for each value that a run or plan verifies. Hosts with the same result share a row. */
    static List<VerificationTableRow> of(RunHistory history) {
        var rows = new LinkedHashMap<List<Object>, VerificationTableRow>();
        for (var step : history.plannedSteps()) {
            history.getActionRecordsByHost(step.index())
                    .forEach((host, records) -> records.forEach(record -> {
                        if (record.action() instanceof WaitForProbeAction await
                                && await.direction().appliesToNormalRun()
                                && record.result()
                                        .filter(ActionResult::isSkipped)
                                        .isEmpty()) {
                            listVerifiedValues(await.probe(), record)
                                    .forEach(each -> mergeRow(rows, buildRow(each, host, record)));
                        }
                    }));
        }
        // Keep the table rows with the same label together, such as the member IDs of all hosts.
        var byValue = new LinkedHashMap<String, List<VerificationTableRow>>();
        rows.values()
                .forEach(row -> byValue.computeIfAbsent(row.label, _ -> new ArrayList<>())
                        .add(row));
        return byValue.values().stream().flatMap(List::stream).toList();
    }

    private static void mergeRow(LinkedHashMap<List<Object>, VerificationTableRow> rows, VerificationTableRow row) {
        rows.merge(List.of(row.label, row.predicted, row.actual, row.state), row, (before, _) -> {
            var hosts = new ArrayList<>(before.hosts);
            row.hosts.stream().filter(host -> !hosts.contains(host)).forEach(hosts::add);
            return new VerificationTableRow(row.label, row.predicted, row.actual, row.state, List.copyOf(hosts));
        });
    }

    private static VerificationTableRow buildRow(VerifiedValue each, String host, ActionRecord record) {
        return record.result()
                .map(result -> switch (result) {
                    case ActionResult.SuccessResult(var _, var note, var _, var _) ->
                        toRow(
                                each,
                                host,
                                VerificationState.EQUAL,
                                note.map(more -> "note: " + more).orElse(each.predicted()));
                    case ActionResult.UnchangedResult _ -> toRow(each, host, VerificationState.EQUAL, each.predicted());
                    case ActionResult.NotStartedResult _ -> toRow(each, host, VerificationState.NOT_REACHED, "");
                    case ActionResult other ->
                        buildFailedRow(
                                each,
                                host,
                                other.findFailure()
                                        .map(OperationFailure::summary)
                                        .orElse(""));
                })
                .orElseGet(() -> toRow(each, host, VerificationState.NOT_REACHED, ""));
    }

    private static VerificationTableRow buildFailedRow(VerifiedValue each, String host, String failureMessage) {
        return each.matched()
                ? toRow(each, host, VerificationState.EQUAL, each.predicted())
                : toRow(each, host, VerificationState.DIFFERENT, each.actual().orElse(failureMessage));
    }

    private static VerificationTableRow toRow(VerifiedValue value, String host, VerificationState state, String found) {
        return new VerificationTableRow(value.label(), value.predicted(), found, state, List.of(host));
    }

    private static List<VerifiedValue> listVerifiedValues(Probe probe, ActionRecord record) {
        var mismatches = record.result()
                .flatMap(ActionResult::findFailure)
                .flatMap(OperationFailure::mismatches)
                .orElse(Map.of());
        return ReportExtension.streamInstalled()
                .flatMap(extension -> extension.listVerifiedValues(probe, mismatches).stream())
                .toList();
    }
}
