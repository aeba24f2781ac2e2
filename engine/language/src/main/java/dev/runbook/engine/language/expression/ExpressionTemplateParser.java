package dev.runbook.engine.language.expression;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaTemplate;
import java.util.ArrayList;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Parses Jinja, and checks it against the names that are visible at one point of a runbook. Each method takes the index
 * of the step that contains the text, and returns empty after reporting an error.
 */
public record ExpressionTemplateParser(VariableDeclarations declarations, Consumer<Problem> problems) {

    /** Returns a parser that reports its problems elsewhere. */
    public ExpressionTemplateParser withProblems(Consumer<Problem> other) {
        return new ExpressionTemplateParser(declarations, other);
    }

    /** Parses a YAML scalar that contains Jinja. */
    public Optional<Template> parseTemplate(Scalar scalar, int step) {
        return parse(scalar, JinjaTemplate::parseVariable, false, step);
    }

    /** Parses a single expression whose enclosing braces are optional. */
    public Optional<Template> parseCondition(Scalar scalar, int step) {
        return parse(scalar, JinjaTemplate::parseCondition, false, step);
    }

    /** Parses the content of a template file. */
    public Optional<Template> parseFile(Scalar content, int step) {
        return parse(content, JinjaTemplate::parseFile, true, step);
    }

    /** Returns the references of a template file that is not known yet, and so may use every variable and fact. */
    public Set<String> listReferencesOfUnknownFile() {
        var names = new NameResolver(this, true, 0);
        names.useAllVariables();
        return names.listReferences(Set.of("ansible_facts"));
    }

    private Optional<Template> parse(Scalar scalar, Function<Scalar, JinjaTemplate> parser, boolean isFile, int step) {
        var found = new ArrayList<Problem>();
        var names = new NameResolver(withProblems(found::add), isFile, step);
        try {
            var jinja = parser.apply(scalar);
            // A template file is often shared with other systems, for which it has branches that are never taken here.
            var type = jinja.check(names::resolve, found::add, !isFile);
            found.forEach(problems);
            return found.isEmpty() && names.isComplete()
                    ? Optional.of(new Template(scalar, jinja, type, names))
                    : Optional.empty();
        } catch (JinjaException e) {
            problems.accept(
                    e.kind() == JinjaException.Kind.INVALID && !isFile
                            ? Problem.at(
                                    e.position().orElse(scalar.position()),
                                    "expression-syntax",
                                    e.reason(),
                                    JinjaTemplate.SYNTAX_HINT
                                            + ". To keep braces as text, put !unsafe before the value")
                            : ExpressionErrors.translate(e, "", "template-failed", scalar.position()));
            return Optional.empty();
        }
    }
}
