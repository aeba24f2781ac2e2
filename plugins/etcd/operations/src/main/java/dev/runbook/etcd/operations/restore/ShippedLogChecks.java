package dev.runbook.etcd.operations.restore;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.text.Durations;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.runtime.text.ControlCharacterEscaper;
import dev.runbook.etcd.backup.bundle.HostFileTarArchive;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import dev.runbook.etcd.core.config.MemberConfigException;
import dev.runbook.etcd.core.config.StaticPodManifest;
import dev.runbook.etcd.core.encryption.EncryptionConfiguration;
import dev.runbook.etcd.core.encryption.EncryptionPrefix;
import dev.runbook.etcd.core.history.LogClock;
import dev.runbook.etcd.core.history.LogOrigin;
import dev.runbook.etcd.core.history.LoggedChange;
import dev.runbook.etcd.core.history.ReplayWindow;
import dev.runbook.etcd.core.history.UnreachablePointException;
import dev.runbook.etcd.history.store.ShippedLog;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks a replay of a backup whose store has a shipped log. The entries may still come from the hosts. */
record ShippedLogChecks(ShippedLog shipped, ReplayWindow window) {
    static boolean isShipped(ReplayWindow window) {
        return window.source().origin() instanceof LogOrigin.InStore;
    }

    /** Throws if the store shows later writes than the given last entry. Otherwise returns the age of a shipped end. */
    Optional<Problem> checkEnd(long index) throws UnreachablePointException {
        var later =
                shipped.findLaterHistory().filter(_ -> isShipped(window) || window.end() != ReplayWindow.End.COMPLETE);
        if (shipped.hasEntriesAfter(index) || later.isPresent()) {
            var causes = shipped.failures().isEmpty() ? "" : " (" + String.join("; ", shipped.failures()) + ")";
            throw new UnreachablePointException(
                    UnreachablePointException.Reason.OUTSIDE_WINDOW,
                    ControlCharacterEscaper.escapeLine(
                            "the latest write cannot be reached, because the log in " + shipped.location()
                                    + later.map(time -> " begins again at " + time + " with another backup")
                                            .orElse(" has a gap")
                                    + causes + ". The last good point is revision " + window.lastRevision()
                                    + ", which has " + describeEnd(),
                            OutputStyle.PLAIN),
                    "if the store could not be read, try again. Otherwise, use a newer backup if there is one. To accept the loss of all later writes, pass -e until="
                            + window.lastRevision());
        }
        return Optional.of(Problem.onCommandLine(
                                "too-few-logs",
                                "the log in " + shipped.location() + " has " + describeEnd()
                                        + ", and no host has any later write",
                                "later writes are lost. If the old hosts can be brought back, do that first")
                        .asWarning())
                .filter(_ -> isShipped(window));
    }

    private String describeEnd() {
        var age = Duration.between(shipped.end(), Instant.now());
        return "the writes up to " + LogClock.format(shipped.end()) + " ("
                + Durations.describe(age.isNegative() ? Duration.ZERO : age.truncatedTo(ChronoUnit.SECONDS)) + " ago)";
    }

    /** Returns a warning if the replay stores a value that needs an encryption key which the host files lack. */
    Optional<Problem> checkKeys(List<HostFileTarArchive> archives, String backup, long index)
            throws InvalidSnapshotException {
        var configurations = new ArrayList<EncryptionConfiguration>();
        for (var archive : archives) {
            for (var file : archive.paths()) {
                archive.readFileText(file.path())
                        .filter(text -> text.contains("EncryptionConfiguration"))
                        .map(EncryptionConfiguration::parse)
                        .ifPresent(configurations::add);
            }
        }
        var unreadable = new ArrayList<LoggedChange>();
        window.forEachChange(change -> {
            if (!archives.isEmpty() && unreadable.isEmpty() && change.index() <= index) {
                var key = change.key().getBytes(StandardCharsets.ISO_8859_1);
                var value = MappedMemoryReader.copyToByteArray(change.value());
                if (EncryptionPrefix.parseFromValue(value).isPresent()
                        && configurations.stream().noneMatch(configuration -> configuration.canRead(key, value))) {
                    unreadable.add(change);
                }
            }
        });
        return unreadable.stream()
                .findFirst()
                .map(change -> Problem.onCommandLine(
                                "keys-older-than-log",
                                "the encryption keys in " + backup + " can read the data only up to revision "
                                        + (change.revision() - 1),
                                "if the hosts do not have the newer key, pass -e until=" + (change.revision() - 1))
                        .asWarning());
    }

    static Optional<String> findEtcdImage(List<HostFileTarArchive> archives) {
        for (var archive : archives) {
            var manifest = archive.readFileText(KubeadmFiles.MANIFESTS + "/etcd.yaml");
            try {
                if (manifest.isPresent()) {
                    return Optional.of(StaticPodManifest.parse(manifest.get()).image());
                }
            } catch (MemberConfigException invalid) {
                // Another host may have a valid manifest.
            }
        }
        return Optional.empty();
    }
}
