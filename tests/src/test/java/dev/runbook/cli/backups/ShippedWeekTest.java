package dev.runbook.cli.backups;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import dev.runbook.LocalS3;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.LocalHostInventory;
import dev.runbook.cli.testing.SigningKey;
import dev.runbook.engine.crypto.SshSigner;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.BackupSide;
import dev.runbook.etcd.backup.StreamDigest;
import dev.runbook.etcd.backup.actions.BackUpFiles;
import dev.runbook.etcd.backup.actions.BackupTarget;
import dev.runbook.etcd.backup.actions.BackupWriter;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.backup.store.s3.S3Store;
import dev.runbook.etcd.backup.writer.DefaultBackupWriter;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.lineage.ClusterRecord;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.cluster.lineage.ObservedMember;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.client.EtcdGateway;
import dev.runbook.etcd.core.client.LocalEtcd;
import dev.runbook.etcd.core.client.SnapshotTransferResult;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.core.identity.Member;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import dev.runbook.etcd.history.shipping.DataLossException;
import dev.runbook.etcd.history.shipping.LogShipper;
import dev.runbook.etcd.history.shipping.ShippedCluster;
import dev.runbook.etcd.history.shipping.ShippingTarget;
import dev.runbook.etcd.history.store.StoreComparison;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Ships the log of real members to a real S3 server through a week of faults, whose order and writes a seed decides. The
 * command line lists the periods and replays them with a real etcd, and each result must equal the writer's record.
 */
@Tag("slow")
@SuppressWarnings("NullAway.Init") // set at the start of the week
@Order(1) // a long class
class ShippedWeekTest {
    private interface Event {
        void happen() throws Exception;
    }

    @TempDir
    private Path directory;

    private final List<LocalSite> sites = new ArrayList<>();
    private final List<ClusterRecord> records = new ArrayList<>();
    private final List<LogShipper> shippers = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    /** The record of the history that each backup belongs to, by the name of the backup. */
    private final Map<String, NavigableMap<Long, Map<String, String>>> histories = new HashMap<>();

    private volatile Instant now = Instant.now().minus(Duration.ofDays(9));
    private final Clock clock = ((InstantSource) () -> now).withZone(ZoneOffset.UTC);
    private Random random;
    private LocalS3 server;
    private BackupStore store;
    private SigningKey signer;
    private String recipient;
    private Map<String, String> environment;
    private List<String> inventory;
    private LocalSite site;
    private LogShipper shipper;
    private int replays;

    /** The content of a key file that the backups must have, if the hosts have such a file. */
    private Optional<String> hostKey = Optional.empty();

    private boolean canSaveHostFiles;

    @AfterEach
    void stop() {
        shippers.forEach(LogShipper::close);
        sites.forEach(LocalSite::close);
        store.close();
        server.close();
    }

    @Test
    void replaysReportedPeriodsAfterWeekOfFaults() throws Exception {
        runWeek(LocalS3.Product.MINIO, Long.getLong("seed", 1), /* checksEveryDay= */ false);
    }

    @Test
    void recoversDespiteIncompleteAndDamagedBackups() throws Exception {
        begin(LocalS3.Product.MINIO, 1);
        hostKey = Optional.of("key");
        for (int round = 0; round < 4; round++) {
            writeAndShip();
        }
        assertThat(readMetric())
                .as("while the keys are missing")
                .isLessThan(now.minusSeconds(10).getEpochSecond());
        canSaveHostFiles = true;
        now = now.plus(Duration.ofHours(1));
        writeAndShip();
        assertThat(readMetric()).isEqualTo(now.getEpochSecond());

        shipAcrossExpiredKey();

        damageNewestSnapshot();
        assertLatestHasEveryWrite();

        // The shipper has died, so only the newest backup has the last writes.
        now = now.plus(Duration.ofHours(1));
        site.write();
        new View(() -> List.of(site)).backUp();
        assertLatestHasEveryWrite();
        damageNewestSnapshot();
        assertThat(replay(server.url("prod"), "latest")
                        .expect(ExitCode.PREFLIGHT)
                        .stderr())
                .contains("cannot use backup");
    }

