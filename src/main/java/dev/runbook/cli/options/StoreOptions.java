package dev.runbook.cli.options;

import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that provide the keys for decrypting and verifying stored backups. */
public final class StoreOptions {
    @Option(
            names = "--identity",
            paramLabel = "FILE",
            description = "File with age identities that decrypt backups. Default: the file that RUNBOOK_AGE_IDENTITY"
                    + " names.")
    @Nullable
    Path identity;

    @Option(
            names = "--passphrase-file",
            paramLabel = "FILE",
            description = "Read the passphrase of backups from the first line of a file.")
    @Nullable
    Path passphraseFile;

    @Option(
            names = "--allowed-signers",
            paramLabel = "FILE",
            description = "Only use backups that are signed by a key of this file, in OpenSSH's format (see"
                    + " ssh-keygen(1), ALLOWED SIGNERS).")
    @Nullable
    Path allowedSigners;

    public Optional<Path> identity() {
        return Optional.ofNullable(identity);
    }

    public Optional<Path> passphraseFile() {
        return Optional.ofNullable(passphraseFile);
    }

    public Optional<Path> allowedSigners() {
        return Optional.ofNullable(allowedSigners);
    }
}
