package dev.runbook.cli.options;

import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;

/**
 * Keeps a path as the user typed it, while other paths are resolved against the command's directory. A runbook or an
 * inventory can also be the name of a shipped file or of a host, and hints repeat the connection options.
 */
public final class UnresolvedPathConverter implements ITypeConverter<Path> {
    @Override
    public Path convert(String text) {
        return Path.of(text);
    }
}
