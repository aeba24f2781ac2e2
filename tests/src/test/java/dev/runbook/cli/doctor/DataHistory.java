package dev.runbook.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ClusterShell;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.ParallelTasks;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One history of a cluster of three members, with the record of the acknowledged writes. Each write has a unique value, so
 * a search of the files shows which copies hold it, without any code of the program under test.
 */
final class DataHistory {
    private static final String DATA = "/var/lib/etcd/default";
    private static final String ETCDCTL = "etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/etcd/pki/ca.crt"
            + " --cert=/etc/etcd/pki/peer.crt --key=/etc/etcd/pki/peer.key";
    private static final String KILL =
            "systemctl kill -s KILL etcd; systemctl stop etcd; systemctl reset-failed etcd; true";
    private static final String START = "systemctl start --no-block etcd";
    private static final String VALUE = "write-[0-9]*-end";
    private static final int ERASED = -1;
    private static final int MAX_ADVICE = 6;

    private final ControlPlane cluster;
    private final CliRunner cli;
    private final ClusterShell shell;
    private final Path store;
    private final List<TestClusterNode> nodes;
    private final Set<String> acknowledged = new TreeSet<>();
    private final boolean[] running = {true, true, true};

    /** Members of different generations never run together, because etcd may crash if they do. */
    private final int[] generations = new int[3];

    private int lastGeneration;

    /** Erases the hosts, and starts a new cluster. */
    DataHistory(ControlPlane cluster, CliRunner cli, Path directory) {
        this.cluster = cluster;
        this.cli = cli;
        this.shell = new ClusterShell(directory, Map.of());
        this.store = directory.resolve("prod");
        this.nodes = cluster.fleet().nodes();
        runOn(
                _ -> true,
                KILL + "; [ -e /root/etcd ] || cp /etc/default/etcd /root/etcd; rm -rf /var/lib/etcd/*"
                        + "; { cat /root/etcd; echo ETCD_ELECTION_TIMEOUT=500; } >/etc/default/etcd");
        runOn(_ -> true, START);
        awaitMembers();
    }

    private static void log(Object event) {
        System.out.println("  " + event);
    }

    private List<Integer> select(IntPredicate members) {
        return IntStream.range(0, nodes.size()).filter(members).boxed().toList();
    }

    private List<String> runOn(IntPredicate members, String script) {
        return ParallelTasks.mapInParallel(
                select(members),
                index -> nodes.get(index).exec(Duration.ofMinutes(3), script).requireSuccess(script));
    }

    private boolean hasQuorum() {
        return select(index -> running[index]).size() >= 2;
    }

    private void awaitMembers() {
        runOn(index -> hasQuorum() && running[index], "until " + ETCDCTL + " get ready; do sleep 0.2; done");
    }

    private String runOnRunningMember(String script) {
        int first = select(index -> running[index]).getFirst();
        return runOn(index -> index == first, script).getFirst();
    }

    /** Applies a random event. An event that the current state does not permit changes nothing. */
    void applyEvent(Random random) throws IOException {
        int member = random.nextInt(nodes.size());
        switch (random.nextInt(12)) {
            case 0, 1, 2 -> write(1 + random.nextInt(4));
            case 3, 4 -> backUp();
            case 5 -> prune();
            case 6 -> compact();
            case 7 -> stop(member, random.nextBoolean());
            case 8 -> start(member);
            case 9 -> erase(member);
            default -> {
                erase(member);
                erase(random.nextInt(nodes.size()));
                startErasedMembers();
            }
        }
    }

    /** Writes keys whose names repeat after a loss of data, so that only the values tell two histories apart. */
    void write(int count) {
        if (hasQuorum()) {
            log("write " + count);
            var values = IntStream.range(0, count)
                    .mapToObj(offset -> "write-" + (acknowledged.size() + offset) + "-end")
                    .toList();
            runOnRunningMember("key=$(" + ETCDCTL + " get --prefix /app/ --keys-only | grep -c .); for value in "
                    + String.join(" ", values) + "; do key=$((key + 1)); until " + ETCDCTL
                    + " put /app/$key $value; do sleep 0.2; done; done");
            acknowledged.addAll(values);
        }
    }

