package dev.runbook.etcd.core.client;

/** A listener that receives the number of snapshot bytes transferred so far and the total size. */
@FunctionalInterface
public interface SnapshotProgressListener {
    void onProgress(long bytes, long total);
}
