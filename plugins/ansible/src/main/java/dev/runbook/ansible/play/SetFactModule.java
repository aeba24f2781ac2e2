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
import java.util.Optional;

/** The module {@code set_fact}. */
public final class SetFactModule extends AbstractModule<SetFactModule.Arguments> {
    public record Arguments(Map<String, Object> variables, boolean isCacheable) {}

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
        return new Arguments(
                variables,
                Optional.ofNullable(variables.remove("cacheable"))
                        .flatMap(ModuleArguments::parseBoolean)
                        .orElse(false));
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
                arguments.variables(),
                Map.of("ansible_facts", arguments.variables()),
                arguments.isCacheable() ? ModuleCall.Variables.Origin.FACT : ModuleCall.Variables.Origin.TASK);
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY.differsHarmlessly(
                "cacheable",
                "the fact is not kept between runs",
                "Ansible keeps it only with `fact_caching`, and a task that reads a missing variable fails");
    }
}
