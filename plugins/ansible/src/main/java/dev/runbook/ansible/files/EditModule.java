package dev.runbook.ansible.files;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.ansible.support.ArgumentRules;
import dev.runbook.ansible.support.Conversions;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.api.module.StepReport;
import dev.runbook.api.step.StepType;

/**
 * A module that edits the text of one file.
 *
 * @param <P> the parameters of its step
 */
abstract class EditModule<P extends Record> extends AbstractModule<FileArguments<P>> {
    static final ModuleReference REFERENCE = FileArguments.REFERENCE
            .warnsIf(ModuleReference.Difference.REPORTED_ELSEWHERE, "backup", SharedNotes.DIFFERENT_BACKUP, "")
            .limits("encoding", SharedNotes.DIFFERENT_ENCODING)
            .returns("diff", SharedNotes.SUPPLIED_DIFF)
            .returns("rc", SharedNotes.SUPPLIED_RC);

    private static final ModuleSyntax SYNTAX =
            ModuleSyntax.USUAL.withContents("content", "line", "block", "replace", "regexp", "search_string");

    private final StepType<P> type;

    EditModule(StepType<P> type) {
        super(type.name());
        this.type = type;
    }

    /** Checks the arguments that only this module has, and gives them the names of the step's parameters. */
    abstract void translate(ArgumentRules rules, ModuleContext context);

    abstract StepReport createReport(FileArguments<P> arguments, ModuleContext context);

    @Override
    public final ModuleSyntax syntax() {
        return SYNTAX;
    }

    @Override
    public final FileArguments<P> read(ModuleContext context) {
        translate(ArgumentRules.of(context).checkValidator().requirePath(), context);
        FileArguments.dropIneffective(context.arguments()).alias("path", "dest", "destfile", "name");
        Conversions.resolvePaths(context, "path");
        FileArguments.check(context, type);
        return FileArguments.bind(context, type);
    }

    @Override
    public final ModuleCall call(FileArguments<P> arguments, ModuleContext context) {
        return arguments.toStepOfAnyUser(type, createReport(arguments, context));
    }
}
