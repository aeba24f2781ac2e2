package dev.runbook.ansible.commands;

import dev.runbook.ansible.support.Tasks;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.ModuleTrait;
import java.util.Map;
import java.util.Optional;

/** The module {@code raw}. */
public final class RawModule extends ProgramModule {
    public RawModule() {
        super("raw", Map.of(), ModuleTrait.RUNS_PROGRAM);
    }

    @Override
    public CommandArguments read(ModuleContext context) {
        return CommandArguments.read(context, /* usesShell= */ true, Optional.empty());
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY
                .warnsIf(
                        Tasks.reads("stdout", "stderr"),
                        "stdout stderr",
                        "the command has no terminal, so its two outputs stay apart, and have no carriage returns or trailing line breaks",
                        "trim the output, or use `stdout_lines`")
                .returns("rc stdout stdout_lines stderr stderr_lines", ModuleReference.ALWAYS);
    }
}
