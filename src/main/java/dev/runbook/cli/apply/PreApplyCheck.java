package dev.runbook.cli.apply;

import dev.runbook.execute.Executor;
import dev.runbook.execute.RunOutcome;
import dev.runbook.facts.HostFacts;
import dev.runbook.kubeadm.KubeadmConfigUpdate;
import dev.runbook.model.Failure;
import dev.runbook.plan.Plan;
import dev.runbook.plan.Staleness;
import dev.runbook.step.NeededFacts;
import dev.runbook.survey.ClusterSurvey;
import java.time.Clock;
import java.util.List;

/** A check of the hosts right before the first action, because they may have changed between the plan and its confirmation. */
record PreApplyCheck(PlanPreparation.Result.Ready ready, Clock clock, RunView view) implements Executor.FinalCheck {
    @Override
    public boolean asksHosts() {
        // Who logs in on a host does not change while it is connected.
        return ready.saved() || needed(ready.plan()) != NeededFacts.LOGIN;
    }

    @Override
    public List<RunOutcome.Leftover> stale() {
        var plan = ready.plan();
        var used = ready.saved() ? RunsOnNodes.begun(ready.fleet(), plan.run().id()) : List.<RunOutcome.Leftover>of();
        if (!used.isEmpty() || needed(plan) == NeededFacts.LOGIN) {
            return used;
        }
        var edited = KubeadmConfigUpdate.findStaleHost(plan, ready.fleet());
        if (edited.isPresent()) {
            return List.of(reason(edited.get(), "the ConfigMap kube-system/kubeadm-config has changed"));
        }
        var answered = view.checks(ready.fleet().nodes().keySet());
        return switch (ClusterSurvey.survey(ready.fleet(), plan.facts().groups(), clock, needed(plan), answered)) {
            case ClusterSurvey.Result.Unreachable(var problems, var _) ->
                problems.stream()
                        .map(problem -> reason("a host", problem.summary()))
                        .toList();
            case ClusterSurvey.Result.Surveyed(var now) ->
                Staleness.of(plan, ready.fingerprints(), now).stream()
                        .map(change -> reason(change.host(), change.what()))
                        .toList();
        };
    }

    /** What the plan was made from, and so all that can have changed. */
    static NeededFacts needed(Plan plan) {
        return plan.facts().hosts().values().stream().allMatch(HostFacts::isLoginOnly)
                ? NeededFacts.LOGIN
                : NeededFacts.CONTROL_PLANE;
    }

    private static RunOutcome.Leftover reason(String host, String what) {
        return new RunOutcome.Leftover(
                host, "pre-apply check", "keep the plan", Failure.of(what + " since the plan was made; plan again"));
    }
}
