package dev.runbook.engine.controller.reports.live;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ControllerEvaluatedAction;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.PluginProbe;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.RebootHost;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.UrlHostFormatter;

/** Describes a running action in a short present-tense phrase. */
final class RunningActionFormatter {
    private RunningActionFormatter() {}

    static String describe(Action action) {
        if (action.isConcealed()) {
            return "in progress: " + action.describe();
        }
        return switch (action) {
            case PluginAction plugin -> plugin.describeProgress();
            case WaitForProbeAction await -> describe(await.probe());
            case SystemdUnitAction.StartUnit start -> "starting " + start.unit();
            case SystemdUnitAction.StopUnit stop -> "stopping " + stop.unit();
            case SystemdUnitAction.RestartUnit restart -> "restarting " + restart.unit();
            case SystemdUnitAction.SetUnitState change ->
                switch (change.state()) {
                    case STARTED -> "starting " + change.unit();
                    case STOPPED -> "stopping " + change.unit();
                    case RESTARTED -> "restarting " + change.unit();
                    case RELOADED -> "reloading " + change.unit();
                };
            case SystemdUnitAction.RestoreUnitState restore -> "restoring the state of " + restore.unit();
            case SystemdUnitAction.ReloadUnits _ -> "reloading systemd unit files";
            case TransferAction.SendFile send -> "sending " + send.source().getFileName();
            case TransferAction.DownloadUrl download -> "downloading " + download.fileName();
            case TransferAction.RelayFile relay -> "receiving " + relay.source() + " from " + relay.sourceHost();
            case TransferAction.FetchFile fetch -> "fetching " + fetch.path();
            case RebootHost _ -> "rebooting";
            case ControllerEvaluatedAction result -> "in progress: " + result.describe();
            case RunCommandAction run when !run.isTextShown() -> "in progress: " + run.describe();
            case RunCommandAction run ->
                run.description()
                        .map(text -> "in progress: " + text)
                        .orElseGet(() -> "running `" + CommandText.formatCommandLine(run.argv()) + "`");
            case FileAction.MovePath move -> "moving " + move.from();
            // File operations take milliseconds, so their progress message appears only if a disk or a host hangs.
            case FileAction file -> "in progress: " + file.describe();
        };
    }

    private static String describe(Probe probe) {
        return switch (probe) {
            case PluginProbe plugin -> plugin.describeProgress();
            case Probe.PathExistsProbe present -> "waiting for " + present.path();
            case Probe.PathAbsentProbe absent -> "waiting for " + absent.path() + " to be removed";
            case Probe.FileUnlockedProbe free -> "waiting for the lock on " + free.path() + " to be released";
            case Probe.SystemdUnitActiveProbe active -> "waiting for " + active.unit() + " to start";
            case Probe.SystemdUnitInactiveProbe inactive -> "waiting for " + inactive.unit() + " to stop";
            case Probe.SystemdUnitPropertyProbe shows ->
                "waiting for the " + shows.property() + " property of " + shows.unit();
            case Probe.ExecProbe program -> "waiting until " + program.describe();
            case Probe.HttpsHealthProbe https ->
                "waiting for https://" + UrlHostFormatter.formatHostForUrl(https.host()) + ":" + https.port()
                        + https.path();
            case Probe.ProcessLoadedFileProbe _ -> "checking that " + probe.describe();
        };
    }
}
