package dev.runbook.cli.snapshot;

import dev.runbook.cli.terminal.UsageError;
import dev.runbook.etcd.atrest.CannotDecrypt;
import dev.runbook.etcd.atrest.EncryptionConfiguration;
import dev.runbook.etcd.store.StoredKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Keys for values that the API servers encrypted. */
public final class DecryptionOptions {
    @Option(
            names = "--encryption-config",
            paramLabel = "FILE",
            description = "Decrypt values with the keys of this EncryptionConfiguration, the file that an API server's"
                    + " --encryption-provider-config names.")
    @Nullable
    Path file;

    private @Nullable EncryptionConfiguration configuration;

    /** A key's value, decrypted where a configuration is given. */
    byte[] valueOf(StoredKey key) throws UsageError {
        try {
            return opened(key);
        } catch (CannotDecrypt e) {
            throw new UsageError(
                    key.nameText() + " " + e.getMessage() + "; use the configuration of the time when it was written");
        }
    }

    /** The same, and the value as it is stored where it cannot be decrypted: its envelope says by which key it is encrypted. */
    byte[] valueWherePossible(StoredKey key) throws UsageError {
        try {
            return opened(key);
        } catch (CannotDecrypt encrypted) {
            return key.valueBytes();
        }
    }

    private byte[] opened(StoredKey key) throws UsageError, CannotDecrypt {
        if (file == null) {
            return key.valueBytes();
        }
        if (configuration == null) {
            configuration = read(file);
        }
        return configuration.open(key.nameBytes(), key.valueBytes());
    }

    public Optional<EncryptionConfiguration> configuration() throws UsageError {
        return file == null ? Optional.empty() : Optional.of(read(file));
    }

    private static EncryptionConfiguration read(Path file) throws UsageError {
        try {
            return EncryptionConfiguration.parse(Files.readString(file));
        } catch (IOException e) {
            throw new UsageError("cannot read " + file + "; check its name, and who may read it");
        } catch (IllegalArgumentException e) {
            throw new UsageError(file + " " + e.getMessage());
        }
    }
}
