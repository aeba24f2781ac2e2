package dev.runbook.engine.language.inventory;

import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.SshConnection.SshClientType;
import dev.runbook.engine.formats.ssh.SshArguments;
import dev.runbook.engine.formats.ssh.SshArguments.JumpHost;
import dev.runbook.engine.formats.ssh.SshDestination;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.language.inventory.sops.SopsDecryptor;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.language.inventory.source.SudoPasswordAvailability;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Reads Ansible's connection variables, accepting both their current and their deprecated names. */
record AnsibleConnectionParser(InvocationEnvironment environment, SudoPasswordAvailability sudoPassword) {
    private static final Map<String, String> UNSUPPORTED_VARIABLE_HINTS = Map.of(
            "ansible_ssh_pkcs11_provider", "add the key to ssh-agent instead",
            "ansible_ssh_private_key", "specify a key file with ansible_ssh_private_key_file",
            "ansible_private_key", "specify a key file with ansible_ssh_private_key_file",
            "ansible_ssh_timeout", "set the SSH connection timeout for all hosts with --connect-timeout SECONDS",
            "ansible_host_key_checking", "add the host keys to known_hosts; host keys are always verified",
            "ansible_ssh_host_key_checking", "add the host keys to known_hosts; host keys are always verified");
    private static final String[] PORT_VARIABLES = {"ansible_port", "ansible_ssh_port"};
    private static final String[] USER_VARIABLES = {"ansible_user", "ansible_ssh_user"};

    private static final String[] SUDO_PASSWORD_VARIABLES = {
        "ansible_become_password", "ansible_become_pass", "ansible_sudo_pass"
    };

    private static final String SUDO_PASSWORD_HINT =
            "pass the sudo password with -K, --become-password-file FILE or RUNBOOK_BECOME_PASSWORD; it is used for"
                    + " hosts that have no readable password in the inventory";

    /** The sudo flags that do not change the user, the command or its standard streams. */
    private static final Pattern SAFE_SUDO_FLAGS =
            Pattern.compile("-[HSnEkPi]+|--(login|set-home|reset-timestamp)|--preserve-env(=.*)?");

    private static final Set<String> SUDO_FLAGS_WITH_VALUE = Set.of("-g", "-r", "-t", "-T", "-C", "-D");

    ConnectionSettingsResult read(String host, Map<String, YamlValue> variables) {
        var vars = new ConnectionVars(variables);
        List<Problem> warnings = new ArrayList<>();
        var escalation = readPrivilegeEscalation(vars, warnings);
        var kind = vars.find("ansible_connection");
        Optional<HostConnectionConfig> connection = switch (kind.map(Scalar::text)
                .orElse("ssh")) {
            case "ssh", "smart", "paramiko", "paramiko_ssh", "ansible.builtin.ssh" ->
                Optional.of(new SshSettingsReader(environment, host, vars, warnings, SshClientType.BUILT_IN)
                        .buildConnection(escalation));
            case "openssh" ->
                Optional.of(new SshSettingsReader(environment, host, vars, warnings, SshClientType.OPENSSH)
                        .buildConnection(escalation));
            case "local", "ansible.builtin.local" -> Optional.of(new HostConnectionConfig.LocalConnection(escalation));
            case "simulated" -> Optional.of(new HostConnectionConfig.SimulatedConnection());
            default -> Optional.empty();
        };
        if (connection.isEmpty()) {
            vars.reject(
                    kind.orElseThrow(),
                    "connection-type",
                    "unsupported connection type \"" + kind.orElseThrow().text()
                            + "\"; only ssh and local are supported",
                    "set ansible_connection to ssh; use local only for the machine on which runbook runs");
        }
        return connection.isPresent() && vars.problems().isEmpty()
                ? new ConnectionSettingsResult.ValidSettings(connection.get(), warnings)
                : new ConnectionSettingsResult.InvalidSettings(vars.problems());
    }

