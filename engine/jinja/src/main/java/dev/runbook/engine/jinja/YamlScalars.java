package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.Values.NONE;

import dev.runbook.engine.formats.yaml.YamlScalarTypeResolver;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.ScalarKind;
import java.util.Objects;

/** Converts YAML scalars to the values of templates. */
public final class YamlScalars {
    private YamlScalars() {}

    /**
     * Returns the value that a template sees for a scalar that is neither encrypted nor templated.
     *
     * @throws JinjaException if Ansible's value has a type that templates lack here
     */
    public static Object toValue(Scalar scalar) {
        if (scalar.kind() == ScalarKind.STRING
                && scalar.isUnquotedYaml()
                && !YamlScalarTypeResolver.isStringWithoutQuotes(scalar.text())) {
            throw new JinjaException(
                            JinjaException.Kind.UNSUPPORTED,
                            "Ansible reads this value as a date or as a number of more than 64 bits, so the value"
                                    + " needs quotes")
                    .at(scalar.position());
        }
        return Objects.requireNonNullElse(scalar.toJavaValue(), NONE);
    }
}
