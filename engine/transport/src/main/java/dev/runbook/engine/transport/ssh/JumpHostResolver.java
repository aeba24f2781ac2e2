package dev.runbook.engine.transport.ssh;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.CommandText;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.formats.ssh.SshArguments;
import dev.runbook.engine.formats.ssh.SshDestination;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Resolves the jump hosts on the route to a host, applying the user's SSH configuration to each hop. */
final class JumpHostResolver {
    private static final int MAX_HOPS = 10;

    private final SshSettings settings;
    private final Optional<OpenSshSettings> userConfig;

    JumpHostResolver(SshSettings settings) {
        this.settings = settings;
        this.userConfig = settings.openSsh()
                .map(openSsh ->
                        new OpenSshSettings(openSsh.home(), openSsh.file(), "ssh", settings.localEnvironment()));
    }

    /** Returns the jump hosts in connection order, followed by the host itself. */
    List<SshTarget> resolveRoute(HostConnectionConfig.SshConnection host) throws NodeUnreachableException {
        List<SshTarget> route = new ArrayList<>();
        addHostAndJumpHosts(host, route, 0);
        return route;
    }

    /** Adds a host and its jump hosts. As in OpenSSH, only the first jump host may have jump hosts of its own. */
    private void addHostAndJumpHosts(HostConnectionConfig.SshConnection host, List<SshTarget> route, int depth)
            throws NodeUnreachableException {
        var target = resolveTarget(host);
        var jumps = target.host().jumps();
        if (depth > MAX_HOPS) {
            throw new NodeUnreachableException(
                    "ProxyJump loop detected: the jump hosts form a cycle that includes " + host.address()
                            + ", or exceed the limit of " + MAX_HOPS + " hops",
                    "exclude " + host.address() + " from ProxyJump in ~/.ssh/config, for example with `Host * !"
                            + host.address() + "`");
        }
        if (jumps.isEmpty()) {
            route.add(target);
            return;
        }
        addHostAndJumpHosts(jumps.getFirst(), route, depth + jumps.size());
        for (var jump : jumps.subList(1, jumps.size())) {
            route.add(resolveTarget(jump).withoutProxy());
        }
        route.add(target);
    }

    private SshTarget resolveTarget(HostConnectionConfig.SshConnection host) throws NodeUnreachableException {
        return userConfig.isEmpty() || host.arguments().isEmpty()
                ? SshTarget.fromInventory(host, settings)
                : resolveTarget(host, userConfig.get().resolve(host.arguments()));
    }

    private SshTarget resolveTarget(HostConnectionConfig.SshConnection host, Map<String, List<String>> options) {
        var user = findFirstValue(options, "user").orElse(host.user());
        var address = findFirstValue(options, "hostname").orElse(host.address());
        var port = findFirstValue(options, "port").map(Integer::parseInt).orElse(host.port());
        var name = SshDestination.ofHost(host.arguments().getLast()).address();
        var alias = findFirstValue(options, "hostkeyalias");
        var location = settings.openSsh().orElseThrow();
        var tokens = new SshConfigTokenExpander(location.home(), name, alias.orElse(name), address, port, user);
        var jumps = host.jumps().isEmpty() ? parseJumpHosts(host, findFirstValue(options, "proxyjump")) : host.jumps();
        var knownHosts =
                new ArrayList<>(tokens.expandKnownHostsFiles(options.getOrDefault("userknownhostsfile", List.of())));
        if (knownHosts.isEmpty()) {
            // New host keys are added to the first known_hosts file, which must not be a system-wide file.
            knownHosts.addAll(settings.knownHosts());
        }
        knownHosts.addAll(tokens.expandKnownHostsFiles(options.getOrDefault("globalknownhostsfile", List.of())));
        return new SshTarget(
                new HostConnectionConfig.SshConnection(
                        address,
                        port,
                        user,
                        host.keys(),
                        host.keyPassphrase(),
                        host.password(),
                        jumps,
                        host.become(),
                        host.arguments()),
                tokens.expandIdentityFiles(options.getOrDefault("identityfile", List.of())),
                tokens.expandPaths(options.getOrDefault("certificatefile", List.of())),
                isEnabled(options, "identitiesonly"),
                tokens.resolveAgentSocket(
                        options.getOrDefault("identityagent", List.of("SSH_AUTH_SOCK"))
                                .getFirst(),
                        settings.agentSocket()),
                location.knownHosts() ? knownHosts : settings.knownHosts(),
                alias,
                isEnabled(options, "hashknownhosts"),
                !isEnabled(options, "stricthostkeychecking") && !isEnabled(options, "batchmode"),
                jumps.isEmpty() ? findFirstValue(options, "proxycommand").map(tokens::expand) : Optional.empty());
    }

