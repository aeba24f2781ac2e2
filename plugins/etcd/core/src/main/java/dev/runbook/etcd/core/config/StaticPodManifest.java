package dev.runbook.etcd.core.config;

import static dev.runbook.etcd.core.config.YamlNodes.createError;
import static dev.runbook.etcd.core.config.YamlNodes.find;
import static dev.runbook.etcd.core.config.YamlNodes.getItems;
import static dev.runbook.etcd.core.config.YamlNodes.getText;

import dev.runbook.etcd.core.config.startup.EtcdFlags;
import dev.runbook.etcd.core.config.startup.ServiceStartCommand;
import dev.runbook.etcd.core.config.startup.ServiceStartCommand.EtcdCommand;
import dev.runbook.etcd.core.config.startup.ServiceStartCommand.SupportedShellCommand;
import dev.runbook.etcd.core.config.startup.ServiceStartCommand.UnsupportedShellScript;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * The manifest of the etcd static pod, such as kubeadm's {@code /etc/kubernetes/manifests/etcd.yaml}.
 *
 * <p>Each edit returns a new manifest in which only the edited value differs. Comments, ordering, quotes and line
 * endings are preserved. An edit that cannot preserve them is rejected.
 */
public final class StaticPodManifest {
    private final ParsedYamlDocument yaml;
    private final Node container;
    private final List<Argument> arguments;
    private final EtcdArguments commandLine;
    private final ContainerMounts mounts;
    private final EtcdContainer.EnvironmentVariables variables;
    private final DownwardApiFields fields;
    private final ServiceStartCommand launch;

    private StaticPodManifest(ParsedYamlDocument yaml, DownwardApiFields fields) throws MemberConfigException {
        this.yaml = yaml;
        this.fields = fields;
        this.container = EtcdContainer.findInPodManifest(yaml.root());
        this.variables = EtcdContainer.readVariables(yaml.root(), container, fields);
        this.mounts = ContainerMounts.read(
                ParsedYamlDocument.toTree(yaml.root()).path("spec"), ParsedYamlDocument.toTree(container));
        List<Argument> words = EtcdContainer.readArguments(container);
        List<String> expanded = words.stream()
                .map(word -> EtcdContainer.expandVariables(word.text(), variables.values()))
                .toList();
        // If the container has no command, the image's entrypoint provides the binary.
        boolean usesImageEntrypoint = expanded.isEmpty() || EtcdArguments.looksLikeFlag(expanded.getFirst());
        this.launch = usesImageEntrypoint
                ? new EtcdCommand(-1, variables.values())
                : ServiceStartCommand.of(expanded, buildEnvironmentWithPlaceholders(variables));
        int binaryIndex = switch (launch) {
            case EtcdCommand etcd -> etcd.binaryIndex();
            // Assume that the binary is the first argument, because this class also reads the manifests of control
            // plane components other than etcd.
            case UnsupportedShellScript _, SupportedShellCommand _, ServiceStartCommand.UnrecognizedCommand _ -> 0;
        };
        this.arguments = words.subList(binaryIndex + 1, words.size());
        this.commandLine = EtcdArguments.parse(expanded.subList(binaryIndex + 1, expanded.size()));
        if (launch instanceof UnsupportedShellScript || launch instanceof SupportedShellCommand) {
            throw createError(
                    words.getFirst().list(), "etcd is started by a shell script, so its flags cannot be determined");
        }
    }

    /** Returns the container's environment, with a placeholder for each variable whose value cannot be resolved. */
    private static Map<String, String> buildEnvironmentWithPlaceholders(EtcdContainer.EnvironmentVariables variables) {
        Map<String, String> all = new LinkedHashMap<>(variables.values());
        variables.unresolved().keySet().forEach(name -> all.put(name, "$(" + name + ")"));
        return all;
    }

    /** A command-line argument and its position in the YAML list that contains it. */
    record Argument(SequenceNode list, int index, String text) {}

    /** Parses a manifest, which must be a single pod with a container that runs etcd directly. */
    public static StaticPodManifest parse(String yaml) throws MemberConfigException {
        return parse(yaml, DownwardApiFields.UNKNOWN);
    }

