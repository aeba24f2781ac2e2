package dev.runbook.engine.interpreter.variables;

import dev.runbook.api.action.ShellScript;
import dev.runbook.api.model.CommandText;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.engine.interpreter.model.Refusals;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.interpreter.playbook.PlaybookFiles;
import dev.runbook.engine.interpreter.stage.HostReader;
import dev.runbook.engine.interpreter.stage.StepWriter;
import dev.runbook.engine.language.expression.MissingValueException;
import dev.runbook.engine.language.expression.Privacy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The lookups that run a command or write a file. Their values are private, and exist only once the run has started.
 * As in Ansible, each evaluation repeats the lookup.
 */
record RunTimeLookups(TaskScope scope) {
    private static final Path NO_FILE = Path.of("/dev/null");
    /** The status after SIGXFSZ, with which the limit of the output ends a command. */
    private static final int OUTPUT_TOO_LONG = 153;

    private static final String PIPE_OUTPUT = "the output of the lookup `pipe`";
    private static final String PASSWORD = "the value of the lookup `password`";

    /** Runs the lookup {@code pipe}. A simulated command has no output. */
    List<Object> runCommands(List<String> commands) {
        var outputs = new ArrayList<Object>();
        for (var command : commands) {
            scope.sources
                    .stages()
                    .announcePipeLookup(
                            getTask(PIPE_OUTPUT),
                            scope.members().selectActiveHost(scope.host().name()),
                            new StepWriter.Effects(true, Optional.of(PlaybookFiles.ANYWHERE)));
            var output = run(PIPE_OUTPUT, command).orElse(new HostReader.ScriptOutput(0, ""));
            requireSuccess(
                    output,
                    "the command of the lookup pipe",
                    "to see its error output, run the command in "
                            + scope.play().directory());
            outputs.add(output.stdout().stripTrailing());
        }
        return outputs;
    }

    /** Runs the lookup {@code password}. A simulation neither reads nor writes the file. */
    List<Object> generatePasswords(List<String> terms, ModuleArguments options) {
        var _ = getTask(PASSWORD);
        var passwords = new ArrayList<Object>();
        for (var term : terms) {
            var request = PasswordRequest.parse(term, options);
            var file = locate(request.file());
            if (!scope.sources.stages().isFirstStage() && !file.equals(NO_FILE)) {
                // A later task may read the new file, so a forecast must not report that the file is missing.
                scope.sources.files().recordStage(List.of(file));
            }
            var script = CommandText.formatCommandLine(List.of("set", "--", file.toString(), request.generate())) + "\n"
                    + ShellScript.of(RunTimeLookups.class, "password.sh").readText();
            var output = run(PASSWORD, script).orElse(new HostReader.ScriptOutput(0, "x".repeat(request.length())));
            requireSuccess(output, "the lookup password", "check that the current user can read or create its file");
            passwords.add(
                    file.equals(NO_FILE) ? output.stdout().replaceFirst("\n\\z", "") : parseStored(output.stdout()));
        }
        return passwords;
    }

    /** Reads a password file as Ansible does, which ignores trailing white space and a salt. */
    private static String parseStored(String content) {
        var line = content.stripTrailing();
        int salt = line.lastIndexOf(" salt=");
        return salt < 0 ? line : line.substring(0, salt);
    }

    private Task getTask(String subject) {
        return scope.origin().orElseThrow(() -> MissingValueException.unknown(subject));
    }

    private Path locate(String file) {
        return file.startsWith("~")
                ? scope.sources.files().environment().resolvePath(file)
                : scope.play().directory().resolve(file).normalize();
    }

    private Optional<HostReader.ScriptOutput> run(String subject, String script) {
        var sources = scope.sources;
        if (sources.stages().isForecast() && !sources.stages().isFirstStage()) {
            sources.privacy().add(Privacy.PRIVATE);
        }
        var output = sources.reads()
                .runOnController(
                        subject, scope.host().name(), script, scope.play().directory());
        // A failure returns no value, so its message can be shown.
        if (output.isEmpty() || output.get().status() == 0) {
            sources.privacy().add(Privacy.PRIVATE);
        }
        return output;
    }

    private static void requireSuccess(HostReader.ScriptOutput output, String subject, String hint) {
        if (output.status() == OUTPUT_TOO_LONG) {
            throw Refusals.create(
                    "evaluation-limit", subject + " has more than 16 MiB of output", "write the output to a file");
        }
        if (output.status() != 0) {
            throw Refusals.create(
                    "expression-failed",
                    subject + " exited with status " + output.status() + " on the controller",
                    hint);
        }
    }
}
