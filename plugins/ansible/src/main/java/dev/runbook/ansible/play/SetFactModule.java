package dev.runbook.ansible.play;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.api.module.InvalidArgumentException;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.api.module.ModuleTrait;
import dev.runbook.engine.jinja.Values;
import java.util.LinkedHashMap;
import java.util.Map;

/** The module {@code set_fact}. */
public final class SetFactModule extends AbstractModule<SetFactModule.Arguments> {
    public record Arguments(Map<String, Object> variables) {}

    public SetFactModule() {
        super("set_fact", ModuleTrait.NEEDS_NO_HOST, ModuleTrait.SETS_NAMED_VARIABLES);
    }

    @Override
    public ModuleSyntax syntax() {
        return ModuleSyntax.USUAL.withText(ModuleSyntax.Text.ARGUMENTS_AND_TEXT);
    }

    @Override
    public Arguments read(ModuleContext context) {
        var written = context.writtenArguments();
        var variables = new LinkedHashMap<String, Object>();
        for (var key : written.names()) {
            var name = toVariableName(written.evaluateName(key));
            written.evaluate(key).ifPresent(value -> variables.put(name, value));
        }
        variables.remove("cacheable");
        return new Arguments(variables);
    }

    private static String toVariableName(Object key) {
        var name = Values.toText(key);
        if (!name.matches("[A-Za-z_]\\w*") || name.matches("[Tt]rue|[Ff]alse|[Nn]one|not")) {
            throw new InvalidArgumentException(
                    "Invalid variable name '" + name + "'" + (key instanceof Long ? " of type 'int'." : "."));
        }
        return name;
    }

    @Override
    public ModuleCall call(Arguments arguments, ModuleContext context) {
        return new ModuleCall.Variables(
                arguments.variables(), Map.of("ansible_facts", arguments.variables()), /* isFromFile= */ false);
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY.warnsIf(
                context -> context.writtenArguments()
                        .findSource("cacheable")
                        .filter(text -> ModuleArguments.parseBoolean(text).orElse(true))
                        .isPresent(),
                "cacheable",
                "has no effect. The variable is not kept between runs, and is not in `ansible_facts`",
                "read the variable by its name, and store in a file what later runs need");
    }
}
