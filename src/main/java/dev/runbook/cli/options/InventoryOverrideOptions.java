package dev.runbook.cli.options;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The option that overrides the inventories recorded by an earlier run. */
public final class InventoryOverrideOptions {
    @Option(
            names = {"-i", "--inventory"},
            converter = UnresolvedPathConverter.class,
            paramLabel = "FILE",
            description =
                    "An inventory that contains the hosts of the run, or one of them as [USER@]HOST. Can be repeated. Default: the inventories that"
                            + " the run used.")
    List<Path> inventories = new ArrayList<>();

    /** Returns the inventory files, or an empty list to use the files that the earlier run used. */
    public List<Path> inventories() {
        return inventories;
    }
}
