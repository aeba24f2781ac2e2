package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests reading the mostly protobuf objects of a real snapshot, and which commands reveal Secret values. */
@Tag("slow")
class SnapshotObjectsTest {
    private static final List<String> PASSWORD = List.of("hunter2", "aHVudGVyMg");

    @TempDir
    private Path directory;

    private String snapshot = "";
    private CliRunner program = new CliRunner(Path.of(""));

    @BeforeEach
    void setUp() throws IOException {
        program = new CliRunner(directory.resolve("state"));
        snapshot = decompressResource("namespace.db");
    }

    private String decompressResource(String name) throws IOException {
        Path file = directory.resolve(name);
        try (var compressed = Objects.requireNonNull(getClass().getResourceAsStream("/snapshot/" + name + ".gz"));
                var decompressed = new GZIPInputStream(compressed)) {
            Files.copy(decompressed, file);
        }
        return file.toString();
    }

    @Test
    void showsSecretsOnlyOnRequest() throws IOException {
        for (var call : List.of(
                List.of("snapshot", "get", snapshot, "secret/shop/s"),
                List.of("snapshot", "ls", snapshot),
                List.of("snapshot", "ls", snapshot, "--json"),
                List.of("snapshot", "diff", snapshot, snapshot))) {
            var result = program.run(call).expect(ExitCode.DONE);
            assertThat(result.stdout() + result.stderr()).doesNotContain(PASSWORD);
        }
        assertThat(program.run("snapshot", "get", snapshot, "secret/shop/s", "--show-secrets")
                        .stdout())
                .contains("password: \"aHVudGVyMg==\"");
        assertThat(program.run("snapshot", "get", snapshot, "secret/shop/enc").stdout())
                .isEqualTo("# encrypted at rest by provider aescbc v1 with key key1, 27 bytes\n");

        var lines = directory.resolve("out.jsonl");
        assertThat(program.run("snapshot", "export", snapshot, "-o", lines.toString())
                        .expect(ExitCode.DONE)
                        .stderr())
                .contains("contains Secret values");
        assertThat(permissions(lines)).isEqualTo("rw-------");
        assertThat(lines).content().hasLineCount(10);
    }

    @Test
    void extractsNamespaceAsKubectlManifests() throws IOException {
        var outputDirectory = directory.resolve("some");
        var result = program.run("snapshot", "extract", snapshot, "-n", "shop", "-o", outputDirectory.toString())
                .expect(ExitCode.STUCK);

        assertThat(listFileNames(outputDirectory))
                .containsExactly(
                        "05-persistentvolumeclaims.disk.yaml",
                        "09-secrets.s.yaml",
                        "11-services.web.yaml",
                        "12-example.org%2Fwidgets.w.yaml",
                        "12-secrets.enc.partial",
                        "13-deployments.web.yaml",
                        "13-jobs.once.yaml",
                        "13-pods.web.yaml");
        assertThat(permissions(outputDirectory)).isEqualTo("rwx------");
        assertThat(permissions(outputDirectory.resolve("09-secrets.s.yaml"))).isEqualTo("rw-------");
        assertThat(outputDirectory.resolve("09-secrets.s.yaml")).content().contains("password: \"aHVudGVyMg==\"");
        assertThat(outputDirectory.resolve("13-deployments.web.yaml"))
                .content()
                .contains("replicas: 0")
                .doesNotContain("status", "uid", "raw");
        assertThat(result.stderr())
                .contains(
                        "7 objects written",
                        "jobs/shop/once: the Job is restored as suspended",
                        "events (1): records of past events; pass --all to include them",
                        "secrets.enc.partial")
                .contains("`kubectl create namespace shop` first")
                .doesNotContain(PASSWORD);

        var all = directory.resolve("all");
        program.run("snapshot", "extract", snapshot, "-n", "shop", "--all", "-o", all.toString())
                .expect(ExitCode.STUCK);
        assertThat(listFileNames(all)).contains("12-events.e.yaml").hasSize(9);
    }

    @Test
    void decryptsSecretsWithEncryptionConfiguration() throws IOException {
        var encrypted = decompressResource("encrypted.db");
        var configuration = Files.writeString(directory.resolve("encryption.yaml"), """
            resources:
            - resources: [secrets]
              providers:
              - aesgcm:
                  keys: [{name: key1, secret: MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=}]
            """);
        var get = List.of("snapshot", "get", encrypted, "secret/shop/payment", "--show-secrets");
        assertThat(program.run(get).expect(ExitCode.DONE).stderr())
                .contains("pass --encryption-config FILE to decrypt it");
        var decrypted = Stream.concat(get.stream(), Stream.of("--encryption-config", configuration.toString()))
                .toList();
        assertThat(program.run(decrypted).expect(ExitCode.DONE).stdout()).contains("token: \"aHVudGVyMg==\"");

        var outputDirectory = directory.resolve("some");
        program.run(
                        "snapshot",
                        "extract",
                        encrypted,
                        "-n",
                        "shop",
                        "-o",
                        outputDirectory.toString(),
                        "--encryption-config",
                        configuration.toString())
                .expect(ExitCode.STUCK);
        assertThat(listFileNames(outputDirectory))
                .containsExactly(
                        "09-secrets.payment.yaml", "12-secrets.pay-aescbc.partial", "12-secrets.pay-secretbox.partial");
    }

    private static List<String> listFileNames(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private static String permissions(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
