package dev.runbook.engine.formats.io;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Finds executables on the controller. */
public final class SearchPath {
    private SearchPath() {}

    /** Searches the absolute directories in the PATH of the given environment. */
    public static Optional<Path> findExecutable(String name, Map<String, String> variables) {
        for (var directory : variables.getOrDefault("PATH", "").split(File.pathSeparator, -1)) {
            var file = Path.of(directory, name);
            if (file.isAbsolute() && Files.isRegularFile(file) && Files.isExecutable(file)) {
                return Optional.of(file);
            }
        }
        return Optional.empty();
    }
}
