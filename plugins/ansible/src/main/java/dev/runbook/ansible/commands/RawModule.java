package dev.runbook.ansible.commands;

import dev.runbook.ansible.support.SharedNotes;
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
                .differsHarmlessly("stderr", SharedNotes.DIFFERENT_STDERR, "that line does not come from the command")
                .returns("rc stdout stdout_lines stderr stderr_lines", ModuleReference.ALWAYS);
    }
}
