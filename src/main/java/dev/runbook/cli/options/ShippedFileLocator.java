package dev.runbook.cli.options;

import dev.runbook.engine.formats.text.SpellingSuggester;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Locates the runbooks and inventories that are shipped with the CLI. */
public final class ShippedFileLocator {
    private static final String EXTENSION = ".yml";

    private ShippedFileLocator() {}

    /**
     * Returns {@code RUNBOOK_HOME}, the directory that contains the shipped runbooks and inventories. The launcher
     * script sets this variable.
     */
    public static Path installationDirectory() {
        return Path.of(Optional.ofNullable(System.getenv("RUNBOOK_HOME")).orElse("."));
    }

    /** Returns the path of the launcher script, in an installed package or in a source checkout. */
    public static Path findLauncher() {
        var packaged = installationDirectory().resolve("bin/runbook");
        return Files.exists(packaged) ? packaged : installationDirectory().resolve("runbook");
    }

    public static Path runbookDirectory() {
        return installationDirectory().resolve("runbooks");
    }

    /** Returns the file of a shipped runbook, such as {@code rejoin}. */
    public static Path resolveRunbook(String name) {
        return runbookDirectory().resolve(name + EXTENSION);
    }

    public static List<String> listRunbookNames() {
        var files = runbookDirectory().toFile().list((_, name) -> name.endsWith(EXTENSION));
        return files == null
                ? List.of()
                : Stream.of(files)
                        .map(ShippedFileLocator::stripExtension)
                        .sorted()
                        .toList();
    }

    /** Returns the shipped runbook with the given name, or empty if the name is unknown or the argument is a path. */
    public static Optional<Path> findRunbook(Path argument) {
        return isNameWithoutPathOrExtension(argument) && listRunbookNames().contains(argument.toString())
                ? Optional.of(resolveRunbook(argument.toString()))
                : Optional.empty();
    }

    /**
     * Resolves the name of a shipped inventory of simulated hosts to its file, and returns any other argument
     * unchanged. The other shipped inventories cannot be selected by name, because their example addresses may belong
     * to real hosts.
     */
    static Path resolveInventory(Path argument) {
        if (!isNameWithoutPathOrExtension(argument)
                || !argument.toString().startsWith("simulated")
                || Files.exists(argument)) {
            return argument;
        }
        var shipped = installationDirectory().resolve("inventory").resolve(argument + EXTENSION);
        return Files.isRegularFile(shipped) ? shipped : argument;
    }

    /** Returns the shipped runbook whose name is closest to that of a missing file, for a "did you mean" hint. */
    public static Optional<String> suggestRunbook(Path missing) {
        return SpellingSuggester.findMostSimilarName(
                stripExtension(String.valueOf(missing.getFileName())), listRunbookNames());
    }

    private static boolean isNameWithoutPathOrExtension(Path argument) {
        return argument.toString().matches("[a-z][a-z0-9-]*");
    }

    private static String stripExtension(String file) {
        return file.replaceFirst("\\.ya?ml$", "");
    }
}
