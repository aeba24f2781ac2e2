package dev.runbook.etcd.cluster.facts.gather;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.etcd.cluster.facts.ContainerRuntime;
import dev.runbook.etcd.cluster.facts.ContainerRuntime.Client;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.model.ImageNames;
import dev.runbook.etcd.cluster.shell.ContainerRuntimeScript;
import dev.runbook.etcd.cluster.shell.EtcdToolScriptRenderer;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Selects the client that runs tools from the kubelet's images. The kubelet's runtime endpoint decides. Without one,
 * the client that has the member's image is taken.
 */
record ContainerRuntimeCollector(CachingHostQueryClient host, Map<String, HostQueryResult.ToolInfo> tools) {
    /** Prints the possible clients on one line, and the endpoint on the next. */
    static final HostQuery RUNTIME = new RuntimeQuery("rb_print_runtime", List.of());

    /**
     * The ctr of containerd 2.4.0 splits a mount at its commas, and takes the flags of the tool for its own (containerd
     * issues 14181 and 14208).
     */
    private static final Pattern BROKEN_CTR = Pattern.compile("[ v]2\\.4\\.0(?!\\d|-beta)");

    private record RuntimeQuery(String function, List<String> arguments) implements PluginQuery {
        @Override
        public ShellCall call() {
            return ContainerRuntimeScript.SCRIPT.call(function, arguments);
        }

        @Override
        public HostQueryResult simulate(SimulatedHost host) {
            return new HostQueryResult.NotFoundResult();
        }
    }

    /** Returns empty if the host shows no sign of a runtime. */
    Optional<ContainerRuntime> collect(Optional<MemberFacts> member) throws NodeUnreachableException {
        if (!(host.getResult(RUNTIME) instanceof HostQueryResult.TextResult(var text))) {
            return Optional.empty();
        }
        var lines = text.lines().toList();
        var endpoint = lines.stream().skip(1).findFirst().filter(line -> !line.isEmpty());
        var possible = Stream.of(lines.getFirst().split(" "))
                .map(name -> Client.valueOf(name.toUpperCase(Locale.ROOT)))
                .toList();
        var image = member.flatMap(MemberFacts::image);
        if (endpoint.isEmpty() && image.isEmpty()) {
            return Optional.empty();
        }
        var client = selectClient(possible, image);
        var runtime = new ContainerRuntime(
                // An endpoint that was only guessed may belong to another runtime than the image.
                endpoint.filter(_ -> client == possible.getFirst() || client != Client.CTR),
                client,
                findObstacle(client, image),
                Optional.empty());
        boolean isVersionKnown = member.flatMap(MemberFacts::liveVersion).isPresent()
                || image.flatMap(EtcdVersion::parseFullVersionFromImageTag).isPresent();
        return Optional.of(image.isEmpty() || isVersionKnown ? runtime : addVersionOfImage(runtime, image.get()));
    }

    private Client selectClient(List<Client> possible, Optional<String> image) throws NodeUnreachableException {
        var installed = possible.stream()
                .filter(client -> tools.containsKey(client.command()))
                .toList();
        // On the usual host with only containerd, there is nothing to ask.
        if (image.isPresent() && !installed.equals(List.of(Client.CTR))) {
            for (var client : installed) {
                if (askForImage(client, image.get()).equals("yes")) {
                    return client;
                }
            }
        }
        return possible.getFirst();
    }

    private Optional<String> findObstacle(Client client, Optional<String> image) throws NodeUnreachableException {
        var tool = tools.get(client.command());
        if (tool == null) {
            return Optional.of(ContainerRuntime.describeMissingClient(client));
        }
        if (client == Client.CTR) {
            return Optional.of(
                            "`ctr run` of containerd 2.4.0 rejects every command line with a mount or a flag. Install"
                                    + " the ctr of containerd 2.4.1 or later")
                    .filter(_ -> BROKEN_CTR.matcher(tool.version()).find());
        }
        if (image.isEmpty() || !askForImage(client, image.get()).equals("no")) {
            return Optional.empty();
        }
        return Optional.of(client.command() + " lacks the image " + image.get()
                + (client == Client.PODMAN
                        ? ". It sees the images of CRI-O only if /etc/containers/storage.conf names the storage of both"
                        : ""));
    }

    /** Returns "yes", "no", or an empty string if the client has not answered. */
    private String askForImage(Client client, String image) throws NodeUnreachableException {
        var name = client == Client.CTR ? ImageNames.toContainerdName(image) : ImageNames.removeRedundantTag(image);
        var query = new RuntimeQuery("rb_print_image_presence", List.of(client.command(), name));
        // The failure is not recorded, because a client next to the kubelet's runtime may well be out of use.
        if (host.getResult(query) instanceof HostQueryResult.NotFoundResult) {
            host.addResult(query, host.queryUncached(query));
        }
        return host.getResult(query) instanceof HostQueryResult.TextResult(var text) ? text.strip() : "";
    }

    private ContainerRuntime addVersionOfImage(ContainerRuntime runtime, String image) throws NodeUnreachableException {
        var etcd = runtime.findBinary("etcd", image);
        if (etcd.isEmpty()) {
            return runtime;
        }
        var container = "runbook-version-" + UUID.randomUUID();
        var arguments = new ArrayList<>(List.of(container));
        arguments.addAll(
                EtcdToolScriptRenderer.buildCommandPrefix(etcd.get(), container, new LinkedHashSet<>(), false));
        var version = host.queryUncached(new RuntimeQuery("rb_print_version_in_image", arguments))
                        instanceof HostQueryResult.TextResult(var text)
                ? EtcdVersion.findEtcd3Version(text).map(EtcdVersion::toString)
                : Optional.<String>empty();
        return new ContainerRuntime(runtime.endpoint(), runtime.client(), runtime.obstacle(), version);
    }

    /** Returns an error if the static pods run in a runtime whose containers no installed tool can list or stop. */
    Optional<Problem> checkCrictl(ContainerRuntime runtime) {
        return runtime.client() == Client.CTR || tools.containsKey("crictl")
                ? Optional.empty()
                : Optional.of(Problem.onHost(
                        host.node().name(),
                        ContainerRuntime.NO_CRICTL,
                        "the containers of the kubelet cannot be listed or stopped, because crictl is not installed and"
                                + " the runtime is not containerd",
                        ContainerRuntime.INSTALL_CRICTL));
    }
}
