package dev.runbook.etcd.cluster.kubeadm;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.API_SERVER;
import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.ETCD;

import dev.runbook.etcd.core.config.HostMount;
import dev.runbook.etcd.core.config.KubernetesYaml;
import dev.runbook.etcd.core.config.MemberConfigException;
import dev.runbook.etcd.core.config.startup.EtcdFlagChanges;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.StreamDataWriter;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Edits kubeadm's ClusterConfiguration, versions v1beta2 to v1beta4. Unchanged fields keep their order, quoting and
 * comments.
 *
 * @see <a href="https://kubernetes.io/docs/reference/config-api/kubeadm-config.v1beta4/">kubeadm configuration</a>
 */
final class ClusterConfigurationEditor {
    private static final String EXTRA_ARGS = "extraArgs";
    private static final Map<String, List<String>> SECTIONS = Map.ofEntries(
            Map.entry(ETCD, List.of(ETCD, "local")),
            Map.entry(API_SERVER, List.of("apiServer")),
            Map.entry("kube-controller-manager", List.of("controllerManager")),
            Map.entry("kube-scheduler", List.of("scheduler")));

    /** The API versions in which extraArgs is a map. Since v1beta4, extraArgs is a list of name and value pairs. */
    private static final Set<String> MAP_VERSIONS = Set.of("kubeadm.k8s.io/v1beta2", "kubeadm.k8s.io/v1beta3");

    private static final String LIST_VERSION = "kubeadm.k8s.io/v1beta4";

    /** kubeadm builds the image name as REPOSITORY/etcd:TAG. The tag may end with a digest. */
    private static final Pattern ETCD_IMAGE = Pattern.compile("(.+)/etcd:([^/]+)");

    private final MappingNode root;
    private final boolean hasArgumentMaps;
    private boolean changed;

    private ClusterConfigurationEditor(MappingNode root, boolean hasArgumentMaps) {
        this.root = root;
        this.hasArgumentMaps = hasArgumentMaps;
    }

    /** Parses kubeadm's ClusterConfiguration. Fails if the text is invalid or its API version is unsupported. */
    static ClusterConfigurationEditor parse(String text) throws MemberConfigException {
        Optional<Node> document;
        try {
            document = new Compose(KubernetesYaml.createSettings(text, true)).composeString(text);
        } catch (YamlEngineException e) {
            // Omit the YAML parser's error message, because it quotes the input, which may contain secrets.
            throw new MemberConfigException("the ClusterConfiguration is not valid YAML");
        }
        var version = document.flatMap(node -> toText(node, "apiVersion")).orElse("");
        if (document.orElse(null) instanceof MappingNode root
                && (MAP_VERSIONS.contains(version) || version.equals(LIST_VERSION))) {
            return new ClusterConfigurationEditor(root, MAP_VERSIONS.contains(version));
        }
        throw new MemberConfigException("the ClusterConfiguration has an unsupported apiVersion \"" + version + "\"");
    }

    boolean isChanged() {
        return changed;
    }

    Optional<EtcdImagePin> findEtcdImagePin() {
        return findComponentField(ETCD, "imageTag")
                .map(ClusterConfigurationEditor::toText)
                .filter(tag -> !tag.isEmpty())
                .map(this::createPin);
    }

    /** Returns whether kubeadm writes the manifests of etcd. */
    boolean managesEtcd() {
        return findYamlNode(root, ETCD, "external").isEmpty();
    }

    EtcdImagePin createPin(String tag) {
        var version = toText(root, "kubernetesVersion").flatMap(EtcdVersion::find);
        return new EtcdImagePin(
                tag, version.map(found -> OptionalInt.of(found.minor())).orElse(OptionalInt.empty()));
    }

    String toText() {
        class YamlOutputWriter extends StringWriter implements StreamDataWriter {}
        var output = new YamlOutputWriter();
        new Dump(DumpSettings.builder()
                        .setDumpComments(true)
                        .setSplitLines(false)
                        .build())
                .dumpNode(root, output);
        return output.toString();
    }

