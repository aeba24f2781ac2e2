package dev.runbook.formats.jinja;

import java.util.List;
import java.util.Map;

/** Offers the JSON and YAML output of templates to other expression languages. */
public final class DataFormatter {
    private DataFormatter() {}

    /** Returns the result of {@code to_json}, or throws {@link JinjaException} for a value that is not plain data. */
    public static String toJson(Object value) {
        return JsonFilters.toJson(value, new Arguments(List.of(), Map.of()));
    }

    /** Returns block YAML in the order of the keys, or throws {@link JinjaException} like {@link #toJson}. */
    public static String toYaml(Object value) {
        return YamlEmitter.toNiceYaml(
                Values.copy(value), new Arguments(List.of(2L), Map.of("sort_keys", false, "width", -1L)));
    }
}
