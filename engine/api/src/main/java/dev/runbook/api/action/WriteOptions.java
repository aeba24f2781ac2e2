package dev.runbook.api.action;

import dev.runbook.api.model.CommandText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The conditions under which a {@link PathAction} writes a file.
 *
 * @param keepsExisting whether an existing path is left as it is, including its owner and mode
 */
public record WriteOptions(boolean keepsExisting, Optional<Validator> validator) {
    public static final WriteOptions NONE = new WriteOptions(false, Optional.empty());

    /**
     * A command that must accept new content before it replaces the file.
     *
     * @param argv the command, with {@code %s} for the path of the new content and {@code %%} for a percent sign
     */
    public record Validator(List<String> argv, Duration timeout) {
        public Validator {
            argv = List.copyOf(argv);
        }
    }

    /** Returns a suffix for the description of an action, which may be empty. */
    String describe() {
        return (keepsExisting ? ", unless it exists" : "")
                + validator
                        .map(check -> ", validated by `" + CommandText.formatCommandLine(check.argv()) + "`")
                        .orElse("");
    }

    Duration extend(Duration deadline) {
        return deadline.plus(validator.map(Validator::timeout).orElse(Duration.ZERO));
    }
}
