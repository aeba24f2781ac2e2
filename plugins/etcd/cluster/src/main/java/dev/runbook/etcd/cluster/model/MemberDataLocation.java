package dev.runbook.etcd.cluster.model;

import java.util.Optional;

/**
 * The location of an etcd member's data on a host.
 *
 * @param dataDirectory the absolute path of the directory that contains {@code member/}
 * @param walDirectory the absolute path of the write-ahead log, or empty if it is {@code member/wal}
 */
public record MemberDataLocation(String dataDirectory, Optional<String> walDirectory) {}
