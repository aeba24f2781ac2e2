package dev.runbook.engine.controller.retention;

import dev.runbook.api.model.Sha256;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.runs.LeftoverHandlers;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.runs.RecoveryStrategy;
import dev.runbook.engine.controller.runs.RunResult;
import dev.runbook.engine.controller.store.RunIdentityGenerator;
import dev.runbook.engine.controller.store.RunLock;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.runtime.execute.RetainedDirectoryFinder;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.StepState;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.RetentionRecords;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Limits the number of finished runs whose files are kept. When a run ends, it joins a series on each host and on the
 * controller. A series has the runs that left the same kinds of change, and {@link SeriesEntry} decides which of them
 * expire. A run that is unfinished or holds the only copy of data never expires. A run that has changed nothing leaves
 * nothing on the hosts.
 *
 * <p>Each host keeps its own record of the series, so the limit also holds if every run has a new state directory, as
 * in a CI job.
 */
public record RunRetention(Catalog catalog, RunStore store, Clock clock) {
    /** The subject of the runs that are related to all others in their series. */
    private static final String WHOLE_SERIES = "series";

    /** Removes the runs that the given run has pushed out of its series. Failures are only reported as notices. */
    public void removeExpiredRuns(RunResult result, List<RunEvent> events, NodeSet fleet, Consumer<String> notices) {
        try {
            var run = PreviousRun.of(result.run(), events);

            // The journal is needed to release a lock that remains on a host.
            if (!run.hasEnded() || run.holdsOnlyCopy() || !result.lockedHosts().isEmpty()) {
                // A run that had stopped before its resume is in a series already.
                Files.deleteIfExists(store.seriesPath(run.runId()));
                return;
            }
            if (isUnchanged(run)) {
                var directories = RetainedDirectoryFinder.findRetainedDirectories(run.events());
                runOnHosts(
                        fleet.nodes().keySet(),
                        notices,
                        host -> fleet.node(host)
                                .deleteRetainedDirectories(
                                        run.runId(), directories.getOrDefault(host, List.of()), /* named= */ false));
                addOnController(run, new RunFootprint());
            } else {
                addEverywhere(run, fleet, notices);
            }
        } catch (IOException | UsageException e) {
            notices.accept("cannot remove the files of old runs from this machine: " + e.getMessage());
        }
    }

    private void addEverywhere(PreviousRun run, NodeSet fleet, Consumer<String> notices)
            throws IOException, UsageException {
        var overall = new RunFootprint();
        Map<String, RunFootprint> changed =
                run.hasEndedAs(RunEvent.ExitState.ROLLED_BACK) ? Map.of() : findChangedHosts(run);
        changed.forEach(overall::addHost);
        var records = new ConcurrentHashMap<String, RetentionRecords>();
        runOnHosts(fleet.nodes().keySet(), notices, host -> {
            var series = nameSeriesOnHost(run, host, changed, overall);
            records.put(host, fleet.node(host).readRetentionRecords(run.runId(), series));
        });
        changed.forEach((host, footprint) -> {
            footprint.addPaths(records.getOrDefault(host, RetentionRecords.NONE));
            overall.addPaths(records.getOrDefault(host, RetentionRecords.NONE));
        });
        var directories = RetainedDirectoryFinder.findRetainedDirectories(run.events());
        runOnHosts(records.keySet(), notices, host -> {
            var earlier = new ArrayList<SeriesEntry>();
            records.getOrDefault(host, RetentionRecords.NONE)
                    .entries()
                    .forEach((id, line) -> SeriesEntry.parse(id, line).ifPresent(earlier::add));
            var entry = createEntry(
                    run,
                    nameSeriesOnHost(run, host, changed, overall),
                    changed.getOrDefault(host, overall),
                    WHOLE_SERIES,
                    earlier);
            fleet.node(host)
                    .addToSeries(
                            run.runId(),
                            entry.format(),
                            directories.getOrDefault(host, List.of()),
                            entry.findExpiredRuns(earlier));
        });
        // The journal says where the data went, and `runs clean` needs the journal to remove the data.
        if (records.values().stream().noneMatch(RetentionRecords::holdsMovedData)
                && !run.needsResults()
                && LeftoverHandlers.listDue(run.events()).isEmpty()) {
            addOnController(run, overall);
        }
    }

