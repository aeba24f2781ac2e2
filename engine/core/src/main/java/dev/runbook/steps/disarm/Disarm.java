package dev.runbook.steps.disarm;

import dev.runbook.model.action.MaintenanceAction;
import dev.runbook.model.action.MembershipAction;
import dev.runbook.step.NamedStepType;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;
import dev.runbook.steps.shared.Actions;
import dev.runbook.steps.shared.rolling.ServingMember;
import java.util.List;

/** Lets a cluster take writes again that has raised the alarm NOSPACE. */
public final class Disarm extends NamedStepType<Disarm.Parameters> {
    /** No fields. */
    public record Parameters() {}

    public Disarm() {
        super(
                "disarm",
                Parameters.class,
                "Disarms the alarm NOSPACE and no other one, and proves that a write passes at every member.");
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        return ServingMember.planOnce(
                context,
                serving -> serving.withEtcdctl(own -> {
                    var actions = new Actions(context.state());
                    if (serving.isFull()) {
                        actions.add(new MaintenanceAction.DisarmNoSpace(own));
                    }
                    // Each member compares a write with its own database.
                    for (var member : serving.cluster()
                            .through(serving.member(), own.etcdctl())
                            .members()) {
                        actions.add(new MaintenanceAction.TryWrite(
                                new MembershipAction.Through(own.etcdctl(), List.of(member)),
                                ServingMember.SLOWEST_WRITE));
                    }
                    return StepPlan.Planned.of(actions.list());
                }));
    }
}
