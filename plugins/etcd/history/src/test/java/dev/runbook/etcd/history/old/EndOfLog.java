package dev.runbook.etcd.history.old;

import java.time.Instant;

record EndOfLog(String clusterId, long index, long fingerprint, long revision, Instant time, boolean lost) {}
