package dev.runbook.etcd.cluster.wal;

import dev.runbook.etcd.core.history.ChangeHistory;
import dev.runbook.etcd.core.identity.ClusterId;

/** The changes in the database and the log that a cluster uses now. */
public record LiveHistory(ChangeHistory changes, ClusterId clusterId) {}
