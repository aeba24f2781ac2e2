package dev.runbook.ansible.play;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleTrait;
import dev.runbook.engine.jinja.Values;
import java.util.List;
import java.util.Map;

/** The module {@code group_by}. */
public final class GroupByModule extends AbstractModule<GroupByModule.Arguments> {
    public record Arguments(String group, List<String> parents) {}

    public GroupByModule() {
        super("group_by", ModuleTrait.NEEDS_NO_HOST, ModuleTrait.CHANGES_GROUPS);
    }

    @Override
    public Arguments read(ModuleContext context) {
        var arguments = context.arguments();
        var parents = Values.splitList(arguments.take("parents").orElse("all")).stream()
                .map(name -> name.replace(' ', '-'))
                .toList();
        return new Arguments(arguments.takeText("key").replace(' ', '-'), parents);
    }

    @Override
    public ModuleCall call(Arguments arguments, ModuleContext context) {
        return new ModuleCall.Membership(
                context.hostName(),
                List.of(arguments.group()),
                arguments.parents(),
                Map.of(),
                Map.of("add_group", arguments.group(), "parent_groups", arguments.parents()));
    }
}
