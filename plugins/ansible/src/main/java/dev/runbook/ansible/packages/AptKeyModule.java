package dev.runbook.ansible.packages;

import dev.runbook.ansible.support.ModuleReport;
import dev.runbook.ansible.support.StepModule;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.StepReport;
import dev.runbook.system.AptKeyStep;

/** The module {@code apt_key}. */
public final class AptKeyModule extends StepModule<AptKeyStep.Parameters> {
    public AptKeyModule() {
        super(new AptKeyStep(), "apt_key");
    }

    @Override
    protected StepReport createReport(AptKeyStep.Parameters parameters, ModuleContext context) {
        return new ModuleReport(context, "").downloading("url", "keyserver");
    }

    @Override
    public ModuleCall callInCheckMode(AptKeyStep.Parameters arguments, ModuleContext context) {
        // The step finds out only on the host whether it changes anything.
        throw context.unsupportedCheckMode();
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY
                .differsHarmlessly(
                        "keyring",
                        "on a host without apt-key, the default is /etc/apt/trusted.gpg.d/runbook.gpg",
                        "Ansible fails on such a host")
                .lacks(
                        "after before fp id key_id short_id",
                        "the step does not report the keys. Run `gpg --show-keys` with `command`");
    }
}
