package dev.runbook.transport.shell.script;

import static dev.runbook.transport.shell.script.ScriptArguments.computeSha256;
import static dev.runbook.transport.shell.script.ScriptArguments.concatArguments;
import static dev.runbook.transport.shell.script.ScriptArguments.formatOwner;
import static dev.runbook.transport.shell.script.ScriptArguments.formatSeconds;
import static dev.runbook.transport.shell.script.ScriptArguments.normalizePath;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.ControllerEvaluatedAction;
import dev.runbook.api.action.DeferredRestartAction;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.RebootHost;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.Secrets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Renders an action as a call to a function of the shell library ({@link ShellLibrary}). The run ID and the action's
 * sequence number in the journal identify the action to a plugin.
 */
public record ActionScriptRenderer(String run, long number, Secrets secrets) {
    public ActionScriptRenderer(String run, long number) {
        this(run, number, Secrets.NONE);
    }

    public List<String> render(Action action) {

        return switch (action) {
            case FileAction file -> renderFileAction(file);
            case TransferAction transfer -> renderTransferAction(transfer);
            case SystemdUnitAction service -> renderSystemdUnitAction(service);
            case DeferredRestartAction deferred -> render(deferred.undo());
            case RebootHost reboot -> concatArguments(List.of("rb_reboot"), reboot.command());
            case RunCommandAction program -> CommandScriptRenderer.render(program, secrets);
            case ControllerEvaluatedAction _ ->
                throw new IllegalArgumentException(
                        "internal error: a command result must be evaluated on the controller, not by a shell script"
                                + " on the host");

            case WaitForProbeAction await -> renderWaitAction(await);
            case PluginAction _ ->
                PluginScriptLoader.render(findPluginCall(action).orElseThrow(), secrets);
        };
    }

    /** Returns the call of a plugin's shell function that the rendered action contains, if any. */
    public Optional<ShellCall> findPluginCall(Action action) {
        if (action instanceof DeferredRestartAction deferred) {
            return findPluginCall(deferred.undo());
        }
        if (action instanceof WaitForProbeAction await) {
            return await.probe().findShellCall();
        }
        return action instanceof PluginAction plugin
                        && plugin.execution(new ActionId(run, number)) instanceof ShellCall call
                ? Optional.of(call)
                : Optional.empty();
    }

    /** Renders the shell call that performs a transfer, or prepares it if the controller moves the data. */
    private List<String> renderTransferAction(TransferAction action) {
        return switch (action) {
            case TransferAction.SendFile send -> List.of("rb_begin_upload", normalizePath(send.path()), send.sha256());
            case TransferAction.RelayFile relay -> List.of("rb_require_run_path", normalizePath(relay.path()));
            case TransferAction.DownloadUrl download -> {
                // The algorithm names a program, and the action may come from a journal on a host.
                download.checksum().validate();
                yield concatArguments(
                        List.of(
                                "rb_download_url",
                                normalizePath(download.path()),
                                download.checksum().algorithm(),
                                download.checksum().digest(),
                                normalizePath(download.destination()),
                                download.fileName(),
                                formatSeconds(download.timeout()),
                                CommandScriptRenderer.renderEnvironment(download.environment(), secrets),
                                CommandScriptRenderer.renderCurlConfig(download.request(), secrets)),
                        download.curlArguments());
            }
            case TransferAction.FetchFile fetch -> List.of("rb_measure_file", normalizePath(fetch.path()));
        };
    }

    /** Renders the shell call that completes an upload after all data has arrived. */
    public static List<String> renderUploadCompletionCommand(TransferAction.SendFile send) {
        return List.of(
                "rb_finish_upload",
                normalizePath(send.path()),
                send.sha256(),
                send.attributes().mode(),
                formatOwner(send.attributes()));
    }

