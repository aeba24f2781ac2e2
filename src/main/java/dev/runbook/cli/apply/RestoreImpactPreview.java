package dev.runbook.cli.apply;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.cli.snapshot.SnapshotDiffPrinter;
import dev.runbook.cli.terminal.ProgressTicker;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.kubeadm.KubeadmConfigComparison;
import dev.runbook.etcd.cluster.model.ControlPlaneRoles;
import dev.runbook.etcd.cluster.snapshot.CachingSnapshotReader;
import dev.runbook.etcd.cluster.snapshot.SnapshotClusterComparator;
import dev.runbook.etcd.cluster.snapshot.SnapshotOnHost;
import dev.runbook.etcd.cluster.snapshot.SnapshotValueReader;
import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.operations.restore.RestoreDiffCounter;
import dev.runbook.etcd.operations.restore.RestoreSideEffect;
import dev.runbook.etcd.operations.restore.RestoreSideEffectFinder;
import dev.runbook.etcd.operations.restore.RestoreSnapshot;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Shows, before confirmation, which Kubernetes objects a restore would delete, recreate or revert. A failure to compute
 * the impact is reported but does not block the run.
 */
final class RestoreImpactPreview {
    /** The number of keys that a member can list in about a second. */
    private static final long MAX_KEYS_IN_CONFIRMED_RUN = 50_000;

    private static final List<String> NOT_COUNTED = List.of(
            "The objects that this restore deletes or reverts are not counted, because the snapshot is large and --yes"
                    + " was specified.");

    private static final String UNREACHABLE =
            "No etcd member is reachable, so the effect of a restore on current objects is unknown.";

    private static final String UNKNOWN_PODS =
            "Pods that are newer than the snapshot will be terminated, and on control plane hosts without their grace period. A StatefulSet pod that was recreated can run twice. Before you confirm the restore, stop the workloads that cannot tolerate this, and save their data.";

    private final PlanResult.PreparedPlan ready;
    private final boolean confirmed;
    private final LongAdder readProgress = new LongAdder();
    private Map<RestoreSideEffect, List<String>> consequences = Map.of();
    private Supplier<List<String>> pendingComparison = List::of;
    private List<String> lines = List.of();
    private Optional<List<String>> overview = Optional.empty();

    /**
     * Creates a preview that has not been computed yet.
     *
     * @param confirmed whether the plan runs without a prompt. A large cluster is then compared only as far as the
     *     follow-up tasks require, because the operator no longer has a decision to make.
     */
    RestoreImpactPreview(PlanResult.PreparedPlan ready, boolean confirmed) {
        this.confirmed = confirmed;
        this.ready = ready;
    }

    /**
     * Prints the remaining post-restore tasks, if the snapshot was compared with the live cluster before the restore.
     */
    void printFollowUpTasks(Terminal terminal, boolean details) {
        var remaining = new TreeMap<>(consequences);
        remaining.keySet().removeIf(RestoreSideEffect::needsPreparation);
        if (details) {
            terminal.printText(SnapshotDiffPrinter.renderSideEffects(remaining));
        } else if (!terminal.isJsonEnabled()) {
            terminal.printWrapped(SnapshotDiffPrinter.summarizeSideEffects(remaining).stream()
                    .map(task -> "  next: " + task)
                    .toList());
        }
    }

    /**
     * Starts comparing the snapshot with the live cluster in the background while the plan is printed, because reading
     * from a member takes seconds per gigabyte. Scripts should use {@code runbook snapshot diff --live --json} instead.
     *
     * @param includedInReport whether the result goes into an HTML page or a saved plan, and is therefore needed even
     *     with --json
     */
    void startComparison(Terminal terminal, boolean includedInReport) {
        if (includedInReport || !terminal.isJsonEnabled()) {
            pendingComparison = NodeSet.startAsync(
                    () -> compareWithCluster(terminal.environment().clock().instant()));
        }
    }

