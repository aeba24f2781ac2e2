package dev.runbook.cli.apply;

import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.reports.PlanOverview;
import dev.runbook.engine.controller.reports.json.JsonOutputMapper;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.text.PlanFormatter;
import dev.runbook.etcd.cluster.downtime.ApiDowntimeFormatter;
import dev.runbook.etcd.cluster.downtime.DowntimeEstimate;
import dev.runbook.etcd.cluster.downtime.OutageJsonOutput;
import java.util.List;
import java.util.function.Supplier;

/**
 * Prints a plan as text or as JSON.
 *
 * @param details whether the text shows every action with its flags
 */
record PlanPrinter(Terminal terminal, boolean details) {
    /** Prints a plan. {@code comparison} describes the effect on the live data, and may take long. */
    void print(Plan plan, RunEvent.RunInvocation call, DowntimeEstimate outage, Supplier<List<String>> comparison) {
        if (terminal.isJsonEnabled()) {
            terminal.emitJson(JsonOutputMapper.of(plan));
            outage.forecast().ifPresent(predicted -> terminal.emitJson(OutageJsonOutput.of(predicted)));
            terminal.printLines(comparison.get());
            return;
        }
        terminal.printWrapped(List.of(new PlanFormatter(terminal.style()).renderTitle(plan)));
        var estimate = outage.forecast().stream()
                .map(predicted -> details
                        ? ApiDowntimeFormatter.format(predicted)
                        : ApiDowntimeFormatter.formatBriefly(predicted))
                .toList();
        var lines = new PlanOverview(plan, terminal.style(), details).render(call.inputs(), comparison.get(), estimate);
        if (details) {
            terminal.printLines(lines);
        } else {
            terminal.printWrapped(lines);
        }
    }
}
