package dev.runbook.ansible.support;

import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.StepReport;
import dev.runbook.api.step.StepType;
import dev.runbook.system.BackupStep;
import java.util.List;
import java.util.Optional;

/**
 * A module whose arguments are the parameters of a step, apart from their spelling.
 *
 * @param <P> the parameters of that step
 */
public abstract class StepModule<P extends Record> extends AbstractModule<P> {
    private final StepType<P> type;

    protected StepModule(StepType<P> type, String... names) {
        super(List.of(names));
        this.type = type;
    }

    /** Gives the arguments the names and values of the step's parameters. */
    protected void translate(ModuleArguments arguments, ModuleContext context) {}

    /** Returns the path at or below which the step writes, if the arguments name one. */
    protected Optional<String> findDestination(P parameters) {
        return Optional.empty();
    }

    /** Returns the directory for the backups of a module with the argument {@code backup}, unless they are next to their files. */
    protected Optional<String> findBackupDirectory() {
        return Optional.empty();
    }

    protected StepReport createReport(P parameters, ModuleContext context) {
        return context.givenArguments().containsKey("backup")
                ? new ModuleReport(context, "backup_file")
                : StepReport.NONE;
    }

    @Override
    public P read(ModuleContext context) {
        translate(context.arguments(), context);
        return context.bind(type.parameters());
    }

    @Override
    public ModuleCall call(P parameters, ModuleContext context) {
        boolean wantsBackup = Conversions.isSet(context.givenArguments(), "backup");
        var step = ModuleCall.step(wantsBackup ? new BackupStep<>(type, findBackupDirectory()) : type, parameters)
                .reporting(createReport(parameters, context));
        return findDestination(parameters).map(step::writingTo).orElse(step);
    }
}
