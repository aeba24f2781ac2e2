package dev.runbook.cli.options;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.etcd.history.protection.ProtectionSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that provide the keys for decrypting and verifying stored backups. */
public final class BackupKeyOptions {
    @Option(
            names = "--identity",
            paramLabel = "FILE",
            description =
                    "The recovery file, or another file of age identities for decrypting backups. Default: the file specified by"
                            + " RUNBOOK_AGE_IDENTITY.")
    @Nullable
    Path identity;

    @Option(
            names = "--passphrase-file",
            paramLabel = "FILE",
            description = "Read the backup passphrase from the first line of a file.")
    @Nullable
    Path passphraseFile;

    @Option(
            names = "--allowed-signers",
            paramLabel = "FILE",
            description =
                    "Accept only backups that are signed by a key in this OpenSSH allowed signers file (see ALLOWED"
                            + " SIGNERS in ssh-keygen(1)).")
    @Nullable
    Path allowedSigners;

    ProtectionSettings declared = ProtectionSettings.DEFAULTS;

    /** Returns the settings of the command's inventory and recovery file. */
    public ProtectionSettings declared() {
        return declared;
    }

    /** Returns options that have only the given settings. */
    public static BackupKeyOptions ofDeclared(ProtectionSettings settings) {
        var options = new BackupKeyOptions();
        options.declared = settings;
        return options;
    }

    /** Returns the identity file that the user has named, in an option or in the environment. */
    public Optional<Path> findIdentityFile(CommandEnvironment environment) {
        return ageIdentityFile().or(() -> environment.findPathVariable("RUNBOOK_AGE_IDENTITY"));
    }

    /** Returns the arguments that give another command the same keys. */
    public List<String> toArguments() {
        var arguments = new ArrayList<String>();
        ageIdentityFile().ifPresent(file -> arguments.addAll(List.of("--identity", file.toString())));
        passphraseFile().ifPresent(file -> arguments.addAll(List.of("--passphrase-file", file.toString())));
        allowedSigners().ifPresent(file -> arguments.addAll(List.of("--allowed-signers", file.toString())));
        return arguments;
    }

    public Optional<Path> ageIdentityFile() {
        return Optional.ofNullable(identity);
    }

    public Optional<Path> passphraseFile() {
        return Optional.ofNullable(passphraseFile);
    }

    public Optional<Path> allowedSigners() {
        return Optional.ofNullable(allowedSigners);
    }
}
