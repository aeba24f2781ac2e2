package dev.runbook.engine.language.inventory.sops;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.engine.crypto.DecodingStreams;
import dev.runbook.engine.formats.yaml.LineIndexedText;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Decrypts age-encrypted inventory content. Each file is decrypted at most once, and only when it is needed. */
public final class AgeInventoryDecryptor {
    private static final int MAX_HEADER_BYTES = 64;
    private static final int MAX_PLAINTEXT_BYTES = 16 << 20;
    private static final String IDENTITY_HINT =
            "set SOPS_AGE_KEY_FILE to an age identity file that can decrypt the data";

    private final AgeIdentities identities;
    private final Consumer<Problem> problems;
    private Optional<AgeIdentities.SearchResult> searchResult = Optional.empty();
    private final Map<String, SopsFile> files = new HashMap<>();
    private final Map<String, Map<SourcePosition, String>> values = new HashMap<>();

    public AgeInventoryDecryptor(AgeIdentities identities, Consumer<Problem> problems) {
        this.identities = identities;
        this.problems = problems;
    }

    /** Replaces each encrypted value in a SOPS file with a placeholder. Other files are returned unchanged. */
    public YamlValue read(YamlValue root) {
        return SopsFile.of(root)
                .map(file -> {
                    files.put(root.position().file(), file);
                    return file.maskEncryptedValues();
                })
                .orElse(root);
    }

    public static boolean isEncryptedValue(Scalar scalar) {
        return scalar.tag().equals(Optional.of(SopsFile.TAG));
    }

    /** Returns the plaintext of a SOPS-encrypted value, or empty if its file could not be decrypted. */
    public Optional<String> decryptValue(Scalar scalar) {
        return Optional.ofNullable(values.computeIfAbsent(scalar.position().file(), this::decryptAllValues)
                .get(scalar.position()));
    }

    private Map<SourcePosition, String> decryptAllValues(String name) {
        var file = files.get(name);
        if (file == null) {
            // The file is not a SOPS file, so the user must have added the !sops tag manually.
            return Map.of();
        }
        try {
            return file.decrypt(decryptDataKey(name, file));
        } catch (SopsFile.IntegrityException e) {
            problems.accept(Problem.at(
                    e.position(),
                    "sops-modified",
                    e.getMessage() + "; no values in this file were decrypted",
                    "save a copy of your changes, restore the file from version control, then reapply the changes with"
                            + " `sops "
                            + name + "`"));
        } catch (BackupCryptoException e) {
            problems.accept(Problem.at(file.metadataPosition(), "sops-key", String.valueOf(e.getMessage()), e.hint())
                    .asWarning());
        } catch (IOException e) {
            throw new IllegalStateException("unexpected I/O error while reading from memory", e);
        }
        return Map.of();
    }

    private byte[] decryptDataKey(String name, SopsFile file) throws IOException {
        var recipients = file.readRecipients();
        if (recipients.isEmpty()) {
            throw new BackupCryptoException(
                    BackupCryptoException.FailureKind.UNSUPPORTED,
                    "these SOPS values are encrypted with " + String.join(" and ", file.findOtherKeyTypes())
                            + ", but only age is supported",
                    "add an age recipient: `sops rotate -i --add-age age1... " + name + "`");
        }
        for (var recipient : recipients) {
            try {
                return decryptCiphertext(
                        name, new ByteArrayInputStream(recipient.dataKey().getBytes(US_ASCII)));
            } catch (BackupCryptoException e) {
                if (!isMissingIdentity(e)) {
                    throw e;
                }
            }
        }
        throw new BackupCryptoException(
                BackupCryptoException.FailureKind.WRONG_KEY,
                "these SOPS values are encrypted for "
                        + recipients.stream().map(SopsFile.Recipient::publicKey).collect(joining(" and ")) + ", but "
                        + (findIdentities().identities().keys().isEmpty()
                                ? "no age identity was found"
                                : "no matching age identity was found")
                        + describeSearchedLocations(),
                IDENTITY_HINT);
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
    public static Optional<LineIndexedText> readEncryptedHeader(Path path, String name) {
        try (var in = Files.newInputStream(path)) {
            var start = in.readNBytes(MAX_HEADER_BYTES);
            return DecodingStreams.hasAgeHeader(start)
                    ? Optional.of(new LineIndexedText(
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
                                    + "; the variables in this file are ignored",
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
