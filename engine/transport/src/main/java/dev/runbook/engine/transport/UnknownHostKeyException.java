package dev.runbook.engine.transport;

import dev.runbook.api.action.NodeUnreachableException;

/** Thrown when no known_hosts file has a key for a host or a jump host. Never thrown for a changed or revoked key. */
public final class UnknownHostKeyException extends NodeUnreachableException {
    private final HostKey key;

    /**
     * The key that a host has presented.
     *
     * @param name the name for known_hosts: the HostKeyAlias, the address, or {@code [address]:port}
     * @param type the key type, such as {@code ssh-ed25519}
     * @param encoded the public key in Base64
     * @param fingerprint the fingerprint as {@code ssh-keygen -l} prints it
     */
    public record HostKey(String name, String type, String encoded, String fingerprint) {}

    public UnknownHostKeyException(HostKey key, String advice) {
        super(
                key.name() + " is not a known host; it presented the key " + key.type() + " " + key.fingerprint(),
                advice);
        this.key = key;
    }

    public HostKey key() {
        return key;
    }
}
