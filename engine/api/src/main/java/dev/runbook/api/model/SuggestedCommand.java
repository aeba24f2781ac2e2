package dev.runbook.api.model;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * An immutable {@code runbook} command that a message suggests. The command is formatted with the plugins, the
 * inventories and the connection options of the current {@link Invocation}, so that it works as printed.
 *
 * {@snippet :
 * var hint = "run " + SuggestedCommand.apply("rejoin").withInputs("member=" + host).inBackticks();
 * }
 *
 * <p>Pass each argument separately and without shell quotes. Never pass a secret. Do not keep the formatted text in a
 * constant, because a class can be initialized before the command line is parsed.
 */
public final class SuggestedCommand {
    private static final Set<String> CONNECTING_COMMANDS =
            Set.of("apply", "resume", "rollback", "revert", "unlock", "doctor", "history", "undelete", "facts");

    /**
     * The options of a command line that suggested commands repeat.
     *
     * @param plugins the paths of the jars that {@code --plugin} names
     * @param inventories the values of {@code -i}. Without any, commands show the placeholder {@code INVENTORY}.
     * @param connectionArguments arguments such as {@code --known-hosts} and its value, without secrets
     * @param remainingArguments for the path of an inventory that holds connection settings, and for the ID of a run
     *     that uses such an inventory, the connection arguments that a command with that path or ID still needs
     * @param arguments the command line without the program name, the plugins, the connection arguments and secrets
     */
    public record Invocation(
            List<String> plugins,
            List<String> inventories,
            List<String> connectionArguments,
            Map<String, List<String>> remainingArguments,
            List<String> arguments) {
        /** The invocation without options. */
        public static final Invocation NONE = new Invocation(List.of(), List.of(), List.of());

        /**
         * The invocation of the command that a thread works for. Steps, checks and exceptions format hints on many
         * threads and have no access to the command line, so a parameter cannot carry it. A scoped value cannot either,
         * because new threads do not inherit it.
         */
        private static final InheritableThreadLocal<Optional<Binding>> CURRENT = new InheritableThreadLocal<>() {
            @Override
            protected Optional<Binding> initialValue() {
                return Optional.empty();
            }
        };

        private record Binding(AtomicReference<Invocation> invocation, SecretMasker.OutputPolicy output) {}

        public Invocation {
            plugins = List.copyOf(plugins);
            inventories = List.copyOf(inventories);
            connectionArguments = List.copyOf(connectionArguments);
            remainingArguments = Map.copyOf(remainingArguments);
            arguments = List.copyOf(arguments);
        }

        /** Creates an invocation whose suggested commands repeat all connection arguments. */
        public Invocation(List<String> plugins, List<String> inventories, List<String> connectionArguments) {
            this(plugins, inventories, connectionArguments, Map.of(), List.of());
        }

        /** Returns the invocation of the current command, which has no options if the engine runs without a command line. */
        public static Invocation current() {
            return findReference().map(AtomicReference::get).orElse(NONE);
        }

        private static Optional<AtomicReference<Invocation>> findReference() {
            return CURRENT.get().map(Binding::invocation);
        }

        static SecretMasker.OutputPolicy getOutputPolicy() {
            return CURRENT.get().map(Binding::output).orElseGet(SecretMasker.OutputPolicy::new);
        }

        /** Runs a command with this invocation, which also applies to the threads that the command starts. Plugins must not call this method. */
        public <T> T run(Supplier<T> command) {
            return runBound(
                    Optional.of(new Binding(new AtomicReference<>(this), new SecretMasker.OutputPolicy())), command);
        }

        /** Returns a task that has the invocation of the caller on any thread. Use it for a thread pool that outlives a command. */
        public static <T> Supplier<T> propagate(Supplier<T> task) {
            var binding = CURRENT.get();
            return () -> runBound(binding, task);
        }

        private static <T> T runBound(Optional<Binding> binding, Supplier<T> task) {
            var previous = CURRENT.get();
            CURRENT.set(binding);
            try {
                return task.get();
            } finally {
                CURRENT.set(previous);
            }
        }

        /** Replaces the invocation of the current command. Plugins must not call this method. */
        public static void install(Invocation invocation) {
            findReference()
                    .orElseThrow(() -> new IllegalStateException("no command is running"))
                    .set(invocation);
        }

        /** Supplies the inventories of a run if the current command has none. Plugins must not call this method. */
        public static void installDefaultInventories(List<String> paths) {
            findReference()
                    .ifPresent(binding -> binding.updateAndGet(given -> given.inventories.isEmpty()
                            ? new Invocation(
                                    given.plugins,
                                    paths,
                                    given.connectionArguments,
                                    given.remainingArguments,
                                    given.arguments)
                            : given));
        }

        /** Adds an entry to the {@link #remainingArguments} of the current command. Plugins must not call this method. */
        public static void installRemainingArguments(String inventoryOrRun, List<String> arguments) {
            findReference()
                    .ifPresent(binding -> binding.updateAndGet(given -> {
                        var remaining = new HashMap<>(given.remainingArguments);
                        remaining.put(inventoryOrRun, arguments);
                        return new Invocation(
                                given.plugins,
                                given.inventories,
                                given.connectionArguments,
                                remaining,
                                given.arguments);
                    }));
        }

        /** Returns the connection arguments that a command with the given other arguments needs. */
        private List<String> selectConnectionArguments(List<String> arguments) {
            // The user may replace these placeholders with an SFTP store, whose login does not use the inventory.
            if (arguments.stream().anyMatch(argument -> argument.matches("(\\w+=)?(STORE|BACKUPS?)"))) {
                return connectionArguments;
            }
            // -i overrides the inventories of a run, and a second inventory may add hosts with other settings.
            int option = arguments.indexOf("-i");
            if (option != arguments.lastIndexOf("-i")) {
                return connectionArguments;
            }
            for (var argument : arguments.subList(option + 1, arguments.size())) {
                var remaining = remainingArguments.get(argument);
                if (remaining != null) {
                    return remaining;
                }
            }
            return connectionArguments;
        }

        private List<String> inventoryArguments() {
            return repeatOption("-i", inventories.isEmpty() ? List.of("INVENTORY") : inventories);
        }
    }

