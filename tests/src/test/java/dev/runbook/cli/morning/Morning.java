package dev.runbook.cli.morning;

import static dev.runbook.cli.morning.MorningOperator.requireSuccess;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.morning.MorningScenario.Absentee;
import dev.runbook.cli.morning.MorningScenario.Complication;
import dev.runbook.cli.morning.MorningScenario.Loss;
import dev.runbook.cli.morning.MorningScenario.Recovery;
import dev.runbook.cli.morning.WriteLedger.Side;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.GatewayClient;
import dev.runbook.fleet.Poller;
import dev.runbook.fleet.TestClusterException;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Plays a scenario, and checks the result without the program under test.
 *
 * <ul>
 *   <li>Every suggested command works, and one healthy cluster remains.
 *   <li>That cluster has every acknowledged write of the chosen side.
 *   <li>Every other acknowledged write is in a copy that the output names.
 *   <li>{@code latest} never selects a backup of another side.
 * </ul>
 */
final class Morning {
    private final MorningHosts hosts;
    private final MorningScenario scenario;
    private final WriteLedger ledger;
    private final MorningOperator operator;
    private final ScheduledBackups backups;
    private final Side chosen;
    private final List<TestClusterNode> survivors;
    private final List<TestClusterNode> absentees;
    private final List<TestClusterNode> poweredOff = new ArrayList<>();

    private Morning(MorningHosts hosts, MorningScenario scenario, WriteLedger ledger, Path directory)
            throws IOException {
        this.hosts = hosts;
        this.scenario = scenario;
        this.ledger = ledger;
        operator = new MorningOperator(hosts.cluster(), directory);
        backups = new ScheduledBackups(hosts.cluster().fleet(), operator, ledger, directory);
        chosen = scenario.complication().choosesOldSide() ? Side.OLD : Side.RECOVERED;
        survivors = scenario.survivors().stream().map(hosts.nodes()::get).toList();
        absentees = scenario.absentees().stream()
                .map(absentee -> hosts.nodes().get(absentee.host()))
                .toList();
    }

    /** Resets the hosts first, and leaves them in any state. Writes the commands and their output to {@code target}. */
    static void play(MorningHosts hosts, MorningScenario scenario, Path directory) throws Exception {
        System.out.println(scenario);
        long start = System.nanoTime();
        hosts.reset();
        try (var gateway = new GatewayClient(hosts.cluster().fleet(), directory);
                var ledger = new WriteLedger(gateway)) {
            var morning = new Morning(hosts, scenario, ledger, directory);
            var transcript = Files.createDirectories(Path.of("target/next-morning"))
                    .resolve((hosts.cluster().isStacked() ? "kubeadm-" : "systemd-") + scenario.seed() + ".txt");
            try {
                morning.repairAndCheck(morning.recover());
            } catch (AssertionError | TestClusterException failure) {
                throw new AssertionError(
                        "%s%n%s%n%s".formatted(scenario, failure.getMessage(), morning.operator.transcript()), failure);
            } finally {
                Files.writeString(transcript, scenario + "\n" + morning.operator.transcript());
            }
        }
        System.out.printf(
                "  seed %d passed after %d s%n",
                scenario.seed(), Duration.ofNanos(System.nanoTime() - start).toSeconds());
    }

    /** Plays the night, and returns the output of the recovery unless it was done by hand. */
    private Optional<CliResult> recover() throws IOException, InterruptedException {
        ledger.nameSide(survivors.getFirst(), Side.OLD);
        ledger.writeThrough(hosts.nodes());
        // A linearizable read waits until the member has applied these writes.
        Poller.pollUntil(
                "every member to have the writes",
                Duration.ofMinutes(1),
                () -> describeOutsiders(hosts.nodes(), Side.OLD));
        ledger.shareWrites();
        requireSuccess(backups.create(false, List.of()));
        var restore = "runbook apply restore -e snapshot=" + backups.store() + "/latest";
        var unreachable = " --unreachable " + String.join(",", listNames(absentees));
        Optional<String> command = switch (scenario.recovery()) {
            case LOST_QUORUM -> Optional.of("runbook apply restore-lost-quorum");
            case RESTORE -> Optional.of(restore);
            case REVERT ->
                Optional.of("runbook revert " + operator.recover(restore).runId());
            case FORCE_NEW_CLUSTER_BY_HAND, SNAPSHOT_RESTORE_BY_HAND -> Optional.empty();
        };
        cutPower();
        var output = command.map(line -> operator.recover(line + unreachable));
        if (scenario.recovery() == Recovery.FORCE_NEW_CLUSTER_BY_HAND) {
            hosts.call(survivors.getFirst(), "force_new_cluster");
        } else if (scenario.recovery() == Recovery.SNAPSHOT_RESTORE_BY_HAND) {
            hosts.restoreByHand(survivors.getFirst(), backups.fetchLatest());
        }
        ledger.nameSide(survivors.getFirst(), Side.RECOVERED);
        ledger.writeThrough(survivors);
        return output;
    }

