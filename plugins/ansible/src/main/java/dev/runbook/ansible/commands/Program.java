package dev.runbook.ansible.commands;

import dev.runbook.ansible.support.ArgumentRules;
import dev.runbook.ansible.support.Script;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.ansible.support.Tasks;
import dev.runbook.api.action.Action;
import dev.runbook.api.action.CommandOptions;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.RunCommandAction.CommandSideEffect;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.api.module.StepReport;
import dev.runbook.engine.formats.text.CommandWrappers;
import dev.runbook.engine.jinja.LazyMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds the call for a command of the author. A command with {@code poll: 0} starts in the background, and has no undo. */
record Program(CommandArguments arguments, ModuleContext context) {
    /** The fields of a command that check mode keeps from running. */
    static final Map<String, Object> NOT_RUN = Map.of(
            "msg",
            "Command would have run if not in check mode",
            "rc",
            0L,
            "stdout",
            "",
            "stderr",
            "",
            "stdout_lines",
            List.of(),
            "stderr_lines",
            List.of());

    private static final String SESSION_EDIT =
            ".*(>|\\btee |\\bsed .*-i).*/etc/(environment|login\\.defs|security/limits).*";

    /** The differences and the fields that {@code command} and {@code shell} share. */
    static final ModuleReference REFERENCE = ModuleReference.EMPTY
            .warnsIf(
                    Tasks.has(ModuleSyntax.FREE_FORM, SESSION_EDIT).or(Tasks.has("cmd", SESSION_EDIT)),
                    "cmd",
                    "later tasks share the sudo session, so they do not get the limits, the umask or the environment that a command configures",
                    "edit the file with a file module, or add `meta: reset_connection`")
            .returns("rc stdout stdout_lines stderr stderr_lines", ModuleReference.ALWAYS)
            .returns("cmd msg", ModuleReference.ALWAYS)
            .lacks("start end delta", SharedNotes.MISSING_START);

    private static final Script PATH_CHECK = new Script(Program.class, "creates");

    /** The task variable with the undo of a command. Ansible ignores it like any other unused variable. */
    private static final String UNDO = "runbook_undo";

    /** The value of {@link #UNDO} that runs the command again after the rollback has restored the files. */
    private static final String REPEAT = "repeat";

    private static final Pattern VARIABLE = Pattern.compile("\\$(\\w+)|\\$\\{(\\w+)}|^~(?=/|$)|[^$]+|\\$");

    private static final Pattern EXPANDABLE_WORD = Pattern.compile("(?s)~(/.*)?|.*\\$\\{?[A-Za-z_].*");

    /**
     * Runs a command in the background for at most $0 seconds. As in Ansible, its whole process group is then killed.
     * The inner shell only serves to put the ID of the command among the arguments of timeout, where a rollback finds it.
     */
    private static final String BACKGROUND = "exec setsid -f timeout -s KILL \"$0\" sh -c 'exec \"$@\"' \"$"
            + Effect.StartsBackgroundCommand.ID_VARIABLE + "\" \"$@\" >/dev/null 2>&1";

