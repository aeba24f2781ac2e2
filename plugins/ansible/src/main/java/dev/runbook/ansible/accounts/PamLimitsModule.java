package dev.runbook.ansible.accounts;

import dev.runbook.ansible.support.Conversions;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.ansible.support.StepModule;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.system.PamLimitsStep;
import java.util.Optional;

/** The module {@code pam_limits}. */
public final class PamLimitsModule extends StepModule<PamLimitsStep.Parameters> {
    public PamLimitsModule() {
        super(new PamLimitsStep(), "pam_limits");
    }

    @Override
    protected void translate(ModuleArguments arguments, ModuleContext context) {
        arguments.ignore("backup");
        Conversions.resolvePaths(context, "dest");
    }

    @Override
    protected Optional<String> findDestination(PamLimitsStep.Parameters parameters) {
        return Optional.of(parameters.dest());
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY
                .warnsIf(ModuleReference.Difference.REPORTED_ELSEWHERE, "backup", SharedNotes.DIFFERENT_BACKUP, "")
                .returns("backup_file", ModuleReference.ON_DEMAND);
    }
}
