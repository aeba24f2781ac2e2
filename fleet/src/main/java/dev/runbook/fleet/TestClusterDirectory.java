package dev.runbook.fleet;

import dev.runbook.fleet.TestNodeSpec.NodeFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The local directory that holds a test cluster's inventory files, keys and login credentials. */
record TestClusterDirectory(Path path, SshKey loginKey, String sudoPassword) {

    static TestClusterDirectory create() {
        byte[] password = new byte[12];
        new SecureRandom().nextBytes(password);
        try {
            Path path = Files.createTempDirectory("runbook-fleet-");
            return new TestClusterDirectory(
                    path, SshKey.generate(), HexFormat.of().formatHex(password));
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot create the test cluster's directory", failed);
        }
    }

    /** Creates specifications for unconfigured test hosts that accept this test cluster's credentials. */
    List<TestNodeSpec> createNodeSpecs(List<String> names, TestClusterNetwork network) {
        return IntStream.range(0, names.size())
                .mapToObj(index -> createNodeSpec(names.get(index), network.address(index)))
                .toList();
    }

    private TestNodeSpec createNodeSpec(String name, String address) {
        SshKey hostKey = SshKey.generate();
        Map<String, NodeFile> files = new LinkedHashMap<>();
        files.put("/etc/ssh/ssh_host_ed25519_key", new NodeFile(hostKey.privateKey(), 0600));
        files.put("/etc/ssh/ssh_host_ed25519_key.pub", new NodeFile(hostKey.publicKey() + "\n", 0644));
        StringBuilder firstBoot = new StringBuilder("echo 'sre:%s' | chpasswd\n".formatted(sudoPassword));
        for (LoginAccount user : LoginAccount.values()) {
            String authorized = user.home() + "/.ssh/authorized_keys";
            files.put(authorized, new NodeFile(loginKey.publicKey() + "\n", 0600));
            firstBoot.append("chown %1$s:%1$s %2$s\n".formatted(user.user(), authorized));
        }
        return new TestNodeSpec(name, address, hostKey, Map.copyOf(files), firstBoot.toString(), List.of());
    }

    void write(List<TestClusterNode> nodes, List<TestClusterNode> workers, ControlPlaneTopology controlPlane) {
        StringBuilder knownHosts = new StringBuilder();
        nodes.forEach(node -> knownHosts.append(node.plan().formatKnownHostsEntry()));
        workers.forEach(node -> knownHosts.append(node.plan().formatKnownHostsEntry()));
        write("known_hosts", knownHosts.toString());
        write("id_ed25519", loginKey.privateKey());
        write("sudo-password", sudoPassword + "\n");
        for (LoginAccount user : LoginAccount.values()) {
            write(user.inventoryFile(), TestClusterInventory.render(nodes, user, this, controlPlane.hasApiServers()));
        }
        controlPlane.collectClientCredentials(nodes.getFirst()).forEach(this::write);
    }

    private void write(String name, String content) {
        try {
            Path file = Files.createFile(
                    path.resolve(name),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            Files.writeString(file, content);
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot write " + name + " to the test cluster's directory", failed);
        }
    }

    /** Deletes all files in the directory. */
    void clear() {
        try (Stream<Path> entries = Files.list(path)) {
            entries.forEach(ImageBuildScripts::deleteTree);
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot list " + path, failed);
        }
    }

    void delete() {
        ImageBuildScripts.deleteTree(path);
    }
}
