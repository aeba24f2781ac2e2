package dev.runbook.ansible.commands;

import dev.runbook.ansible.support.Tasks;
import dev.runbook.api.module.AnsibleModule;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.api.module.ModuleTrait;
import dev.runbook.api.module.StepReport;
import dev.runbook.api.step.RawStepParameter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** The module {@code command}. */
public final class CommandModule extends ProgramModule {
    public CommandModule() {
        super("command", Program.NOT_RUN, ModuleTrait.CAN_DETACH, ModuleTrait.RUNS_PROGRAM);
    }

    @Override
    public CommandArguments read(ModuleContext context) {
        Program.requireCommand(context)
                .forbid("parameters are mutually exclusive: _raw_params|cmd|argv", ModuleSyntax.FREE_FORM, "argv");
        return CommandArguments.read(context, /* usesShell= */ false, Optional.empty());
    }

    @Override
    public Optional<AnsibleModule<?>> findVariant(ModuleContext context) {
        return DetachedReboot.find(context, /* usesShell= */ false);
    }

    @Override
    public ModuleSyntax syntax() {
        return super.syntax()
                .withSharedName(new ModuleSyntax.SharedName(
                        ModuleSyntax.SharedName.ANY_TEXT,
                        List.of("cmd", "creates", "removes", "stdin"),
                        List.of("undo", "changes", "read_only", "irreversible")));
    }

    @Override
    public StepReport reportTypedStep(Supplier<RawStepParameter> parameters) {
        return new StepReport() {
            @Override
            public Optional<Set<String>> listFields() {
                return Optional.empty();
            }

            @Override
            public void addFields(Ending ending, Map<Object, Object> result) {
                if (ending.hasRunCommand()) {
                    // As for the module, a command that has failed may have changed something.
                    result.put("changed", !parameters.get().field("read_only").hasValue(true));
                }
            }
        };
    }

    @Override
    public ModuleReference reference() {
        return Program.REFERENCE.refusesIf(
                Tasks.has("strip_empty_ends", "(?i)false|no")
                        .and(ModuleContext::handlesFailure)
                        .and(Tasks.reads("rc")),
                "strip_empty_ends",
                "with `false`, a shell starts the command, so `rc` is 127 for a missing binary and above 128 "
                        + "after a signal",
                "remove the argument if a task tests such a status");
    }
}
