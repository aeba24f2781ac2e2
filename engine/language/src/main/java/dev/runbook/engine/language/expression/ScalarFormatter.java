package dev.runbook.engine.language.expression;

import dev.runbook.engine.formats.text.Durations;
import dev.runbook.engine.jinja.Values;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Converts scalar values to strings, as Jinja prints them. */
public final class ScalarFormatter {
    private ScalarFormatter() {}

    /** Returns the value as a string, or empty for lists, mappings and secrets. */
    public static Optional<String> of(Object value) {
        return switch (value) {
            case Double number when !Double.isFinite(number) -> Optional.empty();
            case String _, Number _, Boolean _ -> Optional.of(Values.toText(value));
            case Path _ -> Optional.of(value.toString());
            case Duration duration -> Optional.of(Durations.format(duration));
            default -> Optional.empty();
        };
    }
}
