package dev.runbook.engine.language.playbooks;

import dev.runbook.api.action.CommandOptions;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.RunCommandAction.CommandSideEffect;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.step.ModuleArguments;
import dev.runbook.engine.formats.text.CommandWrappers;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.engine.jinja.LazyMap;
import dev.runbook.engine.jinja.Values;
import dev.runbook.engine.language.expression.ExpressionErrors;
import java.time.Duration;
import java.util.ArrayList;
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

/** The modules that run a command or read from a host. Their results can be registered. */
record CommandModules(TaskScope scope, ModuleArguments arguments) {
    /** Ansible sets no limit, but a run must not wait forever. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofHours(1);

    /** The task variable with the undo of a command. Ansible ignores it like any other unused variable. */
    private static final String UNDO = "runbook_undo";

    /** The value of {@link #UNDO} that runs the command again after the rollback has restored the files. */
    private static final String REPEAT = "repeat";

    private static final Pattern VARIABLE = Pattern.compile("\\$(\\w+)|\\$\\{(\\w+)}|^~(?=/|$)|[^$]+|\\$");

    private static final Pattern EXPANDABLE_WORD = Pattern.compile("(?s)~(/.*)?|.*\\$\\{?[A-Za-z_].*");
    private static final Pattern UNEXPANDED_PATH = Pattern.compile("(?s)~[^/].*|.*\\$[{\\w].*");

    Optional<Outcome> find(String module) {
        return Optional.ofNullable(
                switch (module) {
                    case "command", "shell", "raw" -> createCommand(!module.equals("command"));
                    case "stat" -> {
                        var path = arguments
                                .alias("path", "dest", "name")
                                .alias("checksum_algorithm", "checksum", "checksum_algo")
                                .takeText("path");
                        var algorithm =
                                arguments.ignore("get_mime", "get_attributes").takeText("checksum_algorithm", "sha1");
                        yield createRead(
                                "read the status of " + path,
                                text -> Map.of("stat", Values.parseJson(text)),
                                "stat",
                                requireExpanded(path),
                                arguments.takeFlag("follow", false) ? "-L" : "",
                                arguments.takeFlag("get_checksum", true) ? algorithm : "");
                    }
                    case "slurp" -> {
                        var path = arguments.alias("src", "path").takeText("src");

                        yield createRead(
                                "read " + path,
                                text -> Map.of("content", text, "encoding", "base64", "source", path),
                                "slurp",
                                requireExpanded(path));
                    }
                    case "ping", "wait_for_connection" -> createPing();
                    case "find" -> createSearch();
                    case "package_facts" -> {
                        arguments.ignore("manager", "strategy");
                        yield createFactRead("list the packages", "packages", "packages");
                    }
                    case "service_facts" -> createFactRead("list the services", "services", "services");
                    case "getent" -> {
                        var database = arguments.takeText("database");
                        yield createFactRead(
                                "read the database " + database,
                                "getent_" + database,
                                "getent",
                                database,
                                arguments.takeText("key", ""),
                                arguments.takeText("split", database.matches("passwd|group|g?shadow") ? ":" : " "),
                                String.valueOf(arguments.takeFlag("fail_key", true)));
                    }
                    default -> null;
                });
    }

    private Outcome createSearch() {
        var paths =
                splitList(arguments.alias("paths", "name", "path").take("paths").orElse(List.of()));
        var patterns = splitList(
                arguments.alias("patterns", "pattern").take("patterns").orElse("*"));
        var type = Map.of("file", "f", "directory", "d", "link", "l", "any", "f,d,l,p,s,b,c")
                .get(arguments.takeText("file_type", "file"));
        if (type == null || paths.isEmpty() || !paths.stream().allMatch(path -> path.startsWith("/"))) {
            throw new IllegalArgumentException(
                    "find needs absolute `paths`, and file, directory, link or any as `file_type`");
        }
        var words = new ArrayList<>(paths);
        words.addAll(List.of(
                "-mindepth", "1", "-maxdepth", arguments.takeFlag("recurse", false) ? "999" : "1", "-type", type));
        words.addAll(
                arguments.takeFlag("hidden", false)
                        ? List.of("(", "-false")
                        : List.of("!", "-name", ".*", "(", "-false"));
        // In Python's patterns, a backslash and a caret after a bracket are ordinary characters.
        patterns.forEach(pattern -> words.addAll(
                List.of("-o", "-name", pattern.replace("\\", "\\\\").replace("[^", "[\\^"))));
        words.add(")");
        return createRead(
                "list the files in " + String.join(", ", paths),
                text -> {
                    var files = Values.toList(Values.parseJson(text));
                    return Map.of("files", files, "matched", (long) files.size());
                },
                "find",
                words.toArray(String[]::new));
    }

