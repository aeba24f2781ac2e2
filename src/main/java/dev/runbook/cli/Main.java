package dev.runbook.cli;

import dev.runbook.cli.apply.ApplyCommand;
import dev.runbook.cli.apply.DecryptedFiles;
import dev.runbook.cli.apply.PlanCommand;
import dev.runbook.cli.apply.RunStore;
import dev.runbook.cli.authoring.SchemaCommand;
import dev.runbook.cli.authoring.StepsCommand;
import dev.runbook.cli.authoring.ValidateCommand;
import dev.runbook.cli.backups.BackupsCommand;
import dev.runbook.cli.backups.DrillCommand;
import dev.runbook.cli.browse.BrowseCommand;
import dev.runbook.cli.browse.UndeleteCommand;
import dev.runbook.cli.demo.DemoCommand;
import dev.runbook.cli.discovery.InventoryCommand;
import dev.runbook.cli.inventory.FactsCommand;
import dev.runbook.cli.manual.CompletionCommand;
import dev.runbook.cli.manual.ManualCommand;
import dev.runbook.cli.prove.ProveCommand;
import dev.runbook.cli.runs.ResumeCommand;
import dev.runbook.cli.runs.RevertCommand;
import dev.runbook.cli.runs.RollbackCommand;
import dev.runbook.cli.runs.RunsCommand;
import dev.runbook.cli.runs.UnlockCommand;
import dev.runbook.cli.schedule.ScheduleCommand;
import dev.runbook.cli.snapshot.SnapshotCommand;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.ProgramVersion;
import dev.runbook.cli.terminal.Refusal;
import dev.runbook.cli.terminal.Touched;
import dev.runbook.report.line.InvocationLine;
import dev.runbook.report.line.LineWriter;
import dev.runbook.text.ControlCharacters;
import dev.runbook.text.Style;
import java.time.Clock;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Entry point of the command line. */
@Command(
        name = "runbook",
        mixinStandardHelpOptions = true,
        versionProvider = ProgramVersion.class,
        description =
                "Backs up and restores etcd on Kubernetes control planes of several members, over SSH, from a YAML"
                        + " runbook.",
        footer = {
            "",
            "Examples:",
            "  runbook apply backup -i inventory.yml -e to=backup.db",
            "  runbook plan restore -i inventory.yml -e snapshot=backup.db",
            "  runbook apply restore -i inventory.yml -e snapshot=backup.db",
            "",
            "Exit codes: 0 done; 1 failed and rolled back; 2 invalid input, nothing changed; 3 manual intervention"
                + " required, or your decision needed; 4 interrupted; 5 hosts unreachable or pre-flight checks failed,"
                + " nothing changed; 6 changes pending (plan --detailed-exitcode); 70 internal error, nothing changed."
        })
public final class Main implements Runnable {
    /** In the order of the help. */
    private static final List<Class<?>> COMMANDS = List.of(
            ApplyCommand.class,
            PlanCommand.class,
            ValidateCommand.class,
            ProveCommand.class,
            ResumeCommand.class,
            RollbackCommand.class,
            RevertCommand.class,
            UnlockCommand.class,
            RunsCommand.class,
            InventoryCommand.class,
            FactsCommand.class,
            StepsCommand.class,
            SchemaCommand.class,
            SnapshotCommand.class,
            BackupsCommand.class,
            BrowseCommand.class,
            UndeleteCommand.class,
            DrillCommand.class,
            ScheduleCommand.class,
            DemoCommand.class,
            CompletionCommand.class,
            ManualCommand.class);

    /** Those that need the others: they describe the whole program. */
    private static final Set<String> DESCRIBE_ALL = Set.of("completion", "manual");

