package dev.runbook.cli.options;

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
            description = "Age public key of those who can decrypt the backup; may be given several times.")
    List<String> recipients = new ArrayList<>();

    @Option(
            names = "--allow-unencrypted",
            description = "Do not encrypt: whoever reads the store reads every Secret of the cluster.")
    boolean unencrypted;

    @Option(
            names = "--sign-with",
            paramLabel = "FILE",
            description = "Private SSH key without a passphrase that signs the backup's manifest.")
    @Nullable
    Path signingKey;

    /** Returns the age public keys. The list is empty only if the operator has allowed an unencrypted backup. */
    public List<String> recipients() {
        if (recipients.isEmpty() && !unencrypted) {
            throw new ParameterException(
                    spec.commandLine(),
                    "the backup would not be encrypted, and has every Secret of the cluster; give --encrypt-to with the"
                            + " public key that `age-keygen -o FILE` prints, or --allow-unencrypted");
        }
        return List.copyOf(recipients);
    }

    public Optional<Path> signingKey() {
        return Optional.ofNullable(signingKey);
    }
}
