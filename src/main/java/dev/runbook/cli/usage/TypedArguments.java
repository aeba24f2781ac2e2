package dev.runbook.cli.usage;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The arguments that a user typed, classified by the options of the command that the user should have run.
 *
 * @param options the options that the command accepts, in the order in which they were typed
 * @param operands the arguments that are neither an option nor the value of an option
 * @param unknownOptions the names of the options that the command does not accept
 */
record TypedArguments(List<TypedOption> options, List<String> operands, List<String> unknownOptions) {
    /** An option with its name as typed, such as {@code -e}, and its longest name, such as {@code --extra-vars}. */
    record TypedOption(String name, String longName, Optional<String> value) {}

    /**
     * Classifies arguments. The word after an unknown option may be its value and may be secret, so it is discarded
     * unless {@code isOperand} recognizes it.
     */
    static TypedArguments parse(List<String> arguments, CommandSpec command, Predicate<String> isOperand) {
        var options = new ArrayList<TypedOption>();
        var operands = new ArrayList<String>();
        var unknownOptions = new ArrayList<String>();
        var words = new ArrayDeque<>(arguments);
        while (!words.isEmpty()) {
            var word = words.remove();
            if (!word.startsWith("-")) {
                operands.add(word);
                continue;
            }
            var name = extractOptionName(word);
            var attached = Optional.of(word.substring(name.length()))
                    .filter(text -> !text.isEmpty())
                    .map(text -> text.replaceFirst("^=", ""));
            var next = Optional.ofNullable(words.peek()).filter(text -> attached.isEmpty() && !text.startsWith("-"));
            var option = command.optionsMap().get(name);
            if (option == null) {
                unknownOptions.add(name);
                if (next.isPresent() && !isOperand.test(next.get())) {
                    words.remove();
                }
            } else if (option.arity().max() == 0) {
                options.add(new TypedOption(name, option.longestName(), Optional.empty()));
            } else if (next.isPresent()) {
                options.add(new TypedOption(name, option.longestName(), Optional.of(words.remove())));
            } else if (attached.isEmpty() && option.arity().min() > 0) {
                options.add(new TypedOption(name, option.longestName(), Optional.of(option.paramLabel())));
            } else {
                options.add(new TypedOption(name, option.longestName(), attached));
            }
        }
        return new TypedArguments(List.copyOf(options), List.copyOf(operands), List.copyOf(unknownOptions));
    }

    /** Returns the name of an option without an attached value, as in {@code --limit=cp1} or {@code -lcp1}. */
    static String extractOptionName(String word) {
        return word.startsWith("--") ? word.split("=", 2)[0] : word.substring(0, Math.min(2, word.length()));
    }

    boolean hasOption(String longName) {
        return options.stream().anyMatch(option -> option.longName().equals(longName));
    }

    List<String> listValues(String longName) {
        return options.stream()
                .filter(option -> option.longName().equals(longName))
                .flatMap(option -> option.value().stream())
                .toList();
    }
}
