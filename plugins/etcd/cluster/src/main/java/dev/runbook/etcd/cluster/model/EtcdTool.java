package dev.runbook.etcd.cluster.model;

import dev.runbook.api.model.StoredName;
import java.util.List;
import java.util.Optional;

/** The binary that restores snapshots on a host: etcdutl, or etcdctl for etcd 3.4. */
public sealed interface EtcdTool {
    /** Returns the name of the binary, either {@code etcdutl} or {@code etcdctl}. */
    String program();

    /** An etcdctl or etcdutl binary that runs without resource limits. */
    sealed interface EtcdBinary extends EtcdTool {}

    /** A binary in one of the kubelet's images. */
    sealed interface ImageBinary extends EtcdBinary {
        /** Returns the name of the image as the manifest has it. */
        String image();

        /** Returns another binary in the same image. */
        ImageBinary withProgram(String other);
    }

    @StoredName("tool.host")
    record HostBinary(String program, String path) implements EtcdBinary {}

    /**
     * A binary in the etcd image, which kubeadm hosts keep in containerd's {@code k8s.io} namespace. The binary is run
     * through {@code ctr}, because the image has no shell and the etcd container may be down.
     *
     * @param address the socket of containerd, unless it is the default one
     */
    @StoredName("tool.containerd-image")
    record ContainerdImageBinary(String program, String image, Optional<String> address) implements ImageBinary {
        public ContainerdImageBinary(String program, String image) {
            this(program, image, Optional.empty());
        }

        @Override
        public ImageBinary withProgram(String other) {
            return new ContainerdImageBinary(other, image, address);
        }
    }

    /**
     * A binary in an image that is run by podman or docker. Used with CRI-O and cri-dockerd, where containerd does not
     * have the image.
     *
     * @param client either {@code podman} or {@code docker}
     */
    @StoredName("tool.docker-image")
    record DockerImageBinary(String program, String image, String client) implements ImageBinary {
        @Override
        public ImageBinary withProgram(String other) {
            return new DockerImageBinary(other, image, client);
        }
    }

    /**
     * An etcdctl or etcdutl binary that runs with the lowest CPU and I/O priority (cgroup weight), so that it does not
     * slow down running members.
     *
     * @param memory the memory limit in bytes. If the binary runs outside a container, the caller must enforce the
     *     limit.
     */
    @StoredName("tool.resource-limited")
    record ResourceLimitedBinary(EtcdBinary tool, long memory) implements EtcdTool {
        @Override
        public String program() {
            return tool.program();
        }
    }

    /** Returns the command that runs this binary, in the shortened form that a plan displays. */
    default List<String> buildDisplayCommand() {
        return switch (this) {
            case HostBinary(var program, var path) -> List.of(path.isEmpty() ? program : path);
            case ContainerdImageBinary(var program, var image, var _) -> List.of("ctr", "run", image, program);
            case DockerImageBinary(var program, var image, var client) -> List.of(client, "run", image, program);
            case ResourceLimitedBinary(var tool, var _) -> tool.buildDisplayCommand();
        };
    }
}
