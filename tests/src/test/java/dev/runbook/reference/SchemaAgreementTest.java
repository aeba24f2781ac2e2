package dev.runbook.reference;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import dev.runbook.Repository;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.yaml.YamlDialect;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.language.schema.JsonSchemas;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;

/**
 * Tests that the schemas accept the same files as the loader. The directory of each file under {@code schema} marks the
 * file as good or bad. No file contains an error that only the loader can detect (expressions, references, host
 * patterns, dependencies).
 */
class SchemaAgreementTest {
    private static final Path FILES = Path.of("src/test/resources/schema").toAbsolutePath();
    private static final Path REPOSITORY_ROOT = Repository.ROOT;
    private static final String CHARACTERS = "{}[]:,-?*&!|>'\"%@`\n\t ${}#.\\=~xé0";
    private static final int RUNS = 1000;

    private static final JsonMapper JSON = new JsonMapper();
    private static final Schema RUNBOOK = parseSchema(JsonSchemas.generateRunbookSchema(Catalog.installed()));
    private static final Schema INVENTORY = parseSchema(JsonSchemas.generateInventorySchema());

    @TempDir
    private Path directory;

    static Stream<String> files() throws IOException {
        try (var files = Files.walk(FILES)) {
            return files
                    .filter(Files::isRegularFile)
                    .map(file -> FILES.relativize(file).toString())
                    .sorted()
                    .toList()
                    .stream();
        }
    }

    @Test
    void findsAtLeastOneHundredSampleFiles() throws IOException {
        assertThat(files().count()).isGreaterThanOrEqualTo(100);
    }

    @ParameterizedTest
    @MethodSource("files")
    void schemaAcceptsSameFilesAsRunbookLoader(String file) throws IOException {
        var text = Files.readString(FILES.resolve(file));
        var isRunbook = file.startsWith("runbook");
        var errors = isRunbook ? loadRunbookErrors(text) : loadInventoryErrors(text);
        var schemaErrors = isRunbook
                ? validate(RUNBOOK, text, YamlDialect.RUNBOOK)
                : validate(INVENTORY, text, YamlDialect.INVENTORY);
        if (file.contains("/good/")) {
            assertThat(errors).as("loader").isEmpty();
            assertThat(schemaErrors).as("schema").isEmpty();
        } else {
            assertThat(errors).as("loader").isNotEmpty();
            assertThat(schemaErrors).as("schema").isNotEmpty();
        }
    }

    @Test
    void acceptsShippedRunbooksAndInventories() throws IOException {
        for (var runbook : List.of("restore.yml", "parts/join-member.yml", "add-member.yml", "backup.yml")) {
            assertThat(validate(
                            RUNBOOK,
                            Files.readString(REPOSITORY_ROOT.resolve("runbooks/" + runbook)),
                            YamlDialect.RUNBOOK))
                    .isEmpty();
        }
        for (var inventory : List.of("stacked.yml", "external.yml")) {
            assertThat(validate(
                            INVENTORY,
                            Files.readString(REPOSITORY_ROOT.resolve("inventory/" + inventory)),
                            YamlDialect.INVENTORY))
                    .isEmpty();
        }
    }

    /**
     * Changes random characters in valid files, and checks that the JSON Schema accepts every file that the runbook
     * loader accepts. An editor would otherwise report false errors.
     */
    @Test
    void schemaAcceptsEveryRandomlyEditedFileThatLoaderAccepts() throws IOException {
        List<String> texts = new ArrayList<>();
        for (var file : files().filter(name -> name.startsWith("runbook/good")).toList()) {
            texts.add(Files.readString(FILES.resolve(file)));
        }
        var random = new Random(42);
        var loaded = 0;
        for (var run = 0; run < RUNS; run++) {
            var text = mutate(texts.get(random.nextInt(texts.size())), random);
            if (loadRunbookErrors(text).isEmpty()) {
                loaded++;
                assertThat(validate(RUNBOOK, text, YamlDialect.RUNBOOK))
                        .as(text)
                        .isEmpty();
            }
        }
        assertThat(loaded).isGreaterThan(RUNS / 20);
    }

    private List<Problem> loadRunbookErrors(String text) throws IOException {
        return loadErrors(text, List.of());
    }

    private List<Problem> loadInventoryErrors(String text) throws IOException {
        Files.writeString(directory.resolve("inventory.yml"), text);
        return loadErrors("hosts: all\nsteps:\n  - commit:\n", List.of(Path.of("inventory.yml")));
    }

    private List<Problem> loadErrors(String runbook, List<Path> inventories) throws IOException {
        Files.writeString(directory.resolve("runbook.yml"), runbook);
        var request = new RunbookLoadRequest(
                Path.of("runbook.yml"),
                inventories,
                List.of(),
                Optional.empty(),
                Set.of(),
                new InvocationEnvironment(directory, Path.of("/home/me"), "me"));
        return new RunbookLoader(Catalog.installed())
                .validateRunbook(request).problems().stream()
                        .filter(Problem::isError)
                        .toList();
    }

    /** Validates the text against a schema, using the loader's YAML parser so that only the validation differs. */
    private static List<com.networknt.schema.Error> validate(Schema schema, String text, YamlDialect dialect) {
        return YamlDocument.parse("file", text, dialect)
                .root()
                .map(root -> schema.validate(JSON.writeValueAsString(root.toJavaValue()), InputFormat.JSON))
                .orElse(List.of());
    }

    private static Schema parseSchema(String text) {
        return SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
                .getSchema(text, InputFormat.JSON);
    }

    private static String mutate(String text, Random random) {
        var changed = new StringBuilder(text);
        for (var change = 1 + random.nextInt(2); change > 0; change--) {
            var at = random.nextInt(changed.length());
            var character = CHARACTERS.charAt(random.nextInt(CHARACTERS.length()));
            switch (random.nextInt(3)) {
                case 0 -> changed.delete(at, Math.min(changed.length(), at + 1 + random.nextInt(5)));
                case 1 -> changed.insert(at, character);
                default -> changed.setCharAt(at, character);
            }
        }
        return changed.toString();
    }
}
