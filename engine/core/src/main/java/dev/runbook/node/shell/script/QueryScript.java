package dev.runbook.node.shell.script;

import dev.runbook.model.Query;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A query as a call of a function of the prelude. */
public final class QueryScript {
    private QueryScript() {}

    /** One more than allowed tells that there is more. */
    private static String bytes(int maximum) {
        return Long.toString(maximum + 1L);
    }

    private static String names(Query.UnitProperties query) {
        return String.join(",", query.names());
    }

    /**
     * One call.
     *
     * @param deadline for queries that may read much
     */
    public static List<String> render(Query query, Duration deadline) {
        return switch (query) {
            case Query.WhoAmI() -> List.of("rb_who_am_i");
            case Query.Stat(var path) -> List.of("rb_stat", ScriptArguments.path(path));
            case Query.Place(var path) -> List.of("rb_tell_place", ScriptArguments.path(path));
            case Query.ReadText(var path, var maximum) ->
                List.of("rb_read_text", ScriptArguments.path(path), bytes(maximum));
            case Query.ReadBlocks(var path, var first, var count) ->
                List.of("rb_read_blocks", ScriptArguments.path(path), Long.toString(first), Integer.toString(count));
            case Query.ServedCertificates(var servers) ->
                Stream.concat(Stream.of("rb_served_certificates"), servers.stream())
                        .toList();
            case Query.KubeadmConfig(var server) -> List.of("rb_kubeadm_config", server);
            case Query.StartersOf(var program) -> List.of("rb_starters_of", program);
            case Query.ProcessorWait(var program) -> List.of("rb_processor_wait", program);
            case Query.ListFolder(var path) -> List.of("rb_list_folder", ScriptArguments.path(path));
            case Query.FreeSpace(var path) -> List.of("rb_free_space", ScriptArguments.path(path));
            case Query.TreeSize(var path) ->
                List.of("rb_tree_size", ScriptArguments.path(path), ScriptArguments.seconds(deadline));
            case Query.Digest(var path) ->
                List.of("rb_file_digest", ScriptArguments.path(path), ScriptArguments.seconds(deadline));
            case Query.UnitProperties properties -> List.of("rb_unit_properties", properties.unit(), names(properties));
            case Query.FindTool(var program, var versionArguments) -> {
                var words = new ArrayList<>(List.of("rb_find_tool", program));
                words.addAll(versionArguments);
                yield words;
            }
            case Query.LackOf(var need) -> {
                var words = new ArrayList<>(List.of("rb_tell_lack"));
                words.addAll(NeedScript.render(need));
                yield words;
            }
            case Query.RunningContainers() -> List.of("rb_running_containers");
        };
    }
}
