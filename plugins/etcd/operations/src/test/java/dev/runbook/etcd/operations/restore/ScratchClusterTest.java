package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.LocalBinaries;
import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.factory.NodeFactory;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.ssh.SshSettings;
import dev.runbook.etcd.backup.actions.SaveSnapshot;
import dev.runbook.etcd.cluster.client.JetcdMemberDialer;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.cluster.model.ExpectedMemberState;
import dev.runbook.etcd.cluster.model.RestoredMemberSpec;
import dev.runbook.etcd.cluster.probes.KeyCountProbe;
import dev.runbook.etcd.cluster.probes.MemberConsistencyProbe;
import dev.runbook.etcd.cluster.probes.MemberStateProbe;
import dev.runbook.etcd.core.client.LocalEtcd;
import dev.runbook.etcd.core.identity.InitialCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests temporary clusters with a real local etcd binary. */
@Timeout(120)
class ScratchClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final long QUOTA = 5_000_000_000L;
    private static final long MEMORY = 1L << 30;

    @TempDir
    private Path directory;

    private Node node;
    private RemoteTemporaryDirectory scratch = new RemoteTemporaryDirectory("", "");
    private long number = 1;

    @BeforeEach
    void open() throws Exception {
        LocalBinaries.require("etcd", "etcdctl", "setpriv");
        scratch = new RemoteTemporaryDirectory(directory.toString(), "r1");
        var shell = ShellSettings.forDirectory(directory + "/state");
        node = new NodeFactory(SshSettings.defaults(directory), shell, new JetcdMemberDialer())
                .createNode(
                        "here",
                        new HostConnectionConfig.LocalConnection(
                                new HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation()));
        node.acquireLock(new NodeLockRequest("r1", 1, "me@here", Instant.EPOCH));
    }

    @AfterEach
    void remove() {
        execute(new RemoveTemporaryDirectory(scratch));
        node.close();
    }

    private ActionResult execute(Action... actions) {
        var batch = new ActionBatch("r1", 1, number, List.of(actions));
        number += actions.length;
        return node.execute(batch, (index, result) -> {}).results().getLast();
    }

    private void assertSucceeds(Action... actions) {
        var last = execute(actions);
        assertThat(last.succeeded()).as(last.toString()).isTrue();
    }

    private String failureSummary(Action action) {
        return execute(action).findFailure().orElseThrow().summary();
    }

    private CreateTemporaryDirectory createScratchAction(long disk, long memory) {
        return new CreateTemporaryDirectory(scratch, disk, memory, Optional.empty());
    }

    private StartTemporaryMember startMemberAction(String name, int port) {
        var etcd = new EtcdTool.ResourceLimitedBinary(new EtcdTool.HostBinary("etcd", "etcd"), MEMORY);
        return new StartTemporaryMember(
                scratch,
                etcd,
                Optional.of(new EtcdTool.HostBinary("etcdctl", "etcdctl")),
                name,
                port,
                port + 1,
                QUOTA,
                false,
                MEMORY,
                Duration.ofMinutes(2),
                false);
    }

    private RestoreSnapshot restoreAction(StartTemporaryMember member, List<StartTemporaryMember> members) {
        var urls = new TreeMap<String, String>();
        members.forEach(each -> urls.put(each.name(), each.peerUrl()));
        var spec = new RestoredMemberSpec(
                member.name(),
                List.of(member.peerUrl()),
                InitialCluster.of(urls).toString(),
                "drill",
                OptionalLong.empty(),
                "",
                "",
                1,
                OptionalLong.empty(),
                Optional.empty());
        return new RestoreSnapshot(
                new EtcdTool.ResourceLimitedBinary(new EtcdTool.HostBinary("etcdctl", "etcdctl"), MEMORY),
                scratch.path() + "/snapshot.db",
                scratch.path() + "/" + member.name(),
                Optional.empty(),
                spec,
                PathAttributes.PRIVATE_DIRECTORY,
                false,
                TIMEOUT,
                Optional.empty(),
                Optional.empty(),
                OptionalLong.empty());
    }

    /** Each temporary member learns the address of its peer only from the restored data. */
    @Test
    @Tag("root")
    void startsTemporaryClusterAndRemovesIt() throws Exception {
        var members = List.of(startMemberAction("one", 10), startMemberAction("two", 20));
        assertSucceeds(createScratchAction(1, 1));
        try (var etcd = LocalEtcd.start(directory, "live", LocalEtcd.newPeerUrl(), "live")) {
            var live = new EtcdConnectionConfig("127.0.0.1", etcd.clientPort, Optional.empty());
            assertSucceeds(new WaitForProbeAction(
                    new MemberStateProbe(live, ExpectedMemberState.anyHealthyMember()),
                    TIMEOUT,
                    ActionExecutionPhase.FORWARD));
            assertSucceeds(new SaveSnapshot(
                    new EtcdTool.HostBinary("etcdctl", "etcdctl"),
                    live,
                    scratch.path() + "/snapshot.db",
                    TIMEOUT,
                    Optional.empty()));
        }
        for (var member : members) {
            assertSucceeds(restoreAction(member, members));
        }
        var actions = new ArrayList<Action>(members);
        actions.add(new AwaitTemporaryMembers(scratch, List.of("one", "two"), TIMEOUT));
        var access = members.stream().map(StartTemporaryMember::access).toList();
        actions.add(new WaitForProbeAction(new MemberConsistencyProbe(access), TIMEOUT, ActionExecutionPhase.FORWARD));
        actions.add(new WaitForProbeAction(
                new KeyCountProbe(access.getFirst(), 1, 0), TIMEOUT, ActionExecutionPhase.FORWARD));
        assertSucceeds(actions.toArray(Action[]::new));
        assertThat(findScratchProcesses()).isNotEmpty();
        assertMembersAreIsolated();
        assertThat(Files.readString(Path.of(scratch.path(), "one.log"))).contains(":" + QUOTA);

        assertSucceeds(new RemoveTemporaryDirectory(scratch));
        assertThat(Path.of(scratch.path())).doesNotExist();
        assertThat(findScratchProcesses()).isEmpty();
    }

    /** Asks the kernel about the members' network, and tries their sockets as root and as another user. */
    private void assertMembersAreIsolated() throws Exception {
        var members = ProcessHandle.allProcesses()
                .filter(process -> process.info().command().orElse("").endsWith("/etcd"))
                .filter(process -> process.info().commandLine().orElse("").contains(scratch.path()))
                .toList();
        assertThat(members).hasSize(2);
        for (var member : members) {
            var network = Path.of("/proc/" + member.pid() + "/net");
            assertThat(Files.readAllLines(network.resolve("tcp")))
                    .as("header only")
                    .hasSize(1);
            assertThat(Files.readAllLines(network.resolve("route"))).noneMatch(line -> !line.startsWith("Iface"));
        }
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        assertThat(readAs("root")).isZero();
        assertThat(readAs("nobody")).isNotZero();
    }

    private int readAs(String user) throws Exception {
        var endpoint = "--endpoints=unix://" + scratch.path() + "/member:10";
        var timeout = "--command-timeout=" + (user.equals("root") ? "30s" : "1s");
        return new ProcessBuilder("setpriv", "--reuid", user, "etcdctl", endpoint, timeout, "get", "key")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }

    private List<String> findScratchProcesses() {
        return ProcessHandle.allProcesses()
                .flatMap(process -> process.info().commandLine().stream())
                .filter(command -> command.contains(scratch.path()))
                .toList();
    }

    @Test
    void reportsEtcdOutputWhenStartupFails() throws Exception {
        var member = startMemberAction("one", 10);
        assertSucceeds(createScratchAction(1, 1));
        Files.createDirectories(Path.of(scratch.path(), "one/member/snap"));
        Files.createDirectories(Path.of(scratch.path(), "one/member/wal"));
        Files.writeString(Path.of(scratch.path(), "one/member/snap/db"), "x".repeat(40_000));
        assertSucceeds(member);
        assertThat(failureSummary(new AwaitTemporaryMembers(scratch, List.of("one"), TIMEOUT)))
                .contains("one exited because etcd cannot start with its data", "invalid database");
    }

    @Test
    void rejectsHostWithInsufficientResources() throws Exception {
        assertThat(failureSummary(createScratchAction(1L << 60, 1)))
                .contains("MiB free", "1099511627776 MiB are required");
        assertThat(failureSummary(createScratchAction(1, 1L << 60))).contains("of memory are available");
        assertThat(Path.of(scratch.path())).doesNotExist();
    }
}
