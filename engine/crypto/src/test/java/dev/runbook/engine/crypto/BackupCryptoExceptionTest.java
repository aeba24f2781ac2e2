package dev.runbook.engine.crypto;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.runbook.LocalBinaries;
import dev.runbook.api.model.SensitiveString;
import java.io.ByteArrayInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that each failure has a specific message and that no message reveals a secret. */
class BackupCryptoExceptionTest {
    private static final AgeKey KEY = AgeKey.generate();
    private static final AgeKey OTHER = AgeKey.generate();

    @TempDir
    private Path directory;

    @Test
    void reportsMissingOrWrongIdentity() throws IOException {
        var encoded = AgeKey.encode(
                new byte[9],
                AgeRecipients.of(List.of(KEY.publicKey(), AgeKey.generate().publicKey())));
        assertThat(captureFailure(() -> read(encoded, AgeDecryptionKeys.NONE)))
                .isEqualTo("LOCKED: prod.db is encrypted to 2 X25519 keys, but no identity was provided = specify the"
                        + " identity file (created by `age-keygen`) for one of these keys");
        assertThat(captureFailure(() -> read(encoded, OTHER.identities())))
                .startsWith(
                        "WRONG_KEY: prod.db is encrypted to 2 X25519 keys, but the provided identity does not match")
                .contains("`age-keygen -y FILE`");
    }

    @Test
    void reportsMissingOrWrongPassphrase() throws IOException {
        var encoded = ("age-encryption.org/v1\n-> scrypt " + "A".repeat(22) + " 10\n" + "A".repeat(43) + "\n--- "
                        + "A".repeat(43) + "\n" + "x".repeat(64))
                .getBytes(ISO_8859_1);
        assertThat(captureFailure(() -> read(encoded, KEY.identities())))
                .startsWith("LOCKED: prod.db is encrypted with a passphrase, but none was provided");
        assertThat(captureFailure(
                        () -> read(encoded, AgeDecryptionKeys.NONE.withPassphrase(new SensitiveString("wrong")))))
                .startsWith("WRONG_KEY: prod.db cannot be decrypted: the passphrase is incorrect");
        var forged =
                new String(encoded, ISO_8859_1).replaceFirst(" 10\n", " 30\n").getBytes(ISO_8859_1);
        assertThat(captureFailure(
                        () -> read(forged, AgeDecryptionKeys.NONE.withPassphrase(new SensitiveString("right")))))
                .startsWith("UNSUPPORTED: prod.db has an scrypt work factor of 30");
    }

    @Test
    void reportsWhereFileIsCorrupt() throws IOException {
        var plain = new byte[300_000];
        new Random(1).nextBytes(plain);
        var encoded = KEY.encode(plain);
        assertThat(captureFailure(() -> read(Arrays.copyOf(encoded, 100), KEY.identities())))
                .startsWith("DAMAGED: prod.db has a corrupt or truncated encryption header");
        assertThat(captureFailure(() -> read(Arrays.copyOf(encoded, 250_000), KEY.identities())))
                .startsWith("DAMAGED: prod.db was truncated, appended to, or modified in its last 64 KiB");
        encoded[100_000] ^= 1;
        assertThat(captureFailure(() -> read(encoded, KEY.identities())))
                .matches("DAMAGED: prod.db is corrupt between bytes \\d+ and \\d+ = compare the file's SHA-256 .*");

        var compressed = AgeKey.encode(plain, AgeRecipients.of(List.of()));
        assertThat(captureFailure(() -> read(Arrays.copyOf(compressed, 250_000), AgeDecryptionKeys.NONE)))
                .startsWith("DAMAGED: prod.db is truncated: unexpected end of compressed data");
        assertThat(captureFailure(() -> read(Arrays.copyOf(compressed, compressed.length + 9), AgeDecryptionKeys.NONE)))
                .startsWith("DAMAGED: prod.db is corrupt: decompression failed after reading");
        assertThat(captureFailure(() -> read("hello".getBytes(UTF_8), AgeDecryptionKeys.NONE)))
                .startsWith("UNRECOGNIZED_FORMAT: prod.db is not an age-encrypted or zstd-compressed file");
    }

    @Test
    void reportsUnsupportedZstdWindowSize() throws IOException, InterruptedException {
        LocalBinaries.require("zstd");
        LocalBinaries.run(directory, "sh", "-c", "seq 1000 | zstd --long=30 -o long.zst");
        assertThat(captureFailure(
                        () -> read(Files.readAllBytes(directory.resolve("long.zst")), AgeDecryptionKeys.NONE)))
                .startsWith("UNSUPPORTED: prod.db was compressed with a window size that is larger than supported");
    }