    @Spec
    CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new CommandLine.ParameterException(
                spec.commandLine(), "no command given; try: runbook plan RUNBOOK -i INVENTORY");
    }

    public static void main(String[] args) {
        if (args.length == 1 && args[0].equals("--version")) {
            System.out.println(ProgramVersion.line());
            return;
        }
        new DecryptedFiles(RunStore.ofEnvironment(), Clock.systemUTC())
                .removeLeftovers(note -> System.err.println(errorText(note)));
        int code = execute(args);
        if (code != 0 || otherThreadsRun()) {
            System.exit(code);
        }
        // The JVM ends with its last thread. System.exit would search every library for a logger, a third of a short
        // command.
    }

    private static boolean otherThreadsRun() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> !thread.isDaemon() && !thread.equals(Thread.currentThread()));
    }

    /** The program as far as the arguments need it: to read the options of every command takes longer than most commands. */
    static CommandLine program(String... args) {
        var program = new CommandLine(new Main());
        var first = args.length == 0 ? "" : args[0];
        var named = COMMANDS.stream()
                .filter(command -> command.getAnnotation(Command.class).name().equals(first))
                .toList();
        (named.isEmpty() || DESCRIBE_ALL.contains(first) ? COMMANDS : named).forEach(program::addSubcommand);
        versioned(program.getCommandSpec());
        // In `-e @vars.yml` the file holds YAML. picocli would read it as more arguments, and print them when it fails.
        return program.setExpandAtFiles(false);
    }

    /** Every command has {@code --version}, which says that of the program. */
    private static void versioned(CommandSpec command) {
        command.versionProvider(new ProgramVersion());
        command.subcommands().values().forEach(each -> versioned(each.getCommandSpec()));
    }

    /** Runs the whole program, except that the process does not exit. */
    static int execute(String... args) {
        boolean debug = List.of(args).contains("--debug");
        Touched.clear();
        return program(args)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setParameterExceptionHandler(Main::refuse)
                .setExecutionExceptionHandler((exception, commandLine, _) -> fail(exception, commandLine, debug, args))
                .execute(args);
    }

    /** Prints the refusal of a command line for programs that read JSON Lines. */
    private static void emitRefusal(String[] args, String why, ExitCode code) {
        if (List.of(args).contains("--json")) {
            var line = LineWriter.write(new InvocationLine.Refused(why, code.number()));
            System.out.println(ControlCharacters.escapeLine(line, Style.PLAIN));
        }
    }

    /** Escapes control characters and indents continuation lines, because the message can contain names from a backup. */
    private static String errorText(String message) {
        return "runbook: " + ControlCharacters.escapeLines(message, Style.PLAIN).replaceAll("\n(?! |hint: )", "\n  ");
    }

    private static int refuse(CommandLine.ParameterException exception, String[] args) {
        var err = exception.getCommandLine().getErr();
        emitRefusal(args, String.valueOf(exception.getMessage()), ExitCode.BAD_INPUT);
        err.println("runbook: " + exception.getMessage());
        CommandLine.UnmatchedArgumentException.printSuggestions(exception, err);
        err.println("Try: " + exception.getCommandLine().getCommandSpec().qualifiedName() + " --help");
        return ExitCode.BAD_INPUT.number();
    }

    private static int fail(Exception exception, CommandLine commandLine, boolean debug, String[] args) {
        var refusal = Refusal.of(exception);
        if (refusal.isPresent()) {
            emitRefusal(args, refusal.get().text(), refusal.get().code());
            commandLine.getErr().println(errorText(refusal.get().text()));
            return refusal.get().code().number();
        }
        var code = Touched.isMarked() ? ExitCode.STUCK : ExitCode.INTERNAL;
        emitRefusal(args, String.valueOf(exception.getMessage()), code);
        var err = commandLine.getErr();
        err.println(errorText("internal error: " + exception));
        err.println(
                code == ExitCode.STUCK
                        ? "A run may be in progress: `runbook runs` shows its state."
                        : "Nothing was changed on any host.");
        err.println(
                "Please report it with the version (`runbook --version`), the command line without secrets, and what"
                        + " --debug prints; `runbook facts` records the hosts without secrets.");
        if (debug) {
            exception.printStackTrace(err);
        }
        return code.number();
    }
}