    void compact() {
        if (hasQuorum()) {
            log("compact");
            runOnRunningMember("until reply=$(" + ETCDCTL + " put /lease renewed -w fields); do sleep 0.2; done; "
                    + ETCDCTL + " compact --physical $(echo \"$reply\" | sed -n 's/^.Revision. : //p') || true");
        }
    }

    void stop(int member, boolean kills) {
        if (running[member]) {
            log((kills ? "kill " : "stop ") + nodes.get(member).name());
            runOn(index -> index == member, kills ? KILL : "systemctl stop etcd");
            running[member] = false;
            awaitMembers();
        }
    }

    private void start(int member) {
        if (!running[member]
                && generations[member] != ERASED
                && select(index -> running[index] && generations[index] != generations[member])
                        .isEmpty()) {
            log("start " + nodes.get(member).name());
            runOn(index -> index == member, START);
            running[member] = true;
            awaitMembers();
        }
    }

    void erase(int member) {
        log("erase " + nodes.get(member).name());
        runOn(index -> index == member, KILL + "; rm -rf " + DATA + "/member");
        running[member] = false;
        generations[member] = ERASED;
    }

    void moveDataAside() {
        runOn(_ -> true, "systemctl stop etcd; cp -a " + DATA + " " + DATA + ".bak");
        select(_ -> true).forEach(this::erase);
    }

    /** Stops the other members, and starts the erased ones. A single one forms a quorum with a member that has data. */
    void startErasedMembers() {
        runOn(index -> running[index], KILL);
        Arrays.fill(running, false);
        var started = new ArrayList<>(select(index -> generations[index] == ERASED));
        log("start without data: "
                + started.stream().map(index -> nodes.get(index).name()).toList());
        runOn(started::contains, START + "; until [ -d " + DATA + "/member/wal ]; do sleep 0.1; done");
        if (started.size() == 1) {
            int other = (started.getFirst() + 1) % nodes.size();
            runOn(index -> index == other, START);
            started.add(other);
        }
        lastGeneration++;
        for (int member : started) {
            running[member] = true;
            generations[member] = lastGeneration;
        }
        awaitMembers();
    }

    /** Gives a member the database of an earlier cluster that has the same Raft index and revision, but other values. */
    void diverge(int member) {
        write(3);
        stop(member, false);
        runOn(index -> index == member, "cp " + DATA + "/member/snap/db /root/earlier.db");
        select(_ -> true).forEach(this::erase);
        startErasedMembers();
        write(3);
        stop(member, false);
        runOn(index -> index == member, "cat /root/earlier.db >" + DATA + "/member/snap/db");
        start(member);
    }

    private CliResult run(List<String> arguments) throws IOException {
        var result = cli.run(arguments);
        log(String.join(" ", arguments.subList(0, 2)) + ": exit status " + result.exitCode() + " after "
                + result.elapsed().toMillis() + " ms " + result.stderr().strip());
        return result;
    }

    /** Runs a command with the options that select the cluster. */
    CliResult runOnCluster(String... arguments) throws IOException {
        var all = new ArrayList<>(List.of(arguments));
        all.addAll(cluster.connectionArguments(LoginAccount.ROOT));
        return run(all);
    }

    Path store() {
        return store;
    }

    void backUp() throws IOException {
        if (hasQuorum()) {
            awaitMembers();
            var options = cluster.connectionArguments(LoginAccount.ROOT);
            var inventory = Path.of(options.get(options.indexOf("-i") + 1));
            // The names of backups have a resolution of one second.
            LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
            var result = run(List.of(
                    "backups",
                    "create",
                    store.toString(),
                    "--allow-unencrypted",
                    "--endpoints="
                            + select(index -> running[index]).stream()
                                    .map(index -> "https://" + nodes.get(index).address() + ":2379")
                                    .collect(Collectors.joining(",")),
                    "--cacert=" + inventory.resolveSibling("etcd-ca.crt"),
                    "--cert=" + inventory.resolveSibling("etcd-client.crt"),
                    "--key=" + inventory.resolveSibling("etcd-client.key")));
            // A history may lose data. The store must then report the same loss as the backup.
            var status = run(List.of("backups", "status", store.toString(), "--json"));
            result.expect(status.stdout().contains("\"dataLost\":true") ? ExitCode.STUCK : ExitCode.DONE);
        }
    }

