package dev.runbook.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

@Tag("fleet")
@Tag("thorough")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set before every test
class ExternalFleetTest {
    private TestCluster fleet;

    @BeforeAll
    void startFleet() {
        fleet = TestCluster.startWithExternalEtcd(DebianSuite.TRIXIE, 3);
    }

    @AfterAll
    void closeFleet() {
        fleet.close();
    }

    @Test
    void readsWrittenKeyFromEveryMember() {
        fleet.putKey("colour", "two\nlines");

        for (TestClusterNode node : fleet.nodes()) {
            assertThat(fleet.getValue(node, "colour")).contains("two\nlines");
        }
        assertThat(fleet.getValue("absent")).isEmpty();
    }

    @Test
    void runsContainersOnInternalNetwork() {
        var container = DockerEngineClient.getClient()
                .inspectContainerCmd(fleet.node("etcd1").containerId())
                .exec();

        assertThat(container.getNetworkSettings().getNetworks().keySet())
                .singleElement()
                .matches(name -> Boolean.TRUE.equals(DockerEngineClient.getClient()
                        .inspectNetworkCmd()
                        .withNetworkId(name)
                        .exec()
                        .getInternal()));
    }

    @Test
    void runsEtcdVersionOfDebianRelease() {
        ExecResult version = fleet.nodes().getFirst().exec("etcd --version");

        assertThat(version.requireSuccess("version")).contains("etcd Version: " + DebianSuite.TRIXIE.etcdVersion());
    }

    @Test
    void logsInToEveryAccountWithStrictHostKeyChecking() throws IOException, InterruptedException {
        for (LoginAccount login : LoginAccount.values()) {
            assertThat(runSsh(fleet.node("etcd2"), login, "id -un")).isEqualTo(login.user() + "\n");
        }
        assertThat(runSsh(fleet.node("etcd2"), LoginAccount.OPS, "sudo -n id -un"))
                .isEqualTo("root\n");
        assertThat(runSsh(
                        fleet.node("etcd2"),
                        LoginAccount.SRE,
                        "echo " + fleet.sudoPassword()
                                + " | sudo -S -p '' id -un; sudo -K; sudo -n true || echo asked"))
                .isEqualTo("root\nasked\n");
    }

    @Test
    void keepsAddressAndDataAfterPowerFailure() {
        TestClusterNode node = fleet.node("etcd3");
        fleet.putKey("before", "power failure");

        node.kill();
        fleet.putKey("during", "quorum of two");
        node.start();
        fleet.awaitHealthy(Duration.ofSeconds(30));

        assertThat(fleet.getValue(node, "before")).contains("power failure");
        assertThat(fleet.getValue(node, "during")).contains("quorum of two");
    }

    @Test
    void recoversFromNetworkDisconnectAndPartition() {
        TestClusterNode node = fleet.node("etcd3");

        node.disconnect();
        assertThat(SshProbe.checkConnection(node.address())).isNotEmpty();
        node.connect();
        fleet.awaitHealthy(Duration.ofSeconds(30));

        node.partitionFrom(List.of(fleet.node("etcd1"), fleet.node("etcd2")));
        assertThat(SshProbe.checkConnection(node.address())).isEmpty();
        assertThat(fleet.runEtcdctl(node, "endpoint", "health", TestCluster.FAIL_FAST)
                        .succeeded())
                .isFalse();
        node.healPartition();
        fleet.awaitHealthy(Duration.ofSeconds(30));
    }

    @Test
    void removesContainersAndFilesOnClose() {
        Path directory;
        List<String> containers;
        try (TestCluster small = TestCluster.startWithExternalEtcd(DebianSuite.BOOKWORM, 1)) {
            small.putKey("version", DebianSuite.BOOKWORM.etcdVersion());
            directory = small.directory();
            containers =
                    small.nodes().stream().map(TestClusterNode::containerId).toList();
            assertThat(small.inventory()).content().contains("etcd1:", "ansible_host:");
        }

        assertThat(directory).doesNotExist();
        assertThat(DockerEngineClient.getClient()
                        .listContainersCmd()
                        .withShowAll(true)
                        .exec())
                .noneMatch(container -> containers.contains(container.getId()));
    }

    private String runSsh(TestClusterNode node, LoginAccount login, String command)
            throws IOException, InterruptedException {
        Path directory = fleet.directory();
        Path output = directory.resolve("ssh-output");
        Process ssh = new ProcessBuilder(
                        "ssh",
                        "-i",
                        directory.resolve("id_ed25519").toString(),
                        "-o",
                        "UserKnownHostsFile=" + directory.resolve("known_hosts"),
                        "-o",
                        "StrictHostKeyChecking=yes",
                        "-o",
                        "BatchMode=yes",
                        login.user() + "@" + node.address(),
                        command)
                .redirectOutput(output.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        ssh.getOutputStream().close();
        assertThat(ssh.waitFor(20, TimeUnit.SECONDS)).as("ssh exits in time").isTrue();
        return Files.readString(output);
    }
}
