package dev.runbook.cli.protect;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.cli.options.DeclaredSettings;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.transport.ssh.SshSettings;
import dev.runbook.engine.transport.ssh.UnattendedLogin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Turns the operator's SSH logins into files with which the service logs in, without an agent or a home directory. */
final class ServiceLogins {
    private static final String KNOWN_HOSTS = "known_hosts";

    private final SshSettings settings;
    private final Path directory;
    private final StringBuilder config = new StringBuilder();
    private final List<SensitiveString> keys = new ArrayList<>();
    private final Set<String> knownHosts = new LinkedHashSet<>();
    private final Map<List<UnattendedLogin>, String> jumpHosts = new HashMap<>();

    private final List<String> aliases = new ArrayList<>();

    /** The login of the first host, with which the service tries a new member. */
    private List<String> defaultLogin = List.of();

    ServiceLogins(SshSettings settings, Path directory) {
        this.settings = settings;
        this.directory = directory;
    }

    /** Makes {@code name} an alias for the connection. */
    void add(String name, HostConnectionConfig.SshConnection connection) throws UsageException, IOException {
        try {
            var lines = addHop(name, UnattendedLogin.resolveRoute(settings, name, connection));
            defaultLogin = defaultLogin.isEmpty() ? lines : defaultLogin;
        } catch (NodeUnreachableException e) {
            throw new UsageException(e.getMessage() + "; " + e.advice());
        }
    }

    /** Returns the options that do not depend on the address. */
    private List<String> addHop(String name, List<UnattendedLogin> route) throws UsageException {
        var hop = route.getLast();
        var key = hop.key()
                .orElseThrow(
                        () -> new UsageException(
                                "the service cannot log in to " + hop.address()
                                        + " with an agent, a passphrase or a password;"
                                        + " create a key with `ssh-keygen -t ed25519 -N '' -f KEY`, authorize it on the hosts, and pass --private-key KEY"));
        if (!keys.contains(key)) {
            keys.add(key);
        }
        var login = new ArrayList<>(List.of(
                "Port " + hop.port(),
                "User " + requireWord(hop.user()),
                "IdentityFile " + directory.resolve(nameKey(keys.indexOf(key)))));
        var jumps = route.subList(0, route.size() - 1);
        if (!jumps.isEmpty()) {
            if (jumpHosts.putIfAbsent(jumps, "runbook-jump-" + (jumpHosts.size() + 1)) == null) {
                var _ = addHop(jumpHosts.getOrDefault(jumps, ""), jumps);
            }
            login.add("ProxyJump " + jumpHosts.get(jumps));
        }
        var lines = new ArrayList<>(List.of("Host " + requireWord(name), "HostName " + requireWord(hop.address())));
        lines.addAll(login);
        if (hop.hostKeyAlias().isPresent()) {
            lines.add("HostKeyAlias " + requireWord(hop.hostKeyAlias().get()));
        }
        hop.proxyCommand().ifPresent(command -> lines.add("ProxyCommand " + command.replace("%", "%%")));
        knownHosts.addAll(hop.knownHosts());
        aliases.add(name);
        config.append(String.join("\n  ", lines)).append('\n');
        return login;
    }

    static boolean isWord(String text) {
        return text.matches("\\w[\\w.:@-]*|:[\\w.:]+");
    }

    /** A name may come from a host, and must not add a line or a pattern to the configuration. */
    static String requireWord(String text) throws UsageException {
        if (!isWord(text)) {
            throw new UsageException("the service cannot use the name \"" + text
                    + "\"; write an inventory whose hosts and users have only letters, digits, dots and dashes");
        }
        return text;
    }

    private static String nameKey(int index) {
        return "ssh-key-" + (index + 1);
    }

    List<ServiceFile> listFiles() {
        var files = new ArrayList<ServiceFile>();
        keys.forEach(key -> files.add(ServiceFile.ofKey(directory.resolve(nameKey(keys.indexOf(key))), key)));
        files.add(ServiceFile.ofText(directory.resolve(KNOWN_HOSTS), String.join("\n", knownHosts)));
        files.add(ServiceFile.ofText(
                directory.resolve(DeclaredSettings.SSH_CONFIG_FILE),
                config + "Host * !" + String.join(" !", aliases) + "\n  " + String.join("\n  ", defaultLogin)
                        + "\nHost *\n  IdentitiesOnly yes\n  GlobalKnownHostsFile /etc/ssh/ssh_known_hosts\n  UserKnownHostsFile "
                        + directory.resolve(KNOWN_HOSTS)));
        return files;
    }
}