    /** Writes a setting to kubeadm's ClusterConfiguration. Returns false if there is no field for the setting. */
    boolean recordSetting(KubeadmSetting setting) {
        boolean external = !managesEtcd();
        return switch (setting) {
            case KubeadmSetting.ComponentFlag(var component, var name, var value) -> {
                if (external && name.equals("etcd-servers") && value.isPresent()) {
                    setExternalEtcdEndpoints(value.get());
                } else if (!(external && component.equals(ETCD))) {
                    setArgument(component, name, value);
                }
                yield true;
            }
            case KubeadmSetting.EtcdImage(var image) -> external || setEtcdImage(image);
            case KubeadmSetting.EtcdDataDirectory(var path) -> {
                if (!external) {
                    setStringField(getOrCreateSection(ETCD), "dataDir", path);
                }
                yield true;
            }
            case KubeadmSetting.HostPathVolume(var component, var volume, var path) -> {
                var entry = findEntriesByName(findComponentField(component, "extraVolumes"), volume).stream()
                        .findFirst();
                entry.ifPresent(found -> setStringField(found, "hostPath", path));
                yield entry.isPresent() || (external && component.equals(ETCD));
            }
            // kubeadm's ClusterConfiguration has no extraVolumes field for etcd.
            case KubeadmSetting.AddedVolume(var component, var mount) -> {
                if (!component.equals(ETCD)) {
                    setVolume(component, mount);
                }
                yield external || !component.equals(ETCD);
            }
            case KubeadmSetting.ComponentEnvironmentVariable(var component, var name, var value) -> {
                boolean isUnmanaged = external && component.equals(ETCD);
                // kubeadm supports extraEnvs only since configuration version v1beta4.
                if (!isUnmanaged && !hasArgumentMaps) {
                    setStringField(getOrCreateEntry(component, "extraEnvs", name), "value", value);
                }
                yield isUnmanaged || !hasArgumentMaps;
            }
            case KubeadmSetting.ApiServerSans(var names) -> {
                var sans = getOrCreateSequence(getOrCreateSection(API_SERVER), "certSANs");
                var present = readScalarValues(sans);
                names.stream()
                        .filter(name -> !present.contains(name))
                        .forEach(name -> appendToSequence(sans, createQuotedScalar(name)));
                yield true;
            }
        };
    }

    private void setVolume(String component, HostMount mount) {
        var entry = getOrCreateEntry(component, "extraVolumes", mount.name());
        setStringField(entry, "hostPath", mount.hostPath());
        setStringField(entry, "mountPath", mount.mountPath());
        if (!mount.type().isEmpty()) {
            setStringField(entry, "pathType", mount.type());
        }
        var readOnly = Boolean.toString(mount.readOnly());
        if (!toText(entry, "readOnly").orElse("false").equals(readOnly)) {
            putMappingEntry(entry, "readOnly", new ScalarNode(Tag.BOOL, readOnly, ScalarStyle.PLAIN));
            changed = true;
        }
    }

    /**
     * Returns the last entry with the given name in a component's list, such as extraVolumes. Creates the entry if it
     * is missing.
     */
    private MappingNode getOrCreateEntry(String component, String listKey, String name) {
        var list = getOrCreateSequence(getOrCreateSection(component), listKey);
        var entries = findEntriesByName(Optional.of(list), name);
        if (!entries.isEmpty()) {
            return entries.getLast();
        }
        var entry = createEmptyMapping();
        putMappingEntry(entry, "name", createQuotedScalar(name));
        appendToSequence(list, entry);
        return entry;
    }

    private void setExternalEtcdEndpoints(String servers) {
        var urls = List.of(servers.split(",", -1));
        var endpoints =
                getOrCreateSequence(getOrCreateMapping(getOrCreateMapping(root, ETCD), "external"), "endpoints");
        if (!readScalarValues(endpoints).equals(urls)) {
            if (findYamlNode(root, ETCD, "external", "httpEndpoints").orElse(null) instanceof SequenceNode http) {
                var updated = updateHttpEndpoints(readScalarValues(http), readScalarValues(endpoints), urls);
                http.getValue().clear();
                updated.forEach(url -> appendToSequence(http, createQuotedScalar(url)));
            }
            endpoints.getValue().clear();
            urls.forEach(url -> appendToSequence(endpoints, createQuotedScalar(url)));
        }
        // An etcd-servers entry in the API server's extraArgs takes precedence over etcd.external.endpoints.
        if (readArguments(API_SERVER).containsKey("etcd-servers")) {
            setArgument(API_SERVER, "etcd-servers", Optional.of(servers));
        }
    }

