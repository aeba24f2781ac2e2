package dev.runbook.seal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.runbook.etcd.client.LocalPrograms;
import dev.runbook.model.Secret;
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

/** Each failure says what is wrong in its own words, and none repeats a secret. */
class SealFailureTest {
    private static final AgeKey KEY = AgeKey.make();
    private static final AgeKey OTHER = AgeKey.make();

    @TempDir
    private Path folder;

    @Test
    void theRightIdentityIsMissing() throws IOException {
        var sealed = AgeKey.seal(
                new byte[9],
                Recipients.of(List.of(KEY.publicKey(), AgeKey.make().publicKey())));
        assertThat(failure(() -> read(sealed, Identities.NONE)))
                .isEqualTo("LOCKED: prod.db is encrypted to 2 X25519 keys, and no identity was given"
                        + " = name the identity file of one of them, which `age-keygen` wrote");
        assertThat(failure(() -> read(sealed, OTHER.identities())))
                .startsWith(
                        "WRONG_KEY: prod.db is encrypted to 2 X25519 keys, and the given identity is not among them")
                .contains("`age-keygen -y FILE`");
    }

    @Test
    void thePassphraseIsMissingOrWrong() throws IOException {
        var sealed = AgeKey.seal(new byte[9], Recipients.passphrase(new Secret("right")));
        assertThat(failure(() -> read(sealed, KEY.identities())))
                .startsWith("LOCKED: prod.db is encrypted with a passphrase, and none was given");
        assertThat(failure(() -> read(sealed, Identities.NONE.withPassphrase(new Secret("wrong")))))
                .startsWith("WRONG_KEY: prod.db is encrypted with another passphrase than the given one");
        var forged =
                new String(sealed, ISO_8859_1).replaceFirst(" 18\n", " 30\n").getBytes(ISO_8859_1);
        assertThat(failure(() -> read(forged, Identities.NONE.withPassphrase(new Secret("right")))))
                .startsWith("UNSUPPORTED: prod.db asks for a work factor of 30");
    }

    @Test
    void theFileIsDamaged() throws IOException {
        var plain = new byte[300_000];
        new Random(1).nextBytes(plain);
        var sealed = KEY.seal(plain);
        assertThat(failure(() -> read(Arrays.copyOf(sealed, 100), KEY.identities())))
                .startsWith("DAMAGED: prod.db is damaged or cut off in the header of its encryption");
        assertThat(failure(() -> read(Arrays.copyOf(sealed, 250_000), KEY.identities())))
                .startsWith("DAMAGED: prod.db was cut off, appended to, or changed in its last 64 KiB");
        sealed[100_000] ^= 1;
        assertThat(failure(() -> read(sealed, KEY.identities())))
                .matches("DAMAGED: prod.db is damaged between bytes \\d+ and \\d+ = compare its SHA-256 .*");

        var compressed = AgeKey.seal(plain, Recipients.of(List.of()));
        assertThat(failure(() -> read(Arrays.copyOf(compressed, 250_000), Identities.NONE)))
                .startsWith("DAMAGED: prod.db is cut off: its compressed data ends too early");
        assertThat(failure(() -> read(Arrays.copyOf(compressed, compressed.length + 9), Identities.NONE)))
                .startsWith("DAMAGED: prod.db is damaged before byte");
        assertThat(failure(() -> read("hello".getBytes(UTF_8), Identities.NONE)))
                .startsWith("NOT_SEALED: prod.db is neither encrypted by age nor compressed by zstd");
    }

    @Test
    void theWindowIsTooLong() throws IOException, InterruptedException {
        LocalPrograms.require("zstd");
        LocalPrograms.run(folder, "sh", "-c", "seq 1000 | zstd --long=30 -o long.zst");
        assertThat(failure(() -> read(Files.readAllBytes(folder.resolve("long.zst")), Identities.NONE)))
                .startsWith("UNSUPPORTED: prod.db was compressed with a longer window than can be read here");
    }

    @Test
    void aRecipientIsNone() {
        assertThat(failure(() ->
                        Recipients.of(List.of(KEY.publicKey(), KEY.identity().reveal()))))
                .startsWith("INVALID_KEY: recipient 2 is a secret key, and must be the public key that belongs to it");
        assertThat(failure(() -> Recipients.of(List.of("ssh-ed25519 AAAA"))))
                .startsWith("INVALID_KEY: recipient 1 is an SSH key");
        assertThat(failure(() -> Recipients.of(List.of("age1pq1abc"))))
                .startsWith("INVALID_KEY: recipient 1 is a post-quantum key of age");
        assertThat(failure(() -> Recipients.of(List.of("age1abc")))).contains("no valid X25519 key of age: age1abc");
        assertThat(failure(() -> Recipients.of(List.of("hunter2"))))
                .contains("recipient 1 is no public key of age")
                .doesNotContain("hunter2");
    }

    /** As age-keygen -pq and plugins write them, in one file with others. */
    @Test
    void identitiesOfOtherKindsStandBesideUsableOnes() throws Exception {
        var others = "AGE-SECRET-KEY-PQ-1ABC\nAGE-PLUGIN-YUBIKEY-1ABC\n";

        assertThat(Identities.of(others + KEY.identity().reveal(), "it", "it")).isNotNull();
        // age-keygen made it, so that is no advice.
        assertThat(failure(() -> Identities.of(others, "it", "it")))
                .contains("it holds no X25519 identity", "`age -d -i`")
                .doesNotContain("age-keygen");
    }

    @Test
    void anIdentityFileIsNone() throws IOException {
        assertThat(failure(() -> identityFile("# mine\n\n" + KEY.publicKey())))
                .contains("identity.txt:3: this is a public key, which only encrypts");
        assertThat(failure(() -> identityFile(KEY.identity().reveal().replaceFirst(".$", ""))))
                .contains("identity.txt:1: this identity is incomplete or has a typing error");
        assertThat(failure(() -> identityFile("hunter2")))
                .contains("no X25519 identity")
                .doesNotContain("hunter2");
        assertThat(failure(() -> identityFile("# nothing"))).contains("holds no identity");
        assertThat(failure(() -> identityFile("age-encryption.org/v1\n-> scrypt")))
                .contains("is itself encrypted");
        assertThat(failure(() -> Identities.read(folder.resolve("none")))).contains("cannot be read (NoSuchFile");
        assertThat(KEY.identities().withPassphrase(new Secret("hunter2")).toString())
                .doesNotContain("hunter2", "AGE-SECRET-KEY");
    }

    /** A lost connection is no damaged file. */
    @Test
    void failuresBelowKeepTheirOwnException() throws IOException {
        var sealed = KEY.seal(new byte[500_000]);
        var lost = new IOException("connection lost");
        var half = new SequenceInputStream(new ByteArrayInputStream(sealed, 0, sealed.length - 9), new InputStream() {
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
                        () -> SealedInput.open("prod.db", half, KEY.identities())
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
                        () -> SealedOutput.to(target, Recipients.of(List.of())).close()))
                .isSameAs(full);
    }

    private Identities identityFile(String text) throws IOException {
        return Identities.read(Files.writeString(folder.resolve("identity.txt"), text));
    }

    private static byte[] read(byte[] sealed, Identities identities) throws IOException {
        try (var in = SealedInput.open("prod.db", new ByteArrayInputStream(sealed), identities)) {
            return in.readAllBytes();
        }
    }

    private static String failure(ThrowingCallable action) {
        var failure = Optional.ofNullable(catchThrowableOfType(SealFailure.class, action))
                .orElseThrow();
        return failure.kind() + ": " + failure.getMessage() + " = " + failure.next();
    }
}
