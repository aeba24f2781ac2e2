package dev.runbook.backup.catalogue;

import dev.runbook.backup.BackupJson;
import dev.runbook.backup.BackupManifest;
import dev.runbook.backup.BackupName;
import dev.runbook.backup.bundle.HostArchive;
import dev.runbook.seal.AllowedSigners;
import dev.runbook.seal.SealFailure;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Verifies the signatures of backup manifests. A manifest holds the hashes of its part, so its signature covers the part too. */
public final class ManifestSignature {
    private ManifestSignature() {}

    /**
     * Verifies a host archive on the controller against {@code HOST.json} and {@code HOST.json.sig} next to it, as {@code runbook
     * backups fetch --files} writes them.
     *
     * @throws SealFailure if the archive is not the one that an allowed signer signed
     */
    public static void verifyArchive(AllowedSigners signers, Path tar) throws IOException {
        var manifestFile = HostArchive.manifestOf(tar);
        var signatureFile = Path.of(manifestFile + ".sig");
        if (!Files.exists(manifestFile) || !Files.exists(signatureFile)) {
            throw unsigned(tar.toString());
        }
        var json = Files.readAllBytes(manifestFile);
        BackupManifest manifest;
        try {
            manifest = BackupJson.manifest(json);
        } catch (BackupJson.Unreadable e) {
            throw changed(manifestFile + " cannot be read: " + e.getMessage());
        }
        var backup = BackupName.parse(manifest.backup()).orElseThrow(() -> changed(manifestFile + " names no backup"));
        verify(signers, manifestFile.toString(), json, Optional.of(Files.readString(signatureFile)), backup);
        try (var bytes = new MeasuredInput(Files.newInputStream(tar), _ -> {})) {
            bytes.transferTo(OutputStream.nullOutputStream());
            if (!bytes.sha256().equalsIgnoreCase(manifest.stored().plainSha256())) {
                throw changed(tar + " is not the archive that " + manifestFile + " describes");
            }
        }
    }

    /** Checks the signer as of the time of the backup, because a key that is retired today may have been valid then. */
    static void verify(AllowedSigners signers, String name, byte[] json, Optional<String> signature, BackupName backup)
            throws SealFailure {
        signers.verify(
                name, json, signature.orElseThrow(() -> unsigned(name)), BackupManifest.NAMESPACE, backup.taken());
    }

    private static SealFailure unsigned(String name) {
        return new SealFailure(
                SealFailure.Kind.UNTRUSTED,
                name + " is not signed",
                "use a signed backup, or leave out --allowed-signers if you trust everyone who can write to the store");
    }

    private static SealFailure changed(String message) {
        return new SealFailure(
                SealFailure.Kind.BAD_SIGNATURE, message, "fetch the files again with `runbook backups fetch --files`");
    }
}
