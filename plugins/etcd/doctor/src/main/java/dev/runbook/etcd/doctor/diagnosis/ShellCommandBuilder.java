package dev.runbook.etcd.doctor.diagnosis;

import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.model.SuggestedCommand.Invocation;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.formats.ssh.SshArguments;
import dev.runbook.etcd.cluster.facts.ContainerRuntime;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.doctor.evidence.ComponentState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Builds commands that work when they are pasted into a shell on the controller. Every argument is quoted as needed,
 * because paths and names come from the hosts.
 *
 * @param invocation the inventory and connection options with which the diagnosis was requested
 * @param sshOptions for each host, the equivalent options of ssh that the inventory lacks
 * @param sudoNeedsPassword whether the user has provided a sudo password outside the inventory
 * @param unreachable the hosts that a runbook must be told to skip
 */
public record ShellCommandBuilder(
        Invocation invocation,
        Map<String, List<String>> sshOptions,
        boolean sudoNeedsPassword,
        Map<String, HostConnectionConfig> connections,
        List<String> unreachable) {
    /** The file in the login user's home directory through which data passes if sudo needs the terminal. */
    private static final String TRANSFER_FILE = ".runbook-transfer";

    ShellCommandBuilder withUnreachableHosts(List<String> hosts) {
        return new ShellCommandBuilder(invocation, sshOptions, sudoNeedsPassword, connections, hosts);
    }

    /** Returns the command that applies a shipped runbook with inputs such as {@code member=cp3}. */
    String formatApply(String runbook, String... inputs) {
        return startCommand(List.of("apply", runbook))
                .withInputs(inputs)
                .withUnreachable(unreachable)
                .format(invocation);
    }

    String formatSubcommand(List<String> subcommand, List<String> options) {
        return startCommand(subcommand).with(options).format(invocation);
    }

    private static SuggestedCommand startCommand(List<String> subcommand) {
        return SuggestedCommand.of(subcommand).withInventory().withConnectionOptions();
    }

    /** Returns a step that runs commands as root on a host, without downtime or data loss. */
    NextStep buildRepair(String description, HostFacts host, List<List<String>> sequence) {
        return NextStep.createHarmlessStep(description, formatSequence(host.host(), sequence));
    }

    /** Returns the command that runs one command as root on a host. */
    String formatOnHost(HostFacts host, String... arguments) {
        return formatSequence(host.host(), List.of(List.of(arguments)));
    }

    /** Returns the command that runs several commands as root on a host, and stops at the first failure. */
    String formatSequence(String host, List<List<String>> sequence) {
        return formatAsRoot(host, sudo -> joinCommands(sudo, sequence));
    }

    private static String joinCommands(String sudo, List<List<String>> sequence) {
        return sequence.stream()
                .map(words -> sudo + CommandText.formatCommandLine(words))
                .collect(Collectors.joining(" && "));
    }

    /** Returns the command that runs a command as root on a host, and succeeds even if that command exits with an error. */
    String formatAttempt(HostFacts host, String... arguments) {
        return formatAsRoot(host.host(), sudo -> sudo + CommandText.formatCommandLine(List.of(arguments)) + " || true");
    }

    /** Returns the command that prints a file of a host, for use in a pipeline. */
    String formatReadFile(HostFacts host, String file) {
        return formatReadOutput(host, List.of("cat", file));
    }

    /** Returns the command that prints the output of a command that runs as root, for use in a pipeline. */
    String formatReadOutput(HostFacts host, List<String> arguments) {
        if (!needsTerminal(host.host())) {
            return formatSequence(host.host(), List.of(arguments));
        }
        return "(" + formatSaveOutput(host, arguments, TRANSFER_FILE) + " >&2 && "
                + wrapInSsh(host.host(), false, "cat " + TRANSFER_FILE + " && rm " + TRANSFER_FILE) + ")";
    }

    /** Returns the command that replaces a file of a host with its standard input, unless that input is empty. */
    String formatWriteFile(HostFacts host, String file) {
        var write = new ArrayList<>(List.of("dd", "status=none", "of=" + file + ".new"));
        if (!needsTerminal(host.host())) {
            return formatReplaceFile(host, file, "", write);
        }
        write.add("if=" + TRANSFER_FILE);
        var install =
                formatAsRoot(host.host(), sudo -> buildReplacement(sudo, file, "", write) + " && rm " + TRANSFER_FILE);
        return "(" + wrapInSsh(host.host(), false, "umask 077 && cat >" + TRANSFER_FILE) + " && " + install
                + " </dev/tty)";
    }

    /**
     * Returns the command that replaces a file of a host. The file keeps its owner and mode, and the old content stays in a
     * numbered backup.
     *
     * @param input a command line whose output the writer reads, or an empty string
     * @param writer the command that writes the new content to the path of the file with the suffix {@code .new}
     */
    String formatReplaceFile(HostFacts host, String file, String input, List<String> writer) {
        return formatAsRoot(host.host(), sudo -> buildReplacement(sudo, file, input, writer));
    }

    private static String buildReplacement(String sudo, String file, String input, List<String> writer) {
        var copy = file + ".new";
        var rest = List.of(writer, List.of("test", "-s", copy), List.of("mv", "--backup=numbered", copy, file));
        return joinCommands(sudo, List.of(List.of("cp", "-p", file, copy))) + " && "
                + (input.isEmpty() ? "" : input + " | ") + joinCommands(sudo, rest);
    }

    /** Returns the command that runs a command as root on a host, and passes its output through a fixed filter. */
    String formatPipeline(HostFacts host, List<String> arguments, String filter) {
        return formatAsRoot(host.host(), sudo -> sudo + CommandText.formatCommandLine(arguments) + " | " + filter);
    }

    /** Returns the command that runs a command as root, and saves its output in a private file of the login user. */
    String formatSaveOutput(HostFacts host, List<String> arguments, String file) {
        return formatAsRoot(
                host.host(),
                sudo -> "umask 077 && " + sudo + CommandText.formatCommandLine(arguments) + " >"
                        + CommandText.formatCommandLine(List.of(file)));
    }

    /** Returns the command that runs a command as the login user, without a terminal that would alter its output. */
    String formatAsLoginUser(String host, String... arguments) {
        return wrapInSsh(host, false, CommandText.formatCommandLine(List.of(arguments)));
    }

    private String formatAsRoot(String host, UnaryOperator<String> buildScript) {
        if (!(findPrivilegeEscalation(host) instanceof HostConnectionConfig.PrivilegeEscalation.SudoEscalation sudo)) {
            return wrapInSsh(host, false, buildScript.apply(""));
        }
        return wrapInSsh(
                host, needsTerminal(host), buildScript.apply(CommandText.formatCommandLine(sudo.command()) + " "));
    }

    private boolean needsTerminal(String host) {
        return findPrivilegeEscalation(host) instanceof HostConnectionConfig.PrivilegeEscalation.SudoEscalation sudo
                && (sudoNeedsPassword || sudo.password().isPresent());
    }

    private HostConnectionConfig.PrivilegeEscalation findPrivilegeEscalation(String host) {
        return switch (Objects.requireNonNull(connections.get(host))) {
            case HostConnectionConfig.SshConnection ssh -> ssh.become();
            case HostConnectionConfig.LocalConnection local -> local.become();
            case HostConnectionConfig.SimulatedConnection _ ->
                new HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation();
        };
    }

    private String wrapInSsh(String host, boolean needsTerminal, String script) {
        if (connections.get(host) instanceof HostConnectionConfig.LocalConnection) {
            return script;
        }
        var words = new ArrayList<>(needsTerminal ? List.of("ssh", "-t") : List.of("ssh"));
        words.addAll(sshOptions.getOrDefault(host, List.of()));
        if (connections.get(host) instanceof HostConnectionConfig.SshConnection ssh) {
            var named = SshArguments.of(ssh.arguments()).identities();
            for (var key : ssh.keys()) {
                if (!named.contains(key.toString())) {
                    words.addAll(List.of("-i", key.toString()));
                }
            }
            words.addAll(ssh.arguments());
        } else {
            words.add(host);
        }
        // Double quotes are easier to read than escaped single quotes, but safe only if the shell expands nothing in
        // them. The shell leaves the word boundary of a regular expression alone.
        boolean usesDoubleQuotes =
                script.contains("'") && script.replace("\\b", "").matches("[^\"$`\\\\!]*");
        return CommandText.formatCommandLine(words) + " "
                + (usesDoubleQuotes ? '"' + script + '"' : CommandText.formatCommandLine(List.of(script)));
    }

    /** Returns the command that shows the end of a component's log. */
    String formatShowLog(HostFacts host, String component) {
        var unit = ComponentState.findUnit(host, component).map(SystemdUnitFacts::unit);
        if (unit.isEmpty() && component.equals(ComponentState.KUBELET)) {
            unit = Optional.of(ControlPlaneComponent.KUBELET_UNIT);
        }
        if (unit.isPresent()) {
            return formatOnHost(host, "journalctl", "--no-pager", "-n", "50", "-u", unit.get());
        }
        return formatOnHost(host, "sh", "-c", "tail -n 30 /var/log/pods/kube-system_*/" + component + "/*.log");
    }

    /** Returns the command that runs etcdctl against the host's running member, in its container if necessary. */
    String formatEtcdctl(HostFacts host, String... arguments) {
        var words = new ArrayList<String>();
        ControlPlaneComponent.findContainer(host, ControlPlaneComponent.ETCD)
                .filter(_ -> !host.tools().containsKey("etcdctl"))
                .ifPresent(container -> {
                    var runtime = ContainerRuntime.of(host);
                    boolean usesCtr = runtime.client() == ContainerRuntime.Client.CTR
                            && runtime.obstacle().isEmpty();
                    words.addAll(runtime.buildManagementCommand(!usesCtr));
                    words.addAll(
                            usesCtr
                                    ? List.of("tasks", "exec", "--exec-id", "etcdctl", container.id())
                                    : List.of("exec", container.id()));
                });
        var access = host.member().orElseThrow().access();
        words.addAll(List.of("etcdctl", "--endpoints=" + access.url()));
        access.tls().ifPresent(tls -> {
            words.add(tls.caFile().map(path -> "--cacert=" + path).orElse("--insecure-skip-tls-verify"));
            tls.identity().ifPresent(own -> words.addAll(List.of("--cert=" + own.certificate(), "--key=" + own.key())));
        });
        words.addAll(List.of(arguments));
        return formatSequence(host.host(), List.of(words));
    }
}
