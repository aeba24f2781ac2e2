package dev.runbook.cli.options;

import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;

/** Finds the shared options of a command. */
public final class Mixins {
    private Mixins() {}

    /** Returns the options of the given type that a command includes, directly or through another mixin. */
    public static <T> Optional<T> find(CommandSpec command, Class<T> type) {
        return type.isInstance(command.userObject())
                ? Optional.of(type.cast(command.userObject()))
                : command.mixins().values().stream()
                        .flatMap(mixin -> find(mixin, type).stream())
                        .findFirst();
    }
}
