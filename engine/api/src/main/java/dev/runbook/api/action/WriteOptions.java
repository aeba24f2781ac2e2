package dev.runbook.api.action;

import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.SecretMasker.OutputPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The conditions under which a {@link PathAction} writes a file. The methods of that action set and explain them.
 *
 * @param permanentChange the sentence with which a rollback reports that it keeps the change
 * @param concealed true after {@link Action#conceal}, and otherwise empty
 * @param user the name of the user whose permissions limit the action, or empty for the user of the connection
 */
public record WriteOptions(
        boolean keepsExisting,
        Optional<Validator> validator,
        Optional<String> expectedSha256,
        Optional<String> workPath,
        Optional<String> permanentChange,
        Optional<Boolean> concealed,
        Optional<String> user) {
    public static final WriteOptions NONE = new WriteOptions(
            false,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());

    /** The value of {@code expectedSha256} for a file that must not exist. */
    public static final String MISSING = "missing";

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

    WriteOptions keepingExisting(boolean keeps) {
        return new WriteOptions(keeps, validator, expectedSha256, workPath, permanentChange, concealed, user);
    }

    WriteOptions withValidator(Optional<Validator> other) {
        return new WriteOptions(keepsExisting, other, expectedSha256, workPath, permanentChange, concealed, user);
    }

    WriteOptions expecting(String sha256) {
        return new WriteOptions(
                keepsExisting, validator, Optional.of(sha256), workPath, permanentChange, concealed, user);
    }

    WriteOptions withWorkPath(String path) {
        return new WriteOptions(
                keepsExisting, validator, expectedSha256, Optional.of(path), permanentChange, concealed, user);
    }

    WriteOptions withoutUndo(String reason) {
        return new WriteOptions(
                keepsExisting, validator, expectedSha256, workPath, Optional.of(reason), concealed, user);
    }

    WriteOptions conceal() {
        return new WriteOptions(
                keepsExisting, validator, expectedSha256, workPath, permanentChange, Optional.of(true), user);
    }

    WriteOptions asUser(String name) {
        return new WriteOptions(
                keepsExisting, validator, expectedSha256, workPath, permanentChange, concealed, Optional.of(name));
    }

    /** Returns the second name that a replaced file gets in a working directory. */
    public Optional<String> findRetainedPath() {
        return workPath.map(path -> path + ".before");
    }

    /** Returns a suffix for the description of an action, which may be empty. */
    String describe() {
        return user.map(name -> ", as user " + name).orElse("")
                + (keepsExisting ? ", unless it exists" : "")
                + validator
                        .map(check -> OutputPolicy.current().showsCommands()
                                ? ", validated by `" + CommandText.formatCommandLine(check.argv()) + "`"
                                : ", validated by a command")
                        .orElse("")
                + (permanentChange.isPresent() ? " (not undone by a rollback)" : "");
    }
}