    static List<String> splitList(Object value) {
        return value instanceof List<?> items
                ? items.stream().map(Values::toText).toList()
                : List.of(Values.toText(value).split(",", -1));
    }

    private Outcome createPing() {
        var data = arguments.ignore("connect_timeout", "sleep", "timeout").takeText("data", "pong");
        var delay = arguments.takeText("delay", "0");
        var action = new RunCommandAction(
                List.of("sleep", delay),
                Optional.empty(),
                DEFAULT_TIMEOUT,
                new CommandSideEffect.NoSideEffect(),
                Optional.of("check the connection"),
                Optional.of(CommandOptions.of(Map.of(), List.of(0))));
        return new Outcome.Command(action, Outcome.Purpose.REQUEST, _ -> Map.of("ping", data));
    }

    /** Creates a read whose {@code fields} come from the standard output of a script. */
    private Outcome.Command createRead(
            String description, Function<String, Map<String, Object>> fields, String script, String... words) {
        return new Outcome.Command(
                createReadAction(description, Optional.empty(), script, words),
                Outcome.Purpose.READ,
                output -> output.code() == 0 ? fields.apply(output.stdout()) : Map.of());
    }

    private Outcome createFactRead(String description, String fact, String script, String... words) {
        var read = createRead(
                description, text -> Map.of("ansible_facts", Map.of(fact, Values.parseJson(text))), script, words);
        return new Outcome.Command(read.action(), read.purpose(), read.fields(), Optional.of(fact), Optional.empty());
    }

    /** Returns whether the script of a module has reported that other users cannot read its source. */
    static boolean hasReadPrivateData(Outcome.Command command, CommandResult output) {
        return command.purpose() == Outcome.Purpose.READ && output.stderr().equals("private");
    }

    private RunCommandAction createReadAction(
            String description, Optional<String> directory, String script, String... words) {
        var text =
                ShellScript.of(CommandModules.class, script + ".sh").readText().replaceAll("(?m)^#.*\n", "");
        return new RunCommandAction(
                switchUser(prepend(List.of("sh", "-c", text, script), List.of(words))),
                directory,
                Duration.ofMinutes(10),
                new CommandSideEffect.NoSideEffect(),
                Optional.of(description),
                Optional.of(CommandOptions.of(Map.of(), List.of(0))));
    }

    private Outcome createCommand(boolean usesShell) {
        arguments.alias("cmd", FreeForm.TEXT).ignore("warn").ignoreIf("strip_empty_ends", "true");
        var words = arguments.take("argv").map(Values::toList).map(CommandModules::splitList);
        if (arguments.values().get("cmd") instanceof JinjaValue.Secret) {
            throw JinjaException.of(
                    JinjaException.Kind.SECRET,
                    ExpressionErrors.createSecretMisuseProblem(scope.task.own().position()));
        }
        var line = words.isPresent() ? "" : arguments.takeText("cmd");
        var shell = arguments.takeText("executable", "/bin/sh");
        var argv = usesShell ? List.of(shell, "-c", line) : words.orElseGet(() -> CommandText.splitCommandLine(line));

        if (argv.isEmpty()) {
            throw new IllegalArgumentException("the command must not be empty");
        }
        Object written = usesShell ? line : argv;
        if (!usesShell && arguments.takeFlag("expand_argument_vars", true)) {
            argv = expandVariables(argv);
        }
        if (arguments.values().containsKey("stdin")) {
            var input = arguments.takeText("stdin") + (arguments.takeFlag("stdin_add_newline", true) ? "\n" : "");
            argv = prepend(CommandWrappers.INPUT, prepend(List.of(input), argv));
        }
        boolean isPrivate = scope.hasReadPrivateValue();
        var environment = TaskEvaluator.readEnvironment(scope);
        if (isPrivate) {
            // Journals store the arguments of a command, but only the names of the secrets in its environment.
            environment.put(
                    CommandWrappers.PRIVATE_VARIABLE,
                    scope.protect(SecretText.of(CommandText.formatCommandLine(argv))));
            argv = CommandWrappers.PRIVATE;
        }
        var launcher = switchUser(List.of());
        argv = prepend(launcher, argv);
        var directory =
                Optional.of(requireExpanded(arguments.takeText("chdir", ""))).filter(text -> !text.isEmpty());
        if (directory.isEmpty() && new TaskUser(scope).isLocal()) {
            directory = Optional.of(scope.play.directory.toString());
        }
        if (directory.orElse("").startsWith("~")) {
            throw Refusals.unsupported("~ in `chdir`", "write out the path");
        }
        var creates = requireExpanded(arguments.takeText("creates", ""));
        var removes = requireExpanded(arguments.takeText("removes", ""));
        var action = new RunCommandAction(
                argv,
                directory,
                TaskEvaluator.findTimeout(scope).orElse(DEFAULT_TIMEOUT),
                readSideEffect(argv, prepend(launcher, List.of(usesShell ? shell : "/bin/sh", "-c"))),
                Optional.empty(),
                Optional.of(CommandOptions.of(environment, List.of(0))));
        Optional<Outcome.Command> skipCheck = Optional.empty();
        if (!creates.isEmpty() || !removes.isEmpty()) {
            var paths = (creates + " " + removes).strip();
            var check = createReadAction("check whether " + paths + " exists", directory, "creates", creates, removes);
            skipCheck = Optional.of(new Outcome.Command(
                    check, Outcome.Purpose.READ, output -> describeSkippedCommand(written, output)));
        }
        return new Outcome.Command(
                action,
                Outcome.Purpose.PROGRAM,
                output -> describeCommand(written, output),
                Optional.empty(),
                skipCheck);
    }

