package dev.runbook.steps.switchmanifests;

import dev.runbook.etcd.config.ConfigProblem;
import dev.runbook.model.Problem;
import dev.runbook.step.Effect;
import dev.runbook.step.Effects;
import dev.runbook.step.NamedStepType;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;
import dev.runbook.step.WrittenParameter;
import dev.runbook.steps.shared.Actions;
import dev.runbook.steps.shared.ConfigEdit;
import dev.runbook.steps.shared.ManifestParking;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Gives stopped static pods the manifests that {@code stage-manifests} brought. */
public final class SwitchManifests extends NamedStepType<SwitchManifests.Parameters> {
    /** No fields. */
    public record Parameters() {}

    public SwitchManifests() {
        super(
                "switch-manifests",
                Parameters.class,
                "Replaces the manifests of stopped static pods by those that stage-manifests brought, and retains"
                        + " them.");
    }

    @Override
    public Effects effects(WrittenParameter parameters) {
        return Effects.of(Effects.Nature.CHANGES)
                .needing(Effects.Need.of(Effect.API_STOPPED), Effects.Need.of(Effect.MEMBER_STOPPED));
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        var actions = new Actions(context.state());
        var edit = new ConfigEdit(context, actions);
        var folder = context.facts().manifests();
        if (folder.isEmpty()) {
            return StepPlan.Planned.nothing("no static pods are here");
        }
        var parking = new ManifestParking(context, folder.get(), Duration.ZERO);
        try {
            for (var pod : folder.get().byComponent().keySet()) {
                var staged = context.state().text(parking.staged(pod));
                if (staged.isPresent()) {
                    edit.manifest(folder.get(), pod, _ -> staged.get().text());
                }
            }
        } catch (ConfigProblem e) {
            return StepPlan.Refused.because(Problem.on(
                    context.host(),
                    "cannot-edit",
                    String.valueOf(e.getMessage()),
                    e.next().orElse("")));
        }
        return actions.isEmpty()
                ? StepPlan.Planned.nothing("no other manifest is staged")
                : new StepPlan.Planned(actions.list(), Map.of(), List.of(), edit.diffs(), List.of(), false);
    }
}
