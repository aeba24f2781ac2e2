package dev.runbook.engine.language.inventory.sops;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.crypto.AgeDecryptionKeys;
import dev.runbook.engine.formats.yaml.YamlDialect;
import dev.runbook.engine.formats.yaml.YamlDocument;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Encrypts and decrypts documents with the real sops, which {@code ./test} puts on the PATH. */
class SopsDecryptorTest {
    private static final Path KEY =
            Path.of("src/test/resources/load/age/key.txt").toAbsolutePath();
    private static final String PUBLIC_KEY = "age14gwfud7lj7ddk3xt9qdfm2ef5ghadjcpj4yax8tlw7v2z597cyvqge2wf3";

    @TempDir
    private Path directory;

    private final List<Problem> problems = new ArrayList<>();
    private final Map<String, String> variables = new HashMap<>(Map.of("PATH", System.getenv("PATH")));
    private AgeIdentities identities = () -> new AgeIdentities.SearchResult(AgeDecryptionKeys.read(KEY), List.of());
    private Duration timeout = Duration.ofMinutes(5);

    @Test
    void keepsValuesAndTypesOfYamlAndJson() throws Exception {
        var yaml = encrypt("yaml", """
            strings: ["yes", "012", "{{ x }}", "a\\nü\\n"]
            list:
              # SOPS stores this comment as an item.
              - 9007199254740993
              - {ratio: 1.5, enabled: true, nothing: null}
            """);
        var longerThanPipe = "x".repeat(200_000);
        var json = encrypt("json", "{\"count\": 3, \"text\": \"" + longerThanPipe + "\"}");

        assertThat(decrypt(yaml, json))
                .containsExactly("yes", "012", "{{ x }}", "a\nü\n", 9007199254740993L, 1.5, true, 3L, longerThanPipe);
        assertThat(problems).isEmpty();
    }

    @Test
    void reportsUnreadableIdentityOnlyIfSopsFindsNoKeyItself() throws Exception {
        var file = encrypt("yaml", "a: s3cret");
        identities = () -> new AgeIdentities.SearchResult(AgeDecryptionKeys.read(directory.resolve("typo")), List.of());
        variables.put("SOPS_AGE_KEY_CMD", "cat '" + KEY + "'");
        assertThat(decrypt(file)).containsExactly("s3cret");
        assertThat(problems).isEmpty();

        variables.remove("SOPS_AGE_KEY_CMD");
        assertThat(decrypt(file)).isEmpty();
        assertProblem("sops-key", "typo does not exist");
    }

    @Test
    void reportsMissingBinaryOnce() throws Exception {
        var file = encrypt("yaml", "a: s3cret");
        variables.put("PATH", directory.toString());

        assertThat(decrypt(file, file)).isEmpty();
        assertProblem("sops-failed", "sops was not found on the PATH");
    }

    @Test
    void waitsOnlyOnceForSlowKeyCommand() throws Exception {
        var file = encrypt("yaml", "a: s3cret");
        identities = AgeIdentities.NONE;
        variables.put("SOPS_AGE_KEY_CMD", "sleep 600");
        timeout = Duration.ofSeconds(1);

        assertThat(decrypt(file, file)).isEmpty();
        assertProblem("sops-failed", "timed out after 1 s waiting for sops");
    }

    @Test
    void reportsOnlyExitStatusOfOtherFailures() throws Exception {
        assertThat(decrypt(encrypt("yaml", "a: b").replace("lastmodified: \"", "lastmodified: \"s3cret")))
                .isEmpty();
        assertProblem("sops-failed", "sops exited with status 1");
    }

    @Test
    void hidesHashOfPlaintextWhenValueWasRemoved() throws Exception {
        assertThat(decrypt(encrypt("yaml", "{a: b, c: s3cret}").replaceFirst("a: .*\n", "")))
                .isEmpty();
        assertProblem("sops-modified", "modified outside SOPS");
        assertThat(problems.toString()).doesNotContainPattern("\\p{XDigit}{64}");
    }

    private void assertProblem(String code, String reason) {
        assertThat(problems).singleElement().satisfies(problem -> {
            assertThat(problem.code()).isEqualTo(code);
            assertThat(problem.summary()).contains(reason);
            assertThat(problem.where().toString()).contains("file0:2:1");
            assertThat(problem.toString()).doesNotContain("s3cret", "AGE-SECRET-KEY");
        });
    }

    private String encrypt(String format, String text) throws Exception {
        var file = Files.writeString(directory.resolve("plain." + format), text);
        var process = new ProcessBuilder("sops", "encrypt", "--age", PUBLIC_KEY, file.toString())
                .redirectErrorStream(true)
                .start();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    private List<Object> decrypt(String... files) {
        var sops = new SopsDecryptor(variables, identities, timeout, problems::add);
        var values = new ArrayList<Object>();
        for (int index = 0; index < files.length; index++) {
            var root = YamlDocument.parse("file" + index, files[index], YamlDialect.INVENTORY)
                    .root()
                    .orElseThrow();
            sops.read(root, files[index])
                    .streamScalars()
                    .filter(SopsDecryptor::isEncryptedValue)
                    .forEach(scalar -> sops.decryptValue(scalar).ifPresent(values::add));
        }
        return values;
    }
}
