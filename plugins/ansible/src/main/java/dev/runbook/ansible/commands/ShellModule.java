package dev.runbook.ansible.commands;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.ansible.support.ArgumentRules;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.api.module.AnsibleModule;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.api.module.ModuleTrait;
import java.util.Optional;

/** The module {@code shell}. */
public final class ShellModule extends AbstractModule<CommandArguments> {
    public ShellModule() {
        super("shell", ModuleTrait.CAN_DETACH, ModuleTrait.RUNS_PROGRAM);
    }

    @Override
    public CommandArguments read(ModuleContext context) {
        ArgumentRules.ofCommand(context)
                .requireAny(
                        "one of the following is required: _raw_params, cmd, argv",
                        ModuleSyntax.FREE_FORM,
                        "cmd",
                        "argv")
                .forbid("Unsupported parameters for (shell) module: expand_argument_vars", "expand_argument_vars");
        return CommandArguments.read(context, /* usesShell= */ true, Optional.empty());
    }

    @Override
    public ModuleCall call(CommandArguments arguments, ModuleContext context) {
        return new Program(arguments, context).toCall();
    }

    @Override
    public ModuleCall callInCheckMode(CommandArguments arguments, ModuleContext context) {
        return Program.predict(new Program(arguments, context).toCall(), Program.NOT_RUN);
    }

    @Override
    public Optional<AnsibleModule<?>> findVariant(ModuleContext context) {
        return DetachedReboot.find(context, /* usesShell= */ true);
    }

    @Override
    public ModuleSyntax syntax() {
        return ModuleSyntax.USUAL.withText(ModuleSyntax.Text.COMMAND_LINE);
    }

    @Override
    public ModuleReference reference() {
        return Program.REFERENCE
                .returns("rc stdout stdout_lines stderr stderr_lines", ModuleReference.ALWAYS)
                .returns("cmd msg", ModuleReference.ALWAYS)
                .lacks("start end delta", SharedNotes.MISSING_START);
    }
}
