package dev.runbook.etcd.history.source;

import dev.runbook.etcd.core.history.ChangeHistory;
import dev.runbook.etcd.core.identity.ClusterId;

/** The changes in the database and the log that a cluster uses now. */
public record LiveHistory(ChangeHistory changes, ClusterId clusterId) {}
