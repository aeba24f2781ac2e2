package dev.runbook.node.shell.script;

import dev.runbook.model.Probe;
import dev.runbook.model.action.Action;
import dev.runbook.model.action.AdvanceRaftLog;
import dev.runbook.model.action.Await;
import dev.runbook.model.action.BackupAction;
import dev.runbook.model.action.ContainerAction;
import dev.runbook.model.action.EtcdDataAction;
import dev.runbook.model.action.FileAction;
import dev.runbook.model.action.MaintenanceAction;
import dev.runbook.model.action.MembershipAction;
import dev.runbook.model.action.ReplaceKubeadmConfig;
import dev.runbook.model.action.RunProgram;
import dev.runbook.model.action.ScratchAction;
import dev.runbook.model.action.ServiceAction;
import dev.runbook.model.action.TransferAction;

/** Classifies an action by how it is executed: entirely on the node, or with the help of the controller. */
public sealed interface ActionExecutionMode {
    record OnNode() implements ActionExecutionMode {}

    record Send(TransferAction.SendFile action) implements ActionExecutionMode {}

    record Fetch(TransferAction.FetchFile action) implements ActionExecutionMode {}

    record Stream(TransferAction.StreamSnapshot action) implements ActionExecutionMode {}

    record Backup(BackupAction action) implements ActionExecutionMode {}

    record Advance(AdvanceRaftLog action) implements ActionExecutionMode {}

    record Wait(Await action, Probe.Tunnelled probe) implements ActionExecutionMode {}

    static ActionExecutionMode of(Action action) {
        return switch (action) {
            case TransferAction.SendFile send -> new Send(send);
            case TransferAction.FetchFile fetch -> new Fetch(fetch);
            case TransferAction.StreamSnapshot stream -> new Stream(stream);
            case BackupAction backup -> new Backup(backup);
            case AdvanceRaftLog advance -> new Advance(advance);
            case Await await ->
                switch (await.probe()) {
                    case Probe.Tunnelled probe -> new Wait(await, probe);
                    case Probe.OnNode _ -> new OnNode();
                };
            case FileAction _,
                    EtcdDataAction _,
                    MembershipAction _,
                    MaintenanceAction _,
                    ScratchAction _,
                    ServiceAction _,
                    ContainerAction _,
                    ReplaceKubeadmConfig _,
                    RunProgram _ -> new OnNode();
        };
    }
}
