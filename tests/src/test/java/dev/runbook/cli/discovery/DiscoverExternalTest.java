package dev.runbook.cli.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ClosableTerminal;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.Poller;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests each source of the discovery on a cluster that splits and shrinks. Each stage needs the stages before it, and
 * starts without saved inventories.
 */
@Tag("fleet")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init") // set before the first stage
class DiscoverExternalTest {
    private static final String LOSE_DATA = "systemctl stop etcd && rm -r /var/lib/etcd/default/member";
    private static final String CLEAR_LOG = "journalctl --sync && journalctl --rotate --vacuum-time=1us";
    private static final String LIST_ONLY_ITSELF = "sed -i '/^ETCD_INITIAL_CLUSTER=/s/,.*//' /etc/default/etcd";

    private TestCluster fleet;
    private TestClusterNode first;
    private TestClusterNode second;
    private TestClusterNode third;
    private Path snapshot;
    private SingleHostOperator earlierOperator;
    private SingleHostOperator operator;

    @BeforeAll
    void startCluster(@TempDir Path directory) {
        fleet = ControlPlanes.leaseExternal(DebianSuite.TRIXIE, 3);
        first = fleet.node("etcd1");
        second = fleet.node("etcd2");
        third = fleet.node("etcd3");
        snapshot = directory.resolve("backup.db");
        earlierOperator = new SingleHostOperator(fleet, directory.resolve("state"));
        fleet.putKey("key", "saved");
        earlierOperator
                .run(first, "apply", "backup", "-y", "-e", "to=" + snapshot)
                .expect(ExitCode.DONE);
        fleet.putKey("key", "later");
    }

    @BeforeEach
    void forgetSavedInventories(@TempDir Path state) {
        operator = new SingleHostOperator(fleet, state);
    }

    @AfterAll
    void removeCluster() {
        fleet.close();
    }

    @Test
    @Order(0)
    void asksOnceAboutEachUnknownKeyDespiteYesAndWorksWithOneKnownHost(@TempDir Path directory) throws Exception {
        var knownHosts = directory.resolve("known_hosts");
        var newcomer = new SingleHostOperator(fleet, operator.state(), knownHosts);
        var backup = directory.resolve("backup.db");
        var arguments = newcomer.buildArguments(first, "apply", "backup", "-y", "-e", "to=" + backup);
        var fingerprint = first.exec("ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub | cut -d ' ' -f 2")
                .requireSuccess("read the fingerprint")
                .strip();

        try (var terminal =
                new ClosableTerminal(new CliRunner(operator.state()), directory, arguments, "; echo status=$?.")) {
            terminal.awaitText(fingerprint);
            terminal.type("SHA256:other\n");
            terminal.awaitText("The fingerprints differ.");
            assertThat(knownHosts).doesNotExist();
            terminal.type(fingerprint + "\nno\nno\n");
            terminal.awaitText("status=0.");
            for (var host : fleet.nodes()) {
                assertThat(terminal.readScreen()).containsOnlyOnce("authenticity of host '" + host.address() + "'");
            }
        }
        assertThat(Files.readAllLines(knownHosts)).hasSize(1);
        assertThat(backup).isNotEmptyFile();

        assertThat(newcomer.run(first, "history").expect(ExitCode.DONE).stderr())
                .contains("Using only etcd1, because no SSH host key is known for etcd2, etcd3.")
                .doesNotContain("warning[", "unreachable", "jump host");
    }

    @Test
    @Order(0)
    void neverAsksAboutAddressThatOnlySnapshotNames(@TempDir Path directory) {
        var arguments = List.of(
                "inventory",
                "discover",
                "--from=" + snapshot,
                "--user=root",
                "--known-hosts=" + directory.resolve("known_hosts"),
                "--private-key=" + fleet.directory().resolve("id_ed25519"));

        var result = new CliRunner(operator.state())
                .startOnTerminal(directory.resolve("pid"), arguments)
                .awaitResult(CliRunner.TIMEOUT);

        assertThat(result.stdout())
                .contains(second.address() + " is not a known host")
                .doesNotContain("authenticity");
    }

    @Test
    @Order(0)
    void printsInventoryWithoutKnownHostsFileOfThisMachine() {
        var printed = operator.run(first, "inventory", "discover").expect(ExitCode.DONE);

        assertThat(printed.stdout()).contains("etcd3").doesNotContain("known_hosts");
    }

