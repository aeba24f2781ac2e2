package dev.runbook.etcd.client;

/**
 * The size and hash of a snapshot that was streamed completely.
 *
 * @param size the size in bytes, including the trailer
 * @param sha256 the SHA-256 of all bytes, in lowercase hexadecimal
 */
public record StreamedSnapshot(long size, String sha256) {}