    /** Reads the SSH settings of one host, with the same precedence that {@code ssh} applies when Ansible runs it. */
    private record SshSettingsReader(
            InvocationEnvironment environment,
            String host,
            ConnectionVars vars,
            List<Problem> warnings,
            SshClientType client) {
        /**
         * Builds the SSH connection. Ansible passes ssh_args, the variables, common_args, extra_args and the host in
         * that order, and ssh uses the first value of each option.
         */
        HostConnectionConfig.SshConnection buildConnection(PrivilegeEscalation escalation) {
            checkUnsupportedVariables(vars, warnings);
            if (client == SshClientType.OPENSSH) {
                warnAboutPasswords(vars, warnings);
            }
            var first = parseArguments("ansible_ssh_args");
            var second = parseArguments("ansible_ssh_common_args");
            var third = parseArguments("ansible_ssh_extra_args");
            var target = vars.readString("ansible_host", "ansible_ssh_host").orElse(host);
            var destination = SshDestination.ofHost(target);
            rejectPortInAddress(destination);
            var configuredPort = vars.readPort(PORT_VARIABLES);
            var port = first.port()
                    .or(() -> configuredPort)
                    .or(second::port)
                    .or(third::port)
                    .or(destination::port);
            var configuredUser = vars.readString(USER_VARIABLES);
            var user = first.user()
                    .or(() -> configuredUser)
                    .or(second::user)
                    .or(third::user)
                    .or(destination::user)
                    .orElse(environment.user());
            var address = first.hostName()
                    .or(second::hostName)
                    .or(third::hostName)
                    .map(name -> name.replace("%h", destination.address()))
                    .orElse(destination.address());
            var keys = collectKeyFiles(List.of(first, second, third), address, user);
            var configuration = first.configuration().or(second::configuration).or(third::configuration);
            List<String> commandLine = new ArrayList<>(first.words());
            configuredPort.ifPresent(number -> commandLine.addAll(List.of("-p", number.toString())));
            configuredUser.ifPresent(name -> commandLine.addAll(List.of("-l", name)));
            commandLine.addAll(second.words());
            commandLine.addAll(third.words());
            commandLine.add(target);
            return new HostConnectionConfig.SshConnection(
                    address,
                    port.orElse(22),
                    user,
                    keys,
                    vars.readString("ansible_ssh_private_key_passphrase").map(SensitiveString::new),
                    vars.readString("ansible_password", "ansible_ssh_pass", "ansible_ssh_password")
                            .map(SensitiveString::new),
                    findJumpHosts(List.of(first, second, third)).stream()
                            .map(jump -> toJumpConnection(jump, keys, configuration))
                            .toList(),
                    escalation,
                    commandLine,
                    client);
        }

        private static List<JumpHost> findJumpHosts(List<SshArguments> arguments) {
            return arguments.stream()
                    .filter(each ->
                            each.jumps().isPresent() || each.proxyCommand().isPresent())
                    .findFirst()
                    .flatMap(SshArguments::jumps)
                    .orElse(List.of());
        }

        /** Rejects an ansible_host value that includes a port, because ssh would treat it all as a host name. */
        private void rejectPortInAddress(SshDestination destination) {
            var colon = destination.address().lastIndexOf(':');
            if (colon > 0 && destination.address().matches("[^:]+:\\d{1,5}")) {
                vars.find("ansible_host", "ansible_ssh_host")
                        .ifPresent(scalar -> vars.reject(
                                scalar,
                                "wrong-type",
                                "ansible_host must be an address without a port, not " + scalar.describe(),
                                "set ansible_host=" + destination.address().substring(0, colon) + " and ansible_port="
                                        + destination.address().substring(colon + 1)));
            }
        }

        private List<Path> collectKeyFiles(List<SshArguments> arguments, String address, String user) {
            List<Path> keys = new ArrayList<>();
            arguments.getFirst().identities().forEach(key -> addIdentityFile(key, address, user, keys));
            vars.readString("ansible_ssh_private_key_file", "ansible_private_key_file")
                    .map(environment::resolvePath)
                    .ifPresent(keys::add);
            arguments.stream()
                    .skip(1)
                    .flatMap(each -> each.identities().stream())
                    .forEach(key -> addIdentityFile(key, address, user, keys));
            return keys.stream().distinct().toList();
        }

        private void addIdentityFile(String pathTemplate, String address, String user, List<Path> keys) {
            keys.add(environment.resolvePath(pathTemplate
                    .replace("%d", environment.home().toString())
                    .replace("%u", environment.user())
                    .replace("%h", address)
                    .replace("%r", user)));
        }

        private SshArguments parseArguments(String name) {
            return vars.find(name).map(line -> parseArguments(name, line)).orElseGet(SshArguments::none);
        }

        private SshArguments parseArguments(String name, Scalar line) {
            var arguments = SshArguments.parse(line.text());
            if (client == SshClientType.OPENSSH) {
                return arguments;
            }
            for (var refused : arguments.rejected()) {
                vars.reject(
                        line,
                        "ssh-argument",
                        name + " contains unsupported argument \"" + refused.argument()
                                + "\"; if it were ignored, runbook could connect to the wrong host",
                        refused.hint());
            }
            if (!arguments.ignored().isEmpty()) {
                warnings.add(Problem.at(
                                line.position(),
                                "ssh-argument",
                                name + " contains arguments that are ignored: "
                                        + String.join(", ", arguments.ignored()),
                                buildIgnoredArgumentsHint(line.text()))
                        .asWarning());
            }
            return arguments;
        }

        private static String buildIgnoredArgumentsHint(String arguments) {
            if (arguments.contains("GSSAPIAuthentication=yes")) {
                return "set ansible_connection to openssh to log in with a Kerberos ticket";
            }
            return arguments.contains("StrictHostKeyChecking")
                    ? "add the host keys to known_hosts; host keys are always verified"
                    : "";
        }

        private HostConnectionConfig.SshConnection toJumpConnection(
                JumpHost jump, List<Path> keys, Optional<String> configuration) {
            List<String> commandLine = new ArrayList<>();
            configuration.ifPresent(file -> commandLine.addAll(List.of("-F", file)));
            jump.port().ifPresent(port -> commandLine.addAll(List.of("-p", port.toString())));
            jump.user().ifPresent(name -> commandLine.addAll(List.of("-l", name)));
            commandLine.add(jump.address());
            var user = jump.user().orElse(environment.user());
            List<Path> jumpKeys = new ArrayList<>();
            jump.identities().forEach(key -> addIdentityFile(key, jump.address(), user, jumpKeys));
            return new HostConnectionConfig.SshConnection(
                    jump.address(),
                    jump.port().orElse(22),
                    user,
                    jumpKeys.isEmpty() ? keys : jumpKeys,
                    Optional.empty(),
                    Optional.empty(),
                    List.of(),
                    new PrivilegeEscalation.NoPrivilegeEscalation(),
                    commandLine);
        }
    }

