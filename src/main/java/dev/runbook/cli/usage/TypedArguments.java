package dev.runbook.cli.usage;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The arguments that a user typed, classified by the options of a command.
 *
 * @param options the longest names of the typed options that the command accepts
 * @param operands the arguments that are neither an option nor the value of an option
 */
record TypedArguments(List<String> options, List<String> operands) {
    /** Classifies arguments. The word after an unknown option may be its value, so it is not an operand. */
    static TypedArguments parse(List<String> arguments, CommandSpec command) {
        var options = new ArrayList<String>();
        var operands = new ArrayList<String>();
        boolean expectsValue = false;
        for (var word : arguments) {
            if (word.startsWith("-")) {
                var name = extractOptionName(word);
                var option = command.optionsMap().get(name);
                if (option != null) {
                    options.add(option.longestName());
                }
                expectsValue =
                        name.equals(word) && (option == null || option.arity().max() > 0);
            } else if (expectsValue) {
                expectsValue = false;
            } else {
                operands.add(word);
            }
        }
        return new TypedArguments(List.copyOf(options), List.copyOf(operands));
    }

    /** Returns the name of an option without an attached value, as in {@code --limit=cp1} or {@code -lcp1}. */
    static String extractOptionName(String word) {
        return word.startsWith("--") ? word.split("=", 2)[0] : word.substring(0, Math.min(2, word.length()));
    }

    boolean hasOption(String longName) {
        return options.contains(longName);
    }
}
