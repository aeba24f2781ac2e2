package dev.runbook.etcd.cluster.facts;

import dev.runbook.engine.runtime.facts.FileFacts;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The directory from which a kubelet loads static pods.
 *
 * @param manifests the control-plane manifests, one per component
 * @param otherFiles the other files that the kubelet would load, which are all files without a leading dot
 * @param names the file name of each component whose manifest is not named {@code COMPONENT.yaml}
 */
public record ManifestDirectory(
        String path, List<FileFacts> manifests, List<String> otherFiles, Optional<Map<String, String>> names) {
    private static final String DEFAULT_EXTENSION = ".yaml";

    public ManifestDirectory {
        manifests = List.copyOf(manifests);
        otherFiles = List.copyOf(otherFiles);
        names = names.filter(others -> !others.isEmpty()).map(Map::copyOf);
    }

    public ManifestDirectory withManifests(List<FileFacts> others) {
        return new ManifestDirectory(path, others, otherFiles, names);
    }

    /** Returns the file name of a component's manifest, such as {@code etcd.yaml}. */
    public String fileName(String component) {
        return names.map(others -> others.get(component)).orElse(component + DEFAULT_EXTENSION);
    }

    /** Returns the manifest of a component such as {@code etcd}. */
    public Optional<FileFacts> manifest(String component) {
        var manifestPath = path + "/" + fileName(component);
        return manifests.stream()
                .filter(file -> file.path().equals(manifestPath))
                .findFirst();
    }

    public SequencedMap<String, FileFacts> groupByComponent() {
        var components = new LinkedHashMap<String, FileFacts>();
        for (var file : manifests) {
            var name = file.path().substring(path.length() + 1);
            var component = names.stream()
                    .flatMap(others -> others.entrySet().stream())
                    .filter(other -> other.getValue().equals(name))
                    .map(Map.Entry::getKey)
                    .findFirst()
                    .orElseGet(() -> name.endsWith(DEFAULT_EXTENSION)
                            ? name.substring(0, name.length() - DEFAULT_EXTENSION.length())
                            : name);
            components.put(component, file);
        }
        return components;
    }
}
