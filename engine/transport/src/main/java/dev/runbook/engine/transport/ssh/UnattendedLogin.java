package dev.runbook.engine.transport.ssh;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/**
 * One hop to a host, with everything that a process needs if it has neither the user's SSH configuration nor an agent.
 *
 * @param keys the text of each private key that needs no passphrase and no device
 * @param knownHosts the lines of known_hosts that apply to the host
 */
public record UnattendedLogin(
        String address,
        int port,
        String user,
        List<SensitiveString> keys,
        List<String> knownHosts,
        Optional<String> hostKeyAlias,
        Optional<String> proxyCommand) {
    /** Returns the jump hosts in connection order, followed by the host itself. */
    public static List<UnattendedLogin> resolveRoute(SshSettings settings, HostConnectionConfig.SshConnection host)
            throws NodeUnreachableException, IOException {
        var route = new ArrayList<UnattendedLogin>();
        for (var target : new JumpHostResolver(settings).resolveRoute(host)) {
            var hop = target.host();
            var name = target.hostKeyAlias()
                    .orElse(hop.port() == 22 ? hop.address() : "[" + hop.address() + "]:" + hop.port());
            route.add(new UnattendedLogin(
                    hop.address(),
                    hop.port(),
                    hop.user(),
                    readUsableKeys(settings, target),
                    new KnownHosts(target.knownHosts())
                            .findEntries(name).stream()
                                    .map(KnownHosts.KnownHostEntry::format)
                                    .toList(),
                    target.hostKeyAlias(),
                    target.proxyCommand()));
        }
        return route;
    }

    private static List<SensitiveString> readUsableKeys(SshSettings settings, SshTarget target) throws IOException {
        var files = new LinkedHashSet<>(target.host().keys());
        files.addAll(target.identities());
        if (target.usesDefaultKeys(settings)) {
            files.addAll(settings.defaultKeys());
        }
        var keys = new ArrayList<SensitiveString>();
        for (var file : files) {
            try {
                new PrivateKeyLoader().load(file, Optional.empty());
                keys.add(new SensitiveString(Files.readString(file)));
            } catch (PrivateKeyLoader.UnusableKeyException _) {
                // The caller refuses a hop without any key.
            }
        }
        return keys;
    }
}