    /** Parses a static pod manifest, and resolves its {@code fieldRef} variables for a given Kubernetes node. */
    public static StaticPodManifest parse(String yaml, DownwardApiFields fields) throws MemberConfigException {
        return new StaticPodManifest(ParsedYamlDocument.parse(yaml), fields);
    }

    private StaticPodManifest withYamlDocument(ParsedYamlDocument changed) throws MemberConfigException {
        return new StaticPodManifest(changed, fields);
    }

    public String text() {
        return yaml.text();
    }

    /** Returns the image name, or an empty string if the container has no image. */
    public String image() throws MemberConfigException {
        return getText(container, "image");
    }

    /**
     * Returns the etcd flags from {@code command} and {@code args}, without leading dashes. References to environment
     * variables are expanded.
     */
    public Map<String, String> flags() {
        return commandLine.values();
    }

    public Optional<String> flag(String name) {
        return Optional.ofNullable(flags().get(name));
    }

    /** Returns the value of a flag, or else the value of the equivalent environment variable. */
    Optional<String> findSetting(String name) {
        return flag(name).or(() -> Optional.ofNullable(environment().get(EtcdFlags.toVariableName(name))));
    }

    /** Returns the container's environment variables that have a literal or resolvable value, in declaration order. */
    public Map<String, String> environment() {
        return variables.values();
    }

    /** Returns the source of each environment variable whose value cannot be resolved, by variable name. */
    Map<String, String> unresolvedVariables() {
        return variables.unresolved();
    }

    ServiceStartCommand startCommand() {
        return launch;
    }

    EtcdArguments commandLine() {
        return commandLine;
    }

    /** Returns the host path of each hostPath volume, by volume name. */
    public Map<String, String> hostPaths() {
        var paths = new HashMap<String, String>();
        mounts.hostVolumes().forEach((name, volume) -> paths.put(name, volume.path()));
        return paths;
    }

    /** Maps a container path to its host path. Returns empty if the path is not in a hostPath volume. */
    public Optional<String> toHostPath(String containerPath) {
        return mounts.toHostPath(containerPath);
    }

    /**
     * Returns a copy of the manifest with an etcd flag set. An existing flag, or else its equivalent environment
     * variable, is updated in place. If neither exists, the flag is appended.
     *
     * @param name the flag name without leading dashes
     */
    public StaticPodManifest withFlag(String name, String value) throws MemberConfigException {
        Optional<EtcdArguments.FlagOccurrence> use =
                commandLine.findLastOccurrence(EtcdArguments.requireValidFlagName(name));
        String variable = EtcdFlags.toVariableName(name);
        if (use.isEmpty()) {
            rejectUnresolvedVariable(variable);
        }
        if (use.isEmpty() && variables.values().containsKey(variable)) {
            // etcd fails to start if both a flag and its variable are set: "shadowed by corresponding command-line
            // flag".
            if (value.isEmpty()) {
                throw new MemberConfigException("cannot set " + variable
                        + " to an empty value, because etcd treats an empty variable as unset");
            }
            return withVariable(variable, value);
        }
        String escaped = EtcdContainer.escapeVariables(value);
        String joined = "--" + name + "=" + escaped;
        YamlEditor editor = new YamlEditor(yaml);
        ParsedYamlDocument changed;
        if (use.isEmpty()) {
            changed = editor.append(findFlagList(), joined);
        } else {
            changed = switch (use.get().style()) {
                case JOINED -> {
                    Argument argument = arguments.get(use.get().index());
                    String start = argument.text().substring(0, argument.text().indexOf('=') + 1);
                    yield editor.replace(getYamlNode(argument), start + escaped);
                }
                case SEPARATE -> {
                    Argument argument = arguments.get(use.get().index() + 1);
                    if (EtcdArguments.looksLikeFlag(value)) {
                        // Locate the flag by its index instead of parsing the arguments again. The flag's value was
                        // just removed, so the parser would mistake the next argument for the value.
                        StaticPodManifest without = withYamlDocument(editor.remove(argument.list(), argument.index()));
                        yield new YamlEditor(without.yaml)
                                .replace(
                                        getYamlNode(
                                                without.arguments.get(use.get().index())),
                                        joined);
                    }
                    yield editor.replace(getYamlNode(argument), escaped);
                }
                case BARE -> editor.replace(getYamlNode(arguments.get(use.get().index())), joined);
            };
        }
        return withYamlDocument(changed).verifySetting(name, value);
    }

