package dev.runbook.cli.options;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The option that overrides the inventories recorded by an earlier run. */
public final class RunInventoryOptions {
    @Option(
            names = {"-i", "--inventory"},
            paramLabel = "FILE",
            description = "Inventory with the run's hosts; may be given several times. If omitted, the run's own.")
    List<Path> inventories = new ArrayList<>();

    /** Returns the inventories, or an empty list to use those recorded by the run. */
    public List<Path> inventories() {
        return inventories;
    }
}
