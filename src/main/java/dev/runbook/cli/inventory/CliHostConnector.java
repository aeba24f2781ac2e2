package dev.runbook.cli.inventory;

import dev.runbook.api.model.SensitiveString;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.terminal.ProgramVersion;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.hosts.DefaultHostConnector;
import dev.runbook.engine.controller.hosts.HostConnector;
import dev.runbook.engine.controller.hosts.SimulatedNodeFactory;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.inventory.AnsibleSettings;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.factory.TransportExtension;
import dev.runbook.engine.transport.local.LocalEnvironment;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.ssh.SshSettings;
import dev.runbook.etcd.cluster.simulation.RecordedClusterFactory;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Creates connections to real or simulated hosts, based on the command-line options and the user's SSH settings.
 *
 * @param allowsNewHostKeys false for addresses from an untrusted source, for which no option or answer can add a key
 */
public record CliHostConnector(ConnectionOptions options, boolean allowsNewHostKeys) implements HostConnector {
    /** Moves the lock and the journals on the hosts, so that a drill of the service never blocks the run of an operator. */
    public static final String HOST_DIRECTORY_VARIABLE = "RUNBOOK_HOST_DIRECTORY";

    public CliHostConnector(ConnectionOptions options) {
        this(options, true);
    }

    @Override
    public NodeSet open(List<InventoryHost> hosts) throws UsageException {
        return open(hosts, SudoPasswordProvider.readSudoPassword(options));
    }

    /** Creates the host connections with a sudo password that the caller has already read. */
    public NodeSet open(List<InventoryHost> hosts, Optional<SensitiveString> password) throws UsageException {
        if (isSimulated(hosts)) {
            return new NodeSet(RecordedClusterFactory.createSimulatedCluster(hosts, options.facts())
                    .asNodes());
        }
        var nodes =
                options.environment().hosts().track(createConnector(password).open(hosts));
        nodes.relaxSudoLogPolicy(options.environment().hosts().sudoLogPolicy());
        return nodes;
    }

    @Override
    public HostConnector withKnownHostKeysOnly() {
        return new CliHostConnector(options, false);
    }

    @Override
    public void forgetFailures() {
        options.environment().hosts().pool().forgetFailures();
    }

    @Override
    public boolean isSimulated(List<InventoryHost> hosts) throws UsageException {
        return options.simulate() || SimulatedNodeFactory.areHostsSimulated(hosts);
    }

    @Override
    public Optional<TransportExtension.Controller> findController() throws UsageException {
        return createConnector(Optional.empty()).findController();
    }

    @Override
    public LocalEnvironment localEnvironment() {
        return options.environment().forChildProcesses();
    }

    /** Returns a request with the login, the sudo setting and the sources of passwords from the command line. */
    public RunbookLoadRequest attachCredentials(RunbookLoadRequest request) {
        var complete = request;
        if (options.user().isPresent()) {
            complete = complete.withAnsibleSetting(
                    AnsibleSettings.REMOTE_USER, options.user().get());
        }
        if (options.become) {
            complete = complete.withAnsibleSetting(AnsibleSettings.BECOME, "true");
        }
        return complete.with(SudoPasswordProvider.determineSudoPasswordStatus(options))
                .with(new AnsibleVaultPasswordLoader(options));
    }

    DefaultHostConnector createConnector(Optional<SensitiveString> password) throws UsageException {
        var shell = ShellSettings.defaults().withReconnectTimeout(Duration.ofSeconds(options.lostNodeTimeoutSeconds));
        var store = new StateDirectory(options.environment()).openRunStore();
        var connector = new DefaultHostConnector(
                buildSshSettings(),
                options.environment().hosts().pool(),
                shell,
                password,
                ProgramVersion.number(),
                store.localhostDirectory());
        return options.environment()
                .findVariable(HOST_DIRECTORY_VARIABLE)
                .map(connector::withRunDirectory)
                .orElse(connector);
    }

    public SshSettings buildSshSettings() throws UsageException {
        var environment = options.environment();
        var key = options.privateKey().map(environment::resolve);
        if (key.isPresent() && !Files.isReadable(key.get())) {
            throw new UsageException(
                    "cannot read --private-key " + key.get() + "; check the path and the file permissions");
        }
        var defaults = SshSettings.defaults(environment.home());

        var settings = new SshSettings(
                        options.knownHosts.isEmpty()
                                ? defaults.knownHosts()
                                : options.knownHosts.stream()
                                        .map(environment::resolve)
                                        .toList(),
                        allowsNewHostKeys && options.acceptNewHostKeys,
                        Duration.ofSeconds(options.connectTimeoutSeconds),
                        defaults.keepAlive(),
                        key.map(List::of).orElse(defaults.defaultKeys()),
                        environment.findPathVariable("SSH_AUTH_SOCK"),
                        Optional.of(new SshSettings.OpenSshConfigLocation(
                                environment.home(), options.sshConfig(), options.knownHosts.isEmpty())))
                .withLocalEnvironment(localEnvironment());
        return allowsNewHostKeys && environment.console().isPresent()
                ? settings.withPrompt(
                        new TerminalHostKeyPrompt(environment.console().get()))
                : settings;
    }
}
