package dev.runbook.engine.runtime.journal;

import dev.runbook.api.model.SecretMasker.OutputPolicy;
import dev.runbook.engine.formats.io.OwnerOnly;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Set;

/**
 * Lists the texts in a journal that output must mask, one on each line. A later command such as {@code runs show} no
 * longer has the variables whose names made them secrets. The file holds nothing that the journal does not hold.
 */
final class MaskedValuesFile {
    private final Path path;
    private final Set<String> written = new HashSet<>();

    MaskedValuesFile(Path journal) {
        path = locate(journal);
    }

    private static Path locate(Path journal) {
        return journal.resolveSibling("masked");
    }

    /** Makes the current command mask the values of a journal. */
    static void load(Path journal) throws IOException {
        if (Files.exists(locate(journal))) {
            // A crash may have cut the last character, which Files.readString would reject.
            new String(Files.readAllBytes(locate(journal)), StandardCharsets.UTF_8)
                    .lines()
                    .forEach(OutputPolicy.current()::addStoredSecret);
        }
    }

    /** Adds the secrets in a record that is about to be written. */
    synchronized void addSecretsIn(String record) throws IOException {
        for (var value : OutputPolicy.current().listSecretsIn(record)) {
            if (!written.contains(value)) {
                if (!Files.exists(path)) {
                    Files.createFile(path, OwnerOnly.FILE);
                }
                Files.writeString(path, "\n" + value, StandardOpenOption.APPEND, StandardOpenOption.DSYNC);
                written.add(value);
            }
        }
    }
}
