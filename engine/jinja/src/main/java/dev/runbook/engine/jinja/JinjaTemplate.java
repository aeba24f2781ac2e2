package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.Values.NONE;
import static dev.runbook.engine.jinja.Values.toText;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SecretText;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.jinja.JinjaValue.Secret;
import dev.runbook.engine.jinja.JinjaValue.Undefined;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A parsed template. Its methods throw {@link JinjaException} where the result could differ from Ansible's. */
public final class JinjaTemplate {
    public static final String SYNTAX_HINT = "use Jinja syntax, such as `a == b and not c` or `a | default(b)`";

    private static final int MAX_UNGUARDED_LENGTH = 256;

    private final Scalar source;
    private final boolean isVariable;

    private final List<Statement> body;
    private final List<Lexer.Token> tokens;
    private final int trailingNewlines;
    private final TemplateSyntax syntax;

    /** Ansible restores the last line breaks with the sequence of the task, even if a header sets another sequence. */
    private final String trailingNewline;

    /** Keeps a plan for many hosts from reaching the same limit once for each host. */
    private volatile Optional<JinjaException> exceededLimit = Optional.empty();

    private JinjaTemplate(Scalar written, boolean isVariable, boolean isExpression, TemplateSyntax outer) {
        this.isVariable = isVariable;

        var text = written.text();

        // Ansible does not pass a text without tags to Jinja, so such a text keeps its line endings.
        boolean hasTags = isExpression || outer.hasTags(text) || text.startsWith(Lexer.HEADER);
        source = new Scalar(
                written.position(),
                hasTags ? text.replaceAll("\r\n?", "\n") : text,
                written.style(),
                written.kind(),
                written.tag(),
                written.source());
        var lexer = new Lexer(source, isVariable, outer);
        syntax = lexer.syntax();
        trailingNewline = outer.newline();
        tokens = isExpression ? lexer.tokenizeExpression() : lexer.tokenize();
        body = hasTags ? new Parser(source, tokens).parseBody() : List.of(new Statement.Output(new Term.Literal(text)));
        trailingNewlines = isExpression ? 0 : countTrailingNewlines(text);
    }

    /** Parses the content of a template file. */
    public static JinjaTemplate parseFile(Scalar content) {
        return parseFile(content, TemplateSyntax.DEFAULT);
    }

    /** Parses the content of a template file, whose header can override the given syntax. */
    public static JinjaTemplate parseFile(Scalar content, TemplateSyntax syntax) {
        return new JinjaTemplate(content, false, false, syntax);
    }

    /** Parses the value of a variable. */
    public static JinjaTemplate parseVariable(Scalar value) {
        return new JinjaTemplate(value, true, false, TemplateSyntax.DEFAULT);
    }

    /** Parses one expression without braces. */
    public static JinjaTemplate parseExpression(Scalar expression) {
        return new JinjaTemplate(expression, false, true, TemplateSyntax.DEFAULT);
    }

    /** Parses a condition, which is a YAML boolean or one expression with or without braces around all of it. */
    public static JinjaTemplate parseCondition(Scalar condition) {
        if (condition.toJavaValue() instanceof Boolean flag) {
            return parseExpression(condition.withText(flag.toString()));
        }
        if (!condition.text().contains("{{")) {
            return parseExpression(condition);
        }
        var expanded = EmbeddedTemplates.expand(condition.text());
        if (!expanded.contains("{{")) {
            return parseExpression(condition.withText(expanded));
        }
        var template = parseVariable(condition);
        if (template.findSoleTerm().isEmpty()) {
            throw JinjaException.invalid("a condition is a single expression, so it needs no braces")
                    .at(condition.positionOf(condition.text().indexOf("{{"), 2));
        }
        return template;
    }

    Scalar source() {
        return source;
    }

    /** Returns the statements for an {@code include} or {@code import} tag. Unlike a whole template, they lose the last line break. */
    List<Statement> parseAsIncluded() {
        return new Parser(source, tokens).parseBody();
    }

    private Optional<Term> findSoleTerm() {
        return body.size() == 1 && body.getFirst() instanceof Statement.Located(var _, Statement.Output(var term))
                ? Optional.of(term)
                : Optional.empty();
    }

    /** Returns the name, such as {@code a.b}, if the template consists of nothing but that name. */
    public Optional<String> findSoleName() {
        if (trailingNewlines != 0) {
            return Optional.empty();
        }
        return findSoleTerm().flatMap(JinjaTemplate::toDottedName);
    }

    /** Returns the variables of a condition such as {@code a is changed or b.changed}, and nothing for any other template. */
    public List<String> listResultsTestedForChange() {
        var names = new ArrayList<String>();
        var term = findSoleTerm();
        return term.isPresent() && collectChangeTests(term.get(), names) ? names : List.of();
    }

