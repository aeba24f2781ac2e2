package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.Values.requireDefined;

import dev.runbook.api.model.SecretText;
import dev.runbook.engine.jinja.JinjaValue.Secret;
import dev.runbook.engine.jinja.JinjaValue.Tuple;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Tracks secrets through a template. A plan stores only the name of a secret. The name of a computed secret is the
 * expression that computes it, such as {@code password | b64encode}, so that a resumed run can compute it again.
 */
final class SecretValues {
    private SecretValues() {}

    static JinjaException createMisuseError() {
        return new JinjaException(JinjaException.Kind.SECRET, "this operation cannot be applied to a secret");
    }

    /** Joins the texts of values. The result is a secret if any of the values contains a secret. */
    static Object concatenate(List<Object> values) {
        var parts = new ArrayList<Object>();
        var text = new StringBuilder();
        for (var value : values) {
            var piece = value instanceof String || value instanceof Secret
                    ? value
                    : requireDefined(Filters.applyFilter("string", value, new Arguments(List.of(), Map.of())));
            if (piece instanceof Secret secret) {
                parts.add(text.toString());
                parts.add(secret.text());
                text.setLength(0);
            } else {
                Values.checkSize(text.append(piece).length());
            }
        }
        if (parts.isEmpty()) {
            return text.toString();
        }
        parts.add(text.toString());
        return new Secret(SecretText.join(parts), () -> concatenate(Values.mapItems(values, SecretValues::reveal)));
    }

    static Object reveal(Object value) {
        return switch (value) {
            case Secret secret -> secret.value().get();
            case List<?> _ -> Values.mapItems(value, SecretValues::reveal);
            case Tuple _ -> new Tuple(Values.mapItems(value, SecretValues::reveal));
            case Map<?, ?> map -> LazyMap.transform(map, SecretValues::reveal);
            default -> value;
        };
    }

    /** Applies a filter to plain values. The result is a secret, unless it is a boolean or a length. */
    static Object applyFilter(String name, Object input, Arguments arguments) {
        if (name.equals("random")
                && arguments.map(value -> value).takeKeyword("seed").isEmpty()) {
            // The name of the result would stand for another value each time.
            throw createMisuseError();
        }
        var result = hideFailure(
                "the filter \"" + name + "\"",
                () -> Filters.applyFilter(name, reveal(input), arguments.map(SecretValues::reveal)));
        if (result instanceof Boolean || name.equals("length") || name.equals("count")) {
            return result;
        }
        if (!(result instanceof String || result instanceof Number)) {
            throw createMisuseError();
        }
        var list = arguments.map(SecretValues::formatExpression).join();
        return Secret.named(
                formatExpression(input) + " | " + name + (list.isEmpty() ? "" : "(" + list + ")"), () -> result);
    }

    /** Replaces the message of a failure, because the message may quote an operand. */
    static Object hideFailure(String operation, Supplier<Object> computation) {
        try {
            return requireDefined(computation.get());
        } catch (JinjaException e) {
            throw switch (e.kind()) {
                case UNREADABLE, LIMIT -> e;
                case UNSUPPORTED -> JinjaException.unsupported(operation + " for this value, which contains a secret,");
                case INVALID, UNDEFINED, SECRET -> invalid(operation + " failed for a value that contains a secret");
            };
        }
    }

    private static String formatExpression(Object value) {
        return PythonFormat.formatLiteral(value, secret -> {
            var parts = secret.text().parts().stream()
                    .map(part -> part.secret() ? part.value() : PythonFormat.formatLiteral(part.value()))
                    .toList();
            return parts.size() == 1 ? parts.getFirst() : "(" + String.join(" ~ ", parts) + ")";
        });
    }
}
