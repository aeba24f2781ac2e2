package dev.runbook.cli.discovery;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.cli.inventory.AnsibleVaultPasswordLoader;
import dev.runbook.cli.inventory.CliHostConnector;
import dev.runbook.cli.inventory.FactGatheringProgress;
import dev.runbook.cli.inventory.SudoPasswordProvider;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.ssh.SshArguments;
import dev.runbook.engine.formats.ssh.SshConfigFile;
import dev.runbook.engine.formats.ssh.SshDestination;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.inventory.AnsibleSettings;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.transport.ConnectionAttempts;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.SudoLogException;
import dev.runbook.engine.transport.SudoLogPolicy;
import dev.runbook.etcd.cluster.discovery.ClusterDiscoverer;
import dev.runbook.etcd.cluster.discovery.ClusterMembership;
import dev.runbook.etcd.cluster.discovery.DiscoveredHost;
import dev.runbook.etcd.cluster.discovery.HoldingRun;
import dev.runbook.etcd.cluster.discovery.InventoryRenderer;
import dev.runbook.etcd.cluster.discovery.InventoryRenderer.ConnectionVariable;
import dev.runbook.etcd.cluster.discovery.MemberHostMatcher;
import dev.runbook.etcd.cluster.facts.gather.ClusterFactCollector;
import java.nio.file.Path;
import java.time.Clock;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The SSH login settings from the command line. They apply to every discovered host and are written to the inventory.
 *
 * @param variables the settings as Ansible variables
 * @param secrets the secret variables, which are used to connect but are not written to the inventory
 */
record SshLoginSettings(List<ConnectionVariable> variables, Map<String, String> secrets, ConnectionOptions options) {
    private static final String USER = "ansible_user";
    private static final String PORT = "ansible_port";
    private static final String BECOME = "ansible_become";
    private static final String KEY = "ansible_ssh_private_key_file";
    private static final String EXTRA_ARGUMENTS = "ansible_ssh_extra_args";

    /** Collects the login settings from the command line. Assignments have the form {@code ansible_NAME=VALUE}. */
    static SshLoginSettings of(Optional<SshDestination> first, List<String> assignments, ConnectionOptions options)
            throws UsageException {
        var variables = new LinkedHashMap<String, ConnectionVariable>();
        var secrets = new LinkedHashMap<String, String>();
        first.flatMap(SshDestination::user)
                .or(options::user)
                .or(() -> first.flatMap(
                        host -> findConfiguredUser(options.environment().home(), host.address())))
                .ifPresent(user -> variables.put(USER, new ConnectionVariable(USER, user, "")));
        first.flatMap(SshDestination::port)
                .ifPresent(port -> variables.put(PORT, new ConnectionVariable(PORT, port.toString(), "")));
        options.privateKey()
                .ifPresent(key -> variables.put(
                        KEY,
                        new ConnectionVariable(
                                KEY,
                                options.environment()
                                        .resolve(key)
                                        .toAbsolutePath()
                                        .normalize()
                                        .toString(),
                                "")));
        for (var text : assignments) {
            var equals = text.indexOf('=');
            if (!(text.startsWith("ansible_") || text.startsWith(InventoryHost.ALLOW_VARIABLE + "=")) || equals < 0) {
                throw new UsageException("-e " + text.replaceAll("=.*", "=...")
                        + " is not a connection variable; use -e ansible_NAME=VALUE, such as ansible_port=2222");
            }
            var name = text.substring(0, equals);
            if (name.matches(".*(pass|secret|token).*")) {
                secrets.put(name, text.substring(equals + 1));
            } else {
                variables.put(name, new ConnectionVariable(name, text.substring(equals + 1), ""));
            }
        }
        var user = Optional.ofNullable(variables.get(USER))
                .map(ConnectionVariable::value)
                .or(() -> first.map(_ -> System.getProperty("user.name")));
        if ((options.become || (user.isPresent() && !user.get().equals("root"))) && !variables.containsKey(BECOME)) {
            variables.put(BECOME, new ConnectionVariable(BECOME, "true", "root privileges are required"));
        }
        return new SshLoginSettings(List.copyOf(variables.values()), Map.copyOf(secrets), options);
    }

