package dev.runbook.ansible.commands;

import dev.runbook.api.module.AnsibleModule;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.ModuleTrait;
import java.util.Optional;

/** The module {@code shell}. */
public final class ShellModule extends ProgramModule {
    public ShellModule() {
        super("shell", Program.NOT_RUN, ModuleTrait.CAN_DETACH, ModuleTrait.RUNS_PROGRAM);
    }

    @Override
    public CommandArguments read(ModuleContext context) {
        Program.requireCommand(context)
                .forbid("Unsupported parameters for (shell) module: expand_argument_vars", "expand_argument_vars");
        return CommandArguments.read(context, /* usesShell= */ true, Optional.empty());
    }

    @Override
    public Optional<AnsibleModule<?>> findVariant(ModuleContext context) {
        return DetachedReboot.find(context, /* usesShell= */ true);
    }

    @Override
    public ModuleReference reference() {
        return Program.REFERENCE;
    }
}
