package dev.runbook.cli.catalog;

import dev.runbook.api.model.Problem;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.options.ShippedFileLocator;
import dev.runbook.cli.options.UnresolvedPathConverter;
import dev.runbook.cli.terminal.AbstractCommand;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.engine.language.RunbookOutline;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code runbook show} command. */
@Command(
        name = "show",
        description = "Shows what a runbook does, its inputs, and examples. Does not connect to any host.")
public final class ShowRunbookCommand extends AbstractCommand {
    @Parameters(
            paramLabel = "RUNBOOK",
            converter = UnresolvedPathConverter.class,
            description = "A runbook file (YAML), or the name of a shipped runbook, such as restore.")
    Path argument = Path.of("");

    public ShowRunbookCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws UsageException {
        var shipped = new ShippedFileLocator(environment).findRunbook(argument);
        var file = shipped.orElse(argument);
        if (!Files.exists(environment.resolve(file))) {
            throw new UsageException("there is no shipped runbook or file named " + argument + "; " + suggestName());
        }
        var problems = new ArrayList<Problem>();
        var outline =
                RunbookOutline.read(file, RunbookTargetOptions.toInvocationEnvironment(environment), problems::add);
        terminal.printProblems(problems);
        if (outline.isEmpty() || problems.stream().anyMatch(Problem::isError)) {
            return ExitCode.BAD_INPUT;
        }
        var useWhen = shipped.isEmpty()
                ? Optional.<String>empty()
                : RunbookCatalog.read(new ShippedFileLocator(environment).runbookDirectory())
                        .find(argument.toString())
                        .map(RunbookCatalog.Entry::useWhen);
        var page = new RunbookHelpPage(argument.toString(), file, outline.get(), readHeaderComment(file), useWhen);
        terminal.emitJson(page.toJson());
        terminal.printText(page.render(terminal.style()));
        return ExitCode.DONE;
    }

    private String suggestName() {
        var similar = new ShippedFileLocator(environment)
                .suggestRunbook(argument)
                .map(List::of)
                .orElseGet(() -> new ShippedFileLocator(environment)
                        .listRunbookNames().stream()
                                .filter(name -> name.contains(argument.toString()))
                                .toList());
        return similar.isEmpty()
                ? "run `runbook list` to see the shipped runbooks"
                : "did you mean " + String.join(" or ", similar) + "?";
    }

    private RunbookHeaderComment readHeaderComment(Path file) throws UsageException {
        return RunbookHeaderComment.parse(
                TextFile.read(environment.resolve(file), file.toString(), UsageException::new));
    }
}
