package dev.runbook.etcd.cluster.model;

/** The HashKV result at a given revision. The hash is a CRC32C as an unsigned 32-bit number. */
public record HashAtRevision(long revision, long hash) {}
