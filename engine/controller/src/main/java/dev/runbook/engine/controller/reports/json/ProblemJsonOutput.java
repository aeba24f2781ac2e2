package dev.runbook.engine.controller.reports.json;

import dev.runbook.api.model.Severity;
import dev.runbook.api.step.Doc;
import java.util.Optional;
import java.util.OptionalInt;

/** JSON output lines about errors and warnings. */
public sealed interface ProblemJsonOutput extends JsonOutputRecord {
    @Doc("An error, a warning or a note.")
    record Problem(
            @Doc(
                    "The severity of the problem. An error blocks the run, a warning asks for a decision, and a note needs none.")
            Severity severity,

            @Doc("The problem code, which is either a stable name in kebab case or the number of a lint rule.")
            String code,

            ProblemLocation where,
            @Doc("A one-line description of the problem.") String summary,

            @Doc("A hint on how to fix the problem. May be empty.")
            String next)
            implements ProblemJsonOutput {}

    @Doc("The location of a problem, which can be in a file, on a host, or on the command line.")
    record ProblemLocation(
            JsonOutputEnums.LocationKind kind,

            @Doc("The file path, as specified on the command line.")
            Optional<String> file,

            @Doc("The line number, starting at 1.") OptionalInt line,

            @Doc("The column number in UTF-16 code units, starting at 1.")
            OptionalInt column,

            @Doc("The length of the highlighted text, in UTF-16 code units.")
            OptionalInt length,

            Optional<String> host,
            @Doc("The name of the step.") Optional<String> step) {}
}
