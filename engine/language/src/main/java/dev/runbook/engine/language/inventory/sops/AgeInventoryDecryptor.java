package dev.runbook.engine.language.inventory.sops;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.engine.crypto.DecodingStreams;
import dev.runbook.engine.formats.io.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Decrypts variables files that are entirely encrypted with age. */
public final class AgeInventoryDecryptor {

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

    /** Returns the plaintext of a fully age-encrypted file. On failure, reports the error and returns empty. */
    public Optional<String> decryptFile(Path path, SourcePosition position) {
        try (var in = Files.newInputStream(path);
                var plain = DecodingStreams.openEncodedOrPlain(
                        position.file(), in, findIdentities().identities())) {
            return Optional.of(TextFile.decode(plain));
        } catch (BackupCryptoException e) {
            problems.accept(Problem.at(
                            position,
                            "age-file",
                            e.getMessage() + (isMissingIdentity(e) ? describeSearchedLocations() : "")
                                    + "; the variables in this file are unknown",
                            isMissingIdentity(e) ? IDENTITY_HINT : e.hint())
                    .asWarning());
        } catch (IOException e) {
            problems.accept(TextFile.describe(e, path, "the decrypted content of " + position.file()));
        }
        return Optional.empty();
    }
}