    /**
     * Returns httpEndpoints (kubeadm 1.35, kubernetes#134890) after a change of members. A new member gets the scheme
     * and the port of the other members. An entry that names no member, such as a load balancer, is kept.
     */
    private static List<String> updateHttpEndpoints(List<String> http, List<String> before, List<String> after) {
        if (http.equals(before)) {
            return after;
        }
        var oldHosts =
                before.stream().map(ClusterConfigurationEditor::extractHost).toList();
        var newHosts =
                after.stream().map(ClusterConfigurationEditor::extractHost).toList();
        var kept = http.stream()
                .filter(url -> newHosts.contains(extractHost(url)) || !oldHosts.contains(extractHost(url)));
        var added = http.stream()
                .filter(url -> oldHosts.contains(extractHost(url)))
                .limit(1)
                .flatMap(model -> newHosts.stream()
                        .filter(host -> !oldHosts.contains(host))
                        .map(host -> model.replace("//" + extractHost(model), "//" + host)));
        return Stream.concat(kept, added).distinct().toList();
    }

    private static String extractHost(String url) {
        return url.replaceFirst("^\\w+://", "").replaceFirst("(:\\d+)?/?$", "");
    }

    private boolean setEtcdImage(String image) {
        var parts = ETCD_IMAGE.matcher(image);
        if (!parts.matches()) {
            return false;
        }
        var local = getOrCreateSection(ETCD);
        var repository = toText(local, "imageRepository").or(() -> toText(root, "imageRepository"));
        boolean isSameRepository = repository.equals(Optional.of(parts.group(1)));
        var pin = createPin(parts.group(2));
        if (pin.failsWithin(0)) {
            // Without a pin, kubeadm writes an image that suits its flags, and never downgrades a member.
            changed |= local.getValue()
                    .removeIf(entry -> toText(entry.getKeyNode()).equals("imageTag"));
        } else if (findEtcdImagePin().isPresent()
                || !isSameRepository
                || !pin.isCoveredByDefaultImage()
                || pin.tag().contains("@")) {
            // An existing pin, another repository or a digest shows that kubeadm's own image may not be available.
            if (!isSameRepository) {
                setStringField(local, "imageRepository", parts.group(1));
            }
            setStringField(local, "imageTag", pin.tag());
        }
        // The arguments must suit the image that kubeadm writes.
        EtcdVersion.fromImage(image)
                .filter(_ -> findEtcdImagePin().isPresent() || pin.hasMinorVersionOfDefaultImage())
                .ifPresent(release -> {
                    var renamed = EtcdFlagChanges.forTargetVersion(readArguments(ETCD), release);
                    renamed.removed().forEach(name -> setArgument(ETCD, name, Optional.empty()));
                    renamed.set().forEach((name, value) -> setArgument(ETCD, name, Optional.of(value)));
                });
        return true;
    }

    private Map<String, String> readArguments(String component) {
        var arguments = new LinkedHashMap<String, String>();
        var node = findComponentField(component, EXTRA_ARGS).orElse(null);
        if (node instanceof MappingNode map) {
            map.getValue().forEach(entry -> arguments.put(toText(entry.getKeyNode()), toText(entry.getValueNode())));
        } else if (node instanceof SequenceNode list) {
            list.getValue()
                    .forEach(entry -> arguments.put(
                            toText(entry, "name").orElse(""),
                            toText(entry, "value").orElse("")));
        }
        return arguments;
    }

    private void setArgument(String component, String name, Optional<String> value) {
        if (Optional.ofNullable(readArguments(component).get(name)).equals(value)) {
            return;
        }
        changed = true;
        if (hasArgumentMaps) {
            var map = getOrCreateMapping(getOrCreateSection(component), EXTRA_ARGS);
            value.ifPresentOrElse(
                    text -> setStringField(map, name, text),
                    () -> map.getValue()
                            .removeIf(entry -> toText(entry.getKeyNode()).equals(name)));
            return;
        }
        if (value.isEmpty()) {
            var list = getOrCreateSequence(getOrCreateSection(component), EXTRA_ARGS);
            list.getValue().removeAll(findEntriesByName(Optional.of(list), name));
        } else {
            // A name may occur more than once in extraArgs. As on a command line, the last value wins.
            setStringField(getOrCreateEntry(component, EXTRA_ARGS, name), "value", value.get());
        }
    }

