package dev.runbook.etcd.operations.newsite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.BackupStoreFile;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeLockResult;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.etcd.backup.actions.BackUpFiles;
import dev.runbook.etcd.backup.actions.BackUpSnapshot;
import dev.runbook.etcd.backup.actions.BackupTarget;
import dev.runbook.etcd.backup.actions.BackupWriter;
import dev.runbook.etcd.backup.bundle.HostFileTarArchive;
import dev.runbook.etcd.cluster.client.UnreachableMemberDialer;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.ManifestDirectory;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests backing up, losing and restoring a host's files, using a real local shell. */
class PkiRoundTripTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final NodeLockRequest CLAIM =
            new NodeLockRequest(SamplePlans.RUN.id(), 1, "me@here", SampleFacts.NOW);

    private final IdentityHashMap<Action, String> records = new IdentityHashMap<>();

    @TempDir
    private Path temporary;

    private Path host = Path.of("/nonexistent");
    private RemoteShellNode node = createNode("/nonexistent", new PlainFileBackupWriter());
    private long number = 1;

    private static RemoteShellNode createNode(String state, BackupWriter writer) {
        return new RemoteShellNode(
                "cp1",
                "root",
                new PrivilegeEscalation.NoPrivilegeEscalation(),
                LocalTransport::new,
                new ShellSettings(state, List.of(), TIMEOUT, TIMEOUT),
                UnreachableMemberDialer.INSTANCE,
                writer);
    }

    @BeforeEach
    void createHost() throws Exception {
        host = temporary.toRealPath().resolve("host");
        createFile("etc/kubernetes/pki/ca.key", "rw-------");
        createFile("etc/kubernetes/pki/etcd/it's $HOME.crt", "rw-r--r--");
        createFile("etc/kubernetes/manifests/etcd.yaml", "rw-------");
        createFile("srv/encryption.yaml", "r--------");
        createLink("etc/kubernetes/encryption.yaml", host + "/srv/encryption.yaml");
        createLink("etc/kubernetes/pki/current.key", "ca.key");
        node = createNode(temporary + "/state", new PlainFileBackupWriter());
        assertThat(node.acquireLock(CLAIM)).isEqualTo(new NodeLockResult.AcquiredLock());
    }

    @AfterEach
    void close() {
        node.close();
    }

    private void createFile(String path, String mode) throws IOException {
        var file = host.resolve(path);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "content of " + path + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    }

    private void createLink(String path, String target) throws IOException {
        Files.createSymbolicLink(host.resolve(path), Path.of(target));
    }

    /** A backup writer that stores the archive as a plain file, like a backup that has been fetched and decrypted. */
    private final class PlainFileBackupWriter implements BackupWriter {
        @Override
        public Optional<DownloadUrl> createDownloadUrl(BackupStoreFile file) {
            return Optional.empty();
        }

        @Override
        public Result write(BackUpSnapshot action, SnapshotStreamSource source) {
            throw new AssertionError("no snapshot is taken here");
        }

        @Override
        public String write(BackUpFiles action, HostFileSource source) throws IOException, NodeUnreachableException {
            try (var out = Files.newOutputStream(temporary.resolve("cp1.tar"))) {
                source.stream(out);
            }
            return "written";
        }
    }

    private ActionResult backUp(List<String> required, List<String> optional) {
        var target = new BackupTarget("/store/prod", "prod", "cp1", List.of(), Optional.empty());
        return execute(List.of(new BackUpFiles("kubeadm", required, optional, target, TIMEOUT)))
                .getLast();
    }

    private String nameRecord(Action action) {
        records.putIfAbsent(action, "1." + (records.size() + 1));
        return Objects.requireNonNull(records.get(action));
    }

    private List<ActionResult> execute(List<Action> actions) {
        var numbers = LongStream.range(number, number + actions.size()).boxed().toList();
        var batch = new ActionBatch(
                SamplePlans.RUN.id(),
                1,
                numbers,
                actions.stream().map(this::nameRecord).toList(),
                actions);
        number += actions.size();
        return node.execute(batch, (_, _) -> {}).results();
    }

    /** Returns the mode of every path on the host, together with its content or link target. */
    private SortedMap<String, String> listHostFiles() throws IOException {
        var files = new TreeMap<String, String>();
        try (var paths = Files.walk(host)) {
            paths.filter(path -> !path.toString().contains("/.runbook-")).forEach(path -> {
                try {
                    var mode = PosixFilePermissions.toString(
                            Files.getPosixFilePermissions(path, LinkOption.NOFOLLOW_LINKS));
                    files.put(
                            host.relativize(path).toString(),
                            mode
                                    + (Files.isSymbolicLink(path)
                                            ? " -> " + Files.readSymbolicLink(path)
                                            : Files.isRegularFile(path) ? " " + Files.readString(path) : ""));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
        return files;
    }

    @Test
    @Tag("root")
    void restoresLostFilesAndRemovesThemOnRollback() throws Exception {
        var before = listHostFiles();
        var specialBits = List.of(host.resolve("etc/kubernetes/pki/ca.key"), host.resolve("etc/kubernetes/pki/etcd"));
        for (var path : specialBits) {
            Files.setAttribute(path, "unix:mode", (int) Files.getAttribute(path, "unix:mode") | 06000);
        }
        Files.createDirectories(host.resolve("etc/kubernetes/pki/.runbook-earlier"));
        Files.writeString(host.resolve("etc/kubernetes/pki/.runbook-earlier/old.key"), "retained");
        createLink("etc/kubernetes/pki/dangling", "nowhere");
        try (var socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            socket.bind(UnixDomainSocketAddress.of(host.resolve("etc/kubernetes/pki/s")));
            assertThat(backUp(List.of(host + "/etc/kubernetes"), List.of(host + "/etc/none")))
                    .isInstanceOf(ActionResult.SuccessResult.class);
        }
        assertThat(HostFileTarArchive.read(temporary.resolve("cp1.tar"))
                        .computeChecksumsByPath()
                        .keySet())
                .extracting(path -> path.substring(host.toString().length() + 1))
                .containsExactly(
                        "etc/kubernetes/encryption.yaml",
                        "etc/kubernetes/manifests/etcd.yaml",
                        "etc/kubernetes/pki/ca.key",
                        "etc/kubernetes/pki/current.key",
                        "etc/kubernetes/pki/etcd/it's $HOME.crt",
                        "srv/encryption.yaml");

        Files.move(host, temporary.resolve("lost"));
        Files.createDirectories(host.resolve("etc/kubernetes/pki"));
        Files.writeString(host.resolve("etc/kubernetes/pki/ca.key"), "of another cluster");
        var beforeRestore = listHostFiles();
        var actions = planRestore();
        assertThat(execute(actions)).hasSize(actions.size()).allMatch(ActionResult::succeeded);
        assertThat(listHostFiles()).isEqualTo(before);
        for (var path : specialBits) {
            assertThat((int) Files.getAttribute(path, "unix:mode") & 06000)
                    .as("setuid and setgid bits of %s", path)
                    .isZero();
        }

        var undoActions = new ArrayList<Action>();
        for (var action : actions.reversed()) {
            if (action.rollbackStrategy() instanceof RollbackStrategy.CompensatingActions(var compensations)) {
                undoActions.addAll(compensations);
                compensations.forEach(undo -> records.put(undo, nameRecord(action)));
            }
        }
        assertThat(execute(undoActions)).hasSize(undoActions.size()).allMatch(ActionResult::succeeded);
        assertThat(listHostFiles().get("etc/kubernetes/pki/ca.key")).endsWith("of another cluster");
        assertThat(listHostFiles()).doesNotContainKey("srv/encryption.yaml").containsAllEntriesOf(beforeRestore);

        var retained = actions.stream()
                .flatMap(action -> action instanceof FileAction.CreateDirectory(var path, var _)
                        ? Stream.of(path)
                        : Stream.empty())
                .filter(path -> path.endsWith("/.runbook-" + SamplePlans.RUN.id()))
                .toList();
        node.releaseLock(CLAIM);
        assertThat(node.deleteRetainedDirectories(SamplePlans.RUN.id(), retained, true))
                .isEmpty();
        assertThat(retained).isNotEmpty().noneMatch(path -> Files.exists(Path.of(path)));
    }

    private List<Action> planRestore() throws IOException {
        var lost = new HostFacts(
                "cp1",
                new HostQueryResult.NodeIdentity("root", 0, "cp1", SampleFacts.NOW),
                Duration.ZERO,
                Map.of(),
                Optional.of(new ManifestDirectory(
                        host + "/etc/kubernetes/manifests", List.of(), List.of(), Optional.empty())),
                Map.of(),
                List.of(),
                Optional.empty(),
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        var facts = new ClusterFacts(new LinkedHashMap<>(Map.of("cp1", lost)), Map.of());
        var plan = new SamplePlans(Files.createDirectories(temporary.resolve("plans")), facts)
                .requirePlan("- restore-pki: {allow: [unsigned-host-files], from: " + temporary + "}\n");
        return plan.steps().getFirst().hosts().values().iterator().next().actions();
    }

    @Test
    void failsBackupWhenRequiredFileIsMissing() {
        assertThat(backUp(List.of(host + "/etc/kubernetes", host + "/etc/kubernetes/pki/ca.crt"), List.of()))
                .isInstanceOfSatisfying(
                        ActionResult.FailedResult.class,
                        failed -> assertThat(failed.failure().summary())
                                .contains(
                                        "pki/ca.crt does not exist but is required to rebuild the host",
                                        "stored_elsewhere"));
    }
}
