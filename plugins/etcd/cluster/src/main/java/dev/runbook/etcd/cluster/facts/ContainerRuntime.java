package dev.runbook.etcd.cluster.facts;

import dev.runbook.etcd.cluster.model.EtcdTool;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The container runtime of a host's kubelet, as far as it matters for running a binary from one of its images.
 *
 * @param endpoint the path of the runtime's socket, if it is known
 * @param obstacle a clause that says why the client cannot run the images, and what to do
 * @param etcdVersion the version that the member's image has reported. The image is asked only if neither its tag nor
 *     the member tells the version.
 */
public record ContainerRuntime(
        Optional<String> endpoint, Client client, Optional<String> obstacle, Optional<String> etcdVersion) {
    /** The code of the problem that the containers of a host can be neither listed nor stopped, or its images not pulled. */
    public static final String NO_CRICTL = "no-crictl";

    public static final String INSTALL_CRICTL = "install the package cri-tools, which has crictl";

    /** The command-line client that shares the images of a runtime. crictl cannot run a container outside a pod. */
    public enum Client {
        CTR("containerd.service"),
        PODMAN("crio.service"),
        DOCKER("docker.service", "cri-docker.service");

        private final String units;

        Client(String... units) {
            this.units = String.join(" ", units);
        }

        public String command() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Returns the systemd units of the runtime. */
        public List<String> listUnits() {
            return List.of(units.split(" "));
        }
    }

    /** Returns the runtime of a host. For a simulated host, and in earlier facts, the installed tools decide. */
    public static ContainerRuntime of(HostFacts host) {
        return host.runtime().orElseGet(() -> {
            var tools = host.tools().keySet();
            var client = tools.containsAll(List.of("cri-dockerd", "docker"))
                    ? Client.DOCKER
                    : tools.contains("podman") && !tools.contains("ctr") ? Client.PODMAN : Client.CTR;
            var obstacle = Optional.of(describeMissingClient(client)).filter(_ -> !tools.contains(client.command()));
            return new ContainerRuntime(Optional.empty(), client, obstacle, Optional.empty());
        });
    }

    public static String describeMissingClient(Client client) {
        return client.command() + " is not installed";
    }

    /** Returns a clause that says why a host runs no tool from the etcd image. */
    public static String explainMissingImageTool(HostFacts host) {
        return "no tool can run from the etcd image, because "
                + of(host).obstacle().orElse("the image or its version is unknown");
    }

    /** Returns a binary in one of the kubelet's images, or empty if no client can run it. */
    public Optional<EtcdTool.ImageBinary> findBinary(String program, String image) {
        if (obstacle.isPresent()) {
            return Optional.empty();
        }
        return Optional.of(
                client == Client.CTR
                        ? new EtcdTool.ContainerdImageBinary(program, image, findCustomEndpoint())
                        : new EtcdTool.DockerImageBinary(program, image, client.command()));
    }

    /** Returns the command that manages the running containers, which is crictl or else ctr. */
    public List<String> buildManagementCommand(boolean usesCrictl) {
        var command = new ArrayList<>(List.of(usesCrictl ? "crictl" : "ctr"));
        findCustomEndpoint()
                .ifPresent(socket -> command.addAll(
                        usesCrictl ? List.of("--runtime-endpoint", "unix://" + socket) : List.of("--address", socket)));
        if (!usesCrictl) {
            command.addAll(List.of("-n", "k8s.io"));
        }
        return command;
    }

    /** Returns the socket, unless it is the one that ctr and crictl try first. */
    public Optional<String> findCustomEndpoint() {
        return endpoint.filter(socket -> !socket.matches("(/var)?/run/containerd/containerd\\.sock"));
    }
}
