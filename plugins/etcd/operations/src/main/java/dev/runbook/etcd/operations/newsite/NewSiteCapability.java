package dev.runbook.etcd.operations.newsite;

import dev.runbook.api.facts.Facts;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.runtime.facts.FactProvider.FactSources;
import dev.runbook.engine.runtime.facts.FactProvider.HostFactRequest;
import dev.runbook.etcd.cluster.Capability;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.snapshot.CachingSnapshotReader;
import java.util.LinkedHashMap;
import java.util.List;

/** Sets up control planes on new hosts. */
public final class NewSiteCapability implements Capability {
    @Override
    public List<StepType<?>> steps() {
        return List.of(
                new RestorePkiStep(),
                new PrepareControlPlaneStep(),
                new UpdateKubernetesObjectsStep(),
                new MarkControlPlaneStep());
    }

    @Override
    public Facts gatherRequested(Facts gathered, List<HostFactRequest> requests, FactSources sources) {
        var newHosts = new LinkedHashMap<String, NewHostConfigRequest>();
        for (var each : requests) {
            if (each.request() instanceof NewHostConfigRequest request) {
                newHosts.put(each.host(), request);
            }
        }
        var files = sources.files();
        var collector = new NewControlPlaneFactCollector(
                sources.fleet(), ClusterFacts.from(gathered), CachingSnapshotReader.of(files), files.remote());
        return gathered.with(collector.collectFactsForNewHosts(newHosts));
    }
}
