package dev.runbook.steps.upgradeetcd;

import dev.runbook.step.Default;
import dev.runbook.step.Doc;
import dev.runbook.step.Effect;
import dev.runbook.step.Effects;
import dev.runbook.step.Effects.Nature;
import dev.runbook.step.NamedStepType;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;
import dev.runbook.step.WrittenParameter;
import dev.runbook.steps.shared.rolling.MemberChange;
import dev.runbook.steps.shared.rolling.MemberRestart;
import dev.runbook.steps.shared.rolling.NextRelease;
import dev.runbook.steps.shared.rolling.OutdatedMember;
import dev.runbook.steps.shared.rolling.ServingMember;
import java.util.Optional;

/** Restarts one member after the other with another release of etcd. */
public final class UpgradeEtcd extends NamedStepType<UpgradeEtcd.Parameters> {
    /** Fields of the step. */
    public record Parameters(
            @Doc("The release, as in the step stage-etcd before.")
            String version,

            @Doc("Static pods: the image, as in the step stage-etcd before.")
            Optional<String> image,

            @Doc("For members that stop-etcd has stopped: start-etcd starts the release.") @Default("false")
            boolean stopped) {
        public Parameters {
            NextRelease.of(version, image, Optional.empty());
        }
    }

    public UpgradeEtcd() {
        super(
                "upgrade-etcd",
                Parameters.class,
                "Restarts the members with the release that stage-etcd brought, a later or an earlier one: one after"
                    + " the other, the leader last, each once all members serve and have the same data. Flags that the"
                    + " release has under another name are translated.");
    }

    @Override
    public boolean inTurn() {
        return true;
    }

    @Override
    public Effects effects(WrittenParameter parameters) {
        return Effects.of(Nature.CHANGES)
                .needing(
                        parameters.field("stopped").is(true)
                                ? Effects.Need.here(Effect.MEMBER_STOPPED)
                                : Effects.Need.not(Effect.MEMBER_STOPPED));
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        var next = NextRelease.of(parameters.version(), parameters.image(), Optional.empty());
        var member = context.facts().member();
        boolean active = next.isActiveOn(context.facts());
        // An earlier step may have replaced the manifest of a stopped pod, so its image is always set.
        if (parameters.stopped()
                && member.isPresent()
                && (!active || member.get().image().isPresent())) {
            return MemberChange.to(next, context, member.get()).plan((_, change) -> change.add());
        }
        if (active) {
            return StepPlan.Planned.nothing("the member runs " + next.version() + " already");
        }
        var outdated =
                OutdatedMember.on(context.cluster(), context.host()).filter(found -> found.canRun(next.version()));
        if (outdated.isPresent()) {
            return outdated.get().planRestart(context, next);
        }
        return ServingMember.planUpgrade(
                context,
                next.version(),
                serving -> new MemberRestart(serving).around(MemberChange.to(next, context, serving.member())));
    }
}
