package dev.runbook.controlplane.staticpod;

import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Parses YAML and JSON files in the static pod directory in the same way as the kubelet. */
public final class StaticPodYamlParser {
    private static final int MAX_MANIFEST_LENGTH = 256 * 1024;

    /**
     * A YAML mapper that reads only the first document of a file and accepts a trailing {@code ---}, as the kubelet
     * does. The parser's buffer is large enough for a whole file, because snakeyaml-engine 3.0.1 fails if the buffer
     * ends in the middle of a surrogate pair.
     */
    public static final YAMLMapper MAPPER = YAMLMapper.builder(YAMLFactory.builder()
                    .loadSettings(LoadSettings.builder()
                            .setBufferSize(MAX_MANIFEST_LENGTH + 1)
                            .build())
                    .build())
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private StaticPodYamlParser() {}

    static String getStringOrEmpty(JsonNode node) {
        return node.asString("");
    }

    /** Returns the pod spec in a manifest, or Jackson's MissingNode if the manifest is not valid YAML. */
    static JsonNode parseSpec(String manifest) {
        try {
            return MAPPER.readTree(manifest).path("spec");
        } catch (JacksonException notYaml) {
            return MAPPER.missingNode();
        }
    }
}