    @Test
    void rejectsInvalidRecipients() {
        assertThat(captureFailure(() ->
                        AgeRecipients.of(List.of(KEY.publicKey(), KEY.identity().reveal()))))
                .startsWith("INVALID_KEY: recipient 2 is a secret key, but a public key is required");
        assertThat(captureFailure(() -> AgeRecipients.of(List.of("ssh-ed25519 AAAA"))))
                .startsWith("INVALID_KEY: recipient 1 is an SSH key");
        assertThat(captureFailure(() -> AgeRecipients.of(List.of("age1pq1abc"))))
                .startsWith("INVALID_KEY: recipient 1 is a post-quantum age key");
        assertThat(captureFailure(() -> AgeRecipients.of(List.of("age1abc"))))
                .contains("not a valid age X25519 key: age1abc");
        assertThat(captureFailure(() -> AgeRecipients.of(List.of("hunter2"))))
                .contains("recipient 1 is not an age public key")
                .doesNotContain("hunter2");
    }

    /**
     * An identity file may contain X25519 keys together with unsupported identities from {@code age-keygen -pq} or from
     * age plugins.
     */
    @Test
    void ignoresUnsupportedIdentitiesWhenUsableIdentityExists() throws Exception {
        var others = "AGE-SECRET-KEY-PQ-1ABC\nAGE-PLUGIN-YUBIKEY-1ABC\n";

        assertThat(AgeDecryptionKeys.of(others + KEY.identity().reveal(), "it", "it"))
                .isNotNull();
        // The identity file was already created by age-keygen, so the hint must not suggest running age-keygen.
        assertThat(captureFailure(() -> AgeDecryptionKeys.of(others, "it", "it")))
                .contains("it contains no X25519 identity", "`age -d -i`")
                .doesNotContain("age-keygen");
    }

    @Test
    void rejectsInvalidIdentityFiles() throws IOException {
        assertThat(captureFailure(() -> readIdentityFile("# mine\n\n" + KEY.publicKey())))
                .contains("identity.txt:3: the line contains an age public key, which cannot be used for decryption");
        assertThat(captureFailure(() -> readIdentityFile(KEY.identity().reveal().replaceFirst(".$", ""))))
                .contains("identity.txt:1: the age identity is incomplete or contains a typo");
        assertThat(captureFailure(() -> readIdentityFile("hunter2")))
                .contains("not an age X25519 identity")
                .doesNotContain("hunter2");
        assertThat(readIdentityFile("\uFEFF# mine\r\n" + KEY.identity().reveal() + "\r\n"))
                .isEqualTo(KEY.identities());
        assertThat(captureFailure(() -> AgeRecipients.of(List.of("\uFEFF" + KEY.publicKey()))))
                .contains("U+FEFF (byte order mark)");
        assertThat(captureFailure(() -> readIdentityFile("# nothing"))).contains("contains no identity");
        assertThat(captureFailure(() -> readIdentityFile("age-encryption.org/v1\n-> scrypt")))
                .contains("is itself encrypted");
        assertThat(captureFailure(() -> AgeDecryptionKeys.read(directory.resolve("none"))))
                .contains("none does not exist");
        assertThat(KEY.identities()
                        .withPassphrase(new SensitiveString("hunter2"))
                        .toString())
                .doesNotContain("hunter2", "AGE-SECRET-KEY");
    }

    /** A lost connection must not be reported as a corrupt file. */
    @Test
    void propagatesExceptionsFromUnderlyingStreams() throws IOException {
        var encoded = KEY.encode(new byte[500_000]);
        var lost = new IOException("connection lost");
        var half = new SequenceInputStream(new ByteArrayInputStream(encoded, 0, encoded.length - 9), new InputStream() {
            @Override
            public int read() throws IOException {
                throw lost;
            }

            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                throw lost;
            }
        });
        assertThat(catchThrowableOfType(
                        IOException.class,
                        () -> DecodingStreams.open("prod.db", half, KEY.identities())
                                .readAllBytes()))
                .isSameAs(lost);

        var full = new IOException("disk full");
        var target = new FilterOutputStream(OutputStream.nullOutputStream()) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                throw full;
            }
        };
        assertThat(catchThrowableOfType(
                        IOException.class,
                        () -> EncodingStreams.open(target, AgeRecipients.of(List.of()))
                                .close()))
                .isSameAs(full);
    }

    private AgeDecryptionKeys readIdentityFile(String text) throws IOException {
        return AgeDecryptionKeys.read(Files.writeString(directory.resolve("identity.txt"), text));
    }

    private static byte[] read(byte[] encoded, AgeDecryptionKeys identities) throws IOException {
        try (var in = DecodingStreams.open("prod.db", new ByteArrayInputStream(encoded), identities)) {
            return in.readAllBytes();
        }
    }

    private static String captureFailure(ThrowingCallable action) {
        var failure = Optional.ofNullable(catchThrowableOfType(BackupCryptoException.class, action))
                .orElseThrow();
        return failure.kind() + ": " + failure.getMessage() + " = " + failure.hint();
    }
}
