package dev.runbook.engine.transport;

import java.util.Optional;

/**
 * A directory that a finished run left on a host, with its disk usage. If {@code usedBy} is present, a file or process
 * still uses the directory, and it must not be deleted.
 */
public record RetainedDirectory(String path, long bytes, Optional<String> usedBy) {}
