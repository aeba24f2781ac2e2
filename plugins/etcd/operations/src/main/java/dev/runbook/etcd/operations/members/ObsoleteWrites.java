package dev.runbook.etcd.operations.members;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.lineage.ClusterSide;
import dev.runbook.etcd.cluster.planning.SuggestedCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** The keys that an obsolete side has written since it parted from the current cluster, apart from Leases and Events. */
public sealed interface ObsoleteWrites {
    /**
     * Compares the most recent data of a side with the current cluster, once for each plan. Downloads the database of one
     * obsolete member and its log since the sides parted, and changes nothing. A failure is returned as {@link NotCompared}.
     */
    static ObsoleteWrites read(NodeSet fleet, ClusterFacts cluster, ClusterSide obsolete, ControllerFileAccess files) {
        return files.getOrCreateReader(ObsoleteWritesReader.class, ObsoleteWritesReader::new)
                .read(fleet, cluster, obsolete);
    }

    /** Returns the host with the most recent log of the side, as far as that is known. */
    String host();

    /** Returns false only if every write is shown to have been made after the members had started again. */
    boolean mayHaveWritesFromBeforeOutage();

    /** Returns whether the side is shown to have no writes of its own. */
    boolean isEmpty();

    /** Returns short lines with counts and the first names, and without values. */
    List<String> describe();

    /**
     * Returns the commands that bring the objects over, each with a shell comment. They need the member of {@link #host} to
     * be stopped, or its data to be retained.
     *
     * @param dataLocationOfHost returns the location of a host's obsolete data, as {@code HOST:/DIRECTORY[:/WAL]}
     */
    default List<String> listRecoveryCommands(ClusterFacts cluster, Function<String, String> dataLocationOfHost) {
        if (isEmpty()) {
            return List.of();
        }
        var location = dataLocationOfHost.apply(host());
        var ownData =
                host() + ":" + cluster.of(host()).member().orElseThrow().data().path();
        var selection = (location + ":").startsWith(ownData + ":") ? "survivor=" + host() : "copies_only=true";
        var file = "obsolete-" + host().replaceAll("[^\\w.-]", "_") + ".db";
        var commands = new ArrayList<String>();
        commands.add(SuggestedCommands.buildApplyCommand(
                        cluster, "salvage", List.of("data=" + location, selection, "to=" + file))
                .toString());
        commands.add(
                SuggestedCommand.of("snapshot", "diff", file, "--live").withInventory() + "  # lists all differences");
        if (cluster.hasApiServers()) {
            commands.add(SuggestedCommand.of("undelete", "KIND/NAMESPACE/NAME", "--from", file, "--overwrite")
                            .withInventory()
                    + "  # copies an object to the current cluster");
        }
        commands.add(
                SuggestedCommand.of("snapshot", "get", file, "KEY") + "  # prints the value of a plain key, in Base64");
        return List.copyOf(commands);
    }

    /** How the obsolete state of a key differs from its current state. */
    enum Difference {
        CREATED,
        CHANGED,
        DELETED
    }

    /**
     * The keys that differ in the same way.
     *
     * @param isAfterOutage whether all writes to these keys are shown to have followed the outage
     * @param firstNames the first few objects or keys, in order
     */
    record Group(boolean isAfterOutage, Difference difference, long count, List<String> firstNames) {
        public Group {
            firstNames = List.copyOf(firstNames);
        }

        private String describe() {
            return (isAfterOutage ? "after the outage" : "before the outage or at an unknown time") + ", "
                    + CountFormatter.format(count, "key was", "keys were") + " "
                    + difference.name().toLowerCase(Locale.ROOT) + " only on the obsolete side: "
                    + String.join(", ", firstNames)
                    + (count > firstNames.size() ? " and " + (count - firstNames.size()) + " more" : "");
        }
    }

    record Compared(String host, List<Group> groups) implements ObsoleteWrites {
        public Compared {
            groups = List.copyOf(groups);
        }

        @Override
        public boolean mayHaveWritesFromBeforeOutage() {
            return groups.stream().anyMatch(group -> !group.isAfterOutage());
        }

        @Override
        public boolean isEmpty() {
            return groups.isEmpty();
        }

        @Override
        public List<String> describe() {
            return isEmpty()
                    ? List.of(
                            "the obsolete side has no writes that the current cluster lacks, apart from Leases and Events")
                    : groups.stream().map(Group::describe).toList();
        }
    }

    record NotCompared(String host, String reason) implements ObsoleteWrites {
        @Override
        public boolean mayHaveWritesFromBeforeOutage() {
            return true;
        }

        @Override
        public boolean isEmpty() {
            return false;
        }

        @Override
        public List<String> describe() {
            return List.of("the obsolete side may have writes that the current cluster lacks. The data on " + host
                    + " could not be compared: " + reason);
        }
    }
}