    private static Map<String, Object> describeCommand(Object command, CommandResult output) {
        var fields = new HashMap<>(TaskResults.describeOutput(output));
        fields.put("cmd", command);
        fields.put("changed", true);
        fields.put("msg", output.code() == 0 ? "" : "non-zero return code");
        fields.put(LazyMap.UNAVAILABLE_KEYS, TaskResults.UNAVAILABLE_COMMAND_FIELDS);

        return fields;
    }

    private static Map<String, Object> describeSkippedCommand(Object command, CommandResult output) {
        var fields = new HashMap<>(describeCommand(command, output));
        fields.put("changed", false);
        fields.put(
                "msg",
                output.stdout()
                        .replaceFirst(
                                "^skipped, since (.*) (exists|does not exist)$", "Did not run command since '$1' $2"));
        return fields;
    }

    /**
     * Reads the undo from the task's own variables. An inherited variable would give many commands the same undo.
     *
     * @param shell the words that run a line of shell with the user and the environment of the task
     */
    private CommandSideEffect readSideEffect(List<String> argv, List<String> shell) {
        var written = scope.task.find("vars").flatMap(variables -> Task.find(Task.asMapping(variables, "vars"), UNDO));
        var value = written.flatMap(scope::evaluateNow);
        if (written.isPresent() && scope.hasReadPrivateValue()) {
            throw Refusals.unsupported(
                    "`" + UNDO + "` on a task that uses a value from `no_log` or from a private file",
                    "a rollback does not have that value. Write the value to a private file, and read the file in the command");
        }
        if (value.isEmpty()) {
            boolean mayChange = scope.task.findConstantCondition("changed_when").orElse(true);
            return new CommandSideEffect.PermanentSideEffect(mayChange);
        }
        if (!(value.get() instanceof String line) || line.isBlank()) {
            throw Refusals.invalid(
                    written.orElseThrow(),
                    UNDO + " must be `" + REPEAT + "`, or a line of shell that contains no secret");
        }
        return new CommandSideEffect.ReversibleSideEffect(
                line.strip().equals(REPEAT) ? argv : prepend(shell, List.of(line)));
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

    private List<String> switchUser(List<String> argv) {
        return new TaskUser(scope)
                .findOtherUser()
                .map(user -> prepend(List.of("/sbin/runuser", "-u", user, "--"), argv))
                .orElse(argv);
    }

    /** Ansible expands these forms. Taken literally, they would hide a file, and a guarded command would overwrite it. */
    private static String requireExpanded(String path) {
        if (UNEXPANDED_PATH.matcher(path).matches()) {
            throw Refusals.unsupported("$NAME or ~USER in a path", "write out the path");
        }
        return path;
    }

    private static List<String> prepend(List<String> wrapper, List<String> argv) {
        return Stream.concat(wrapper.stream(), argv.stream()).toList();
    }
}
