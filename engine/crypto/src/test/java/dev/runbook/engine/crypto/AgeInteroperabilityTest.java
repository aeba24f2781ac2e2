package dev.runbook.engine.crypto;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.LocalBinaries;
import dev.runbook.api.model.SensitiveString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests interoperability with the {@code age} and {@code zstd} binaries in both directions. */
@Tag("slow")
class AgeInteroperabilityTest {
    private static final SensitiveString PASSPHRASE = new SensitiveString("correct horse");

    @TempDir
    private Path directory;

    private String first = "";
    private String second = "";
    private byte[] plain = {};

    @BeforeEach
    void createKeysAndData() throws IOException, InterruptedException {
        LocalBinaries.require("age", "age-keygen", "zstd", "script");
        first = generateIdentity("first.txt");
        second = generateIdentity("second.txt");
        // The data includes compressible text, and is still longer than one age chunk after compression.
        var random = new byte[200_000];
        new Random(7).nextBytes(random);
        plain = ("etcd ".repeat(100_000) + new String(random, UTF_8)).getBytes(UTF_8);
        Files.write(directory.resolve("plain"), plain);
    }

    @Test
    void writesFilesThatAgeAndZstdCanDecode() throws IOException, InterruptedException {
        encode(AgeRecipients.of(List.of(first, second)), "sealed");
        for (var identity : List.of("first.txt", "second.txt")) {
            runShell("age -d -i " + identity + " sealed | zstd -q -d | cmp - plain");
        }
    }

    @Test
    void writesPlainZstdWhenThereAreNoRecipients() throws IOException, InterruptedException {
        encode(AgeRecipients.of(List.of()), "sealed.zst");
        runShell("zstd -q -d -c sealed.zst | cmp - plain");
        assertThat(decode("sealed.zst", AgeDecryptionKeys.NONE)).isEqualTo(plain);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "zstd -c plain | age -r FIRST -r SECOND",
                "zstd -c plain | age -a -r SECOND",
                "age -r SECOND plain",
                "zstd -c --ultra -22 plain",
                "zstd -c --long=27 <plain",
                "zstd -c --no-check plain",
                "head -c 9 plain | zstd; tail -c +10 plain | zstd -19",
                "cat plain"
            })
    void decodesFilesWrittenByAgeAndZstd(String command) throws IOException, InterruptedException {
        runShell("{ " + command.replace("FIRST", first).replace("SECOND", second) + "; } >file");
        assertThat(decode("file", AgeDecryptionKeys.read(directory.resolve("second.txt"))))
                .isEqualTo(plain);
    }

    @Test
    void decryptsFileThatAgeEncryptedWithPassphrase() throws IOException, InterruptedException {
        runWithPassphrasePrompt("age -p -o file plain");
        assertThat(decode("file", AgeDecryptionKeys.NONE.withPassphrase(PASSPHRASE)))
                .isEqualTo(plain);
    }

    private void encode(AgeRecipients recipients, String name) throws IOException {
        try (var out = EncodingStreams.open(Files.newOutputStream(directory.resolve(name)), recipients)) {
            out.write(plain, 0, 5);
            out.write(plain, 5, plain.length - 5);
        }
    }

    private byte[] decode(String name, AgeDecryptionKeys identities) throws IOException {
        try (var in =
                DecodingStreams.openEncodedOrPlain(name, Files.newInputStream(directory.resolve(name)), identities)) {
            return in.readAllBytes();
        }
    }

    private String generateIdentity(String identity) throws IOException, InterruptedException {
        runShell("age-keygen -o " + identity);
        return runShell("age-keygen -y " + identity).strip();
    }

    /** Runs a command in a pseudo-terminal and enters the passphrase, which age reads only from a terminal. */
    private void runWithPassphrasePrompt(String command) throws IOException, InterruptedException {
        var typed = PASSPHRASE.reveal() + "\\n";
        runShell("printf '" + typed + typed + "' | script -qec '" + command + "' /dev/null");
    }

    private String runShell(String command) throws IOException, InterruptedException {
        return LocalBinaries.run(directory, "bash", "-o", "pipefail", "-c", command);
    }
}