    /** The shipper names the cause, and then catches up from the log without a new backup. */
    private void shipAcrossExpiredKey() throws Exception {
        var key = server.createKey("*");
        store.close();
        store = S3Store.open(server.url("prod"), key);
        shipper = createShipper(() -> sites);
        writeAndShip();
        int backups = histories.size();
        var user = Objects.requireNonNull(key.get("AWS_ACCESS_KEY_ID"));
        server.run("mc", "admin", "user", "disable", "m", user);
        site.write();
        assertThat(shipper.runRound()).isFalse();
        assertThat(notes)
                .anyMatch(note -> note.matches("warning: nothing is being shipped: .*check the credentials.*"));
        server.run("mc", "admin", "user", "enable", "m", user);
        writeAndShip();
        assertThat(histories).as("%s", notes).hasSize(backups);
    }

    private void damageNewestSnapshot() throws IOException {
        var snapshot = store.list("prod-").stream()
                .filter(object -> object.name().endsWith(".db.zst.age"))
                .max(Comparator.comparing(StoredObject::name))
                .orElseThrow();
        var bytes = read(snapshot);
        bytes[bytes.length - 1] ^= 1;
        store.delete(snapshot.name());
        store.put(snapshot.name(), bytes);
    }

    @ParameterizedTest
    @Tag("thorough")
    @Execution(ExecutionMode.CONCURRENT)
    @CsvSource({"RCLONE, 2", "GARAGE, 3", "SEAWEEDFS, 4", "MINIO, 5"})
    void replaysReportedPeriodsOnEveryDay(LocalS3.Product product, long seed) throws Exception {
        runWeek(product, seed + Long.getLong("seed", 0), /* checksEveryDay= */ true);
    }

    private void runWeek(LocalS3.Product product, long seed, boolean checksEveryDay) throws Exception {
        begin(product, seed);
        var events = new ArrayList<>(List.<Map.Entry<String, Event>>of(
                Map.entry("an election", this::killLeader),
                Map.entry("a partitioned leader", this::partitionLeader),
                Map.entry("a replaced member", this::replaceMember),
                Map.entry("a restore, the return of the obsolete cluster, and a revert", this::restoreAndRevert),
                Map.entry("reverted disks", this::revertDisks),
                Map.entry("two shippers", this::runSecondShipper),
                Map.entry("a killed shipper", this::killShipper),
                Map.entry("a store that is down", this::stopStore),
                Map.entry("a lost piece", () -> spoilPiece(/* deletes= */ true)),
                Map.entry("a damaged piece", () -> spoilPiece(/* deletes= */ false)),
                Map.entry("a quiet hour", this::passQuietHour)));
        Collections.shuffle(events, random);
        for (var event : events) {
            System.out.println("seed " + seed + ": " + event.getKey());
            now = now.plus(Duration.ofHours(15));
            // Pruning keeps the 1,000 entries before a backup, so the log must grow for any piece to expire.
            site.getAnyMember().fillLog(Collections.nCopies(400, new byte[0]));
            writeAndShip();
            if (random.nextBoolean()) {
                new View(() -> List.of(site)).backUp();
            }
            event.getValue().happen();
            writeAndShip();
            if (checksEveryDay) {
                assertLatestHasEveryWrite();
                if (random.nextBoolean()) {
                    prune("--keep-within=4d", "--keep-log=3d");
                }
                assertPeriodsReplay(/* includesInnerPoints= */ true);
            }
        }
        var pruned = prune("--keep-within=4d", "--keep-log=3d");
        if (!checksEveryDay) {
            assertThat(pruned).containsPattern(" [1-9]\\d* expired and [1-9]\\d* superseded pieces");
        }
        assertPeriodsReplay(checksEveryDay);
        assertLatestHasEveryWrite();
        assertThat(readMetric()).isEqualTo(now.getEpochSecond());
        for (var piece : listPieces()) {
            assertThat(new String(read(piece), ISO_8859_1))
                    .startsWith("age-encryption.org/v1")
                    .doesNotContain(LocalSite.CANARY);
        }
        var plain = new ShippingTarget(store, List.of(), Optional.empty());
        assertThatThrownBy(
                        new LogShipper(new View(() -> List.of(site)), plain, clock, Runnable::run, notes::add)
                                ::runRound)
                .hasMessageContaining("are encrypted, but the log would not be");
    }

