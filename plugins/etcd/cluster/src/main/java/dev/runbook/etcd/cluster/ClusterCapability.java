package dev.runbook.etcd.cluster;

import dev.runbook.api.action.Probe;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.runtime.facts.FactProvider.FactSources;
import dev.runbook.engine.runtime.facts.FactProvider.HostFactRequest;
import dev.runbook.engine.transport.HostSideReplacement;
import dev.runbook.etcd.cluster.checks.PostRestoreCheckStep;
import dev.runbook.etcd.cluster.checks.PreflightStep;
import dev.runbook.etcd.cluster.checks.VerifyKubeletsStep;
import dev.runbook.etcd.cluster.checks.VerifyStep;
import dev.runbook.etcd.cluster.components.MoveHoldFile;
import dev.runbook.etcd.cluster.components.ServiceHold;
import dev.runbook.etcd.cluster.containers.ContainerAction;
import dev.runbook.etcd.cluster.containers.ContainerRunningProbe;
import dev.runbook.etcd.cluster.containers.ContainerStoppedProbe;
import dev.runbook.etcd.cluster.containers.StartupRequirementsProbe;
import dev.runbook.etcd.cluster.datadir.MoveMemberData;
import dev.runbook.etcd.cluster.discovery.UnreachableMemberCheck;
import dev.runbook.etcd.cluster.etcdctl.CheckWriteLatency;
import dev.runbook.etcd.cluster.etcdctl.DisarmNoSpaceAlarm;
import dev.runbook.etcd.cluster.etcdctl.MoveLeader;
import dev.runbook.etcd.cluster.etcdctl.PutAndDeleteKeys;
import dev.runbook.etcd.cluster.facts.ClusterFactRequest;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.gather.MemberDataFactCollector;
import dev.runbook.etcd.cluster.facts.gather.ProbeFactCollector;
import dev.runbook.etcd.cluster.facts.gather.RunningClusterReader;
import dev.runbook.etcd.cluster.handshake.HandshakeProbe;
import dev.runbook.etcd.cluster.kms.KmsPluginProbe;
import dev.runbook.etcd.cluster.kubeadm.ReplaceKubeadmConfigAction;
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
import dev.runbook.etcd.cluster.probes.ApiServerRedundancyProbe;
import dev.runbook.etcd.cluster.probes.AuthenticatedApiRequestProbe;
import dev.runbook.etcd.cluster.probes.BestEffortConsistencyProbe;
import dev.runbook.etcd.cluster.probes.ExcludedMembersDownProbe;
import dev.runbook.etcd.cluster.probes.KeyCountProbe;
import dev.runbook.etcd.cluster.probes.KeyExistenceProbe;
import dev.runbook.etcd.cluster.probes.KubeletHeartbeatProbe;
import dev.runbook.etcd.cluster.probes.LeaseRenewalProbe;
import dev.runbook.etcd.cluster.probes.MemberConsistencyProbe;
import dev.runbook.etcd.cluster.probes.MemberRollbackSafetyProbe;
import dev.runbook.etcd.cluster.probes.MemberStateProbe;
import dev.runbook.etcd.cluster.probes.MemberVersionProbe;
import dev.runbook.etcd.cluster.probes.MemberWritableProbe;
import dev.runbook.etcd.cluster.probes.MetricThresholdProbe;
import dev.runbook.etcd.cluster.probes.PeerPortClosedProbe;
import dev.runbook.etcd.cluster.probes.PeerPortOpenProbe;
import dev.runbook.etcd.cluster.probes.QuorumSafetyProbe;
import dev.runbook.etcd.cluster.snapshot.BackupResolver;
import dev.runbook.etcd.cluster.wal.VerifyLogUnchangedAction;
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
        return List.of(
                ContainerAction.class,
                ServiceHold.class,
                MoveHoldFile.class,
                MoveMemberData.class,
                ContainerRunningProbe.class,
                ContainerStoppedProbe.class,
                StartupRequirementsProbe.class,
                HandshakeProbe.class,
                KmsPluginProbe.class,
                ReplaceKubeadmConfigAction.class,
                VerifyLogUnchangedAction.class,
                MoveLeader.class,
                DisarmNoSpaceAlarm.class,
                CheckWriteLatency.class,
                PutAndDeleteKeys.class,
                MemberStateProbe.class,
                MemberWritableProbe.class,
                MemberVersionProbe.class,
                MemberRollbackSafetyProbe.class,
                QuorumSafetyProbe.class,
                MemberConsistencyProbe.class,
                BestEffortConsistencyProbe.class,
                KeyExistenceProbe.class,
                KeyCountProbe.class,
                MetricThresholdProbe.class,
                LeaseRenewalProbe.class,
                KubeletHeartbeatProbe.class,
                ApiServerRedundancyProbe.class,
                AuthenticatedApiRequestProbe.class,
                PeerPortOpenProbe.class,
                PeerPortClosedProbe.class,
                ExcludedMembersDownProbe.class,
                HostSideReplacement.class);
    }

    @Override
    public Facts gatherRequested(Facts gathered, List<HostFactRequest> requests, FactSources sources) {
        var fleet = sources.fleet();
        var facts = ClusterFacts.from(gathered);
        if (!sources.simulated()) {
            facts = facts.withRecordsFrom(BackupResolver.of(sources.files().remote())::readLineages);
        }
        var dataCopies = new LinkedHashSet<ClusterFactRequest.MemberDataRequest>();
        var probes = new HashMap<String, List<Probe>>();
        boolean withStoppedMembers = false;
        boolean withExcludedMembers = false;
        boolean withOmittedMembers = false;
        for (var each : requests) {
            if (each.request() instanceof ClusterFactRequest own) {
                switch (own) {
                    case ClusterFactRequest.MemberDataRequest copy -> dataCopies.add(copy);
                    case ClusterFactRequest.ProbeRequest(var probe) ->
                        probes.computeIfAbsent(each.host(), _ -> new ArrayList<>())
                                .add(probe);
                    case ClusterFactRequest.SurvivorRequest(var host) ->
                        facts = facts.withOnDemandFacts(facts.forSteps()
                                .withHistory(facts.forSteps().historyOrNone().withSurvivor(host)));
                    case ClusterFactRequest.StoppedMembersRequest _ -> withStoppedMembers = true;
                    case ClusterFactRequest.ExcludedMembersRequest _ -> withExcludedMembers = true;
                    case ClusterFactRequest.OmittedMembersRequest _ -> withOmittedMembers = true;
                }
            }
        }
        if (withExcludedMembers || withOmittedMembers) {
            facts = UnreachableMemberCheck.checkExcludedMembersAreDown(fleet, facts, withOmittedMembers);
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
