package dev.runbook.etcd.cluster;

import dev.runbook.api.step.StepType;
import dev.runbook.engine.transport.HostSideReplacement;
import dev.runbook.etcd.cluster.action.ControlPlaneAction;
import dev.runbook.etcd.cluster.action.ControlPlaneProbe;
import dev.runbook.etcd.cluster.checks.PostRestoreCheckStep;
import dev.runbook.etcd.cluster.checks.PreflightStep;
import dev.runbook.etcd.cluster.checks.VerifyKubeletsStep;
import dev.runbook.etcd.cluster.checks.VerifyStep;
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
}