    /** Reads the login settings back from a host of a saved inventory. */
    static SshLoginSettings fromSavedHost(InventoryHost host, ConnectionOptions options) {
        var variables = new ArrayList<ConnectionVariable>();
        for (var name : List.of(USER, PORT, KEY, BECOME, EXTRA_ARGUMENTS)) {
            host.variableText(name).ifPresent(value -> variables.add(new ConnectionVariable(name, value, "")));
        }
        return new SshLoginSettings(List.copyOf(variables), Map.of(), options);
    }

    /** Returns the user from the SSH configuration of a host. The other hosts may have no entry of their own. */
    private static Optional<String> findConfiguredUser(Path home, String host) {
        return SshConfigFile.readUserAndSystemConfigs(Optional.empty(), home, host).values().stream()
                .flatMap(file -> file.settings().getOrDefault("user", List.of()).stream())
                .findFirst();
    }

    /** Renders an inventory for the state directory, which also names this machine's known hosts file. */
    String renderInventory(ClusterMembership membership, List<DiscoveredHost> found) throws UsageException {
        return withKnownHostsFile().renderPortableInventory(membership, found);
    }

    String renderInventory(HoldingRun run, List<DiscoveredHost> found) {
        return InventoryRenderer.render(run, found, withKnownHostsFile().variables);
    }

    private SshLoginSettings withKnownHostsFile() {
        var file = options.findPlainKnownHostsFile();
        if (file.isEmpty() || hasExtraArguments()) {
            return this;
        }
        var all = new ArrayList<>(variables);
        all.add(new ConnectionVariable(EXTRA_ARGUMENTS, "-oUserKnownHostsFile=" + file.get(), ""));
        return new SshLoginSettings(List.copyOf(all), secrets, options);
    }

    /** Renders the inventory. Refuses names with templates, which come from a host and would be evaluated here. */
    String renderPortableInventory(ClusterMembership membership, List<DiscoveredHost> found) throws UsageException {
        if (found.stream().anyMatch(host -> (host.name() + host.address().orElse("")).contains("{"))) {
            throw new UsageException(
                    "the name or address of a member contains \"{\"; check the member list, and write the inventory by hand");
        }
        return InventoryRenderer.render(
                membership,
                found,
                variables,
                LocalDate.now(options.environment().clock().withZone(ZoneOffset.UTC)));
    }

    /** Returns whether the user has set the variable, perhaps in ansible.cfg, which an inventory would override. */
    private boolean hasExtraArguments() {
        var request = RunbookTargetOptions.buildInventoryRequest(options.environment(), List.of(Path.of("any,")));
        return findVariable(EXTRA_ARGUMENTS).isPresent()
                || RunbookLoader.loadInventory(request).inventory().hosts().stream()
                        .anyMatch(host -> AnsibleSettings.resolveConnectionVariables(host, request.environment())
                                .containsKey(EXTRA_ARGUMENTS));
    }

    ClusterDiscoverer<UsageException> createDiscoverer(Terminal terminal, Consumer<List<Problem>> report)
            throws UsageException {
        var password = SudoPasswordProvider.readSudoPassword(options);
        return new ClusterDiscoverer<>(
                (addresses, keys, problems) -> open(addresses, keys, password, problems),
                new DisplayedHostReader(terminal, options.environment().clock()),
                this::hasSshConfig,
                report);
    }

    private record DisplayedHostReader(Terminal terminal, Clock clock) implements ClusterDiscoverer.HostReader {
        @Override
        public ClusterFactCollector.CollectionResult gatherFacts(NodeSet hosts) {
            try (var progress = FactGatheringProgress.start(terminal, hosts, clock)) {
                return ClusterFactCollector.identifyHosts(hosts, clock, progress::onHostFinished);
            }
        }

        @Override
        public void await(ConnectionAttempts attempts) {
            try (var progress = FactGatheringProgress.start(terminal, attempts.nodes(), clock)) {
                var _ = attempts.await(progress::onHostFinished);
            }
        }
    }

