package dev.runbook.runner;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.Sha256;
import dev.runbook.formats.catalog.Catalog;
import dev.runbook.reports.RunHistoryFormatter;
import dev.runbook.runtime.execute.RetainedDirectoryFinder;
import dev.runbook.runtime.execute.RevertPlanBuilder;
import dev.runbook.runtime.journal.RunEvent;
import dev.runbook.runtime.journal.StepState;
import dev.runbook.runtime.plan.Plan;
import dev.runbook.transport.NodeSet;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Limits the number of finished runs whose files are kept. When a run ends, it joins a series on each host and on the
 * controller, and the oldest runs of that series are removed. A run that is unfinished or holds the only copy of data
 * never joins a series. A run that has changed nothing leaves nothing on the hosts.
 *
 * <p>Each host keeps its own record of the series, so the limit also holds if every run has a new state directory, as
 * in a CI job.
 */
record RunRetention(Catalog catalog, RunStore store, Clock clock) {
    /** The number of runs that are kept in each series. Helm and Deployments keep the same number of revisions. */
    static final int RUNS_TO_KEEP = 10;

    private static final Pattern ENTRY = Pattern.compile("(\\S+) (\\S+) (\\d{1,18}) (\\d{1,15})\n");

    /**
     * The controller's record of a finished run.
     *
     * @param target identifies the runbook and its hosts
     * @param position increases with each run of the series, regardless of the clock
     */
    private record Entry(String run, String target, String series, long position, Instant ended) {}

    /** Removes the runs that the given run has pushed out of its series. Failures are only reported as notices. */
    void removeExpiredRuns(RunResult result, List<RunEvent> events, NodeSet fleet, Consumer<String> notices) {
        try {
            var run = PreviousRun.of(result.run(), events);
            // The journal is needed to release a lock that remains on a host.
            if (run.hasEnded() && !run.holdsOnlyCopy() && result.lockedHosts().isEmpty()) {
                removeOnHosts(run, fleet, notices);
                removeOnController(run);
            }
        } catch (IOException | UsageException e) {
            notices.accept("cannot remove the files of old runs from this machine: " + e.getMessage());
        }
    }

    /**
     * Returns the name of a run's series. Runs that failed or changed nothing must not push out successful runs, and
     * runs without a backup must not push out backups.
     */
    private String nameSeries(PreviousRun run) {
        return hash(withoutRevertedRun(run.startEvent().runbook()))
                + (isUnchanged(run) ? "-unchanged" : hasSucceeded(run) ? "-succeeded" : "-failed")
                + findBackupKind(run).map(kind -> "-" + kind).orElse("");
    }

    private static boolean hasSucceeded(PreviousRun run) {
        return RunHistoryFormatter.findFinalRunState(run.events()).equals(Optional.of(RunEvent.ExitState.SUCCEEDED));
    }

    /** Returns whether a run has succeeded without changing a host or saving anything. */
    private boolean isUnchanged(PreviousRun run) {
        return hasSucceeded(run)
                && findBackupKind(run).isEmpty()
                && run.state().steps().values().stream().noneMatch(RunRetention::hasChangedOrTransferred);
    }

    private static boolean hasChangedOrTransferred(StepState step) {
        return step.actions().keySet().stream()
                .anyMatch(host -> IntStream.range(0, step.actionsOn(host).size())
                        .filter(index -> step.status(host, index).hasBegun())
                        .mapToObj(step.actionsOn(host)::get)
                        .anyMatch(action -> action.direction().appliesToNormalRun()
                                && (action.changesHostState() || action.isTransfer())));
    }

    private Optional<String> findBackupKind(PreviousRun run) {
        return catalog.extensions(RecoveryStrategy.class).stream()
                .flatMap(strategy -> strategy.findBackupKind(run).stream())
                .findFirst();
    }

    private static String nameTarget(String run, String runbook, Collection<String> hosts) {
        return hash(RunIdentityGenerator.isSimulatedRunId(run) + "\n" + new TreeSet<>(hosts) + "\n"
                + withoutRevertedRun(runbook));
    }

    /** All reverts share a series, because a series for each reverted run would never fill up. */
    private static String withoutRevertedRun(String name) {
        return name.startsWith(RevertPlanBuilder.NAME_PREFIX) ? RevertPlanBuilder.NAME_PREFIX : name;
    }

    private static String hash(String text) {
        return HexFormat.of().formatHex(Sha256.newDigest().digest(text.getBytes(StandardCharsets.UTF_8)), 0, 16);
    }

    private void removeOnHosts(PreviousRun run, NodeSet fleet, Consumer<String> notices) {
        var series = nameSeries(run);
        var directories = RetainedDirectoryFinder.findRetainedDirectories(run.events());
        boolean unchanged = isUnchanged(run);
        NodeSet.runInParallel(fleet.nodes().keySet(), host -> {
                    var node = fleet.node(host);
                    var retained = directories.getOrDefault(host, List.of());
                    try {
                        if (unchanged) {
                            node.deleteRetainedDirectories(run.runId(), retained, /* named= */ false);
                        } else if (node.hasPersistentLockAndJournal()) {
                            node.deleteExpiredRuns(run.runId(), retained, series, RUNS_TO_KEEP);
                        }
                        return Optional.<String>empty();
                    } catch (NodeUnreachableException e) {
                        return Optional.of("cannot remove the files of old runs: " + e.formatMessageWithHost(host));
                    }
                })
                .values()
                .forEach(failure -> failure.ifPresent(notices));
    }

    private void removeOnController(PreviousRun run) throws IOException, UsageException {
        var began = run.startEvent();
        var target = nameTarget(run.runId(), began.runbook(), began.hosts());
        // Two clusters may have the same host names, and must not push out each other's backups.
        var series = nameSeries(run)
                + (findBackupKind(run).isPresent()
                        ? "-" + hash(began.call().inventories().toString())
                        : "");
        var earlier = listEntries(target).stream()
                .filter(entry -> entry.series().equals(series))
                .sorted(Comparator.comparingLong(Entry::position).reversed())
                .toList();
        long position = earlier.isEmpty() ? 1 : earlier.getFirst().position() + 1;
        Files.writeString(
                store.seriesPath(run.runId()), target + " " + series + " " + position + " " + clock.millis() + "\n");
        for (var expired : earlier.stream().skip(RUNS_TO_KEEP - 1).toList()) {
            remove(expired.run());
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
    boolean mayHaveExpired(Plan plan) throws IOException {
        return listEntries(nameTarget(plan.run().id(), plan.runbook(), plan.hosts())).stream()
                .filter(entry -> entry.ended().isAfter(plan.run().planned()))
                .collect(Collectors.groupingBy(Entry::series, Collectors.counting()))
                .values()
                .stream()
                .anyMatch(count -> count >= RUNS_TO_KEEP);
    }

    private List<Entry> listEntries(String target) throws IOException {
        var entries = new ArrayList<Entry>();
        for (var run : store.listRuns()) {
            readEntry(run, store.seriesPath(run))
                    .filter(entry -> entry.target().equals(target))
                    .ifPresent(entries::add);
        }
        return entries;
    }

    /** Returns empty for a run without a complete record, so that the run is kept. */
    private static Optional<Entry> readEntry(String run, Path file) throws IOException {
        try {
            var fields = ENTRY.matcher(Files.readString(file));
            return fields.matches()
                    ? Optional.of(new Entry(
                            run,
                            fields.group(1),
                            fields.group(2),
                            Long.parseLong(fields.group(3)),
                            Instant.ofEpochMilli(Long.parseLong(fields.group(4)))))
                    : Optional.empty();
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }
}
