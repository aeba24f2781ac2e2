package dev.runbook.etcd.cluster.shell;

import static dev.runbook.engine.transport.shell.script.ScriptArguments.getParentDirectory;

import dev.runbook.api.action.ActionId;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.cluster.model.ImageNames;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedSet;
import java.util.TreeMap;

/** Renders the command lines that run a tool or a server, either directly on the host or in one of the kubelet's images. */
public final class EtcdToolScriptRenderer {

    /**
     * What a container gets in addition to its directories.
     *
     * @param variables environment variables as {@code NAME=VALUE}
     * @param readOnlyMounts host paths by their path in the container
     */
    public record ContainerOptions(
            boolean hostNetwork,
            boolean readsInput,
            Optional<String> workingDirectory,
            List<String> variables,
            Map<String, String> readOnlyMounts) {
        private static ContainerOptions of(boolean hostNetwork, boolean readsInput) {
            return new ContainerOptions(hostNetwork, readsInput, Optional.empty(), List.of(), Map.of());
        }
    }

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
        return buildEtcdctlCommand(etcdctl, container, members, /* readsInput= */ false);
    }

    public static List<String> buildEtcdctlCommand(
            EtcdTool etcdctl, String container, List<EtcdConnectionConfig> members, boolean readsInput) {
        var tls = members.getFirst().tls();
        var directories =
                tls.map(EtcdToolScriptRenderer::collectCertificateDirectories).orElseGet(LinkedHashSet::new);
        var command = new ArrayList<>(
                buildCommandPrefix(etcdctl, container, directories, ContainerOptions.of(true, readsInput)));
        var urls = members.stream().map(EtcdConnectionConfig::url).toList();
        command.add("--endpoints=" + String.join(",", urls));
        tls.ifPresent(files -> command.addAll(buildTlsFlags(files)));
        return command;
    }

    public static boolean runsInContainer(EtcdTool tool) {
        return switch (tool) {
            case EtcdTool.HostBinary _ -> false;
            case EtcdTool.ImageBinary _ -> true;
            case EtcdTool.ResourceLimitedBinary gentle -> runsInContainer(gentle.tool());
        };
    }

    /**
     * Returns the command line that starts an etcd tool, without the tool's arguments. If the tool runs in a container,
     * the directories are mounted at the same paths as on the host.
     */
    public static List<String> buildCommandPrefix(
            EtcdTool tool, String container, SequencedSet<String> directories, boolean hostNetwork) {
        return buildCommandPrefix(tool, container, directories, ContainerOptions.of(hostNetwork, false));
    }

    public static List<String> buildCommandPrefix(
            EtcdTool tool, String container, SequencedSet<String> directories, ContainerOptions options) {
        var memory = tool instanceof EtcdTool.ResourceLimitedBinary limited
                ? OptionalLong.of(limited.memory())
                : OptionalLong.empty();
        var binary = switch (tool) {
            case EtcdTool.EtcdBinary plain -> plain;
            case EtcdTool.ResourceLimitedBinary limited -> limited.tool();
        };
        return switch (binary) {
            case EtcdTool.HostBinary host -> buildHostCommand(host, options, memory.isPresent());
            case EtcdTool.ContainerdImageBinary image ->
                buildCtrCommand(image, container, directories, options, memory);
            case EtcdTool.DockerImageBinary image -> buildDockerCommand(image, container, directories, options, memory);
        };
    }

    private static List<String> buildHostCommand(
            EtcdTool.HostBinary tool, ContainerOptions options, boolean isLimited) {
        var arguments = new ArrayList<String>();
        if (!options.variables().isEmpty()) {
            arguments.add("env");
            arguments.addAll(options.variables());
        }
        if (isLimited) {
            // Use the lowest best-effort I/O priority. A process in the idle class could stall while holding locks
            // that other processes need.
            arguments.addAll(List.of("nice", "-n", "19", "ionice", "-c", "2", "-n", "7"));
        }
        arguments.add(tool.path().isEmpty() ? tool.program() : tool.path());
        return arguments;
    }

    private static List<String> buildCtrCommand(
            EtcdTool.ContainerdImageBinary tool,
            String container,
            SequencedSet<String> directories,
            ContainerOptions options,
            OptionalLong memory) {
        var arguments = new ArrayList<>(List.of("ctr"));
        tool.address().ifPresent(socket -> arguments.addAll(List.of("--address", socket)));
        arguments.addAll(List.of("-n", "k8s.io", "run"));
        options.variables().forEach(variable -> arguments.addAll(List.of("--env", variable)));
        new TreeMap<>(options.readOnlyMounts())
                .forEach((target, source) -> arguments.addAll(buildCtrMount(source, target, "rbind:ro")));
        options.workingDirectory().ifPresent(directory -> arguments.addAll(List.of("--cwd", directory)));
        arguments.addAll(List.of("--rm", "--env", "ETCDCTL_API=3"));
        memory.ifPresent(
                bytes -> arguments.addAll(List.of("--cpu-shares", "10", "--memory-limit", Long.toString(bytes))));
        if (options.hostNetwork()) {
            arguments.add("--net-host");
        }
        // Use a non-recursive bind mount, because the submounts of /var/lib include every container's file system.
        directories.forEach(directory -> arguments.addAll(buildCtrMount(directory, directory, "bind:rw")));
        // Use the bare binary name. Images install it in /usr/local/bin or /usr/bin, and both are in their PATH.
        arguments.addAll(List.of(ImageNames.toContainerdName(tool.image()), container, tool.program()));
        return arguments;
    }

    private static List<String> buildCtrMount(String source, String target, String options) {
        if (source.contains(",")) {
            throw new IllegalArgumentException("ctr cannot mount a directory whose path contains a comma: " + source);
        }
        return List.of("--mount", "type=bind,src=" + source + ",dst=" + target + ",options=" + options);
    }

    private static List<String> buildDockerCommand(
            EtcdTool.DockerImageBinary tool,
            String container,
            SequencedSet<String> directories,
            ContainerOptions options,
            OptionalLong memory) {
        // Never pull the etcd image. The member already runs from it, and the registry may be unavailable.
        var arguments = new ArrayList<>(List.of(tool.client(), "run", "--rm", "--pull=never", "--name", container));
        // The output of a tool can contain Secrets, and would otherwise be copied to the journal or to a log server.
        arguments.addAll(List.of("--log-driver=none", "--env", "ETCDCTL_API=3", "--security-opt", "label=disable"));
        if (options.readsInput()) {
            arguments.add("--interactive");
        }
        options.variables().forEach(variable -> arguments.addAll(List.of("--env", variable)));
        options.workingDirectory().ifPresent(directory -> arguments.addAll(List.of("--workdir", directory)));
        memory.ifPresent(bytes -> arguments.addAll(List.of("--cpu-shares", "10", "--memory", Long.toString(bytes))));
        arguments.addAll(List.of("--network", options.hostNetwork() ? "host" : "none"));
        new TreeMap<>(options.readOnlyMounts())
                .forEach((target, source) -> arguments.addAll(buildVolume(tool, source, target + ":ro")));
        directories.forEach(directory -> arguments.addAll(buildVolume(tool, directory, directory)));
        // The client completes a short name from its own settings, as the runtime has done.
        arguments.addAll(List.of("--entrypoint", tool.program(), ImageNames.removeRedundantTag(tool.image())));
        return arguments;
    }

    private static List<String> buildVolume(EtcdTool.DockerImageBinary tool, String source, String target) {
        if (source.contains(":")) {
            throw new IllegalArgumentException(
                    tool.client() + " cannot mount a directory whose path contains a colon: " + source);
        }
        return List.of("--volume", source + ":" + target);
    }
}
