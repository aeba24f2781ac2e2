package dev.runbook.seal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.client.LocalPrograms;
import dev.runbook.model.Secret;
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

/** What we seal, {@code age} and {@code zstd} open, and the other way round. */
@Tag("slow")
class AgeProgramsTest {
    private static final Secret PASSPHRASE = new Secret("correct horse");

    @TempDir
    private Path folder;

    private String first = "";
    private String second = "";
    private byte[] plain = {};

    @BeforeEach
    void makeKeysAndData() throws IOException, InterruptedException {
        LocalPrograms.require("age", "age-keygen", "zstd", "script");
        first = publicKey("first.txt");
        second = publicKey("second.txt");
        // Longer than a block of age when compressed, and with text that compresses.
        var random = new byte[200_000];
        new Random(7).nextBytes(random);
        plain = ("etcd ".repeat(100_000) + new String(random, UTF_8)).getBytes(UTF_8);
        Files.write(folder.resolve("plain"), plain);
    }

    @Test
    void ageAndZstdOpenWhatWeSeal() throws IOException, InterruptedException {
        seal(Recipients.of(List.of(first, second)), "sealed");
        for (var identity : List.of("first.txt", "second.txt")) {
            shell("age -d -i " + identity + " sealed | zstd -q -d | cmp - plain");
        }
    }

    @Test
    void zstdAloneOpensWhatIsNotEncrypted() throws IOException, InterruptedException {
        seal(Recipients.of(List.of()), "sealed.zst");
        shell("zstd -q -d -c sealed.zst | cmp - plain");
        assertThat(opened("sealed.zst", Identities.NONE)).isEqualTo(plain);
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
    void weOpenWhatTheyWrite(String command) throws IOException, InterruptedException {
        shell("{ " + command.replace("FIRST", first).replace("SECOND", second) + "; } >file");
        assertThat(opened("file", Identities.read(folder.resolve("second.txt"))))
                .isEqualTo(plain);
    }

    @Test
    void passphrasesWorkBothWays() throws IOException, InterruptedException {
        seal(Recipients.passphrase(PASSPHRASE), "sealed");
        typing("age -d -o opened.zst sealed");
        shell("zstd -q -d -c opened.zst | cmp - plain");

        typing("age -p -o file plain");
        assertThat(opened("file", Identities.NONE.withPassphrase(PASSPHRASE))).isEqualTo(plain);
    }

    private void seal(Recipients recipients, String name) throws IOException {
        try (var out = SealedOutput.to(Files.newOutputStream(folder.resolve(name)), recipients)) {
            out.write(plain, 0, 5);
            out.write(plain, 5, plain.length - 5);
        }
    }

    private byte[] opened(String name, Identities identities) throws IOException {
        try (var in = SealedInput.openAny(name, Files.newInputStream(folder.resolve(name)), identities)) {
            return in.readAllBytes();
        }
    }

    private String publicKey(String identity) throws IOException, InterruptedException {
        shell("age-keygen -o " + identity);
        return shell("age-keygen -y " + identity).strip();
    }

    /** Age reads passphrases from a terminal alone. */
    private void typing(String command) throws IOException, InterruptedException {
        var typed = PASSPHRASE.reveal() + "\\n";
        shell("printf '" + typed + typed + "' | script -qec '" + command + "' /dev/null");
    }

    private String shell(String command) throws IOException, InterruptedException {
        return LocalPrograms.run(folder, "bash", "-o", "pipefail", "-c", command);
    }
}