    private static boolean isEnabled(Map<String, List<String>> options, String name) {
        var value = findFirstValue(options, name).orElse("no");
        return value.equalsIgnoreCase("yes") || value.equalsIgnoreCase("true");
    }

    private static Optional<String> findFirstValue(Map<String, List<String>> options, String name) {
        return options.getOrDefault(name, List.of()).stream().findFirst().filter(value -> !value.equals("none"));
    }

    /** Parses a ProxyJump list. Each jump host uses its own SSH configuration and the inventory's keys. */
    private static List<HostConnectionConfig.SshConnection> parseJumpHosts(
            HostConnectionConfig.SshConnection host, Optional<String> list) {
        var configuration = SshArguments.of(
                        host.arguments().subList(0, host.arguments().size() - 1))
                .configuration();
        List<HostConnectionConfig.SshConnection> jumps = new ArrayList<>();
        for (var text : list.map(all -> List.of(all.split(","))).orElse(List.of())) {
            var jump = SshDestination.parse(text.strip()).orElseGet(() -> SshDestination.ofHost(text.strip()));
            List<String> arguments = new ArrayList<>();
            configuration.ifPresent(file -> arguments.addAll(List.of("-F", file)));
            jump.port().ifPresent(port -> arguments.addAll(List.of("-p", port.toString())));
            jump.user().ifPresent(user -> arguments.addAll(List.of("-l", user)));
            arguments.add(jump.address());
            jumps.add(new HostConnectionConfig.SshConnection(
                    jump.address(),
                    jump.port().orElse(22),
                    jump.user().orElse(System.getProperty("user.name")),
                    host.keys(),
                    host.keyPassphrase(),
                    Optional.empty(),
                    List.of(),
                    new HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation(),
                    arguments));
        }
        return jumps;
    }

    /**
     * Expands {@code ~} and the percent tokens in OpenSSH settings (ssh_config(5), TOKENS).
     *
     * @param name the host name as passed to ssh
     * @param alias the HostKeyAlias, or the name if there is none
     * @param address the address to which the name resolves
     */
    private record SshConfigTokenExpander(Path home, String name, String alias, String address, int port, String user) {
        private static final Pattern TOKEN = Pattern.compile("%(.)");

        /**
         * Key files that are in the default key list of ssh but are rarely configured manually. If {@code ssh -G} lists
         * all of them, it is reporting its default keys.
         */
        private static final Set<String> DEFAULT_KEY_MARKERS = Set.of("~/.ssh/id_ecdsa_sk", "~/.ssh/id_ed25519_sk");

        String expand(String text) {
            return TOKEN.matcher(text)
                    .replaceAll(token -> Matcher.quoteReplacement(
                            switch (token.group(1)) {
                                case "%" -> "%";
                                case "h" -> address;
                                case "n" -> name;
                                case "k" -> alias;
                                case "p" -> Integer.toString(port);
                                case "r" -> user;
                                case "u" -> System.getProperty("user.name");
                                case "d" -> home.toString();
                                default -> token.group();
                            }));
        }

        Path expandPath(String text) {
            var expanded = expand(text);
            return expanded.startsWith("~/") ? home.resolve(expanded.substring(2)) : home.resolve(expanded);
        }

        List<Path> expandPaths(List<String> texts) {
            return texts.stream()
                    .filter(text -> !text.equals("none"))
                    .map(this::expandPath)
                    .toList();
        }

        /** Expands the identity file paths. Returns an empty list if ssh reported only its default keys. */
        List<Path> expandIdentityFiles(List<String> texts) {
            return texts.containsAll(DEFAULT_KEY_MARKERS) ? List.of() : expandPaths(texts);
        }

        /** Expands lists of known_hosts files. /dev/null is dropped because an empty file would reject every host. */
        List<Path> expandKnownHostsFiles(List<String> values) {
            return values.stream()
                    .flatMap(value -> CommandText.splitCommandLine(value).stream())
                    .filter(file -> !file.equals("none") && !file.equals("/dev/null"))
                    .map(this::expandPath)
                    .toList();
        }

        /**
         * Returns the socket for an IdentityAgent value, or empty for {@code none}. A value that names an environment
         * variable selects the default agent, because the engine does not read the environment.
         */
        Optional<Path> resolveAgentSocket(String value, Optional<Path> defaultSocket) {
            return value.equals("SSH_AUTH_SOCK") || value.startsWith("$")
                    ? defaultSocket
                    : expandPaths(List.of(value)).stream().findFirst();
        }
    }
}
