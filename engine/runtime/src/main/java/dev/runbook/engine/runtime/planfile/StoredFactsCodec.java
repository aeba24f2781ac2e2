package dev.runbook.engine.runtime.planfile;

import dev.runbook.api.facts.Facts;
import dev.runbook.api.facts.LoginFacts;
import dev.runbook.api.model.StoredName;
import dev.runbook.engine.language.catalog.Catalog;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Converts the facts of a plan to one JSON object for each host, and back. */
record StoredFactsCodec(Catalog catalog, JsonMapper mapper) {
    /** Returns the object of each host, with secrets masked. */
    SequencedMap<String, ObjectNode> write(Facts facts) {
        var objects = new LinkedHashMap<String, ObjectNode>();
        facts.hosts().forEach((host, login) -> objects.put(host, mapper.valueToTree(login)));
        for (DriftDetector<?> detector : catalog.extensions(DriftDetector.class)) {
            detector.extractMaskedFacts(facts)
                    .forEach((host, stored) -> objects.merge(host, mapper.valueToTree(stored), ObjectNode::setAll));
        }
        return objects;
    }

    /** Lists the fields that no installed plugin reads. The plan could not be checked for changes to those facts. */
    Set<String> listUnknownFields(List<ObjectNode> objects) {
        var unknown = new TreeSet<String>();
        objects.forEach(object -> unknown.addAll(object.propertyNames()));
        unknown.removeAll(listFields(LoginFacts.class));
        for (DriftDetector<?> detector : catalog.extensions(DriftDetector.class)) {
            unknown.removeAll(listFields(detector.hostType()));
        }
        return unknown;
    }

    Facts read(List<ObjectNode> objects, Map<String, List<String>> groups) {
        var facts = new Facts(readRecords(objects, LoginFacts.class), groups);
        for (DriftDetector<?> detector : catalog.extensions(DriftDetector.class)) {
            facts = addPluginFacts(facts, objects, detector);
        }
        return facts;
    }

    private <H extends Record> Facts addPluginFacts(Facts facts, List<ObjectNode> objects, DriftDetector<H> detector) {
        var ownFields = new TreeSet<>(listFields(detector.hostType()));
        ownFields.removeAll(listFields(LoginFacts.class));
        var present = objects.stream()
                .filter(object -> ownFields.stream().anyMatch(object::has))
                .toList();
        return present.isEmpty() ? facts : detector.addStoredFacts(facts, readRecords(present, detector.hostType()));
    }

    private <H extends Record> SequencedMap<String, H> readRecords(List<ObjectNode> objects, Class<H> type) {
        var records = new LinkedHashMap<String, H>();
        for (var object : objects) {
            records.put(
                    object.path("host").asString(""),
                    mapper.treeToValue(object.deepCopy().retain(listFields(type)), type));
        }
        return records;
    }

    private static List<String> listFields(Class<? extends Record> type) {
        return Stream.of(type.getRecordComponents())
                .map(component -> Optional.ofNullable(component.getAccessor().getAnnotation(StoredName.class))
                        .map(StoredName::value)
                        .orElse(component.getName()))
                .toList();
    }
}
