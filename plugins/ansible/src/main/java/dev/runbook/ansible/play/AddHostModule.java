package dev.runbook.ansible.play;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.ansible.support.Conversions;
import dev.runbook.api.module.InvalidArgumentException;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleTrait;
import dev.runbook.api.module.WrittenArguments;
import dev.runbook.engine.jinja.LazyMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The module {@code add_host}. */
public final class AddHostModule extends AbstractModule<AddHostModule.Arguments> {
    private static final Pattern HOST_AND_PORT = Pattern.compile("([^:]+):(\\d{1,5})");

    /** The arguments. In a forecast, a variable may be a {@link WrittenArguments.UnknownValue}. */
    public record Arguments(String host, List<String> groups, Map<String, Object> variables) {}

    public AddHostModule() {
        super(
                "add_host",
                ModuleTrait.NEEDS_NO_HOST,
                ModuleTrait.RUNS_ON_FIRST_HOST,
                ModuleTrait.CHANGES_GROUPS,
                ModuleTrait.SETS_ANY_VARIABLE);
    }

    @Override
    public Arguments read(ModuleContext context) {
        var written = context.writtenArguments();
        var arguments = new ModuleArguments(new LinkedHashMap<>(), Set.of());
        for (var name : written.names()) {
            var value = name.matches("name|host(name)?|group(s|name)?")
                    ? written.evaluate(name)
                    : written.evaluateOrDefer(name);
            value.ifPresent(found -> arguments.put(name, found));
        }
        if (!arguments.alias("name", "host", "hostname").values().containsKey("name")) {
            throw new InvalidArgumentException("name, host or hostname needs to be provided");
        }
        var host = arguments.takeText("name");
        var address = HOST_AND_PORT.matcher(host);
        if (address.matches()) {
            host = address.group(1);
            arguments.put("ansible_ssh_port", Long.valueOf(address.group(2)));
        }
        var groups = Conversions.takeList(arguments.alias("groups", "group", "groupname"), "groups").stream()
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
        return new Arguments(host, groups, arguments.values());
    }

    @Override
    public ModuleCall call(Arguments arguments, ModuleContext context) {
        var variables = LazyMap.transform(
                arguments.variables(),
                value -> value instanceof WrittenArguments.UnknownValue unknown ? unknown.get() : value);
        var added = new TreeMap<>(
                Map.of("host_name", arguments.host(), "groups", arguments.groups(), "host_vars", variables));
        return new ModuleCall.Membership(
                arguments.host(), arguments.groups(), List.of(), arguments.variables(), Map.of("add_host", added));
    }
}
