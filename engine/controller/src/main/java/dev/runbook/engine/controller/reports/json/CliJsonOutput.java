package dev.runbook.engine.controller.reports.json;

import dev.runbook.api.step.Doc;
import java.util.List;
import java.util.Optional;

/** The JSON output records that describe a CLI invocation, such as a validation result or a written file. */
public sealed interface CliJsonOutput extends JsonOutputRecord {
    @Doc("The result of the validate command.")
    record ValidationResult(
            String runbook,

            @Doc("The number of steps, or 0 if the runbook cannot be read.")
            int steps,

            int errors,
            int warnings,

            @Doc("The inputs that must be set when the runbook is run.")
            List<String> missingInputs)
            implements CliJsonOutput {}

    @Doc("Reports that the command line named a runbook that is shipped with this program, instead of a file.")
    record ShippedRunbook(
            @Doc("The path of the runbook in the installation directory.")
            String file) implements CliJsonOutput {}

    @Doc("A shipped runbook in the output of the list command.")
    record RunbookListed(
            String name,

            @Doc("The heading under which the runbook is listed.")
            String situation,

            @Doc("A sentence that says when to use the runbook.")
            String useWhen)
            implements CliJsonOutput {}

    @Doc("The result of the show command.")
    record RunbookShown(
            String file,
            @Doc("The name field of the runbook.") String title,
            String description,
            List<RunbookInput> inputs,
            @Doc("The lines of the example commands.") List<String> examples)
            implements CliJsonOutput {}

    @Doc("An input of a runbook.")
    record RunbookInput(
            String name,
            String type,
            boolean required,

            @Doc("The default as it is written on the command line. A secret is masked.")
            Optional<String> defaultValue,

            List<String> choices,
            String description) {}

    @Doc("A file was written.")
    record FileWritten(
            @Doc("The file path, as specified on the command line.")
            String file,

            JsonOutputEnums.FileKind content) implements CliJsonOutput {}

    @Doc("The command was rejected, and no host was changed.")
    record CommandRefused(
            @Doc("A one-line description of the reason.") String summary, int exitCode) implements CliJsonOutput {}
}
