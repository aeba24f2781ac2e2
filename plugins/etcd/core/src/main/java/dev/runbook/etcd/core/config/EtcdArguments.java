package dev.runbook.etcd.core.config;

import dev.runbook.etcd.core.config.startup.EtcdFlags;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * etcd's command-line arguments, parsed like Go's flag package. {@code -a}, {@code --a}, {@code --a=b} and {@code --a
 * b} are flags, and the last occurrence of a repeated flag wins.
 *
 * @param flags every occurrence of a flag, in order
 * @param positionalArguments the arguments that are not flags, which would prevent etcd from starting
 */
record EtcdArguments(List<FlagOccurrence> flags, List<String> positionalArguments) {
    private static final Pattern FLAG = Pattern.compile("--?[A-Za-z].*", Pattern.DOTALL);

    EtcdArguments {
        flags = List.copyOf(flags);
        positionalArguments = List.copyOf(positionalArguments);
    }

    /** One occurrence of a flag, with its position in the argument list. */
    record FlagOccurrence(String name, String value, int index, FlagValueSyntax style) {}

    enum FlagValueSyntax {
        /** The flag and its value form one argument, as in {@code --name=value}. */
        JOINED,
        /** The flag's value is a separate argument, as in {@code --name value}. */
        SEPARATE,
        /** The flag {@code --name} has no value, which means true. */
        BARE
    }

    /** Parses the arguments that follow the binary's name. */
    static EtcdArguments parse(List<String> arguments) {
        List<FlagOccurrence> flags = new ArrayList<>();
        List<String> positionalArguments = new ArrayList<>();
        for (int index = 0; index < arguments.size(); index++) {
            String argument = arguments.get(index);
            if (!FLAG.matcher(argument).matches()) {
                positionalArguments.add(argument);
                continue;
            }
            String bare = argument.substring(argument.startsWith("--") ? 2 : 1);
            int equals = bare.indexOf('=');
            if (equals >= 0) {
                flags.add(new FlagOccurrence(
                        bare.substring(0, equals), bare.substring(equals + 1), index, FlagValueSyntax.JOINED));
            } else if (EtcdFlags.isValidWithoutValue(bare)
                    || index + 1 == arguments.size()
                    // For a known flag that takes a value, the next argument is the value even if it looks like a flag.
                    || (!EtcdFlags.takesValue(bare) && looksLikeFlag(arguments.get(index + 1)))) {
                flags.add(new FlagOccurrence(bare, "true", index, FlagValueSyntax.BARE));
            } else {
                flags.add(new FlagOccurrence(bare, arguments.get(index + 1), index, FlagValueSyntax.SEPARATE));
                index++;
            }
        }
        return new EtcdArguments(flags, positionalArguments);
    }

    /** Returns the flag values by flag name, in the order of first occurrence. */
    Map<String, String> values() {
        Map<String, String> values = new LinkedHashMap<>();
        flags.forEach(use -> values.put(use.name(), use.value()));
        return Collections.unmodifiableMap(values);
    }

    /** Returns the last occurrence of a flag, which is the one that takes effect. */
    Optional<FlagOccurrence> findLastOccurrence(String name) {
        return flags.reversed().stream().filter(use -> use.name().equals(name)).findFirst();
    }

    /** Returns whether etcd would parse an argument as a flag rather than as the value of the preceding flag. */
    static boolean looksLikeFlag(String argument) {
        return FLAG.matcher(argument).matches();
    }

    /** Returns a flag name, or throws IllegalArgumentException if the name is invalid or has leading dashes. */
    static String requireValidFlagName(String name) {
        if (!name.matches("[a-z][a-z0-9-]*")) {
            throw new IllegalArgumentException(
                    "invalid flag name (expected a name without leading dashes): '" + name + "'");
        }
        return name;
    }

    /** Rejects a value that cannot be stored in a UTF-8 file or passed as a command-line argument. */
    static String requireValidFlagValue(String value) throws MemberConfigException {
        boolean unpaired = value.codePoints()
                .anyMatch(character -> character >= Character.MIN_SURROGATE && character <= Character.MAX_SURROGATE);
        if (unpaired || value.indexOf('\0') >= 0) {
            throw new MemberConfigException("the value contains a NUL byte or an unpaired surrogate");
        }
        return value;
    }
}