    void prune() throws IOException {
        if (Files.exists(store)) {
            var before = unite(searchBackups());
            var result = run(List.of("backups", "prune", store.toString(), "--keep-last=1", "--yes"))
                    .expect(ExitCode.DONE);
            assertThat(unite(searchBackups()))
                    .as("the writes in the backups after%n%s", result)
                    .isEqualTo(before);
        }
    }

    private Set<String> findWrites(String text) {
        return Pattern.compile(VALUE)
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .filter(acknowledged::contains)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> unite(List<Set<String>> copies) {
        return copies.stream().flatMap(Set::stream).collect(Collectors.toCollection(TreeSet::new));
    }

    private List<Set<String>> searchBackups() throws IOException {
        return shell.run("for file in prod/*.db.zst; do [ ! -e $file ] || echo $(zstd -dc $file | grep -aoE '" + VALUE
                        + "'); done")
                .lines()
                .map(this::findWrites)
                .toList();
    }

    /** Returns the writes in each backup, data directory and retained directory. Most of a WAL segment is unused. */
    private List<Set<String>> searchCopies() throws IOException {
        var copies = new ArrayList<>(searchBackups());
        runOn(
                        _ -> true,
                        "for member in $(find /var/lib/etcd -name member); do echo $(head -qc 1M $member/snap/db $member/wal/*.wal | grep -aoE '"
                                + VALUE + "'); done")
                .forEach(output -> output.lines().map(this::findWrites).forEach(copies::add));
        return copies;
    }

    JsonDiagnosis diagnose() throws IOException {
        return JsonDiagnosis.parse(
                Files.exists(store)
                        ? runOnCluster("doctor", "--json", "--duration=0s", "--backups=" + store)
                        : runOnCluster("doctor", "--json", "--duration=0s"));
    }

    /** Follows the first advice until the cluster is healthy, and checks the result against the record. */
    void followAdviceAndCheckWrites() throws IOException {
        var copies = searchCopies();
        var held = unite(copies);
        boolean isLossStated = false;
        for (int round = 0; ; round++) {
            var diagnosis = diagnose();
            if (diagnosis.status().equals("healthy")) {
                break;
            }
            assertThat(round)
                    .as("the advice does not lead to a healthy cluster:%n%s", diagnosis)
                    .isLessThan(MAX_ADVICE);
            var cause = diagnosis.causes().getFirst();
            var advice = cause.steps().getFirst();
            log(cause.hosts() + " " + cause.text() + "\n  cost: " + advice.cost());
            if (cause.kind().equals("all-data-lost") && !advice.isRepair()) {
                assertThat(held).as("the writes that doctor gives up").isEmpty();
                return;
            }
            isLossStated |= advice.isDataLossStated();
            for (var command : advice.isRepair() ? advice.script().lines().toList() : List.<String>of()) {
                paste(command);
            }
        }
        var stored = runOn(_ -> true, "until " + ETCDCTL + " get --prefix /app/; do sleep 0.2; done").stream()
                .map(this::findWrites)
                .distinct()
                .toList();
        assertThat(stored).as("the data of the members").hasSize(1);
        var lost = new TreeSet<>(held);
        lost.removeAll(stored.getFirst());
        log(held.size() + " writes were held, and " + lost.size() + " were given up");
        if (!lost.isEmpty()) {
            assertThat(isLossStated)
                    .as("the advice has stated the loss of %s", lost)
                    .isTrue();
            assertThat(unite(searchCopies())).as("the writes in all copies").containsAll(lost);
            assertThat(copies)
                    .as("no single copy had every write, so the loss of %s was unavoidable", lost)
                    .doesNotContain(held);
        }
    }

    private void paste(String command) throws IOException {
        log(command.replaceAll(" (-i|-o|--known-hosts) \\S+", ""));
        if (command.startsWith("runbook ")) {
            run(shell.run("printf '%s\\n' " + command.substring("runbook ".length()) + " --yes")
                            .lines()
                            .toList())
                    .expect(ExitCode.DONE);
        } else {
            shell.run("exec </dev/null; " + command);
        }
    }
}
