package dev.runbook.ansible.files;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.ansible.support.ArgumentRules;
import dev.runbook.ansible.support.Conversions;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.system.BlockInFileStep;
import java.util.Map;
import java.util.Optional;

/** The module {@code blockinfile}. */
public final class BlockInFileModule extends AbstractModule<FileArguments<BlockInFileStep.Parameters>> {
    private static final BlockInFileStep STEP = new BlockInFileStep();

    public BlockInFileModule() {
        super("blockinfile");
    }

    @Override
    public ModuleSyntax syntax() {
        return EditReport.SYNTAX;
    }

    @Override
    public FileArguments<BlockInFileStep.Parameters> read(ModuleContext context) {
        ArgumentRules.of(context).checkValidator().requirePath().forbidBoth("insertbefore", "insertafter");
        FileArguments.dropIneffective(context.arguments())
                .alias("path", "dest", "destfile", "name")
                .alias("block", "content");
        Conversions.resolvePaths(context, "path");
        FileArguments.check(context, STEP);
        return FileArguments.bind(context, STEP);
    }

    @Override
    public ModuleCall call(FileArguments<BlockInFileStep.Parameters> arguments, ModuleContext context) {
        boolean isEmpty =
                arguments.step().block().map(text -> text.toString().isEmpty()).orElse(true);
        return arguments.toStepOfAnyUser(STEP, new EditReport(context, arguments.request(), "backup_file") {
            @Override
            Optional<String> describeEdit(Map<String, String> after) {
                if (request.removes() && !existed()) {
                    return Optional.of("File " + subject() + " not present");
                }
                if (!hasNewContent(after)) {
                    return Optional.of("");
                }
                var edit = request.removes() || isEmpty ? "Block removed" : "Block inserted";
                return Optional.of(existed() ? edit : "File created");
            }
        });
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY
                .refuses("attributes attr", SharedNotes.REFUSED_ATTRIBUTES)
                .differsHarmlessly("unsafe_writes", SharedNotes.DIFFERENT_UNSAFE_WRITES, SharedNotes.FAILS_INSTEAD)
                .warnsIf(ModuleReference.Difference.REPORTED_ELSEWHERE, "backup", SharedNotes.DIFFERENT_BACKUP, "")
                .limits("encoding", SharedNotes.DIFFERENT_ENCODING)
                .returns("diff", SharedNotes.SUPPLIED_DIFF)
                .returns("rc", SharedNotes.SUPPLIED_RC)
                .returns("msg backup_file", ModuleReference.ON_DEMAND);
    }
}
