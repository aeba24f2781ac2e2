package dev.runbook.language.expression;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Compiles expressions and checks them against the variables that a runbook declares.
 *
 * <p>An expression that is a single variable name is resolved without CEL, with the same result. This avoids about 200
 * ms of class loading for runbooks that use only plain references.
 */
public final class ExpressionCompiler {
    private static final Pattern NAME = Pattern.compile(
            "item|(inputs|host|run)\\.([A-Za-z_]\\w*)|(?:steps|probes)\\.([A-Za-z_]\\w*)\\.([A-Za-z_]\\w*)");
    private static final Pattern VARIABLE =
            Pattern.compile("vars\\.([A-Za-z_]\\w*)|vars\\[\"([^\"\\\\]*)\"]|vars\\['([^'\\\\]*)']");

    private final VariableDeclarations declarations;
    private final boolean allowsResults;
    private final Consumer<Problem> problems;
    private @Nullable CelChecker cel;

    public ExpressionCompiler(VariableDeclarations declarations, Consumer<Problem> problems) {
        this(declarations, problems, false);
    }

    /** Returns a compiler for expressions that are evaluated at run time and may use the results of steps. */
    ExpressionCompiler forRunTime() {
        return new ExpressionCompiler(declarations, problems, true);
    }

    private ExpressionCompiler(VariableDeclarations declarations, Consumer<Problem> problems, boolean allowsResults) {
        this.allowsResults = allowsResults;
        this.declarations = declarations;
        this.problems = problems;
    }

    /** Compiles an expression in the step with the given index. Returns empty after reporting an error. */
    public Optional<Expression> compile(ExpressionSource source, int step) {
        var text = source.text().strip();
        var position = source.position();
        if (text.isEmpty()) {
            problems.accept(Problem.at(
                    source.positionAt(0, 1),
                    "expression-syntax",
                    "the expression is empty",
                    "specify a variable name, for example ${{ inputs.x }}"));
            return Optional.empty();
        }
        var variable = VARIABLE.matcher(text);
        if (variable.matches()) {
            var name = variable.group(variable.group(1) != null ? 1 : variable.group(2) != null ? 2 : 3);
            return declarations.values().containsKey("vars." + name)
                    ? compileVariableReference("vars." + name, position, step)
                    : Optional.of(new Expression.HostVariable(name, createJinjaContext(), position));
        }
        if (NAME.matcher(text).matches()) {
            return compileVariableReference(text, position, step);
        }
        if (cel == null) {
            cel = new CelChecker(declarations, problems);
        }
        return cel.compileAndTypeCheck(source)
                .filter(expression -> expression.names().stream()
                        .allMatch(name -> checkVariableAvailable(name, expression.positionOf(name), step)))
                .map(expression -> expression);
    }

    /** Returns the error for a secret that is used in a compound expression or in a plain-text parameter. */
    public static Problem createSecretMisuseProblem(SourcePosition position) {
        return Problem.at(
                position,
                "secret-use",
                "a secret cannot be used here, because it would be visible in the plan or in the process list",
                "use a secret only as ${{ inputs.NAME }} or ${{ vars.NAME }}, without operators, in \"environment\","
                        + " in the content of a file, or in the url, headers or body of a uri step");
    }

    private Optional<Expression> compileVariableReference(String name, SourcePosition position, int step) {
        var declared = declarations.values().get(name);
        if (declared == null) {
            UndeclaredVariableErrors.createError(name, position, declarations).ifPresent(problems);
            return Optional.empty();
        }
        return checkVariableAvailable(name, position, step)
                ? Optional.of(new Expression.NameReference(name, declared.definition(), position))
                : Optional.empty();
    }

    private boolean checkVariableAvailable(String name, SourcePosition position, int step) {
        var declared = declarations.values().get(name);
        if (declared != null && declared.atRunTime() && !allowsResults) {
            problems.accept(Problem.at(
                    position,
                    "run-time-value",
                    name + " is known only during the run, but the plan must be complete before the run starts",
                    "use the result only in \"assert\", \"until\" or \"debug\". To base the plan on the result"
                            + " of a command, declare the command under \"probes\""));
            return false;
        }
        if (declared == null || declared.availableFrom() <= step) {
            return true;
        }
        problems.accept(Problem.at(
                position,
                "forward-reference",
                name + " is an output of the current step",
                declared.atRunTime()
                        ? "in an \"until\" condition, use `result" + name.substring(name.lastIndexOf('.')) + "`"
                        : "only outputs of earlier steps can be used"));
        return false;
    }

    JinjaContext createJinjaContext() {
        return new JinjaContext(declarations);
    }
}