    private void cutPower() throws InterruptedException {
        boolean hasLaggingSurvivor =
                scenario.hasWritesBeforeOutage() && scenario.recovery().usesDataOfSurvivor();
        if (hasLaggingSurvivor) {
            hosts.call(survivors, "stop_member");
        }
        if (scenario.hasWritesBeforeOutage()) {
            ledger.writeThrough(absentees);
            // etcd alone cannot read a write from the files of a killed member until the database has been flushed.
            Thread.sleep(Duration.ofSeconds(1));
        }
        hosts.call(absentees, "power_off");
        poweredOff.addAll(absentees);
        // A member that starts without quorum does not respond, which delays each plan. Only the kubelet has to run
        // again.
        if (hasLaggingSurvivor
                && hosts.cluster().isStacked()
                && !scenario.recovery().isByHand()) {
            hosts.call(survivors, "start_member");
        }
        if (scenario.complication() == Complication.SURVIVOR_REVERTED) {
            hosts.call(survivors.getLast(), "save_disk earlier");
        }
    }

    private void repairAndCheck(Optional<CliResult> recovery) throws IOException, InterruptedException {
        ledger.startClients(hosts.nodes());
        if (scenario.backsUpAfterRecovery()) {
            requireSuccess(backUp());
        }
        if (scenario.complication() == Complication.SURVIVOR_REVERTED) {
            revertDisk(survivors.getLast());
        }
        var joining = chosen == Side.OLD ? survivors.getFirst() : absentees.getFirst();
        if (scenario.complication().revertsJoinedHost()) {
            hosts.call(joining, "save_disk earlier");
        }
        respond(recovery);
        var audit = new LedgerAudit(hosts, ledger, chosen);
        check(audit);
        if (scenario.complication().revertsJoinedHost()) {
            revertDisk(joining);
            // Only the member of a recovery on one host has quorum alone.
            if (chosen == Side.OLD) {
                ledger.writeThrough(List.of(joining));
            }
            backUpDuringSplit(chosen);
            // The first rejoin has recorded the choice, so the first advice must be right.
            operator.followDoctorUntil(() -> haveJoined(hosts.nodes()), List.of());
            check(audit);
        }
    }

    private void revertDisk(TestClusterNode node) {
        hosts.call(node, "power_off");
        hosts.call(node, "load_disk earlier");
        hosts.call(node, "power_on");
    }

    private void respond(Optional<CliResult> recovery) throws IOException, InterruptedException {
        switch (scenario.response()) {
            case WAITS -> returnHostsDuringWait(recovery.orElseThrow());
            case RUNS_PRINTED_COMMAND_LATE -> {
                returnHosts(scenario.absentees());
                operator.followRejoinHint(recovery.orElseThrow());
            }
            case ASKS_DOCTOR -> {
                returnHosts(scenario.absentees());
                operator.followDoctorUntil(() -> haveJoined(hosts.nodes()), listKeptHosts());
            }
            case ASKS_DOCTOR_AFTER_EACH_HOST -> {
                for (var absentee : scenario.absentees()) {
                    returnHosts(List.of(absentee));
                    operator.followDoctorUntil(
                            () -> haveJoined(List.of(hosts.nodes().get(absentee.host()))), listKeptHosts());
                }
            }
        }
    }

    /** The operator has to choose only if no record exists, or to overrule the record. */
    private List<String> listKeptHosts() {
        if (chosen == Side.OLD) {
            return listNames(absentees);
        }
        return scenario.recovery().isByHand() ? listNames(survivors) : List.of();
    }

