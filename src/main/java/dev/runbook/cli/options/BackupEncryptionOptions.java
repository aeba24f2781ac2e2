package dev.runbook.cli.options;

import dev.runbook.etcd.history.protection.ProtectionSettings;
import dev.runbook.etcd.history.protection.Setting;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options for encrypting and signing a new backup. */
public final class BackupEncryptionOptions {
    @Spec(Spec.Target.MIXEE)
    CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--encrypt-to",
            paramLabel = "age1...",
            description = "Encrypt the backup to this age public key. Can be repeated.")
    List<String> recipients = new ArrayList<>();

    @Option(
            names = "--allow-unencrypted",
            description = "Do not encrypt the backup. Anyone who can read the store can then read every Secret in the"
                    + " cluster.")
    boolean unencrypted;

    @Option(
            names = "--sign-with",
            paramLabel = "FILE",
            description = "Sign the backup manifest with this private SSH key. The key must not have a passphrase.")
    @Nullable
    Path signingKey;

    ProtectionSettings declared = ProtectionSettings.DEFAULTS;

    /** Returns the declared settings, in which these options replace the keys. */
    public ProtectionSettings toSettings() {
        return declared.with(Setting.ENCRYPT_TO, recipients())
                .with(
                        Setting.SIGN_WITH,
                        signingKey().map(Path::toString).stream().toList());
    }

    /** Returns the age public keys. The list is empty only if the user has allowed an unencrypted backup. */
    public List<String> recipients() {
        var keys = recipients.isEmpty() && !unencrypted ? declared.list(Setting.ENCRYPT_TO) : recipients;
        if (keys.isEmpty() && !unencrypted) {
            throw new ParameterException(
                    spec.commandLine(),
                    "the backup contains every Secret in the cluster and would not be encrypted; pass --encrypt-to"
                            + " with the public key printed by `age-keygen -o FILE`, or pass --allow-unencrypted");
        }
        return keys.stream().map(String::strip).toList();
    }

    public Optional<Path> signingKey() {
        return Optional.ofNullable(signingKey)
                .or(() -> declared.find(Setting.SIGN_WITH).map(Path::of));
    }
}
