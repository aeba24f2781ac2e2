package dev.runbook.etcd.core.config;

import static dev.runbook.etcd.core.config.YamlNodes.createError;
import static dev.runbook.etcd.core.config.YamlNodes.find;
import static dev.runbook.etcd.core.config.YamlNodes.getItems;
import static dev.runbook.etcd.core.config.YamlNodes.getText;
import static dev.runbook.etcd.core.config.YamlNodes.toText;

import dev.runbook.etcd.core.config.StaticPodManifest.Argument;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/** Finds the etcd container in a pod manifest, and reads its arguments and environment variables. */
final class EtcdContainer {
    private EtcdContainer() {}

    /**
     * Returns the container named etcd. Falls back to the container whose command is etcd, and then to the only
     * container.
     */
    static Node findInPodManifest(Node root) throws MemberConfigException {
        String kind = getText(root, "kind");
        if (!kind.equals("Pod")) {
            throw new MemberConfigException("the manifest is not a Pod (kind is '" + kind + "')");
        }
        Node spec = find(root, "spec").orElseThrow(() -> new MemberConfigException("the Pod has no spec"));
        List<Node> containers = getItems(spec, "containers");
        for (Node container : containers) {
            if (getText(container, "name").equals("etcd")) {
                return container;
            }
        }
        for (Node container : containers) {
            List<Node> command = getItems(container, "command");
            if (!command.isEmpty() && getBinaryName(command.getFirst()).equals("etcd")) {
                return container;
            }
        }
        if (containers.size() != 1) {
            throw new MemberConfigException("none of the " + containers.size() + " containers in the Pod runs etcd");
        }
        return containers.getFirst();
    }

    /**
     * Returns the container's {@code command} followed by its {@code args}. If {@code command} is present, its first
     * item is the binary.
     */
    static List<Argument> readArguments(Node container) throws MemberConfigException {
        List<Argument> commandLine = new ArrayList<>();
        for (String key : List.of("command", "args")) {
            Optional<Node> list = find(container, key);
            if (list.isPresent()) {
                addArguments(commandLine, list.get());
            }
        }
        return List.copyOf(commandLine);
    }

    private static void addArguments(List<Argument> arguments, Node list) throws MemberConfigException {
        if (!(list instanceof SequenceNode sequence)) {
            throw createError(list, "expected a list of arguments in the container's `command` or `args` field");
        }
        for (int index = 0; index < sequence.getValue().size(); index++) {
            Node item = sequence.getValue().get(index);
            String text = toText(item)
                    .orElseThrow(() ->
                            createError(item, "an item in the container's `command` or `args` list is not a string"));
            arguments.add(new Argument(sequence, index, text));
        }
    }

    /**
     * Returns the YAML list to which a flag is added if the container has no flags yet: {@code args} if present,
     * otherwise {@code command}.
     */
    static SequenceNode findLastArgumentList(Node container) throws MemberConfigException {
        Optional<Node> list = find(container, "args");
        if (list.isEmpty()) {
            list = find(container, "command");
        }
        if (list.isPresent() && list.get() instanceof SequenceNode sequence) {
            return sequence;
        }
        throw createError(container, "the container has neither command nor args in the static pod manifest");
    }

    /**
     * The container's environment variables, in order.
     *
     * @param values the variables whose values are literal or can be resolved
     * @param unresolved the source of each unresolved variable, such as {@code fieldRef status.podIP}
     */
    record EnvironmentVariables(Map<String, String> values, Map<String, String> unresolved) {
        EnvironmentVariables {
            values = Collections.unmodifiableMap(new LinkedHashMap<>(values));
            unresolved = Collections.unmodifiableMap(new LinkedHashMap<>(unresolved));
        }
    }

    static EnvironmentVariables readVariables(Node root, Node container, DownwardApiFields fields)
            throws MemberConfigException {
        Map<String, String> values = new LinkedHashMap<>();
        Map<String, String> unresolved = new LinkedHashMap<>();
        for (Node variable : getItems(container, "env")) {
            String name = getText(variable, "name");
            Optional<String> value = find(variable, "value").flatMap(YamlNodes::toText);
            Optional<Node> from = find(variable, "valueFrom");
            // If an environment variable is defined twice, the last definition wins.
            values.remove(name);
            unresolved.remove(name);
            if (from.isEmpty()) {
                values.put(name, expandVariables(value.orElse(""), values));
                continue;
            }
            Optional<Node> field = find(from.get(), "fieldRef");
            String path = field.isEmpty() ? "" : getText(field.get(), "fieldPath");
            Optional<String> resolved = field.isEmpty() ? Optional.empty() : resolveFieldRef(root, fields, path);
            if (resolved.isPresent()) {
                values.put(name, resolved.get());
            } else {
                unresolved.put(name, field.isEmpty() ? "valueFrom" : "fieldRef " + path);
            }
        }
        return new EnvironmentVariables(values, unresolved);
    }

    private static Optional<String> resolveFieldRef(Node root, DownwardApiFields fields, String path)
            throws MemberConfigException {
        return fields.resolve(
                path,
                getText(root, "spec", "hostNetwork").equals("true"),
                getText(root, "metadata", "name"),
                getText(root, "metadata", "namespace"));
    }

    /** Returns the YAML node that holds the value of an environment variable, so that the value can be replaced. */
    static Node findValueNode(Node container, String variable) throws MemberConfigException {
        Optional<Node> value = Optional.empty();
        for (Node item : getItems(container, "env")) {
            if (getText(item, "name").equals(variable)) {
                value = find(item, "value");
            }
        }
        return value.orElseThrow(
                () -> new MemberConfigException("the environment variable " + variable + " has no literal value"));
    }

    /** Returns the YAML node for the {@code path} of a hostPath volume. */
    static Node findHostPathNode(Node root, String volumeName) throws MemberConfigException {
        for (Node volume : getItems(root, "spec", "volumes")) {
            Optional<Node> hostPath = find(volume, "hostPath");
            if (hostPath.isPresent() && getText(volume, "name").equals(volumeName)) {
                return find(hostPath.get(), "path")
                        .orElseThrow(() -> new MemberConfigException("the volume " + volumeName + " has no path"));
            }
        }
        throw new MemberConfigException("the manifest has no hostPath volume named '" + volumeName + "'");
    }

    private static String getBinaryName(Node argument) {
        String path = toText(argument).orElse("");
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /**
     * Expands {@code $(NAME)} references in a container's command as the kubelet does. {@code $$} is an escaped dollar
     * sign (kubernetes: third_party/forked/golang/expansion/expand.go).
     *
     * <p>Replaces references to known variables and leaves unknown references unchanged.
     */
    static String expandVariables(String text, Map<String, String> environment) {
        StringBuilder expanded = new StringBuilder();
        int at = 0;
        while (at < text.length()) {
            char character = text.charAt(at);
            int close = text.indexOf(')', at);
            if (character == '$' && text.startsWith("$", at + 1)) {
                expanded.append('$');
                at += 2;
            } else if (character == '$' && text.startsWith("(", at + 1) && close > 0) {
                String name = text.substring(at + 2, close);
                expanded.append(environment.getOrDefault(name, text.substring(at, close + 1)));
                at = close + 1;
            } else {
                expanded.append(character);
                at++;
            }
        }
        return expanded.toString();
    }

    /** Escapes a value so that the kubelet's variable expansion yields the original value. */
    static String escapeVariables(String value) {
        return value.contains("$(") || value.contains("$$") ? value.replace("$", "$$") : value;
    }
}
