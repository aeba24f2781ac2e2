package dev.runbook.fleet;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.HostConfig;
import dev.runbook.fleet.TestNodeSpec.NodeFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.utility.DockerImageName;

/** A container that emulates a host in a test cluster. */
final class NodeContainer extends GenericContainer<NodeContainer> {
    /**
     * The privileges of a test container. {@code --privileged} is avoided, because a container engine that lacks any
     * capability rejects that option.
     */
    enum ContainerPrivileges {
        /** The privileges needed to run systemd and to let tests modify routes. */
        SYSTEMD,
        /** The privileges needed to run nested containers. */
        NESTED_CONTAINERS
    }

    /**
     * The capabilities for nested containers, listed individually. On a host that lacks SYS_RESOURCE, Docker 20.10
     * cannot start a container with ALL, and Docker 26.1 refuses to drop that capability.
     */
    private static final Capability[] NESTED_CONTAINER_CAPABILITIES = {
        Capability.SYS_ADMIN,
        Capability.NET_ADMIN,
        Capability.SYS_PTRACE,
        Capability.SYS_NICE,
        Capability.SYSLOG,
        Capability.DAC_READ_SEARCH,
        Capability.IPC_LOCK,
        Capability.LINUX_IMMUTABLE
    };

    /**
     * Three times the default weight. A kubeadm cluster uses CPU time for as long as it exists, so the tests need less
     * time in total if other clusters wait for it.
     */
    private static final int NESTED_CONTAINER_CPU_SHARES = 3 * 1024;

    /** Copies all files in one request, because the container engine starts a process for each request. */
    private record FileArchive(Map<String, NodeFile> files) implements Transferable {
        @Override
        public long getSize() {
            return files.values().stream()
                    .mapToLong(file -> file.content().getSize())
                    .sum();
        }

        @Override
        public void transferTo(TarArchiveOutputStream archive, String destination) {
            files.forEach((path, file) -> file.content().transferTo(archive, path));
        }
    }

    NodeContainer(
            String image,
            TestNodeSpec plan,
            TestClusterNetwork network,
            Map<String, String> labels,
            ContainerPrivileges privileges) {
        super(DockerImageName.parse(image));
        withImagePullPolicy(name -> false);
        withLabels(labels);
        var goSettings = GoSettings.inherit();
        withEnv(goSettings.variables());
        var files = new TreeMap<>(goSettings.renderFiles(privileges));
        files.putAll(plan.files());
        files.put("/root/first-boot", new NodeFile("set -eu\n" + plan.firstBoot(), 0700));
        withCopyToContainer(new FileArchive(files), "/");
        withCreateContainerCmdModifier(command -> configureContainer(command, plan, network, privileges));
    }

    @SuppressWarnings("deprecation")
    private static void configureContainer(
            CreateContainerCmd command, TestNodeSpec plan, TestClusterNetwork network, ContainerPrivileges privileges) {
        HostConfig host = command.getHostConfig();
        if (host == null) {
            throw new TestClusterException("Testcontainers created a container without a host configuration");
        }
        host.withNetworkMode(network.id())
                .withCgroupnsMode("private")
                .withExtraHosts(plan.hosts().toArray(String[]::new))
                // No DNS server listens on this address, so no query is forwarded and unknown names fail immediately.
                .withDns("127.0.0.1");
        if (Files.exists(Path.of("/proc/net/if_inet6"))) {
            // Let interfaces accept IPv6 addresses, as on real hosts, even though the network assigns none.
            host.withSysctls(Map.of("net.ipv6.conf.all.disable_ipv6", "0", "net.ipv6.conf.default.disable_ipv6", "0"));
        }
        switch (privileges) {
            case SYSTEMD ->
                host.withCapAdd(Capability.SYS_ADMIN, Capability.NET_ADMIN)
                        .withTmpFs(Map.of("/run", "", "/run/lock", "", "/tmp", "exec"));
            case NESTED_CONTAINERS ->
                host.withCapAdd(NESTED_CONTAINER_CAPABILITIES)
                        .withSecurityOpts(List.of("seccomp=unconfined", "apparmor=unconfined"))
                        .withCpuShares(NESTED_CONTAINER_CPU_SHARES)
                        .withDeviceCgroupRules(List.of("a *:* rwm"))
                        .withTmpFs(Map.of("/run", "exec", "/run/lock", "", "/tmp", "exec"));
        }
        command.withHostName(plan.name()).withIpv4Address(plan.address());
    }
}