    /**
     * Returns the call. {@code describeSkip} turns the output of creates.sh into the fields of a command that does not
     * run.
     */
    ModuleCall.Command toCall(Function<String, Map<String, Object>> describeSkip) {
        var host = context.host();
        boolean isDetached = context.keywords().isDetached();
        var argv = wrap(arguments.expandsVariables() ? expandVariables(arguments.argv()) : arguments.argv());
        boolean hasTerminal = hasTerminal();
        boolean isPrivate = context.isPrivate();
        var environment = new HashMap<>(context.keywords().environment());
        argv = host.asTaskUser(isPrivate ? moveToEnvironment(argv, environment, context) : argv);
        var directory = Optional.of(host.resolvePath(arguments.directory())).filter(text -> !text.isEmpty());
        if (directory.isEmpty() && host.isLocal()) {
            directory = Optional.of(context.files().playbookDirectory().toString());
        }
        var creates = host.expandPath(arguments.creates());
        var removes = host.expandPath(arguments.removes());
        var options = CommandOptions.of(environment, List.of(0));
        var action = new RunCommandAction(
                argv,
                directory,
                context.keywords().timeout().orElse(Action.NO_DEADLINE),
                readSideEffect(argv),
                isPrivate ? Optional.empty() : arguments.description(),
                Optional.of(isDetached ? options.inBackground() : options));
        var call = new ModuleCall.Command(
                action,
                ModuleCall.Purpose.PROGRAM,
                isDetached
                        ? output -> Map.of("started", output.code() == 0, "finished", false)
                        : output -> describeRun(output, hasTerminal));
        if (creates.isEmpty() && removes.isEmpty()) {
            return call;
        }
        var check = host.createRead(
                "check whether " + (creates + " " + removes).strip() + " exists",
                directory,
                PATH_CHECK.toCommand(creates, removes));
        return call.skippedBy(new ModuleCall.Command(check, ModuleCall.Purpose.READ, output -> {
            var fields = describe(output);
            fields.put("changed", false);
            fields.putAll(describeSkip.apply(output.stdout()));
            return fields;
        }));
    }

    /** Returns the call for check mode, in which only the check of {@code creates} and {@code removes} runs. */
    static ModuleCall predict(ModuleCall.Command call, Map<String, Object> fieldsWithoutCheck) {
        var check = call.skipCheck().orElse(null);
        if (check == null) {
            var fields = new HashMap<>(ModuleCall.Skipped.NO_CHECK_MODE.fields());
            fields.putAll(fieldsWithoutCheck);
            return new ModuleCall.Skipped(fields);
        }
        return new ModuleCall.Command(check.action(), check.purpose(), output -> {
            var fields = new HashMap<>(check.fields().apply(output));
            fields.computeIfPresent("msg", (_, text) -> text.toString().replaceFirst("^Did not", "Would not"));
            if (output.code() == 0 && output.stdout().isEmpty()) {
                fields.putAll(NOT_RUN);
                fields.put("changed", true);
                fields.remove("skipped");
            }
            return fields;
        });
    }

    private List<String> wrap(List<String> command) {
        var argv = command;
        if (context.keywords().isDetached()) {
            argv = prepend(
                    List.of(
                            "sh",
                            "-c",
                            BACKGROUND,
                            Long.toString(
                                    context.keywords().async().orElseThrow().toSeconds())),
                    argv);
        } else if (keepsEmptyEnds()) {
            argv = prepend(
                    CommandWrappers.MARK_ENDS,
                    List.of(CommandText.formatCommandLine(argv) + (hasTerminal() ? " 2>&1" : "")));
        }
        return arguments.input().isPresent()
                ? prepend(
                        CommandWrappers.INPUT, prepend(List.of(arguments.input().get()), argv))
                : argv;
    }

    /** Ansible passes on the output of {@code raw} and {@code script} unchanged, which matters only to a result. */
    private boolean returnsRawOutput() {
        return context.moduleName().matches("raw|script") && context.keywords().registersResult();
    }

    private boolean keepsEmptyEnds() {
        return arguments.keepsEmptyEnds() || returnsRawOutput();
    }

    /** Over SSH, Ansible gives such a command a terminal, which merges the outputs and adds carriage returns. */
    private boolean hasTerminal() {
        return returnsRawOutput() && !context.host().isLocal();
    }

    private Map<String, Object> describeRun(CommandResult output, boolean hasTerminal) {
        var complete = keepsEmptyEnds() ? output.mapOutput(text -> text.replaceFirst("\\.\\z", "")) : output;
        var fields = describe(complete);
        if (hasTerminal) {
            fields.put("stdout", complete.stdout().replace("\n", "\r\n"));
        }
        if (arguments.ignoresExecutable()) {
            fields.put(
                    "warnings",
                    List.of("`executable` is no longer supported by the command module, and has no effect"));
        }
        return fields;
    }

