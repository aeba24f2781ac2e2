package dev.runbook.cli.usage;

import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.options.ShippedFileLocator;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.language.InputDeclaration;
import dev.runbook.engine.language.RunbookOutline;
import dev.runbook.engine.language.inventory.source.TextFile;
import dev.runbook.engine.runtime.planfile.SavedPlanFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Finds the command that a user meant by a command line that cannot be parsed, such as {@code runbook restore} or
 * {@code runbook apply --check}. The command is only printed, never run.
 *
 * @param program the top-level command with all its subcommands
 */
public record CommandLineCorrector(CommandSpec program) {
    /** Maps the options with which Ansible and other tools preview a run to the equivalent command. */
    private static final Map<String, String> PREVIEW_OPTIONS = Map.of(
            "--check", "plan", "-C", "plan", "--dry-run", "plan", "--list-tasks", "plan", "--syntax-check", "validate");

    private static final Set<String> COMMANDS_WITH_PREVIEW = Set.of("apply", "plan", "validate");

    /** The commands that users may expect in place of {@code doctor}. */
    private static final List<List<String>> DOCTOR_ALIASES = List.of(
            List.of("status"),
            List.of("health"),
            List.of("inventory", "health"),
            List.of("inventory", "certificates"),
            List.of("inventory", "check"));

    private static final Map<List<String>, List<String>> BACKUP_ALIASES = Map.of(
            List.of("backups", "show"), List.of("backups", "list"),
            List.of("backups", "check"), List.of("backups", "verify", "--host-files"),
            List.of("drill"), List.of("backups", "verify", "--drill"));

    /** Returns a message that contains the correct command, or empty if the user's intention is unknown. */
    public Optional<String> suggestCorrection(List<String> arguments) {
        var words = arguments.stream()
                .flatMap(CommandLineCorrector::splitShortOptions)
                .toList();
        var preview = words.stream()
                .map(TypedArguments::extractOptionName)
                .filter(PREVIEW_OPTIONS::containsKey)
                .findFirst();
        var rest = words.stream()
                .filter(word -> !PREVIEW_OPTIONS.containsKey(TypedArguments.extractOptionName(word)))
                .toList();
        if (preview.isPresent() && (rest.isEmpty() || COMMANDS_WITH_PREVIEW.contains(rest.getFirst()))) {
            return Optional.of(
                    suggestPreviewCommand(preview.get(), rest.stream().skip(1).toList()));
        }
        if (rest.isEmpty()) {
            return Optional.empty();
        }
        return suggestDoctor(rest)
                .or(() -> suggestBackupsCommand(rest))
                .or(() -> suggestBackupCheck(rest).filter(_ -> preview.isEmpty()))
                .or(() -> findRunbookUsedAsCommand(rest).map(runbook -> {
                    var corrected = Stream.concat(
                                    Stream.of(runbook), rest.stream().skip(1))
                            .toList();
                    return preview.map(option -> suggestPreviewCommand(option, corrected))
                            .orElseGet(() -> suggestApplyCommand(rest.getFirst(), corrected));
                }));
    }

    /** Splits a group of options without values, such as {@code -CD}, into separate words. */
    private static Stream<String> splitShortOptions(String word) {
        return word.matches("-[CDKbvy]{2,}")
                ? word.chars().skip(1).mapToObj(letter -> "-" + Character.toString(letter))
                : Stream.of(word);
    }

    private Optional<String> suggestDoctor(List<String> words) {
        var doctor = List.of("doctor");
        return DOCTOR_ALIASES.stream()
                .filter(alias -> words.stream().limit(alias.size()).toList().equals(alias))
                .findFirst()
                .map(alias -> {
                    var arguments = new ArrayList<>(words.subList(alias.size(), words.size()));
                    if (alias.contains("certificates")) {
                        arguments.add("--certificates");
                    }
                    return formatMessage(
                            "there is no command \"" + String.join(" ", alias) + "\". To diagnose the cluster, run:",
                            new SuggestedCommandLine(doctor, parseArguments(arguments, doctor), List.of())
                                    .addMissingInventory());
                });
    }

    /** Recognizes {@code runbook backup list}, which refers to the command {@code backups} and not to a runbook. */
    private Optional<String> suggestBackupsCommand(List<String> words) {
        if (words.size() < 2
                || !words.getFirst().equals("backup")
                || !findCommand(List.of("backups")).subcommands().containsKey(words.get(1))) {
            return Optional.empty();
        }
        return Optional.of("unknown command backup; did you mean backups?");
    }