    private sealed interface Part {}

    private record Argument(String text) implements Part {}

    /** The position of options that the invocation supplies. */
    private enum Inherited implements Part {
        INVENTORIES,
        CONNECTION_OPTIONS
    }

    private final List<Part> parts;

    private SuggestedCommand(List<Part> parts) {
        this.parts = List.copyOf(parts);
    }

    /** Returns the command with the given arguments after the program name, as in {@code of("resume", run)}. */
    public static SuggestedCommand of(String... arguments) {
        return of(List.of(arguments));
    }

    /** Returns the command with the given arguments after the program name. */
    public static SuggestedCommand of(List<String> arguments) {
        return new SuggestedCommand(List.of()).with(arguments);
    }

    /** Returns the command that applies a runbook to the inventories of the invocation. */
    public static SuggestedCommand apply(String runbook) {
        return of("apply", runbook).withInventory();
    }

    /**
     * Returns the current command with other inputs, such as {@code until=latest}. An input replaces an earlier value,
     * except that {@code allow} keeps the codes that the operator has already accepted.
     */
    public static SuggestedCommand repeatWith(String... inputs) {
        var arguments = new ArrayList<>(Invocation.current().arguments());
        var command = arguments.isEmpty() ? apply("RUNBOOK") : of();
        var added = new ArrayList<String>();
        for (var input : inputs) {
            var prefix = input.substring(0, input.indexOf('=') + 1);
            var values = new LinkedHashSet<>(List.of(input.substring(prefix.length())));
            for (int index = arguments.size() - 1; index > 0; index--) {
                if (arguments.get(index - 1).equals("-e")
                        && arguments.get(index).startsWith(prefix)) {
                    var earlier = arguments.remove(index).substring(prefix.length());
                    arguments.remove(--index);
                    // The earlier codes may have the form ["a", "b"].
                    var codes = earlier.replaceAll("[\\[\\]\"'\\s]", "");
                    if (prefix.equals("allow=") && !codes.isEmpty()) {
                        values.addFirst(codes);
                    }
                }
            }
            added.add(prefix + String.join(",", values));
        }
        return command.with(arguments).withInputs(added).withConnectionOptions();
    }

