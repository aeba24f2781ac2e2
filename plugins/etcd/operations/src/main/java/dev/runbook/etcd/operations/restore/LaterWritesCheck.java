package dev.runbook.etcd.operations.restore;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.runtime.facts.FactProvider.FactSources;
import dev.runbook.engine.runtime.facts.FactProvider.UnfulfilledRequestException;
import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.snapshot.CachingSnapshotReader;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader;
import dev.runbook.etcd.cluster.wal.EndOfLog;
import dev.runbook.etcd.cluster.wal.RemoteWal;
import dev.runbook.etcd.core.copies.DataFingerprint;
import dev.runbook.etcd.core.copies.DataRelation;
import dev.runbook.etcd.history.store.BackupDownloadCache;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Refuses a restore of {@code latest} if only the store's log has the writes after that backup. If a member has them, the
 * plan shows their loss, and a revert brings them back.
 */
record LaterWritesCheck(ClusterFacts cluster, FactSources sources, Path snapshot) {
    private static final String CODE = "log-has-later-writes";
    private static final Set<String> KEY_OPTIONS = Set.of("--identity", "--passphrase-file", "--allowed-signers");

    void run() throws UnfulfilledRequestException {
        var snapshots = CachingSnapshotReader.of(sources.files());
        if (sources.simulated()
                || !(snapshots.read(snapshot) instanceof SnapshotReader.SnapshotReadResult.ValidSnapshot(var facts))) {
            return;
        }
        var backups = BackupDownloadCache.find(sources.files().remote());
        var name = backups.flatMap(stores -> stores.findNameOfLatest(snapshot));
        if (name.isEmpty()) {
            return;
        }
        var location = snapshots.describeOrigin(snapshot);
        try {
            var end = backups.orElseThrow().findEndOfLogAfter(snapshot);
            var data = new DataFingerprint(
                    "",
                    facts.revision(),
                    facts.revision(),
                    Optional.empty(),
                    Optional.empty(),
                    snapshots.sampleWrites(snapshot));
            if (end.isPresent()
                    && (end.get().lost() || (!isOnRunningMember(end.get()) && !isOnDisk(end.get(), data)))) {
                throw new UnfulfilledRequestException(
                        describe(
                                location,
                                name.get(),
                                // After a loss, `latest` would mean the history that began later.
                                end.get().lost() ? Long.toString(end.get().revision()) : "latest",
                                "the backup " + location + " ends at revision " + facts.revision()
                                        + ", but the log in its store goes on to revision "
                                        + end.get().revision() + " ("
                                        + end.get().time() + "), and no member is known to have those writes"),
                        null);
            }
        } catch (IOException e) {
            throw new UnfulfilledRequestException(
                    describe(
                            location,
                            name.get(),
                            "latest",
                            "cannot check whether the store has writes from after the backup " + location + ": "
                                    + e.getMessage()),
                    e);
        }
    }

    private boolean isOnRunningMember(EndOfLog end) {
        return cluster.listServingHosts().stream()
                .filter(host -> host.memberStatus()
                        .orElseThrow()
                        .clusterId()
                        .equals(end.clusterId().toString()))
                .anyMatch(host ->
                        hasEntry(host.host(), host.member().orElseThrow().walPath(), end));
    }

    private boolean hasEntry(String host, String directory, EndOfLog end) {
        return new RemoteWal(sources.fleet().node(host), directory).findEntry(end) == RemoteWal.Presence.PRESENT;
    }

    private boolean isOnDisk(EndOfLog end, DataFingerprint backup) {
        return RecoverySource.listDirectories(cluster).stream()
                .filter(directory -> directory.ownData() && !directory.data().hasUnknownRevision())
                .filter(directory ->
                        directory.clusterId().equals(end.clusterId().toString()))
                .filter(directory -> directory.fingerprint().compareWith(backup) != DataRelation.DIVERGED)
                .anyMatch(directory ->
                        hasEntry(directory.host(), directory.data().files().walDirectory(), end));
    }

    private static Problem describe(String location, String name, String until, String summary) {
        var arguments = SuggestedCommand.Invocation.current().arguments();
        var input = arguments.contains("backup=" + location) ? "backup=" : "snapshot=";
        return Problem.onCommandLine(
                CODE,
                summary,
                "to recover every write, run "
                        + suggestReplay(arguments, until.equals("latest") ? location : name, input, until)
                        + ". To restore only the backup, run "
                        + SuggestedCommand.repeatWith(input + name).inBackticks());
    }

    /** Only two shipped runbooks are known to have the input {@code until}. */
    private static String suggestReplay(List<String> arguments, String location, String input, String until) {
        if (arguments.contains("restore") || arguments.contains("restore-elsewhere")) {
            return SuggestedCommand.repeatWith(input + location, "until=" + until)
                    .inBackticks();
        }
        var keys = new ArrayList<String>();
        for (int index = 0; index + 1 < arguments.size(); index++) {
            if (KEY_OPTIONS.contains(arguments.get(index))) {
                keys.addAll(arguments.subList(index, index + 2));
            }
        }
        return SuggestedCommand.apply("replay")
                        .withInputs("snapshot=" + location, "until=" + until, "to=latest.db")
                        .with(keys)
                        .inBackticks()
                + " and then "
                + SuggestedCommand.repeatWith(input + "latest.db").inBackticks();
    }
}
