package dev.runbook.etcd.operations.restore;

import dev.runbook.api.step.FactRequest;
import dev.runbook.etcd.core.history.RecoveryTarget;
import java.nio.file.Path;
import java.util.Optional;

/** Requests the log entries that lead from a snapshot, or from a backup in a store, to a point in time. Without a snapshot, the archive provides one. */
record ReplayRequest(Optional<Path> snapshot, RecoveryTarget until, String to) implements FactRequest.PluginRequest {}
