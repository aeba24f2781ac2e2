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
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.engine.jinja.JinjaValue.Undefined;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The tests that follow {@code is}. */
final class Predicates {
    private static final Pattern VERSION_PART = Pattern.compile("\\d+|[a-z]+|[^\\da-z.]+");

    private static final Pattern URI_START = Pattern.compile("(?:([A-Za-z][A-Za-z0-9+.-]*):)?(//[^/?#])?");
    private static final Pattern STRICT_VERSION = Pattern.compile("(\\d+)\\.(\\d+)(?:\\.(\\d+))?([ab]\\d+)?");
    private static final Pattern SEMANTIC_VERSION = Pattern.compile(
            "(0|[1-9]\\d*)\\.(0|[1-9]\\d*)\\.(0|[1-9]\\d*)(?:-([\\p{Alnum}.-]+))?(?:\\+[\\p{Alnum}.-]+)?");

    private Predicates() {}

    static Optional<Filters.Operation> find(String name) {
        Filters.Operation test = switch (name) {
            case "defined" -> (value, _) -> !(value instanceof Undefined);
            case "undefined" -> (value, _) -> value instanceof Undefined;
            case "none" -> (value, _) -> value == NONE;
            case "true", "false" -> (value, _) -> value.equals(Boolean.valueOf(name));
            case "truthy" -> Predicates::isTruthy;
            case "falsy" -> (value, arguments) -> !isTruthy(value, arguments);
            case "nan", "isnan" -> (value, _) -> value instanceof Double number && number.isNaN();
            case "lower" -> (value, _) -> hasOnlyCase(toText(value), Character::isLowerCase, Character::isUpperCase);
            case "upper" -> (value, _) -> hasOnlyCase(toText(value), Character::isUpperCase, Character::isLowerCase);
            case "uri", "url" ->
                (value, arguments) -> isUri(value, arguments.take("schemes", NONE), name.equals("url"));
            case "urn" -> (value, _) -> isUri(value, List.of("urn"), false);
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
            case "subset", "issubset" -> (value, arguments) -> containsAll(arguments.take("b"), value);
            case "superset", "issuperset" -> (value, arguments) -> containsAll(value, arguments.take("b"));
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
                    return switch (name.equals("regex") ? asString(arguments.take("match_type", "search")) : name) {
                        case "match" -> matcher.lookingAt();
                        case "search" -> matcher.find();
                        case "fullmatch" -> matcher.matches();
                        default -> throw invalid("match_type must be search, match or fullmatch");
                    };
                };
            case "changed", "change" -> (value, _) -> isChanged(value);
            case "failed", "failure" -> (value, _) -> hasFlag(value, "failed");
            case "skipped", "skip" -> (value, _) -> hasFlag(value, "skipped");
            case "succeeded", "success", "successful" -> (value, _) -> !hasFlag(value, "failed");
            case "unreachable", "timedout" -> (value, _) -> hasFlag(value, name);
            case "reachable" -> (value, _) -> !hasFlag(value, "unreachable");
            case "version", "version_compare" -> Predicates::compareVersions;
            default -> null;
        };
        return Optional.ofNullable(test).or(() -> PathFilters.findTest(name));
    }

    private static boolean isTruthy(Object value, Arguments arguments) {
        return (arguments.takeFlag("convert_bool") && value instanceof String)
                ? ModuleArguments.parseBoolean(value).orElse(isTrue(value))
                : isTrue(value);
    }

    private static boolean hasOnlyCase(String text, IntPredicate wanted, IntPredicate other) {
        return text.codePoints().anyMatch(wanted) && text.codePoints().noneMatch(other.or(Character::isTitleCase));
    }

    private static boolean isUri(Object value, Object schemes, boolean needsHost) {
        var start = URI_START
                .matcher(asString(value).stripLeading())
                .results()
                .findFirst()
                .orElseThrow();
        var scheme = Objects.requireNonNullElse(start.group(1), "").toLowerCase(Locale.ROOT);
        return (!isTrue(schemes) || Operators.contains(schemes, scheme))
                && (!needsHost || start.group(2) != null || scheme.equals("file"));
    }

    /** Reads a flag from the registered result of a task. */
    private static boolean hasFlag(Object result, String flag) {
        return Operators.contains(Values.asMap(result), flag) && isTrue(LazyMap.lookUp(Values.asMap(result), flag));
    }

    /** As in Ansible, a result without the flag has changed if one of its items has. */
    private static boolean isChanged(Object result) {
        var fields = Values.asMap(result);
        if (Operators.contains(fields, "changed") || !(LazyMap.lookUp(fields, "results") instanceof List<?> items)) {
            return hasFlag(result, "changed");
        }
        if (items.isEmpty()) {
            throw invalid("the result has neither `changed` nor an item in `results`");
        }
        return items.getFirst() instanceof Map && items.stream().anyMatch(item -> hasFlag(item, "changed"));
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

    private static boolean compareVersions(Object value, Arguments arguments) {
        var other = arguments.take("version");
        var operator = asString(arguments.take("operator", "eq"));
        var strict = arguments.takeOptional("strict");
        var named = arguments.takeOptional("version_type").map(Values::asString);
        if (strict.isPresent() && named.isPresent()) {
            throw invalid("a version cannot have both `strict` and `version_type`");
        }
        var type = strict.filter(Values::isTrue).isPresent() ? "strict" : named.orElse("loose");
        return Operators.holds(
                Map.of("=", "==", "<>", "!=").getOrDefault(operator, operator),
                (long) compare(parseVersion(value, type), parseVersion(other, type)),
                0L);
    }

    /** Returns a list that sorts as the version does. */
    private static List<Object> parseVersion(Object version, String type) {
        if (type.equals("loose")) {
            return parseLooseVersion(version);
        }
        if (!type.matches("strict|semver|semantic")) {
            throw type.equals("pep440")
                    ? unsupported("the version type \"pep440\"")
                    : invalid("unknown version type \"" + type + "\"");
        }
        var parts = (type.equals("strict") ? STRICT_VERSION : SEMANTIC_VERSION).matcher(toText(version));
        if (!parts.matches()) {
            throw invalid("the value is not a version of the type " + type);
        }
        var key = new ArrayList<Object>();
        for (int group = 1; group <= 3; group++) {
            key.add(new BigInteger(Objects.requireNonNullElse(parts.group(group), "0")));
        }
        var prerelease = parts.group(4);
        // A release follows its prereleases, in which numbers precede words.
        key.add(prerelease == null);
        if (prerelease != null) {
            for (var word : prerelease.split(type.equals("strict") ? "(?<=[ab])" : "\\.", -1)) {
                key.add(word.matches("\\d+") ? List.of(0L, new BigInteger(word)) : List.of(1L, word));
            }
        }
        return key;
    }

    /** Splits a version as Python's {@code LooseVersion} does. */
    private static List<Object> parseLooseVersion(Object version) {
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