    private Map<String, Object> describe(CommandResult output) {
        var fields = new HashMap<>(StepReport.describeOutput(output));
        fields.put("cmd", arguments.written());
        fields.put("changed", true);
        fields.put("msg", output.code() == 0 ? "" : "non-zero return code");
        fields.put(LazyMap.UNAVAILABLE_KEYS, ModuleCall.Command.UNAVAILABLE_FIELDS);
        return fields;
    }

    /** Reads the undo from the task's own variables. An inherited variable would give many commands the same undo. */
    private CommandSideEffect readSideEffect(List<String> argv) {
        var keywords = context.keywords();
        var value = keywords.findOwnVariable(UNDO);
        if (keywords.hasOwnVariable(UNDO) && context.isPrivate()) {
            throw context.unsupported(
                    "`" + UNDO + "` on a task that uses a value from `no_log` or from a private file",
                    "a rollback does not have that value. Write the value to a private file, and read the file in the command");
        }
        if (value.isEmpty()) {
            return new CommandSideEffect.PermanentSideEffect(keywords.mayReportChange());
        }
        if (keywords.isDetached()) {
            throw context.unsupported(
                    "`" + UNDO + "` on a task with `poll: 0`",
                    "the undo could run before the command has ended. Remove `poll`, or start a systemd unit");
        }
        if (!(value.get() instanceof String line) || line.isBlank()) {
            throw keywords.rejectOwnVariable(
                    UNDO, UNDO + " must be `" + REPEAT + "`, or a line of shell that contains no secret");
        }
        return new CommandSideEffect.ReversibleSideEffect(
                line.strip().equals(REPEAT) ? argv : context.host().asTaskUser(List.of(arguments.shell(), "-c", line)));
    }

    /** The command module expands environment variables and a leading tilde, and leaves an unknown variable as it is. */
    private static List<String> expandVariables(List<String> argv) {
        if (argv.stream().noneMatch(EXPANDABLE_WORD.asMatchPredicate())) {
            return argv;
        }
        var words = argv.stream()
                .map(word -> word.isEmpty()
                        ? "''"
                        : VARIABLE.matcher(word).replaceAll(part -> {
                            var name = part.group().equals("~") && part.start() == 0
                                    ? "HOME"
                                    : Objects.requireNonNullElse(
                                            part.group(1), Objects.requireNonNullElse(part.group(2), ""));
                            return Matcher.quoteReplacement(
                                    name.matches("[A-Za-z_]\\w*")
                                            ? "\"${" + name + "-\"\\"
                                                    + part.group().replace("~", "$HOME") + "\"}\""
                                            : CommandText.formatCommandLine(List.of(part.group())));
                        }));
        return prepend(CommandWrappers.EXPANSION, List.of(words.collect(Collectors.joining(" "))));
    }

    /**
     * Puts a command with a private value into the environment, and returns the words that run it from there. Journals store
     * the arguments of a command, but only the names of the secrets in its environment.
     */
    static List<String> moveToEnvironment(
            List<String> argv, Map<String, SecretText> environment, ModuleContext context) {
        environment.put(
                CommandWrappers.PRIVATE_VARIABLE, context.protect(SecretText.of(CommandText.formatCommandLine(argv))));
        return CommandWrappers.PRIVATE;
    }

    private static List<String> prepend(List<String> wrapper, List<String> argv) {
        return Stream.concat(wrapper.stream(), argv.stream()).toList();
    }

    /** Checks that a task of {@code command} or {@code shell} has a command, and returns the rules for further checks. */
    static ArgumentRules requireCommand(ModuleContext context) {
        return ArgumentRules.ofCommand(context)
                .requireAny(
                        "one of the following is required: _raw_params, cmd, argv",
                        ModuleSyntax.FREE_FORM,
                        "cmd",
                        "argv");
    }
}