    @Test
    @Order(0)
    void suggestsCommandsThatRepeatNoSettingOfSavedInventory(@TempDir Path directory) throws IOException {
        var runbook = Files.writeString(directory.resolve("note.yml"), """
            name: Write a note
            hosts: etcd1
            steps:
              - copy: {dest: /root/note, content: text, mode: "0644"}
            """);

        var applied = operator.run(first, "apply", runbook.toString(), "-y").expect(ExitCode.DONE);

        assertThat(applied.stdout()).contains("`runbook revert " + applied.runId() + "`");
        new CliRunner(operator.state()).run("revert", applied.runId(), "-y").expect(ExitCode.DONE);

        runOn(third, "systemctl stop etcd");
        var diagnosis = operator.run(first, "doctor", "--duration=0s");
        runOn(third, "systemctl start etcd");
        ControlPlane.external(fleet).awaitHealthy();
        assertThat(diagnosis.stdout().lines().filter(line -> line.contains("systemctl start")))
                .singleElement(InstanceOfAssertFactories.STRING)
                .containsOnlyOnce("id_ed25519")
                .containsOnlyOnce("known_hosts");
    }

    /** No login through the alias works, as if the host were down. */
    @Test
    @Order(0)
    void recognizesSshAliasOfMemberInSavedInventoryWithoutLogin(@TempDir Path home) throws IOException {
        var saved = Files.createDirectories(operator.state().resolve("inventories"));
        Files.writeString(
                saved.resolve("earlier.yml"),
                "etcd: {hosts: {etcd1: {ansible_host: " + first.address()
                        + "}, etcd3: {ansible_host: rack-b.invalid}}}");
        var runner = new CliRunner(operator.state());
        var environment = Map.of("JAVA_TOOL_OPTIONS", "-Duser.home=" + home);
        var arguments = operator.buildArguments(first, "inventory", "discover");
        var config = Files.createDirectory(home.resolve(".ssh")).resolve("config");
        var alias = "Host rack-b.invalid\n  ProxyCommand false\n  HostName " + third.address() + "\n";

        Files.writeString(config, alias + "  Port 2203\n");
        assertThat(runner.runProcess(home, environment, arguments)
                        .expect(ExitCode.PREFLIGHT)
                        .stderr())
                .contains("rack-b.invalid", "cannot be checked");

        Files.writeString(config, alias);
        runner.runProcess(home, environment, arguments).expect(ExitCode.DONE);
    }

    @Test
    @Order(1)
    void discoversClusterFromMemberWithoutDataAndReportsUnresolvedPeerName() {
        fleet.nodes().forEach(host -> runOn(host, "echo nameserver 127.0.0.1 >/etc/resolv.conf"));
        runOn(first, LOSE_DATA);
        runOn(third, "sed -i.orig '/^ETCD_INITIAL_ADVERTISE_PEER_URLS=/s|$|,http://gone.test:2380|' /etc/default/etcd");

        var diagnosis = operator.run(first, "doctor", "--duration=0s");
        var plan = operator.run(first, "plan", "rejoin", "-e", "member=etcd1");

        runOn(third, "mv /etc/default/etcd.orig /etc/default/etcd");
        assertThat(diagnosis.expect(ExitCode.CHANGES).stdout()).contains("lost its data", "gone.test does not resolve");
        assertThat(diagnosis.stdout()).containsPattern("(?m)^ +runbook apply rejoin -i \\S+ -e member=etcd1$");
        assertThat(plan.expect(ExitCode.DONE).stderr())
                .contains("Discovered etcd1, etcd2, etcd3.", "gone.test does not resolve");
    }

    @Test
    @Order(2)
    void findsPeersThatMemberRejectsAfterStartingAnew() {
        runOn(first, LIST_ONLY_ITSELF + " && systemctl start etcd");

        var diagnosis = operator.run(first, "doctor", "--duration=0s").expect(ExitCode.CHANGES);
        assertThat(diagnosis.stdout()).contains("member=etcd1").doesNotContain("Healthy");
        assertThat(diagnosis.stderr())
                .contains(
                        "member etcd2 serves outside",
                        "member etcd3 serves outside",
                        "the connections to the peer port");
        assertThat(operator.run(second, "inventory", "discover")
                        .expect(ExitCode.PREFLIGHT)
                        .stderr())
                .contains("member etcd1 serves outside");

        // Without these two sources, the addresses of the rejected peers are unknown.
        runOn(first, "ln -s /bin/false /usr/local/bin/ss && " + CLEAR_LOG);
        assertThat(operator.run(first, "history").expect(ExitCode.PREFLIGHT).stderr())
                .contains("rejects requests from other members")
                .doesNotContain("consists only of");
    }