    private void begin(LocalS3.Product product, long seed) throws Exception {
        random = new Random(seed);
        server = LocalS3.start(product, Files.createDirectory(directory.resolve("s3")));
        store = S3Store.open(server.url("prod"), server.environment());
        signer = SigningKey.create(directory);
        var age = new X25519KeyPairGenerator().generateKeyPair();
        recipient = age.getPublic().toString();
        environment = new HashMap<>(server.environment());
        environment.put(
                "RUNBOOK_AGE_IDENTITY",
                Files.writeString(directory.resolve("key.txt"), age.getPrivate() + "\n")
                        .toString());
        var group = Files.writeString(directory.resolve("group.ini"), "[etcd]\na\n");
        inventory = List.of("-i", LocalHostInventory.create(directory).toString(), "-i", group.toString());
        site = new LocalSite(directory, "first", random, Optional.empty(), new TreeMap<>(Map.of(1L, Map.of())));
        sites.add(site);
        shipper = createShipper(() -> sites);
    }

    private LogShipper createShipper(Supplier<List<LocalSite>> visible) throws IOException {
        var key = SshSigner.read(signer.privateKey(), Optional.empty());
        shippers.add(new LogShipper(
                new View(visible),
                new ShippingTarget(store, List.of(recipient), Optional.of(key)),
                clock,
                Runnable::run,
                notes::add));
        return shippers.getLast();
    }

    /** Runs rounds until one succeeds. A busy machine causes elections of its own. */
    private void ship(LogShipper running) throws Exception {
        for (int attempt = 0; attempt < 20; attempt++) {
            now = now.plus(LogShipper.ROUND_INTERVAL);
            if (running.runRound()) {
                return;
            }
            site.awaitLeader();
            now = now.plus(Duration.ofMinutes(attempt));
        }
        throw new AssertionError("no round has succeeded: " + notes);
    }

    private void writeAndShip() throws Exception {
        for (int round = 0; round < 2; round++) {
            site.write();
            ship(shipper);
        }
    }

    private void killLeader() throws Exception {
        var leader = List.of(site.findLeader());
        site.kill(leader);
        site.awaitLeader();
        writeAndShip();
        site.start(leader, "existing");
    }

    /** The deposed leader has an entry that was never committed, and later becomes the only source. */
    private void partitionLeader() throws Exception {
        var leader = site.findLeader();
        var followers =
                site.listRunning().stream().filter(name -> !name.equals(leader)).toList();
        site.kill(followers);
        site.runShell("! etcdctl --command-timeout=500ms --endpoints=127.0.0.1:" + site.getMember(leader).clientPort
                + " put never committed");
        site.kill(List.of(leader));
        assertThat(shipper.runRound()).isFalse();
        site.start(followers, "existing");
        site.write();
        site.start(List.of(leader), "existing");
        var view = new View(() -> List.of(site));
        view.onlySource = Optional.of(leader);
        var key = SshSigner.read(signer.privateKey(), Optional.empty());
        try (var reader = new LogShipper(
                view,
                new ShippingTarget(store, List.of(recipient), Optional.of(key)),
                clock,
                Runnable::run,
                notes::add)) {
            ship(reader);
        }
    }

    private void replaceMember() throws Exception {
        var old = site.listRunning().get(random.nextInt(3));
        var id = site.observe(old, records).memberId();
        site.kill(List.of(old));
        site.awaitLeader();
        site.getAnyMember().etcdctl("member", "remove", id);
        site.peers.remove(old);
        writeAndShip();
        var url = LocalEtcd.newPeerUrl();
        site.getAnyMember().etcdctl("member", "add", old + "2", "--peer-urls=" + url);
        site.peers.put(old + "2", url);
        site.start(List.of(old + "2"), "existing");
    }

