package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.ScalarKind;
import dev.runbook.engine.formats.yaml.YamlValue.Sequence;
import dev.runbook.engine.language.inventory.pattern.HostPattern;
import dev.runbook.engine.language.inventory.pattern.HostPatternParser;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Parses the {@code hosts} key, which holds an Ansible-style pattern or a list of patterns and may refer to inputs. */
record HostsFieldParser(InputExpressionResolver resolver, Consumer<Problem> problems) {

    /** Returns the host pattern under the {@code hosts} key, or empty if the key is missing or invalid. */
    Optional<HostPattern> read(YamlMappingReader keys) {
        if (keys.dependsOnUnknownValue("hosts")) {
            return Optional.of(HostPattern.all());
        }
        return keys.find("hosts").flatMap(this::read);
    }

    /** Returns the host pattern in {@code require_hosts}, or empty if it is missing, invalid or not yet known. */
    Optional<HostPattern> readRequiredHosts(YamlMappingReader keys) {
        return keys.dependsOnUnknownValue("require_hosts")
                ? Optional.empty()
                : keys.find("require_hosts").flatMap(this::read);
    }

    /** Returns the host pattern in {@code delegate_to}, or empty if its value is invalid or not yet known. */
    Optional<HostPattern> readDelegateTo(YamlMappingReader keys) {
        return keys.dependsOnUnknownValue("delegate_to")
                ? Optional.empty()
                : keys.readString("delegate_to").flatMap(new HostPatternParser(problems)::parse);
    }

    private Optional<HostPattern> read(YamlValue value) {
        return switch (value) {
            case Scalar scalar ->
                isHostPattern(scalar)
                        ? new HostPatternParser(problems).parse(scalar)
                        : reportInvalidHostPattern(scalar);
            case Sequence sequence
            when sequence.items().isEmpty() -> {
                problems.accept(Problem.at(
                        sequence.position(),
                        "host-pattern",
                        "the \"hosts\" list must not be empty",
                        "specify a group, a host, or \"all\""));
                yield Optional.empty();
            }
            case Sequence sequence -> {
                List<HostPattern> patterns = new ArrayList<>();
                sequence.items().forEach(item -> readItem(item).ifPresent(patterns::add));
                yield patterns.size() < sequence.items().size()
                        ? Optional.empty()
                        : Optional.of(HostPattern.anyOf(patterns));
            }
            case Mapping mapping -> reportInvalidHostPattern(mapping);
        };
    }

    private Optional<HostPattern> readItem(YamlValue item) {

        if (!(item instanceof Scalar scalar) || !isHostPattern(scalar)) {
            return reportInvalidHostPattern(item);
        }
        if (resolver.dependsOnUnknownValue(scalar)) {
            return Optional.of(HostPattern.all());
        }
        var text = scalar.isTemplate() ? resolver.resolveExpression("hosts", scalar) : Optional.of(scalar);
        return text.flatMap(new HostPatternParser(problems)::parse);
    }

    /**
     * Returns whether a YAML scalar can be a host pattern. A number may be a host name, but a boolean or null is not.
     */
    private static boolean isHostPattern(Scalar scalar) {
        return !scalar.isNull() && scalar.kind() != ScalarKind.BOOL;
    }

    private Optional<HostPattern> reportInvalidHostPattern(YamlValue value) {
        problems.accept(Problem.at(
                value.position(), "wrong-type", "\"hosts\" must be a host pattern, not " + value.describe(), ""));
        return Optional.empty();
    }
}
