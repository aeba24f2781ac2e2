package dev.runbook.engine.transport.shell.script;

import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.engine.formats.text.Secrets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Renders the calls of plugins, and tracks which of their scripts one shell has received. */
public final class PluginScriptLoader {
    private static final Pattern DEFINITION = Pattern.compile("\\n[ \\t]*+(\\w++)[ \\t]*+\\([ \\t]*+\\)\\s*+[{(]");

    /** The script that has defined each function. A shell has one namespace, in which a later definition wins. */
    private final Map<String, ShellScript> owners = new HashMap<>();

    private final List<ShellScript> scripts = new ArrayList<>();
    private final Set<String> sentChecks = new HashSet<>();
    private final StringBuilder pending = new StringBuilder();

    /** Returns the function name and the arguments of a call, including the values of its secrets. */
    public static List<String> render(ShellCall call, Secrets secrets) {
        var words = new ArrayList<>(List.of(call.function()));
        words.addAll(call.arguments());
        call.secrets().forEach(text -> words.add(secrets.substituteSecretValues(text)));
        return words;
    }

    /**
     * Queues the definitions that a call needs, unless the shell already has them.
     *
     * @throws IllegalArgumentException if the script does not exist, or would replace a function of the engine or of
     *     another plugin
     */
    public synchronized void require(ShellCall call) {
        var needed = call.script().listInLoadOrder();
        needed.forEach(this::queueScript);
        // The function is refused if any of the scripts cannot be loaded. The call's own script is checked first,
        // so that the message about a missing function names that script.
        for (var script : needed.reversed()) {
            queueCheck(script, call.function());
        }
    }

    private void queueScript(ShellScript script) {
        if (!scripts.contains(script)) {
            var text = script.readText();
            registerFunctions(script, text);
            pending.append(BatchScriptRenderer.renderFunctionCall(
                    "rb_load_script", List.of(Integer.toString(scripts.size()), text)));
            scripts.add(script);
        }
    }

    private void queueCheck(ShellScript script, String function) {
        var check = BatchScriptRenderer.renderFunctionCall(
                "rb_require_function",
                List.of(Integer.toString(scripts.indexOf(script)), String.join(", ", script.resources()), function));
        if (sentChecks.add(check)) {
            pending.append(check);
        }
    }

    private void registerFunctions(ShellScript script, String text) {
        var names = listFunctions(text);
        for (var name : names) {
            var other = owners.getOrDefault(name, script);
            boolean reserved = EngineFunctions.NAMES.contains(name);
            if (reserved || !other.owner().getPackage().equals(script.owner().getPackage())) {
                throw new IllegalArgumentException(
                        "the shell script of " + script.owner().getName()
                                + " defines the function " + name + ", which belongs to "
                                + (reserved ? "the engine" : other.owner().getName())
                                + ". Start the name of each function with the name of its plugin");
            }
        }
        names.forEach(name -> owners.put(name, script));
    }

    private static List<String> listFunctions(String text) {
        return DEFINITION
                .matcher("\n" + text)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    /** Defers the search of the engine's library until a plugin's script is used. */
    private static final class EngineFunctions {
        static final Set<String> NAMES = Set.copyOf(listFunctions(ShellLibrary.functionDefinitions()));
    }

    /** Removes and returns the queued definitions, which must precede the next script that the shell receives. */
    public synchronized String takeDefinitions() {
        var definitions = pending.toString();
        pending.setLength(0);
        return definitions;
    }
}
