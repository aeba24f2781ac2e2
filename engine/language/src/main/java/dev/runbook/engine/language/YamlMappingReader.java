package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.ScalarKind;
import dev.runbook.engine.formats.yaml.YamlValue.Sequence;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Reads the keys of a YAML mapping in a runbook, except for step parameters. Values may contain expressions only if an
 * expression resolver is provided.
 */
record YamlMappingReader(
        Mapping mapping, String noun, Optional<InputExpressionResolver> resolver, Consumer<Problem> problems) {
    static YamlMappingReader withoutExpressions(Mapping mapping, String noun, Consumer<Problem> problems) {
        return new YamlMappingReader(mapping, noun, Optional.empty(), problems);
    }

    void rejectUnknownKeys(Collection<String> known) {
        rejectUnknownKeys(known, _ -> Optional.empty());
    }

    /** Reports unknown YAML keys. If a key has no specific hint, suggests the closest known key. */
    void rejectUnknownKeys(Collection<String> known, Function<String, Optional<String>> findHint) {
        for (var entry : mapping.entries()) {
            if (!known.contains(entry.name())) {
                problems.accept(Problem.at(
                        entry.key().position(),
                        "unknown-field",
                        "unknown field \"" + entry.name() + "\" in " + noun,
                        findHint.apply(entry.name()).orElse(SpellingSuggester.buildHint(entry.name(), known))));
            }
        }
    }

    /** Returns the value of a YAML key, or empty if the value is absent, null or cannot be resolved. */
    Optional<YamlValue> find(String key) {
        return mapping.findMappingEntry(key).map(MappingEntry::value).flatMap(value -> resolveValue(key, value));
    }

    /** Returns whether the YAML mapping has a non-null value for the key. */
    boolean has(String key) {
        return mapping.findMappingEntry(key)
                .filter(entry -> !(entry.value() instanceof Scalar scalar && scalar.isNull()))
                .isPresent();
    }

    /** Returns whether the value of a YAML key is an expression that cannot be evaluated yet. */
    boolean dependsOnUnknownValue(String key) {
        return acceptsExpressions(key)
                && mapping.findMappingEntry(key).map(MappingEntry::value).orElse(mapping) instanceof Scalar scalar
                && resolver.orElseThrow().dependsOnUnknownValue(scalar);
    }

    private Optional<YamlValue> resolveValue(String key, YamlValue value) {
        if (!(value instanceof Scalar scalar)) {
            return Optional.of(value);
        }
        if (scalar.isNull()) {
            return Optional.empty();
        }
        if (key.equals("when") || !scalar.isTemplate()) {
            return Optional.of(scalar);
        }
        if (acceptsExpressions(key)) {
            return resolver.orElseThrow().resolveExpression(key, scalar).map(YamlValue.class::cast);
        }
        // Report an error, because the expression would otherwise be treated as literal text.
        problems.accept(Problem.at(
                scalar.position(),
                "expression-not-allowed",
                "expressions are not allowed in the \"" + key + "\" field of " + noun,
                "use expressions only in when, name, hosts, timeout, vars, loop, with and step parameters"));
        return Optional.empty();
    }

    private boolean acceptsExpressions(String key) {
        return resolver.isPresent() && InputExpressionResolver.KEYS.contains(key);
    }

    Optional<Scalar> readString(String key) {
        return readScalar(key, ScalarKind.STRING, "a string");
    }

    /** Reads a YAML value that is either a string or a list of strings. */
    List<Scalar> readStrings(String key) {
        var items = find(key).map(value -> value instanceof Sequence list ? list.items() : List.of(value));
        List<Scalar> strings = new ArrayList<>();
        for (var item : items.orElse(List.of())) {
            if (item instanceof Scalar scalar && scalar.kind() == ScalarKind.STRING) {
                strings.add(scalar);
            } else {
                reportWrongType(item, "\"" + key + "\" must be a string", "");
            }
        }
        return strings;
    }

    Optional<Boolean> readBoolean(String key) {
        return readScalar(key, ScalarKind.BOOL, "true or false")
                .map(scalar -> Boolean.TRUE.equals(scalar.toJavaValue()));
    }

    private Optional<Scalar> readScalar(String key, ScalarKind kind, String expected) {
        var value = find(key);
        if (value.isEmpty()) {
            return Optional.empty();
        }
        // Accept numbers where a string is expected, because YAML parses a name such as 2024 as a number.
        if (value.get() instanceof Scalar scalar
                && (scalar.kind() == kind || (kind == ScalarKind.STRING && scalar.kind() != ScalarKind.BOOL))) {
            return Optional.of(scalar);
        }
        reportWrongType(value.get(), "\"" + key + "\" must be " + expected, "");
        return Optional.empty();
    }

    /** Reads a YAML value that is the lower-case name of an enum constant. */
    <E extends Enum<E>> Optional<E> readEnum(String key, Class<E> type) {
        var names = Stream.of(type.getEnumConstants())
                .map(value -> value.name().toLowerCase(Locale.ROOT))
                .toList();
        return readString(key).flatMap(scalar -> {
            if (names.contains(scalar.text())) {
                return Optional.of(type.getEnumConstants()[names.indexOf(scalar.text())]);
            }
            var summary = "\"" + key + "\" must be " + String.join(" or ", names) + ", not " + scalar.describe();
            problems.accept(Problem.at(
                    scalar.position(), "wrong-value", summary, SpellingSuggester.buildHint(scalar.text(), names)));
            return Optional.empty();
        });
    }

    /** Reads the {@code allow} key, which lists suppressed lint rules. The linter validates the rule names. */
    List<LintRuleSuppression> readSuppressions() {
        var example = "use the format `- {rule: RB204, reason: ...}`";
        var value = find("allow");
        if (!(value.orElse(null) instanceof Sequence entries)) {
            value.ifPresent(other -> reportWrongType(other, "\"allow\" must be a list", example));
            return List.of();
        }
        List<LintRuleSuppression> suppressions = new ArrayList<>();
        for (var entry : entries.items()) {
            if (!(entry instanceof Mapping fields)) {
                reportWrongType(
                        entry, "an \"allow\" entry must be a mapping with the keys \"rule\" and \"reason\"", example);
                continue;
            }
            var keys = withoutExpressions(fields, "an \"allow\" entry", problems);
            keys.rejectUnknownKeys(RunbookKeywords.SUPPRESSION_KEYS);
            var rule = keys.readSuppressionField("rule", "the code or name of a rule");
            var reason = keys.readSuppressionField("reason", "an explanation of why the rule does not apply here");
            if (rule.isPresent() && reason.isPresent()) {
                suppressions.add(new LintRuleSuppression(
                        rule.get().text(), reason.get().text(), rule.get().position()));
            }
        }
        return List.copyOf(suppressions);
    }

    private Optional<Scalar> readSuppressionField(String key, String description) {
        var value = readString(key);
        if (find(key).isEmpty()
                || value.filter(scalar -> scalar.text().isBlank()).isPresent()) {
            var summary = "the \"allow\" entry is missing required field \"" + key + "\"";
            problems.accept(
                    Problem.at(mapping.position(), "missing-field", summary, "set \"" + key + "\" to " + description));
            return Optional.empty();
        }
        return value;
    }

    void reportWrongType(YamlValue value, String expectation, String hint) {
        problems.accept(Problem.at(value.position(), "wrong-type", expectation + ", not " + value.describe(), hint));
    }
}
