package dev.runbook.demo;

import dev.runbook.cli.terminal.Terminal;
import dev.runbook.fleet.TestCluster;

/** The steps that a demo performs before the backup, between the backup and the restore, and afterwards. */
sealed interface DemoScenario permits KeyWriteDemoScenario, NamespaceDeletionDemoScenario {
    /** Creates the data that the backup will contain. */
    void createInitialData(Terminal terminal, TestCluster fleet);

    /** Changes the cluster's data after the backup, so that the restore has something to undo. */
    void changeDataAfterBackup(Terminal terminal, TestCluster fleet);

    /** Returns whether the demo restores the moment before the last deletion, instead of the backup itself. */
    default boolean restoresPointInTime() {
        return false;
    }

    /** Prints the restored data and returns whether it is the expected data. */
    boolean verifyRestoredData(Terminal terminal, TestCluster fleet);
}