    private static void runOnHosts(Set<String> hosts, Consumer<String> notices, NodeSet.HostOperation<String> task) {
        NodeSet.tryInParallel(hosts, task)
                .forEach((host, e) ->
                        notices.accept("cannot remove the files of old runs: " + e.formatMessageWithHost(host)));
    }

    /** A host keeps the journal of a run that changed only other hosts, because a revert from another machine reads it. */
    private String nameSeriesOnHost(
            PreviousRun run, String host, Map<String, RunFootprint> changed, RunFootprint overall) {
        return nameSeries(run, changed.getOrDefault(host, overall)) + (changed.containsKey(host) ? "" : "-journal");
    }

    /** Failed runs must not push out successful runs, and only backups by the same runbook may push out a backup. */
    private String nameSeries(PreviousRun run, RunFootprint footprint) {
        var backup =
                findBackupKind(run).map(kind -> kind + " " + run.startEvent().runbook());
        var outcome =
                isUnchanged(run) ? "unchanged" : run.hasEndedAs(RunEvent.ExitState.SUCCEEDED) ? "succeeded" : "failed";
        return hash(footprint.kinds() + backup.orElse("")) + "-" + outcome;
    }

    /** Creates the newest entry of a series. A run with an empty footprint gets {@code defaultSubject}. */
    private SeriesEntry createEntry(
            PreviousRun run, String series, RunFootprint footprint, String defaultSubject, List<SeriesEntry> earlier) {
        var subjects = new HashSet<>(footprint.subjects());
        var source = describeSource(run.startEvent().call());
        subjects.add(source);
        if (footprint.isEmpty()) {
            subjects.add(defaultSubject);
        }
        if (findBackupKind(run).isPresent()) {
            subjects.add(run.startEvent().runbook());
        }
        long position =
                1 + earlier.stream().mapToLong(SeriesEntry::position).max().orElse(0);
        var originals = new HashSet<SeriesEntry.Original>();
        for (var original : footprint.originals()) {
            var group = nameGroup(original, source, earlier);
            originals.add(new SeriesEntry.Original(original.change(), hash(original.subject()), hash(group)));
        }
        return new SeriesEntry(run.runId(), series, position, clock.instant(), hashAll(subjects), originals);
    }

    /**
     * Names the changes that can stand for each other. A schedule that rotates releases creates and removes another path
     * in every run, and must expire nevertheless. Data that no earlier run has written may be the only copy, so only the
     * same runbook can push out its removal.
     */
    private static String nameGroup(RunFootprint.Original original, String source, List<SeriesEntry> earlier) {
        var subject = original.subject();
        return switch (original.change()) {
            case CREATED -> "created";
            case MODIFIED -> "modified " + subject;
            case REMOVED -> {
                var hashed = hash(subject);
                boolean isOwn = earlier.stream().anyMatch(entry -> entry.hasWritten(hashed));
                yield "removed from " + RunFootprint.findParent(subject) + (isOwn ? "" : " by " + source);
            }
        };
    }

    /** Identifies a runbook by its content, which is the same in every checkout. A revert has only the path. */
    private static String describeSource(RunEvent.RunInvocation call) {
        return call.runbookSha256().orElse(call.runbookFile())
                + new TreeSet<>(call.includedSha256().values());
    }

    /** Returns whether a finished run has saved a backup, or has left a change that a revert can take back. */
    public boolean hasWayBack(PreviousRun run) {
        return !run.hasEndedAs(RunEvent.ExitState.ROLLED_BACK)
                && (findBackupKind(run).isPresent() || !findChangedHosts(run).isEmpty());
    }

    private static Map<String, RunFootprint> findChangedHosts(PreviousRun run) {
        var changed = new HashMap<String, RunFootprint>();
        for (var host : run.startEvent().hosts()) {
            var footprint = new RunFootprint();
            footprint.addActions(run, host);
            if (!footprint.isEmpty()) {
                changed.put(host, footprint);
            }
        }
        return changed;
    }

