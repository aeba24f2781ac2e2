package dev.runbook.engine.controller.reports.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import dev.runbook.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** A strict version of the JSON schema for tests, which rejects undeclared fields. */
public final class LineSchema {
    private static final Schema STRICT = loadStrictSchema();

    private LineSchema() {}

    public static void assertMatchesSchema(String line) {
        assertThat(STRICT.validate(line, InputFormat.JSON)).as(line).isEmpty();
    }

    private static Schema loadStrictSchema() {
        try {
            var document =
                    new JsonMapper().readTree(Files.readString(Repository.ROOT.resolve("docs/schema/events.json")));
            document.get("$defs").forEach(LineSchema::forbidAdditionalProperties);
            return SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
                    .getSchema(document.toString(), InputFormat.JSON);
        } catch (IOException e) {
            throw new UncheckedIOException("the schema cannot be read", e);
        }
    }

    private static void forbidAdditionalProperties(JsonNode definition) {
        if (definition.has("properties")) {
            ((ObjectNode) definition).put("additionalProperties", false);
        }
    }
}
