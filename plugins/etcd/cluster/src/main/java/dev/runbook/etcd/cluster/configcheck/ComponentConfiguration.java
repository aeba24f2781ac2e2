package dev.runbook.etcd.cluster.configcheck;

import dev.runbook.api.model.SensitiveString;
import dev.runbook.etcd.cluster.configcheck.ConfigurationFault.Certainty;
import dev.runbook.etcd.core.config.KubernetesYaml;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import tools.jackson.databind.JsonNode;

/** The settings of one component on one host, and the faults that were found in them. Readers and checks add to it. */
public final class ComponentConfiguration {
    static final String ETCD = "etcd";
    static final String API_SERVER = "kube-apiserver";
    static final String KUBELET = "kubelet";

    private final String component;
    private final HostResources resources;
    private final Map<String, ComponentSetting> settings = new LinkedHashMap<>();
    private final Map<String, Content> contents = new HashMap<>();
    private final Set<ConfigurationFault> faults = new LinkedHashSet<>();

    /** The text that a setting refers to or embeds, and the path on the host of the file that holds the text. */
    record Content(String setting, String file, SensitiveString text) {
        String describe() {
            return file + " (" + setting + ")";
        }
    }

    ComponentConfiguration(String component, HostResources resources) {
        this.component = component;
        this.resources = resources;
    }

    /** Reads a static pod manifest, which need not be valid, and the files that it refers to. */
    public static ComponentConfiguration readManifest(
            String component, String path, String text, HostResources resources) {
        var configuration = new ComponentConfiguration(component, resources);
        // The text is known, but the modification time is not.
        resources.lookUpFile(path);
        configuration
                .parseYaml(ConfigurationFault.MANIFEST, path, text)
                .ifPresent(pod -> new PodSettingsReader(configuration, path, pod).read());
        return configuration;
    }

    /** Reads the files that the flags of a process outside a container refer to. The flag names have no dashes. */
    public static ComponentConfiguration readFlags(
            String component, String source, Map<String, String> flags, HostResources resources) {
        var configuration = new ComponentConfiguration(component, resources);
        new TreeMap<>(flags).forEach((name, value) -> configuration.add("--" + name, value, source));
        new FileReferenceResolver(configuration, Optional.empty()).resolveAll();
        return configuration;
    }

    /**
     * Returns the references that do not resolve, and the settings that disagree.
     *
     * @param neighbors the components on the same host, which this component may connect to
     * @param now the time on the host
     */
    public List<ConfigurationFault> findFaults(List<ComponentConfiguration> neighbors, Instant now) {
        new CertificateReferenceChecks(this, now).checkAll();
        new AddressReferenceChecks(this, neighbors).checkAll();
        return List.copyOf(faults);
    }

    String component() {
        return component;
    }

    HostResources resources() {
        return resources;
    }

    List<ComponentSetting> settings() {
        return List.copyOf(settings.values());
    }

    /** Returns the first of the settings that has a usable value. Only the kubelet can expand {@code $(NAME)}. */
    Optional<ComponentSetting> find(String... names) {
        return Stream.of(names)
                .flatMap(name -> Stream.ofNullable(settings.get(name)))
                .filter(setting -> !setting.isSecret() && !setting.value().contains("$("))
                .findFirst();
    }

    Optional<String> findValue(String... names) {
        return find(names).map(ComponentSetting::value);
    }

    Optional<Content> findContent(String setting) {
        return Optional.ofNullable(contents.get(setting));
    }

    void add(ComponentSetting setting) {
        settings.put(setting.name(), setting);
    }

    void add(String name, String value, String file) {
        add(ComponentSetting.of(name, value, file, ""));
    }

    void addContent(String setting, String file, String text) {
        contents.put(setting, new Content(setting, file, new SensitiveString(text)));
    }

