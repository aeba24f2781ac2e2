package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.Values.NONE;
import static dev.runbook.engine.jinja.Values.asLong;
import static dev.runbook.engine.jinja.Values.isTrue;
import static dev.runbook.engine.jinja.Values.toList;
import static dev.runbook.engine.jinja.Values.toText;

import dev.runbook.engine.jinja.JinjaValue.Tuple;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Reads JSON, and writes it with the layout of Python's {@code json} module. */
record JsonFilters(Optional<String> indent, boolean sortsKeys, boolean isAscii) {
    static String toJson(Object value, Arguments arguments) {
        return create(
                        arguments.takeKeyword("indent").orElse(NONE),
                        arguments.takeKeyword("sort_keys").orElse(false),
                        arguments)
                .format(value);
    }

    static String toNiceJson(Object value, Arguments arguments) {
        return create(asLong(arguments.take("indent", 4L)), arguments.take("sort_keys", true), arguments)
                .format(value);
    }

    private static JsonFilters create(Object indent, Object sortsKeys, Arguments arguments) {
        return new JsonFilters(
                indent == NONE ? Optional.empty() : Optional.of(" ".repeat(Values.checkSize(asLong(indent)))),
                isTrue(sortsKeys),
                isTrue(arguments.takeKeyword("ensure_ascii").orElse(true)));
    }

    private String format(Object value) {
        return switch (value) {
            case String text -> quote(text);
            case JinjaValue.UtcDateTime(var time) -> quote(Dates.formatUtc(time, "T"));
            case JinjaValue.DateTime(var time) -> quote(Dates.formatIso(time, "T"));
            case Boolean flag -> flag.toString();
            case JinjaValue.None _ -> "null";
            case List<?> _, Tuple _ ->
                enclose("[", toList(value).stream().map(this::format).toList(), "]");
            case Map<?, ?> map -> {
                var keys = toList(map);
                if (sortsKeys) {
                    keys.sort(Values::compare);
                }
                yield enclose(
                        "{",
                        keys.stream()
                                .map(key -> quote(key instanceof String text ? text : format(key)) + ": "
                                        + format(LazyMap.lookUp(map, key)))
                                .toList(),
                        "}");
            }
            default -> toText(value);
        };
    }

    private String enclose(String opening, List<String> items, String closing) {
        return indent.isEmpty() || items.isEmpty()
                ? opening + String.join(", ", items) + closing
                : (opening + "\n" + String.join(",\n", items)).replace("\n", "\n" + indent.get()) + "\n" + closing;
    }

    private String quote(String text) {
        var quoted = new StringBuilder("\"");
        text.chars().forEach(code -> {
            int index = "\"\\\b\f\n\r\t".indexOf(code);
            if (index >= 0) {
                quoted.append('\\').append("\"\\bfnrt".charAt(index));
            } else if (code < ' ' || (isAscii && code > '~')) {
                quoted.append("\\u").append(HexFormat.of().toHexDigits((short) code));
            } else {
                quoted.append((char) code);
            }
        });
        return quoted.append('"').toString();
    }

    static Object parse(String text) {
        try {
            return convert(JsonMapper.shared().readValue(text, Object.class));
        } catch (JacksonException e) {
            if (text.contains("NaN") || text.contains("Infinity")) {
                throw JinjaException.unsupported("from_json for a text with NaN or Infinity");
            }
            throw invalid("the input of from_json is not valid JSON: " + e.getOriginalMessage());
        }
    }

    private static Object convert(@Nullable Object value) {
        return switch (value) {
            case null -> NONE;
            case Integer number -> number.longValue();

            case List<?> list -> Values.mapItems(list, JsonFilters::convert);
            case Map<?, ?> map -> {
                var converted = new LinkedHashMap<Object, Object>();
                map.forEach((key, item) -> converted.put(key, convert(item)));
                yield converted;
            }
            default -> value;
        };
    }
}