    private Optional<Node> findComponentField(String component, String key) {
        return findYamlNode(root, getSectionPath(component).toArray(String[]::new))
                .flatMap(section -> findYamlNode(section, key));
    }

    private MappingNode getOrCreateSection(String component) {
        var section = root;
        for (var key : getSectionPath(component)) {
            section = getOrCreateMapping(section, key);
        }
        return section;
    }

    private static List<String> getSectionPath(String component) {
        return Optional.ofNullable(SECTIONS.get(component)).orElseThrow();
    }

    private void setStringField(MappingNode map, String key, String value) {
        if (!toText(map, key).equals(Optional.of(value))) {
            putMappingEntry(map, key, createQuotedScalar(value));
            changed = true;
        }
    }

    private void appendToSequence(SequenceNode list, Node item) {
        list.setFlowStyle(FlowStyle.BLOCK);
        list.getValue().add(item);
        changed = true;
    }

    private static MappingNode getOrCreateMapping(MappingNode parent, String key) {
        if (findYamlNode(parent, key).orElse(null) instanceof MappingNode found) {
            return found;
        }
        var created = createEmptyMapping();
        putMappingEntry(parent, key, created);
        return created;
    }

    private static SequenceNode getOrCreateSequence(MappingNode parent, String key) {
        if (findYamlNode(parent, key).orElse(null) instanceof SequenceNode found) {
            return found;
        }
        var created = new SequenceNode(Tag.SEQ, new ArrayList<>(), FlowStyle.BLOCK);
        putMappingEntry(parent, key, created);
        return created;
    }

    private static MappingNode createEmptyMapping() {
        return new MappingNode(Tag.MAP, new ArrayList<>(), FlowStyle.BLOCK);
    }

    private static void putMappingEntry(MappingNode map, String key, Node value) {
        var entries = map.getValue();
        for (int index = 0; index < entries.size(); index++) {
            if (toText(entries.get(index).getKeyNode()).equals(key)) {
                entries.set(index, new NodeTuple(entries.get(index).getKeyNode(), value));
                return;
            }
        }
        map.setFlowStyle(FlowStyle.BLOCK);
        entries.add(new NodeTuple(new ScalarNode(Tag.STR, key, ScalarStyle.PLAIN), value));
    }

    /**
     * Creates a quoted YAML string. Quotes are needed because kubeadm reads YAML 1.1, where an unquoted {@code on} or
     * {@code 0755} is not a string.
     */
    private static ScalarNode createQuotedScalar(String value) {
        return new ScalarNode(Tag.STR, value, ScalarStyle.DOUBLE_QUOTED);
    }

    private static Optional<Node> findYamlNode(Node start, String... keys) {
        var node = Optional.of(start);
        for (var key : keys) {
            node = node.filter(MappingNode.class::isInstance).stream()
                    .flatMap(map -> ((MappingNode) map).getValue().stream())
                    .filter(entry -> toText(entry.getKeyNode()).equals(key))
                    .map(NodeTuple::getValueNode)
                    .filter(value -> !value.getTag().equals(Tag.NULL))
                    .findFirst();
        }
        return node;
    }

    private static List<MappingNode> findEntriesByName(Optional<Node> list, String name) {
        return list.filter(SequenceNode.class::isInstance).stream()
                .flatMap(found -> ((SequenceNode) found).getValue().stream())
                .filter(entry -> toText(entry, "name").equals(Optional.of(name)))
                .map(MappingNode.class::cast)
                .toList();
    }

    private static List<String> readScalarValues(SequenceNode list) {
        return list.getValue().stream().map(ClusterConfigurationEditor::toText).toList();
    }

    private static Optional<String> toText(Node map, String key) {
        return findYamlNode(map, key).map(ClusterConfigurationEditor::toText);
    }

    private static String toText(Node node) {
        return node instanceof ScalarNode scalar ? scalar.getValue() : "";
    }
}
