package dev.runbook.engine.transport.shell.result;

import dev.runbook.engine.transport.shell.wire.ScriptResult;

/** The checksum and size of a file, as computed on a host. */
public record FileChecksum(String sha256, long size) {
    public static FileChecksum of(ScriptResult outcome) {
        var fields = outcome.findMarker("measured")
                .orElseThrow(
                        () -> new IllegalStateException("the host did not report the checksum and size of the file"))
                .text()
                .split(" ", 2);
        return new FileChecksum(fields[0], Long.parseLong(fields[1]));
    }
}
