package dev.runbook.cli.catalog;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.options.ShippedFileLocator;
import dev.runbook.cli.terminal.AbstractCommand;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.reports.json.CliJsonOutput;
import dev.runbook.engine.formats.text.OutputStyle;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/** The {@code runbook list} command. */
@Command(name = "list", description = "Lists the shipped runbooks by situation, and says when to use each runbook.")
public final class ListRunbooksCommand extends AbstractCommand {

    public ListRunbooksCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws UsageException {
        var entries = RunbookCatalog.read(new ShippedFileLocator(environment).runbookDirectory())
                .entries();
        entries.forEach(entry ->
                terminal.emitJson(new CliJsonOutput.RunbookListed(entry.name(), entry.situation(), entry.useWhen())));
        terminal.printText(renderRunbookList(entries, terminal.style()));
        return ExitCode.DONE;
    }

    private static List<String> renderRunbookList(List<RunbookCatalog.Entry> entries, OutputStyle style) {
        int width =
                entries.stream().mapToInt(entry -> entry.name().length()).max().orElse(1);
        var lines = new ArrayList<String>();
        for (var situation :
                entries.stream().map(RunbookCatalog.Entry::situation).distinct().toList()) {
            lines.add(style.bold(situation + ":"));
            entries.stream()
                    .filter(entry -> entry.situation().equals(situation))
                    .forEach(entry -> lines.add(("  %-" + width + "s  %s").formatted(entry.name(), entry.useWhen())));
            lines.add("");
        }
        lines.add("If you do not know what is wrong, run "
                + SuggestedCommand.of("doctor").withInventory().inBackticks() + ".");
        lines.add("Run `runbook show NAME` to see the inputs of a runbook and an example.");
        lines.add("To recover deleted Kubernetes objects without a restore, use `runbook undelete`.");
        return lines;
    }
}
