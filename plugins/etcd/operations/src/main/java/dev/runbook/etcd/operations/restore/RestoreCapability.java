package dev.runbook.etcd.operations.restore;

import dev.runbook.api.facts.Facts;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.runtime.facts.FactProvider.FactSources;
import dev.runbook.engine.runtime.facts.FactProvider.HostFactRequest;
import dev.runbook.engine.runtime.facts.FactProvider.UnfulfilledRequestException;
import dev.runbook.etcd.cluster.Capability;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.kms.KmsKeyCheck;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;

/** Restores a snapshot, and creates one from a member's data or log. */
public final class RestoreCapability implements Capability {
    @Override
    public List<StepType<?>> steps() {
        return List.of(
                new RestoreStep(),
                new TryApiServerStep(),
                new SwitchDataDirectoryStep(),
                new RestoreDrillStep(),
                new SalvageStep(),
                new ReplayStep());
    }

    @Override
    public List<Class<?>> storedTypes() {
        return List.of(
                RestoreSnapshot.class,
                RemoveRestoredData.class,
                VerifyReplayAction.class,
                SingleWriterProbe.class,
                TemporaryClusterAction.class);
    }

    @Override
    public Facts gatherRequested(Facts gathered, List<HostFactRequest> requests, FactSources sources)
            throws UnfulfilledRequestException {
        var replays = new LinkedHashSet<ReplayRequest>();
        var bumps = new LinkedHashSet<RevisionBump.Request>();
        var snapshots = new LinkedHashSet<Path>();
        for (var each : requests) {
            if (each.request() instanceof ReplayRequest replay) {
                replays.add(replay);
            } else if (each.request() instanceof RevisionBump.Request bump) {
                bumps.add(bump);
                snapshots.add(bump.snapshot());
            } else if (each.request() instanceof KmsKeyCheck.Request(var snapshot)) {
                // A restore step that uses the output of another step makes no request, but its pre-flight checks do.
                snapshots.add(snapshot);
            }
        }
        var facts = RestoreTargets.gather(gathered, requests, sources);
        for (var bump : bumps) {
            facts = facts.with(RevisionBump.compareWithCluster(bump, ClusterFacts.from(facts), sources));
            new LaterWritesCheck(ClusterFacts.from(facts), sources, bump.snapshot()).run();
        }
        facts = SingleWriterRule.gather(facts, snapshots, sources);
        if (replays.isEmpty()) {
            return facts;
        }
        return facts.with(
                ReplayFactCollector.collect(replays, sources.fleet(), ClusterFacts.from(gathered), sources.files()));
    }
}
