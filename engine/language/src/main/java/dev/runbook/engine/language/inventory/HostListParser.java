package dev.runbook.engine.language.inventory;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Parses an Ansible-style host list on the command line, such as {@code -i host,} or {@code -i host1,host2:2222}. */
public final class HostListParser {
    private HostListParser() {}

    /** Returns whether the value of {@code -i} is a comma-separated host list rather than an existing file. */
    public static boolean isHostList(Path argument, InvocationEnvironment environment) {
        return argument.toString().contains(",")
                && !Files.exists(environment.workingDirectory().resolve(argument));
    }

    /** Returns the value of {@code -i} in a form that a later command can use from any directory. */
    public static String makeInventoryPathAbsolute(Path argument, InvocationEnvironment environment) {
        return isHostList(argument, environment)
                ? argument.toString()
                : environment.workingDirectory().resolve(argument).toString();
    }

    static void addHostsToInventory(UnresolvedInventory draft, Path argument, Consumer<Problem> problems) {
        for (var hostSpec : argument.toString().split(",", -1)) {
            if (!hostSpec.isBlank()) {
                addHostEntry(draft, hostSpec.strip(), problems);
            }
        }
    }

    private static void addHostEntry(UnresolvedInventory draft, String hostSpec, Consumer<Problem> problems) {
        var entry = draft.addHosts(
                InventoryGroup.UNGROUPED,
                hostSpec,
                (summary, hint) ->
                        problems.accept(Problem.onCommandLine("host-range", "-i " + hostSpec + ": " + summary, hint)));
        for (var host : entry.names()) {
            entry.port()
                    .ifPresent(port -> draft.getOrCreateHostVars(host)
                            .put("ansible_port", YamlDocument.createStringScalar("-i", port)));
        }
    }
}