    /** Adds the flags of a command line, and its other words as the setting "command". */
    void addCommandLine(List<String> words, UnaryOperator<String> findFile) {
        var command = new ArrayList<String>();
        var remaining = new ArrayDeque<>(words);
        while (!remaining.isEmpty()) {
            var word = remaining.removeFirst();
            if (word.startsWith("-")) {
                var parts = word.replaceFirst("^--?", "--").split("[=\\s]", 2);
                boolean hasNext = !remaining.isEmpty() && !remaining.getFirst().startsWith("-");
                var value = parts.length == 2 ? parts[1] : hasNext ? remaining.removeFirst() : "true";
                add(parts[0], value, findFile.apply(parts[0]));
            } else {
                command.add(word);
            }
        }
        if (!command.isEmpty()) {
            add("command", String.join(" ", command), findFile.apply(command.getFirst()));
        }
    }

    /** Adds the fields of a document. List items are identified by their names, so that their order does not matter. */
    void addFields(String name, JsonNode node, String file, String parent) {
        if (node.isObject()) {
            node.properties().stream()
                    .filter(field -> !(field.getKey().equals("name") && name.endsWith("]") && node.size() > 1))
                    .forEach(field -> addFields(
                            (name.isEmpty() ? "" : name + ".") + field.getKey(), field.getValue(), file, parent));
        } else if (node.isArray() && node.path(0).isObject()) {
            for (int index = 0; index < node.size(); index++) {
                var item = node.path(index);
                addFields(
                        name + "[" + (item.has("name") ? item.path("name").asString("") : index) + "]",
                        item,
                        file,
                        parent);
            }
        } else if (!node.isMissingNode() && !node.isNull()) {
            var value = node.isArray()
                    ? node.valueStream().map(item -> item.asString("")).collect(Collectors.joining(" "))
                    : node.asString("");
            add(
                    name.matches("(?i).*header.*\\.value|.*URLHeader.*")
                            ? ComponentSetting.ofSecret(name, value, file, parent)
                            : ComponentSetting.of(name, value, file, parent));
        }
    }

    /** Parses a YAML mapping, or records a fault. The parser's message is omitted, because it quotes the file. */
    Optional<JsonNode> parseYaml(String setting, String file, String text) {
        try {
            var document = resources.parseYaml(text);
            if (document.isObject()) {
                return Optional.of(document);
            }
            addFault(
                    setting,
                    file,
                    Certainty.CERTAIN,
                    file + (text.isBlank() ? " is empty" : " does not contain a YAML mapping"),
                    "restore " + file);
        } catch (YamlEngineException e) {
            var line = KubernetesYaml.findLine(e)
                    .map(number -> " near line " + number)
                    .orElse("");
            addFault(
                    setting,
                    file,
                    Certainty.CERTAIN,
                    file + " is not valid YAML" + line,
                    "correct the syntax of " + file);
        }
        return Optional.empty();
    }

    void addFault(String setting, String file, Certainty certainty, String description, String remedy) {
        faults.add(new ConfigurationFault(component, setting, file, certainty, description, remedy));
    }

    /** Records a fault whose description has the form "NAME is VALUE, but OBJECTION". */
    void reject(ComponentSetting setting, Certainty certainty, String objection, String remedy) {
        addFault(setting.name(), setting.file(), certainty, describe(setting, objection), remedy);
    }

    /** Records that a setting leads to a path on the host at which there is no file. */
    void rejectPath(ComponentSetting setting, Certainty certainty, String objection, String path) {
        var remedy = "correct the path" + (path.equals(setting.value()) ? "" : " or the volume")
                + ", or put the right file at " + path;
        faults.add(new ConfigurationFault(
                component,
                setting.name(),
                setting.file(),
                certainty,
                describe(setting, objection),
                remedy,
                Optional.of(path)));
    }

    private static String describe(ComponentSetting setting, String objection) {
        return setting.name() + " is " + setting.formatValue() + ", but " + objection;
    }
}
