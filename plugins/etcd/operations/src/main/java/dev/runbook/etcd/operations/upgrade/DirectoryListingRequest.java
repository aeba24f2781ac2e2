package dev.runbook.etcd.operations.upgrade;

import dev.runbook.api.step.FactRequest;

/**
 * Requests the file names and manifests in a directory. A path that ends in {@code *} selects the last matching
 * directory.
 */
record DirectoryListingRequest(String path) implements FactRequest.PluginRequest {}
