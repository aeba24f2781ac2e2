package dev.runbook.ansible.commands;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.api.module.ModuleTrait;
import java.util.Map;

/** A module that runs a command line of the task's author. */
abstract class ProgramModule extends AbstractModule<CommandArguments> {
    private final Map<String, Object> fieldsInCheckMode;

    /** Creates a module that returns {@code fieldsInCheckMode} when check mode skips its command. */
    ProgramModule(String name, Map<String, Object> fieldsInCheckMode, ModuleTrait... traits) {
        super(name, traits);
        this.fieldsInCheckMode = fieldsInCheckMode;
    }

    /** Returns the fields of a task that {@code creates} or {@code removes} has skipped for the given reason. */
    Map<String, Object> describeSkip(String reason) {
        return Map.of(
                "msg",
                reason.replaceFirst(
                        "^skipped, since (.*) (exists|does not exist)$", "Did not run command since '$1' $2"));
    }

    @Override
    public ModuleSyntax syntax() {
        return ModuleSyntax.USUAL.withText(ModuleSyntax.Text.COMMAND_LINE);
    }

    @Override
    public final ModuleCall.Command call(CommandArguments arguments, ModuleContext context) {
        return new Program(arguments, context).toCall(this::describeSkip);
    }

    @Override
    public final ModuleCall callInCheckMode(CommandArguments arguments, ModuleContext context) {
        return Program.predict(call(arguments, context), fieldsInCheckMode);
    }
}
