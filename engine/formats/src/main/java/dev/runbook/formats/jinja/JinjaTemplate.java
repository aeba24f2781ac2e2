package dev.runbook.formats.jinja;

import static dev.runbook.formats.jinja.Values.NONE;
import static dev.runbook.formats.jinja.Values.toText;

import dev.runbook.api.model.SecretText;
import dev.runbook.formats.jinja.JinjaValue.Secret;
import dev.runbook.formats.jinja.JinjaValue.Undefined;
import dev.runbook.formats.yaml.YamlValue.Scalar;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A parsed template. Its methods throw {@link JinjaException} where the result could differ from Ansible's. */
public final class JinjaTemplate {
    private final Scalar source;
    private final boolean isVariable;
    private final List<Statement> body;
    private final List<Lexer.Token> tokens;
    private final int trailingNewlines;

    /** Keeps a plan for many hosts from reaching the same limit once for each host. */
    private volatile Optional<JinjaException> exceededLimit = Optional.empty();

    private JinjaTemplate(Scalar written, boolean isVariable) {
        this.isVariable = isVariable;
        var text = written.text();

        // Ansible does not pass a text without tags to Jinja, so such a text keeps its line endings.
        boolean hasTags = Lexer.OPENING.matcher(text).find() || text.startsWith(Lexer.HEADER);
        source = new Scalar(
                written.position(),
                hasTags ? text.replaceAll("\r\n?", "\n") : text,
                written.style(),
                written.kind(),
                written.tag(),
                written.source());
        tokens = new Lexer(source, isVariable).tokenize();
        body = hasTags ? new Parser(source, tokens).parseBody() : List.of(new Statement.Output(new Term.Literal(text)));
        trailingNewlines = countTrailingNewlines(text);
    }

    /** Parses the content of a template file. */
    public static JinjaTemplate parseFile(Scalar content) {
        return new JinjaTemplate(content, false);
    }

    /** Parses the value of a variable. */
    public static JinjaTemplate parseVariable(Scalar value) {
        return new JinjaTemplate(value, true);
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
        exceededLimit.ifPresent(failure -> {
            throw failure;
        });
        Object result;
        try {
            result = new Interpreter(source, isVariable, variables).run(body);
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
        return missing > 0 ? SecretValues.concatenate(List.of(result, "\n".repeat(missing))) : result;
    }

    /** Returns the content that Ansible's template module would write. */
    public SecretText render(Function<String, Object> variables) {
        var result = evaluate(variables);
        return result instanceof Secret secret ? secret.text() : SecretText.of(result == NONE ? "" : toText(result));
    }

    private static int countTrailingNewlines(String text) {
        return text.length()
                - StringMethods.strip(text, Optional.of("\n"), false, true).length();
    }
}
