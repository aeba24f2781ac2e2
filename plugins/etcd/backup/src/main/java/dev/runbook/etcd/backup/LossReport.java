package dev.runbook.etcd.backup;

import dev.runbook.api.model.SuggestedCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Describes a backup that lacks the writes of earlier backups, and the operator's choices.
 *
 * @param store the URL or the path of the cluster's directory
 * @param earlier the names of the earlier backups, newest first
 * @param successor the ID of the current cluster, if the backup is of a site that a restore has replaced
 * @param logged the last revision in the shipped log after each earlier backup that has such a log
 */
public record LossReport(
        String store, String backup, List<String> earlier, Optional<String> successor, SortedMap<String, Long> logged) {
    public LossReport {
        earlier = List.copyOf(earlier);
        logged = new TreeMap<>(logged);
    }

    /** Returns the report for a backup that has just been written, or empty if the backup has no open loss. */
    public static Optional<LossReport> of(String store, BackupManifest manifest) {
        return manifest.content() instanceof BackupManifest.Snapshot snapshot
                ? snapshot.loss()
                        .filter(loss -> !loss.open().isEmpty())
                        .map(loss ->
                                new LossReport(store, manifest.backup(), loss.open(), loss.successor(), loss.logged()))
                : Optional.empty();
    }

    /** States the loss in lowercase and without a final period. */
    public String describe() {
        var names = String.join(" and ", earlier);
        return successor
                .map(id -> "the backup " + backup + " is of a site that a restore has replaced with cluster " + id
                        + ", so `latest` stays with " + names)
                .orElse("the cluster has lost data, and the backup " + backup + " lacks writes that are in " + names
                        + (logged.isEmpty() ? "" : " or in the log after it"));
    }

    /** Returns one line with a command for each choice. */
    public List<String> listChoices() {
        var lines = new ArrayList<String>();
        if (successor.isPresent()) {
            lines.add("if the restored cluster is the right one, stop the backups of this site");
        } else {
            for (var name : earlier.reversed()) {
                lines.add("to return to the earlier data, run "
                        + SuggestedCommand.apply("restore")
                                .withInputs("snapshot=" + BackupName.resolveInStore(store, name))
                                .withInputs(logged.containsKey(name) ? List.of("until=" + logged.get(name)) : List.of())
                                .inBackticks());
            }
        }
        lines.add((successor.isPresent() ? "to make this site the current one, run " : "to keep the new data, run ")
                + suggestAcceptance(BackupName.resolveInStore(store, backup)));
        return lines;
    }

    /** Returns the command that accepts a backup, in backticks. An inventory may supply the credentials of the store. */
    public static String suggestAcceptance(String location) {
        return SuggestedCommand.of("backups", "accept", location)
                .withInventories(SuggestedCommand.Invocation.current().inventories())
                .inBackticks();
    }

    /** Returns the description, followed by an indented line for each choice. */
    public List<String> formatLines(String prefix) {
        var lines = new ArrayList<>(List.of(prefix + describe() + "."));
        listChoices().forEach(choice -> lines.add("  " + choice));
        return lines;
    }
}