    /** Waits until the snapshot has been compared with the live cluster, and returns the text to print. */
    List<String> awaitLines(Terminal terminal, boolean details) {
        try (var _ = ProgressTicker.startForSnapshotComparison(terminal, readProgress)) {
            lines = pendingComparison.get();
        }
        if (overview.isEmpty()
                && !lines.isEmpty()
                && !ready.fleet().isSimulated()
                && cluster().hasApiServers()) {
            lines = Stream.concat(lines.stream(), Stream.of(UNKNOWN_PODS)).toList();
        }
        if (terminal.isJsonEnabled()) {
            return List.of();
        }
        return details ? lines : overview.orElse(lines);
    }

    /** Returns the full description of the restore's impact, for HTML reports and saved plans. */
    List<String> detailLines() {
        return lines;
    }

    private ClusterFacts cluster() {
        return ClusterFacts.from(ready.plan().facts());
    }

    /** Returns the snapshot that the plan restores, or empty if the runbook restores no snapshot. */
    private Optional<Path> findRestoredSnapshot() {
        return ready.plan().withForecastSteps().steps().stream()
                .filter(step -> step.roles().contains(ControlPlaneRoles.RESTORES_DATA))
                .flatMap(step -> step.hosts().values().stream())
                .flatMap(host -> host.actions().stream())
                .flatMap(action -> switch (action) {
                    case TransferAction.SendFile send -> Stream.of(send.source());
                    case RestoreSnapshot restore
                    when restore.sizeInPlace().isPresent() -> restore.origin().map(Path::of).stream();
                    case Action _ -> Stream.empty();
                })
                .findFirst();
    }

    private static boolean hasDefaultPrefix(KeyspaceView snapshot, Optional<SnapshotOnHost.Contents> examined)
            throws InvalidSnapshotException {
        return examined.isPresent()
                ? examined.get().outline().orElseThrow().hasDefaultPrefix()
                : snapshot.findRecentlyCreatedKeys().stream()
                        .anyMatch(key -> key.keyAsString().startsWith("/registry/"));
    }

    /** Names the fields of kubeadm-config that the run leaves outdated, and omits the advice if there are none. */
    private Map<RestoreSideEffect, List<String>> narrowKubeadmAdvice(
            Map<RestoreSideEffect, List<String>> effects,
            KeyspaceView snapshot,
            SnapshotValueReader values,
            String host)
            throws InvalidSnapshotException {
        if (!effects.containsKey(RestoreSideEffect.KUBEADM_CONFIG)) {
            return effects;
        }
        var key = snapshot.findKey(KubeadmConfigComparison.KEY.getBytes(StandardCharsets.UTF_8));
        var restored = values.read(key.stream().toList()).stream()
                .findFirst()
                .flatMap(KubeadmConfigComparison::readConfiguration);
        var current = SnapshotClusterComparator.tryReadValue(
                        ready.fleet(), cluster().of(host), KubeadmConfigComparison.KEY)
                .flatMap(KubeadmConfigComparison::readConfiguration);
        if (restored.isEmpty() || current.isEmpty()) {
            return effects;
        }
        var narrowed = new EnumMap<>(effects);
        var fields = KubeadmConfigComparison.listLostFields(ready.plan(), restored.get(), current.get());
        if (fields.isEmpty()) {
            narrowed.remove(RestoreSideEffect.KUBEADM_CONFIG);
        } else {
            narrowed.put(RestoreSideEffect.KUBEADM_CONFIG, fields);
        }
        return narrowed;
    }

    private static String describeAge(SnapshotOnHost.Contents contents, String host, Instant now) {
        return "The snapshot on " + host + ": revision " + contents.facts().revision() + ", "
                + CountFormatter.format(contents.facts().keys(), "key")
                + contents.lastWrite()
                        .map(time -> ", last written at "
                                + SnapshotDiffPrinter.describeTime(time.truncatedTo(ChronoUnit.SECONDS), now))
                        .orElse("");
    }

