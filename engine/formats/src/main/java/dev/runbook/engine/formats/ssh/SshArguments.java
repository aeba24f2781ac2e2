package dev.runbook.engine.formats.ssh;

import dev.runbook.api.model.CommandText;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The destination, proxy and login settings in a list of {@code ssh} arguments. As in ssh, the first value of an option
 * wins, except that all identities are tried.
 *
 * @param hostName the name that replaces the address, in which {@code %h} expands to the address
 * @param identities the private key files, with {@code ~} and tokens unexpanded
 * @param jumps the jump hosts in connection order. The optional is empty if no argument specifies them, and the list is
 *     empty if they are explicitly disabled.
 * @param proxyCommand the command whose standard streams carry the connection, as written
 * @param configuration the file passed to {@code -F}
 * @param ignored the arguments that have no effect, as written
 * @param rejected the unsupported arguments that cannot be ignored without risking a connection to the wrong machine
 * @param words all arguments
 * @param settings the options that have an ssh_config name, keyed by that name in lowercase
 */
public record SshArguments(
        Optional<String> hostName,
        Optional<Integer> port,
        Optional<String> user,
        List<String> identities,
        Optional<List<JumpHost>> jumps,
        Optional<String> proxyCommand,
        Optional<String> configuration,
        List<String> ignored,
        List<RejectedArgument> rejected,
        List<String> words,
        Map<String, List<String>> settings) {
    private static final Set<String> OTHER_CONNECTION_SETTINGS =
            Set.of("hostkeyalias", "identitiesonly", "identityagent", "certificatefile");

    public record JumpHost(Optional<String> user, String address, Optional<Integer> port, List<String> identities) {
        public JumpHost {
            identities = List.copyOf(identities);
        }
    }

    /** An unsupported ssh argument that cannot be safely ignored, with a hint on what to write instead. */
    public record RejectedArgument(String argument, String hint) {}

    public SshArguments {
        identities = List.copyOf(identities);
        jumps = jumps.map(List::copyOf);
        ignored = List.copyOf(ignored);
        rejected = List.copyOf(rejected);
        words = List.copyOf(words);
        settings = Map.copyOf(settings);
    }

    public static SshArguments none() {
        return parse("");
    }

    public static SshArguments parse(String line) {
        return of(CommandText.splitCommandLine(line));
    }

    public static SshArguments of(List<String> words) {
        return new SshArgumentReader().read(words);
    }

    /** Returns whether the ssh arguments affect the destination, proxy or authentication of a connection. */
    public boolean affectsConnection() {
        return hostName.isPresent()
                || port.isPresent()
                || user.isPresent()
                || !identities.isEmpty()
                || jumps.isPresent()
                || proxyCommand.isPresent()
                || configuration.isPresent()
                || OTHER_CONNECTION_SETTINGS.stream().anyMatch(settings::containsKey)
                || !rejected.isEmpty();
    }

    /** Parses {@code ssh} arguments like getopt. Flags may be combined, and a value may directly follow its letter. */
    private static final class SshArgumentReader {
        /** The ssh options that take a value in OpenSSH 9.9 (ssh.c). */
        private static final String OPTIONS_WITH_VALUE = "BbcDEeFIiJLlmOoPpQRSWw";

        private static final Pattern PORT = Pattern.compile("\\d{1,5}");
        private static final Pattern STDIO_FORWARDING = Pattern.compile("-W\\s*\\[?%h]?:%p");

        private static final String JUMP_SYNTAX_HINT =
                "specify the jump host as -J user@host:port or -o ProxyJump=user@host:port";
        private static final String REMOVE_OPTION_HINT =
                "remove the option if the host is reachable without it, or connect through a jump host with -J"
                        + " user@host";

        private Optional<String> hostName = Optional.empty();
        private Optional<Integer> port = Optional.empty();
        private Optional<String> user = Optional.empty();
        private Optional<List<JumpHost>> jumps = Optional.empty();
        private Optional<String> proxyCommand = Optional.empty();
        private Optional<String> configuration = Optional.empty();
        private final List<String> identities = new ArrayList<>();
        private final List<String> ignored = new ArrayList<>();
        private final List<RejectedArgument> rejected = new ArrayList<>();
        private final List<String> positionalArguments = new ArrayList<>();
        private final Map<String, List<String>> settings = new LinkedHashMap<>();

        SshArguments read(List<String> words) {
            parseArguments(words);
            positionalArguments.forEach(word -> rejected.add(new RejectedArgument(
                    word,
                    "remove the argument, because ssh would treat it as the host name; set the address"
                            + " with ansible_host")));
            return new SshArguments(
                    hostName,
                    port,
                    user,
                    identities,
                    jumps,
                    proxyCommand,
                    configuration,
                    ignored,
                    rejected,
                    words,
                    settings);
        }

        private void parseArguments(List<String> all) {
            for (var words = all.iterator(); words.hasNext(); ) {
                var word = words.next();
                if (word.length() < 2 || word.charAt(0) != '-') {
                    positionalArguments.add(word);
                } else if (!word.equals("--")) {
                    parseFlags(word, words);
                }
            }
        }

        private void parseFlags(String word, Iterator<String> words) {
            for (var i = 1; i < word.length(); i++) {
                var letter = word.charAt(i);
                if (OPTIONS_WITH_VALUE.indexOf(letter) < 0) {
                    ignored.add("-" + letter);
                    continue;
                }
                var rest = word.substring(i + 1);
                parseOptionWithValue(letter, rest.isEmpty() && words.hasNext() ? words.next() : rest);
                return;
            }
        }

        private void parseOptionWithValue(char letter, String value) {
            var argument = "-" + letter + " " + value;
            switch (letter) {
                case 'p' -> applySetting("port", value, argument);
                case 'l' -> applySetting("user", value, argument);
                case 'i' -> applySetting("identityfile", value, argument);
                case 'J' -> applySetting("proxyjump", value, argument);
                case 'o' -> parseConfigOption(value);
                case 'F' -> configuration = Optional.of(value);
                case 'b', 'B', 'W' -> rejected.add(new RejectedArgument(argument, REMOVE_OPTION_HINT));
                default -> ignored.add(argument);
            }
        }

        private void parseConfigOption(String option) {
            var parts = option.strip().split("\\s*[\\s=]\\s*", 2);
            var value = unquote(parts.length > 1 ? parts[1] : "");
            applySetting(parts[0].toLowerCase(Locale.ROOT), value, "-o " + option);
        }

        private void applySetting(String name, String value, String argument) {
            SshConfigFile.addSettingValue(settings, name, value);
            switch (name) {
                case "port" -> parsePort(value, argument);
                case "user" -> user = user.or(() -> Optional.of(value));
                case "identityfile" -> addIdentity(value);
                case "hostname" -> hostName = hostName.or(() -> Optional.of(value));
                case "proxyjump" -> parseJumpHosts(value, argument);
                case "proxycommand" -> parseProxyCommand(value);
                case "userknownhostsfile", "globalknownhostsfile" -> {
                    // Ignore an ssh option that disables the known_hosts file, because host keys could not be verified
                    // without that file.
                    if (value.equals("/dev/null") || value.equals("none")) {
                        ignored.add(argument);
                    }
                }
                // These ssh options are not parsed here, because they are applied when the connection is opened.
                case "include",
                        "hostkeyalias",
                        "identitiesonly",
                        "identityagent",
                        "certificatefile",
                        "hashknownhosts",
                        "batchmode" -> {}
                case "stricthostkeychecking" -> {
                    if (!Set.of("yes", "true", "ask").contains(value.toLowerCase(Locale.ROOT))) {
                        ignored.add(argument);
                    }
                }
                case "bindaddress", "bindinterface" -> rejected.add(new RejectedArgument(argument, REMOVE_OPTION_HINT));
                case "canonicalizehostname" -> {
                    if (value.equalsIgnoreCase("no")) {
                        ignored.add(argument);
                    } else {
                        rejected.add(new RejectedArgument(
                                argument, "set ansible_host to the fully qualified host name or the IP address"));
                    }
                }
                default -> ignored.add(argument);
            }
        }

        private static String unquote(String value) {
            return value.length() > 1 && value.startsWith("\"") && value.endsWith("\"")
                    ? value.substring(1, value.length() - 1)
                    : value;
        }

        private void addIdentity(String value) {
            if (!value.equals("none") && !value.isEmpty()) {
                identities.add(value);
            }
        }

        private void parsePort(String value, String argument) {
            if (isPort(value)) {
                port = port.or(() -> Optional.of(Integer.parseInt(value)));
            } else {
                rejected.add(new RejectedArgument(argument, "the port must be a number from 1 to 65535"));
            }
        }

        private static boolean isPort(String value) {
            return PORT.matcher(value).matches() && Integer.parseInt(value) >= 1 && Integer.parseInt(value) <= 65535;
        }

        private void parseJumpHosts(String list, String argument) {
            List<JumpHost> read = new ArrayList<>();
            for (var text : list.equals("none") ? List.<String>of() : List.of(list.split(",", -1))) {
                SshDestination.parse(text.strip())
                        .ifPresentOrElse(
                                found -> read.add(new JumpHost(found.user(), found.address(), found.port(), List.of())),
                                () -> rejected.add(new RejectedArgument(argument, JUMP_SYNTAX_HINT)));
            }
            setJumpHostsIfAbsent(read, argument);
        }

        private void setJumpHostsIfAbsent(List<JumpHost> found, String argument) {
            if (jumps.isEmpty() && proxyCommand.isEmpty()) {
                jumps = Optional.of(found);
            } else if (proxyCommand.isPresent() || !jumps.orElseThrow().equals(found)) {
                ignored.add(argument + " (ssh uses only the first value)");
            }
        }

        /** Treats a ProxyCommand such as {@code ssh -W %h:%p user@bastion} as a jump host, so ssh need not be run. */
        private void parseProxyCommand(String command) {
            var argument = "ProxyCommand " + command;
            if (command.equals("none")) {
                setJumpHostsIfAbsent(List.of(), argument);
                return;
            }
            var words = CommandText.splitCommandLine(
                    STDIO_FORWARDING.matcher(command).replaceFirst(""));
            var inner = new SshArgumentReader();
            if (!words.isEmpty()) {
                inner.parseArguments(words.subList(1, words.size()));
            }
            var isJump = STDIO_FORWARDING.matcher(command).find()
                    && !words.isEmpty()
                    && (words.getFirst().equals("ssh") || words.getFirst().endsWith("/ssh"))
                    && inner.rejected.isEmpty()
                    && inner.proxyCommand.isEmpty()
                    && inner.configuration.isEmpty()
                    && inner.hostName.isEmpty()
                    && inner.positionalArguments.size() == 1;
            var destination = isJump
                    ? SshDestination.parse(inner.positionalArguments.getFirst())
                    : Optional.<SshDestination>empty();
            if (destination.isEmpty()) {
                if (jumps.isEmpty() && proxyCommand.isEmpty()) {
                    proxyCommand = Optional.of(command);
                }
                return;
            }
            inner.ignored.stream().filter(word -> word.startsWith("-o ")).forEach(ignored::add);
            List<JumpHost> found = new ArrayList<>(inner.jumps.orElse(List.of()));
            found.add(new JumpHost(
                    inner.user.or(destination.get()::user),
                    destination.get().address(),
                    inner.port.or(destination.get()::port),
                    inner.identities));
            setJumpHostsIfAbsent(found, argument);
        }
    }
}
