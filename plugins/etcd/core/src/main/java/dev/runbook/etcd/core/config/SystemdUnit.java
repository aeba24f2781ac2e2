package dev.runbook.etcd.core.config;

import static java.util.stream.Collectors.joining;

import dev.runbook.etcd.core.config.startup.EtcdFlags;
import dev.runbook.etcd.core.config.startup.ServiceStartCommand;
import dev.runbook.etcd.core.config.startup.ServiceStartCommand.EtcdCommand;
import dev.runbook.etcd.core.config.startup.ServiceStartCommand.SupportedShellCommand;
import dev.runbook.etcd.core.config.startup.ServiceStartCommand.UnrecognizedCommand;
import dev.runbook.etcd.core.config.startup.ServiceStartCommand.UnsupportedShellScript;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A systemd service, such as the one that starts etcd.
 *
 * @param command the binary and its arguments
 * @param environment the variables from {@code Environment=}
 * @param environmentFiles the files from {@code EnvironmentFile=}, in order. Later files override earlier files, and
 *     all files override {@code Environment=}.
 */
public record SystemdUnit(
        List<UnitFileToken> command, Map<String, String> environment, List<EnvironmentFileReference> environmentFiles) {
    private static final Pattern STANDALONE_VARIABLE = Pattern.compile("\\$([A-Za-z_][A-Za-z0-9_]*)");

    private static final Pattern EMBEDDED_VARIABLE = Pattern.compile("\\$\\$|\\$\\{([A-Za-z_][A-Za-z0-9_]*)\\}");

    public SystemdUnit {
        command = List.copyOf(command);
        environment = Collections.unmodifiableMap(new LinkedHashMap<>(environment));
        environmentFiles = List.copyOf(environmentFiles);
        if (command.isEmpty()) {
            throw new IllegalArgumentException("a systemd unit must have a start command");
        }
    }

    /** A systemd unit's reference to an environment file. The unit starts even if an optional file is missing. */
    public record EnvironmentFileReference(String path, boolean optional) {}

    /**
     * Parses the output of {@code systemctl show -p ExecStart,Environment,EnvironmentFiles UNIT}, in which specifiers
     * are already expanded. An argument that contains whitespace is indistinguishable from several arguments, so prefer
     * the unit file if it is available.
     */
    public static SystemdUnit parseSystemctlShowOutput(String output) throws MemberConfigException {
        return SystemdUnitParser.parseSystemctlShowOutput(output);
    }

    /** Like {@link #parseSystemctlShowOutput}, but returns empty unless the unit has exactly one readable command. */
    public static Optional<SystemdUnit> tryParseSystemctlShowOutput(String output) {
        try {
            return Optional.of(parseSystemctlShowOutput(output));
        } catch (MemberConfigException unreadable) {
            return Optional.empty();
        }
    }

    /** An assignment in a unit file. {@code section} includes its brackets. */
    public record Directive(String section, String name, String value) {}

    /** Returns the assignments in a unit file or a drop-in, with continued lines joined. */
    public static List<Directive> listDirectives(String text) {
        var directives = new ArrayList<Directive>();
        String section = "";
        for (String line : SystemdUnitParser.splitIntoLogicalLines(text)) {
            int equals = line.indexOf('=');
            if (line.startsWith("[")) {
                section = line;
            } else if (equals > 0) {
                directives.add(new Directive(
                        section,
                        line.substring(0, equals).strip(),
                        line.substring(equals + 1).strip()));
            }
        }
        return directives;
    }

    /** A systemd unit's start command after variable expansion, together with its environment variables. */
    record ResolvedCommand(ServiceStartCommand launch, List<String> words, Map<String, String> variables) {
        /** Returns the arguments that are passed to etcd, or fails if the unit does not start etcd. */
        EtcdArguments parseEtcdArguments() throws MemberConfigException {
            return switch (launch) {
                case EtcdCommand etcd -> EtcdArguments.parse(words.subList(etcd.binaryIndex() + 1, words.size()));
                case SupportedShellCommand line ->
                    EtcdArguments.parse(line.flags().stream()
                            .map(flag -> "--" + flag + "=" + variables.getOrDefault(EtcdFlags.toVariableName(flag), ""))
                            .toList());
                case UnsupportedShellScript shell ->
                    throw new MemberConfigException("ExecStart starts etcd through a shell (" + shell.binary()
                            + "), so the etcd flags cannot be determined; run etcd directly in ExecStart and"
                            + " put its settings in an environment file");
                case UnrecognizedCommand other ->
                    throw new MemberConfigException("unsupported ExecStart: " + other.reason());
            };
        }

        /** Returns the environment that the etcd process receives. */
        Map<String, String> environment() {
            return launch instanceof EtcdCommand etcd ? etcd.environment() : variables;
        }
    }

    /** Returns the binary and the arguments that systemd executes, given all environment variables of the unit. */
    public List<String> expandCommand(Map<String, String> variables) {
        List<String> words = new ArrayList<>();
        words.add(SystemdUnitParser.stripExecutablePrefixes(command.getFirst().value()));
        for (UnitFileToken word : command.subList(1, command.size())) {
            words.addAll(expandVariables(word.value(), variables));
        }
        return words;
    }

    /** Expands the environment variables in ExecStart and determines which program it starts. */
    ResolvedCommand resolveCommand(Map<String, String> variables) throws MemberConfigException {
        List<String> words = expandCommand(variables);
        ServiceStartCommand launch = ServiceStartCommand.of(words, variables);
        if (launch instanceof UnsupportedShellScript) {
            // Try again to recognize the start command, this time without expanding variables. The shell command of the
            // CentOS and RHEL etcd packages is recognized by its variable references.
            launch = ServiceStartCommand.of(getUnexpandedWords(), variables);
        }
        return new ResolvedCommand(launch, words, variables);
    }

    /** Returns the path of the etcd binary in ExecStart, given all environment variables of the unit. */
    public Optional<String> findBinaryPath(Map<String, String> variables) throws MemberConfigException {
        ResolvedCommand resolved = resolveCommand(variables);
        return switch (resolved.launch()) {
            case EtcdCommand etcd -> Optional.of(resolved.words().get(etcd.binaryIndex()));
            case SupportedShellCommand line -> Optional.of(line.binary());
            case UnsupportedShellScript _, UnrecognizedCommand _ -> Optional.empty();
        };
    }

    /**
     * Returns whether etcd is started by the shell command of the CentOS and RHEL packages, whose flags only repeat
     * environment variables. Such a unit is reconfigured only through its environment file.
     */
    public boolean startsEtcdThroughShell(Map<String, String> variables) throws MemberConfigException {
        return resolveCommand(variables).launch() instanceof SupportedShellCommand;
    }

    /** Returns the etcd flags in ExecStart, with variables expanded and without leading dashes. */
    public Map<String, String> resolveFlags(Map<String, String> variables) throws MemberConfigException {
        return resolveCommand(variables).parseEtcdArguments().values();
    }

    /** Returns the etcd flags together with those that variables set. Nothing is validated, and no file is read. */
    public Map<String, String> resolveFlagsAndVariables(Map<String, String> variables) throws MemberConfigException {
        return EffectiveFlags.mergeFlagsWithEnvironment(
                resolveFlags(variables), resolveCommand(variables).environment());
    }

    /** Returns the ExecStart command as {@code systemctl show} prints it after {@code argv[]=}. */
    public String formatCommand() {
        return command.stream().map(UnitFileToken::value).collect(joining(" "));
    }

    /** Returns a copy of this systemd unit with an additional drop-in that is applied after all others. */
    public SystemdUnit withDropIn(String text) throws MemberConfigException {
        return SystemdUnitParser.parse(this, text);
    }

    /** Returns all environment variables of etcd, including those from the given environment files. */
    public Map<String, String> environment(Map<String, EnvironmentFile> files) {
        Map<String, String> all = new LinkedHashMap<>(environment);
        for (EnvironmentFileReference reference : environmentFiles) {
            EnvironmentFile file = files.get(reference.path());
            if (file != null) {
                all.putAll(file.values());
            }
        }
        return Collections.unmodifiableMap(all);
    }

    /** Returns all environment variables, given the contents of the environment files by path. */
    public Map<String, String> readEnvironment(Map<String, String> texts) {
        var files = new HashMap<String, EnvironmentFile>();
        texts.forEach((path, text) -> files.put(path, EnvironmentFile.parseLeniently(text)));
        return environment(files);
    }

    /**
     * Returns the text of a drop-in that starts etcd with one flag changed or added. All other arguments are unchanged.
     *
     * @param flag the flag name without leading dashes
     * @param variables the complete environment, see {@link #environment(Map)}
     * @throws MemberConfigException if the flag comes from a variable in the command, in which case the variable must
     *     be changed instead
     */
    public String renderDropIn(String flag, String value, Map<String, String> variables) throws MemberConfigException {
        return renderDropIn(flag, Optional.of(value), variables);
    }

    /** Returns the text of a drop-in that starts etcd without the last occurrence of a flag. */
    public String renderDropInWithoutFlag(String flag, Map<String, String> variables) throws MemberConfigException {
        return renderDropIn(flag, Optional.empty(), variables);
    }

    private String renderDropIn(String flag, Optional<String> value, Map<String, String> variables)
            throws MemberConfigException {
        List<String> values = command.stream().map(UnitFileToken::value).toList();
        int first = findFirstArgumentIndex(variables);
        EtcdArguments line = EtcdArguments.parse(values.subList(first, values.size()));
        Optional<EtcdArguments.FlagOccurrence> use = line.findLastOccurrence(EtcdArguments.requireValidFlagName(flag));
        List<String> words =
                new ArrayList<>(command.stream().map(UnitFileToken::raw).toList());
        if (use.isEmpty() && resolveFlags(variables).containsKey(flag)) {
            throw new MemberConfigException(
                    "--" + flag + " is set by a variable in ExecStart; change the variable instead");
        }
        int at = use.map(found -> found.index() + first).orElse(words.size());
        if (use.isPresent()) {
            words.subList(at, at + (use.get().style() == EtcdArguments.FlagValueSyntax.SEPARATE ? 2 : 1))
                    .clear();
        }
        if (value.isPresent()) {
            words.add(
                    at,
                    SystemdQuoting.quoteArgument("--" + flag + "=" + EtcdArguments.requireValidFlagValue(value.get())));
        }
        return "[Service]\nExecStart=\nExecStart=" + String.join(" ", words) + "\n";
    }

    /** Returns the words of ExecStart, with quotes removed but variables unexpanded. */
    private List<String> getUnexpandedWords() {
        List<String> words =
                new ArrayList<>(command.stream().map(UnitFileToken::value).toList());
        words.set(0, SystemdUnitParser.stripExecutablePrefixes(words.getFirst()));
        return words;
    }

    /** Returns the index of etcd's first argument in ExecStart, before variable expansion. */
    private int findFirstArgumentIndex(Map<String, String> variables) throws MemberConfigException {
        ResolvedCommand resolved = resolveCommand(variables);
        if (resolved.launch() instanceof EtcdCommand
                && ServiceStartCommand.of(getUnexpandedWords(), Map.of())
                        instanceof EtcdCommand(int binaryIndex, Map<String, String> _)) {
            return binaryIndex + 1;
        }
        throw new MemberConfigException("ExecStart does not start etcd directly, so a flag cannot be added to it");
    }

    /**
     * Expands the variables in one word of ExecStart (systemd: man systemd.service, "Command lines"). {@code ${NAME}}
     * is expanded within the word, and a standalone {@code $NAME} is expanded and split into words. {@code $$} is a
     * literal dollar sign. An undefined variable expands to an empty string.
     */
    private static List<String> expandVariables(String word, Map<String, String> variables) {
        Matcher standalone = STANDALONE_VARIABLE.matcher(word);
        if (standalone.matches()) {
            return SystemdQuoting.splitVariable(variables.getOrDefault(standalone.group(1), ""));
        }
        return List.of(EMBEDDED_VARIABLE
                .matcher(word)
                .replaceAll(found -> Matcher.quoteReplacement(
                        found.group(1) == null ? "$" : variables.getOrDefault(found.group(1), ""))));
    }

    /** A word in a systemd unit file, in both raw and unquoted form. Variables are not expanded. */
    public record UnitFileToken(String raw, String value) {}
}
