package dev.runbook.engine.language;

import java.util.Map;
import java.util.Optional;

/**
 * A step that a {@link StepListCompleter} adds.
 *
 * @param origin the step that implies this step. This step has its hosts, condition and tags, and the other settings of
 *     the blocks that enclose it. Problems are reported at its position.
 * @param hosts the host pattern that replaces the hosts of {@code origin}
 * @param ifPresent see {@link Step#ifPresent}
 */
public record AddedStep(
        Step origin,
        String name,
        String type,
        Map<String, Value> parameters,
        Optional<String> hosts,
        boolean ifPresent) {
    /** The value of a parameter. A reference to an absent parameter or to an undeclared input is omitted. */
    public sealed interface Value {}

    public record Text(String text) implements Value {}

    public record Flag(boolean value) implements Value {}

    public record Fields(Map<String, Value> fields) implements Value {}

    public record OriginParameter(String name) implements Value {}

    public record OriginOutput(String name) implements Value {}

    /** An input of the file that contains the origin. */
    public record Input(String name) implements Value {}

    public AddedStep(Step origin, String name, String type, Map<String, Value> parameters) {
        this(origin, name, type, parameters, Optional.empty(), false);
    }

    public AddedStep onHosts(String pattern) {
        return new AddedStep(origin, name, type, parameters, Optional.of(pattern), ifPresent);
    }

    public AddedStep onlyIfPresent() {
        return new AddedStep(origin, name, type, parameters, hosts, true);
    }
}
