package dev.runbook.cli.authoring;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.StepType;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.terminal.AbstractCommand;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.reports.StepDocGenerator;
import dev.runbook.engine.controller.reports.json.JsonOutputMapper;
import dev.runbook.engine.language.catalog.Catalog;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code runbook steps} command. */
@Command(name = "steps", description = "Lists all step types, or describes a single step type.")
public final class ListStepTypesCommand extends AbstractCommand {
    @Parameters(paramLabel = "TYPE", arity = "0..1", description = "The step type to describe, such as restore.")
    String type = "";

    public ListStepTypesCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws UsageException {
        if (type.isEmpty()) {
            for (StepType<?> stepType : Catalog.installed().types()) {
                terminal.emitJson(JsonOutputMapper.of(stepType));
                terminal.printText("%-16s %s".formatted(stepType.name(), stepType.summary()));
            }
            return ExitCode.DONE;
        }
        var stepType = Catalog.installed()
                .find(type)
                .orElseThrow(() -> new UsageException("unknown step type \"" + type + "\"; run "
                        + SuggestedCommand.of("steps").inBackticks() + " to list the step types"));
        terminal.emitJson(JsonOutputMapper.of(stepType));
        terminal.printText(StepDocGenerator.render(stepType));
        return ExitCode.DONE;
    }
}