    private void rejectUnresolvedVariable(String variable) throws MemberConfigException {
        if (variables.unresolved().containsKey(variable)) {
            throw new MemberConfigException("cannot change " + variable + ", because its value comes from "
                    + variables.unresolved().get(variable));
        }
    }

    private StaticPodManifest withVariable(String variable, String value) throws MemberConfigException {
        if (value.equals(variables.values().get(variable))) {
            return this;
        }
        StaticPodManifest changed = withYamlDocument(new YamlEditor(yaml)
                .replace(EtcdContainer.findValueNode(container, variable), EtcdContainer.escapeVariables(value)));
        if (!value.equals(changed.environment().get(variable))
                || !(changed.launch instanceof EtcdCommand(int _, Map<String, String> etcdEnvironment))
                || !value.equals(etcdEnvironment.get(variable))) {
            throw new MemberConfigException("after the edit, " + variable + " would not have the requested value");
        }
        return changed;
    }

    /** Returns a copy of the manifest with a flag removed and the equivalent environment variable cleared. */
    public StaticPodManifest withoutFlag(String name) throws MemberConfigException {
        Optional<EtcdArguments.FlagOccurrence> use =
                commandLine.findLastOccurrence(EtcdArguments.requireValidFlagName(name));
        if (use.isEmpty()) {
            String variable = EtcdFlags.toVariableName(name);
            rejectUnresolvedVariable(variable);
            return variables.values().containsKey(variable) ? withVariable(variable, "") : this;
        }
        int index = use.get().index();
        StaticPodManifest without = this;
        if (use.get().style() == EtcdArguments.FlagValueSyntax.SEPARATE) {
            Argument value = arguments.get(index + 1);
            without = withYamlDocument(new YamlEditor(yaml).remove(value.list(), value.index()));
        }
        // The flag's index is still valid, because the removed value came after the flag in the argument list.
        Argument flag = without.arguments.get(index);
        return withYamlDocument(new YamlEditor(without.yaml).remove(flag.list(), flag.index()))
                .withoutFlag(name);
    }

    public StaticPodManifest withImage(String image) throws MemberConfigException {
        var present = find(container, "image")
                .orElseThrow(() -> new MemberConfigException("the static pod manifest does not specify an image"));
        return withYamlDocument(new YamlEditor(yaml).replace(present, image));
    }

    public StaticPodManifest withHostPath(String volumeName, String path) throws MemberConfigException {
        return withYamlDocument(
                new YamlEditor(yaml).replace(EtcdContainer.findHostPathNode(yaml.root(), volumeName), path));
    }

    /** Returns the hostPath volume with the given name, if the container mounts it. */
    public Optional<HostMount> findHostMount(String name) {
        return Optional.ofNullable(mounts.hostVolumes().get(name))
                .flatMap(volume -> mounts.mounts().stream()
                        .filter(mount -> mount.volume().equals(name))
                        .findFirst()
                        .map(mount -> new HostMount(
                                name,
                                ContainerMounts.normalize(volume.path()),
                                mount.mountPath(),
                                mount.readOnly(),
                                volume.type())));
    }

    /**
     * Adds a hostPath volume to the pod and mounts it in the container, unless the same mount already exists.
     *
     * @throws MemberConfigException if a different volume has the same name or the same mount path
     */
    public StaticPodManifest withHostMount(HostMount mount) throws MemberConfigException {
        if (findHostMount(mount.name()).equals(Optional.of(mount))) {
            return this;
        }
        if (mounts.volumeNames().contains(mount.name())) {
            throw new MemberConfigException("the volume " + mount.name() + " already exists with other settings");
        }
        for (ContainerMounts.Mount other : mounts.mounts()) {
            if (other.mountPath().equals(mount.mountPath())) {
                throw new MemberConfigException(
                        "the volume " + other.volume() + " is already mounted at " + mount.mountPath());
            }
        }
        List<String> mountLines = new ArrayList<>(
                List.of(formatField("mountPath", mount.mountPath()), formatField("name", mount.name())));
        if (mount.readOnly()) {
            mountLines.add("readOnly: true");
        }
        List<String> volumeLines = new ArrayList<>(List.of("hostPath:", formatField("  path", mount.hostPath())));
        if (!mount.type().isEmpty()) {
            volumeLines.add(formatField("  type", mount.type()));
        }
        volumeLines.add(formatField("name", mount.name()));
        StaticPodManifest mounted = withYamlListItem(container, "volumeMounts", mountLines);
        return mounted.withYamlListItem(find(mounted.yaml.root(), "spec").orElseThrow(), "volumes", volumeLines);
    }

