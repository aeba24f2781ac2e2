package dev.runbook.engine.language.expression;

import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaTemplate;
import dev.runbook.engine.jinja.JinjaType;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.engine.jinja.Values;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** A YAML scalar, a condition or a file with Jinja, whose names have been resolved. */
public final class Template {
    private final Scalar scalar;
    private final JinjaTemplate jinja;
    private final NameResolver names;
    private final Set<String> references;
    private final ExpressionType type;

    /** The typed input or output of which the template consists. A parameter receives such a value unconverted. */
    private final Optional<VariableDefinition> typedValue;

    Template(Scalar scalar, JinjaTemplate jinja, JinjaType inferred, NameResolver names) {
        this.scalar = scalar;
        this.jinja = jinja;
        this.names = names;
        references = names.listReferences(jinja.listNames());
        typedValue = jinja.findSoleName()
                .filter(name -> name.contains(".") && names.uses().containsKey(name))
                .map(names.declarations()::definitionOf)
                .filter(definition -> definition.type() instanceof ExpressionType.StaticType);
        type = typedValue.map(VariableDefinition::type).orElseGet(() -> ExpressionType.of(inferred));
    }

    public Scalar scalar() {
        return scalar;
    }

    public SourcePosition position() {
        return scalar.position();
    }

    public ExpressionType type() {
        return type;
    }

    /**
     * Returns the qualified names on which the value depends, directly or indirectly. A variable that differs between
     * hosts has the prefix {@code vars.}.
     */
    public Set<String> references() {
        return references;
    }

    /** Returns the position at which the template first names a secret input. */
    public Optional<SourcePosition> findSecretUse() {
        return names.secretUse();
    }

    /** Returns the value on one host. As in Ansible, a template that outputs a single value keeps its type. */
    public EvaluationResult evaluate(ExpressionScope scope) {
        return evaluate(scope, Values::requireComplete);
    }

    /** Returns the value for a variable, which may contain mappings that cannot be listed, such as a host's facts. */
    EvaluationResult evaluateAsVariable(ExpressionScope scope) {
        return evaluate(scope, Function.identity());
    }

    private EvaluationResult evaluate(ExpressionScope scope, Function<Object, Object> finish) {
        return typedValue
                .map(definition -> definition.evaluate(scope, position()))
                .orElseGet(() -> compute(scope, variables -> finish.apply(jinja.evaluate(variables::lookUp))));
    }

    /** Returns the output on one host as a {@link dev.runbook.api.model.SecretText}. */
    public EvaluationResult render(ExpressionScope scope) {
        return compute(scope, variables -> jinja.render(variables::lookUp));
    }

    /** Returns the value of a condition, or an error if the value is not a boolean. */
    public ParameterBindingResult<Boolean> evaluateCondition(ExpressionScope scope) {
        var result = evaluate(scope);
        if (result instanceof EvaluationResult.EvaluatedValue(Boolean holds)) {
            return new ParameterBindingResult.BoundValue<>(holds);
        }
        return new ParameterBindingResult.BindFailure<>(List.of(
                result instanceof EvaluationResult.EvaluationFailure(var problem)
                        ? problem
                        : ExpressionErrors.createNotBooleanProblem(
                                position(),
                                "on host " + scope.host().name()
                                        + ", the condition does not evaluate to true or false")));
    }

    /** Runs a computation with the variables of a host, and turns its failure into a problem. */
    private EvaluationResult compute(ExpressionScope scope, Function<JinjaContext, Object> computation) {
        var variables = new JinjaContext(names.declarations(), names.uses().keySet(), scope, position());
        try {
            var value = computation.apply(variables);
            return value == JinjaValue.None.NONE
                    ? new EvaluationResult.MissingValue()
                    : new EvaluationResult.EvaluatedValue(value);
        } catch (JinjaException e) {
            return new EvaluationResult.EvaluationFailure(
                    variables.explain(e, names.isFile() ? "template-failed" : "expression-failed"));
        }
    }
}
