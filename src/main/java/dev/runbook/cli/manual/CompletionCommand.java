package dev.runbook.cli.manual;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.options.ShippedFileLocator;
import dev.runbook.cli.terminal.ExitCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "completion",
        description = {
            "Prints a shell completion script for commands, options and runbook names. In bash and zsh, it also"
                    + " completes the inputs of a runbook after -e.",
            "For bash and zsh, run `source <(runbook completion SHELL)`. For fish, run `runbook completion fish |"
                    + " source`."
        })
public final class CompletionCommand implements Callable<Integer> {
    enum Shell {
        BASH,
        ZSH,
        FISH;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Parameters(paramLabel = "SHELL", description = "The shell: bash, zsh or fish.")
    Shell shell = Shell.BASH;

    @Spec
    CommandSpec spec = CommandSpec.create();

    private final CommandEnvironment environment;

    public CompletionCommand(CommandEnvironment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        environment
                .out()
                .print(
                        switch (shell) {
                            case BASH -> new BashCompletionScript(environment).generateForBash(spec.root());
                            case ZSH -> new BashCompletionScript(environment).generateForZsh(spec.root());
                            case FISH -> generateFishScript(spec.root());
                        });
        return ExitCode.DONE.number();
    }

    /** Generates a fish completion script, with one line for each command and option. */
    private String generateFishScript(CommandSpec program) {
        var lines = new ArrayList<String>();
        lines.add("# fish completion for " + program.name() + ".");
        addFishCompletions(program, program, List.of(), lines);
        return String.join("\n", lines) + "\n";
    }

    private void addFishCompletions(CommandSpec program, CommandSpec command, List<String> path, List<String> lines) {
        var start = "complete -c " + program.name() + " -n " + quoteForFish(buildFishCondition(command, path));
        command.subcommands().forEach((name, child) -> {
            if (!child.getCommandSpec().usageMessage().hidden()) {
                lines.add(start + " -f -a " + name + " -d "
                        + quoteForFish(HelpTextFormatter.extractSummary(child.getCommandSpec())));
            }
        });
        var arguments = command.positionalParameters();
        if (command.subcommands().isEmpty() && arguments.stream().noneMatch(CompletionCommand::isFile)) {
            lines.add(start + " -f");
        }
        arguments.stream()
                .filter(argument -> argument.completionCandidates() != null)
                .forEach(argument -> lines.add(start + " -a " + formatCandidates(argument)));
        if (BashCompletionScript.takesRunbook(command)) {
            lines.add(start + " -a "
                    + quoteForFish(String.join(" ", new ShippedFileLocator(environment).listRunbookNames())));
        }
        command.options().stream()
                .filter(option -> !option.hidden())
                .forEach(option -> lines.add(start + formatOption(option) + " -d "
                        + quoteForFish(HelpTextFormatter.extractSummary(option))));
        command.subcommands().forEach((name, child) -> {
            var childPath = new ArrayList<>(path);
            childPath.add(name);
            addFishCompletions(program, child.getCommandSpec(), childPath, lines);
        });
    }

    /**
     * Returns a fish shell condition that is true if the given subcommands have been typed, but no deeper subcommand.
     */
    private static String buildFishCondition(CommandSpec command, List<String> path) {
        if (path.isEmpty()) {
            return "__fish_use_subcommand";
        }
        var conditions = new ArrayList<String>();
        path.forEach(word -> conditions.add("__fish_seen_subcommand_from " + word));
        if (!command.subcommands().isEmpty()) {
            conditions.add("not __fish_seen_subcommand_from "
                    + String.join(" ", command.subcommands().keySet()));
        }
        return String.join("; and ", conditions);
    }

    private static String formatOption(OptionSpec option) {
        var text = new StringBuilder();
        for (var name : option.names()) {
            text.append(name.startsWith("--") ? " -l " + name.substring(2) : " -s " + name.substring(1));
        }
        if (option.arity().max() == 0) {
            return text.toString();
        }
        text.append(" -r");
        if (option.completionCandidates() != null) {
            return text + " -f -a " + formatCandidates(option);
        }
        return isFile(option) ? text.append(" -F").toString() : text.toString();
    }

    private static boolean isFile(ArgSpec argument) {
        return argument.auxiliaryTypes()[0].equals(Path.class);
    }

    private static String formatCandidates(ArgSpec argument) {
        return quoteForFish(String.join(" ", argument.completionCandidates()));
    }

    private static String quoteForFish(String text) {
        return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
    }
}
