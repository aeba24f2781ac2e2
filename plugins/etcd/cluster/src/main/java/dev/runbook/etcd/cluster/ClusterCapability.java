package dev.runbook.etcd.cluster;

import dev.runbook.api.action.Probe;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.runtime.facts.FactProvider.FactSources;
import dev.runbook.engine.runtime.facts.FactProvider.HostFactRequest;
import dev.runbook.engine.transport.HostSideReplacement;
import dev.runbook.etcd.cluster.action.ControlPlaneAction;
import dev.runbook.etcd.cluster.action.ControlPlaneProbe;
import dev.runbook.etcd.cluster.checks.PostRestoreCheckStep;
import dev.runbook.etcd.cluster.checks.PreflightStep;
import dev.runbook.etcd.cluster.checks.VerifyKubeletsStep;
import dev.runbook.etcd.cluster.checks.VerifyStep;
import dev.runbook.etcd.cluster.facts.ClusterFactRequest;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.gather.MemberDataFactCollector;
import dev.runbook.etcd.cluster.facts.gather.ProbeFactCollector;
import dev.runbook.etcd.cluster.facts.gather.RunningClusterReader;
import dev.runbook.etcd.cluster.facts.gather.UnreachableMemberCheck;
import dev.runbook.etcd.cluster.lifecycle.PatchManifestStep;
import dev.runbook.etcd.cluster.lifecycle.ReleaseLeaderLeasesStep;
import dev.runbook.etcd.cluster.lifecycle.RestartApiServerStep;
import dev.runbook.etcd.cluster.lifecycle.RestartEtcdStep;
import dev.runbook.etcd.cluster.lifecycle.RestartKubeletStep;
import dev.runbook.etcd.cluster.lifecycle.RestartStaticPodsStep;
import dev.runbook.etcd.cluster.lifecycle.StartApiServerStep;
import dev.runbook.etcd.cluster.lifecycle.StartEtcdStep;
import dev.runbook.etcd.cluster.lifecycle.StopApiServerStep;
import dev.runbook.etcd.cluster.lifecycle.StopEtcdStep;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;

/** Checks, stops, starts and verifies the control plane. The runbooks of all other capabilities use these steps. */
public final class ClusterCapability implements Capability {
    @Override
    public List<StepType<?>> steps() {
        return List.of(
                new PreflightStep(),
                new StopApiServerStep(),
                new StopEtcdStep(),
                new PatchManifestStep(),
                new StartEtcdStep(),
                new RestartEtcdStep(),
                new RestartApiServerStep(),
                new RestartStaticPodsStep(),
                new VerifyKubeletsStep(),
                new VerifyStep(),
                new ReleaseLeaderLeasesStep(),
                new StartApiServerStep(),
                new PostRestoreCheckStep(),
                new RestartKubeletStep());
    }

    @Override
    public List<Class<?>> storedTypes() {
        return List.of(ControlPlaneAction.class, ControlPlaneProbe.class, HostSideReplacement.class);
    }

    @Override
    public Facts gatherRequested(Facts gathered, List<HostFactRequest> requests, FactSources sources) {
        var fleet = sources.fleet();
        var facts = UnreachableMemberCheck.checkExcludedMembersAreDown(fleet, ClusterFacts.from(gathered));
        var dataCopies = new LinkedHashSet<ClusterFactRequest.MemberDataRequest>();
        var probes = new HashMap<String, List<Probe>>();
        boolean withStoppedMembers = false;
        for (var each : requests) {
            if (each.request() instanceof ClusterFactRequest own) {
                switch (own) {
                    case ClusterFactRequest.MemberDataRequest copy -> dataCopies.add(copy);
                    case ClusterFactRequest.ProbeRequest(var probe) ->
                        probes.computeIfAbsent(each.host(), _ -> new ArrayList<>())
                                .add(probe);
                    case ClusterFactRequest.StoppedMembersRequest _ -> withStoppedMembers = true;
                }
            }
        }
        if (withStoppedMembers) {
            facts = new RunningClusterReader(fleet, facts).addDataOutsideCluster();
        }
        for (var copy : dataCopies) {
            facts = MemberDataFactCollector.addMemberDataFacts(facts, fleet, copy);
        }
        return gathered.with(ProbeFactCollector.addProbeResults(facts, fleet, probes));
    }
}
