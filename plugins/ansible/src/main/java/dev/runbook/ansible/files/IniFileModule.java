package dev.runbook.ansible.files;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.ansible.support.Conversions;
import dev.runbook.ansible.support.ModuleReport;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.ansible.support.Tasks;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.system.IniFileStep;

/** The module {@code ini_file}. */
public final class IniFileModule extends AbstractModule<FileArguments<IniFileStep.Parameters>> {
    private static final IniFileStep STEP = new IniFileStep();

    public IniFileModule() {
        super("ini_file");
    }

    @Override
    public FileArguments<IniFileStep.Parameters> read(ModuleContext context) {
        var arguments = FileArguments.dropIneffective(context.arguments())
                .alias("path", "dest")
                .ignore("backup", "follow");
        if (arguments.values().get("value") instanceof Boolean flag) {
            // Ansible writes a boolean as Python does.
            arguments.put("value", flag ? "True" : "False");
        }
        Conversions.resolvePaths(context, "path");
        return FileArguments.bind(context, STEP);
    }

    @Override
    public ModuleCall call(FileArguments<IniFileStep.Parameters> arguments, ModuleContext context) {
        return arguments.toStepOfAnyUser(
                STEP,
                new ModuleReport(context, "backup_file")
                        .with("path", arguments.request().path()));
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY
                .refuses(
                        "section_has_values",
                        "the edit identifies a section only by its name, so it cannot choose among sections with the same"
                                + " name. Use `blockinfile` or `template`")
                .refusesIf(
                        Tasks.enables("follow")
                                .negate()
                                .and(context -> Tasks.testPath(context, "readlink -- \"$1\"", "path", "dest")),
                        "follow",
                        SharedNotes.DIFFERENT_FOLLOW,
                        "set `follow: true`, or remove the link first")
                .warnsIf(ModuleReference.Difference.REPORTED_ELSEWHERE, "backup", SharedNotes.DIFFERENT_BACKUP, "")
                .returns("path", ModuleReference.ALWAYS)
                .returns("backup_file", ModuleReference.ON_DEMAND);
    }
}
