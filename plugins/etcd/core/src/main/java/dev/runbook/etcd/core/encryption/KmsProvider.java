package dev.runbook.etcd.core.encryption;

/**
 * A {@code kms} provider of an EncryptionConfiguration.
 *
 * @param apiVersion {@code v1} or {@code v2}
 * @param socket the plugin's Unix socket as the API server sees it. The name of an abstract socket starts with {@code @}.
 * @param timeout the time that the API server allows for a request, as a Go duration
 */
public record KmsProvider(String name, String apiVersion, String socket, String timeout) {
    /** Returns whether an API server passes values with the given prefix to this provider. */
    public boolean matches(EncryptionPrefix prefix) {
        return prefix.isKms()
                && prefix.keyName().equals(name)
                && prefix.version().equals(apiVersion);
    }
}
