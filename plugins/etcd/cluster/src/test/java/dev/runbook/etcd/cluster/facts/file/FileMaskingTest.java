package dev.runbook.etcd.cluster.facts.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.GoldenFiles;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests that masking changes only the secrets in a file. */
class FileMaskingTest {
    @Test
    void masksFileWithSurrogatePairAtAnyOffset() {
        for (int before = 1000; before < 1100; before++) {
            var comment = "#" + "-".repeat(before) + "\uD83D\uDE00\n";
            assertThat(YamlSecretRedactor.maskSecrets(comment + "password: hunter2\n"))
                    .as("after %s characters", before)
                    .isEqualTo(comment + "password: masked\n");
        }
    }

    @Test
    void masksSecretsInManifest() throws IOException {
        GoldenFiles.assertMatches(
                "factsfile/manifest.yaml", YamlSecretRedactor.maskSecrets(SampleFactsWithSecrets.MANIFEST));
    }

    @Test
    void masksSecretsInEnvironmentFile() throws IOException {
        GoldenFiles.assertMatches(
                "factsfile/environment",
                FactsSecretRedactor.maskEnvironmentFile(SampleFactsWithSecrets.ENVIRONMENT, Set.of("DAEMON_ARGS")));
    }

    @Test
    void masksSecretsInConfigurationFile() {
        assertThat(YamlSecretRedactor.maskSecrets(SampleFactsWithSecrets.CONFIG))
                .isEqualTo("name: etcd1\npassword: masked\ndata-dir: /d\n");
    }

    @Test
    void masksSecretReferencedThroughYamlAlias() {
        assertThat(YamlSecretRedactor.maskSecrets("a: &x hunter2\nenv:\n- name: Y\n  value: *x\n"))
                .isEqualTo("a: &x masked\nenv:\n- name: Y\n  value: *x\n");
    }

    @Test
    void omitsFileThatCannotBeParsedForMasking() {
        assertThat(YamlSecretRedactor.maskSecrets("a: [hunter2"))
                .startsWith("# omitted")
                .doesNotContain("hunter2");
        assertThat(FactsSecretRedactor.maskEnvironmentFile("# x \\\nA=hunter2\n", Set.of()))
                .startsWith("# omitted")
                .doesNotContain("hunter2");
    }
}
