package dev.runbook.etcd.cluster.action.execution;

import static dev.runbook.engine.transport.shell.script.ScriptArguments.formatOwner;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.formatSeconds;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.getParentDirectory;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.normalizePath;

import dev.runbook.engine.transport.shell.script.ScriptArguments;
import dev.runbook.etcd.cluster.action.EtcdDataAction;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.EtcdTool;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.stream.Stream;

/** Renders the shell calls that run etcdctl or etcdutl, either directly on the host or in the etcd image. */
final class EtcdToolScriptRenderer {
    private static final String ETCDCTL = "etcdctl";

    private EtcdToolScriptRenderer() {}

    static List<String> render(EtcdDataAction action, String container) {
        return switch (action) {
            case EtcdDataAction.RestoreSnapshot restore -> renderSnapshotRestore(restore, container);
            case EtcdDataAction.RemoveRestoredData(var dataDir, var walDir) ->
                Stream.concat(Stream.of("rb_remove_restored", dataDir), walDir.stream())
                        .toList();
            case EtcdDataAction.SaveSnapshot save -> renderSnapshotSave(save, container);
            case EtcdDataAction.PutAndDeleteKeys change -> renderKeyTransaction(change, container);
        };
    }

    private static List<String> renderSnapshotRestore(EtcdDataAction.RestoreSnapshot restore, String container) {
        var dataDir = normalizePath(restore.dataDir());
        var walDir = restore.walDir().map(ScriptArguments::normalizePath);
        var directories = new LinkedHashSet<String>();
        directories.add(getParentDirectory(restore.snapshot()));
        directories.add(getParentDirectory(dataDir));
        walDir.ifPresent(wal -> directories.add(getParentDirectory(wal)));

        var arguments = new ArrayList<>(List.of(
                "rb_restore_data",
                normalizePath(restore.snapshot()),
                dataDir,
                walDir.orElse(""),
                restore.member().token(),
                restore.attributes().mode(),
                formatOwner(restore.attributes()),
                runsInContainer(restore.tool()) ? container : "",
                formatSeconds(restore.deadline())));
        arguments.addAll(buildCommandPrefix(restore.tool(), container, directories, false));
        arguments.addAll(restore.buildArguments(dataDir + ".part"));
        return arguments;
    }

    private static List<String> renderSnapshotSave(EtcdDataAction.SaveSnapshot save, String container) {
        var path = normalizePath(save.path());
        var directories = new LinkedHashSet<String>();
        directories.add(getParentDirectory(path));
        save.access().tls().ifPresent(tls -> directories.addAll(collectCertificateDirectories(tls)));
        var arguments = new ArrayList<>(List.of(
                "rb_save_snapshot",
                path,
                runsInContainer(save.tool()) ? container : "",
                formatSeconds(save.deadline())));
        arguments.addAll(buildCommandPrefix(resolveEtcdctlInSameLocation(save.tool()), container, directories, true));
        arguments.add("--endpoints=" + save.access().url());
        save.access().tls().ifPresent(tls -> arguments.addAll(buildTlsFlags(tls)));
        arguments.addAll(List.of("snapshot", "save", path + ".part"));
        return arguments;
    }

    /**
     * Renders an etcdctl transaction. The input consists of the comparisons, the success requests and the failure
     * requests, each terminated by an empty line.
     */
    private static List<String> renderKeyTransaction(EtcdDataAction.PutAndDeleteKeys change, String container) {
        var requests = new StringBuilder("\n");
        change.written()
                .forEach((key, value) ->
                        requests.append("put " + quoteAsGoString(key) + " " + quoteAsGoString(value) + "\n"));
        change.removed().forEach(key -> requests.append("del " + quoteAsGoString(key) + "\n"));
        var arguments = new ArrayList<>(
                List.of("rb_change_keys", runsInContainer(change.etcdctl()) ? container : "", requests + "\n\n"));
        var tls = change.access().tls();
        var program = new ArrayList<>(buildCommandPrefix(
                change.etcdctl(),
                container,
                tls.map(EtcdToolScriptRenderer::collectCertificateDirectories).orElseGet(LinkedHashSet::new),
                true));
        if (change.etcdctl() instanceof EtcdTool.DockerImageBinary) {
            program.add(2, "-i");
        }
        arguments.addAll(program);
        arguments.add("--endpoints=" + change.access().url());
        tls.ifPresent(files -> arguments.addAll(buildTlsFlags(files)));
        return arguments;
    }