    /** Recognizes the commands that users may expect in place of {@code backups list} and {@code backups verify}. */
    private Optional<String> suggestBackupCheck(List<String> words) {
        var alias =
                words.stream().limit(words.getFirst().equals("backups") ? 2 : 1).toList();
        var command = BACKUP_ALIASES.get(alias);
        if (command == null) {
            return Optional.empty();
        }
        var typed = parseArguments(words.subList(alias.size(), words.size()), command.subList(0, 2));
        var backup = typed.operands().stream()
                .filter(operand -> operand.startsWith("/") || operand.matches("\\w+://.*"))
                .findFirst();
        if (isRunbook(words.getFirst())
                && backup.filter(location -> !location.endsWith(".db")).isEmpty()) {
            // A drill of a snapshot file is an ordinary run of the runbook.
            return Optional.empty();
        }
        return Optional.of(formatMessage(
                "there is no command \"" + String.join(" ", alias) + "\". Instead, run:",
                new SuggestedCommandLine(command, typed, readRunbookInputs("drill"))
                        .addOperand(backup.orElse("BACKUP"))));
    }

    private Optional<String> findRunbookUsedAsCommand(List<String> words) {
        var first = words.getFirst();
        if (program.subcommands().containsKey(first)) {
            return Optional.empty();
        }
        if (isRunbook(first)) {
            return Optional.of(first);
        }
        var runbooks = ShippedFileLocator.listRunbookNames();
        var commands = UsageErrorFormatter.listVisibleCommands(program);
        return SpellingSuggester.findMostSimilarName(
                        first,
                        Stream.concat(runbooks.stream(), commands.stream()).toList())
                .filter(name -> !commands.contains(name));
    }

    private String suggestApplyCommand(String typedName, List<String> arguments) {
        var runbook = arguments.getFirst();
        var reason = !typedName.equals(runbook)
                ? "there is no command \"" + typedName + "\", but there is a runbook named " + runbook + "."
                : runbook + " is a runbook, not a command.";
        if (arguments.contains("--help") || arguments.contains("-h")) {
            var command = List.of("show", runbook);
            return formatMessage(
                    reason + " To see its inputs, run:",
                    new SuggestedCommandLine(command, parseArguments(List.of(), List.of("show")), List.of()));
        }
        return formatMessage(reason + " To apply it, run:", buildRunbookCommand("apply", arguments));
    }

    private String suggestPreviewCommand(String option, List<String> arguments) {
        var command = Objects.requireNonNull(PREVIEW_OPTIONS.get(option));
        var purpose = command.equals("plan") ? "see the planned steps without changing anything" : "check the runbook";
        return formatMessage(
                "there is no option " + option + ". To " + purpose + ", run:", buildRunbookCommand(command, arguments));
    }

    private SuggestedCommandLine buildRunbookCommand(String command, List<String> arguments) {
        var typed = parseArguments(arguments, List.of(command));
        var runbook = typed.operands().stream()
                .filter(operand -> !operand.contains("="))
                .findFirst()
                .orElse("RUNBOOK");
        if (!command.equals("apply") && isSavedPlan(runbook)) {
            var show = List.of("plan", "show");
            return new SuggestedCommandLine(
                    List.of("plan", "show", runbook), parseArguments(arguments, show), List.of());
        }
        var line = new SuggestedCommandLine(List.of(command, runbook), typed, readRunbookInputs(runbook));
        return command.equals("validate") ? line : line.addMissingInventory().addMissingInputs();
    }

    private TypedArguments parseArguments(List<String> arguments, List<String> command) {
        return TypedArguments.parse(arguments, findCommand(command), word -> isRunbook(word) || isSavedPlan(word));
    }

    private CommandSpec findCommand(List<String> names) {
        var command = program;
        for (var name : names) {
            command = Objects.requireNonNull(command.subcommands().get(name), name)
                    .getCommandSpec();
        }
        return command;
    }

    private static boolean isRunbook(String word) {
        return ShippedFileLocator.listRunbookNames().contains(word) || word.matches("[^-=][^=]*\\.ya?ml");
    }

    private static boolean isSavedPlan(String word) {
        return Files.isRegularFile(Path.of(word))
                && TextFile.read(Path.of(word), word) instanceof TextFile.FileContents(var _, var text)
                && SavedPlanFile.isSavedPlan(text);
    }

    /**
     * Returns the runbook's input declarations, or an empty list if they cannot be read. The suggested command reports
     * any problems in the runbook.
     */
    private static List<InputDeclaration> readRunbookInputs(String runbook) {
        var file = ShippedFileLocator.findRunbook(Path.of(runbook)).orElse(Path.of(runbook));
        return RunbookOutline.read(file, RunbookTargetOptions.readProcessEnvironment(), _ -> {})
                .map(RunbookOutline::inputs)
                .orElse(List.of());
    }

    private static String formatMessage(String summary, SuggestedCommandLine command) {
        var lines = new ArrayList<>(List.of(summary));
        lines.addAll(command.render());
        return String.join("\n", lines);
    }
}
