package dev.runbook.etcd.history.protection;

import dev.runbook.api.model.SensitiveString;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.crypto.AgeDecryptionKeys;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.engine.crypto.SshSigner;
import dev.runbook.engine.formats.io.TextFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Everything that a recovery needs apart from credentials. The file is an age identity file, whose comments hold the other
 * values, so {@code age -d -i} can decrypt a backup without this program.
 *
 * @param signingKey the text of a private SSH key
 */
public record RecoveryFile(String store, AgeDecryptionKeys key, SensitiveString signingKey) {
    private static final String HEADER = "runbook recovery file 1";
    private static final Pattern STORE = Pattern.compile("(?m)^store:(.*)");
    private static final Pattern SIGNING_KEY = Pattern.compile("(?s)-----BEGIN .*-----END [A-Z ]+-----");

    /** Returns empty for any other file, including one that the reader of age keys will report as unreadable. */
    public static Optional<RecoveryFile> read(Path file) throws UsageException, BackupCryptoException {
        var name = file.toString();
        var text = Files.isRegularFile(file)
                ? TextFile.readSource(file, name, _ -> {}).orElse("")
                : "";
        if (!text.contains(HEADER)) {
            return Optional.empty();
        }
        var comments =
                text.lines().map(line -> line.strip().replaceFirst("^# *", "")).collect(Collectors.joining("\n"));
        var store = STORE.matcher(comments);
        var signingKey = SIGNING_KEY.matcher(comments);
        if (!store.find() || !signingKey.find()) {
            throw new UsageException(
                    "the recovery file " + name + " lacks the line `# store:` or the signing key; use a complete copy");
        }
        var settings = ProtectionSettings.DEFAULTS.withChecked(
                name + ": ", "store", List.of(store.group(1).strip()));
        var recovery = new RecoveryFile(
                settings.findStore().orElseThrow(),
                AgeDecryptionKeys.of(text, "the recovery file " + name, name),
                new SensitiveString(signingKey.group() + "\n"));
        var _ = SshSigner.parse(recovery.signingKey.reveal(), "the signing key in " + name, Optional.empty());
        return Optional.of(recovery);
    }

    /** Returns the store and the public keys. */
    public ProtectionSettings toSettings() throws BackupCryptoException {
        var signer = SshSigner.parse(signingKey.reveal(), "the signing key", Optional.empty());
        return ProtectionSettings.DEFAULTS
                .with(Setting.STORE, List.of(store))
                .with(Setting.ENCRYPT_TO, List.of(key.deriveRecipient()))
                .with(Setting.SIGNED_BY, List.of(signer.formatPublicKey()));
    }

    public SensitiveString format() {
        // The file outlives this machine, so its command has no option of this invocation.
        var restore = SuggestedCommand.of("apply", "restore-elsewhere", "-i", "INVENTORY", "--identity", "THIS_FILE")
                .format(SuggestedCommand.Invocation.NONE);
        var comments = """
                %s
                This file decrypts every backup in the store. Keep it secret, and away from the cluster and from the machine that protects it.
                To restore on new hosts: %s
                store: %s
                %s
                """.formatted(HEADER, restore, store, signingKey.reveal().strip());
        return new SensitiveString(
                comments.lines().map(line -> "# " + line + "\n").collect(Collectors.joining())
                        + key.format().reveal());
    }
}
