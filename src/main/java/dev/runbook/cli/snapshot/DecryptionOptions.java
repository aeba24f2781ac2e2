package dev.runbook.cli.snapshot;

import dev.runbook.cli.inventory.ClusterSession;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.etcd.cluster.facts.EncryptionConfigFile;
import dev.runbook.etcd.cluster.kms.KmsDataKeys;
import dev.runbook.etcd.core.encryption.EncryptionConfiguration;
import dev.runbook.etcd.core.encryption.EncryptionConfiguration.DecryptionException;
import dev.runbook.etcd.core.store.MvccKeyValue;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that provides the keys for values that the API servers encrypted. */
public final class DecryptionOptions {
    @Option(
            names = "--encryption-config",
            paramLabel = "FILE",
            description =
                    "Decrypt values with the keys in this EncryptionConfiguration file, which is the file passed to"
                            + " the API server with --encryption-provider-config.")
    @Nullable
    Path file;

    private @Nullable EncryptionConfiguration configuration;

    /** Returns the value of a key, decrypted if an EncryptionConfiguration was provided. */
    byte[] decryptValue(MvccKeyValue key) throws UsageException {
        try {
            return decrypt(key);
        } catch (DecryptionException e) {
            throw new UsageException(key.keyAsString() + ": " + e.getMessage()
                    + "; use the encryption configuration that was active when the value was written");
        }
    }

    /** Decrypts an etcd value. If decryption fails, returns the stored value, whose prefix names the encryption key. */
    byte[] decryptValueIfPossible(MvccKeyValue key) throws UsageException {
        try {
            return decrypt(key);
        } catch (DecryptionException encrypted) {
            return key.valueBytes();
        }
    }

    private byte[] decrypt(MvccKeyValue key) throws UsageException, DecryptionException {
        if (file == null) {
            return key.valueBytes();
        }
        if (configuration == null) {
            configuration = readEncryptionConfiguration(file);
        }
        return configuration.decrypt(key.keyAsBytes(), key.valueBytes());
    }

    /** Returns this option for a suggested command. */
    public List<String> toArguments() {
        return file == null ? List.of() : List.of("--encryption-config", file.toString());
    }

    public Optional<EncryptionConfiguration> loadConfiguration() throws UsageException {
        return file == null ? Optional.empty() : Optional.of(readEncryptionConfiguration(file));
    }

    /**
     * Returns the configuration that the option names, or else that of an API server on the hosts, which stays in memory.
     * While the session is open, the configuration can use the KMS plugins of the hosts.
     */
    public Optional<EncryptionConfiguration> loadConfiguration(Terminal terminal, ClusterSession session)
            throws UsageException {
        var kms = new KmsDataKeys(
                session.facts().hosts().values(),
                session.fleet()::node,
                failure -> terminal.printNote("warning: " + failure));
        return findConfiguration(terminal, session).map(configuration -> configuration.withKms(kms));
    }

    private Optional<EncryptionConfiguration> findConfiguration(Terminal terminal, ClusterSession session)
            throws UsageException {
        for (var host : session.facts().hosts().values()) {
            var text = host.encryption().flatMap(EncryptionConfigFile::text);
            if (file == null && text.isPresent()) {
                try {
                    return Optional.of(EncryptionConfiguration.parse(text.get().reveal()));
                } catch (IllegalArgumentException e) {
                    terminal.printNote(
                            "warning: ignoring the encryption configuration on " + host.host() + ": " + e.getMessage());
                }
            }
        }
        return loadConfiguration();
    }

    private static EncryptionConfiguration readEncryptionConfiguration(Path file) throws UsageException {
        try {
            return EncryptionConfiguration.parse(TextFile.read(file, file.toString(), UsageException::new));
        } catch (IllegalArgumentException e) {
            throw new UsageException(file + ": " + e.getMessage());
        }
    }
}
