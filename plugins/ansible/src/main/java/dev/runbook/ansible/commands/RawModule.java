package dev.runbook.ansible.commands;

import dev.runbook.ansible.support.Tasks;
import dev.runbook.api.module.AnsibleModule;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.api.module.ModuleTrait;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The module {@code raw}. */
public final class RawModule implements AnsibleModule<CommandArguments> {
    @Override
    public List<String> names() {
        return List.of("raw");
    }

    @Override
    public CommandArguments read(ModuleContext context) {
        return CommandArguments.read(context, /* usesShell= */ true, Optional.empty());
    }

    @Override
    public ModuleCall call(CommandArguments arguments, ModuleContext context) {
        return new Program(arguments, context).toCall();
    }

    @Override
    public ModuleCall callInCheckMode(CommandArguments arguments, ModuleContext context) {
        return Program.predict(new Program(arguments, context).toCall(), Map.of());
    }

    @Override
    public Set<ModuleTrait> traits() {
        return Set.of(ModuleTrait.RUNS_PROGRAM);
    }

    @Override
    public ModuleSyntax syntax() {
        return ModuleSyntax.USUAL.withText(ModuleSyntax.Text.COMMAND_LINE);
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
