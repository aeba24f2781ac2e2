package dev.runbook.engine.controller.reports;

import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.runtime.simulator.prove.SimulationResults;
import java.util.ArrayList;
import java.util.List;

/**
 * Formats the results of the failure simulation in {@code runbook prove}. Shows the number of scenarios and one trace
 * for each cause of an invariant violation.
 */
public record SimulationResultFormatter(OutputStyle style) {

    public List<String> render(SimulationResults results) {
        var lines = new ArrayList<String>();
        lines.add(style.bold(CountFormatter.format(results.scenarioCount(), "failure scenario")) + ":");
        results.kinds().forEach((kind, count) -> lines.add("  %6d  %s".formatted(count, kind)));
        lines.add("Final states:");
        results.finalStates().forEach((end, count) -> lines.add("  %6d  %s".formatted(count, end)));
        results.groupFailuresByCause().forEach((verdict, count) -> {
            lines.add("");
            lines.add(style.red("Violation") + " in " + CountFormatter.format(count, "scenario") + "; shortest trace:");
            verdict.trace().forEach(line -> lines.add("  " + line));
        });
        lines.add("");
        lines.add(
                results.failed().isEmpty()
                        ? style.green(results.formatSummary())
                                + ": in every scenario, the run is applied completely, rolled back, or ended at a"
                                + " checkpoint or at a command without an undo."
                        : style.red(results.formatSummary()) + ".");
        return lines;
    }
}
