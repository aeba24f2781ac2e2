package dev.runbook.engine.controller.cleanup;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.controller.caller.RecoveryListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.context.EngineContext;
import dev.runbook.engine.controller.hosts.InventoryHostConnector;
import dev.runbook.engine.controller.runs.ActiveRunProblem;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.runs.PreviousRunConnector;
import dev.runbook.engine.controller.store.RunIdentityGenerator;
import dev.runbook.engine.controller.store.RunLock;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.runtime.execute.RetainedDirectoryFinder;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.RetainedDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;

/** Removes the retained artifacts of finished runs from their hosts and from the local machine. */
public record RunCleanup(EngineContext engine, RecoveryListener listener) {
    /** A cleanup needs only the records of the run itself, and not the entries of a series. */
    private static final String NO_SERIES = "none";

    private interface NodeOperation {
        List<RetainedDirectory> apply(Node node, List<String> directories) throws NodeUnreachableException;
    }

    /** The directories on the hosts that responded. */
    private record HostListing(SortedMap<String, List<RetainedDirectory>> byHost, boolean isComplete) {
        boolean isEmpty() {
            return byHost.values().stream().allMatch(List::isEmpty);
        }
    }

    public Optional<CleanupPlan> plan(CleanupPlan.Selection selection, RunbookLoadRequest inventory)
            throws UsageException, IOException {
        boolean isNamed = !selection.named().isEmpty();
        var selected = new ArrayList<>(
                new FinishedRunFinder(engine.catalog(), engine.store(), engine.clock()).select(selection));
        // A run that was taken over stays unfinished on this machine, so naming a run overrides this.
        var needed = engine.store()
                .findRunsThatNeedFilesOf(
                        isNamed
                                ? List.of()
                                : selected.stream().map(PreviousRun::runId).toList());
        needed.forEach((run, other) -> listener.onNotice(
                "Run " + run + " was skipped, because the unfinished run " + other + " needs its files."));
        selected.removeIf(run -> needed.containsKey(run.runId()));
        var kept = new ArrayList<>(selected.stream()
                .filter(run -> !isNamed && (run.holdsOnlyCopy() || run.needsResults()))
                .toList());
        selected.removeAll(kept);
        if (!selected.isEmpty() && !inventory.inventories().isEmpty() && !isValid(inventory)) {
            return Optional.empty();
        }
        var found = new ArrayList<CleanupPlan.RunArtifacts>();
        var skippedRuns = new ArrayList<String>();
        var missingHosts = new TreeSet<String>();
        var unclaimedConnections = new ArrayList<NodeSet>();
        try {
            for (var run : selected) {
                boolean isSimulated = RunIdentityGenerator.isSimulatedRunId(run.runId());
                var missing = isSimulated ? List.<String>of() : findMissingHosts(run, inventory);
                if (!missing.isEmpty() && hasCreatedDirectories(run)) {
                    skippedRuns.add(run.runId());
                    missingHosts.addAll(missing);
                    continue;
                }
                var fleet = isSimulated || !missing.isEmpty()
                        ? Optional.of(new NodeSet(new LinkedHashMap<>()))
                        : new PreviousRunConnector(engine).connect(run, inventory, listener);
                if (fleet.isEmpty()) {
                    return Optional.empty();
                }
                unclaimedConnections.add(fleet.get());
                var artifacts = listArtifacts(run, fleet.get(), inventory);
                if (!isNamed
                        && artifacts.isPresent()
                        && !artifacts.get().hostsWithMovedData().isEmpty()) {
                    kept.add(run);
                } else {
                    artifacts.ifPresent(found::add);
                }
            }
            selected.removeAll(kept);
            if (!skippedRuns.isEmpty()) {
                listener.onNotice(CountFormatter.format(skippedRuns.size(), "run was", "runs were")
                        + " skipped because the inventory does not contain " + String.join(", ", missingHosts)
                        + "; use -i to specify an inventory with these hosts. Skipped: "
                        + String.join(", ", skippedRuns));
            }
            unclaimedConnections.removeIf(
                    fleet -> found.stream().anyMatch(run -> run.fleet().equals(fleet)));
            return Optional.of(new CleanupPlan(found, kept, isNamed, found.size() < selected.size()));
        } finally {
            unclaimedConnections.forEach(NodeSet::close);
        }
    }

    private boolean isValid(RunbookLoadRequest inventory) throws UsageException {
        return new InventoryHostConnector(inventory, engine.connector(), listener)
                .open(List.of())
                .isPresent();
    }

    /** Returns the hosts of a run that are not in the inventory, or all of them if the inventory cannot be read. */
    private static List<String> findMissingHosts(PreviousRun run, RunbookLoadRequest given) {
        var request = run.completeInventories(given);
        var hosts = run.startEvent().hosts();
        if (request.inventories().isEmpty()) {
            return hosts;
        }
        var inventory = RunbookLoader.loadInventory(request).inventory();
        return hosts.stream().filter(name -> inventory.findHost(name).isEmpty()).toList();
    }