    /** Quotes the text as a Go string literal. */
    private static String quoteAsGoString(String text) {
        var quoted = new StringBuilder("\"");
        for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
            quoted.append(
                    each < ' ' || each == '"' || each == '\\' ? "\\x%02x".formatted(each) : Character.toString(each));
        }
        return quoted + "\"";
    }

    static SequencedSet<String> collectCertificateDirectories(EtcdConnectionConfig.TlsFiles tls) {
        var directories = new LinkedHashSet<String>();
        tls.caFile().ifPresent(file -> directories.add(getParentDirectory(file)));
        tls.identity().ifPresent(identity -> {
            directories.add(getParentDirectory(identity.certificate()));
            directories.add(getParentDirectory(identity.key()));
        });
        return directories;
    }

    static List<String> buildTlsFlags(EtcdConnectionConfig.TlsFiles tls) {
        var arguments = new ArrayList<String>();
        // Without a CA, the member uses a self-signed certificate (--auto-tls), which cannot be verified.
        arguments.add(tls.caFile().map(path -> "--cacert=" + path).orElse("--insecure-skip-tls-verify"));
        tls.identity().ifPresent(identity -> {
            arguments.add("--cert=" + identity.certificate());
            arguments.add("--key=" + identity.key());
        });
        return arguments;
    }

    static boolean runsInContainer(EtcdTool tool) {
        return switch (tool) {
            case EtcdTool.HostBinary _ -> false;
            case EtcdTool.ContainerdImageBinary _, EtcdTool.DockerImageBinary _ -> true;
            case EtcdTool.ResourceLimitedBinary gentle -> runsInContainer(gentle.tool());
        };
    }

    private static EtcdTool resolveEtcdctlInSameLocation(EtcdTool tool) {
        return switch (tool) {
            case EtcdTool.EtcdBinary plain -> resolveEtcdctlInSameLocation(plain);
            case EtcdTool.ResourceLimitedBinary(var plain, var memory) ->
                new EtcdTool.ResourceLimitedBinary(resolveEtcdctlInSameLocation(plain), memory);
        };
    }

    /** Returns the etcdctl that is installed next to the given tool, because only etcdctl can save snapshots. */
    private static EtcdTool.EtcdBinary resolveEtcdctlInSameLocation(EtcdTool.EtcdBinary tool) {
        return switch (tool) {
            case EtcdTool.HostBinary(var program, var path) ->
                new EtcdTool.HostBinary(
                        ETCDCTL, path.endsWith("/" + program) ? getParentDirectory(path) + "/" + ETCDCTL : path);
            case EtcdTool.ContainerdImageBinary(var program, var image) ->
                new EtcdTool.ContainerdImageBinary(ETCDCTL, image);
            case EtcdTool.DockerImageBinary(var program, var image, var client) ->
                new EtcdTool.DockerImageBinary(ETCDCTL, image, client);
        };
    }

    /**
     * Returns the command line that starts an etcd tool, without the tool's arguments. If the tool runs in a container,
     * the directories are mounted at the same paths as on the host.
     */
    static List<String> buildCommandPrefix(
            EtcdTool tool, String container, SequencedSet<String> directories, boolean hostNetwork) {
        return switch (tool) {
            case EtcdTool.HostBinary(var program, var path) -> List.of(path.isEmpty() ? program : path);
            case EtcdTool.ContainerdImageBinary image ->
                buildCtrRunCommand(image, container, directories, hostNetwork, List.of());
            case EtcdTool.DockerImageBinary image ->
                buildContainerCliRunCommand(image, container, directories, hostNetwork, List.of());
            case EtcdTool.ResourceLimitedBinary(EtcdTool.DockerImageBinary image, long memory) ->
                buildContainerCliRunCommand(
                        image,
                        container,
                        directories,
                        hostNetwork,
                        List.of("--cpu-shares", "10", "--memory", Long.toString(memory)));
            case EtcdTool.ResourceLimitedBinary(EtcdTool.ContainerdImageBinary image, long memory) ->
                buildCtrRunCommand(
                        image,
                        container,
                        directories,
                        hostNetwork,
                        List.of("--cpu-shares", "10", "--memory-limit", Long.toString(memory)));
            case EtcdTool.ResourceLimitedBinary gentle -> {
                // Use the lowest best-effort I/O priority. A process in the idle class could stall while holding locks
                // that other processes need.
                var arguments = new ArrayList<>(List.of("nice", "-n", "19", "ionice", "-c", "2", "-n", "7"));
                arguments.addAll(buildCommandPrefix(gentle.tool(), container, directories, hostNetwork));
                yield arguments;
            }
        };
    }

    /**
     * Returns the command line that starts an etcd tool for a temporary cluster. A container gets no network, and has
     * the directory as its only mount and as its working directory.
     */
    static List<String> buildIsolatedCommandPrefix(EtcdTool tool, String container, String directory) {
        var command =
                new ArrayList<>(buildCommandPrefix(tool, container, new LinkedHashSet<>(List.of(directory)), false));
        if (runsInContainer(tool)) {
            var option = command.getFirst().equals("ctr") ? "--cwd" : "--workdir";
            command.addAll(command.indexOf("run") + 1, List.of(option, directory));
        }
        return command;
    }

    private static List<String> buildCtrRunCommand(
            EtcdTool.ContainerdImageBinary tool,
            String container,
            SequencedSet<String> directories,
            boolean hostNetwork,
            List<String> limits) {
        var arguments = new ArrayList<>(List.of("ctr", "-n", "k8s.io", "run", "--rm", "--env", "ETCDCTL_API=3"));
        arguments.addAll(limits);
        if (hostNetwork) {
            arguments.add("--net-host");
        }
        for (var directory : directories) {
            if (directory.contains(",")) {
                throw new IllegalArgumentException(
                        "ctr cannot mount a directory whose path contains a comma: " + directory);
            }
            // Use a non-recursive bind mount, because the submounts of /var/lib include every container's file system.
            arguments.addAll(
                    List.of("--mount", "type=bind,src=" + directory + ",dst=" + directory + ",options=bind:rw"));
        }
        // Use the bare binary name. Images install it in /usr/local/bin or /usr/bin, and both are in their PATH.
        arguments.addAll(List.of(tool.image(), container, tool.program()));
        return arguments;
    }

    private static List<String> buildContainerCliRunCommand(
            EtcdTool.DockerImageBinary tool,
            String container,
            SequencedSet<String> directories,
            boolean hostNetwork,
            List<String> limits) {
        // Never pull the etcd image. The member already runs from it, and the registry may be unavailable.
        var arguments = new ArrayList<>(List.of(tool.client(), "run", "--rm", "--pull=never", "--name", container));
        arguments.addAll(List.of("--env", "ETCDCTL_API=3", "--security-opt", "label=disable"));
        arguments.addAll(limits);
        arguments.addAll(List.of("--network", hostNetwork ? "host" : "none"));
        for (var directory : directories) {
            if (directory.contains(":")) {
                throw new IllegalArgumentException(
                        tool.client() + " cannot mount a directory whose path contains a colon: " + directory);
            }
            arguments.addAll(List.of("--volume", directory + ":" + directory));
        }
        arguments.addAll(List.of("--entrypoint", tool.program(), tool.image()));
        return arguments;
    }
}
