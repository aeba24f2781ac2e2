package dev.runbook.cli.options;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.engine.language.AllowedProblems;
import dev.runbook.engine.transport.SudoLogPolicy;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/** Reads from a command line whether confidential data may enter sudo's I/O log. */
public final class SudoLogOption {
    private SudoLogOption() {}

    public static SudoLogPolicy choosePolicy(CommandEnvironment environment, CommandSpec command) {
        var option = command.findOption("--extra-vars");
        List<String> values = option == null ? null : option.getValue();
        if (values != null) {
            // A file is left out, because it may be a pipe, which the command could not read again.
            var arguments = values.stream()
                    .filter(value -> !value.startsWith("@") && value.contains(AllowedProblems.SUDO_IO_LOG))
                    .toList();
            if (!arguments.isEmpty()
                    && AllowedProblems.allowsSudoLog(RunbookTargetOptions.buildInventoryRequest(environment, List.of())
                            .withValues(RunbookTargetOptions.toInputArguments(arguments)))) {
                return SudoLogPolicy.ACCEPT;
            }
        }
        return command.name().equals("rollback") ? SudoLogPolicy.REPORT : SudoLogPolicy.REFUSE;
    }
}
