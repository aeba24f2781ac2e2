package dev.runbook.engine.transport.shell.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.ShellScript;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class ShellLibraryTest {
    @Test
    void givesTransferShellEveryFunctionThatItCanCall() {
        var library = splitFunctions(ShellLibrary.functionDefinitions());
        var pending = new ArrayDeque<>(List.of("rb_run_query", "rb_read_script_lines"));
        for (var entryPoints : List.of("init.sh", "session.sh", "transfer.sh", "download.sh")) {
            pending.addAll(
                    listNames(ShellScript.of(ShellLibrary.class, entryPoints).readText()));
        }
        var reachable = new HashSet<String>();
        while (!pending.isEmpty()) {
            var name = pending.pop();
            if (library.containsKey(name) && reachable.add(name)) {
                pending.addAll(listNames(library.get(name)));
            }
        }

        var sent = splitFunctions(ShellLibrary.buildTransferInitScript(ShellSettings.defaults(), List.of()));

        assertThat(reachable).contains("rb_receive", "rb_serve_file", "rb_fail");
        assertThat(sent.keySet()).containsAll(reachable).hasSizeLessThan(library.size() / 2);
    }

    private static Map<String, String> splitFunctions(String script) {
        var functions = new HashMap<String, String>();
        for (var text : script.split("(?m)^(?=rb_\\w+\\(\\))", -1)) {
            listNames(text).stream().findFirst().ifPresent(name -> functions.put(name, text));
        }
        return functions;
    }

    private static List<String> listNames(String text) {
        return Pattern.compile("rb_\\w+")
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .toList();
    }
}
