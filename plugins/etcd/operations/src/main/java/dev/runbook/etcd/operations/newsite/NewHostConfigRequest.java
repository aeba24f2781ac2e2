package dev.runbook.etcd.operations.newsite;

import dev.runbook.api.step.FactRequest;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Requests the files and settings for a new control plane on the step's host. Later steps are planned as if that
 * control plane already existed.
 *
 * @param backup the backup that provides the host's files, or empty to copy them from a healthy host
 * @param endpoint the host and port at which clients reach the API of the restored cluster
 * @param replaces the host that the new host replaces
 */
record NewHostConfigRequest(
        Optional<Path> backup, Optional<String> address, Optional<String> endpoint, Optional<String> replaces)
        implements FactRequest.PluginRequest {}