    /** Suggests the first host as a jump host, because unreachable hosts may be on a private network. */
    void suggestJumpHost(Terminal terminal, String first, MemberHostMatcher hosts) {
        if (hosts.hasHostWithoutSshResponse()
                && findVariable("ansible_ssh_common_args").isEmpty()) {
            terminal.printNote("If these hosts are reachable only from " + first + ", use it as a jump host: "
                    + SuggestedCommand.of("inventory", "discover", formatDestination(first))
                            .withInputs("ansible_ssh_common_args=-J " + formatDestination(first))
                            .with("--to", "inventory.yml")
                            .inBackticks());
        }
    }

    Optional<String> port() {
        return findVariable(PORT);
    }

    /**
     * Creates a host object for each address, without connecting. Errors and warnings are added to {@code problems}.
     */
    private NodeSet open(
            List<String> addresses,
            ClusterDiscoverer.HostKeyPolicy keys,
            Optional<SensitiveString> password,
            List<Problem> problems)
            throws UsageException {
        var values = new ArrayList<String>();
        // The command shares these logins and attempts only if its saved inventory has the same settings.
        for (var variable : withKnownHostsFile().variables()) {
            values.add(variable.name() + "=" + variable.value());
        }
        secrets.forEach((name, value) -> values.add(name + "=" + value));
        var request = RunbookTargetOptions.buildRequest(
                        options.environment(), Path.of(""), List.of(Path.of(String.join(",", addresses) + ",")), values)
                .with(SudoPasswordProvider.determineSudoPasswordStatus(options))
                .with(new AnsibleVaultPasswordLoader(options));
        var hosts = RunbookLoader.loadInventory(request);
        problems.addAll(hosts.problems());
        problems.addAll(
                RunbookLoader.collectConnectionProblems(hosts.inventory().hosts()));
        List<InventoryHost> usable = problems.stream().anyMatch(Problem::isError)
                ? List.of()
                : hosts.inventory().hosts();
        var nodes = new CliHostConnector(options, keys == ClusterDiscoverer.HostKeyPolicy.AS_REQUESTED)
                .open(usable, password);
        if (findVariable(InventoryHost.ALLOW_VARIABLE).equals(Optional.of(SudoLogException.CODE))) {
            nodes.relaxSudoLogPolicy(SudoLogPolicy.ACCEPT);
        }
        return nodes;
    }

    private boolean hasSshConfig(String name) {
        return !name.isEmpty() && readSshConfigs(name).stream().anyMatch(SshConfigFile::definesHost);
    }

    /**
     * Returns the {@code HostName} of an alias in the SSH configuration. Returns empty unless that name reaches the
     * same machine, because several machines can share an address with different ports.
     */
    Optional<String> resolveAlias(String name) {
        return findSshSetting(name, "hostname")
                .map(target -> target.replace("%h", name))
                .filter(target -> !target.equals(name)
                        && findSshSetting(target, "hostname").orElse(target).equals(target)
                        && findSshSetting(target, "port")
                                .orElse("22")
                                .equals(findSshSetting(name, "port").orElse("22")));
    }

    private Optional<String> findSshSetting(String host, String setting) {
        for (var config : readSshConfigs(host)) {
            var values = config.settings().get(setting);
            if (values != null) {
                return Optional.of(values.getFirst());
            }
        }
        return Optional.empty();
    }

    private Collection<SshConfigFile> readSshConfigs(String name) {
        var surroundings = RunbookTargetOptions.toInvocationEnvironment(options.environment());
        var configFile = findVariable("ansible_ssh_common_args")
                .flatMap(text -> SshArguments.parse(text).configuration());
        return SshConfigFile.readUserAndSystemConfigs(
                        configFile.map(surroundings::resolvePath), surroundings.home(), name)
                .values();
    }

    private String formatDestination(String address) {
        return findVariable(USER).map(user -> user + "@").orElse("")
                + (address.contains(":") ? "[" + address + "]" : address)
                + findVariable(PORT).map(port -> ":" + port).orElse("");
    }

    private Optional<String> findVariable(String name) {
        return variables.stream()
                .filter(variable -> variable.name().equals(name))
                .map(ConnectionVariable::value)
                .findFirst();
    }
}
