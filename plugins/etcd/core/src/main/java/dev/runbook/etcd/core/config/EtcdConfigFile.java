package dev.runbook.etcd.core.config;

import static dev.runbook.etcd.core.config.YamlNodes.find;
import static dev.runbook.etcd.core.config.YamlNodes.getItems;
import static dev.runbook.etcd.core.config.YamlNodes.toText;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;

/**
 * The YAML file passed to {@code --config-file}. If such a file is used, etcd ignores flags and environment variables
 * (etcd: server/etcdmain/config.go).
 */
public final class EtcdConfigFile {
    /** The flags that etcd's configuration file nests in its client and peer transport security sections. */
    private static final List<String> SECURITY =
            List.of(("cert-file key-file client-cert-file client-key-file client-cert-auth trusted-ca-file auto-tls"
                            + " crl-file")
                    .split(" ", -1));

    private final ParsedYamlDocument yaml;

    private EtcdConfigFile(ParsedYamlDocument yaml) {
        this.yaml = yaml;
    }

    /** Parses a configuration file, which must be a single YAML document with a top-level mapping. */
    public static EtcdConfigFile parse(String text) throws MemberConfigException {
        ParsedYamlDocument yaml = ParsedYamlDocument.parse(text);
        if (!(yaml.root() instanceof MappingNode)) {
            throw new MemberConfigException("the top level of the configuration file is not a YAML mapping");
        }
        return new EtcdConfigFile(yaml);
    }

    public String text() {
        return yaml.text();
    }

    /**
     * Returns the settings in etcd's configuration file, keyed by the equivalent flag name. For example,
     * {@code cert-file} in {@code peer-transport-security} becomes {@code peer-cert-file}. Lists and other mappings are
     * omitted.
     */
    public Map<String, String> flags() throws MemberConfigException {
        Map<String, String> flags = new LinkedHashMap<>();
        for (NodeTuple entry : ((MappingNode) yaml.root()).getValue()) {
            String key = toText(entry.getKeyNode()).orElse("");
            Optional<String> value = find(yaml.root(), key).flatMap(YamlNodes::toText);
            value.ifPresent(text -> flags.put(key, text));
        }
        for (String side : List.of("", "peer-")) {
            for (String key : SECURITY) {
                find(yaml.root(), getSecuritySectionName(side), key)
                        .flatMap(YamlNodes::toText)
                        .ifPresent(text -> flags.put(side + key, text));
            }
        }
        Optional<Node> discovery = find(yaml.root(), "discovery-config", "client");
        if (discovery.isPresent() && !getItems(discovery.get(), "endpoints").isEmpty()) {
            flags.put("discovery-endpoints", "from discovery-config");
        }
        return Collections.unmodifiableMap(flags);
    }

    /**
     * Returns a copy of the etcd configuration file with one setting changed or added. The setting is identified by its
     * flag name, without leading dashes.
     */
    public EtcdConfigFile withFlag(String flag, String value) throws MemberConfigException {
        String side = flag.startsWith("peer-") ? "peer-" : "";
        String key = EtcdArguments.requireValidFlagName(flag).substring(side.length());
        YamlEditor editor = new YamlEditor(yaml);
        Optional<Node> current = find(yaml.root(), flag);
        if (current.isEmpty() && SECURITY.contains(key)) {
            Node section = find(yaml.root(), getSecuritySectionName(side))
                    .orElseThrow(() -> new MemberConfigException(
                            "the configuration file has no " + getSecuritySectionName(side) + " section"));
            current = find(section, key);
            if (current.isEmpty() && section instanceof MappingNode mapping) {
                return new EtcdConfigFile(editor.append(mapping, key, value));
            }
        }
        return new EtcdConfigFile(
                current.isPresent()
                        ? editor.replace(current.get(), value)
                        : editor.append((MappingNode) yaml.root(), flag, value));
    }

    /** Returns a copy of the etcd configuration file with one setting empty, which etcd treats as unset. */
    public EtcdConfigFile withoutFlag(String flag) throws MemberConfigException {
        return flags().getOrDefault(flag, "").isEmpty()
                        || find(yaml.root(), flag).isEmpty()
                ? this
                : withFlag(flag, "");
    }

    private static String getSecuritySectionName(String side) {
        return side.isEmpty() ? "client-transport-security" : "peer-transport-security";
    }
}
