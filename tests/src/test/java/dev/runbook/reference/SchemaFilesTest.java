package dev.runbook.reference;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.Repository;
import dev.runbook.engine.language.RunbookKeywords;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.schema.JsonSchemas;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Tests that the schemas in docs/ match the code. Run with {@code -Dgolden.update=true} to regenerate them. */
class SchemaFilesTest {
    private static final Path SCHEMA_DIRECTORY = Repository.ROOT.resolve("docs/schema");
    private static final Path REPOSITORY_ROOT = Repository.ROOT;

    @Test
    void keepsPublishedRunbookSchemaUpToDate() throws IOException {
        assertFile("runbook.schema.json", JsonSchemas.generateRunbookSchema(Catalog.installed()));
    }

    @Test
    void keepsPublishedInventorySchemaUpToDate() throws IOException {
        assertFile("inventory.schema.json", JsonSchemas.generateInventorySchema());
    }

    @Test
    void includesEveryRunbookKeyInSchema() {
        Map<?, ?> schema =
                JsonMapper.shared().readValue(JsonSchemas.generateRunbookSchema(Catalog.installed()), Map.class);
        assertThat(keysAt(schema, "properties")).containsExactlyInAnyOrderElementsOf(RunbookKeywords.RUNBOOK_KEYS);
        var stepKeys = new HashSet<>(Catalog.installed().names());
        List.of(RunbookKeywords.STEP_KEYS, RunbookKeywords.TASK_KEYS, RunbookKeywords.PARAMETER_KEYS)
                .forEach(stepKeys::addAll);
        assertThat(keysAt(schema, "$defs", "step", "properties")).containsExactlyInAnyOrderElementsOf(stepKeys);
        assertThat(keysAt(schema, "$defs", "allow", "items", "properties"))
                .containsExactlyInAnyOrderElementsOf(RunbookKeywords.SUPPRESSION_KEYS);
    }

    /** The header comment lets yaml-language-server validate the shipped files against the schemas in docs/. */
    @Test
    void declaresSchemaInEveryShippedFile() throws IOException {
        for (var kind : Map.of("runbooks", "runbook", "inventory", "inventory").entrySet()) {
            try (var files = Files.list(REPOSITORY_ROOT.resolve(kind.getKey()))) {
                for (var file :
                        files.filter(path -> path.toString().endsWith(".yml")).toList()) {
                    assertThat(Files.readAllLines(file).getFirst())
                            .as(file.toString())
                            .isEqualTo("# yaml-language-server: $schema=../docs/schema/" + kind.getValue()
                                    + ".schema.json");
                }
            }
        }
    }

    private static List<String> keysAt(Map<?, ?> schema, String... path) {
        Map<?, ?> current = schema;
        for (var name : path) {
            current = (Map<?, ?>) Objects.requireNonNull(current.get(name), name);
        }
        return current.keySet().stream().map(String::valueOf).toList();
    }

    private static void assertFile(String name, String schema) throws IOException {
        var file = SCHEMA_DIRECTORY.resolve(name);
        var fresh = schema;
        if (Boolean.getBoolean("golden.update")) {
            Files.createDirectories(SCHEMA_DIRECTORY);
            Files.writeString(file, fresh);
        }
        assertThat(Files.readString(file))
                .as("regenerate with -Dgolden.update=true")
                .isEqualTo(fresh);
    }
}
