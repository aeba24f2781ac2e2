package dev.runbook.steps.disarm;

import dev.runbook.facts.LiveMember;
import dev.runbook.model.Probe;
import dev.runbook.model.action.Await;
import dev.runbook.model.action.Direction;
import dev.runbook.model.action.MaintenanceAction;
import dev.runbook.step.Doc;
import dev.runbook.step.Effect;
import dev.runbook.step.Effects;
import dev.runbook.step.NamedStepType;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;
import dev.runbook.step.WrittenParameter;
import dev.runbook.steps.shared.ActionListBuilder;
import dev.runbook.steps.shared.rolling.ServingMember;
import java.time.Duration;
import java.util.List;

/** Clears the NOSPACE alarm so that the cluster accepts writes again. */
public final class Disarm extends NamedStepType<Disarm.Parameters> {
    /** The parameters of the {@code disarm} step. */
    public record Parameters(
            @Doc("Codes of problems to accept. member-away skips members that are down, as long as a quorum serves.")
            List<String> allow) {}

    public Disarm() {
        super(
                "disarm",
                Parameters.class,
                "Disarms the alarm NOSPACE and no other alarm, and verifies that every member accepts a write.");
    }

    @Override
    public Effects effects(WrittenParameter parameters) {
        return Effects.of(Effects.Nature.CHANGES)
                .withClearedEffects(Effect.ALARMS_ACCEPTED)
                .withSetEffects(Effect.WRITES_VERIFIED);
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        var first = context.stepHosts().stream()
                .filter(host -> context.cluster()
                        .of(host)
                        .memberStatus()
                        .flatMap(LiveMember.Answers::leaderId)
                        .isPresent())
                .findFirst()
                .orElse(context.host());
        if (!first.equals(context.host())) {
            return StepPlan.Planned.noOp("done once, on " + first);
        }
        return ServingMember.planMaintenance(
                context,
                parameters.allow(),
                serving -> serving.withEtcdctl(localEndpoint -> {
                    var actions = new ActionListBuilder(context.state());
                    if (serving.isFull()) {
                        actions.add(new MaintenanceAction.DisarmNoSpace(localEndpoint));
                    }
                    // Test a write on every member, because each member checks writes against the size of its own
                    // database.
                    for (var member : serving.cluster()
                            .connectionFrom(serving.member(), localEndpoint.etcdctl())
                            .members()) {
                        actions.add(new Await(
                                new Probe.AcceptsWrites(member, List.of()),
                                context.timeoutOr(Duration.ofMinutes(1)),
                                Direction.FORWARD));
                    }
                    return StepPlan.Planned.of(actions.list());
                }));
    }
}
