package dev.runbook.engine.transport.ssh;

import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A host to connect to. Settings come from the inventory, and the OpenSSH configuration supplies any that the inventory
 * omits.
 *
 * @param host the effective address, port, user and jump hosts
 * @param identities the private keys from the OpenSSH configuration, in addition to the keys from the inventory
 * @param certificates the certificates for any of the keys
 * @param identitiesOnly whether only explicitly configured keys may be offered from the agent (IdentitiesOnly)
 * @param hostKeyAlias the name to look up in known_hosts instead of the address and port
 * @param hashesKnownHosts whether a new known_hosts entry hides the name (HashKnownHosts)
 * @param allowsPrompt false if StrictHostKeyChecking or BatchMode forbids a question about an unknown key
 * @param proxyCommand a command whose standard streams carry the connection
 */
record SshTarget(
        HostConnectionConfig.SshConnection host,
        List<Path> identities,
        List<Path> certificates,
        boolean identitiesOnly,
        Optional<Path> agent,
        List<Path> knownHosts,
        Optional<String> hostKeyAlias,
        boolean hashesKnownHosts,
        boolean allowsPrompt,
        Optional<String> proxyCommand) {
    static SshTarget fromInventory(HostConnectionConfig.SshConnection host, SshSettings settings) {
        return new SshTarget(
                host,
                List.of(),
                List.of(),
                false,
                settings.agentSocket(),
                settings.knownHosts(),
                Optional.empty(),
                /* hashesKnownHosts= */ false,
                /* allowsPrompt= */ true,
                Optional.empty());
    }

    /** Returns whether the {@link SshSettings#defaultKeys} are offered to this host. */
    boolean usesDefaultKeys(SshSettings settings) {
        return host.keys().isEmpty() && (identities.isEmpty() || settings.hasCustomKeys());
    }

    /** Returns this target without an agent, a password or any other key. */
    SshTarget withOnlyKeys(List<Path> keys) {
        var login = new HostConnectionConfig.SshConnection(
                host.address(),
                host.port(),
                host.user(),
                keys,
                Optional.empty(),
                Optional.empty(),
                host.jumps(),
                host.become(),
                host.arguments());
        return new SshTarget(
                login,
                List.of(),
                List.of(),
                true,
                Optional.empty(),
                knownHosts,
                hostKeyAlias,
                hashesKnownHosts,
                allowsPrompt,
                proxyCommand);
    }

    SshTarget withoutProxy() {
        return new SshTarget(
                host.withJumpHosts(List.of()),
                identities,
                certificates,
                identitiesOnly,
                agent,
                knownHosts,
                hostKeyAlias,
                hashesKnownHosts,
                allowsPrompt,
                Optional.empty());
    }
}
