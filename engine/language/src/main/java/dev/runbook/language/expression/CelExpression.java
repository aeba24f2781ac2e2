package dev.runbook.language.expression;

import com.google.protobuf.NullValue;
import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelErrorCode;
import dev.cel.extensions.CelExtensions;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelRuntime;
import dev.cel.runtime.CelRuntimeFactory;
import dev.runbook.api.model.EvaluationGuard;
import dev.runbook.api.model.EvaluationGuard.LimitExceededException;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.api.step.Durations;
import dev.runbook.formats.cel.CelEvaluator;
import dev.runbook.formats.cel.RunbookCelLibrary;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** An expression that is evaluated by CEL. */
final class CelExpression implements Expression {
    private static final Pattern MISSING_KEY =
            Pattern.compile(".*key '([^']+)' is not present in map.*", Pattern.DOTALL);

    /** Creates the CEL runtime on the first evaluation, because loading a runbook only type-checks expressions. */
    private static final class CelRuntimeHolder {
        static final CelRuntime CEL = CelRuntimeFactory.plannerRuntimeBuilder()
                .addLibraries(CelExtensions.strings(), CelExtensions.lists(), new RunbookCelLibrary())
                .build();
    }

    private final CelAbstractSyntaxTree tree;
    private final ExpressionSource source;
    private final ExpressionType type;
    private final EvaluationGuard guard = new EvaluationGuard();
    private final Map<String, SourcePosition> positions;
    private final Map<String, VariableDefinition> definitions = new LinkedHashMap<>();

    CelExpression(
            CelAbstractSyntaxTree tree,
            ExpressionSource source,
            ExpressionType type,
            Map<String, SourcePosition> positions,
            VariableDeclarations declarations) {
        this.tree = tree;
        this.source = source;
        this.type = type;
        this.positions = Map.copyOf(positions);
        positions
                .keySet()
                .forEach(name -> definitions.put(
                        name,
                        name.equals("vars")
                                ? declarations.defineAllVariables(source.text())
                                : declarations.definitionOf(name)));
    }

    @Override
    public ExpressionType type() {
        return type;
    }

    @Override
    public SourcePosition position() {
        return source.position();
    }

    @Override
    public Set<String> references() {
        return definitions.values().stream()
                .flatMap(definition -> definition.references().stream())
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the names of the variables that the CEL expression uses, as written in its source. */
    Set<String> names() {
        return definitions.keySet();
    }

    SourcePosition positionOf(String name) {
        return Objects.requireNonNull(positions.get(name));
    }

    @Override
    public EvaluationResult evaluate(ExpressionScope scope) {
        return EvaluationResult.withinLimits(guard, position(), () -> evaluateWithVariables(scope));
    }

    private EvaluationResult evaluateWithVariables(ExpressionScope scope) {
        Map<String, Object> values = new HashMap<>();
        for (var entry : definitions.entrySet()) {
            var name = entry.getKey();
            switch (entry.getValue().evaluate(scope, positionOf(name))) {
                case EvaluationResult.EvaluatedValue(var value) -> values.put(name, value);
                case EvaluationResult.MissingValue() -> values.put(name, NullValue.NULL_VALUE);
                case EvaluationResult.EvaluationFailure failure -> {
                    return failure;
                }
            }
        }
        var unreadable = findUnreadableValue(values);
        if (unreadable.isPresent()) {
            return UnreadableValueFinder.findSelectedSecret(CelRuntimeHolder.CEL, tree, values)
                    .<EvaluationResult>map(EvaluationResult.EvaluatedValue::new)
                    .orElse(unreadable.get());
        }
        try {
            return fromCel(CelEvaluator.evaluate(CelRuntimeHolder.CEL, tree, toCelVariables(values)));
        } catch (CelEvaluationException failed) {
            return new EvaluationResult.EvaluationFailure(toProblem(failed, scope));
        }
    }

    /** Returns a failure if the expression uses a value that cannot be evaluated. Variables may be left out. */
    Optional<EvaluationResult> findUnreadableValue(Map<String, Object> values) {
        return UnreadableValueFinder.find(CelRuntimeHolder.CEL, tree, values)
                .map(unreadable -> unreadable.toFailure(position()));
    }

    String text() {
        return source.text().strip();
    }

    /** Returns the definition of each variable that the CEL expression uses. */
    Map<String, VariableDefinition> definitions() {
        return definitions;
    }

    static Map<String, Object> toCelVariables(Map<String, Object> values) {
        var converted = new HashMap<>(values);
        converted.replaceAll((_, value) -> toCel(value));
        return converted;
    }

    /** Converts a value for CEL. Durations and paths become strings, and unreadable values become null. */
    static Object toCel(Object value) {
        return switch (value) {
            case Duration duration -> Durations.format(duration);
            case UnreadableValue _ -> dev.cel.common.values.NullValue.NULL_VALUE;
            case Path _, SecretText _ -> value.toString();
            case List<?> list -> list.stream().map(CelExpression::toCel).toList();
            case Map<?, ?> map -> {
                Map<Object, Object> converted = new LinkedHashMap<>();
                map.forEach((key, item) -> converted.put(key, toCel(item)));
                yield converted;
            }
            default -> value;
        };
    }

    private static EvaluationResult fromCel(Object value) {
        return value instanceof NullValue || value instanceof dev.cel.common.values.NullValue
                ? new EvaluationResult.MissingValue()
                : new EvaluationResult.EvaluatedValue(value);
    }

    private Problem toProblem(CelEvaluationException failed, ExpressionScope scope) {
        var message = String.valueOf(failed.getMessage());
        if (failed.getCause() instanceof LimitExceededException) {
            return JinjaContext.createLimitProblem(
                    position(), message.replaceFirst("^evaluation error(?: at [^:]*:\\d+)?: ", ""));
        }
        var key = MISSING_KEY.matcher(message);
        if (failed.getErrorCode() == CelErrorCode.ATTRIBUTE_NOT_FOUND && key.matches()) {
            var position = findKeyPosition(key.group(1)).orElseGet(this::position);
            return names().contains("vars")
                    ? UndeclaredVariableErrors.createUnavailableVariableProblem(key.group(1), scope, position)
                    : Problem.at(
                            position,
                            "unknown-variable",
                            "the mapping has no key \"" + key.group(1) + "\"" + formatHostSuffixForMessage(scope),
                            "check the spelling, or test for the key with `'" + key.group(1) + "' in MAPPING`");
        }
        return Problem.at(
                position(),
                "expression-failed",
                "failed to evaluate the expression" + formatHostSuffixForMessage(scope) + ": "
                        + message.replaceFirst("^evaluation error(?: at [^:]*:\\d+)?: ", ""),
                "");
    }

    private static String formatHostSuffixForMessage(ExpressionScope scope) {
        return scope.host().name().isEmpty() ? "" : " on host " + scope.host().name();
    }

    private Optional<SourcePosition> findKeyPosition(String key) {
        var at = source.text().indexOf(key);
        return at < 0 ? Optional.empty() : Optional.of(source.positionAt(at, key.length()));
    }
}