    /** Warns about password variables, because the system's ssh reads passwords only from a terminal. */
    private static void warnAboutPasswords(ConnectionVars vars, List<Problem> warnings) {
        for (var name : List.of(
                "ansible_password", "ansible_ssh_pass", "ansible_ssh_password", "ansible_ssh_private_key_passphrase")) {
            vars.positionOf(name)
                    .ifPresent(at -> warnings.add(createUnusedVariableWarning(
                            at,
                            name + " has no effect with ansible_connection: openssh",
                            "add the key to ssh-agent, or set ansible_connection to ssh")));
        }
    }

    /** Reports unsupported Ansible variables. A variable is an error if ignoring it could connect to the wrong host. */
    private static void checkUnsupportedVariables(ConnectionVars vars, List<Problem> warnings) {
        vars.find("ansible_ssh_executable")
                .filter(executable ->
                        !executable.text().equals("ssh") && !executable.text().endsWith("/bin/ssh"))
                .ifPresent(executable -> vars.reject(
                        executable,
                        "ssh-argument",
                        "ansible_ssh_executable is set to " + executable.text()
                                + ", but custom SSH commands are not supported; if it were ignored, runbook could"
                                + " connect to the wrong host",
                        "move the options of the custom SSH command to ansible_ssh_common_args"));
        vars.find("ansible_paramiko_proxy_command")
                .ifPresent(command -> vars.reject(
                        command,
                        "ssh-argument",
                        "ansible_paramiko_proxy_command is not supported; if it were ignored, runbook could connect to"
                                + " the wrong host",
                        "specify the jump host with ansible_ssh_common_args='-J user@host'"));
        new TreeMap<>(UNSUPPORTED_VARIABLE_HINTS)
                .forEach((name, hint) -> vars.positionOf(name)
                        .ifPresent(at -> warnings.add(
                                createUnusedVariableWarning(at, name + " is not supported and has no effect", hint))));
    }

