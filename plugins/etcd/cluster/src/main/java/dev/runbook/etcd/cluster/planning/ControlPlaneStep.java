package dev.runbook.etcd.cluster.planning;

import dev.runbook.api.facts.Facts;
import dev.runbook.api.facts.PluginFacts;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.AbstractStepType;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader;
import java.util.List;
import java.util.Set;

/**
 * A base class for step types that are planned from the {@link ClusterFacts}.
 *
 * @param <P> the type of the parameter record
 */
public abstract class ControlPlaneStep<P extends Record> extends AbstractStepType<P> {
    protected ControlPlaneStep(String name, Class<P> parameters, String summary, StepExecutionRole... roles) {
        super(name, parameters, summary, roles);
    }

    @Override
    public Set<Class<? extends PluginFacts>> requiredFacts(RawStepParameter parameters) {
        return Set.of(ClusterFacts.class);
    }

    @Override
    public final List<Problem> checkLocalFiles(P parameters, ControllerFileAccess files) {
        return checkLocalFiles(parameters, ControlPlaneContext.getSnapshotReader(files), files);
    }

    /** Returns the problems with the snapshots and other local files that the step needs. */
    public List<Problem> checkLocalFiles(P parameters, SnapshotReader snapshots, ControllerFileAccess files) {
        return List.of();
    }

    @Override
    public final List<FactRequest> listFactRequests(P parameters, String host, Facts facts) {
        return listFactRequests(parameters, ClusterFacts.from(facts).of(host));
    }

    /** Returns the additional facts that must be gathered before the step can be planned on a host. */
    public List<FactRequest> listFactRequests(P parameters, HostFacts host) {
        return listFactRequests(parameters);
    }

    @Override
    public final StepPlan plan(P parameters, StepContext context) {
        return plan(parameters, ControlPlaneContext.of(context));
    }

    /** Plans the step on one host. Called once per host, in inventory order. */
    public abstract StepPlan plan(P parameters, ControlPlaneContext context);

    /** kubeadm gives every manifest the mode 0600, and the operator must be able to review a change of its flags. */
    @Override
    public boolean showsChangesToPrivateFiles() {
        return true;
    }
}