    /** Returns whether a run has succeeded without changing a host or saving anything. */
    private boolean isUnchanged(PreviousRun run) {
        return run.hasEndedAs(RunEvent.ExitState.SUCCEEDED)
                && findBackupKind(run).isEmpty()
                && run.state().steps().values().stream().noneMatch(RunRetention::hasChangedOrTransferred);
    }

    private static boolean hasChangedOrTransferred(StepState step) {
        return step.hasActionOnAnyHost((action, status) -> status.hasBegun()
                && action.direction().appliesToNormalRun()
                && (action.changesHostState() || action.isTransfer()));
    }

    private Optional<String> findBackupKind(PreviousRun run) {
        return catalog.extensions(RecoveryStrategy.class).stream()
                .flatMap(strategy -> strategy.findBackupKind(run).stream())
                .findFirst();
    }

    /** Returns the start of the names of the controller's series for a set of hosts. */
    private static String nameTarget(String run, Collection<String> hosts) {
        return hash(RunIdentityGenerator.isSimulatedRunId(run) + "\n" + new TreeSet<>(hosts)) + "-";
    }

    private static String hash(String text) {
        return HexFormat.of().formatHex(Sha256.newDigest().digest(text.getBytes(StandardCharsets.UTF_8)), 0, 8);
    }

    private static Set<String> hashAll(Collection<String> texts) {
        return texts.stream().map(RunRetention::hash).collect(Collectors.toSet());
    }

    private void addOnController(PreviousRun run, RunFootprint footprint) throws IOException, UsageException {
        var began = run.startEvent();
        // Two clusters may have the same host names, and must not push out each other's backups.
        var series = nameTarget(run.runId(), began.hosts())
                + nameSeries(run, footprint)
                + (findBackupKind(run).isPresent()
                        ? "-" + hash(began.call().inventories().toString())
                        : "");
        var earlier = listEntries().stream()
                .filter(entry -> entry.series().equals(series) && !entry.run().equals(run.runId()))
                .toList();
        var entry = createEntry(run, series, footprint, began.runbook(), earlier);
        Files.writeString(store.seriesPath(run.runId()), entry.format() + "\n");
        for (var expired : entry.findExpiredRuns(earlier)) {
            remove(expired);
        }
    }

    private void remove(String run) throws IOException, UsageException {
        if (!store.findRunsThatNeed(store.listArtifacts(run)).isEmpty()) {
            return;
        }
        try (var lock = RunLock.tryAcquire(store, run, clock).orElse(null)) {
            if (lock != null) {
                store.delete(run);
            }
        }
    }

    /** Returns whether so many runs have ended since a plan was created that the plan's own run may have expired. */
    public boolean mayHaveExpired(Plan plan, RunEvent.RunInvocation call) throws IOException {
        var footprint = new RunFootprint();
        for (var step : plan.steps()) {
            step.streamActions()
                    .forEach(action -> footprint.addAction(action, plan.run().id()));
        }
        var subjects = new HashSet<>(hashAll(footprint.subjects()));
        subjects.addAll(hashAll(List.of(describeSource(call), plan.runbook())));
        var target = nameTarget(plan.run().id(), plan.hosts());
        var counts = new HashMap<String, Integer>();
        for (var entry : listEntries()) {
            if (entry.series().startsWith(target)
                    && entry.ended().isAfter(plan.run().planned())
                    && !Collections.disjoint(subjects, entry.subjects())) {
                counts.merge(entry.series(), 1, Integer::sum);
            }
        }
        return counts.values().stream().anyMatch(count -> count >= SeriesEntry.RUNS_TO_KEEP);
    }

    private List<SeriesEntry> listEntries() throws IOException {
        var entries = new ArrayList<SeriesEntry>();
        for (var run : store.listRuns()) {
            readEntry(run).ifPresent(entries::add);
        }
        return entries;
    }

    private Optional<SeriesEntry> readEntry(String run) throws IOException {
        try {
            return SeriesEntry.parse(run, Files.readString(store.seriesPath(run)));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }
}
