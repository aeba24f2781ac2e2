package dev.runbook.model;

import java.util.List;

/** What is asked of a node before anything is decided. Reads only; many go in one round trip. */
public sealed interface Query {
    /** Who we are there, and what time it is: {@link Answer.Identity}. */
    record WhoAmI() implements Query {}

    /** One path, not following a final symbolic link: {@link Answer.PathInfo}. */
    record Stat(String path) implements Query {}

    /** Where a path leads, and whether anything can be changed there: {@link Answer.Place}, or {@link Answer.Missing}. */
    record Place(String path) implements Query {}

    /** A text file: {@link Answer.Text}, or {@link Answer.Missing}; over the limit is {@link Answer.Refused}. */
    record ReadText(String path, int maximumBytes) implements Query {}

    /** Blocks of 4 KiB of a file: {@link Answer.Content}, shorter where the file ends, or {@link Answer.Missing}. */
    record ReadBlocks(String path, long first, int count) implements Query {
        public static final int BLOCK = 4096;
    }

    /** Names in a folder, sorted: {@link Answer.Names}, or {@link Answer.Missing}. */
    record ListFolder(String path) implements Query {}

    /**
     * What starts a program, running or not: {@link Answer.Names} of systemd units, and of the control groups of other processes
     * with the program's name.
     */
    record StartersOf(String program) implements Query {}

    /**
     * How long the threads of a program were ready and got no processor, in nanoseconds since their start: {@link Answer.Text}, or
     * {@link Answer.Missing} where none runs or the kernel does not count that.
     */
    record ProcessorWait(String program) implements Query {}

    /** Free space on the file system of the nearest existing parent, without the reserve of root, which a member may not use: {@link Answer.Bytes}. */
    record FreeSpace(String path) implements Query {}

    /** Bytes that a tree takes: {@link Answer.Bytes}, or {@link Answer.Missing}. */
    record TreeSize(String path) implements Query {}

    /** SHA-256 of a file: {@link Answer.Text} in hex, or {@link Answer.Missing}. */
    record Digest(String path) implements Query {}

    /** {@code systemctl show} of a unit: {@link Answer.Properties}; {@link Answer.Missing} without systemd. */
    record UnitProperties(String unit, List<String> names) implements Query {
        public UnitProperties {
            names = List.copyOf(names);
        }
    }

    /** Where a program is, and the first line of what it prints with these arguments: {@link Answer.Tool}. */
    record FindTool(String program, List<String> versionArguments) implements Query {
        public FindTool {
            versionArguments = List.copyOf(versionArguments);
        }
    }

    /** Why a component could not start with this as it stands: {@link Answer.Lack}. */
    record LackOf(Need need) implements Query {}

    /** Running containers of the kubelet's runtime: {@link Answer.Containers}; {@link Answer.Missing} without one. */
    record RunningContainers() implements Query {}

    /**
     * What TLS servers show to the node: {@link Answer.Text} with a line for each, of its host and port and, where it answers, its certificate in
     * base64; {@link Answer.Missing} without openssl.
     */
    record ServedCertificates(List<String> servers) implements Query {
        public ServedCertificates {
            servers = List.copyOf(servers);
        }
    }

    /**
     * The ClusterConfiguration in the ConfigMap {@code kube-system/kubeadm-config}: {@link Answer.Text}. {@link Answer.Missing} if the
     * node has no {@code admin.conf} or the cluster has no such ConfigMap, and {@link Answer.Refused} if kubectl is missing or fails.
     *
     * @param server URL of the node's own API server
     */
    record KubeadmConfig(String server) implements Query {}
}
