package dev.runbook.steps.restartetcd;

import dev.runbook.etcd.config.start.FlagChanges;
import dev.runbook.step.Doc;
import dev.runbook.step.Effect;
import dev.runbook.step.Effects;
import dev.runbook.step.NamedStepType;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;
import dev.runbook.step.WrittenParameter;
import dev.runbook.steps.shared.rolling.MemberChange;
import dev.runbook.steps.shared.rolling.MemberRestart;
import dev.runbook.steps.shared.rolling.ServingMember;
import java.util.Map;
import java.util.Optional;

/** Restarts the etcd members one at a time, optionally with changed flags. */
public final class RestartEtcd extends NamedStepType<RestartEtcd.Parameters> {
    /** The parameters of the {@code restart-etcd} step. */
    public record Parameters(
            @Doc("Flags without dashes, and their values. A member that has them already is not restarted.")
            Map<String, String> flags) {}

    public RestartEtcd() {
        super(
                "restart-etcd",
                Parameters.class,
                "Restarts one member after the other, the leader last after it handed over, each once all members"
                        + " serve.");
    }

    @Override
    public boolean isRolling() {
        return true;
    }

    @Override
    public Effects effects(WrittenParameter parameters) {
        return Effects.of(Effects.Nature.CHANGES).withPreconditions(Effects.Precondition.not(Effect.MEMBER_STOPPED));
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        var flags = parameters.flags();
        return ServingMember.plan(
                context,
                serving -> !flags.isEmpty()
                                && serving.member().flags().entrySet().containsAll(flags.entrySet())
                        ? StepPlan.Planned.noOp("the configuration has these values already")
                        : new MemberRestart(serving)
                                .planRestart(new MemberChange(
                                        context, serving.member(), FlagChanges.toSet(flags), Optional.empty())));
    }
}