    private List<String> compareWithCluster(Instant now) {
        if (findRestoredSnapshot().isEmpty()) {
            return List.of();
        }
        var snapshot = findRestoredSnapshot().orElseThrow();
        var reader = CachingSnapshotReader.of(ready.files());
        var onHost = Files.exists(snapshot) ? Optional.<SnapshotOnHost>empty() : reader.findOnHost(snapshot);
        var examined = onHost.flatMap(SnapshotOnHost::contents);
        // A salvage lists the keys if a running member may have a write that the snapshot lacks.
        if (examined.isPresent() && examined.get().outline().isEmpty()) {
            return List.of(
                    describeAge(examined.get(), onHost.orElseThrow().host(), now),
                    cluster().memberStatuses().findAny().isPresent()
                            ? "No running member has a write that this data lacks."
                            : UNREACHABLE);
        }
        if (!Files.exists(snapshot) && examined.isEmpty()) {
            return List.of(
                    "The snapshot is not on this machine, so the effect of a restore on current objects is unknown.");
        }
        var counts = new RestoreDiffCounter();
        var lines = new ArrayList<String>();
        try {
            var view = reader.readKeyNames(snapshot);
            var origin = reader.describeOrigin(snapshot);
            var values = SnapshotValueReader.LOCAL;
            if (onHost.isPresent()) {
                lines.add(describeAge(examined.orElseThrow(), onHost.get().host(), now));
                values = onHost.get().openValues(ready.fleet().node(onHost.get().host()));
            } else {
                lines.add(SnapshotDiffPrinter.describeAge(view, origin, now));
            }
            var finder = new RestoreSideEffectFinder(view, values);
            boolean sideEffectsOnly = confirmed
                    && view.restoredKeyspaceSummary().liveKeys() > MAX_KEYS_IN_CONFIRMED_RUN
                    && hasDefaultPrefix(view, examined);
            var prefixes = sideEffectsOnly ? RestoreSideEffectFinder.KEY_PREFIXES : SnapshotClusterComparator.ALL_KEYS;
            switch (SnapshotClusterComparator.compareKeysWithoutSorting(
                    ready.fleet(), cluster(), view, prefixes, readProgress, change -> {
                        counts.accept(change);
                        finder.accept(change);
                    })) {
                case SnapshotClusterComparator.ComparisonResult.SuccessfulComparison(
                        var host,
                        var revision,
                        var mirrorPods) -> {
                    var pods = RestoreSideEffectFinder.listPodsOnControlPlane(cluster());
                    consequences = narrowKubeadmAdvice(
                            finder.collectSideEffects(mirrorPods::contains, pods), view, values, host);
                    var others = new ArrayList<>(SnapshotClusterComparator.describeOtherChanges(
                            ready.fleet(), cluster().of(host), view));
                    overview = Optional.of(Stream.of(
                                    lines,
                                    sideEffectsOnly ? NOT_COUNTED : SnapshotDiffPrinter.renderOverview(counts),
                                    others,
                                    SnapshotDiffPrinter.summarizeSideEffects(consequences))
                            .flatMap(List::stream)
                            .toList());
                    if (cluster().of(host).findMemberStatusIfLeaderKnown().isPresent()) {
                        others.add(
                                "The cluster still accepts writes. The restore also discards every write after revision "
                                        + revision + ".");
                    }
                    lines.addAll(sideEffectsOnly ? NOT_COUNTED : SnapshotDiffPrinter.renderLines(counts));
                    lines.addAll(others);
                    lines.addAll(SnapshotDiffPrinter.renderSideEffects(consequences));
                    lines.add("The snapshot was compared with the member on " + host + " at revision " + revision
                            + (onHost.isPresent()
                                    ? ""
                                    : ". To list the objects, run "
                                            + SuggestedCommand.of("snapshot", "diff", origin, "--live")
                                                    .withInventory()
                                                    .inBackticks())
                            + ".");
                }
                case SnapshotClusterComparator.ComparisonResult.ClusterUnreachableResult none -> lines.add(UNREACHABLE);
                case SnapshotClusterComparator.ComparisonResult.ConnectionLostResult _
                when ready.fleet().isSimulated() ->
                    lines.add("The effect of a restore on current objects is unknown on simulated hosts.");
                case SnapshotClusterComparator.ComparisonResult.ConnectionLostResult(var host, var reason) ->
                    lines.add("The effect of a restore on current objects is unknown because the connection to " + host
                            + " was lost: " + reason);
            }
        } catch (InvalidSnapshotException | NodeUnreachableException | CorruptPageException bad) {
            lines.add("The effect of a restore on current objects is unknown: " + bad.getMessage());
        }
        return List.copyOf(lines);
    }
}
