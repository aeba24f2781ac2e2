package dev.runbook.cli;

import com.google.common.base.Throwables;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.model.SuggestedCommand.Invocation;
import dev.runbook.cli.apply.ApplyCommand;
import dev.runbook.cli.apply.PlanCommand;
import dev.runbook.cli.authoring.ListStepTypesCommand;
import dev.runbook.cli.authoring.SchemaCommand;
import dev.runbook.cli.authoring.ValidateCommand;
import dev.runbook.cli.backups.BackupsCommand;
import dev.runbook.cli.catalog.ListRunbooksCommand;
import dev.runbook.cli.catalog.ShowRunbookCommand;
import dev.runbook.cli.demo.DemoCommand;
import dev.runbook.cli.discovery.DiscoveredInventories;
import dev.runbook.cli.discovery.InventoryCommand;
import dev.runbook.cli.discovery.RepeatedCommand;
import dev.runbook.cli.doctor.DoctorCommand;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.environment.CommandFactory;
import dev.runbook.cli.history.HistoryCommand;
import dev.runbook.cli.history.UndeleteCommand;
import dev.runbook.cli.inventory.FactsCommand;
import dev.runbook.cli.log.DiagnosticLog;
import dev.runbook.cli.manual.CompletionCommand;
import dev.runbook.cli.manual.ManPageCommand;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.DeclaredSettings;
import dev.runbook.cli.options.Mixins;
import dev.runbook.cli.options.SudoLogOption;
import dev.runbook.cli.protect.ProtectCommand;
import dev.runbook.cli.prove.SimulateFailuresCommand;
import dev.runbook.cli.runs.ResumeCommand;
import dev.runbook.cli.runs.RevertCommand;
import dev.runbook.cli.runs.RollbackCommand;
import dev.runbook.cli.runs.RunsCommand;
import dev.runbook.cli.runs.UnlockCommand;
import dev.runbook.cli.schedule.ScheduleCommand;
import dev.runbook.cli.snapshot.SnapshotCommand;
import dev.runbook.cli.terminal.CommandError;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.ExternalPlugins;
import dev.runbook.cli.terminal.ProgramVersion;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.cli.terminal.TerminalLossGuard;
import dev.runbook.cli.usage.CommandHelp;
import dev.runbook.cli.usage.CommandOverview;
import dev.runbook.cli.usage.HostOperand;
import dev.runbook.cli.usage.UsageErrorFormatter;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.plugins.PluginLoader;
import dev.runbook.engine.controller.reports.json.CliJsonOutput;
import dev.runbook.engine.controller.reports.json.JsonLinesWriter;
import dev.runbook.engine.controller.store.DecryptedFileCleaner;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.runtime.text.ControlCharacterEscaper;
import dev.runbook.etcd.history.source.HistoryCache;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The entry point of the CLI. */
@Command(
        name = "runbook",
        mixinStandardHelpOptions = true,
        versionProvider = ProgramVersion.class,
        customSynopsis = "runbook [--version] [--plugin JAR]... COMMAND [--help] [ARGUMENTS]",
        description = "Backs up, restores and maintains etcd on Kubernetes control planes over SSH.",
        footer = {
            "",
            "Example:",
            "  runbook doctor root@cp1",
            "Exit codes: 0 success; 1 failed and rolled back; 2 invalid input, nothing changed; 3 manual intervention"
                    + " or a decision required; 4 interrupted; 5 hosts unreachable or pre-flight checks failed, nothing"
                    + " changed; 6 changes pending (plan --detailed-exitcode); 70 internal error, nothing changed."
        })
public final class Main implements Runnable {
    /** The subcommands. {@link CommandOverview} lists them in the help. */
    private static final List<Class<?>> COMMANDS = List.of(
            DoctorCommand.class,
            ListRunbooksCommand.class,
            ShowRunbookCommand.class,
            ApplyCommand.class,
            PlanCommand.class,
            ValidateCommand.class,
            SimulateFailuresCommand.class,
            ResumeCommand.class,
            RollbackCommand.class,
            RevertCommand.class,
            UnlockCommand.class,
            RunsCommand.class,
            InventoryCommand.class,
            FactsCommand.class,
            ListStepTypesCommand.class,
            SchemaCommand.class,
            SnapshotCommand.class,
            ProtectCommand.class,
            BackupsCommand.class,
            HistoryCommand.class,
            UndeleteCommand.class,
            ScheduleCommand.class,
            DemoCommand.class,
            CompletionCommand.class,
            ManPageCommand.class);

