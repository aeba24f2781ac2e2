package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.caller.PlanListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.hosts.InventoryHostConnector;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.store.RunLock;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.execute.RetainedDirectoryFinder;
import dev.runbook.engine.runtime.execute.RunDecision;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.cluster.facts.gather.MemberDataFactCollector;
import dev.runbook.etcd.cluster.snapshot.SnapshotOnHost;
import dev.runbook.etcd.cluster.wal.VerifyLogUnchangedAction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Looks after the snapshot that a salvage or a replay has left on its host, between and after the runs of a command.
 *
 * @param request names the inventories
 */
public record SnapshotOnHostManager(Engine engine, RunbookLoadRequest request, PlanListener listener) {
    /** Downloads the snapshot if the plan would read it on the controller. Returns whether it has done so. */
    public boolean downloadIfNeeded(Path file, PlanResult planned) throws UsageException {
        var snapshot = SnapshotOnHost.find(file).orElse(null);
        if (snapshot == null || Files.exists(file) || !needsFile(planned, file)) {
            return false;
        }
        listener.onNotice("Downloading the snapshot from " + snapshot.host()
                + ", because the plan needs all of it. The plan is then made again.");
        try (var fleet = connect(snapshot)) {
            snapshot.download(
                    TunnelledMemberConnector.of(fleet.node(snapshot.host())).node(), file, _ -> {});
            return true;
        } catch (IOException | NodeUnreachableException e) {
            throw new UsageException("cannot download " + snapshot.host() + ":" + snapshot.path() + ": "
                    + e.getMessage() + ". No member was changed. Repeat the command");
        }
    }

    /** A custom runbook may pass the path to any step, whose action or error then has the path as text. */
    private static boolean needsFile(PlanResult planned, Path file) {
        return switch (planned) {
            case PlanResult.PreparedPlan ready ->
                ready.plan().withForecastSteps().steps().stream()
                        .flatMap(PlannedStep::streamForwardActions)
                        .anyMatch(action -> needsFile(action, file));
            case PlanResult.PreflightFailure(var problems) ->
                problems.stream().anyMatch(problem -> isAboutMissing(problem, file));
            case PlanResult.InvalidInput(var problems) ->
                problems.stream().anyMatch(problem -> isAboutMissing(problem, file));
            case PlanResult.MissingInput _ -> false;
        };
    }

    private static boolean needsFile(Action action, Path file) {
        return switch (action) {
            case TransferAction.SendFile send ->
                send.needsLocalSourceFile() && send.source().equals(file);
            case RestoreSnapshot _, VerifyTrialApiServer _ -> false;
            case Action _ -> action.toString().contains(file.toString());
        };
    }

    private static boolean isAboutMissing(Problem problem, Path file) {
        return problem.code().equals("no-such-file") && problem.summary().contains(file.toString());
    }

    /** Removes the snapshots of commands that were interrupted, so that repeated attempts do not fill a survivor's disk. */
    public void removeAbandoned() throws UsageException, IOException {
        var store = engine.store();
        var files = new ArrayList<Path>();
        for (var run : store.listRuns()) {
            for (var path : store.listArtifacts(run)) {
                var name = path.toString();
                // A command that waits for its confirmation holds the lock.
                if (name.endsWith(SnapshotOnHost.RECORD_SUFFIX)
                        && RunLock.findLockHolder(store, run).isEmpty()) {
                    files.add(Path.of(name.substring(0, name.length() - SnapshotOnHost.RECORD_SUFFIX.length())));
                }
            }
        }
        for (var file : files) {
            var snapshot = SnapshotOnHost.find(file);
            // The other command may have used another inventory.
            if (snapshot.isPresent()
                    && usesSameInventories(snapshot.get().run())
                    && request.unreachable().stream()
                            .noneMatch(
                                    pattern -> pattern.contains(snapshot.get().host()))) {
                remove(file);
            }
        }
    }

    private boolean usesSameInventories(String run) {
        var inventories = request.inventories().stream()
                .map(path -> path.toAbsolutePath().normalize().toString())
                .toList();
        return engine.store().readEventsBeforeCorruption(run).stream()
                .anyMatch(event -> event instanceof RunEvent.RunBegan began
                        && began.call().inventories().equals(inventories));
    }

    /** Removes the snapshot from its host, unless a run can still be resumed with it, or it may be the only copy of its data. */
    public void remove(Path file) {
        var snapshot = SnapshotOnHost.find(file).orElse(null);
        if (snapshot == null) {
            return;
        }
        Optional<String> obstacle;
        try {
            var consumers = listRunsWithInput(file);
            if (consumers.stream()
                    .anyMatch(run -> RunDecision.acceptsResume(run.state())
                            && !engine.store().isAbandoned(run.runId()))) {
                return;
            }
            boolean isRestored = consumers.stream().anyMatch(PreviousRun::isCommitted);
            obstacle = removeFromHost(snapshot, file, isRestored || Files.exists(file));
            if (obstacle.isEmpty()) {
                snapshot.deleteRecord(file);
            }
        } catch (UsageException | NodeUnreachableException | IOException e) {
            obstacle = Optional.of(String.valueOf(e.getMessage()));
        }
        obstacle.ifPresent(reason -> listener.onNotice(
                "The snapshot stays in " + snapshot.host() + ":" + snapshot.path() + ": " + reason + ". "
                        + SuggestedCommand.of("runs", "clean", snapshot.run()).inBackticks() + " deletes it."));
    }

    private List<PreviousRun> listRunsWithInput(Path file) throws IOException, UsageException {
        var runs = new ArrayList<PreviousRun>();
        for (var run : engine.store().listRuns()) {
            var events = engine.store().readEventsBeforeCorruption(run);
            if (!events.isEmpty()
                    && events.getFirst() instanceof RunEvent.RunBegan began
                    && began.call().inputs().containsValue(file.toString())) {
                runs.add(PreviousRun.of(run, events));
            }
        }
        return runs;
    }

    /** Returns the reason why the snapshot stays. */
    private Optional<String> removeFromHost(SnapshotOnHost snapshot, Path file, boolean hasOtherCopy)
            throws UsageException, NodeUnreachableException, IOException {
        var creator = engine.findRun(snapshot.run());
        try (var fleet = connect(snapshot)) {
            var node = fleet.node(snapshot.host());
            if (!hasOtherCopy && !hasSourceData(node, creator.plan())) {
                return Optional.of("the data that it was made from has changed, so it may be the only copy. "
                        + SuggestedCommand.apply("restore-lost-quorum")
                                .withInputs("snapshot=" + file)
                                .inBackticks() + " restores it");
            }
            var directories = RetainedDirectoryFinder.findRetainedDirectories(creator.events())
                    .getOrDefault(snapshot.host(), List.of());
            return node.deleteRetainedDirectories(snapshot.run(), directories, false)
                            .isEmpty()
                    ? Optional.empty()
                    : Optional.of("its directory is in use");
        }
    }

    private NodeSet connect(SnapshotOnHost snapshot) throws UsageException, IOException {
        return new InventoryHostConnector(request, engine.connector(), listener)
                .openForRun(snapshot.run(), List.of(snapshot.host()))
                .orElseThrow(() -> new IOException("the host cannot be contacted"));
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
