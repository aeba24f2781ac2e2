package dev.runbook.cli.options;

import dev.runbook.engine.controller.UsageException;
import dev.runbook.engine.formats.text.Durations;
import java.time.Duration;
import java.util.Optional;

/** Parses the values of options and of environment variables. */
public final class OptionValues {
    private OptionValues() {}

    /** Parses the value of a duration option. The error names the option and shows the examples. */
    public static Duration parseDuration(String option, String text, String examples) throws UsageException {
        return Durations.parse(text)
                .orElseThrow(() -> new UsageException(
                        option + " " + text + " is not a valid duration; use a value such as " + examples));
    }

    /** Returns the value of an environment variable, or empty if the variable is unset or empty. */
    public static Optional<String> readVariable(String name) {
        return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isEmpty());
    }
}
