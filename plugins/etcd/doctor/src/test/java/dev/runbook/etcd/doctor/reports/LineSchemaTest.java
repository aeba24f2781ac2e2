package dev.runbook.etcd.doctor.reports;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.GoldenFiles;
import dev.runbook.RecordArbitraries;
import dev.runbook.RecordSchema;
import dev.runbook.api.step.Doc;
import dev.runbook.engine.controller.reports.json.JsonLinesWriter;
import dev.runbook.engine.controller.reports.json.JsonOutputRecord;
import dev.runbook.engine.controller.reports.json.LineSchema;
import dev.runbook.engine.controller.reports.json.RunEventJsonOutput;
import dev.runbook.engine.formats.text.EnumNames;
import dev.runbook.etcd.backup.catalog.BackupJsonOutput;
import dev.runbook.etcd.cluster.downtime.OutageJsonOutput;
import dev.runbook.etcd.cluster.facts.file.FactsFile;
import dev.runbook.etcd.cluster.snapshot.SnapshotDiffJsonOutput;
import dev.runbook.etcd.cluster.snapshot.SnapshotJsonOutput;
import dev.runbook.etcd.objects.history.HistoryJsonOutput;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Tests that docs/reference/json-output.md and docs/schema/events.json match the records. */
class LineSchemaTest {
    private static final String SCHEMA = "../../../../../../docs/schema/events.json";

    private static List<Class<?>> lineTypes() {
        return Stream.<Class<?>>of(
                        JsonOutputRecord.class,
                        BackupJsonOutput.class,
                        HealthJsonOutput.class,
                        HistoryJsonOutput.class,
                        OutageJsonOutput.class,
                        SnapshotDiffJsonOutput.class,
                        SnapshotJsonOutput.class)
                .flatMap(LineSchemaTest::leafTypes)
                .filter(Class::isRecord)
                .sorted(Comparator.comparing(JsonLinesWriter::toTypeName))
                .toList();
    }

    private static Stream<Class<?>> leafTypes(Class<?> family) {
        return family.isSealed()
                ? Arrays.stream(family.getPermittedSubclasses()).flatMap(LineSchemaTest::leafTypes)
                : Stream.of(family);
    }

    @Test
    void keepsSchemaInSyncWithRecords() throws IOException {
        var mapper = new JsonMapper();
        var records = new RecordSchema(EnumNames::toKebabCase);
        var schema = mapper.createObjectNode();
        schema.put("$schema", "https://json-schema.org/draft/2020-12/schema");
        schema.put("title", "One line of runbook --json");
        schema.put(
                "description",
                "Fields may be added: a reader ignores unknown fields. When a field is removed or changes its"
                        + " meaning, the version increases.");
        var choice = schema.putArray("oneOf");
        var definitions = schema.putObject("$defs");
        for (var line : lineTypes()) {
            var object = records.objectSchema(line);
            choice.addObject().put("$ref", "#/$defs/" + JsonLinesWriter.toTypeName(line));
            definitions.set(
                    JsonLinesWriter.toTypeName(line),
                    addTypeAndVersion(object, JsonLinesWriter.toTypeName(line), JsonLinesWriter.VERSION));
        }
        choice.addObject().put("$ref", "#/$defs/facts");
        definitions.set("facts", addTypeAndVersion(factsSchema(mapper), "facts", FactsFile.VERSION));
        records.definitions().forEach(definitions::set);
        GoldenFiles.assertMatches(
                SCHEMA, mapper.writerWithDefaultPrettyPrinter().writeValueAsString(schema) + "\n");
    }

    private static ObjectNode addTypeAndVersion(ObjectNode object, String type, int version) {
        var properties = (ObjectNode) object.get("properties");
        var rest = properties.deepCopy();
        properties.removeAll();
        properties.putObject("type").put("const", type);
        properties.putObject("version").put("const", version);
        properties.setAll(rest);
        object.withArray("required").add("type").add("version");
        return object;
    }

    /** Returns the schema of the facts document, which has its own version. Only the top-level fields are described. */
    private static ObjectNode factsSchema(JsonMapper mapper) {
        var object = mapper.createObjectNode();
        object.put("type", "object");
        object.put("description", "Result of runbook facts; the same as in a facts file.");
        var properties = object.putObject("properties");
        properties.putObject("recordedAt").put("type", "string").put("format", "date-time");
        properties.putObject("groups").put("type", "object").put("description", "Hosts by group.");
        properties
                .putObject("hosts")
                .put("type", "array")
                .putObject("items")
                .put("type", "object")
                .putArray("required")
                .add("host");
        object.putArray("required").add("recordedAt").add("groups").add("hosts");
        return object;
    }

    @Test
    void documentsEveryJsonLineType() throws IOException {
        var text = new StringBuilder();
        for (var line : lineTypes()) {
            text.append("\n### ").append(JsonLinesWriter.toTypeName(line)).append("\n\n");
            text.append(line.getAnnotation(Doc.class).value()).append("\n\n| Field | Description |\n|---|---|\n");
            for (var component : line.getRecordComponents()) {
                text.append("| `%s` | %s |\n".formatted(component.getName(), describeComponent(component)));
            }
        }
        GoldenFiles.assertReferencePageMatches("json-output.md", text.toString());
    }

    private static String describeComponent(RecordComponent component) {
        var doc = Optional.ofNullable(component.getAnnotation(Doc.class))
                .or(() -> Optional.ofNullable(component.getType().getAnnotation(Doc.class)))
                .map(Doc::value);
        if (component.getType().isEnum()) {
            var words = Arrays.stream(component.getType().getEnumConstants())
                    .map(word -> "`" + EnumNames.toKebabCase((Enum<?>) word) + "`")
                    .toList();
            return doc.map(text -> text + " ").orElse("") + "One of " + String.join(", ", words) + ".";
        }
        return doc.orElse("");
    }

    @Property(tries = 300)
    void writesOnlyLinesThatMatchSchema(@ForAll("anyLine") JsonOutputRecord line) {
        LineSchema.assertMatchesSchema(JsonLinesWriter.write(line));
    }

    @Provide
    Arbitrary<JsonOutputRecord> anyLine() {
        return Arbitraries.of(lineTypes())
                .flatMap(type -> RecordArbitraries.of(type).map(JsonOutputRecord.class::cast));
    }

    /**
     * Checks that the JSON schema rejects invalid lines. Otherwise, the test that validates generated lines against the
     * schema would prove nothing.
     */
    @Test
    void rejectsJsonLinesThatViolateSchema() {
        var line = JsonLinesWriter.write(new RunEventJsonOutput.StepEnded(java.time.Instant.EPOCH, 3));
        LineSchema.assertMatchesSchema(line);
        for (var invalid : List.of(
                line.replace("step-ended", "step-finished"),
                line.replace("\"version\":2", "\"version\":1"),
                line.replace("\"step\":3", "\"step\":\"3\""),
                line.replace("\"step\":3", "\"step\":3,\"more\":1"),
                line.replace(",\"step\":3", ""))) {
            assertThat(invalid).isNotEqualTo(line);
            org.assertj.core.api.Assertions.assertThatThrownBy(() -> LineSchema.assertMatchesSchema(invalid))
                    .isInstanceOf(AssertionError.class);
        }
    }
}
