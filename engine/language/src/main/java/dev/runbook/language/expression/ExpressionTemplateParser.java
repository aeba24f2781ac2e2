package dev.runbook.language.expression;

import dev.runbook.api.model.Problem;
import dev.runbook.formats.yaml.YamlValue.Scalar;
import dev.runbook.language.expression.Template.TemplatePart;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Parses the expressions that are embedded in YAML scalars. */
public final class ExpressionTemplateParser {
    private static final String OPEN = "${{";
    private static final String CLOSE = "}}";

    private final ExpressionCompiler compiler;
    private final Consumer<Problem> problems;

    public ExpressionTemplateParser(ExpressionCompiler compiler, Consumer<Problem> problems) {
        this.compiler = compiler;
        this.problems = problems;
    }

    /** Returns a parser for expressions that are evaluated at run time and may use the results of steps. */
    public ExpressionTemplateParser forRunTimeExpressions() {
        return new ExpressionTemplateParser(compiler.forRunTime(), problems);
    }

    public JinjaContext createJinjaContext() {
        return compiler.createJinjaContext();
    }

    public static boolean hasExpression(Scalar scalar) {
        return scalar.text().contains(OPEN);
    }

    /** Parses a YAML scalar that contains an expression. Returns empty after reporting an error. */
    public Optional<Template> parseTemplate(Scalar scalar, int step) {
        return readTemplateParts(scalar, step).flatMap(parts -> buildTemplate(scalar, parts));
    }

    /** Parses the text of a template file, preserving all whitespace. Returns empty after reporting an error. */
    public Optional<Template> readFile(Scalar text, int step) {
        JinjaSyntaxDetector.findProblems(text)
                .forEach(problem -> problems.accept(problem.withHint(
                        "to use Jinja, end the name of the file with .j2. Otherwise, " + problem.next())));
        return readTemplateParts(text, step).map(parts -> new Template.InterpolatedString(text, parts));
    }

    private Optional<List<TemplatePart>> readTemplateParts(Scalar scalar, int step) {
        var text = scalar.text();
        List<TemplatePart> parts = new ArrayList<>();
        var failed = false;
        var at = 0;
        while (at < text.length()) {
            var open = text.indexOf(OPEN, at);
            if (open < 0) {
                parts.add(new TemplatePart.Literal(text.substring(at)));
                break;
            }
            if (open > at) {
                parts.add(new TemplatePart.Literal(text.substring(at, open)));
            }
            var close = findClosingBraces(text, open + OPEN.length());
            if (close < 0) {
                problems.accept(Problem.at(
                        scalar.positionOf(open, OPEN.length()),
                        "expression-syntax",
                        "unterminated expression",
                        "close the expression with \"}}\""));
                return Optional.empty();
            }
            var source =
                    new ExpressionSource(scalar, open + OPEN.length(), text.substring(open + OPEN.length(), close));
            var expression = compiler.compile(source, step);
            failed |= expression.isEmpty();
            expression.ifPresent(found -> parts.add(new TemplatePart.EmbeddedExpression(found)));
            at = close + CLOSE.length();
        }
        return failed ? Optional.empty() : Optional.of(parts);
    }

    /** Parses a single expression whose enclosing braces are optional. */
    public Optional<Expression> parseExpressionWithOptionalBraces(Scalar scalar, int step) {
        if (!hasExpression(scalar)) {
            return compiler.compile(new ExpressionSource(scalar, 0, scalar.text()), step);
        }
        return parseTemplate(scalar, step).flatMap(template -> switch (template) {
            case Template.SingleExpression(var whole, var expression) -> Optional.of(expression);
            case Template.InterpolatedString mixed -> {
                problems.accept(Problem.at(
                        scalar.position(),
                        "expression-syntax",
                        "the condition contains text outside the expression",
                        "put the entire condition inside the braces"));
                yield Optional.empty();
            }
        });
    }

    private Optional<Template> buildTemplate(Scalar scalar, List<TemplatePart> parts) {
        var visible = parts.stream()
                .filter(part -> !(part instanceof TemplatePart.Literal(var text) && text.isBlank()))
                .toList();
        if (visible.size() == 1 && visible.getFirst() instanceof TemplatePart.EmbeddedExpression(var expression)) {
            return Optional.of(new Template.SingleExpression(scalar, expression));
        }
        return Optional.of(new Template.InterpolatedString(scalar, parts));
    }

    /**
     * Returns the offset of the braces that close an expression, or -1. Skips braces in string literals and nested CEL
     * braces.
     */
    static int findClosingBraces(String text, int from) {
        var quote = '\0';
        var depth = 0;
        for (var i = from; i < text.length(); i++) {
            var character = text.charAt(i);
            if (quote != '\0') {
                if (character == '\\') {
                    i++;
                } else if (character == quote) {
                    quote = '\0';
                }
            } else if (character == '\'' || character == '"') {
                quote = character;
            } else if (character == '{') {
                depth++;
            } else if (character == '}' && depth > 0) {
                depth--;
            } else if (character == '}' && text.startsWith(CLOSE, i)) {
                return i;
            }
        }
        return -1;
    }
}
