package dev.runbook.etcd.operations.encryption;

import dev.runbook.etcd.cluster.action.ControlPlaneAction;
import dev.runbook.etcd.cluster.simulation.ControlPlaneLatencies;
import dev.runbook.etcd.cluster.simulation.TimedAction;
import java.time.Duration;

/**
 * Actions that rotate the keys of an EncryptionConfiguration. They name keys but never contain one. The controller
 * reads the configuration from the hosts when an action runs, and keeps it only in memory.
 */
sealed interface EncryptionAction extends ControlPlaneAction, TimedAction
        permits StageEncryptionConfig, RewriteEncryptedObjects {
    @Override
    default Duration simulatedDuration() {
        return ControlPlaneLatencies.SAVE;
    }
}
