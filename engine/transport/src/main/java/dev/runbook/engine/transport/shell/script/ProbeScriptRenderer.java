package dev.runbook.engine.transport.shell.script;

import static dev.runbook.engine.transport.shell.script.ScriptArguments.concatArguments;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.normalizePath;

import dev.runbook.api.action.PluginProbe;
import dev.runbook.api.action.Probe;
import dev.runbook.engine.formats.text.Secrets;
import java.util.List;

/**
 * Renders a probe as a call to a function of the shell library. The function exits with status 0 if the condition is
 * met, and otherwise prints the observed state.
 */
public final class ProbeScriptRenderer {
    private ProbeScriptRenderer() {}

    public static List<String> render(Probe probe, Secrets secrets) {
        return switch (probe) {
            case Probe.PathExistsProbe(var path) -> List.of("rb_is_present", normalizePath(path));
            case Probe.PathAbsentProbe(var path) -> List.of("rb_is_absent", normalizePath(path));
            case Probe.FileUnlockedProbe(var path) -> List.of("rb_is_unlocked", normalizePath(path));
            case Probe.SystemdUnitActiveProbe(var unit) -> List.of("rb_is_unit_active", unit);
            case Probe.SystemdUnitInactiveProbe(var unit) -> List.of("rb_is_unit_inactive", unit);
            case Probe.SystemdUnitPropertyProbe(var unit, var property, var text) ->
                List.of("rb_has_unit_property", unit, property, text);
            case Probe.ProcessLoadedFileProbe(var program, var flag, var path) ->
                List.of("rb_has_loaded_file", program, flag, normalizePath(path));
            case Probe.ExecProbe(var argv) -> concatArguments(List.of("rb_is_command_successful"), argv);
            case Probe.HttpsHealthProbe _, PluginProbe _ ->
                PluginScriptLoader.render(
                        probe.findShellCall()
                                .orElseThrow(() -> new IllegalArgumentException(
                                        "internal error: this check must run on the controller: " + probe)),
                        secrets);
        };
    }
}
