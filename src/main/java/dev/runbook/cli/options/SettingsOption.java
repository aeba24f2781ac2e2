package dev.runbook.cli.options;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The inventory option of a command that needs no hosts. {@link DeclaredSettings} reads it. */
public final class SettingsOption {
    @Option(
            names = {"-i", "--inventory"},
            converter = UnresolvedPathConverter.class,
            paramLabel = "FILE",
            description = "The inventory that `runbook protect` has written, which names the store and the keys.")
    List<Path> inventories = new ArrayList<>();
}
