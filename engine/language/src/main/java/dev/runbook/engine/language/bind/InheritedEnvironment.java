package dev.runbook.engine.language.bind;

import dev.runbook.api.action.CommandOptions;
import dev.runbook.api.model.SecretText;
import java.util.List;
import java.util.Map;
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
}
