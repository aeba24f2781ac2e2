package dev.runbook.ansible.commands;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.api.action.Action;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The module {@code ping}. */
public final class PingModule extends AbstractModule<PingModule.Arguments> {
    public record Arguments(String data) {}

    public PingModule() {
        super("ping");
    }

    @Override
    public Arguments read(ModuleContext context) {
        return new Arguments(context.arguments().takeText("data", "pong"));
    }

    @Override
    public ModuleCall call(Arguments arguments, ModuleContext context) {
        if (arguments.data().equals("crash")) {
            return new ModuleCall.Failure("Task failed: Module failed: boom");
        }
        var action = RunCommandAction.createReadOnly(
                List.of("sleep", "0"), Optional.empty(), Action.NO_DEADLINE, "check the connection");
        return new ModuleCall.Command(action, ModuleCall.Purpose.REQUEST, _ -> Map.of("ping", arguments.data()));
    }

    @Override
    public ModuleCall callInCheckMode(Arguments arguments, ModuleContext context) {
        return call(arguments, context);
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY.returns("ping", ModuleReference.ALWAYS);
    }
}
