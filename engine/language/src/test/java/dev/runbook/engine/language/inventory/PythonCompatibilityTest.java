package dev.runbook.engine.language.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.formats.yaml.SourceText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Compares the parsers with Python 3.11's {@code ast.literal_eval} and {@code shlex.split} on about 2,000 inputs. In
 * the expected values, tuples and sets are lists, and input that Python rejects remains a string, as in Ansible.
 */
class PythonCompatibilityTest {
    private static final Path FILES = Path.of("src/test/resources/load");
    private static final JsonMapper JSON = new JsonMapper();

    @Test
    void parsesLiteralsLikePython() throws IOException {
        List<String> mismatches = new ArrayList<>();
        for (var example : readExamples("python-literals.jsonl")) {
            var text = example.get("text").asString();
            var lines = new SourceText("hosts", text);
            var position = lines.position(0, 0, Math.max(1, text.length()));
            var plain = PythonLiteralParser.parse(text, (content, kind) -> lines.createScalar(position, content, kind))
                    .toJavaValue();
            if (!matchesExpected(plain, example.get("value"))) {
                mismatches.add(text + " -> " + plain + ", not " + example.get("value"));
            }
        }
        assertThat(mismatches).isEmpty();
    }

    /**
     * Compares a parsed value with the expected JSON. The numbers 1 and 1.0 differ, but the notation of a
     * floating-point number is ignored.
     */
    private static boolean matchesExpected(@Nullable Object plain, JsonNode expected) {
        var found = JSON.readTree(JSON.writeValueAsString(plain));
        return expected.isDouble()
                ? found.isDouble() && found.asDouble() == expected.asDouble()
                : found.equals(expected);
    }

    @Test
    void splitsLinesLikePythonShlex() throws IOException {
        List<String> mismatches = new ArrayList<>();
        for (var example : readExamples("python-words.jsonl")) {
            var line = example.get("line").asString();
            var split = IniInventoryParser.tokenize(line);
            var words =
                    split.tokens().stream().map(IniInventoryParser.Token::text).toList();
            var expected = example.get("words");
            var fits = expected.isNull()
                    ? !split.problem().isEmpty()
                    : split.problem().isEmpty()
                            && words.equals(expected.valueStream()
                                    .map(JsonNode::asString)
                                    .toList());
            if (!fits) {
                mismatches.add(line + " -> " + words + " " + split.problem() + ", not " + expected);
            }
        }
        assertThat(mismatches).isEmpty();
    }

    private static List<JsonNode> readExamples(String file) throws IOException {
        return Files.readAllLines(FILES.resolve(file)).stream()
                .map(JSON::readTree)
                .map(Objects::requireNonNull)
                .toList();
    }
}
