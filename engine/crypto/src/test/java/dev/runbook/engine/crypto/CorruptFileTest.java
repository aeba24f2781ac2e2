package dev.runbook.engine.crypto;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests that a corrupt file is never accepted as intact. */
class CorruptFileTest {
    private static final AgeKey KEY = AgeKey.generate();
    private static final byte[] SMALL = "a small backup".getBytes(UTF_8);

    /** The size in bytes of one encrypted age chunk. */
    private static final int BLOCK = (64 << 10) + 16;

    /**
     * The combined length in bytes of the age header's MAC, the newline after the MAC, and the nonce that starts the
     * payload.
     */
    private static final int MAC_AND_NONCE = 43 + 1 + 16;

    @Test
    void rejectsFileWithAnyModifiedByte() throws IOException {
        var encoded = KEY.encode(SMALL);
        assertThat(read(encoded)).isEqualTo(SMALL);
        for (int position = 0; position < encoded.length; position++) {
            for (int bit = 0; bit < 8; bit += 5) {
                var damaged = encoded.clone();
                damaged[position] ^= (byte) (1 << bit);
                assertRejected(damaged, "changed byte " + position);
            }
        }
    }

    @Test
    void rejectsFileTruncatedAtAnyOffset() throws IOException {
        var encoded = KEY.encode(SMALL);
        for (int size = 0; size < encoded.length; size++) {
            assertRejected(Arrays.copyOf(encoded, size), size + " bytes left");
        }
    }

    /** Individually valid encrypted chunks may still have been removed, duplicated, reordered or appended. */
    @Test
    void rejectsEncryptedFileWithMissingReorderedOrExtraChunks() throws IOException {
        var plain = new byte[300_000];
        new Random(1).nextBytes(plain);
        var encoded = KEY.encode(plain);
        assertThat(read(encoded)).isEqualTo(plain);
        int header = new String(encoded, ISO_8859_1).indexOf("\n--- ") + "\n--- ".length() + MAC_AND_NONCE;
        int rest = encoded.length % BLOCK;
        for (int blocks = 0; blocks < 4; blocks++) {
            assertRejected(Arrays.copyOf(encoded, rest + blocks * BLOCK), "whole blocks cut off");
            assertRejected(Arrays.copyOf(encoded, header + blocks * BLOCK), "all after whole blocks cut off");
            assertRejected(Arrays.copyOf(encoded, encoded.length + 1 + blocks * BLOCK), "appended to");
        }
        var exchanged = encoded.clone();
        System.arraycopy(encoded, header, exchanged, header + BLOCK, BLOCK);
        assertRejected(exchanged, "a block in another's place");
    }

    /** Without encryption, the zstd checksum protects the content but not every bit of the frame header. */
    @Test
    void neverReturnsWrongDataFromCorruptCompressedFile() throws IOException {
        var encoded = AgeKey.encode(SMALL, AgeRecipients.of(List.of()));
        for (int position = 0; position < encoded.length; position++) {
            for (int bit = 0; bit < 8; bit++) {
                var damaged = encoded.clone();
                damaged[position] ^= (byte) (1 << bit);
                try {
                    assertThat(read(damaged)).as("byte " + position).isEqualTo(SMALL);
                } catch (BackupCryptoException e) {
                    assertThat(e.hint()).isNotEmpty();
                }
            }
        }
        for (int size = 0; size < encoded.length; size++) {
            assertRejected(Arrays.copyOf(encoded, size), size + " bytes left");
        }
    }

    private static void assertRejected(byte[] damaged, String description) {
        assertThatThrownBy(() -> read(damaged)).as(description).isInstanceOf(BackupCryptoException.class);
    }

    /** Reads a file and checks that a caller who ignores a failure cannot read the data after the corruption. */
    private static byte[] read(byte[] encoded) throws IOException {
        InputStream in = DecodingStreams.open("backup", new ByteArrayInputStream(encoded), KEY.identities());
        try {
            return in.readAllBytes();
        } catch (IOException e) {
            assertThatThrownBy(() -> in.read()).isInstanceOf(BackupCryptoException.class);
            throw e;
        }
    }
}