    private void restoreAndRevert() throws Exception {
        var old = site;
        var early = EtcdGateway.saveSnapshot(old.getAnyMember(), directory.resolve("early.db"));
        var earlyStates = new TreeMap<>(old.states);
        writeAndShip();
        var retained = EtcdGateway.saveSnapshot(old.getAnyMember(), directory.resolve("retained.db"));
        var retainedStates = new TreeMap<>(old.states);
        var returning = old.listRunning();
        restore("restored", early, earlyStates);
        writeAndShip();

        for (int count = 2; count <= returning.size(); count++) {
            old.start(count == 2 ? returning.subList(0, 2) : returning.subList(2, 3), "existing");
            old.write();
            try (var stale = createShipper(() -> List.of(old))) {
                if (count == 2) {
                    assertThat(stale.runRound())
                            .as("a shipper that sees only a part of the obsolete cluster")
                            .isFalse();
                } else {
                    assertThatThrownBy(stale::runRound)
                            .isInstanceOf(DataLossException.class)
                            .hasMessageContaining("a site that a restore has replaced");
                }
            }
        }
        shipper = createShipper(() -> sites);
        writeAndShip();
        old.kill(returning);
        restore("reverted", retained, retainedStates);
    }

    private void restore(String token, Path snapshot, NavigableMap<Long, Map<String, String>> states) throws Exception {
        var members = site.listRunning().stream()
                .map(name -> site.observe(name, records))
                .toList();
        site.kill(site.listRunning());
        site = new LocalSite(directory, token, random, Optional.of(snapshot), states);
        sites.add(site);
        records.add(new ClusterRecord(
                token,
                site.observe(site.listRunning().getFirst(), records).clusterId(),
                List.of(members.getFirst().clusterId()),
                members.stream()
                        .map(it ->
                                new ClusterRecord.ExcludedMember(it.name(), it.peerUrls(), Optional.of(it.memberId())))
                        .toList(),
                records.stream().map(ClusterRecord::run).toList(),
                Optional.of(new ClusterRecord.RestoredRevisions(states.lastKey(), states.lastKey()))));
    }

    /** The cluster keeps its ID, and repeats its indexes and revisions with other writes. */
    private void revertDisks() throws Exception {
        var all = site.listRunning();
        site.runShell("cp -r --sparse=always data saved");
        var saved = new TreeMap<>(site.states);
        writeAndShip();
        long shipped = site.states.lastKey();
        site.kill(all);
        site.runShell("rm -r data; mv saved data");
        site.states = saved;
        site.start(all, "existing");
        while (site.states.lastKey() <= shipped) {
            site.write();
        }
        var loss = catchThrowableOfType(DataLossException.class, () -> ship(shipper));
        assertThat(loss).as("%s", notes).isNotNull();
        assertThat(loss.report().logged()).containsValue(shipped);
        run("backups", "accept", server.url("prod/" + loss.report().backup())).expect(ExitCode.DONE);
        shipper = createShipper(() -> sites);
    }

    private void runSecondShipper() throws Exception {
        try (var second = createShipper(() -> sites)) {
            for (int round = 0; round < 6; round++) {
                site.write();
                ship(round % 2 == 0 ? second : shipper);
            }
        }
    }

    /** The new shipper catches up from the log, also across segments, and therefore needs no backup. */
    private void killShipper() throws Exception {
        shipper = createShipper(() -> sites);
        site.write();
        // On a busy machine, the last of 52 concurrent requests would time out.
        for (int batch = 0; batch < 13; batch++) {
            site.getAnyMember().fillLog(Collections.nCopies(4, new byte[1_300_000]));
        }
        site.write();
        int backups = histories.size();
        writeAndShip();
        assertThat(histories).as("%s", notes).hasSize(backups);
    }

    private void stopStore() throws Exception {
        server.close();
        site.write();
        assertThat(shipper.runRound()).isFalse();
        server.restart();
    }

    /** The last round of an idle cluster has its last write, although no log records that write as committed. */
    private void passQuietHour() throws Exception {
        int before = listPieces().size();
        for (int round = 0; round < 92; round++) {
            now = now.plusSeconds(35);
            ship(shipper);
        }
        assertThat(listPieces().size() - before).as("heartbeats").isBetween(45, 92);
        assertThat(readMetric()).isGreaterThan(now.minusSeconds(61).getEpochSecond());
    }

