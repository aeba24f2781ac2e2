package dev.runbook.etcd.cluster.containers;

import dev.runbook.api.model.HostQueryResult;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Parses the container lists that crictl and ctr print. */
final class ContainerListParser {
    private static final JsonMapper JSON = new JsonMapper();
    private static final String NAME = "io.kubernetes.container.name";
    private static final String POD = "io.kubernetes.pod.name";

    private ContainerListParser() {}

    /**
     * Parses a container list. The first field names the CLI tool, followed by one JSON list (crictl) or one JSON
     * object per container (ctr).
     */
    static List<HostQueryResult.ContainerInfo> parse(List<String> fields) {
        try {
            return switch (fields.getFirst()) {
                case "crictl" -> parseCrictl(JSON.readTree(fields.get(1)));
                case "ctr" -> parseCtr(fields.subList(1, fields.size()));
                case String other -> throw new IllegalArgumentException("unknown container runtime client: " + other);
            };
        } catch (JacksonException e) {
            throw new IllegalArgumentException("invalid JSON: " + e.getOriginalMessage(), e);
        }
    }

    private static List<HostQueryResult.ContainerInfo> parseCrictl(JsonNode list) {
        var found = new ArrayList<HostQueryResult.ContainerInfo>();
        for (var container : list.path("containers")) {
            var labels = container.path("labels");
            var image = container.path("image");
            // Newer crictl versions report the image name from the pod manifest separately from the resolved image.
            var specifiedImage = image.path("userSpecifiedImage").asString("");
            found.add(new HostQueryResult.ContainerInfo(
                    container.path("id").asString(""),
                    labels.path(NAME)
                            .asString(container.path("metadata").path("name").asString("")),
                    labels.path(POD).asString(""),
                    specifiedImage.isEmpty() ? image.path("image").asString("") : specifiedImage));
        }
        return found;
    }

    private static List<HostQueryResult.ContainerInfo> parseCtr(List<String> objects) {
        var found = new ArrayList<HostQueryResult.ContainerInfo>();
        for (var text : objects) {
            if (text.isBlank()) {
                continue;
            }
            var container = JSON.readTree(text);
            var labels = container.path("Labels");
            // Skip pod sandboxes, which have no container name label.
            if (labels.has(NAME)) {
                found.add(new HostQueryResult.ContainerInfo(
                        container.path("ID").asString(""),
                        labels.path(NAME).asString(""),
                        labels.path(POD).asString(""),
                        container.path("Image").asString("")));
            }
        }
        return found;
    }
}
