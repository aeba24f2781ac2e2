package dev.runbook.cli.usage;

import dev.runbook.engine.formats.text.SpellingSuggester;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Describes why a command line cannot be parsed. */
public final class UsageErrorFormatter {
    private UsageErrorFormatter() {}

    /** Returns the reason in one line. Unlike picocli's message, it does not repeat values that may be secret. */
    public static String describeParseError(ParameterException exception) {
        if (exception instanceof MissingParameterException) {
            // picocli quotes the option that follows, together with an attached value.
            return String.valueOf(exception.getMessage()).replaceFirst("(?s) but found '.*", "");
        }
        if (!(exception instanceof UnmatchedArgumentException unmatched)
                || unmatched.getUnmatched().isEmpty()) {
            return String.valueOf(exception.getMessage());
        }
        var command = exception.getCommandLine().getCommandSpec();
        var word = unmatched.getUnmatched().getFirst();
        if (word.startsWith("-")) {
            var name = TypedArguments.extractOptionName(word);
            return "unknown option " + name
                    + suggestName(name, List.copyOf(command.optionsMap().keySet()));
        }
        var shown = word.replaceFirst("(?s)([=:]).+", "$1...");
        return command.positionalParameters().isEmpty()
                        && !command.subcommands().isEmpty()
                ? "unknown command " + shown + suggestName(word, listVisibleCommands(command))
                : "unexpected argument " + shown;
    }

    private static List<String> listVisibleCommands(CommandSpec parent) {
        return parent.subcommands().values().stream()
                .filter(command -> !command.getCommandSpec().usageMessage().hidden())
                .map(command -> command.getCommandName())
                .toList();
    }

    private static String suggestName(String word, List<String> known) {
        // Do not suggest a correction for a short option, because all short options are equally similar to each other.
        var similar = word.length() <= 2
                ? Optional.<String>empty()
                : SpellingSuggester.findMostSimilarName(word, known)
                        .or(() -> known.stream()
                                .filter(name -> name.startsWith(word))
                                .findFirst());
        return similar.map(name -> "; did you mean " + name + "?").orElse("");
    }
}