    private void spoilPiece(boolean deletes) throws Exception {
        site.write();
        ship(shipper);
        long lastGood = site.states.lastKey();
        var lastGoodTime = now;
        var before = listPieces().stream().map(StoredObject::name).toList();
        site.write();
        ship(shipper);
        for (var piece : listPieces()) {
            if (!before.contains(piece.name())) {
                var bytes = read(piece);
                bytes[100] ^= 1;
                store.delete(piece.name());
                if (!deletes) {
                    store.put(piece.name(), bytes);
                }
            }
        }
        site.write();
        ship(shipper);
        // A killed shipper uploads no hourly piece that would close the gap.
        shipper = createShipper(() -> sites);
        if (readMetric() < now.getEpochSecond()) {
            assertThat(readMetric())
                    .isBetween(
                            lastGoodTime.getEpochSecond(), now.minusSeconds(5).getEpochSecond());
            assertThat(replay(server.url("prod"), "latest")
                            .expect(ExitCode.PREFLIGHT)
                            .stderr())
                    .contains("has a gap", "The last good point is revision " + lastGood);
        } else {
            assertThat(notes.subList(notes.size() - 3, notes.size()))
                    .as("only a new connection, as after an election, replaces a piece")
                    .anyMatch(note -> note.startsWith("warning: nothing is being shipped"));
        }
        ship(shipper);
    }

    private void assertLatestHasEveryWrite() throws Exception {
        var result = replay(server.url("prod"), "latest").expect(ExitCode.DONE);
        assertThat(result.toString()).containsPattern("has the writes up to \\S+ \\(.* ago\\)");
        assertThat(readReplayed()).isEqualTo(site.states.lastEntry());
    }

    private void assertPeriodsReplay(boolean includesInnerPoints) throws Exception {
        var periods = run("backups", "list", server.url("prod"), "--json")
                .expect(ExitCode.DONE)
                .stdout()
                .lines()
                .map(JsonMapper.shared()::readTree)
                .filter(line -> line.has("lastRevision"))
                .toList();
        assertThat(periods.getLast().path("lastRevision").asLong()).isEqualTo(site.states.lastKey());
        for (JsonNode period : periods) {
            var backup = period.path("backup").asString();
            long first = period.path("firstRevision").asLong();
            long last = period.path("lastRevision").asLong();
            System.out.println("recoverable: revisions " + first + " to " + last + " from " + backup);
            for (long revision :
                    includesInnerPoints ? List.of(last, random.nextLong(first, last + 1)) : List.of(last)) {
                replay(server.url("prod/" + backup), Long.toString(revision)).expect(ExitCode.DONE);
                assertThat(readReplayed())
                        .isEqualTo(Objects.requireNonNull(histories.get(backup)).floorEntry(Math.max(1, revision)));
            }
        }
    }

    private CliResult replay(String location, String until) {
        replays++;
        var arguments = new ArrayList<>(List.of("apply", "replay", "-y"));
        arguments.addAll(inventory);
        arguments.addAll(
                List.of("-e", "snapshot=" + location, "-e", "until=" + until, "-e", "to=" + getReplayedFile()));
        return run(arguments.toArray(String[]::new));
    }

    private Path getReplayedFile() {
        return directory.resolve("replayed-" + replays + ".db");
    }

    private Map.Entry<Long, Map<String, String>> readReplayed() throws InvalidSnapshotException {
        try (var file = SnapshotFile.open(getReplayedFile())) {
            var keys = KeyspaceView.openAtLatestRevision(file);
            var state = new TreeMap<String, String>();
            keys.forEachKey(key -> state.put(key.keyAsString(), new String(key.valueBytes(), UTF_8)));
            return Map.entry(keys.revision(), state);
        }
    }

    private String prune(String backups, String log) {
        return run("backups", "prune", server.url("prod"), backups, log, "--yes")
                .expect(ExitCode.DONE)
                .stdout();
    }

    private long readMetric() throws IOException {
        var file = directory.resolve("metrics.prom");
        run("backups", "status", server.url("prod"), "--max-age", "30d", "--metrics", file.toString())
                .expect(ExitCode.DONE);
        return Long.parseLong(Files.readString(file)
                .replaceFirst("(?s).*recoverable_timestamp_seconds\\{cluster=\"prod\"} (\\d+).*", "$1"));
    }

    private CliResult run(String... arguments) {
        var all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--allowed-signers", signer.publicKey().toString()));
        return new CliRunner(directory.resolve("state")).run(directory, environment, all);
    }

    private List<StoredObject> listPieces() throws IOException {
        return store.list("log/").stream()
                .filter(object -> !object.name().matches("log/(diverged|damaged)-.*"))
                .toList();
    }

