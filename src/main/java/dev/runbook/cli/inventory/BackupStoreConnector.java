package dev.runbook.cli.inventory;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.cli.options.BackupKeyOptions;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.crypto.AgeDecryptionKeys;
import dev.runbook.engine.crypto.AllowedSigners;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.etcd.backup.DefaultSftpDialer;
import dev.runbook.etcd.backup.catalog.BackupException;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.writer.DefaultBackupWriter;
import dev.runbook.etcd.cluster.lineage.Lineage;
import dev.runbook.etcd.history.protection.Setting;
import dev.runbook.etcd.history.store.BackupAccess;
import dev.runbook.etcd.history.store.BackupTransport;
import dev.runbook.etcd.history.store.JournalLineages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Opens backup stores with the keys from the options, the environment and the user's SSH settings. */
public record BackupStoreConnector(BackupKeyOptions keys, ConnectionOptions connections) implements BackupAccess {
    @Override
    public BackupStore openStore(String url) throws IOException {
        try {
            return DefaultSftpDialer.createStoreFactory(new CliHostConnector(connections)
                            .createConnector(Optional.empty())
                            .ssh())
                    .open(url);
        } catch (UsageException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    public DefaultBackupWriter createWriter() throws UsageException {
        return BackupTransport.createWriter(new CliHostConnector(connections)
                .createConnector(Optional.empty())
                .controller());
    }

    @Override
    public Optional<Problem> checkUnsignedFile(Path snapshot) {
        return keys.allowedSigners()
                .map(_ -> Problem.onCommandLine(
                        "bad-signature",
                        "--allowed-signers accepts only signed backups, and the file " + snapshot + " has no signature",
                        "name the backup in its store instead of the file, or omit --allowed-signers if you trust"
                                + " the file"));
    }

    @Override
    public Optional<AllowedSigners> readAllowedSigners() throws IOException {
        var file = keys.allowedSigners();
        if (file.isPresent()) {
            return Optional.of(AllowedSigners.read(file.get()));
        }
        var key = keys.declared().find(Setting.SIGNED_BY);
        return key.isEmpty() ? Optional.empty() : Optional.of(AllowedSigners.of(key.get(), "the declared signing key"));
    }

    @Override
    public AgeDecryptionKeys readAgeIdentities() throws IOException {
        // A copy of the inventory on another machine names a key that is not there.
        var file = keys.findIdentityFile(connections.environment())
                .or(() -> keys.declared().find(Setting.IDENTITY).map(Path::of).filter(Files::isReadable));
        var identities = file.isEmpty() ? AgeDecryptionKeys.NONE : AgeDecryptionKeys.read(file.get());
        return keys.passphraseFile().isEmpty()
                ? identities
                : identities.withPassphrase(readPassphrase(keys.passphraseFile().get()));
    }

    private static SensitiveString readPassphrase(Path file) throws IOException {
        var lines = TextFile.read(file, "--passphrase-file " + file, BackupCryptoException::ofKeyFile)
                .lines()
                .toList();
        if (lines.isEmpty() || lines.getFirst().isEmpty()) {
            throw new BackupException(
                    "the first line of --passphrase-file " + file + " is empty", "put the passphrase on that line");
        }
        return new SensitiveString(lines.getFirst());
    }

    @Override
    public List<Lineage> readJournalLineages() {
        try {
            return JournalLineages.read(new StateDirectory(connections.environment()).openRunStore());
        } catch (IOException e) {
            connections
                    .environment()
                    .printWarningAtExit("cannot check the journals for a successor of this cluster: " + e.getMessage());
            return List.of();
        }
    }

    @Override
    public Optional<Integer> askForBackup(List<String> descriptions) {
        return ask("The cluster has split, and no record shows which side is current.", descriptions);
    }

    @Override
    public Optional<Integer> askAfterLoss(List<String> descriptions) {
        return ask("The cluster has lost data, so the newest backup lacks writes of an earlier backup.", descriptions);
    }

    private Optional<Integer> ask(String reason, List<String> descriptions) {
        var lines = new ArrayList<>(List.of(reason));
        var numbers = new ArrayList<String>();
        for (var description : descriptions) {
            numbers.add(Integer.toString(numbers.size() + 1));
            lines.add("  " + numbers.getLast() + ": " + description);
        }
        lines.add("Enter the number of the backup to use: ");
        return connections
                .environment()
                .console()
                .map(console -> numbers.indexOf(Terminal.ask(console, lines)))
                .filter(index -> index >= 0);
    }

    @Override
    public boolean confirm(List<String> lines) {
        return connections
                .environment()
                .console()
                .filter(console -> Terminal.ask(console, lines).matches("(?i)y|yes"))
                .isPresent();
    }
}