    /** Sets an environment variable of the container to a literal value, and adds the variable if it is missing. */
    public StaticPodManifest withEnvironmentVariable(String name, String value) throws MemberConfigException {
        rejectUnresolvedVariable(name);
        if (value.equals(environment().get(name))) {
            return this;
        }
        String escaped = EtcdContainer.escapeVariables(value);
        if (!environment().containsKey(name)) {
            return withYamlListItem(
                    container, "env", List.of(formatField("name", name), formatField("value", escaped)));
        }
        return withYamlDocument(new YamlEditor(yaml).replace(EtcdContainer.findValueNode(container, name), escaped));
    }

    private StaticPodManifest withYamlListItem(Node parent, String key, List<String> lines)
            throws MemberConfigException {
        if (!(parent instanceof MappingNode mapping)) {
            throw createError(parent, "expected a mapping");
        }
        return withYamlDocument(new YamlEditor(yaml).appendItem(mapping, key, lines));
    }

    private static String formatField(String key, String value) throws MemberConfigException {
        EtcdArguments.requireValidFlagValue(value);
        return key + ": " + YamlEditor.formatString(value);
    }

    /**
     * Moves the data directory inside the container by updating both the flag and the volume mount. The host directory
     * is unchanged.
     *
     * @throws MemberConfigException if the edit is not possible, for example because another flag refers to a path in
     *     the same mount
     */
    public StaticPodManifest withDataDir(String path) throws MemberConfigException {
        String before = findSetting("data-dir")
                .orElseThrow(() -> new MemberConfigException("the static pod manifest does not set --data-dir"));
        ContainerMounts.Mount mount = mounts.findMount(before)
                .orElseThrow(() -> new MemberConfigException(
                        "no volume is mounted at --data-dir " + before + " in the etcd container"));
        StaticPodManifest withNewFlag = withFlag("data-dir", path);
        if (mount.contains(path)) {
            return withNewFlag;
        }
        String rest =
                ContainerMounts.normalize(before).substring(mount.mountPath().length());
        if (!path.endsWith(rest) || path.length() == rest.length()) {
            throw new MemberConfigException("cannot move the data directory to " + path
                    + ": the new path must end with " + rest + ", because the data directory is the subdirectory "
                    + rest + " of the volume mounted at " + mount.mountPath());
        }
        for (Map.Entry<String, String> flag : flags().entrySet()) {
            if (!flag.getKey().equals("data-dir") && mount.contains(flag.getValue())) {
                throw new MemberConfigException("cannot move the data directory, because --" + flag.getKey()
                        + " points to " + flag.getValue() + ", which is on the same volume and would be moved too");
            }
        }
        Node entry = getItems(withNewFlag.container, "volumeMounts")
                .get(mounts.mounts().indexOf(mount));
        Node mountPath = find(entry, "mountPath").orElseThrow();
        String mountedAt = path.substring(0, path.length() - rest.length());
        return withYamlDocument(new YamlEditor(withNewFlag.yaml).replace(mountPath, mountedAt))
                .verifySetting("data-dir", path);
    }

    private SequenceNode findFlagList() throws MemberConfigException {
        return commandLine.flags().isEmpty()
                ? EtcdContainer.findLastArgumentList(container)
                : arguments.get(commandLine.flags().getLast().index()).list();
    }

    private static Node getYamlNode(Argument argument) {
        return argument.list().getValue().get(argument.index());
    }

    private StaticPodManifest verifySetting(String name, String value) throws MemberConfigException {
        if (!findSetting(name).equals(Optional.of(value))) {
            throw new MemberConfigException("after the edit, --" + name + " would be "
                    + findSetting(name).orElse("unset") + " instead of the requested value");
        }
        return this;
    }
}