    @Test
    @Order(3)
    void contactsHostsOfSnapshotOnlyUnderKnownKeys(@TempDir Path directory) throws IOException {
        runOn(first, LOSE_DATA + " && " + CLEAR_LOG);
        var knownHosts = Files.createFile(directory.resolve("known_hosts"));
        var newcomer = new SingleHostOperator(fleet, operator.state(), knownHosts);

        var refusal =
                newcomer.run(first, "apply", "restore", "-y", "--accept-new-host-keys", "-e", "snapshot=" + snapshot);

        assertThat(refusal.expect(ExitCode.PREFLIGHT).stderr())
                .contains("cannot be checked", "the snapshot " + snapshot, second.address(), third.address())
                .doesNotContainPattern("`runbook [^`]*--accept-new-host-keys");
        assertThat(Files.readAllLines(knownHosts)).hasSize(1);

        // A suggested command names the saved inventory, which has only the first host.
        try (var saved = Files.newDirectoryStream(operator.state().resolve("inventories"), "*.yml")) {
            var suggested = new CliRunner(operator.state())
                    .run(
                            "apply",
                            "restore",
                            "-y",
                            "-i",
                            saved.iterator().next().toString(),
                            "-e",
                            "snapshot=" + snapshot,
                            "--known-hosts=" + operator.knownHosts());
            assertThat(suggested.expect(ExitCode.PREFLIGHT).stderr())
                    .contains("member etcd2 serves outside", "belong to one cluster");
        }
        runOn(first, "test ! -e /var/lib/etcd/default/member");
    }

    @Test
    @Order(4)
    void restoresAllHostsOfEarlierInventoryWithSuggestedCommand() {
        var refusal = earlierOperator.run(first, "apply", "restore", "-y", "-e", "snapshot=" + snapshot);
        assertThat(refusal.expect(ExitCode.PREFLIGHT).stderr())
                .contains("the saved inventory ")
                .doesNotContain("consists only of");
        assertThat(fleet.getValue(second, "key")).contains("later");

        earlierOperator
                .follow(refusal, "etcd1, etcd2, etcd3 belong to one cluster")
                .expect(ExitCode.DONE);

        assertThat(fleet.nodes())
                .allSatisfy(host -> assertThat(fleet.getValue(host, "key")).contains("saved"));
        assertThat(Set.copyOf(ControlPlane.external(fleet).clusterIds().values()))
                .hasSize(1);
    }

    @Test
    @Order(5)
    void proceedsWithoutRemovedMemberThatOldSourcesStillName() {
        var id = Objects.requireNonNull(ControlPlane.external(fleet).memberIds().get(third.name()));
        runOn(third, "systemctl stop etcd");
        Poller.pollUntil("the removal of etcd3", Duration.ofMinutes(2), () -> {
            var removal = fleet.runEtcdctl(first, "member", "remove", id);
            return removal.stdout().contains("removed") || removal.toString().contains("member not found")
                    ? ""
                    : removal.toString();
        });
        operator.run(first, "plan", "restore", "-e", "snapshot=" + snapshot).expect(ExitCode.DONE);

        runOn(third, "systemctl stop 'ssh.*'");
        var refusal = operator.run(first, "plan", "restore", "-e", "snapshot=" + snapshot);

        assertThat(refusal.expect(ExitCode.PREFLIGHT).stderr()).contains("cannot be checked", "--initial-cluster on ");
        operator.follow(refusal, "consists only of etcd1, etcd2").expect(ExitCode.DONE);
        var backup = operator.run(first, "apply", "backup", "-y", "-e", "to=" + snapshot.resolveSibling("later.db"));
        assertThat(backup.expect(ExitCode.DONE).stderr()).contains("cannot be checked", "does not cover them");
        assertThat(operator.run(first, "plan", "site.yml", "-e", "pin=canary").toString())
                .contains("@FILE-WITH-pin")
                .doesNotContain("canary");
    }

    private static void runOn(TestClusterNode host, String script) {
        host.exec(script).requireSuccess(script);
    }
}
