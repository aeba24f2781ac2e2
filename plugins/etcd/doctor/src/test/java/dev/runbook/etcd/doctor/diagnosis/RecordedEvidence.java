package dev.runbook.etcd.doctor.diagnosis;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.SuggestedCommand.Invocation;
import dev.runbook.engine.formats.json.JsonRecordMapper;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.etcd.cluster.facts.file.FactsFile;
import dev.runbook.etcd.doctor.evidence.Evidence;
import dev.runbook.etcd.doctor.evidence.ServiceObservation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;
import tools.jackson.dataformat.yaml.YAMLWriteFeature;

/**
 * The evidence that was gathered from a real cluster. Its file contains only the differences from {@link #BASELINE} in
 * the same directory, as a JSON merge patch (RFC 7386) in YAML. A list that keeps its length is patched by index.
 *
 * @param earlier the evidence from before the pause, if the diagnosis needed a confirmation
 */
public record RecordedEvidence(Evidence evidence, Optional<Evidence> earlier) {
    /** The complete evidence of a healthy cluster. Every other record in the directory depends on this file. */
    public static final String BASELINE = "healthy.yaml";

    private static final Pattern ETCD_MESSAGE = Pattern.compile("\\{\"level\":\"(\\w+)\".*?\"caller\":\"([^\"]+)");

    private static final JsonMapper JSON = JsonRecordMapper.createStrictMapper()
            .rebuild()
            .addMixIn(ProbeResult.class, WithClassName.class)
            .addMixIn(ServiceObservation.class, WithClassName.class)
            .build();

    private static final YAMLMapper YAML = YAMLMapper.builder()
            .disable(YAMLWriteFeature.WRITE_DOC_START_MARKER, YAMLWriteFeature.SPLIT_LINES)
            .build();

    /** A Jackson mix-in for the sealed types that the product never stores. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "type")
    private interface WithClassName {}

    /** Diagnoses the evidence for a user who has run {@code runbook doctor -i hosts.yml}. */
    public Diagnosis diagnose() {
        var connections = new HashMap<String, HostConnectionConfig>();
        for (var host : evidence.addresses().keySet()) {
            connections.put(host, new HostConnectionConfig.SimulatedConnection());
        }
        var invocation = new Invocation(List.of(), List.of("hosts.yml"), List.of());
        var commands = new ShellCommandBuilder(invocation, Map.of(), false, connections, List.of());
        return Diagnoser.diagnose(evidence, earlier, commands, Duration.ofDays(30));
    }

    public static RecordedEvidence read(Path file) throws IOException {
        var stored = readTree(file);
        var tree = applyPatch(readBaseline(file), stored.required("evidence"));
        Optional<Evidence> earlier = Optional.empty();
        if (stored.has("earlier")) {
            earlier = Optional.of(JSON.treeToValue(applyPatch(tree, stored.required("earlier")), Evidence.class));
        }
        return new RecordedEvidence(JSON.treeToValue(tree, Evidence.class), earlier);
    }

    /**
     * Writes the record with its secrets masked.
     *
     * @param normalizer replaces the addresses and paths that differ between test clusters, in a JSON text
     */
    public void write(Path file, UnaryOperator<String> normalizer) throws IOException {
        var tree = toTree(evidence, normalizer);
        var stored = JSON.createObjectNode();
        stored.set("evidence", createPatch(readBaseline(file), tree));
        if (earlier.isPresent()) {
            stored.set("earlier", createPatch(tree, toTree(earlier.get(), normalizer)));
        }
        Files.writeString(file, YAML.writeValueAsString(stored));
    }

    private static JsonNode toTree(Evidence evidence, UnaryOperator<String> normalizer) {
        // Masking drops the list of certificates, which has no secrets.
        var facts = FactsFile.maskSecrets(evidence.facts())
                .withOnDemandFacts(evidence.facts().forSteps());
        ObjectNode tree = JSON.valueToTree(evidence);
        tree.set("facts", JSON.valueToTree(facts));
        for (var lines : tree.required("hosts").findValues("lines")) {
            shortenLog((ArrayNode) lines);
        }
        return JSON.readTree(normalizer.apply(tree.toString()));
    }

    /** Removes etcd's messages at the level info, and all but the last of the messages from one line of its code. */
    private static void shortenLog(ArrayNode lines) {
        var callers = new HashSet<String>();
        for (int index = lines.size() - 1; index >= 0; index--) {
            var message = ETCD_MESSAGE.matcher(lines.get(index).asString());
            if (message.lookingAt() && (message.group(1).equals("info") || !callers.add(message.group(2)))) {
                lines.remove(index);
            }
        }
    }

    private static JsonNode readBaseline(Path file) throws IOException {
        return file.endsWith(BASELINE)
                ? JSON.createObjectNode()
                : readTree(file.resolveSibling(BASELINE)).required("evidence");
    }

    private static JsonNode readTree(Path file) throws IOException {
        return YAML.readTree(Files.readString(file));
    }

    private static JsonNode createPatch(JsonNode from, JsonNode to) {
        var patch = JSON.createObjectNode();
        if (from.isArray() && to.isArray() && from.size() == to.size()) {
            for (int index = 0; index < to.size(); index++) {
                if (!to.get(index).equals(from.get(index))) {
                    patch.set(Integer.toString(index), createPatch(from.get(index), to.get(index)));
                }
            }
            return patch;
        }
        if (!from.isObject() || !to.isObject()) {
            return to;
        }
        for (var name : to.propertyNames()) {
            if (!to.path(name).equals(from.path(name))) {
                patch.set(name, createPatch(from.path(name), to.path(name)));
            }
        }
        for (var name : from.propertyNames()) {
            if (!to.has(name)) {
                patch.putNull(name);
            }
        }
        return patch;
    }

    private static JsonNode applyPatch(JsonNode target, JsonNode patch) {
        if (target instanceof ArrayNode array && patch.isObject()) {
            var result = array.deepCopy();
            for (var name : patch.propertyNames()) {
                int index = Integer.parseInt(name);
                result.set(index, applyPatch(array.get(index), patch.path(name)));
            }
            return result;
        }
        if (!(target instanceof ObjectNode object) || !patch.isObject()) {
            return patch;
        }
        var result = object.deepCopy();
        for (var name : patch.propertyNames()) {
            if (patch.path(name).isNull()) {
                result.remove(name);
            } else {
                result.set(name, applyPatch(object.path(name), patch.path(name)));
            }
        }
        return result;
    }
}
