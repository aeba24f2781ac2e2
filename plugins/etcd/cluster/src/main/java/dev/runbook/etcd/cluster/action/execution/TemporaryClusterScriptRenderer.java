package dev.runbook.etcd.cluster.action.execution;

import static dev.runbook.engine.transport.shell.script.ScriptArguments.concatArguments;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.formatSeconds;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.normalizePath;

import dev.runbook.engine.transport.shell.script.ShellQuoter;
import dev.runbook.etcd.cluster.action.TemporaryClusterAction;
import dev.runbook.etcd.core.wal.ReplayLogWriter;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** Renders actions on temporary clusters as calls to {@code temporary-cluster.sh}. */
final class TemporaryClusterScriptRenderer {
    private TemporaryClusterScriptRenderer() {}

    static List<String> render(TemporaryClusterAction action) {
        return switch (action) {
            case TemporaryClusterAction.CreateTemporaryDirectory make ->
                List.of(
                        "rb_create_temporary_directory",
                        make.directory(),
                        Long.toString(make.disk()),
                        Long.toString(make.memory()));
            case TemporaryClusterAction.CopyMemberData copy -> {
                var files = copy.files();
                yield List.of(
                        "rb_copy_member",
                        copy.directory(),
                        copy.name(),
                        normalizePath(files.dataDirectory()),
                        Integer.toString(files.metaBytes()),
                        formatSeconds(copy.deadline()),
                        normalizePath(files.walDirectory()),
                        files.segment(),
                        Long.toString(files.end()),
                        toOctalEscapes(files.commitAll()));
            }
            case TemporaryClusterAction.CopyDatabase copy ->
                List.of(
                        "rb_copy_database",
                        copy.directory(),
                        normalizePath(copy.path()),
                        normalizePath(copy.files().dataDirectory()),
                        Integer.toString(copy.files().metaBytes()),
                        formatSeconds(copy.deadline()));
            case TemporaryClusterAction.ReplaceLog log ->
                List.of(
                        "rb_replace_temporary_log",
                        log.directory(),
                        log.name(),
                        normalizePath(log.path()),
                        ReplayLogWriter.SEGMENT);
            case TemporaryClusterAction.DisableAuthentication disable ->
                List.of(
                        "rb_disable_temporary_authentication",
                        disable.directory(),
                        normalizePath(disable.path()),
                        Long.toString(disable.offset()));
            case TemporaryClusterAction.StartTemporaryMember start -> renderTemporaryMemberStart(start);
            case TemporaryClusterAction.AwaitTemporaryMembers await ->
                concatArguments(
                        List.of("rb_await_temporary_members", await.directory(), formatSeconds(await.deadline())),
                        await.names());
            case TemporaryClusterAction.SaveTemporaryMemberData save ->
                List.of(
                        "rb_save_temporary_member",
                        save.directory(),
                        save.name(),
                        normalizePath(save.path()),
                        formatSeconds(save.deadline()));
            case TemporaryClusterAction.RemoveTemporaryDirectory remove ->
                List.of("rb_remove_temporary_directory", remove.directory());
        };
    }

    /** Converts hexadecimal bytes to the octal escapes that {@code printf %b} accepts. */
    private static String toOctalEscapes(String hex) {
        var text = new StringBuilder();
        for (byte each : HexFormat.of().parseHex(hex)) {
            text.append(String.format("\\0%03o", each));
        }
        return text.toString();
    }

    private static List<String> renderTemporaryMemberStart(TemporaryClusterAction.StartTemporaryMember start) {
        // Name the containers after the temporary directory, so that cleanup can find and remove them.
        var prefix = start.scratch().name() + "-";
        var etcdctl = start.etcdctl()
                .map(tool ->
                        EtcdToolScriptRenderer.buildIsolatedCommandPrefix(tool, prefix + "etcdctl", start.directory()))
                .map(ShellQuoter::quoteAll);
        var arguments = new ArrayList<>(List.of(
                "rb_start_temporary_member",
                start.directory(),
                start.name(),
                Long.toString(start.memory()),
                formatSeconds(start.lifetime()),
                selectIsolation(start),
                etcdctl.orElse("")));
        arguments.addAll(EtcdToolScriptRenderer.buildIsolatedCommandPrefix(
                start.etcd(), prefix + start.name(), start.directory()));
        arguments.addAll(start.buildArguments());
        return arguments;
    }

    private static String selectIsolation(TemporaryClusterAction.StartTemporaryMember start) {
        if (EtcdToolScriptRenderer.runsInContainer(start.etcd())) {
            return "container";
        }
        return start.forceNewCluster() ? "required" : "preferred";
    }
}