    private static boolean collectChangeTests(Term term, List<String> names) {
        return switch (term) {
            case Term.Located(var _, var inner) -> collectChangeTests(inner, names);
            case Term.Binary(var operator, var left, var right) ->
                operator.equals("or") && collectChangeTests(left, names) && collectChangeTests(right, names);
            case Term.Attribute(Term.Located(var _, Term.Name(var name)), var field) ->
                field.equals("changed") && names.add(name);
            case Term.Test(Term.Located(var _, Term.Name(var name)), var test, var _) ->
                test.equals("changed") && names.add(name);
            case Term _ -> false;
        };
    }

    private static Optional<String> toDottedName(Term term) {
        var names = new ArrayDeque<String>();
        var owner = term;
        while (owner instanceof Term.Located(var _, Term.Attribute(var inner, var name))) {
            names.addFirst(name);
            owner = inner;
        }
        if (!(owner instanceof Term.Located(var _, Term.Name(var root)))) {
            return Optional.empty();
        }
        names.addFirst(root);
        return Optional.of(String.join(".", names));
    }

    /**
     * Checks the template without evaluating it, and returns the type of its value.
     *
     * @param names resolves each use of a name that the template does not define
     * @param problems receives unknown filters, tests and functions, and operations on values of the wrong type
     * @param checksBranches whether to report problems also in the parts that an evaluation may skip
     */
    public JinjaType check(
            Function<TemplateChecker.VariableUse, TemplateChecker.Binding> names,
            Consumer<Problem> problems,
            boolean checksBranches) {
        return new TemplateChecker(source, names, problems, checksBranches).checkBody(body);
    }

    /** Returns the names and the strings in the template's tags, any of which may name a variable. */
    public Set<String> listNames() {
        return tokens.stream()
                .filter(token -> token.kind() == Lexer.Kind.NAME || token.kind() == Lexer.Kind.STRING)
                .map(Lexer.Token::text)
                .collect(Collectors.toSet());
    }

    /**
     * Evaluates the template. As in Ansible, a template that outputs a single value keeps the type of that value.
     *
     * @param variables returns the value of a variable, or an {@link Undefined}. The values are never modified.
     */
    public Object evaluate(Function<String, Object> variables) {
        return evaluate(variables, _ -> false, /* mayBeIncomplete= */ false);
    }

    /**
     * Evaluates the value of a variable, in which a list or a mapping may have undefined parts. A short template that only inserts small values cannot exceed
     * a limit, so it is spared the change to the thread of an {@code EvaluationGuard}, which costs more than the evaluation.
     *
     * @param isSmall returns whether a variable is a short string or a number that needs no evaluation
     */
    public Object evaluate(Function<String, Object> variables, Predicate<String> isSmall) {
        return evaluate(variables, isSmall, /* mayBeIncomplete= */ true);
    }

    private Object evaluate(Function<String, Object> variables, Predicate<String> isSmall, boolean mayBeIncomplete) {
        exceededLimit.ifPresent(failure -> {
            throw failure;
        });
        Object result;
        try {
            result = new Interpreter(source, syntax, isVariable, variables)
                    .run(body, !insertsOnly(isSmall), mayBeIncomplete);
        } catch (JinjaException e) {
            if (e.kind() == JinjaException.Kind.LIMIT) {
                exceededLimit = Optional.of(e);
            }
            throw e;
        }
        if (!(result instanceof String || result instanceof Secret)) {
            return result;
        }
        int missing = trailingNewlines == 0
                ? 0
                : trailingNewlines - countTrailingNewlines(toText(SecretValues.reveal(result)));
        return missing > 0 ? SecretValues.concatenate(List.of(result, trailingNewline.repeat(missing))) : result;
    }

    /** Returns the content that Ansible's template module would write. */
    public SecretText render(Function<String, Object> variables) {
        var result = evaluate(variables);
        var text = result instanceof Secret
                ? result
                : SecretValues.concatenate(result == NONE ? List.of() : List.of(result));
        return text instanceof Secret secret ? secret.text() : SecretText.of(toText(text));
    }

    private static int countTrailingNewlines(String text) {
        return text.length()
                - StringMethods.strip(text, Optional.of("\n"), false, true).length();
    }

    private boolean insertsOnly(Predicate<String> isSmall) {
        if (source.text().length() > MAX_UNGUARDED_LENGTH) {
            return false;
        }
        for (var statement : body) {
            boolean isSimple = statement instanceof Statement.Output(Term.Literal _)
                    || statement instanceof Statement.Located(var _, Statement.Output(Term.Literal _))
                    || (statement
                                    instanceof
                                    Statement.Located(var _, Statement.Output(Term.Located(var _, Term.Name(var name))))
                            && isSmall.test(name));
            if (!isSimple) {
                return false;
            }
        }
        return true;
    }
}
