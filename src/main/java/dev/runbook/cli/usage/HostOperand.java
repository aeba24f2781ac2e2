package dev.runbook.cli.usage;

import dev.runbook.cli.options.InventoryOptions;
import dev.runbook.cli.options.ShippedFileLocator;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;

/** Lets users write {@code runbook doctor root@cp1} for {@code runbook doctor -i root@cp1}. */
public final class HostOperand {
    /** The commands that a new user starts with. The operands of some others, such as unlock, are inventory hosts. */
    private static final Set<String> COMMANDS = Set.of("doctor", "history", "undelete", "plan", "apply");

    private HostOperand() {}

    /** Returns the arguments with {@code -i} before the operand that names a host, unless they have an inventory. */
    public static String[] insertInventoryOption(CommandSpec program, String... arguments) {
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
        var typed = TypedArguments.parse(words.subList(first, words.size()), command, _ -> false);
        if (command.findOption("--inventory") == null || typed.hasOption("--inventory")) {
            return arguments;
        }
        // Without a user, the name of a host could also be that of a namespace to look for in backups, or of a runbook.
        var hosts = typed.operands().stream().filter(word -> word.contains("@") || !typed.hasOption("--from"));
        hosts.filter(word -> !ShippedFileLocator.listRunbookNames().contains(word))
                .sorted(Comparator.comparing(word -> !word.contains("@")))
                .filter(InventoryOptions::isHost)
                .findFirst()
                .ifPresent(host -> words.add(words.lastIndexOf(host), "-i"));
        return words.toArray(String[]::new);
    }
}
