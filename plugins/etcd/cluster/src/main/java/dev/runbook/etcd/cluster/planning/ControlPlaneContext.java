package dev.runbook.etcd.cluster.planning;

import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.HostStateFlag;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.NewControlPlaneFacts;
import dev.runbook.etcd.cluster.snapshot.CachingSnapshotReader;
import dev.runbook.etcd.cluster.snapshot.SnapshotFacts;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader.SnapshotReadResult;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A view of a {@link StepContext} that adds the facts about the control plane.
 */
public final class ControlPlaneContext {
    /** The assumed throughput of a busy disk, in bytes per second. */
    public static final int SLOW_DISK_BYTES_PER_SECOND = 10_000_000;

    private final StepContext general;

    /** Built on first use, because it covers all hosts, and most steps need only the facts of their own host. */
    private @Nullable ClusterFacts cluster;

    private ControlPlaneContext(StepContext general) {
        this.general = general;
    }

    public static ControlPlaneContext of(StepContext general) {
        return new ControlPlaneContext(general);
    }

    public StepContext general() {
        return general;
    }

    /** Returns the cluster facts, including the control plane hosts that earlier steps create. */
    public ClusterFacts cluster() {
        if (cluster == null) {
            cluster = ClusterFacts.from(general.facts());
        }
        return cluster;
    }

    /** Returns cluster facts of which only the hosts are certain to be up to date. */
    private ClusterFacts getFactsOfHosts() {
        return general.facts().find(ClusterFacts.class).orElseGet(this::cluster);
    }

    /** Returns the hosts on which this plan sets up a control plane. */
    public NewControlPlaneFacts site() {
        return general.facts().find(NewControlPlaneFacts.class).orElse(NewControlPlaneFacts.NONE);
    }

    public SnapshotReader snapshots() {
        return getSnapshotReader(files());
    }

    static SnapshotReader getSnapshotReader(ControllerFileAccess files) {
        return files.getOrCreateReader(SnapshotReader.class, () -> CachingSnapshotReader.of(files));
    }

    /** Plans a step with the facts of a snapshot, or returns the reason why the snapshot is unusable. */
    public StepPlan planWithSnapshot(Path path, Function<SnapshotFacts, StepPlan> planner) {
        return switch (snapshots().read(path)) {
            case SnapshotReadResult.UnusableSnapshot(var problem) -> StepPlan.PlanningFailure.createFailure(problem);
            case SnapshotReadResult.ValidSnapshot(var snapshot) -> planner.apply(snapshot);
        };
    }

    public HostFacts facts() {
        return getFactsOfHosts().of(host());
    }

    /**
     * Returns the step's timeout if set. Otherwise, adds the time to read the database from a slow disk to the default.
     */
    public Duration timeoutOrDefault(Duration defaultTimeout, long databaseBytes) {
        return timeoutOrDefault(defaultTimeout.plusSeconds(databaseBytes / SLOW_DISK_BYTES_PER_SECOND));
    }

    /**
     * Returns the size in bytes of the largest etcd database, considering both the members' current databases and the
     * snapshots that this plan restores.
     */
    public long largestDatabaseBytes() {
        return Math.max(getFactsOfHosts().largestDatabaseBytes(), snapshots().largestSnapshotSize());
    }

    /** Returns the step's timeout if set. Otherwise, adds the time to load the largest database to the default. */
    public Duration computeTimeoutForDatabaseSize(Duration defaultTimeout) {
        return timeoutOrDefault(defaultTimeout, largestDatabaseBytes());
    }

    /** Returns the hosts of this step that have an etcd member, in inventory order. */
    public List<String> listEtcdMemberHosts() {
        return stepHosts().stream()
                .filter(host -> cluster().of(host).member().isPresent())
                .toList();
    }

    /**
     * Returns whether this run renews a certificate that had already expired at planning time, or repairs a faulty
     * certificate while a running member has no leader. The renewal may then bring services back that are down now.
     */
    public boolean renewsUnusableCertificates() {
        var facts = cluster();
        if (facts.forSteps().shouldRenewExpiredCertificates(run().planned())) {
            return true;
        }
        boolean repairs = facts.forSteps().certificates().stream()
                .anyMatch(file -> file.renewal().isPresent()
                        && facts.of(file.host())
                                .findFaultRepairedByRenewal(file)
                                .isPresent());
        return repairs
                && facts.hosts().values().stream()
                        .anyMatch(host -> host.isComponentRunning(ControlPlaneComponent.ETCD)
                                && host.findMemberStatusIfLeaderKnown().isEmpty());
    }

    /** Returns the facts of the hosts that this step runs on, in inventory order. */
    public Stream<HostFacts> streamTargetHostFacts() {
        return stepHosts().stream().map(cluster()::of);
    }

    public String host() {
        return general.host();
    }

    public List<String> stepHosts() {
        return general.stepHosts();
    }

    public RunIdentity run() {
        return general.run();
    }

    public ControllerFileAccess files() {
        return general.files();
    }

    public PredictedHostState predictedHostState() {
        return general.predictedHostState();
    }

    public PredictedHostState getPredictedStateOf(String host) {
        return general.getPredictedStateOf(host);
    }

    public boolean isStateFlagSetByLaterStep(HostStateFlag effect) {
        return general.isStateFlagSetByLaterStep(effect);
    }

    public boolean isStateFlagSetByEarlierStep(HostStateFlag effect) {
        return general.isStateFlagSetByEarlierStep(effect);
    }

    public Duration timeoutOrDefault(Duration defaultTimeout) {
        return general.timeoutOrDefault(defaultTimeout);
    }

    public boolean isFirstHost() {
        return general.isFirstHost();
    }

    public StepPlan createPlanningFailure(String code, String summary, String hint) {
        return general.createPlanningFailure(code, summary, hint);
    }

    public StepPlan reportMissingComponent(String reason) {
        return general.reportMissingComponent(reason);
    }
}
