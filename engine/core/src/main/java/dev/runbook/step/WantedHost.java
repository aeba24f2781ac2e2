package dev.runbook.step;

import java.nio.file.Path;
import java.util.Optional;

/**
 * What a step says of a host that is to get a control plane.
 *
 * @param backup whose files it gets; empty for those of a host that serves
 * @param endpoint host and port at which clients reach the API of the restored backup
 * @param replaces the host that leaves for it
 */
public record WantedHost(
        Optional<Path> backup, Optional<String> address, Optional<String> endpoint, Optional<String> replaces) {}
