package dev.runbook.etcd.core.client;

/**
 * The result of a HashKV request.
 *
 * @param hash the hash, from 0 to 2^32 - 1
 * @param compactRevision the compaction revision, or -1 if the store has never been compacted
 * @param hashRevision the revision that was hashed. etcd reports it since 3.6, and for earlier versions it is the
 *     requested revision.
 * @param currentRevision the store's revision at the time of the call
 */
public record HashKvResponse(long hash, long compactRevision, long hashRevision, long currentRevision) {}
