package dev.runbook.engine.language.bind;

import dev.runbook.api.action.CommandOptions;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SecretText;
import dev.runbook.engine.language.expression.ExpressionScope;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The environment variables that a step inherits from the runbook and from the enclosing blocks and includes. Each
 * value is evaluated with the names that are visible where it is written.
 */
public final class InheritedEnvironment {
    public static final InheritedEnvironment NONE = new InheritedEnvironment(List.of());

    /** The name of the YAML key, and of the parameter of the step types that accept environment variables. */
    static final String KEY = "environment";

    /**
     * A parameter record that contains only the environment variables, so that the {@code environment} key is parsed in
     * the same way as on a step.
     */
    record Parameters(Map<String, SecretText> environment) {
        Parameters {
            CommandOptions.validate(environment, List.of(0));
        }
    }

    /** The mappings of variables, outermost first. */
    private final List<ParameterValue> mappings;

    private InheritedEnvironment(List<ParameterValue> mappings) {
        this.mappings = mappings;
    }

    boolean isEmpty() {
        return mappings.isEmpty();
    }

    /** Returns an environment with more variables, which override the inherited variables of the same name. */
    InheritedEnvironment with(ParameterValue variables) {
        return new InheritedEnvironment(
                Stream.concat(mappings.stream(), Stream.of(variables)).toList());
    }

    ParameterValue toParameter() {
        return new ParameterValue.MergedMapParameter(mappings);
    }

    /** Creates an environment from evaluated variables. */
    public static InheritedEnvironment of(Map<String, SecretText> variables) {
        return variables.isEmpty() ? NONE : NONE.with(new ParameterValue.ConstantParameter(variables));
    }

    /** Evaluates the variables for a task with an Ansible module. Returns none after reporting an error. */
    public Map<String, SecretText> evaluate(
            ExpressionScope scope,
            InvocationEnvironment invocation,
            PrivateValues privateValues,
            Consumer<Problem> problems) {
        var variables = new HashMap<String, SecretText>();
        var bound = new ParameterEvaluator(scope, invocation, Optional.of(privateValues), problems).bind(toParameter());
        if (bound.orElse(null) instanceof Map<?, ?> values) {
            values.forEach((name, text) -> variables.put((String) name, (SecretText) text));
        }
        return variables;
    }
}
