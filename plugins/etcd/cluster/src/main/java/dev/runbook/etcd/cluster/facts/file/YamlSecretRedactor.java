package dev.runbook.etcd.cluster.facts.file;

import dev.runbook.api.model.SecretMasker;
import dev.runbook.etcd.core.config.KubernetesYaml;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.CommentEvent;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * Masks secrets in a manifest or configuration file and leaves all other bytes unchanged. Secrets are detected by name
 * in mapping keys, in flags, and in entries with {@code name} and {@code value}, which containers use for environment
 * variables and headers.
 */
final class YamlSecretRedactor {
    private static final String OMITTED_PLACEHOLDER = "# omitted: the file is not valid YAML, so it cannot be masked\n";

    private final String text;
    private final Set<Node> visited = new HashSet<>();
    private final Map<ScalarNode, String> replacements = new HashMap<>();

    private YamlSecretRedactor(String text) {
        this.text = text;
    }

    static String maskSecrets(String text) {
        try {
            var redactor = new YamlSecretRedactor(text);
            KubernetesYaml.readDocuments(text).forEachRemaining(redactor::visit);
            var masked = redactor.applyReplacements();
            // Parse the result again to make sure that masking did not produce invalid YAML.
            KubernetesYaml.readDocuments(masked).forEachRemaining(_ -> {});
            return masked;
        } catch (YamlEngineException malformed) {
            return OMITTED_PLACEHOLDER;
        }
    }

    private void visit(Node node) {
        if (!visited.add(node)) {
            return;
        }
        if (node instanceof ScalarNode scalar) {
            maskEmbeddedSecrets(scalar);
        } else if (node instanceof SequenceNode list) {
            list.getValue().forEach(this::visit);
            maskFlagValues(list.getValue());
        } else if (node instanceof MappingNode mapping) {
            visitMapping(mapping);
        }
    }

    private void visitMapping(MappingNode mapping) {
        var scalars = new HashMap<String, ScalarNode>();
        for (var entry : mapping.getValue()) {
            visit(entry.getKeyNode());
            visit(entry.getValueNode());
            if (entry.getKeyNode() instanceof ScalarNode key && entry.getValueNode() instanceof ScalarNode value) {
                scalars.put(key.getValue(), value);
                maskScalarIfSecret(SecretMasker.isSecret(key.getValue(), value.getValue()), value);
            }
        }
        maskNameValueEntry(scalars);
    }

    private void maskEmbeddedSecrets(ScalarNode scalar) {
        var masked = FactsSecretRedactor.maskText(scalar.getValue());
        if (!masked.equals(scalar.getValue())) {
            var quoted = "'" + masked.replace("'", "''") + "'";
            replacements.putIfAbsent(
                    scalar, masked.lines().count() == 1 && !masked.endsWith("\n") ? quoted : SecretMasker.PLAIN_MASK);
        }
    }

    private void maskFlagValues(List<Node> words) {
        for (int index = 1; index < words.size(); index++) {
            if (words.get(index - 1) instanceof ScalarNode flag
                    && words.get(index) instanceof ScalarNode value
                    && flag.getValue().startsWith("-")) {
                var name = flag.getValue().replaceFirst("^-+", "");
                maskScalarIfSecret(
                        !name.contains("=")
                                && !value.getValue().startsWith("-")
                                && SecretMasker.isSecret(name, value.getValue()),
                        value);
            }
        }
    }

    /**
     * Masks the value of an environment variable or HTTP header. ETCD_* variables are masked only if their names
     * suggest a secret.
     */
    private void maskNameValueEntry(Map<String, ScalarNode> scalars) {
        var name = scalars.get("name");
        var value = scalars.get("value");
        if (name != null && value != null) {
            boolean isEtcdVariable = name.getValue().startsWith("ETCD_");
            maskScalarIfSecret(!isEtcdVariable || SecretMasker.isSecret(name.getValue(), value.getValue()), value);
        }
    }

    private void maskScalarIfSecret(boolean isSecret, ScalarNode scalar) {
        if (isSecret) {
            replacements.put(scalar, SecretMasker.PLAIN_MASK);
        }
    }

    private String applyReplacements() {
        var splices = new TreeMap<Integer, Map.Entry<Integer, String>>();
        replacements.forEach((scalar, replacement) -> {
            var anchor =
                    scalar.getAnchor().map(name -> "&" + name.getValue() + " ").orElse("");
            var end = toStringIndex(scalar.getEndMark().orElseThrow().getIndex());
            boolean block = end > 0 && text.charAt(end - 1) == '\n';
            splices.put(
                    toStringIndex(scalar.getStartMark().orElseThrow().getIndex()),
                    Map.entry(end, anchor + replacement + (block ? "\n" : "")));
        });
        for (var event : new Parse(KubernetesYaml.createSettings(text, true)).parseString(text)) {
            if (event instanceof CommentEvent comment
                    && !FactsSecretRedactor.maskComment(comment.getValue()).equals(comment.getValue())) {
                splices.put(
                        toStringIndex(comment.getStartMark().orElseThrow().getIndex()),
                        Map.entry(
                                toStringIndex(comment.getEndMark().orElseThrow().getIndex()),
                                "#" + FactsSecretRedactor.maskComment(comment.getValue())));
            }
        }
        List<String> parts = new ArrayList<>();
        int from = 0;
        for (var splice : splices.entrySet()) {
            parts.add(text.substring(from, splice.getKey()));
            parts.add(splice.getValue().getValue());
            from = splice.getValue().getKey();
        }
        parts.add(text.substring(from));
        return String.join("", parts);
    }

    /** Converts the parser's code point offset to a UTF-16 string index. */
    private int toStringIndex(int characters) {
        return text.offsetByCodePoints(0, characters);
    }
}