    private static List<String> renderSystemdUnitAction(SystemdUnitAction action) {
        var seconds = formatSeconds(action.deadline());
        return switch (action) {
            case SystemdUnitAction.StartUnit start -> List.of("rb_start_unit", start.unit(), seconds);
            case SystemdUnitAction.StopUnit stop -> List.of("rb_stop_unit", stop.unit(), seconds);
            case SystemdUnitAction.RestartUnit restart -> List.of("rb_restart_unit", restart.unit(), seconds);
            case SystemdUnitAction.ReloadUnits _ -> List.of("rb_reload_units", seconds);
            case SystemdUnitAction.RecordUnitState(var unit) -> List.of("rb_record_unit_state", unit);
            case SystemdUnitAction.SetUnitState change ->
                List.of(
                        "rb_set_unit_state",
                        change.unit(),
                        change.state().name().toLowerCase(Locale.ROOT),
                        formatSeconds(change.timeout()),
                        String.join(" ", change.impact().mustKeepRunning()));
            case SystemdUnitAction.RestoreUnitState(var unit, var activation, var timeout) ->
                List.of(
                        "rb_restore_unit_state",
                        unit,
                        activation.kind().name().toLowerCase(Locale.ROOT),
                        formatSeconds(timeout),
                        activation.required() ? "required" : "optional");
        };
    }

    private List<String> renderWaitAction(WaitForProbeAction await) {
        return concatArguments(
                List.of("rb_await", formatSeconds(await.deadline())),
                ProbeScriptRenderer.render(await.probe(), secrets));
    }

    private List<String> renderFileAction(FileAction action) {
        return switch (action) {
            case FileAction.CreateDirectory(var path, var attributes) ->
                List.of(
                        "rb_create_directory",
                        normalizePath(path),
                        attributes.mode(),
                        Integer.toString(attributes.uid()),
                        Integer.toString(attributes.gid()));
            case FileAction.RemoveEmptyDirectory(var path) -> List.of("rb_remove_empty_directory", normalizePath(path));
            case FileAction.RemoveUploadedFile(var path) -> List.of("rb_remove_uploaded_file", normalizePath(path));
            case FileAction.MovePath(var from, var to) -> List.of("rb_move", normalizePath(from), normalizePath(to));
            case FileAction.CreateFile(var path, var content, var attributes, var aside) ->
                List.of(
                        "rb_create_file",
                        normalizePath(path),
                        content,
                        computeSha256(content),
                        attributes.mode(),
                        formatOwner(attributes),
                        normalizePath(aside));
            case PathAction change -> PathScriptRenderer.render(change, secrets);
            case FileAction.RestorePath restore -> List.of("rb_restore_path", Integer.toString(restore.number()));
            case FileAction.ArchiveRetainedPaths(var numbers) ->
                concatArguments(
                        List.of("rb_archive_retained_paths"),
                        numbers.stream().map(String::valueOf).toList());
            case FileAction.ReplaceFile(var path, var content, var attributes, var expected, var kept) ->
                List.of(
                        "rb_replace_file",
                        normalizePath(path),
                        content,
                        computeSha256(content),
                        attributes.mode(),
                        formatOwner(attributes),
                        expected,
                        normalizePath(kept));
            case FileAction.UndoReplaceFile(var kept, var path) ->
                List.of("rb_undo_replace_file", normalizePath(kept), normalizePath(path));
            case FileAction.CopyFileAndReplaceText(var path, var copy, var part, var replacement) ->
                List.of("rb_copy_with_replacement", normalizePath(path), normalizePath(copy), part, replacement);
            case FileAction.InstallFile(var staged, var path, var kept) ->
                List.of("rb_install_file", normalizePath(staged), normalizePath(path), normalizePath(kept));
            case FileAction.ReplaceExpiredCertificate(var place) -> renderFileAction(place);
            case FileAction.UndoInstallFile(var path, var kept, var staged) ->
                List.of("rb_undo_install_file", normalizePath(path), normalizePath(kept), normalizePath(staged));
            case FileAction.SetFileAttributes(var path, var attributes, var label) ->
                List.of(
                        "rb_set_attributes",
                        normalizePath(path),
                        attributes.mode(),
                        formatOwner(attributes),
                        label.orElse(""));
            case FileAction.ExtractDirectory(var archive, var path) ->
                List.of("rb_extract_directory", normalizePath(archive), normalizePath(path));
            case FileAction.ExtractFiles(var archive, var paths, var into) -> {
                var arguments =
                        new ArrayList<>(List.of("rb_extract_files", normalizePath(archive), normalizePath(into)));
                paths.forEach(path -> arguments.add(normalizePath(path)));
                yield arguments;
            }
        };
    }
}
