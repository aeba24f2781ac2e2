package dev.runbook.cli.options;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.engine.formats.text.SpellingSuggester;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Locates the runbooks and inventories that are shipped with the CLI. */
public record ShippedFileLocator(CommandEnvironment environment) {
    private static final String EXTENSION = ".yml";

    /**
     * Returns {@code RUNBOOK_HOME}, the directory that contains the shipped runbooks and inventories. The launcher
     * script sets this variable.
     */
    public Path installationDirectory() {
        return environment.directory().resolve(environment.variables().getOrDefault("RUNBOOK_HOME", "."));
    }

    /** Returns the path of the launcher script, in an installed package or in a source checkout. */
    public Path findLauncher() {
        var packaged = installationDirectory().resolve("bin/runbook");
        return Files.exists(packaged) ? packaged : installationDirectory().resolve("runbook");
    }

    public Path runbookDirectory() {
        return installationDirectory().resolve("runbooks");
    }

    /** Returns the file of a shipped runbook, such as {@code rejoin}. */
    public Path resolveRunbook(String name) {
        return runbookDirectory().resolve(name + EXTENSION);
    }

    public Path resolveShippedInventory(String name) {
        return installationDirectory().resolve("inventory").resolve(name + EXTENSION);
    }

    public List<String> listRunbookNames() {
        var files = runbookDirectory().toFile().list((_, name) -> name.endsWith(EXTENSION));
        return files == null
                ? List.of()
                : Stream.of(files)
                        .map(ShippedFileLocator::stripExtension)
                        .sorted()
                        .toList();
    }

    /** Returns the shipped runbook with the given name, or empty if the name is unknown or the argument is a path. */
    public Optional<Path> findRunbook(Path argument) {
        return isNameWithoutPathOrExtension(argument) && listRunbookNames().contains(argument.toString())
                ? Optional.of(resolveRunbook(argument.toString()))
                : Optional.empty();
    }

    /**
     * Resolves the name of a shipped inventory of simulated hosts to its file, and returns any other argument
     * unchanged. The other shipped inventories cannot be selected by name, because their example addresses may belong
     * to real hosts.
     */
    Path resolveInventory(Path argument) {
        if (!isNameWithoutPathOrExtension(argument)
                || !argument.toString().startsWith("simulated")
                || Files.exists(environment.resolve(argument))) {
            return argument;
        }
        var shipped = resolveShippedInventory(argument.toString());
        return Files.isRegularFile(shipped) ? shipped : argument;
    }

    /** Returns the shipped runbook whose name is closest to that of a missing file, for a "did you mean" hint. */
    public Optional<String> suggestRunbook(Path missing) {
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
