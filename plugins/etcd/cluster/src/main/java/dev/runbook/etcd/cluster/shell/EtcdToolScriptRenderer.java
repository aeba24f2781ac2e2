package dev.runbook.etcd.cluster.shell;

import static dev.runbook.engine.transport.shell.script.ScriptArguments.getParentDirectory;

import dev.runbook.api.action.ActionId;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.EtcdTool;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/** Renders the command lines that run etcdctl or etcdutl, either directly on the host or in the etcd image. */
public final class EtcdToolScriptRenderer {

    private EtcdToolScriptRenderer() {}

    /** Returns the name of the container in which an action runs its tool. Every attempt uses the same name. */
    public static String formatContainerName(ActionId id) {
        return "runbook-" + id.run() + "-" + id.number();
    }

    public static SequencedSet<String> collectCertificateDirectories(EtcdConnectionConfig.TlsFiles tls) {
        var directories = new LinkedHashSet<String>();
        tls.listPaths().forEach(file -> directories.add(getParentDirectory(file)));
        return directories;
    }

    public static List<String> buildTlsFlags(EtcdConnectionConfig.TlsFiles tls) {
        var arguments = new ArrayList<String>();
        // Without a CA, the member uses a self-signed certificate (--auto-tls), which cannot be verified.
        arguments.add(tls.caFile().map(path -> "--cacert=" + path).orElse("--insecure-skip-tls-verify"));
        tls.identity().ifPresent(identity -> {
            arguments.add("--cert=" + identity.certificate());
            arguments.add("--key=" + identity.key());
        });
        return arguments;
    }

    /** Returns an etcdctl command up to its subcommand. The TLS files of the first member are used for all members. */
    public static List<String> buildEtcdctlCommand(
            EtcdTool etcdctl, String container, List<EtcdConnectionConfig> members) {
        var tls = members.getFirst().tls();
        var directories =
                tls.map(EtcdToolScriptRenderer::collectCertificateDirectories).orElseGet(LinkedHashSet::new);
        var command = new ArrayList<>(buildCommandPrefix(etcdctl, container, directories, true));
        var urls = members.stream().map(EtcdConnectionConfig::url).toList();
        command.add("--endpoints=" + String.join(",", urls));
        tls.ifPresent(files -> command.addAll(buildTlsFlags(files)));
        return command;
    }

    public static boolean runsInContainer(EtcdTool tool) {
        return switch (tool) {
            case EtcdTool.HostBinary _ -> false;
            case EtcdTool.ContainerdImageBinary _, EtcdTool.DockerImageBinary _ -> true;
            case EtcdTool.ResourceLimitedBinary gentle -> runsInContainer(gentle.tool());
        };
    }

    /**
     * Returns the command line that starts an etcd tool, without the tool's arguments. If the tool runs in a container,
     * the directories are mounted at the same paths as on the host.
     */
    public static List<String> buildCommandPrefix(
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

    /** Returns the options of {@code run} that mount a host path read-only in the container of a tool. */
    public static List<String> buildReadOnlyMount(EtcdTool.EtcdBinary tool, String source, String target) {
        return tool instanceof EtcdTool.ContainerdImageBinary
                ? List.of("--mount", "type=bind,src=" + source + ",dst=" + target + ",options=rbind:ro")
                : List.of("--volume", source + ":" + target + ":ro");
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
