package dev.runbook.engine.transport.shell.script;

import static dev.runbook.engine.transport.shell.script.ScriptArguments.concatArguments;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.formatOwner;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.formatSeconds;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.normalizePath;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.ControllerEvaluatedAction;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.RebootHost;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.Checksum;
import dev.runbook.engine.formats.text.Secrets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Renders an action as a call to a function of the shell library ({@link ShellLibrary}). */
public record ActionScriptRenderer(ActionId id, Secrets secrets) {
    public List<String> render(Action action) {

        return switch (action) {
            case FileAction file -> renderFileAction(file);
            case TransferAction transfer -> renderTransferAction(transfer);
            case SystemdUnitAction service -> renderSystemdUnitAction(service);
            case RebootHost reboot -> concatArguments(List.of("rb_reboot"), reboot.command());
            case RunCommandAction program -> CommandScriptRenderer.render(program, id, secrets);
            case ControllerEvaluatedAction _ ->
                throw new IllegalArgumentException(
                        "internal error: a message must be printed on the controller, not by a shell script"
                                + " on the host");

            case WaitForProbeAction await -> renderWaitAction(await);
            case PluginAction _ ->
                PluginScriptLoader.render(findPluginCall(action).orElseThrow(), secrets);
        };
    }

    /** Returns the call of a plugin's shell function that the rendered action contains, if any. */
    public Optional<ShellCall> findPluginCall(Action action) {
        if (action instanceof WaitForProbeAction await) {
            return await.probe().findShellCall();
        }
        return action instanceof PluginAction plugin && plugin.execution(id) instanceof ShellCall call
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
                if (!download.checksum().equals(Checksum.NONE)) {
                    download.checksum().validate();
                }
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
            case SystemdUnitAction.SetUnitState change ->
                List.of(
                        "rb_set_unit_state",
                        change.unit(),
                        change.state().name().toLowerCase(Locale.ROOT),
                        formatSeconds(change.timeout()),
                        String.join(" ", change.impact().mustKeepRunning()));
            case SystemdUnitAction.RestoreUnitState(var unit, var activation, var timeout, var baseline) ->
                List.of(
                        "rb_restore_unit_state",
                        unit,
                        activation.kind().name().toLowerCase(Locale.ROOT),
                        formatSeconds(timeout),
                        activation.required() ? "required" : "optional",
                        baseline.isPresent() ? String.valueOf(baseline.get().step()) : "",
                        baseline.isPresent() && baseline.get().keepsStartedUnit() ? "keep" : "");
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
            case PathAction change -> new PathScriptRenderer(change, id.record(), secrets).render();
            case FileAction.RestorePath restore -> {
                var arguments = new ArrayList<>(List.of("rb_restore_path", id.record()));
                if (restore.keepsUsedDirectory().orElse(false)) {
                    arguments.add("keep");
                }
                if (restore.retainsData().orElse(false)) {
                    arguments.add("retain");
                }
                yield arguments;
            }
            case FileAction.ArchiveRetainedPaths(var records) ->
                concatArguments(List.of("rb_archive_retained_paths"), records);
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
