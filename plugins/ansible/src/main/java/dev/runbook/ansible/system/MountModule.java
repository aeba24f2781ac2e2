package dev.runbook.ansible.system;

import dev.runbook.ansible.support.Conversions;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.ansible.support.StepModule;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.system.MountStep;
import java.util.Optional;

/** The module {@code mount}. */
public final class MountModule extends StepModule<MountStep.Parameters> {
    public MountModule() {
        super(new MountStep(), "mount");
    }

    @Override
    protected void translate(ModuleArguments arguments, ModuleContext context) {
        arguments.alias("path", "name").ignore("backup").ignoreIf("opts_no_log", "false", "no");
        arguments.values().replace("state", "absent_from_fstab", "absent-from-fstab");
        // The mount point of swap space is a word such as "none".
        Conversions.replaceText(arguments, "path", context.host()::expandPath);
    }

    @Override
    protected Optional<String> findDestination(MountStep.Parameters parameters) {
        return Optional.of(parameters.path());
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY
                .refuses("opts_no_log", "the options are stored in the plan. Put a password into a credentials file")
                .warnsIf(ModuleReference.Difference.REPORTED_ELSEWHERE, "backup", SharedNotes.DIFFERENT_BACKUP, "")
                .returns("backup_file", ModuleReference.ON_DEMAND);
    }
}
