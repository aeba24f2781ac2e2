package dev.runbook.engine.transport.shell.script;

import static dev.runbook.engine.transport.shell.script.ScriptArguments.concatArguments;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.formatSeconds;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.normalizePath;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.engine.formats.text.Secrets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Renders a query as a call to a function of the shell library. */
public final class QueryScriptRenderer {
    /** Keeps the arguments of a shared call far below the kernel's limit. */
    public static final int MAX_PATHS_PER_CALL = 120;

    /** Keeps the output of a shared call below the 32 MiB that the controller accepts from one call. */
    private static final int MAX_SHARED_TEXT_BYTES = (30 << 20) / MAX_PATHS_PER_CALL;

    private QueryScriptRenderer() {}

    /** Returns the maximum file size plus one byte, so that an oversized file can be detected. */
    private static String formatReadLimit(int maximum) {
        return Long.toString(maximum + 1L);
    }

    /** Renders a query as one function call. The deadline applies to queries that may read a lot of data. */
    public static List<String> render(HostQuery query, Duration deadline, Secrets secrets) {
        return switch (query) {
            case HostQuery.HostIdentityQuery() -> List.of("rb_print_identity");
            case HostQuery.FileStatQuery(var path) -> List.of("rb_stat", normalizePath(path));
            case HostQuery.RealPathQuery(var path) -> List.of("rb_resolve_path", normalizePath(path));
            case HostQuery.LinkTargetQuery(var path) -> List.of("rb_read_link", normalizePath(path));
            case HostQuery.TextFileQuery(var path, var maximum) ->
                List.of("rb_read_text", normalizePath(path), formatReadLimit(maximum));
            case HostQuery.FileBlocksQuery(var path, var first, var count) ->
                List.of("rb_read_blocks", normalizePath(path), Long.toString(first), Integer.toString(count));
            case HostQuery.ServingCertificatesQuery(var servers) ->
                concatArguments(List.of("rb_print_served_certificates"), servers);
            case HostQuery.SystemdUnitsByBinaryQuery(var program) -> List.of("rb_find_services_for_binary", program);
            case HostQuery.CpuWaitTimeQuery(var program) -> List.of("rb_print_cpu_wait", program);
            case HostQuery.DirectoryListingQuery(var path) -> List.of("rb_list_directory", normalizePath(path));
            case HostQuery.FreeSpaceQuery(var path) -> List.of("rb_print_free_space", normalizePath(path));
            case HostQuery.MountStateQuery(var path) -> List.of("rb_print_mount_state", normalizePath(path));
            case HostQuery.FileSystemQuery(var path) -> List.of("rb_print_file_system", normalizePath(path));
            case HostQuery.UnitLogQuery(var unit) -> List.of("rb_read_unit_log", unit);
            case HostQuery.DirectorySizeQuery(var path) ->
                List.of("rb_print_directory_size", normalizePath(path), formatSeconds(deadline));
            case HostQuery.FileChecksumQuery(var path) ->
                List.of("rb_print_sha256", normalizePath(path), formatSeconds(deadline));
            case HostQuery.SystemdUnitPropertiesQuery properties ->
                List.of("rb_print_unit_properties", properties.unit(), String.join(",", properties.names()));
            case HostQuery.BinaryLookupQuery(var program, var versionArguments) ->
                concatArguments(List.of("rb_find_tool", program), versionArguments);
            case PluginQuery plugin -> PluginScriptLoader.render(plugin.call(), secrets);
        };
    }

    /**
     * A call that answers a query for many paths or units at once.
     *
     * @param words the function and the arguments that precede the subjects
     * @param subject the path or the unit of one query
     */
    public record SharedCall(List<String> words, String subject) {
        private static Optional<SharedCall> of(String path, String... words) {
            return Optional.of(new SharedCall(List.of(words), normalizePath(path)));
        }
    }

    public static Optional<SharedCall> findSharedCall(HostQuery query, Duration deadline) {
        return switch (query) {
            case HostQuery.FileStatQuery(var path) -> SharedCall.of(path, "rb_stat_each");
            case HostQuery.RealPathQuery(var path) -> SharedCall.of(path, "rb_resolve_each");
            case HostQuery.FileChecksumQuery(var path) -> SharedCall.of(path, "rb_hash_each", formatSeconds(deadline));
            case HostQuery.TextFileQuery(var path, var maximum)
            when maximum <= MAX_SHARED_TEXT_BYTES -> SharedCall.of(path, "rb_read_texts", formatReadLimit(maximum));
            case HostQuery.SystemdUnitPropertiesQuery(var unit, var names) ->
                Optional.of(new SharedCall(List.of("rb_show_each", String.join(",", names)), unit));
            case HostQuery _ -> Optional.empty();
        };
    }
}
