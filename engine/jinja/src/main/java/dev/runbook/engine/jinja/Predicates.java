package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.JinjaException.unsupported;
import static dev.runbook.engine.jinja.Values.NONE;
import static dev.runbook.engine.jinja.Values.areEqual;
import static dev.runbook.engine.jinja.Values.asString;
import static dev.runbook.engine.jinja.Values.compare;
import static dev.runbook.engine.jinja.Values.isTrue;
import static dev.runbook.engine.jinja.Values.toList;
import static dev.runbook.engine.jinja.Values.toText;

import dev.runbook.api.model.EvaluationGuard;
import dev.runbook.engine.jinja.JinjaValue.Undefined;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The tests that follow {@code is}. */
final class Predicates {
    private static final Pattern VERSION_PART = Pattern.compile("\\d+|[a-z]+|[^\\da-z.]+");

    private Predicates() {}

    static Optional<Filters.Operation> find(String name) {
        Filters.Operation test = switch (name) {
            case "defined" -> (value, _) -> !(value instanceof Undefined);
            case "undefined" -> (value, _) -> value instanceof Undefined;
            case "none" -> (value, _) -> value == NONE;
            case "true", "false" -> (value, _) -> value.equals(Boolean.valueOf(name));
            case "truthy" -> (value, _) -> isTrue(value);
            case "falsy" -> (value, _) -> !isTrue(value);
            case "boolean" -> (value, _) -> value instanceof Boolean;
            case "integer" -> (value, _) -> JinjaType.of(value) == JinjaType.INTEGER;
            case "float" -> (value, _) -> value instanceof Double;
            case "number" -> (value, _) -> Values.isNumber(value);
            case "string" -> (value, _) -> value instanceof String;
            case "mapping" -> (value, _) -> value instanceof Map;
            case "iterable", "sequence" ->
                (value, _) -> Values.isSequence(value) || value instanceof String || value instanceof Map;
            case "even" -> (value, _) -> areEqual(Operators.apply("%", value, 2L), 0L);
            case "odd" -> (value, _) -> areEqual(Operators.apply("%", value, 2L), 1L);
            case "divisibleby" ->
                (value, arguments) -> areEqual(Operators.apply("%", value, arguments.take("num")), 0L);
            case "sameas" -> Predicates::isSame;
            case "==",
                    "eq",
                    "equalto",
                    "!=",
                    "ne",
                    "<",
                    "lt",
                    "lessthan",
                    "<=",
                    "le",
                    ">",
                    "gt",
                    "greaterthan",
                    ">=",
                    "ge",
                    "in" -> (value, arguments) -> Operators.holds(name, value, arguments.take("other"));
            case "contains" -> (value, arguments) -> Operators.contains(value, arguments.take("value"));
            case "subset" -> (value, arguments) -> containsAll(arguments.take("b"), value);
            case "superset" -> (value, arguments) -> containsAll(value, arguments.take("b"));
            case "any" -> (value, _) -> toList(value).stream().anyMatch(Values::isTrue);
            case "all" -> (value, _) -> toList(value).stream().allMatch(Values::isTrue);
            case "match", "search", "regex" ->
                (value, arguments) -> {
                    var matcher = RegexFilters.compile(
                                    arguments.take("pattern"),
                                    arguments.takeFlag("ignorecase"),
                                    arguments.takeFlag("multiline"))
                            .toJava()
                            .matcher(EvaluationGuard.addCheckpoints(toText(value)));
                    return name.equals("match") ? matcher.lookingAt() : matcher.find();
                };
            case "changed", "change", "failed", "failure", "skipped", "skip" ->
                (value, _) ->
                        readFlag(value, name.startsWith("c") ? "changed" : name.startsWith("f") ? "failed" : "skipped");
            case "succeeded", "success", "successful" -> (value, _) -> !isTrue(readFlag(value, "failed"));
            case "version", "version_compare" -> Predicates::compareVersions;
            default -> null;
        };
        return Optional.ofNullable(test);
    }

    /** Reads a flag from the registered result of a task. */
    private static Object readFlag(Object result, String flag) {
        return Filters.applyFilter(
                "default", LazyMap.lookUp(Values.asMap(result), flag), new Arguments(List.of(false), Map.of()));
    }

    private static boolean isSame(Object value, Arguments arguments) {
        var other = arguments.take("other");
        if (!(other instanceof Boolean) && other != NONE) {
            throw unsupported("\"sameas\" with a value other than true, false or none");
        }
        return other.equals(value);
    }

    private static boolean containsAll(Object container, Object items) {
        var all = Values.mapItems(container, Values::asKey);
        return Values.mapItems(items, Values::asKey).stream().allMatch(item -> Operators.contains(all, item));
    }

    /** Compares versions as Python's {@code LooseVersion} does. */
    private static boolean compareVersions(Object value, Arguments arguments) {
        var other = parseVersion(arguments.take("version"));
        var operator = asString(arguments.take("operator", "eq"));
        return Operators.holds(
                Map.of("=", "==", "<>", "!=").getOrDefault(operator, operator),
                (long) compare(parseVersion(value), other),
                0L);
    }

    private static List<Object> parseVersion(Object version) {
        if (!isTrue(version)) {
            throw invalid("the version is empty");
        }
        return VERSION_PART
                .matcher(StringMethods.requireAscii(toText(version), "version"))
                .results()
                .map(MatchResult::group)
                .<Object>map(part -> Character.isDigit(part.charAt(0)) ? new BigInteger(part).longValueExact() : part)
                .toList();
    }
}
