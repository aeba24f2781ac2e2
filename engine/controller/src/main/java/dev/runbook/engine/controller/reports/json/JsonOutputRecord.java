package dev.runbook.engine.controller.reports.json;

/**
 * One line of JSON output. The line's type is the record name in kebab case. Components may be added freely, but
 * removing a component or changing its meaning requires a new {@link JsonLinesWriter#VERSION}.
 */
public sealed interface JsonOutputRecord
        permits CliJsonOutput,
                PlanJsonOutput,
                ProblemJsonOutput,
                ProgressJsonOutput,
                SimulationJsonOutput,
                DocumentationJsonOutput,
                RunEventJsonOutput,
                RunJsonOutput,
                JsonOutputRecord.PluginJsonOutput {

    /** A line that a plugin defines. The name of the record must differ from the names of all other lines. */
    non-sealed interface PluginJsonOutput extends JsonOutputRecord {}
}
