package dev.runbook.formats.cel;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelIssue;
import dev.cel.common.CelOptions;
import dev.cel.common.CelValidationException;
import dev.cel.common.types.CelType;
import dev.cel.common.types.SimpleType;
import dev.cel.compiler.CelCompilerFactory;
import dev.cel.parser.CelStandardMacro;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelRuntime;
import dev.cel.runtime.CelRuntimeFactory;
import dev.runbook.api.model.TextParseException;
import dev.runbook.formats.text.SpellingSuggester;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** A boolean CEL expression over named variables. The expression is validated before the actual values are known. */
public final class CelCondition {
    private static final Pattern UNDECLARED = Pattern.compile("undeclared reference to '([^']+)'.*");

    private static final CelOptions OPTIONS =
            CelOptions.current().enableHeterogeneousNumericComparisons(true).build();

    private static final CelRuntime RUNTIME =
            CelRuntimeFactory.plannerRuntimeBuilder().setOptions(OPTIONS).build();

    private final CelAbstractSyntaxTree tree;
    private final List<String> names;

    private CelCondition(CelAbstractSyntaxTree tree, List<String> names) {
        this.tree = tree;
        this.names = names;
    }

    /**
     * Compiles an expression and checks its names and types. The expression is also evaluated once, to catch errors
     * such as {@code duration("25")}.
     *
     * @param samples a sample value for each available variable: a Long, a Double or a Duration
     * @throws TextParseException if the text is not a valid condition over these variables
     */
    public static CelCondition compileExpression(String text, Map<String, Object> samples) {
        var compiler = CelCompilerFactory.standardCelCompilerBuilder()
                .setOptions(OPTIONS)
                .setStandardMacros(CelStandardMacro.STANDARD_MACROS);
        samples.forEach((name, sample) -> compiler.addVar(name, toCelType(sample)));
        var result = compiler.build().compile(text);
        if (result.hasError()) {
            throw toParseException(text, result.getErrors(), samples);
        }
        try {
            var tree = result.getAst();
            var names = tree.getReferenceMap().values().stream()
                    .map(reference -> reference.name())
                    .filter(samples::containsKey)
                    .distinct()
                    .toList();
            if (names.isEmpty() || !tree.getResultType().equals(SimpleType.BOOL)) {
                throw new TextParseException(
                        text,
                        0,
                        Math.max(1, text.length()),
                        names.isEmpty()
                                ? "the expression always has the same result, because it does not use any of the"
                                        + " available variables"
                                : "the expression is not a comparison",
                        names.isEmpty()
                                ? SpellingSuggester.buildHint("", samples.keySet())
                                : "add a comparison, such as a < b");
            }
            var condition = new CelCondition(tree, names);
            condition.evaluate(samples);
            return condition;
        } catch (CelEvaluationException failure) {
            var reason =
                    String.valueOf(failure.getMessage()).replaceFirst("^evaluation error(?: at [^:]*:\\d+)?: ", "");
            throw new TextParseException(
                    text, 0, text.length(), reason, "specify a duration in the form duration(\"25ms\")");
        } catch (CelValidationException impossible) {
            throw new IllegalStateException(
                    "CEL validation failed after the expression compiled successfully", impossible);
        }
    }

    private static CelType toCelType(Object sample) {
        return switch (sample) {
            case Long _ -> SimpleType.INT;
            case Double _ -> SimpleType.DOUBLE;
            case Duration _ -> SimpleType.DURATION;
            default -> throw new IllegalArgumentException("no CEL type for " + sample.getClass());
        };
    }

    /**
     * Converts CEL compilation errors to an exception. An unknown variable is reported first, because it causes other
     * errors.
     */
    private static TextParseException toParseException(
            String text, List<CelIssue> errors, Map<String, Object> samples) {
        for (var error : errors) {
            var undeclared = UNDECLARED.matcher(error.getMessage());
            if (undeclared.matches()) {
                var name = undeclared.group(1);
                return new TextParseException(
                        text,
                        Math.max(0, text.lastIndexOf(name, CelCompilationError.offset(text, error))),
                        name.length(),
                        "unknown variable \"" + name + "\"",
                        SpellingSuggester.buildHint(name, samples.keySet()));
            }
        }
        var first = CelCompilationError.fromCelIssue(text, errors.getFirst());
        return new TextParseException(text, first.offset(), first.length(), first.summary(), first.hint());
    }

    /** Returns the variables that the CEL expression uses, in order of appearance. */
    public List<String> variableNames() {
        return names;
    }

    /** Evaluates the CEL condition, given the values of all variables that it uses. */
    public boolean evaluate(Map<String, ?> values) throws CelEvaluationException {
        return Boolean.TRUE.equals(CelEvaluator.evaluate(RUNTIME, tree, values));
    }
}