    /** Appends arguments. */
    public SuggestedCommand with(String... arguments) {
        return with(List.of(arguments));
    }

    /** Appends arguments. */
    public SuggestedCommand with(List<String> arguments) {
        return append(arguments.stream().map(Argument::new).toList());
    }

    /** Appends {@code -e} for each input, such as {@code member=cp3}. */
    public SuggestedCommand withInputs(String... inputs) {
        return withInputs(List.of(inputs));
    }

    /** Appends {@code -e} for each input, such as {@code member=cp3}. */
    public SuggestedCommand withInputs(List<String> inputs) {
        return with(repeatOption("-e", inputs));
    }

    /** Appends {@code --unreachable}, unless there are no hosts. */
    public SuggestedCommand withUnreachable(Collection<String> hosts) {
        return hosts.isEmpty() ? this : with("--unreachable", String.join(",", hosts));
    }

    /** Appends {@code -i} for each inventory of the invocation. */
    public SuggestedCommand withInventory() {
        return append(List.of(Inherited.INVENTORIES));
    }

    /** Appends {@code -i} for each path, for a command that needs other inventories than those of the invocation. */
    public SuggestedCommand withInventories(List<String> paths) {
        return with(repeatOption("-i", paths));
    }

    /** Appends the connection options of the invocation. By default, a command that connects has them at its end. */
    public SuggestedCommand withConnectionOptions() {
        return append(List.of(Inherited.CONNECTION_OPTIONS));
    }

    /** Returns the command line for a POSIX shell, with the options of the given invocation. */
    public String format(Invocation invocation) {
        var arguments = new ArrayList<String>();
        int connectionPosition = -1;
        for (var part : parts) {
            switch (part) {
                case Argument(var text) -> arguments.add(text);
                case Inherited.INVENTORIES -> arguments.addAll(invocation.inventoryArguments());
                case Inherited.CONNECTION_OPTIONS -> connectionPosition = arguments.size();
            }
        }
        if (connectionPosition >= 0) {
            arguments.addAll(connectionPosition, invocation.selectConnectionArguments(arguments));
        } else if (isConnecting(arguments)) {
            arguments.addAll(invocation.selectConnectionArguments(arguments));
        }
        arguments.addAll(0, repeatOption("--plugin", invocation.plugins()));
        arguments.addFirst("runbook");
        return Invocation.getOutputPolicy().exempt(CommandText.formatCommandLine(arguments));
    }

    /** Returns the command line for the current invocation. */
    @Override
    public String toString() {
        return format(Invocation.current());
    }

    /** Returns the command line for the current invocation in backticks, for use in a sentence. */
    public String inBackticks() {
        return "`" + this + "`";
    }

    /** Returns the options that make a command read the journal on a host, for a hint that says to add them. */
    public static String formatFromNodeOptions(String host) {
        var arguments = new ArrayList<>(List.of("--from-node", host));
        arguments.addAll(Invocation.current().inventoryArguments());
        return CommandText.formatCommandLine(arguments);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SuggestedCommand command && parts.equals(command.parts);
    }

    @Override
    public int hashCode() {
        return parts.hashCode();
    }

    private SuggestedCommand append(List<? extends Part> more) {
        var all = new ArrayList<>(parts);
        all.addAll(more);
        return new SuggestedCommand(all);
    }

    private static boolean isConnecting(List<String> arguments) {
        if (arguments.size() < 2) {
            return false;
        }
        var command = arguments.getFirst();
        var next = arguments.get(1);
        return CONNECTING_COMMANDS.contains(command)
                || (command.equals("plan") && !next.equals("show"))
                || (command.equals("snapshot") && arguments.contains("--live"))
                || (command.equals("inventory") && next.equals("discover"))
                || (command.equals("runs") && (next.equals("clean") || arguments.contains("--from-node")));
    }

    private static List<String> repeatOption(String option, List<String> values) {
        var arguments = new ArrayList<String>();
        for (var value : values) {
            arguments.add(option);
            arguments.add(value);
        }
        return arguments;
    }
}
