package dev.runbook.engine.transport.ssh;

import dev.runbook.engine.transport.local.LocalEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The SSH connection settings that apply to all hosts.
 *
 * @param knownHosts the known_hosts files, starting with the user's file, to which new keys are added
 * @param acceptNew whether to add the key of an unknown host instead of rejecting it. A changed key is always rejected.
 * @param connectTimeout the timeout that applies separately to connecting, key exchange and opening a channel
 * @param keepAlive the interval between keep-alive requests on an idle connection. The connection is closed after three
 *     unanswered requests.
 * @param defaultKeys the keys to offer if the inventory specifies none. Missing files are skipped.
 * @param agentSocket the socket of an ssh-agent
 * @param openSsh the location of the user's OpenSSH configuration, or empty to ignore that configuration
 * @param prompt asks about an unknown key that the built-in client would otherwise reject
 * @param localEnvironment the environment of ssh, of proxy commands, and of the shells of local hosts
 */
public record SshSettings(
        List<Path> knownHosts,
        boolean acceptNew,
        Duration connectTimeout,
        Duration keepAlive,
        List<Path> defaultKeys,
        Optional<Path> agentSocket,
        Optional<OpenSshConfigLocation> openSsh,
        Optional<HostKeyPrompt> prompt,
        LocalEnvironment localEnvironment) {
    /**
     * The location of the user's OpenSSH configuration.
     *
     * @param home the user's home directory
     * @param file the file to use instead of {@code ~/.ssh/config} and the system configuration
     * @param knownHosts whether to use the known_hosts files that the configuration specifies
     */
    public record OpenSshConfigLocation(Path home, Optional<Path> file, boolean knownHosts) {}

    public SshSettings {
        knownHosts = List.copyOf(knownHosts);
        defaultKeys = List.copyOf(defaultKeys);
    }

    /** Creates settings that never ask about a host key. */
    public SshSettings(
            List<Path> knownHosts,
            boolean acceptNew,
            Duration connectTimeout,
            Duration keepAlive,
            List<Path> defaultKeys,
            Optional<Path> agentSocket,
            Optional<OpenSshConfigLocation> openSsh) {
        this(
                knownHosts,
                acceptNew,
                connectTimeout,
                keepAlive,
                defaultKeys,
                agentSocket,
                openSsh,
                Optional.empty(),
                LocalEnvironment.INHERITED);
    }

    public static SshSettings defaults(Path home) {
        var directory = home.resolve(".ssh");
        return new SshSettings(
                List.of(directory.resolve("known_hosts"), Path.of("/etc/ssh/ssh_known_hosts")),
                false,
                Duration.ofSeconds(10),
                Duration.ofSeconds(5),
                List.of(directory.resolve("id_ed25519"), directory.resolve("id_ecdsa"), directory.resolve("id_rsa")),
                Optional.empty(),
                Optional.empty());
    }

    /**
     * Returns whether the caller supplied its own SSH keys instead of the default ones in ~/.ssh. Keys from ssh_config
     * are tried in either case.
     */
    boolean hasCustomKeys() {
        return openSsh.filter(config -> !defaults(config.home()).defaultKeys().equals(defaultKeys))
                .isPresent();
    }

    public SshSettings withPrompt(HostKeyPrompt other) {
        return new SshSettings(
                knownHosts,
                acceptNew,
                connectTimeout,
                keepAlive,
                defaultKeys,
                agentSocket,
                openSsh,
                Optional.of(other),
                localEnvironment);
    }

    public SshSettings withLocalEnvironment(LocalEnvironment other) {
        return new SshSettings(
                knownHosts, acceptNew, connectTimeout, keepAlive, defaultKeys, agentSocket, openSsh, prompt, other);
    }
}
