package dev.runbook.etcd.config;

/**
 * A word in a line of a systemd unit file.
 *
 * @param raw the text as written in the unit file
 * @param value the text with quotes and escapes resolved. Variables ({@code $NAME}) are not expanded.
 */
public record SystemdWord(String raw, String value) {}
