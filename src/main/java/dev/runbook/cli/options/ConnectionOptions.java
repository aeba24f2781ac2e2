package dev.runbook.cli.options;

import dev.runbook.api.model.SensitiveString;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.SshConnection;
import dev.runbook.engine.formats.ssh.SshArguments;
import dev.runbook.engine.formats.ssh.SshConfigFile;
import java.io.Console;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The connection settings for hosts, in addition to those in the inventory. */
public final class ConnectionOptions {
    private final Map<String, Optional<SensitiveString>> cachedPasswords = new HashMap<>();

    @FunctionalInterface
    public interface SecretSource<E extends Exception> {
        Optional<SensitiveString> ask() throws E;
    }

    @Option(
            names = {"-u", "--user"},
            paramLabel = "USER",
            description = "The login for hosts that have no user in the inventory.")
    @Nullable
    String user;

    @Option(
            names = {"-b", "--become"},
            description = "Use sudo, unless the inventory or a task disables it.")
    public boolean become;

    @Option(
            names = "--known-hosts",
            converter = UnresolvedPathConverter.class,
            paramLabel = "FILE",
            description =
                    "A file of trusted host keys in OpenSSH format. Can be repeated. Default: ~/.ssh/known_hosts.")
    public List<Path> knownHosts = new ArrayList<>();

    @Option(
            names = "--private-key",
            converter = UnresolvedPathConverter.class,
            paramLabel = "FILE",
            description =
                    "The SSH private key for hosts that have no key in the inventory. Default: the keys in ~/.ssh.")
    @Nullable
    Path privateKey;

    @Option(
            names = "--accept-new-host-keys",
            description = "Accept the keys of unknown hosts and add them to the known hosts file. Changed host keys are"
                    + " still rejected.")
    public boolean acceptNewHostKeys;

    @Option(
            names = {"-K", "--ask-become-pass"},
            description = "Prompt for the sudo password for hosts that have no password in the inventory.")
    public boolean askBecomePassword;

    @Option(
            names = "--become-password-file",
            converter = UnresolvedPathConverter.class,
            paramLabel = "FILE",
            description =
                    "Read the sudo password from the first line of a file. Alternatively, set RUNBOOK_BECOME_PASSWORD.")
    @Nullable
    Path becomePasswordFile;

    @Option(
            names = "--become-password-command",
            paramLabel = "COMMAND",
            description = "Run a command that prints the sudo password, such as `pass show sudo`. Alternatively, set"
                    + " RUNBOOK_BECOME_PASSWORD_COMMAND.")
    @Nullable
    String becomePasswordCommand;

    @Option(
            names = "--vault-password-file",
            converter = UnresolvedPathConverter.class,
            paramLabel = "FILE",
            description =
                    "A file that contains the Ansible Vault password, or an executable that prints it. Used to decrypt"
                            + " passwords in inventories. Can be repeated. Default: the file set in the Ansible"
                            + " configuration.")
    public List<Path> vaultPasswordFiles = new ArrayList<>();

    @Option(names = "--ask-vault-pass", description = "Prompt for the Ansible Vault password.")
    public boolean askVaultPassword;

    @Option(
            names = "--connect-timeout",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description = "The connection timeout (default: ${DEFAULT-VALUE}).")
    public int connectTimeoutSeconds = 10;

    @Option(
            names = "--lost-node-timeout",
            paramLabel = "SECONDS",
            defaultValue = "120",
            description = "How long to wait for a host to reconnect during a run before treating it as failed (default:"
                    + " ${DEFAULT-VALUE}).")
    public int lostNodeTimeoutSeconds = 120;

    /** The file that replaces the user's SSH configuration. */
    Optional<Path> sshConfig = Optional.empty();

    private boolean simulate;
    private boolean mayUseSftp;
    private Optional<Path> facts = Optional.empty();

    private final CommandEnvironment environment;

    public ConnectionOptions(CommandEnvironment environment) {
        this.environment = environment;
    }

    /**
     * Creates connection options with the given known_hosts file, for commands that start their own hosts, such as the
     * demo.
     */
    public static ConnectionOptions withKnownHosts(CommandEnvironment environment, Path knownHosts) {
        var options = new ConnectionOptions(environment);
        options.knownHosts.add(knownHosts);
        return options;
    }

    /**
     * Sets whether all hosts are simulated. This class declares no --simulate option, because some commands that use it
     * need real hosts.
     */
    public ConnectionOptions simulate(boolean enabled) {
        simulate = enabled;
        return this;
    }

    /**
     * Sets the file of recorded host facts from which simulated hosts are created. If empty, kubeadm's defaults are
     * used.
     */
    public ConnectionOptions facts(Optional<Path> file) {
        facts = file;
        return this;
    }

    /** Returns the environment, which provides the SSH agent, passwords and the terminal for prompts. */
    public CommandEnvironment environment() {
        return environment;
    }

    public Optional<Path> sshConfig() {
        return sshConfig;
    }

    public Optional<Path> facts() {
        return facts;
    }

