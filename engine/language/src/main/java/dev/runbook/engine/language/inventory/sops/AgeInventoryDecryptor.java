package dev.runbook.engine.language.inventory.sops;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.engine.crypto.DecodingStreams;
import dev.runbook.engine.formats.yaml.SourceText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Decrypts variables files that are entirely encrypted with age. */
public final class AgeInventoryDecryptor {
    private static final int MAX_HEADER_BYTES = 64;
    private static final int MAX_PLAINTEXT_BYTES = 16 << 20;
    private static final String IDENTITY_HINT =
            "set SOPS_AGE_KEY_FILE to an age identity file that can decrypt the data";

    private final AgeIdentities identities;
    private final Consumer<Problem> problems;
    private Optional<AgeIdentities.SearchResult> searchResult = Optional.empty();

    public AgeInventoryDecryptor(AgeIdentities identities, Consumer<Problem> problems) {
        this.identities = identities;
        this.problems = problems;
    }

    private static boolean isMissingIdentity(BackupCryptoException failure) {
        return failure.kind() == BackupCryptoException.FailureKind.WRONG_KEY
                || failure.kind() == BackupCryptoException.FailureKind.LOCKED;
    }

    /** Lists the locations that were searched for age identities, as a suffix for an error message. */
    private String describeSearchedLocations() {
        var locations = searchResult.map(AgeIdentities.SearchResult::locations).orElse(List.of());
        return locations.isEmpty() ? "" : " (searched " + String.join(", ", locations) + ")";
    }

    private AgeIdentities.SearchResult findIdentities() throws BackupCryptoException {
        if (searchResult.isEmpty()) {
            searchResult = Optional.of(identities.find());
        }
        return searchResult.get();
    }

    private byte[] decryptCiphertext(String name, InputStream ciphertext) throws IOException {
        try (var plain = DecodingStreams.openEncodedOrPlain(
                name, ciphertext, findIdentities().identities())) {
            var bytes = plain.readNBytes(MAX_PLAINTEXT_BYTES + 1);
            if (bytes.length > MAX_PLAINTEXT_BYTES) {
                throw new BackupCryptoException(
                        BackupCryptoException.FailureKind.UNSUPPORTED,
                        "the decrypted content of " + name + " is larger than 16 MiB",
                        "check that you specified the correct encrypted file, or split the file into smaller files");
            }
            return bytes;
        }
    }

    /** Returns the first line of a file that is entirely age-encrypted, or empty for any other file. */
    public static Optional<SourceText> readEncryptedHeader(Path path, String name) {
        try (var in = Files.newInputStream(path)) {
            var start = in.readNBytes(MAX_HEADER_BYTES);
            return DecodingStreams.hasAgeHeader(start)
                    ? Optional.of(SourceText.ofFile(
                            name,
                            new String(start, ISO_8859_1).lines().findFirst().orElse("")))
                    : Optional.empty();
        } catch (IOException e) {
            // Ignore the I/O error here. The inventory loader reports it when it reads the file.
            return Optional.empty();
        }
    }

    /** Returns the plaintext of a fully age-encrypted file. On failure, reports the error and returns empty. */
    public Optional<String> decryptFile(Path path, SourcePosition position) {
        try (var in = Files.newInputStream(path)) {
            return Optional.of(new String(decryptCiphertext(position.file(), in), UTF_8));
        } catch (BackupCryptoException e) {
            problems.accept(Problem.at(
                            position,
                            "age-file",
                            e.getMessage() + (isMissingIdentity(e) ? describeSearchedLocations() : "")
                                    + "; the variables in this file are unknown",
                            isMissingIdentity(e) ? IDENTITY_HINT : e.hint())
                    .asWarning());
        } catch (IOException e) {
            problems.accept(Problem.at(
                    position,
                    "file-unreadable",
                    "cannot read " + position.file() + ": " + e.getMessage(),
                    "check the file permissions"));
        }
        return Optional.empty();
    }
}