    /** The commands that describe the entire CLI and therefore need all subcommands to be registered. */
    private static final Set<String> COMMANDS_NEEDING_ALL_SUBCOMMANDS = Set.of("completion", "manual");

    /** The commands that execute a run. They continue when the terminal is lost, also while they are still planning. */
    private static final Set<String> COMMANDS_THAT_EXECUTE_RUNS = Set.of("apply", "resume", "rollback", "revert");

    /** Declared for the help. {@link ExternalPlugins} consumes the option before any journal or argument is read. */
    @Option(
            names = "--plugin",
            paramLabel = "JAR",
            description = "Load step types from a plugin jar. Works with every command, and can be repeated.")
    List<String> plugins = new ArrayList<>();

    @Spec
    CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }

    public static void main(String[] arguments) {
        if (arguments.length == 1 && arguments[0].equals("--version")) {
            System.out.println(ProgramVersion.formatVersionLine());
            return;
        }
        var process = CommandEnvironment.ofProcess();
        enableDiagnosticLog(process, List.of(arguments));
        var args = prepareProcessOrExit(process, arguments);
        // The preparation may have replaced the streams.
        int code = execute(process.withStreams(System.out, System.err), ExternalPlugins.listNamedJars(), args);
        if (code != 0 || hasOtherNonDaemonThreads()) {
            System.exit(code);
        }
        // Return without calling System.exit, which scans every library for a logger and takes a third of a short
        // command's run time. The JVM exits when its last thread finishes.
    }

    /**
     * Runs a command and returns its exit code. Plugin jars and the diagnostic log belong to the process, so only
     * {@link #main} sets them up.
     */
    public static int execute(CommandEnvironment environment, String... arguments) {
        return execute(environment, List.of(), arguments);
    }

    private static int execute(CommandEnvironment environment, List<String> pluginJars, String[] arguments) {
        try {
            return new Invocation(pluginJars, List.of(), List.of()).run(() -> {
                removeExpiredFiles(environment);
                return parseAndRun(environment, arguments);
            });
        } finally {
            environment.hosts().disconnectAll();
        }
    }

    private static void removeExpiredFiles(CommandEnvironment environment) {
        var state = new StateDirectory(environment);
        Consumer<String> notes = note -> environment.err().println(formatError(note));
        new DecryptedFileCleaner(state.openRunStore(), environment.clock()).removeLeftoverFiles(notes);
        new HistoryCache(state.resolveHistoryCache()).removeExpiredFiles(notes);
    }

    private static void enableDiagnosticLog(CommandEnvironment process, List<String> arguments) {
        // The other arguments can contain secrets, as in `-e token=VALUE`.
        var command = arguments.isEmpty() || !arguments.getFirst().matches("[a-z]+")
                ? ""
                : ", command " + arguments.getFirst();
        DiagnosticLog.enable(
                new StateDirectory(process).resolveLogDirectory(),
                arguments.contains("--debug"),
                ProgramVersion.formatVersionLine() + command);
        Thread.setDefaultUncaughtExceptionHandler((_, error) -> {
            System.err.println(formatError("internal error: " + error));
            DiagnosticLog.reportUnexpectedError(error);
        });
    }

    /** Sets up the output and the plugins, and returns the arguments of the command. */
    private static String[] prepareProcessOrExit(CommandEnvironment process, String[] arguments) {
        try {
            if (String.join("", arguments).contains("\uFFFD")) {
                throw new UsageException(
                        "an argument is not valid UTF-8; set the terminal to UTF-8, and check that `locale -a` lists the locale C.UTF-8");
            }
            var args = ExternalPlugins.removeOptions(arguments);
            if (args.length > 0 && COMMANDS_THAT_EXECUTE_RUNS.contains(args[0])) {
                TerminalLossGuard.install(process);
            }
            ExternalPlugins.install(process);
            return args;
        } catch (UsageException e) {
            emitRejectionEvent(
                    process.withStreams(System.out, System.err),
                    arguments,
                    String.valueOf(e.getMessage()),
                    ExitCode.BAD_INPUT);
            System.err.println(formatError(String.valueOf(e.getMessage())));
            System.exit(ExitCode.BAD_INPUT.number());
            return arguments;
        }
    }

    private static boolean hasOtherNonDaemonThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> !thread.isDaemon() && !thread.equals(Thread.currentThread()));
    }

    /**
     * Builds the argument parser with only the required subcommands, because loading the options of every subcommand
     * takes longer than running most commands.
     */
    static CommandLine buildCommandLine(CommandEnvironment environment, String... args) {
        var program = new CommandLine(new Main(), new CommandFactory(environment));
        var first = args.length == 0 ? "" : args[0];
        var named = COMMANDS.stream()
                .filter(command -> command.getAnnotation(Command.class).name().equals(first))
                .toList();
        (named.isEmpty() || COMMANDS_NEEDING_ALL_SUBCOMMANDS.contains(first) ? COMMANDS : named)
                .forEach(program::addSubcommand);
        addStandardOptions(program.getCommandSpec());
        CommandOverview.installInUsageHelp(program.getCommandSpec().usageMessage());
        program.registerConverter(Path.class, environment.directory()::resolve);
        program.setOut(
                new PrintWriter(environment.out(), true, environment.out().charset()));
        program.setErr(
                new PrintWriter(environment.err(), true, environment.err().charset()));
        // Otherwise, picocli would skip the unknown word in "backup list" and report an error of the command "list".
        program.getCommandSpec().parser().stopAtUnmatched(true);
        // In `-e @vars.yml`, the file contains YAML. picocli would expand the file into arguments and print them on
        // failure, so @-file expansion is disabled.
        return program.setExpandAtFiles(false);
    }

    /** Adds {@code --help}, {@code --version} and the layout of the help to a command and all its subcommands. */
    private static void addStandardOptions(CommandSpec command) {
        if (!command.mixinStandardHelpOptions()) {
            command.mixinStandardHelpOptions(true);
        }
        command.versionProvider(new ProgramVersion());
        if (command.parent() != null) {
            CommandHelp.install(command);
        }
        command.subcommands().values().forEach(each -> addStandardOptions(each.getCommandSpec()));
    }

    private static int parseAndRun(CommandEnvironment environment, String[] args) {
        var program = buildCommandLine(environment, args);
        return program.setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionStrategy(parsed -> runParsedCommand(environment, parsed))
                .setParameterExceptionHandler((exception, parsed) -> handleUsageError(environment, exception, parsed))
                .setExecutionExceptionHandler(
                        (exception, commandLine, _) -> handleExecutionError(environment, exception, commandLine, args))
                .execute(HostOperand.insertInventoryOption(environment, program.getCommandSpec(), args));
    }

    /** Runs a command. An unknown command is rejected even if it is followed by {@code --help}, which picocli allows. */
    private static int runParsedCommand(CommandEnvironment environment, CommandLine.ParseResult parsed) {
        for (var command : parsed.asCommandLineList()) {
            if (!command.getSubcommands().isEmpty()
                    && !command.getUnmatchedArguments().isEmpty()) {
                throw new CommandLine.UnmatchedArgumentException(command, command.getUnmatchedArguments());
            }
        }
        var last = parsed.asCommandLineList().getLast();
        try {
            if (CommandLine.printHelpIfRequested(parsed)) {
                return ExitCode.DONE.number();
            }
            var declared = new DeclaredSettings(environment, last.getCommandSpec());
            var credentials = declared.readMissingVariables();
            if (!credentials.isEmpty()) {
                // A command gets its environment when it is created.
                return parseAndRun(
                        environment.withVariables(credentials),
                        parsed.originalArgs().toArray(String[]::new));
            }
            declared.apply();
            installInvocation(environment, last.getCommandSpec());
            environment.hosts().setSudoLogPolicy(SudoLogOption.choosePolicy(environment, last.getCommandSpec()));
            var discoveryFailure = DiscoveredInventories.replaceHosts(environment, last.getCommandSpec());
            if (discoveryFailure.isPresent()) {
                return discoveryFailure.get().number();
            }
            // From here on, hints name the inventories that the discovery has saved.
            installInvocation(environment, last.getCommandSpec());
            return new CommandLine.RunLast().execute(parsed);
        } catch (CommandLine.PicocliException e) {
            throw e;
        } catch (UsageException | BackupCryptoException | RuntimeException e) {
            throw new CommandLine.ExecutionException(last, "", e);
        } catch (LinkageError | AssertionError | VirtualMachineError e) {
            // The JVM would exit with status 1, which means "rolled back".
            throw new CommandLine.ExecutionException(
                    parsed.commandSpec().commandLine(), "", new IllegalStateException(e));
        }
    }

    /** Makes suggested commands repeat the plugins, the inventories and the connection options of a parsed command. */
    private static void installInvocation(CommandEnvironment environment, CommandSpec command) {
        var option = command.findOption("--inventory");
        List<Path> inventories = option == null ? List.of() : option.getValue();
        var connectionArguments = Mixins.find(command, ConnectionOptions.class)
                .map(ConnectionOptions::toArguments)
                .orElse(List.of());
        var current = Invocation.current();
        Invocation.install(new Invocation(
                current.plugins(),
                inventories.stream().map(Path::toString).toList(),
                connectionArguments,
                current.remainingArguments(),
                RepeatedCommand.listArguments(environment, command)));
    }

    /** Prints the reason why a command was rejected as a JSON Lines event, if {@code --json} was passed. */
    private static void emitRejectionEvent(
            CommandEnvironment environment, String[] args, String reason, ExitCode code) {
        if (List.of(args).contains("--json")) {
            var line = JsonLinesWriter.write(new CliJsonOutput.CommandRefused(reason, code.number()));
            environment
                    .out()
                    .println(ControlCharacterEscaper.escapeCiCommands(
                            ControlCharacterEscaper.escapeLine(line, OutputStyle.PLAIN)));
        }
    }

    /**
     * Formats an error message, indenting continuation lines. Control characters are escaped, because the message can
     * contain untrusted names from a backup.
     */
    private static String formatError(String message) {
        return "runbook: " + Terminal.sanitizeLines(message, OutputStyle.PLAIN).replaceAll("\n(?! |hint: )", "\n  ");
    }

    private static int handleUsageError(
            CommandEnvironment environment, CommandLine.ParameterException exception, String[] args) {
        // picocli reports the second -h of -hh as an error.
        if (exception instanceof CommandLine.OverwrittenOptionException repeated
                && repeated.getOverwritten() instanceof CommandLine.Model.OptionSpec option
                && option.usageHelp()) {
            environment.out().print(CommandHelp.renderComplete(exception.getCommandLine()));
            return ExitCode.DONE.number();
        }
        var err = exception.getCommandLine().getErr();
        var reason = UsageErrorFormatter.describeParseError(exception);
        emitRejectionEvent(
                environment, args, reason.replaceAll("\n(?=hint)", "; ").replaceAll("\n *", " "), ExitCode.BAD_INPUT);
        err.println(formatError(reason));
        err.println("Run `" + exception.getCommandLine().getCommandSpec().qualifiedName() + " --help` for usage.");
        return ExitCode.BAD_INPUT.number();
    }

    private static int handleExecutionError(
            CommandEnvironment environment, Exception exception, CommandLine commandLine, String[] args) {
        var refusal = CommandError.of(exception);
        if (refusal.isPresent()) {
            var text = refusal.get().text();
            emitRejectionEvent(environment, args, text, refusal.get().code());
            commandLine.getErr().println(formatError(text));
            return refusal.get().code().number();
        }
        var code = environment.hosts().mayHaveChanged() ? ExitCode.STUCK : ExitCode.INTERNAL;
        emitRejectionEvent(environment, args, String.valueOf(exception.getMessage()), code);
        var err = commandLine.getErr();
        var plugin = PluginLoader.findResponsibleJar(exception);
        err.println(formatError(
                "internal error" + plugin.map(jar -> " in the plugin " + jar).orElse("") + ": "
                        + (plugin.isPresent() ? Throwables.getRootCause(exception) : exception)));
        err.println(
                code == ExitCode.STUCK
                        ? "A run may still be in progress. Run "
                                + SuggestedCommand.of("runs").inBackticks() + " to check its state."
                        : "Nothing was changed on any host.");
        if (Throwables.getRootCause(exception) instanceof OutOfMemoryError) {
            err.println("The limit of " + (Runtime.getRuntime().maxMemory() >> 20)
                    + " MiB of heap is too low for this command. Raise it, as with RUNBOOK_JAVA_OPTIONS=-Xmx4g.");
            return code.number();
        }
        err.println("Please report this bug" + (plugin.isPresent() ? " to the author of the plugin" : "")
                + ". Include the version (`runbook --version`), the command line without secrets,"
                + " and the diagnostic log. `runbook facts` records the host facts without secrets.");
        DiagnosticLog.reportUnexpectedError(exception);
        return code.number();
    }
}
