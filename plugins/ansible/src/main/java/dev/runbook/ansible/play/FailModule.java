package dev.runbook.ansible.play;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleTrait;

/** The module {@code fail}. */
public final class FailModule extends AbstractModule<FailModule.Arguments> {
    public record Arguments(String message) {}

    public FailModule() {
        super("fail", ModuleTrait.NEEDS_NO_HOST, ModuleTrait.ONLY_REPORTS, ModuleTrait.ALWAYS_FAILS);
    }

    @Override
    public Arguments read(ModuleContext context) {
        Messages.requireKnownArguments(context, "msg");
        return new Arguments(
                Messages.format(context.writtenArguments().evaluate("msg").orElse("Failed as requested from task")));
    }

    @Override
    public ModuleCall call(Arguments arguments, ModuleContext context) {
        return new ModuleCall.Failure(arguments.message());
    }
}
