package dev.runbook.cli.inventory;

import dev.runbook.api.model.SensitiveString;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.io.LocalProgram;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.engine.language.inventory.source.SudoPasswordAvailability;
import dev.runbook.engine.transport.local.LocalEnvironment;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/** Obtains the sudo password from a prompt, file, command or the environment if the inventory has none. */
public final class SudoPasswordProvider {
    private static final String PASSWORD_VARIABLE = "RUNBOOK_BECOME_PASSWORD";
    private static final String COMMAND_VARIABLE = "RUNBOOK_BECOME_PASSWORD_COMMAND";
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(60);

    private SudoPasswordProvider() {}

    /** Returns whether {@link #readSudoPassword} will provide a password. Simulated hosts do not need a password. */
    public static SudoPasswordAvailability determineSudoPasswordStatus(ConnectionOptions options) {
        return options.simulate()
                        || options.askBecomePassword
                        || options.becomePasswordFile().isPresent()
                        || options.environment().variables().get(PASSWORD_VARIABLE) != null
                        || findPasswordCommand(options).isPresent()
                ? SudoPasswordAvailability.GIVEN
                : SudoPasswordAvailability.NOT_GIVEN;
    }

    public static Optional<SensitiveString> readSudoPassword(ConnectionOptions options) throws UsageException {
        if (options.askBecomePassword) {
            var console = options.environment()
                    .console()
                    .orElseThrow(() -> new UsageException(
                            "--ask-become-pass requires a terminal; use --become-password-file FILE instead"));
            return options.promptForPassword("sudo password: ", console);
        }
        if (options.becomePasswordFile().isPresent()) {
            var file =
                    options.environment().resolve(options.becomePasswordFile().get());
            // A command may connect several times, but a pipe can be read only once.
            return options.getOrObtainPassword("--become-password-file", () -> Optional.of(readPasswordFile(file)));
        }
        var command = findPasswordCommand(options);
        if (command.isPresent()) {
            return options.simulate()
                    ? Optional.empty()
                    : options.getOrObtainPassword(
                            command.get().option(),
                            () -> Optional.of(
                                    command.get().run(options.environment().forChildProcesses())));
        }
        return Optional.ofNullable(options.environment().variables().get(PASSWORD_VARIABLE))
                .map(SensitiveString::new);
    }

    private static SensitiveString readPasswordFile(Path file) throws UsageException {
        var name = "--become-password-file " + file;
        var password = TextFile.read(file, name, UsageException::new).lines().findFirst();
        return new SensitiveString(password.orElseThrow(() -> new UsageException(name + " is empty")));
    }

    /**
     * Returns the command that prints the sudo password. The command-line option takes precedence.
     * RUNBOOK_BECOME_PASSWORD_COMMAND is used only if RUNBOOK_BECOME_PASSWORD is not set.
     */
    private static Optional<PasswordCommand> findPasswordCommand(ConnectionOptions options) {
        var option = options.becomePasswordCommand();
        if (option.isPresent()) {
            return Optional.of(new PasswordCommand("--become-password-command", option.get(), COMMAND_TIMEOUT));
        }
        var command = options.environment().variables().get(COMMAND_VARIABLE);
        if (command == null || options.environment().variables().get(PASSWORD_VARIABLE) != null) {
            return Optional.empty();
        }
        return Optional.of(new PasswordCommand(COMMAND_VARIABLE, command, COMMAND_TIMEOUT));
    }

    /**
     * A command that prints a password, such as a password manager's CLI. The command gets no standard input, which is
     * reserved for runbook's own prompts, so it must prompt directly on the terminal.
     *
     * @param option the option or variable that specified the command, for error messages
     * @param timeout how long to wait for the user to unlock the password manager
     */
    record PasswordCommand(String option, String command, Duration timeout) {

        private static final int MAX_ERROR_LENGTH = 2000;

        SensitiveString run(LocalEnvironment environment) throws UsageException {
            LocalProgram.Outcome outcome;
            try {
                outcome = LocalProgram.run(
                        List.of("sh", "-c", command),
                        environment.directory(),
                        environment.readVariables(),
                        "",
                        timeout);
            } catch (TimeoutException e) {
                throw new UsageException(option + " " + e.getMessage()
                        + "; if the command is waiting for input, unlock the password manager first");
            } catch (IOException e) {
                throw new UsageException("cannot run " + option + ": " + e.getMessage());
            }
            var password = outcome.output().lines().findFirst().orElse("");
            if (outcome.status() != 0) {
                var errors = outcome.errors().strip();
                throw new UsageException(option + " exited with status " + outcome.status()
                        + (errors.isEmpty() ? "" : ": " + maskPassword(password, errors)));
            }
            if (password.isEmpty()) {
                throw new UsageException(
                        option + " did not print a password; the first line of standard output must be the password");
            }
            return new SensitiveString(password);
        }

        /**
         * Masks the password, which a shell with {@code set -x} echoes to standard error, and truncates long output.
         */
        private static String maskPassword(String password, String errorOutput) {
            var masked = password.isBlank() ? errorOutput : errorOutput.replace(password, "********");
            return masked.substring(Math.max(0, masked.length() - MAX_ERROR_LENGTH));
        }
    }
}