    private static Problem createUnusedVariableWarning(SourcePosition position, String summary, String hint) {
        return Problem.at(position, "unused-variable", summary, hint).asWarning();
    }

    private PrivilegeEscalation readPrivilegeEscalation(ConnectionVars vars, List<Problem> warnings) {
        if (!vars.readBoolean("ansible_become")) {
            return new PrivilegeEscalation.NoPrivilegeEscalation();
        }
        vars.find("ansible_become_method")
                .filter(method -> !Set.of("sudo", "ansible.builtin.sudo", "community.general.sudo")
                        .contains(method.text()))
                .ifPresent(method -> vars.reject(
                        method,
                        "become-method",
                        "unsupported privilege escalation method \"" + method.text() + "\"; only sudo is supported",
                        "set ansible_become_method to sudo"));
        var command = new ArrayList<>(List.of(readSudoExecutable(vars)));
        command.addAll(readSudoFlags(vars));
        return new PrivilegeEscalation.SudoEscalation(
                vars.readString("ansible_become_user").orElse("root"), readSudoPassword(vars, warnings), command);
    }

    private static String readSudoExecutable(ConnectionVars vars) {
        var configured = vars.find("ansible_become_exe", "ansible_sudo_exe");
        configured
                .filter(program -> !program.text().matches("(/\\S+/)?(\\S*sudo\\S*|dzdo)"))
                .ifPresent(program -> vars.reject(
                        program,
                        "become-exe",
                        "unsupported privilege escalation command \"" + program.text() + "\"; only sudo is supported",
                        "remove ansible_become_exe and allow the login user to run sudo, or log in as root"));
        return configured.map(Scalar::text).orElse("sudo");
    }

    /** Returns the configured sudo flags without -S and -n, because runbook controls password handling itself. */
    private static List<String> readSudoFlags(ConnectionVars vars) {
        var configured = vars.find("ansible_become_flags", "ansible_sudo_flags");
        List<String> retained = new ArrayList<>();
        for (var words = CommandText.splitCommandLine(
                                configured.map(Scalar::text).orElse(""))
                        .iterator();
                words.hasNext(); ) {
            var word = words.next();
            if (SUDO_FLAGS_WITH_VALUE.contains(word) && words.hasNext()) {
                retained.addAll(List.of(word, words.next()));
            } else if (SAFE_SUDO_FLAGS.matcher(word).matches()) {
                var others = word.startsWith("--") ? word : word.replaceAll("[Sn]", "");
                if (others.length() > 1) {
                    retained.add(others);
                }
            } else {
                vars.reject(
                        configured.orElseThrow(),
                        "become-flags",
                        "ansible_become_flags contains \"" + word + "\", which would change how sudo runs commands",
                        "remove the flag; to select the user, set ansible_become_user");
                break;
            }
        }
        return retained;
    }

    /** Returns the inventory's sudo password, or empty if there is none or the password cannot be read. */
    private Optional<SensitiveString> readSudoPassword(ConnectionVars vars, List<Problem> warnings) {
        var readable = vars.findReadableVariable(SUDO_PASSWORD_VARIABLES);
        var opaque = vars.findUnreadableVariableProblem(SUDO_PASSWORD_HINT, SUDO_PASSWORD_VARIABLES);
        if (readable.isPresent() || opaque.isEmpty()) {
            return readable.map(Scalar::text).map(SensitiveString::new);
        }
        switch (sudoPassword) {
            case GIVEN -> {}
            case NOT_GIVEN -> vars.reject(opaque.get());
            case LATER -> warnings.add(opaque.get().asWarning());
        }
        return Optional.empty();
    }

    /** Provides typed access to a host's Ansible variables. Errors are reported only for variables that are read. */
    private static final class ConnectionVars {
        private static final String OPAQUE_VARIABLE_CODE = "opaque-variable";

        private static final List<String> PER_HOST_VARIABLES = List.of("ansible_host", "ansible_ssh_host");

        private final Map<String, YamlValue> vars;
        private final List<Problem> problems = new ArrayList<>();

        ConnectionVars(Map<String, YamlValue> vars) {
            this.vars = vars;
        }

