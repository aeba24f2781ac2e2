package dev.runbook.cli.authoring;

import dev.runbook.api.model.Problem;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.options.RunbookOptions;
import dev.runbook.cli.options.ShippedFileLocator;
import dev.runbook.cli.options.UnresolvedPathConverter;
import dev.runbook.cli.terminal.AbstractCommand;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.ReportCollector;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.planning.RunbookValidator;
import dev.runbook.engine.controller.reports.LintRuleDocGenerator;
import dev.runbook.engine.controller.reports.json.CliJsonOutput;
import dev.runbook.engine.controller.reports.json.JsonOutputMapper;
import dev.runbook.engine.controller.reports.json.JsonOutputRecord;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.language.RunbookLoader.ValidationResult;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.lint.Linter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code runbook validate} command. */
@Command(
        name = "validate",
        description =
                "Validates runbooks and any specified inventories, and reports all syntax and semantic errors. Does"
                        + " not connect to any host.")
public final class ValidateCommand extends AbstractCommand {
    private static final String ALL_RULES = "";

    @Mixin
    final RunbookOptions options = new RunbookOptions(environment);

    @Parameters(
            index = "1..*",
            paramLabel = "RUNBOOK",
            converter = UnresolvedPathConverter.class,
            description = "Additional runbooks to validate with the same inventories and inputs.")
    List<Path> moreRunbooks = new ArrayList<>();

    @Option(names = "--strict", description = "Exit with status 2 on warnings as well as errors.")
    boolean strict;

    @Option(
            names = "--sarif",
            paramLabel = "FILE",
            description = "Write the problems to a file in SARIF 2.1.0 format, for code scanning tools.")
    @Nullable
    Path sarif;

    /**
     * The lint rule to explain. It is declared as a help option so that picocli does not require a runbook argument.
     */
    @Option(
            names = "--explain",
            paramLabel = "RULE",
            arity = "0..1",
            fallbackValue = ALL_RULES,
            help = true,
            description = "Explain a lint rule, such as RB101. If no rule is specified, list all rules.")
    @Nullable
    String ruleToExplain;

    public ValidateCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws Exception {
        if (ruleToExplain != null) {
            explainLintRule(terminal, ruleToExplain);
            return ExitCode.DONE;
        }
        var reporting = ReportCollector.of(terminal, options, "validate");
        if (sarif != null) {
            reporting.enableSarif(sarif);
        }
        return reporting.runAndWriteReports(() -> validateAllRunbooks(reporting));
    }

    /** Validates every runbook, even after an invalid one, so that one invocation reports all problems. */
    private ExitCode validateAllRunbooks(ReportCollector reporting) {
        var result = validateRunbookFile(reporting, options.runbook());
        for (var argument : moreRunbooks) {
            if (validateRunbookFile(reporting, options.target.resolveRunbook(argument)) != ExitCode.DONE) {
                result = ExitCode.BAD_INPUT;
            }
        }
        return result;
    }

    private ExitCode validateRunbookFile(ReportCollector reporting, Path runbook) {
        var checked = new RunbookValidator(Catalog.installed())
                .validateWithFiles(
                        options.target.buildRequest(runbook),
                        new ShippedFileLocator(environment).resolveShippedInventory("simulated"));
        var problems = checked.problems();
        reporting.reportProblems(problems);
        int errors = (int) problems.stream().filter(Problem::isError).count();
        reporting.terminal().emitJson(toJsonLine(runbook, checked, errors, problems.size() - errors));
        if (errors > 0 || (strict && !problems.isEmpty())) {
            return ExitCode.BAD_INPUT;
        }
        var requiredInputs = describeRequiredInputs(checked);
        reporting
                .terminal()
                .printNote(runbook + ": " + CountFormatter.format(countRunbookSteps(checked), "step") + ", "
                        + (problems.isEmpty() ? "no problems found" : "no errors found")
                        + (requiredInputs.isEmpty()
                                ? ""
                                : "; inputs required at run time: " + String.join(", ", requiredInputs)));
        return ExitCode.DONE;
    }

    private static JsonOutputRecord toJsonLine(Path runbook, ValidationResult checked, int errors, int warnings) {
        return new CliJsonOutput.ValidationResult(
                runbook.toString(), countRunbookSteps(checked), errors, warnings, describeRequiredInputs(checked));
    }

    private static int countRunbookSteps(ValidationResult checked) {
        return checked.loaded().map(loaded -> loaded.runbook().steps().size()).orElse(0);
    }

    /** Describes the inputs that a run must provide. Validation does not depend on their values. */
    private static List<String> describeRequiredInputs(ValidationResult checked) {
        var lines = new ArrayList<String>();
        for (var input : checked.missingInputs()) {
            var line = input.formatExampleOption();
            if (input.from().isPresent() && !input.mustBeProvided()) {
                line += " (if this input is omitted, the runbook "
                        + input.from().get() + " creates the file)";
            }
            lines.add(line);
        }
        return lines;
    }

    private static void explainLintRule(Terminal terminal, String name) throws UsageException {
        if (name.equals(ALL_RULES)) {
            for (var rule : new Linter(Catalog.installed()).listRules()) {
                terminal.emitJson(JsonOutputMapper.of(rule));
                terminal.printText(LintRuleDocGenerator.renderListEntry(rule));
            }
            return;
        }
        var linter = new Linter(Catalog.installed());
        var rule = linter.findRule(name)
                .orElseThrow(() ->
                        new UsageException("unknown lint rule \"" + name + "\"; " + linter.suggestRuleName(name)));
        terminal.emitJson(JsonOutputMapper.of(rule));
        terminal.printText(LintRuleDocGenerator.render(rule));
    }
}
