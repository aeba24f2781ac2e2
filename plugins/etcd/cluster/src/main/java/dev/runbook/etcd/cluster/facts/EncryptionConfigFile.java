package dev.runbook.etcd.cluster.facts;

import dev.runbook.api.model.SensitiveString;
import java.util.Optional;

/**
 * The EncryptionConfiguration file of a host's API server. The text is empty if the file is unreadable or the facts
 * were loaded from a saved facts file.
 */
public record EncryptionConfigFile(String path, Optional<SensitiveString> text) {}
