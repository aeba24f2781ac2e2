package dev.runbook.ansible.accounts;

import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.ansible.support.StepModule;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.StepReport;
import dev.runbook.system.GroupStep;

/** The module {@code group}. */
public final class GroupModule extends StepModule<GroupStep.Parameters> {
    public GroupModule() {
        super(new GroupStep(), "group");
    }

    @Override
    protected void translate(ModuleArguments arguments, ModuleContext context) {
        arguments.ignoreIf("local", "false", "no").ignoreIf("non_unique", "false", "no");
    }

    @Override
    protected StepReport createReport(GroupStep.Parameters parameters, ModuleContext context) {
        return new AccountReport(context, "group", parameters.name(), "gid", "gid");
    }

    @Override
    public ModuleReference reference() {
        return AccountReport.REFERENCE
                .refuses("force", SharedNotes.REFUSED_FORCE)
                .returns("gid", ModuleReference.ON_DEMAND)
                .lacks("system", "only repeats an argument");
    }
}
