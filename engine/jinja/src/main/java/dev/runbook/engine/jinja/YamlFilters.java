package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.Values.NONE;
import static dev.runbook.engine.jinja.Values.asString;
import static dev.runbook.engine.jinja.Values.toList;

import dev.runbook.api.model.EvaluationGuard;
import dev.runbook.engine.formats.yaml.YamlDialect;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.jinja.JinjaValue.Secret;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.regex.Pattern;

/** Reads YAML text with Ansible's types. The text may come from a host, so braces in it are never evaluated. */
final class YamlFilters {
    /** YAML forbids this marker inside a scalar, so it always starts a document. */
    private static final Pattern DOCUMENT_START = Pattern.compile("(?md)^(?=---(\\s|\\z))");

    private static final Pattern UTC_TIMESTAMP =
            Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d(\\.\\d{1,9})?Z");

    private YamlFilters() {}

    static Object parse(Object value) {
        if (!(value instanceof String || value instanceof Secret)) {
            return value;
        }
        var document = YamlDocument.parse("from_yaml", asString(value), YamlDialect.RUNBOOK);
        for (var problem : document.problems()) {
            if (problem.isError()) {
                throw new JinjaException(
                        document.root().isEmpty() ? JinjaException.Kind.INVALID : JinjaException.Kind.UNSUPPORTED,
                        "cannot read the input of from_yaml: " + problem.summary());
            }
        }
        try {
            return convert(document.root().orElseThrow());
        } catch (JinjaException e) {
            // A position would print a line of the input, which may be private.
            throw new JinjaException(e.kind(), "cannot read a value in the input of from_yaml: " + e.reason());
        }
    }

    static Object parseAll(Object value) {
        if (!(value instanceof String || value instanceof Secret)) {
            return value == NONE ? new ArrayList<>() : value;
        }
        var documents = new ArrayList<Object>();
        for (var text : DOCUMENT_START.split(asString(value), -1)) {
            if (text.lines().anyMatch(line -> !line.isBlank() && !line.strip().startsWith("#"))) {
                documents.add(parse(text));
            }
        }
        return documents;
    }

    private static Object convert(YamlValue value) {
        EvaluationGuard.checkpoint();
        return switch (value) {
            case Scalar scalar
            when scalar.isUnquotedYaml() && UTC_TIMESTAMP.matcher(scalar.text()).matches() ->
                Dates.parseUtc(scalar.text());
            case Scalar scalar -> YamlScalars.toValue(scalar);
            case YamlValue.Sequence(var _, var items) ->
                toList(items.stream().map(YamlFilters::convert).toList());
            case YamlValue.Mapping(var _, var entries) -> {
                var map = new LinkedHashMap<Object, Object>();
                entries.forEach(entry -> map.put(convert(entry.key()), convert(entry.value())));
                yield map;
            }
        };
    }
}