    private static boolean hasCreatedDirectories(PreviousRun run) {
        return RetainedDirectoryFinder.findRetainedDirectories(run.events()).values().stream()
                .anyMatch(directories -> !directories.isEmpty());
    }

    /**
     * Returns empty if the hosts may belong to another cluster with the same host names. Marking the run as cleaned up
     * would then lose track of the artifacts on its real hosts.
     */
    private Optional<CleanupPlan.RunArtifacts> listArtifacts(
            PreviousRun run, NodeSet fleet, RunbookLoadRequest inventory) throws IOException {
        var id = run.runId();
        var hostsWithMovedData = new ConcurrentSkipListSet<String>();
        var listing = applyOnHosts(run, fleet, (node, directories) -> {
            if (node.readRetentionRecords(id, NO_SERIES).holdsMovedData()) {
                hostsWithMovedData.add(node.name());
            }
            return node.listRetainedDirectories(id, directories);
        });
        boolean isOtherInventory =
                !normalize(run.completeInventories(inventory).inventories()).equals(normalize(run.inventoryPaths()));
        if (isOtherInventory
                && !fleet.nodes().isEmpty()
                && hasCreatedDirectories(run)
                && listing.isComplete()
                && listing.isEmpty()) {
            listener.onNotice("Run " + id + " was skipped because none of its artifacts were found on "
                    + String.join(", ", run.startEvent().hosts())
                    + ". If these are different machines with the same names, specify the inventory that"
                    + " the run used.");
            return Optional.empty();
        }
        return Optional.of(new CleanupPlan.RunArtifacts(
                run, fleet, listing.byHost(), listLocalFiles(id), List.copyOf(hostsWithMovedData)));
    }

    private static List<Path> normalize(List<Path> paths) {
        return paths.stream().map(path -> path.toAbsolutePath().normalize()).toList();
    }

    public List<CleanupResult> execute(CleanupPlan plan) throws UsageException, IOException {
        var results = new ArrayList<CleanupResult>();
        for (var target : plan.runs()) {
            var run = target.run().runId();
            try (var lock =
                    RunLock.tryAcquire(engine.store(), run, engine.clock()).orElse(null)) {
                if (lock == null) {
                    listener.onProblems(List.of(ActiveRunProblem.create(
                            engine.store(),
                            run,
                            RunLock.findLockHolder(engine.store(), run).orElse("another process"))));
                    results.add(new CleanupResult(run, CleanupResult.Status.FAILED, new TreeMap<>(), List.of()));
                } else {
                    listener.beforeChange();
                    results.add(removeArtifacts(target, plan.isNamed()));
                }
            }
        }
        return results;
    }

    private CleanupResult removeArtifacts(CleanupPlan.RunArtifacts target, boolean isNamed) throws IOException {
        var run = target.run().runId();
        var remaining = applyOnHosts(
                target.run(),
                target.fleet(),
                (node, directories) -> node.deleteRetainedDirectories(run, directories, isNamed));
        if (!remaining.isComplete()) {
            // The run's local files record what remains on the hosts, so keep them until every host has been cleaned
            // up.
            return new CleanupResult(run, CleanupResult.Status.FAILED, remaining.byHost(), List.of());
        }
        var files = listLocalFiles(run);
        for (var file : files) {
            if (file.usedBy().isEmpty()) {
                Files.delete(Path.of(file.path()));
            }
        }
        if (!remaining.isEmpty()
                || files.stream().anyMatch(file -> file.usedBy().isPresent())) {
            return new CleanupResult(run, CleanupResult.Status.PARTLY_REMOVED, remaining.byHost(), files);
        }
        engine.store().markArtifactsRemoved(run, engine.clock().instant());
        return new CleanupResult(run, CleanupResult.Status.REMOVED, remaining.byHost(), files);
    }

    private List<RetainedDirectory> listLocalFiles(String run) throws IOException {
        var files = engine.store().listArtifacts(run);
        var needed = engine.store().findRunsThatNeed(files);
        var listed = new ArrayList<RetainedDirectory>();
        for (var file : files) {
            listed.add(new RetainedDirectory(
                    file.toString(),
                    Files.size(file),
                    Optional.ofNullable(needed.get(file)).map(other -> "the unfinished run " + other)));
        }
        return listed;
    }

    private HostListing applyOnHosts(PreviousRun run, NodeSet fleet, NodeOperation operation) {
        var directories = RetainedDirectoryFinder.findRetainedDirectories(run.events());
        var failures = new ConcurrentSkipListMap<String, String>();
        var found = NodeSet.runInParallel(fleet.nodes().keySet(), host -> {
            try {
                return operation.apply(fleet.node(host), directories.getOrDefault(host, List.of()));
            } catch (NodeUnreachableException e) {
                failures.put(
                        host,
                        e.formatMessageWithHost(host) + "; " + e.advice() + ". The artifacts of run " + run.runId()
                                + " remain on this host");
                return List.<RetainedDirectory>of();
            }
        });
        failures.values().forEach(listener::onNotice);
        return new HostListing(new TreeMap<>(found), failures.isEmpty());
    }
}