    public boolean simulate() {
        return simulate;
    }

    public Optional<String> user() {
        return Optional.ofNullable(user);
    }

    public Optional<Path> privateKey() {
        return Optional.ofNullable(privateKey);
    }

    public Optional<Path> becomePasswordFile() {
        return Optional.ofNullable(becomePasswordFile);
    }

    public Optional<String> becomePasswordCommand() {
        return Optional.ofNullable(becomePasswordCommand);
    }

    public Optional<SensitiveString> promptForPassword(String prompt, Console console) {
        return getOrObtainPassword(
                prompt,
                () -> Optional.ofNullable(console.readPassword(prompt))
                        .map(characters -> new SensitiveString(new String(characters))));
    }

    /** Obtains a password only on first use, because a command may load its inventory or connect several times. */
    public <E extends Exception> Optional<SensitiveString> getOrObtainPassword(String name, SecretSource<E> source)
            throws E {
        if (!cachedPasswords.containsKey(name)) {
            cachedPasswords.put(name, source.ask());
        }
        return cachedPasswords.getOrDefault(name, Optional.empty());
    }

    /** Makes a lost connection fail at once, for commands that report an unreachable host instead of waiting for it. */
    public ConnectionOptions withoutReconnecting() {
        lostNodeTimeoutSeconds = 0;
        return this;
    }

    /**
     * Returns the arguments with which another command can connect to the same hosts. A password command is replaced
     * with a prompt, because its text may contain the password.
     */
    public List<String> toArguments() {
        return toArguments(true, true);
    }

    /** Records that the command may log in to a backup store, which needs the key and the known hosts of the options. */
    public void markPossibleSftpStore() {
        mayUseSftp = true;
    }

    /** Returns the arguments of {@link #toArguments()} without those that the inventory of the hosts makes redundant. */
    public List<String> toArguments(List<SshConnection> hosts) {
        return toArguments(
                mayUseSftp || hosts.stream().anyMatch(host -> !hasSameKnownHosts(host) || mayHaveJumpHost(host)),
                mayUseSftp || hosts.stream().anyMatch(host -> host.keys().isEmpty()));
    }

    private List<String> toArguments(boolean needsKnownHosts, boolean needsKey) {
        var arguments = new ArrayList<String>();
        user().ifPresent(name -> arguments.addAll(List.of("--user", name)));
        if (become) {
            arguments.add("--become");
        }
        if (needsKnownHosts) {
            knownHosts.forEach(file -> arguments.addAll(List.of("--known-hosts", file.toString())));
        }
        if (needsKey) {
            privateKey().ifPresent(file -> arguments.addAll(List.of("--private-key", file.toString())));
        }
        becomePasswordFile().ifPresent(file -> arguments.addAll(List.of("--become-password-file", file.toString())));
        if (askBecomePassword || becomePasswordCommand != null) {
            arguments.add("-K");
        }
        vaultPasswordFiles.forEach(file -> arguments.addAll(List.of("--vault-password-file", file.toString())));
        if (askVaultPassword) {
            arguments.add("--ask-vault-pass");
        }
        return arguments;
    }

    /** Returns the absolute path of the only known hosts file, unless ssh would read another file for that text. */
    public Optional<String> findPlainKnownHostsFile() {
        if (knownHosts.size() != 1) {
            return Optional.empty();
        }
        var file = environment.resolve(knownHosts.getFirst()).toAbsolutePath().toString();
        return Optional.of(file).filter(path -> path.matches("(?!/dev/|/proc/)[\\w/.@+-]+"));
    }

    private boolean hasSameKnownHosts(SshConnection host) {
        // ssh uses the first value.
        var files = SshArguments.of(host.arguments()).settings().getOrDefault("userknownhostsfile", List.of());
        return !files.isEmpty() && findPlainKnownHostsFile().equals(Optional.of(files.getFirst()));
    }

    /** The known hosts file of an inventory does not apply to a jump host, unlike that of the option. */
    private boolean mayHaveJumpHost(SshConnection host) {
        var file = SshArguments.of(host.arguments()).configuration().map(environment.directory()::resolve);
        return !host.jumps().isEmpty()
                || SshConfigFile.readUserAndSystemConfigs(file, environment.home(), host.address()).values().stream()
                        .anyMatch(config -> !config.problems().isEmpty()
                                || config.settings().containsKey("proxyjump"));
    }

    /** Returns the arguments that ssh needs in addition to those of the inventory, to connect as runbook does. */
    public List<String> toSshArguments(SshConnection host) {
        var arguments = new ArrayList<String>();
        if (!knownHosts.isEmpty() && !hasSameKnownHosts(host)) {
            var files =
                    knownHosts.stream().map(Path::toString).map(file -> file.contains(" ") ? '"' + file + '"' : file);
            arguments.addAll(List.of("-o", "UserKnownHostsFile=" + String.join(" ", files.toList())));
        }
        if (host.keys().isEmpty()) {
            privateKey().ifPresent(file -> arguments.addAll(List.of("-i", file.toString())));
        }
        return arguments;
    }
}
