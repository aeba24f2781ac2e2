package dev.runbook.steps.stagemanifests;

import dev.runbook.model.Need;
import dev.runbook.needs.Needs;
import dev.runbook.needs.PodNeeds;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The manifests that a source has of one host, and those that the host has now, each by its pod. */
record EarlierManifests(String source, Map<String, String> texts, Map<String, String> present) {
    /** What the source lacks stays. */
    Map<String, String> result() {
        var result = new TreeMap<>(present);
        result.putAll(texts);
        return result;
    }

    boolean changesImages() {
        return !hasImagesOf(present);
    }

    /** Whether the pods that both have run the same images. */
    boolean hasImagesOf(Map<String, String> others) {
        return result().entrySet().stream()
                .allMatch(pod ->
                        images(pod.getValue()).equals(images(others.getOrDefault(pod.getKey(), pod.getValue()))));
    }

    private static List<Need> images(String manifest) {
        return needs("", manifest).all().stream()
                .filter(Need.Image.class::isInstance)
                .toList();
    }

    static Needs needs(String pod, String manifest) {
        var needs = new Needs();
        PodNeeds.add(needs, pod, manifest, Optional.empty());
        return needs;
    }
}
