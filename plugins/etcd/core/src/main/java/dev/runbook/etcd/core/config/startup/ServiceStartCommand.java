package dev.runbook.etcd.core.config.startup;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Describes which process a service's command line actually starts. */
public sealed interface ServiceStartCommand {
    /**
     * A command that starts etcd directly or through wrappers such as {@code env}. {@code binaryIndex} is the position
     * of the etcd binary in the command line.
     */
    record EtcdCommand(int binaryIndex, Map<String, String> environment) implements ServiceStartCommand {
        public EtcdCommand {
            environment = Map.copyOf(environment);
        }
    }

    /**
     * The only supported shell command line, {@code bash -c "GOMAXPROCS=$(nproc) etcd --name=\"${ETCD_NAME}\""}, which
     * the CentOS and RHEL packages use. Each flag only repeats its equivalent environment variable.
     *
     * @param binary the path of the etcd binary
     * @param flags the flags in the command line, without leading dashes
     */
    record SupportedShellCommand(String binary, List<String> flags) implements ServiceStartCommand {
        public SupportedShellCommand {
            flags = List.copyOf(flags);
        }
    }

    /** A service command that starts a shell with an unsupported script. The script is not parsed. */
    record UnsupportedShellScript(String binary) implements ServiceStartCommand {}

    /**
     * A command that does not start etcd in a recognized way, so the etcd arguments cannot be determined.
     *
     * @param reason the reason, such as {@code the command runs the container runtime docker, ...}
     */
    record UnrecognizedCommand(String reason) implements ServiceStartCommand {}

    /** Locates etcd in a command line whose variables have already been expanded. */
    static ServiceStartCommand of(List<String> words, Map<String, String> environment) {
        return ExecutableTypeDetector.findEtcdCommand(words, environment);
    }

    /** Classifies binaries as etcd, shells, container runtimes or wrappers. */
    final class ExecutableTypeDetector {
        private static final Pattern ETCD = Pattern.compile("etcd([-._]?v?[0-9][0-9A-Za-z.+_-]*)?");
        private static final Set<String> SHELLS =
                Set.of("sh", "bash", "ash", "dash", "zsh", "ksh", "mksh", "busybox", "csh", "tcsh", "fish");
        private static final Set<String> CONTAINER_RUNTIMES = Set.of("""
            docker podman nerdctl ctr crictl rkt runc crun systemd-nspawn machinectl lxc-start lxc-execute apptainer
            singularity docker-compose podman-compose
            """.split("\\s+"));

        private static final Pattern ASSIGNMENT =
                Pattern.compile("GO[A-Z]+=(\\$?\\$\\(nproc\\)|`nproc`|[A-Za-z0-9.]+)");
        private static final Pattern ETCD_BINARY = Pattern.compile("(/[A-Za-z0-9_./-]*/)?etcd");
        private static final Pattern FLAG = Pattern.compile(
                "--?(?<flag>[a-z][a-z0-9-]*)=(?<quote>\"?)\\$(\\{(?<braced>\\w+)\\}|(?<plain>\\w+))\\k<quote>");

        private ExecutableTypeDetector() {}

        private static ServiceStartCommand findEtcdCommand(List<String> words, Map<String, String> environment) {
            int at = 0;
            var currentEnvironment = environment;
            while (at < words.size()) {
                var binary = words.get(at).substring(words.get(at).lastIndexOf('/') + 1);
                if (ETCD.matcher(binary).matches()) {
                    return new EtcdCommand(at, currentEnvironment);
                }
                if (CONTAINER_RUNTIMES.contains(binary)) {
                    return new UnrecognizedCommand("the command runs the container runtime " + binary
                            + ", so the etcd flags and the mounted host directories cannot be determined");
                }
                if (SHELLS.contains(binary)) {
                    return parseShellCommand(words.subList(at, words.size()))
                            .orElse(new UnsupportedShellScript(binary));
                }
                switch (WrapperCommandParser.parseWrapperArguments(
                        binary, words.subList(at + 1, words.size()), currentEnvironment)) {
                    case WrapperCommandParser.WrappedCommand(int skipped, Map<String, String> innerEnvironment) -> {
                        at += 1 + skipped;
                        currentEnvironment = innerEnvironment;
                    }
                    case WrapperCommandParser.UnsupportedWrapper(String reason) -> {
                        return new UnrecognizedCommand(reason);
                    }
                }
            }
            return new UnrecognizedCommand(
                    "the command runs only helper programs, such as env or nice, and does not start etcd");
        }

        /**
         * Parses the shell command with which the CentOS and RHEL packages start etcd. In this command, each flag is
         * set to the value of the equivalent environment variable.
         *
         * @param words the shell, {@code -c} and the script. The script is split into several words if it comes from
         *     {@code systemctl show}, which prints no quotes.
         */
        private static Optional<ServiceStartCommand> parseShellCommand(List<String> words) {
            if (words.size() < 3 || !words.get(1).equals("-c")) {
                return Optional.empty();
            }
            var script = new ArrayList<>(List.of(
                    String.join(" ", words.subList(2, words.size())).strip().split("\\s+")));
            while (!script.isEmpty()
                    && (ASSIGNMENT.matcher(script.getFirst()).matches()
                            || script.getFirst().equals("exec"))) {
                script.removeFirst();
            }
            if (script.isEmpty() || !ETCD_BINARY.matcher(script.getFirst()).matches()) {
                return Optional.empty();
            }
            var flags = new ArrayList<String>();
            for (var word : script.subList(1, script.size())) {
                var flag = FLAG.matcher(word);
                if (!flag.matches()) {
                    return Optional.empty();
                }
                var variable = flag.group("braced") == null ? flag.group("plain") : flag.group("braced");
                if (!variable.equals(EtcdFlags.toVariableName(flag.group("flag")))) {
                    return Optional.empty();
                }
                flags.add(flag.group("flag"));
            }
            return Optional.of(new SupportedShellCommand(script.getFirst(), flags));
        }
    }
}
