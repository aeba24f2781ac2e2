package dev.runbook.cli.manual;

import static java.util.stream.Collectors.joining;

import dev.runbook.api.step.ValueType;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.options.ShippedFileLocator;
import dev.runbook.engine.formats.io.Resources;
import dev.runbook.engine.language.InputDeclaration;
import dev.runbook.engine.language.RunbookOutline;
import java.util.List;
import java.util.stream.Stream;
import picocli.AutoComplete;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Generates the completion script for bash, and its variant for zsh. picocli completes commands and options. The script
 * also contains the names and inputs of the shipped runbooks, so that completing them does not start a JVM.
 */
record BashCompletionScript(CommandEnvironment environment) {

    String generateForBash(CommandSpec program) {
        var commands = streamCommands(program)
                .filter(BashCompletionScript::takesRunbook)
                .toList();
        var names = new ShippedFileLocator(environment).listRunbookNames();
        var options = AutoComplete.bash(program.name(), program.commandLine())
                .replace("function _complete_runbook()", "function _runbook_complete_options()");
        return options
                + Resources.readText(BashCompletionScript.class, "runbooks.bash")
                        .replace("@RUNBOOK_NAMES@", String.join(" ", names))
                        .replace("@RUNBOOK_COMMANDS@", formatCommandNames(commands))
                        .replace("@VALUE_OPTIONS@", formatOptionsWithValue(commands))
                        .replace(
                                "@INPUT_CASES@",
                                names.stream()
                                        .map(this::formatCaseBranchForRunbookInputs)
                                        .collect(joining("\n")));
    }

    /**
     * Generates the completion script for zsh. The script can be sourced, or loaded from {@code fpath} under the name
     * {@code _runbook}.
     */
    String generateForZsh(CommandSpec program) {
        // Replace the compopt alias with a function. An alias applies only to code that is parsed later, and zsh parses
        // a completion file all at once.
        var functions = generateForBash(program).replace("alias compopt=complete", "compopt() { :; }");
        return "#compdef " + program.name() + "\n" + functions
                + Resources.readText(BashCompletionScript.class, "runbooks.zsh");
    }

    static boolean takesRunbook(CommandSpec command) {
        return command.positionalParameters().stream()
                .anyMatch(parameter -> parameter.paramLabel().equals("RUNBOOK"));
    }

    private static Stream<CommandSpec> streamCommands(CommandSpec parent) {
        return Stream.concat(
                Stream.of(parent),
                parent.subcommands().values().stream().flatMap(child -> streamCommands(child.getCommandSpec())));
    }

    /** Formats command names as picocli does in the names of its functions, such as {@code schedule_render}. */
    private static String formatCommandNames(List<CommandSpec> commands) {
        return commands.stream()
                .map(command -> command.qualifiedName("_").split("_", 2)[1])
                .collect(joining("|"));
    }

    private static String formatOptionsWithValue(List<CommandSpec> commands) {
        return commands.stream()
                .flatMap(command -> command.options().stream())
                .filter(option -> option.arity().min() > 0)
                .flatMap(option -> Stream.of(option.names()))
                .distinct()
                .sorted()
                .collect(joining(" "));
    }

    private String formatCaseBranchForRunbookInputs(String runbook) {
        // A damaged runbook must not disable the completion of everything else. Running the runbook reports the damage.
        var inputs = RunbookOutline.read(
                        new ShippedFileLocator(environment).resolveRunbook(runbook),
                        RunbookTargetOptions.toInvocationEnvironment(environment),
                        _ -> {})
                .stream()
                .flatMap(outline -> outline.inputs().stream())
                .filter(input -> input.type() != ValueType.SECRET)
                .map(InputDeclaration::name)
                .collect(joining(" "));
        return "    " + runbook + ") echo " + inputs + " ;;";
    }
}