    private void returnHostsDuringWait(CliResult recovery) throws IOException, InterruptedException {
        try (var _ = operator.startRejoinHint(recovery)) {
            for (var absentee : scenario.absentees()) {
                boot(absentee);
            }
            // The rejoin may stop a member in the middle of its backup, so any status is valid.
            backUp();
            backups.prune();
            backups.checkLatestIsOfNoOtherSideThan(Side.RECOVERED);
        }
    }

    private void boot(Absentee absentee) throws InterruptedException {
        var node = hosts.nodes().get(absentee.host());
        if (absentee.loss() != Loss.NOTHING) {
            hosts.call(node, "wipe_data");
        }
        if (absentee.loss() == Loss.DATA_AND_RECORDS) {
            hosts.call(node, "wipe_records");
        }
        if (scenario.returnsPartitioned()) {
            node.partitionFrom(survivors);
        }
        Thread.sleep(absentee.delay());
        poweredOff.remove(node);
        hosts.call(node, "power_on");
    }

    /** Boots hosts, and lets the clients and the backups find them before the operator does. */
    private void returnHosts(List<Absentee> returning) throws IOException, InterruptedException {
        for (var absentee : returning) {
            boot(absentee);
        }
        boolean mayServe = (returning.size() == 2 || scenario.complication() == Complication.SURVIVOR_REVERTED)
                && (scenario.recovery() != Recovery.FORCE_NEW_CLUSTER_BY_HAND || scenario.returnsPartitioned());
        if (mayServe && returning.stream().allMatch(absentee -> absentee.loss() == Loss.NOTHING)) {
            ledger.writeThrough(absentees);
        } else if (mayServe || hosts.cluster().isStacked()) {
            ledger.allowWrite(absentees, Duration.ofSeconds(hosts.cluster().isStacked() ? 20 : 4));
        }
        // Until the operator chooses, either the recovered side is current, or the answer is unknown.
        backUpDuringSplit(Side.RECOVERED);
        if (scenario.returnsPartitioned()) {
            absentees.forEach(TestClusterNode::healPartition);
            // A wiped host may have founded a cluster that never contacts the survivor.
            var removed = returning.stream()
                    .filter(absentee -> absentee.loss() == Loss.NOTHING)
                    .map(absentee -> hosts.nodes().get(absentee.host()))
                    .toList();
            Poller.pollUntil(
                    "the removed members to exit",
                    Duration.ofMinutes(1),
                    () -> removed.stream()
                                    .map(ledger::findSide)
                                    .flatMap(Optional::stream)
                                    .allMatch(Side.RECOVERED::equals)
                            ? ""
                            : "a member still serves");
        }
    }

    private CliResult backUp() throws InterruptedException {
        return backups.create(scenario.usesBackupRunbook(), listNames(poweredOff));
    }

    private void backUpDuringSplit(Side current) throws IOException, InterruptedException {
        var backup = backUp();
        backups.prune();
        if (backup.exitCode() == 0 && scenario.complication() != Complication.SURVIVOR_REVERTED) {
            backups.checkLatestIsOf(current);
        } else {
            // The status 3 means that the answer is unknown, or that the current side could not be saved.
            assertThat(backup.exitCode()).as("the status of the backup").isIn(0, 3);
            backups.checkLatestIsOfNoOtherSideThan(current);
        }
    }

    private boolean haveJoined(List<TestClusterNode> nodes) {
        return describeOutsiders(nodes, chosen).isEmpty();
    }

    /** Names the first host that does not serve a side, or returns an empty string. */
    private String describeOutsiders(List<TestClusterNode> nodes, Side side) {
        for (var node : nodes) {
            if (!ledger.findSide(node).equals(Optional.of(side))) {
                return node.name() + " does not serve the side " + side;
            }
        }
        return "";
    }

    private void check(LedgerAudit audit) throws IOException, InterruptedException {
        audit.checkCluster();
        audit.checkCopies(operator.transcript());
        backups.checkLatestIsOfNoOtherSideThan(chosen);
        hosts.cluster().awaitHealthy();
        operator.awaitHealthyDiagnosis();
        requireSuccess(backUp());
        backups.prune();
        backups.checkLatestIsOf(chosen);
    }

    private static List<String> listNames(List<TestClusterNode> nodes) {
        return nodes.stream().map(TestClusterNode::name).toList();
    }
}
