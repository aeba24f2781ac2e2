package dev.runbook.ansible.play;

import dev.runbook.api.module.InvalidArgumentException;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.engine.jinja.LazyMap;
import dev.runbook.engine.jinja.Values;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The messages that tasks print or fail with. */
final class Messages {
    private static final String KEY = "([\"']?)" + LazyMap.UNAVAILABLE_KEYS + "\\1:";

    /** The list of missing fields in a result that a template has formatted as Python, JSON or YAML. */
    private static final List<Pattern> FORMATTED_LISTS = List.of(
            Pattern.compile(",\\s*" + KEY + " ?\\[[^\\]]*]"),
            Pattern.compile("(?<=\\{)\\s*" + KEY + " ?\\[[^\\]]*](, ?)?"),
            Pattern.compile("(?<!\\S)" + KEY + "( \\[[^\\]]*]|(\\n *- .*)+)(\\n *)?"));

    private Messages() {}

    /** Rejects the arguments of a module that evaluates only those which it needs. */
    static void requireKnownArguments(ModuleContext context, String names) {
        for (var name : context.writtenArguments().names()) {
            if (!name.matches(names)) {
                throw new InvalidArgumentException(
                        name.equals(ModuleSyntax.FREE_FORM)
                                ? context.moduleName() + " takes only arguments of the form NAME=VALUE"
                                : context.moduleName() + " has no argument " + name);
            }
        }
    }

    /** Returns the text of a value, with names in place of its secrets. */
    static String format(Object message) {
        try {
            return message instanceof JinjaValue.Secret secret
                    ? secret.text().toString()
                    : Values.toText(removeInternalKeys(message));
        } catch (JinjaException e) {
            if (e.kind() != JinjaException.Kind.SECRET) {
                throw e;
            }
            return "a value that contains a secret";
        }
    }

    /** Removes the list of missing fields from every result in a value. A list without a result keeps its type. */
    private static Object removeInternalKeys(Object value) {
        if (value instanceof String text && text.contains(LazyMap.UNAVAILABLE_KEYS)) {
            var shown = text;
            for (var pattern : FORMATTED_LISTS) {
                shown = pattern.matcher(shown).replaceAll("");
            }
            return shown;
        }
        if (value instanceof Map<?, ?> map) {
            var shown = new LinkedHashMap<Object, Object>();
            map.forEach((key, field) -> shown.put(key, removeInternalKeys(field)));
            shown.remove(LazyMap.UNAVAILABLE_KEYS);
            return shown;
        }
        if (value instanceof List<?> list) {
            var shown = list.stream().map(Messages::removeInternalKeys).toList();
            return shown.equals(list) ? list : shown;
        }
        return value;
    }
}
