package dev.runbook.cli.inventory;

import dev.runbook.api.model.Problem;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.options.InventoryOptions;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.terminal.AtomicFile;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.hosts.SimulatedNodeFactory;
import dev.runbook.engine.controller.reports.json.CliJsonOutput;
import dev.runbook.engine.controller.reports.json.JsonOutputEnums;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.RunbookLoader.HostSelectionResult;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.file.FactsFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "facts",
        description = {
            "Gathers and records the facts needed for planning from the hosts in an inventory (-i). Secrets are"
                    + " masked. Makes no changes.",
            "Use `runbook plan --simulate --facts FILE` to create a plan from the recorded facts without connecting to"
                    + " any host."
        })
public final class FactsCommand extends AbstractConnectingCommand {
    @Parameters(
            paramLabel = "HOSTPATTERN",
            arity = "0..1",
            description = "The hosts to gather facts from. Default: the etcd and kube_control_plane groups.")
    @Nullable
    String pattern;

    @Mixin
    final InventoryOptions inventory = new InventoryOptions(environment);

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description = "The output file. Default: standard output.")
    @Nullable
    Path file;

    public FactsCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws Exception {
        var request = new CliHostConnector(connections)
                .attachCredentials(
                        RunbookTargetOptions.buildInventoryRequest(environment, inventory.requireInventories()));
        var selected = RunbookLoader.loadHosts(request, Optional.ofNullable(pattern));
        terminal.printProblems(selected.problems());
        if (selected.problems().stream().anyMatch(Problem::isError)
                || selected.hosts().isEmpty()) {
            return ExitCode.BAD_INPUT;
        }
        return recordFacts(terminal, selected);
    }

    private ExitCode recordFacts(Terminal terminal, HostSelectionResult selected) throws UsageException, IOException {
        var clock = environment.clock();

        try (var fleet = new CliHostConnector(connections).open(selected.hosts())) {
            SimulatedNodeFactory.notifyIfHostsAreSimulated(fleet, terminal::printNote);
            var gathered = FactGatheringProgress.gatherFacts(
                    terminal, fleet, selected.inventory().listHostsByGroup(), clock);
            if (!gathered.unreachable().isEmpty()) {
                terminal.printProblems(gathered.unreachable());
                return ExitCode.PREFLIGHT;
            }
            gathered.facts().hosts().values().forEach(host -> terminal.printProblems(host.problems()));
            writeFacts(terminal, gathered.facts(), clock.instant());
            return ExitCode.DONE;
        }
    }

    private void writeFacts(Terminal terminal, ClusterFacts facts, Instant now) throws UsageException {
        if (file == null) {
            terminal.printDocument(
                    terminal.isJsonEnabled()
                            ? FactsFile.writeSingleLine(facts, now) + "\n"
                            : FactsFile.write(facts, now));
            return;
        }
        AtomicFile.writePrivate(file, FactsFile.write(facts, now));
        terminal.emitJson(new CliJsonOutput.FileWritten(file.toString(), JsonOutputEnums.FileKind.FACTS));
        terminal.printNote(file + ": recorded facts from "
                + String.join(", ", facts.hosts().keySet()) + "; values that look like secrets are masked");
    }
}