    private byte[] read(StoredObject object) throws IOException {
        try (var stored = store.read(object.name())) {
            return stored.readAllBytes();
        }
    }

    /** The members that one shipper can reach. Only the hosts of the present cluster have the records of the restores. */
    private final class View implements ShippedCluster {
        private final Supplier<List<LocalSite>> visible;
        private Optional<String> onlySource = Optional.empty();

        View(Supplier<List<LocalSite>> visible) {
            this.visible = visible;
        }

        @Override
        public Examination examine() {
            var observed = new ArrayList<ObservedMember>();
            var members = new HashMap<String, Member>();
            for (var each : visible.get()) {
                for (var name : onlySource.map(List::of).orElseGet(each::listRunning)) {
                    observed.add(each.observe(name, each.equals(site) ? records : List.of()));
                    members.put(name, each.connect(name));
                }
            }
            var keys = hostKey.map(
                    key -> Set.of(StreamDigest.of(key.getBytes(UTF_8)).sha256()));
            return new Examination(
                    CurrentCluster.decide(observed, List.of(), Optional.empty()), members, keys.orElse(Set.of()));
        }

        @Override
        public boolean hasChanged() {
            return false;
        }

        @Override
        public Optional<String> findActiveRun() {
            return Optional.empty();
        }

        @Override
        public void backUp() throws IOException {
            now = now.plusSeconds(1);
            var found = examine();
            var side = found.answer().current().orElseThrow();
            var member = Objects.requireNonNull(found.members().get(side.hosts().getFirst()));
            var target = new BackupTarget(
                    server.url("prod"),
                    BackupName.generateForNewBackup(server.url("prod"), now).baseName(),
                    BackupTarget.SNAPSHOT,
                    List.of(recipient),
                    Optional.of(signer.privateKey()));
            var writer = new DefaultBackupWriter(
                    url -> S3Store.open(url, server.environment()), StoreComparison::read, clock, "test", "0");
            try {
                var manifest = writer.writeSnapshot(target, new Source(member, BackupSide.of(found.answer(), side)));
                histories.put(
                        manifest.backup(),
                        (visible.get().contains(site) ? site : visible.get().getFirst()).states);
                if (hostKey.isPresent()) {
                    if (!canSaveHostFiles) {
                        throw new IOException("a required file is missing");
                    }
                    var part = new BackupTarget(
                            target.store(), target.stem(), "a", target.recipients(), target.signingKey());
                    writer.write(
                            new BackUpFiles("external", List.of(), List.of(), part, Duration.ofMinutes(1)),
                            new KeyFile("a", "", hostKey.get()));
                }
            } catch (NodeUnreachableException | MemberUnreachableException e) {
                throw new IOException(e);
            }
        }

        @Override
        public List<WriteAheadLog> readArchive(ClusterId clusterId, long index) {
            return List.of();
        }
    }

    private record KeyFile(String host, String run, String key) implements BackupWriter.HostFileSource {
        @Override
        public void stream(OutputStream target) throws IOException {
            try (var tar = new TarArchiveOutputStream(target)) {
                var entry = new TarArchiveEntry("etc/etcd/key");
                entry.setSize(key.length());
                tar.putArchiveEntry(entry);
                tar.write(key.getBytes(UTF_8));
                tar.closeArchiveEntry();
            }
        }
    }

    private record Source(ShippedCluster.Member member, BackupSide saved) implements BackupWriter.SnapshotStreamSource {
        @Override
        public String host() {
            return member.node().name();
        }

        @Override
        public String run() {
            return "";
        }

        @Override
        public Optional<BackupSide> side() {
            return Optional.of(saved);
        }

        @Override
        public SnapshotTransferResult stream(OutputStream target)
                throws IOException, NodeUnreachableException, MemberUnreachableException {
            return TunnelledMemberConnector.of(member.node())
                    .streamSnapshot(member.access(), Optional.empty(), target, Duration.ofMinutes(1), (_, _) -> {});
        }

        @Override
        public EtcdMemberClient openMember() throws NodeUnreachableException, MemberUnreachableException {
            return EtcdMemberClient.open(member.node(), member.access());
        }
    }
}
