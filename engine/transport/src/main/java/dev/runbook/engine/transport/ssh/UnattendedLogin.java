package dev.runbook.engine.transport.ssh;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.transport.LoginRejectedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/**
 * One hop to a host, with everything that a process needs if it has neither the user's SSH configuration nor an agent.
 *
 * @param key the text of the private key that the host accepts, unless that key needs an agent, a passphrase or a device
 * @param knownHosts the lines of known_hosts that apply to the host
 */
public record UnattendedLogin(
        String address,
        int port,
        String user,
        Optional<SensitiveString> key,
        List<String> knownHosts,
        Optional<String> hostKeyAlias,
        Optional<String> proxyCommand) {
    /** Returns the jump hosts in connection order, followed by the host itself. Logs in wherever several keys might be the right one. */
    public static List<UnattendedLogin> resolveRoute(
            SshSettings settings, String node, HostConnectionConfig.SshConnection host)
            throws NodeUnreachableException, IOException {
        var route = new ArrayList<UnattendedLogin>();
        var targets = new JumpHostResolver(settings).resolveRoute(host);
        for (var target : targets) {
            var files = listUsableKeys(settings, target);
            // The built-in client may be unable to connect to a host for which the inventory selects OpenSSH.
            boolean isCertain = files.isEmpty()
                    || (files.size() == 1
                            && (target.agent().isEmpty()
                                    || host.client() == HostConnectionConfig.SshConnection.SshClientType.OPENSSH));
            var file = isCertain
                    ? files.stream().findFirst()
                    : findAcceptedKey(settings, node, targets.subList(0, route.size()), target.withOnlyKeys(files));
            var hop = target.host();
            var name = target.hostKeyAlias()
                    .orElse(hop.port() == 22 ? hop.address() : "[" + hop.address() + "]:" + hop.port());
            route.add(new UnattendedLogin(
                    hop.address(),
                    hop.port(),
                    hop.user(),
                    file.isPresent()
                            ? Optional.of(new SensitiveString(
                                    TextFile.read(file.get(), file.get().toString(), BackupCryptoException::ofKeyFile)))
                            : Optional.empty(),
                    new KnownHosts(target.knownHosts())
                            .findEntries(name).stream()
                                    .map(KnownHosts.KnownHostEntry::format)
                                    .toList(),
                    target.hostKeyAlias(),
                    target.proxyCommand()));
        }
        return route;
    }

    private static Optional<Path> findAcceptedKey(
            SshSettings settings, String node, List<SshTarget> jumps, SshTarget target)
            throws NodeUnreachableException, IOException {
        var route = new ArrayList<>(jumps);
        route.add(target);
        try (var client = new SshConnector(settings).login(node, route, /* needsNewLogins= */ true)) {
            return client.findKeyFile();
        } catch (LoginRejectedException e) {
            if (e.reason() != LoginRejectedException.Reason.DENIED) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private static List<Path> listUsableKeys(SshSettings settings, SshTarget target) {
        var files = new LinkedHashSet<>(target.host().keys());
        files.addAll(target.identities());
        if (target.usesDefaultKeys(settings)) {
            files.addAll(settings.defaultKeys());
        }
        var keys = new ArrayList<Path>();
        for (var file : files) {
            try {
                new PrivateKeyLoader().load(file, Optional.empty());
                keys.add(file);
            } catch (PrivateKeyLoader.UnusableKeyException _) {
                // The caller refuses a hop without any key.
            }
        }
        return keys;
    }
}
