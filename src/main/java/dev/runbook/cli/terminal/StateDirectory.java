package dev.runbook.cli.terminal;

import dev.runbook.cli.options.OptionValues;
import dev.runbook.engine.controller.RunStore;
import java.nio.file.Path;

/** Locates the directory in which the CLI stores the journals and files of its runs. */
public final class StateDirectory {
    private StateDirectory() {}

    /** Opens the run state directory, which is RUNBOOK_STATE if set, and otherwise under the XDG state directory. */
    public static RunStore openRunStore() {
        return RunStore.forDirectory(resolveStateDirectory());
    }

    /** Returns the directory in which discovered inventories are saved. */
    public static Path resolveInventoryDirectory() {
        return resolveStateDirectory().resolve("inventories").toAbsolutePath();
    }

    /** Returns the directory of the diagnostic logs. */
    public static Path resolveLogDirectory() {
        return resolveStateDirectory().resolve("logs").toAbsolutePath();
    }

    private static Path resolveStateDirectory() {
        return resolve("RUNBOOK_STATE", "XDG_STATE_HOME", ".local/state");
    }

    /** Returns the directory in which the indexes of backups are cached. */
    public static Path resolveIndexCache() {
        return resolve("RUNBOOK_CACHE", "XDG_CACHE_HOME", ".cache").resolve("index");
    }

    /** Returns the directory in which databases and write-ahead logs are cached. */
    public static Path resolveHistoryCache() {
        return resolveIndexCache().resolveSibling("history").toAbsolutePath();
    }

    /** Returns the directory in which the old values of changed objects are kept. */
    public static Path resolveKeptValues() {
        return resolveStateDirectory().resolve("old-values").toAbsolutePath();
    }

    private static Path resolve(String variable, String xdgVariable, String directoryInHome) {
        var home = Path.of(System.getProperty("user.home"));
        return OptionValues.readVariable(variable)
                .map(Path::of)
                .orElseGet(() -> OptionValues.readVariable(xdgVariable)
                        .map(Path::of)
                        .orElse(home.resolve(directoryInHome))
                        .resolve("runbook"));
    }
}