        List<Problem> problems() {
            return problems;
        }

        Optional<Scalar> find(String... names) {
            for (var name : names) {
                var value = vars.get(name);
                if (value instanceof Scalar scalar && scalar.isEncryptedOrTemplated()) {
                    reject(
                            scalar,
                            OPAQUE_VARIABLE_CODE,
                            InventoryDecryptor.explainUnreadableVariable(name, scalar),
                            buildHintForEncryptedOrTemplatedValue(name, scalar));
                } else if (value instanceof Scalar scalar && !scalar.isNull()) {
                    return Optional.of(scalar);
                } else if (value != null && !(value instanceof Scalar)) {
                    reject(value, "wrong-type", name + " must be a string, not " + value.describe(), "");
                }
            }
            return Optional.empty();
        }

        /**
         * Returns the value of the first of the given Ansible variables that is set and is neither encrypted nor
         * templated. This method reports no errors.
         */
        Optional<Scalar> findReadableVariable(String... names) {
            for (var name : names) {
                if (vars.get(name) instanceof Scalar scalar && !scalar.isEncryptedOrTemplated() && !scalar.isNull()) {
                    return Optional.of(scalar);
                }
            }
            return Optional.empty();
        }

        Optional<Problem> findUnreadableVariableProblem(String hint, String... names) {
            for (var name : names) {
                if (vars.get(name) instanceof Scalar scalar && scalar.isEncryptedOrTemplated()) {
                    return Optional.of(Problem.at(
                            scalar.position(),
                            OPAQUE_VARIABLE_CODE,
                            InventoryDecryptor.explainUnreadableVariable(name, scalar),
                            hint));
                }
            }
            return Optional.empty();
        }

        /**
         * Returns a hint on how to replace an encrypted or templated variable. The {@code -e} option is not suggested
         * for passwords or per-host values, because it applies to every host and is visible to all local users.
         */
        private static String buildHintForEncryptedOrTemplatedValue(String name, Scalar scalar) {
            if (InventoryLoader.isPassword(name)) {
                return (SopsDecryptor.isEncryptedValue(scalar)
                                ? "check that sops is installed and can decrypt the file"
                                : "pass the Ansible Vault password with --vault-password-file FILE or --ask-vault-pass")
                        + ". Alternatively, put `all: {hosts: {HOST: {" + name
                        + ": ...}}}` for each host in a file that only you can read, and pass that file with -i";
            }
            return PER_HOST_VARIABLES.contains(name)
                    ? "set the variable to a plain-text value"
                    : "set the variable to a plain-text value, or set it for all hosts with -e " + name + "=...";
        }

        Optional<String> readString(String... names) {
            return find(names).map(Scalar::text);
        }

        Optional<Integer> readPort(String... names) {
            return find(names).flatMap(value -> {
                var port = value.text().matches("\\d{1,5}") ? Integer.parseInt(value.text()) : 0;
                if (port >= 1 && port <= 65535) {
                    return Optional.of(port);
                }
                reject(
                        value,
                        "wrong-type",
                        names[0] + " must be a port number from 1 to 65535, not " + value.describe(),
                        "");
                return Optional.empty();
            });
        }

        Optional<SourcePosition> positionOf(String name) {
            return vars.get(name) instanceof Scalar scalar && scalar.isNull()
                    ? Optional.empty()
                    : Optional.ofNullable(vars.get(name)).map(YamlValue::position);
        }

        boolean readBoolean(String name) {
            var configured = find(name);
            if (configured.isEmpty()) {
                return false;
            }
            // A boolean that is quoted or comes from the command line is a string, which Ansible also accepts.
            return switch (configured.get().text().toLowerCase(Locale.ROOT)) {
                case "true", "yes", "on", "1" -> true;
                case "false", "no", "off", "0" -> false;
                default -> {
                    reject(
                            configured.get(),
                            "wrong-type",
                            name + " must be yes or no, not " + configured.get().describe(),
                            "");
                    yield false;
                }
            };
        }

        void reject(Problem problem) {
            problems.add(problem);
        }

        void reject(YamlValue value, String code, String summary, String hint) {
            problems.add(Problem.at(value.position(), code, summary, hint));
        }
    }
}
