package dev.runbook.cli.terminal;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.engine.controller.store.RunStore;
import java.nio.file.Path;

/** Locates the directory in which the CLI stores the journals and files of its runs. */
public record StateDirectory(CommandEnvironment environment) {

    /** Opens the run state directory, which is RUNBOOK_STATE if set, and otherwise under the XDG state directory. */
    public RunStore openRunStore() {
        return RunStore.forDirectory(resolveStateDirectory());
    }

    /** Returns the directory in which discovered inventories are saved. */
    public Path resolveInventoryDirectory() {
        return resolveStateDirectory().resolve("inventories").toAbsolutePath();
    }

    /** Returns the directory of the service that protects a cluster. No run of an operator is in it. */
    public Path resolveServiceDirectory(String cluster) {
        return resolveStateDirectory().resolve("protect").resolve(cluster).toAbsolutePath();
    }

    /** Returns the directory of the diagnostic logs. */
    public Path resolveLogDirectory() {
        return resolveStateDirectory().resolve("logs").toAbsolutePath();
    }

    private Path resolveStateDirectory() {
        return resolve("RUNBOOK_STATE", "XDG_STATE_HOME", ".local/state");
    }

    /** Returns the directory in which the indexes of backups are cached. */
    public Path resolveIndexCache() {
        return resolve("RUNBOOK_CACHE", "XDG_CACHE_HOME", ".cache").resolve("index");
    }

    /** Returns the directory in which databases and write-ahead logs are cached. */
    public Path resolveHistoryCache() {
        return resolveIndexCache().resolveSibling("history").toAbsolutePath();
    }

    /** Returns the directory in which the old values of changed objects are kept. */
    public Path resolveKeptValues() {
        return resolveStateDirectory().resolve("old-values").toAbsolutePath();
    }

    private Path resolve(String variable, String xdgVariable, String directoryInHome) {

        return environment
                .findPathVariable(variable)
                .orElseGet(() -> environment
                        .findPathVariable(xdgVariable)
                        .orElse(environment.home().resolve(directoryInHome))
                        .resolve("runbook"));
    }
}
