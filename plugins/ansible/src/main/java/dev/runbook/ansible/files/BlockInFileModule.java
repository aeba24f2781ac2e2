package dev.runbook.ansible.files;

import dev.runbook.ansible.support.ArgumentRules;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.StepReport;
import dev.runbook.system.BlockInFileStep;
import java.util.Map;
import java.util.Optional;

/** The module {@code blockinfile}. */
public final class BlockInFileModule extends EditModule<BlockInFileStep.Parameters> {

    public BlockInFileModule() {
        super(new BlockInFileStep());
    }

    @Override
    void translate(ArgumentRules rules, ModuleContext context) {
        rules.forbidBoth("insertbefore", "insertafter");
        context.arguments().alias("block", "content");
    }

    @Override
    StepReport createReport(FileArguments<BlockInFileStep.Parameters> arguments, ModuleContext context) {
        boolean isEmpty =
                arguments.step().block().map(text -> text.toString().isEmpty()).orElse(true);
        return new EditReport(context, arguments.request(), "backup_file") {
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
        };
    }

    @Override
    public ModuleReference reference() {
        return REFERENCE.returns("msg backup_file", ModuleReference.ON_DEMAND);
    }
}
