package dev.runbook.system;

import dev.runbook.api.Plugin;
import dev.runbook.api.step.StepType;
import java.util.List;

/** The step types for files, services and commands, and those that control a run. */
public final class SystemPlugin implements Plugin {
    @Override
    public int apiVersion() {
        return API_VERSION;
    }

    @Override
    public String name() {
        return "system";
    }

    @Override
    public List<Class<?>> storedTypes() {
        return List.of(
                SystemChangeAction.class,
                UnitEnablementAction.class,
                CommandFileAction.class,
                BackupStep.WriteBackup.class,
                RevertRecordedChange.class,
                HttpProbe.class,
                LineEdit.class,
                BlockEdit.class,
                ReplaceStep.Edit.class,
                EncodedEdit.class,
                CronEdit.class,
                IniEdit.class,
                AuthorizedKeyStep.Edit.class,
                HostnameStep.Edit.class,
                MountStep.Edit.class,
                PamLimitsStep.Edit.class,
                TimezoneStep.Edit.class);
    }

    @Override
    public List<StepType<?>> steps() {
        return List.of(
                new CommitStep(),
                new CheckpointStep(),
                new SystemdServiceStep(),
                new RebootStep(),
                new CommandStep(),
                new CopyFileStep(),
                new TemplateStep(),
                new FileStep(),
                new LineInFileStep(),
                new BlockInFileStep(),
                new ReplaceStep(),
                new FetchFileStep(),
                new GetUrlStep(),
                new UnarchiveStep(),
                new PackageStep(),
                new AptSourceStep(),
                new SysctlStep(),
                new UserStep(),
                new GroupStep(),
                new TimezoneStep(),
                new ModprobeStep(),
                new DpkgSelectionsStep(),
                new AptKeyStep(),
                new MountStep(),
                new CronStep(),
                new HostnameStep(),
                new PrivatePathStep(),
                new IniFileStep(),
                new AuthorizedKeyStep(),
                new PamLimitsStep(),
                new LocaleGenStep(),
                new WaitForStep(),
                new UriStep(),
                new AssertStep(),
                new DebugStep(),
                new ConfirmStep());
    }
}
