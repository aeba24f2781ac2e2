package dev.runbook.ansible.accounts;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.ansible.support.Script;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.engine.jinja.JinjaValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The module {@code getent}. */
public final class GetentModule extends AbstractModule<GetentModule.Arguments> {
    private static final Script SCRIPT = new Script(GetentModule.class, "getent");

    /** The arguments. An empty text stands for a missing argument. */
    public record Arguments(String database, String key, String separator, String service, boolean failKey) {}

    public GetentModule() {
        super("getent");
    }

    @Override
    public Arguments read(ModuleContext context) {
        var arguments = context.arguments();
        var database = arguments.takeText("database");
        return new Arguments(
                database,
                arguments.takeText("key", ""),
                arguments.takeText("split", database.matches("passwd|group|g?shadow") ? ":" : ""),
                arguments.takeText("service", ""),
                arguments.takeFlag("fail_key", true));
    }

    @Override
    public ModuleCall call(Arguments arguments, ModuleContext context) {
        var database = arguments.database();
        var read = SCRIPT.toRead(
                context.host(),
                "read the database " + database,
                database,
                arguments.key(),
                arguments.service(),
                String.valueOf(arguments.failKey()));
        var fact = "getent_" + database;
        return new ModuleCall.Command(read, ModuleCall.Purpose.READ, output -> switch (output.code()) {
                    case 0 ->
                        Map.of(
                                "ansible_facts",
                                Map.of(fact, parseDatabase(output.stdout(), arguments.key(), arguments.separator())));
                    case 2 -> Map.of("msg", "One or more supplied key could not be found in the database.");
                    default -> Map.of();
                })
                .settingFact(fact)
                .privateIf(_ -> database.equals("shadow") || database.equals("gshadow"));
    }

    /** Parses the output of getent. As in Ansible, a key that has several entries gets a list of them. */
    private static Map<String, Object> parseDatabase(String text, String key, String separator) {
        if (text.isEmpty() && !key.isEmpty()) {
            return Map.of(key, JinjaValue.None.NONE);
        }
        var entries = new LinkedHashMap<String, List<List<String>>>();
        for (var line : text.lines().toList()) {
            var fields = List.of(
                    separator.isEmpty() ? line.strip().split("\\s+", -1) : line.split(Pattern.quote(separator), -1));
            entries.computeIfAbsent(fields.getFirst(), _ -> new ArrayList<>()).add(fields.subList(1, fields.size()));
        }
        var database = new LinkedHashMap<String, Object>();
        entries.forEach((name, found) -> database.put(name, found.size() == 1 ? found.getFirst() : found));
        return Collections.unmodifiableMap(database);
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY.returns("ansible_facts", ModuleReference.ALWAYS);
    }
}
