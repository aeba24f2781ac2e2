package dev.runbook.etcd.core.client;

/**
 * The size and SHA-256 of a transferred snapshot. The size is in bytes and includes the checksum trailer, and the hash
 * is in lowercase hexadecimal.
 */
public record SnapshotTransferResult(long size, String sha256) {}
