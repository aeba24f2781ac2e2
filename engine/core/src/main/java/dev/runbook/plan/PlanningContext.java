package dev.runbook.plan;

import dev.runbook.facts.ClusterFacts;
import dev.runbook.facts.NewSite;
import dev.runbook.model.NodeState;
import dev.runbook.step.Availability;
import dev.runbook.step.Effect;
import dev.runbook.step.LocalFiles;
import dev.runbook.step.RunIdentity;
import dev.runbook.step.Snapshots;
import dev.runbook.step.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The input from which a step type plans one step on one host. */
record PlanningContext(
        String host,
        List<String> stepHosts,
        ClusterFacts cluster,
        NewSite site,
        Map<String, NodeState> states,
        Availability availability,
        RunIdentity run,
        Snapshots snapshots,
        LocalFiles files,
        Set<Effect> earlierEffects,
        Set<Effect> laterEffects,
        Optional<Duration> timeout)
        implements StepContext {
    @Override
    public NodeState stateOf(String host) {
        return states.getOrDefault(host, NodeState.unknown());
    }

    @Override
    public boolean hasEarlierEffect(Effect effect) {
        return earlierEffects.contains(effect);
    }

    @Override
    public boolean hasLaterEffect(Effect effect) {
        return laterEffects.contains(effect);
    }

    @Override
    public Duration timeoutOr(Duration defaultTimeout) {
        return timeout.orElse(defaultTimeout);
    }
}
