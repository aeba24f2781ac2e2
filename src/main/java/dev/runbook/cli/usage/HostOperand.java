package dev.runbook.cli.usage;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.options.InventoryOptions;
import dev.runbook.cli.options.ShippedFileLocator;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import picocli.CommandLine.Model.CommandSpec;

/** Lets users write {@code runbook doctor root@cp1} for {@code runbook doctor -i root@cp1}. */
public final class HostOperand {
    /** The commands that a new user or a colleague starts with. The operands of some others, such as unlock, are inventory hosts. */
    private static final Set<String> COMMANDS =
            Set.of("doctor", "history", "undelete", "plan", "apply", "protect", "runs", "resume", "rollback", "revert");

    private static final String FROM_NODE = "--from-node";

    private HostOperand() {}

    /** Returns the arguments with {@code -i} before the operand that names a host, unless they have an inventory. */
    public static String[] insertInventoryOption(
            CommandEnvironment environment, CommandSpec program, String... arguments) {
        var words = new ArrayList<>(List.of(arguments));
        if (words.isEmpty() || !COMMANDS.contains(words.getFirst())) {
            return arguments;
        }
        var command = program;
        int first = 0;
        for (; first < words.size() && command.subcommands().containsKey(words.get(first)); first++) {
            command = Objects.requireNonNull(command.subcommands().get(words.get(first)))
                    .getCommandSpec();
        }
        var typed = TypedArguments.parse(words.subList(first, words.size()), command);
        if (command.findOption("--inventory") == null || typed.hasOption("--inventory")) {
            return arguments;
        }
        boolean readsRuns = command.findOption(FROM_NODE) != null;
        if (words.getFirst().equals("runs") && !readsRuns) {
            return arguments;
        }
        var node = findFromNode(words).filter(host -> readsRuns && InventoryOptions.isHost(environment, host));
        // The first operand of resume, rollback and revert is a run.
        int runs = readsRuns ? command.positionalParameters().size() : 0;
        var operands = typed.operands().stream().skip(runs).toList();
        if (operands.isEmpty() && node.isPresent()) {
            words.addAll(first, List.of("-i", node.get()));
        }
        // Without a user, the name of a host could also be that of a namespace to look for in backups, or of a runbook.
        // If several operands could be hosts, as with a wildcard in the SSH configuration, the last one is the host.
        var hosts = operands.reversed().stream().filter(word -> word.contains("@") || !typed.hasOption("--from"));
        var spec = command;
        hosts.filter(word ->
                        !new ShippedFileLocator(environment).listRunbookNames().contains(word))
                .sorted(Comparator.comparing(word -> !word.contains("@")))
                .filter(word -> InventoryOptions.isHost(environment, word))
                .findFirst()
                .flatMap(host -> IntStream.range(1, words.size())
                        .filter(index -> words.get(index).equals(host) && !takesValue(spec, words.get(index - 1)))
                        .boxed()
                        .reduce((_, last) -> last))
                .ifPresent(index -> words.add(index, "-i"));
        return words.toArray(String[]::new);
    }

    private static Optional<String> findFromNode(List<String> words) {
        for (int index = 1; index < words.size(); index++) {
            if (words.get(index - 1).equals(FROM_NODE)) {
                return Optional.of(words.get(index));
            }
            if (words.get(index).startsWith(FROM_NODE + "=")) {
                return Optional.of(words.get(index).substring(FROM_NODE.length() + 1));
            }
        }
        return Optional.empty();
    }

    private static boolean takesValue(CommandSpec command, String word) {
        var option = command.optionsMap().get(word);
        return option != null && option.arity().min() > 0;
    }
}
