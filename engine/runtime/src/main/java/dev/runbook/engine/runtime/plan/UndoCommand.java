package dev.runbook.engine.runtime.plan;

import dev.runbook.api.model.CommandText;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The undo of a {@code command} step, and what its text reveals about the state that it needs. The rules are documented
 * in docs/reference/services.md.
 */
record UndoCommand(List<String> command, Optional<String> workingDirectory, List<String> argv, boolean isConcealed) {
    private static final Pattern RELOAD = Pattern.compile("([a-z-]+-)?(reload|restart)|--reload|-?(SIG)?HUP");
    private static final Pattern SEVERAL_COMMANDS = Pattern.compile("[;&|\\n]");
    private static final Set<String> REMOVALS = Set.of("stop", "--now", "remove", "purge", "erase", "uninstall");

    /**
     * Returns whether the undo only applies the current files again. A command that is its own undo cannot be an
     * inverse, so it can undo something only after the files that it reads have been restored.
     */
    boolean isReload() {
        return argv.equals(command)
                || (mentionsReload()
                        && !SEVERAL_COMMANDS
                                .matcher(String.join(" ", argv).strip())
                                .find());
    }

    boolean mentionsReload() {
        return listWords().stream().anyMatch(RELOAD.asMatchPredicate());
    }

    /** Returns whether the undo may stop or uninstall a service, after which a reload would fail. */
    boolean mayRemoveService() {
        return listWords().stream().anyMatch(REMOVALS::contains);
    }

    /** Returns whether a word of the undo is the unit's name, with or without the suffix {@code .service}. */
    boolean namesUnit(String unit) {
        return listWords().stream().anyMatch(word -> word.equals(unit) || (word + ".service").equals(unit));
    }

    /** Returns whether the undo runs in the path, or refers to it as a file, an executable or a unit. */
    boolean refersTo(String path) {
        int slash = path.lastIndexOf('/');
        var parent = path.substring(0, Math.max(slash, 0));
        var name = path.substring(slash + 1);
        var directory = workingDirectory.orElse("/").replaceFirst("/*$", "/");
        return directory.startsWith(path + "/")
                || (parent.endsWith("/systemd/system") && namesUnit(name))
                || (parent.endsWith("bin") && listWords().contains(name))
                || listWords().stream()
                        .map(word -> word.startsWith("/") ? word : directory + word.replaceFirst("^\\./", ""))
                        .anyMatch(word -> word.equals(path) || word.startsWith(path + "/"));
    }

    String describe() {
        return isConcealed ? "that `no_log` hides" : "`" + CommandText.formatCommandLine(argv) + "`";
    }

    /** Splits the arguments as a shell roughly would, so that the words of an {@code sh -c} script count too. */
    private List<String> listWords() {
        return Stream.concat(argv.stream(), argv.stream().flatMap(Pattern.compile("[\\s;&|<>()'\"=`]+")::splitAsStream))
                .toList();
    }
}
