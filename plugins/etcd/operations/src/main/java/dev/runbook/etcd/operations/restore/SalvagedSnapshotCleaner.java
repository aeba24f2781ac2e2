package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.hosts.InventoryHostConnector;
import dev.runbook.engine.controller.sequence.RunSequence;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.execute.RetainedDirectoryFinder;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.transport.Node;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.cluster.facts.gather.MemberDataFactCollector;
import dev.runbook.etcd.cluster.snapshot.SnapshotOnHost;
import dev.runbook.etcd.cluster.wal.VerifyLogUnchangedAction;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Removes the snapshot that a salvage has left on its host, so that repeated attempts do not fill the survivor's disk. */
public final class SalvagedSnapshotCleaner {
    private SalvagedSnapshotCleaner() {}

    /**
     * Removes the snapshot, unless it may be the only copy of its data.
     *
     * @param isRestored whether the cluster now has the data of the snapshot
     */
    public static void remove(RunSequence runs, RunbookLoadRequest request, Path file, boolean isRestored) {
        var snapshot = SnapshotOnHost.find(file).orElse(null);
        if (snapshot == null) {
            return;
        }
        Optional<String> obstacle;
        try {
            obstacle = removeFromHost(runs, request, snapshot, isRestored);
            if (obstacle.isEmpty()) {
                runs.engine().store().deleteArtifact(SnapshotOnHost.resolveRecord(file));
            }
        } catch (UsageException | NodeUnreachableException | IOException e) {
            obstacle = Optional.of(String.valueOf(e.getMessage()));
        }
        obstacle.ifPresent(reason -> runs.listener()
                .onNotice("The salvaged snapshot stays in " + snapshot.host() + ":" + snapshot.path() + ": " + reason
                        + ". "
                        + SuggestedCommand.of("runs", "clean", snapshot.run()).inBackticks() + " deletes it."));
    }

    /** Returns the reason why the snapshot stays. */
    private static Optional<String> removeFromHost(
            RunSequence runs, RunbookLoadRequest request, SnapshotOnHost snapshot, boolean isRestored)
            throws UsageException, NodeUnreachableException {
        var salvage = runs.engine().findRun(snapshot.run());
        var hosts = new InventoryHostConnector(request, runs.engine().connector(), runs.listener());
        try (var fleet =
                hosts.openForRun(snapshot.run(), List.of(snapshot.host())).orElse(null)) {
            if (fleet == null) {
                return Optional.of("the host cannot be contacted");
            }
            var node = fleet.node(snapshot.host());
            if (!isRestored && !hasSourceData(node, salvage.plan())) {
                return Optional.of("the data that it was made from has changed, so it may be the only copy");
            }
            var directories = RetainedDirectoryFinder.findRetainedDirectories(salvage.events())
                    .getOrDefault(snapshot.host(), List.of());
            return node.deleteRetainedDirectories(snapshot.run(), directories, false)
                            .isEmpty()
                    ? Optional.empty()
                    : Optional.of("its directory is in use");
        }
    }

    private static boolean hasSourceData(Node node, RunPlan salvage) throws NodeUnreachableException {
        var actions = salvage.steps().stream()
                .flatMap(step -> step.actionsOn(node.name()).stream())
                .toList();
        for (int index = 1; index < actions.size(); index++) {
            if (actions.get(index - 1) instanceof CopyMemberData copy
                    && actions.get(index) instanceof VerifyLogUnchangedAction log) {
                var now = new MemberDataFactCollector(
                                new CachingHostQueryClient(node),
                                copy.files().dataDirectory(),
                                Optional.of(log.directory()))
                        .collect();
                return now instanceof MemberDataOnDisk.RecoverableData data
                        && data.term() == log.term()
                        && data.index() == log.index();
            }
        }
        return false;
    }
}
