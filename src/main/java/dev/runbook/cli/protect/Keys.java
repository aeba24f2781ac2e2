package dev.runbook.cli.protect;

import dev.runbook.api.model.SensitiveString;
import dev.runbook.cli.terminal.AtomicFile;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.crypto.AgeDecryptionKeys;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.engine.crypto.SshSigner;
import dev.runbook.engine.formats.io.OwnerOnly;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.etcd.history.protection.ProtectionSettings;
import dev.runbook.etcd.history.protection.RecoveryFile;
import dev.runbook.etcd.history.protection.ServiceLayout;
import dev.runbook.etcd.history.protection.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The keys of an installation. A key that exists is always used again, so that a recovery file stays valid.
 *
 * @param recovery empty if the operator has taken the recovery file away
 * @param isNew whether {@code file} has yet to be written
 */
record Keys(
        String recipient,
        SensitiveString signingKey,
        AgeDecryptionKeys serviceKey,
        Optional<RecoveryFile> recovery,
        Path file,
        boolean isNew) {
    /**
     * @param installed the settings of the installed service
     * @param identity the recovery file, or a plain age key of earlier backups
     * @param defaultFile where a new recovery file is written
     */
    static Keys select(
            ProtectionSettings settings,
            Optional<ProtectionSettings> installed,
            Optional<Path> identity,
            Path defaultFile)
            throws UsageException, IOException {
        var store = settings.findStore().orElseThrow();
        var file = identity.orElse(defaultFile);
        var recovery = RecoveryFile.read(file);
        var knownStore = recovery.map(RecoveryFile::store).or(() -> installed.flatMap(ProtectionSettings::findStore));
        if (knownStore.isPresent() && !knownStore.get().equals(store)) {
            throw new UsageException("the recovery file"
                    + (recovery.isPresent() ? " " + file : " of the installed service") + " names the store "
                    + knownStore.get() + "; to move to " + store
                    + ", change its line `# store:`, and pass it with --identity."
                    + " Another cluster needs a store with another last directory");
        }
        boolean isNew = recovery.isEmpty() && installed.isEmpty();
        if (isNew) {
            if (Files.exists(defaultFile)) {
                throw new UsageException(
                        defaultFile
                                + " exists, and is never overwritten; pass it with --identity, or run this command in another directory");
            }
            var ownKey = settings.find(Setting.SIGN_WITH).map(Path::of);
            file = defaultFile;
            recovery = Optional.of(new RecoveryFile(
                    store,
                    identity.isPresent() ? AgeDecryptionKeys.read(identity.get()) : AgeDecryptionKeys.generate(),
                    ownKey.isPresent() ? readSigningKey(ownKey.get()) : SshSigner.generateKey()));
        }
        var installedRecipient = installed.flatMap(own -> own.find(Setting.ENCRYPT_TO));
        var recipient = recovery.map(found -> found.key().deriveRecipient())
                .or(() -> installedRecipient)
                .orElseThrow();
        if (installedRecipient.filter(key -> !key.equals(recipient)).isPresent()) {
            throw new UsageException(file
                    + " is not the recovery file of the installed service; pass that file with --identity, or none");
        }
        // With `service_key: false`, no setting names this file, but earlier backups are encrypted to it.
        var serviceFile = Optional.of(ServiceLayout.ofStore(store).serviceKey()).filter(Files::exists);
        return new Keys(
                recipient,
                recovery.isPresent()
                        ? recovery.get().signingKey()
                        : readSigningKey(Path.of(installed.orElseThrow().get(Setting.SIGN_WITH))),
                serviceFile.isPresent() ? AgeDecryptionKeys.read(serviceFile.get()) : AgeDecryptionKeys.generate(),
                recovery,
                file,
                isNew);
    }

    private static SensitiveString readSigningKey(Path file) throws IOException {
        var _ = SshSigner.read(file, Optional.empty());
        return new SensitiveString(TextFile.read(file, file.toString(), BackupCryptoException::ofKeyFile));
    }

    SshSigner toSigner() throws BackupCryptoException {
        return SshSigner.parse(signingKey.reveal(), "the signing key", Optional.empty());
    }

    /** Writes a new recovery file, and makes it durable before any backup needs it. */
    void save() throws UsageException {
        if (isNew) {
            try {
                Files.createFile(file, OwnerOnly.FILE);
            } catch (IOException e) {
                throw new UsageException("cannot create " + file + " ("
                        + e.getClass().getSimpleName() + "); run this command in another directory");
            }
            AtomicFile.writePrivate(file, recovery.orElseThrow().format().reveal());
        }
    }
}
