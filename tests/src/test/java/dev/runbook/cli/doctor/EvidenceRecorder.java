package dev.runbook.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.BackupStoreConnector;
import dev.runbook.cli.options.BackupKeyOptions;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.etcd.backup.catalog.BackupLocation;
import dev.runbook.etcd.cluster.health.EarlySamples;
import dev.runbook.etcd.doctor.diagnosis.Cause;
import dev.runbook.etcd.doctor.diagnosis.RecordedEvidence;
import dev.runbook.etcd.doctor.evidence.LatestBackup;
import dev.runbook.etcd.doctor.rounds.DoctorRounds;
import dev.runbook.etcd.doctor.rounds.DoctorSession;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.TestInfo;
import picocli.CommandLine;

/**
 * Saves the evidence of every fault that a test diagnoses, for {@code RecordedEvidenceTest} in the doctor's module. The
 * command does not print its evidence, so the recorder examines the cluster again while the fault persists.
 */
final class EvidenceRecorder {
    private static final Path RECORDS = CliRunner.home().resolve("plugins/etcd/doctor/src/test/resources/recorded");

    private final String testName;
    private final TestCluster fleet;
    private final Path directory;
    private int faults;

    private EvidenceRecorder(String testName, TestCluster fleet, Path directory) {
        this.testName = testName;
        this.fleet = fleet;
        this.directory = directory;
    }

    /** Returns a recorder if the tests run with {@code -Devidence.record=true}. The cluster must be intact. */
    static Optional<EvidenceRecorder> createIfRequested(TestInfo test, ControlPlane cluster, Path directory) {
        if (!Boolean.getBoolean("evidence.record")) {
            return Optional.empty();
        }
        var recorder = new EvidenceRecorder(test.getTestMethod().orElseThrow().getName(), cluster.fleet(), directory);
        var baseline = RECORDS.resolve(RecordedEvidence.BASELINE);
        if (!Files.exists(baseline)) {
            cluster.awaitHealthy();
            recorder.write(baseline, cluster.connectionArguments(LoginAccount.OPS), List.of());
        }
        return Optional.of(recorder);
    }

    /** Records the state in which the command, with the given options, has just reported the given causes. */
    void recordFault(List<String> options, List<String> causes) {
        faults++;
        write(RECORDS.resolve(testName + (faults == 1 ? "" : "-" + faults) + ".yaml"), options, causes);
    }

    private void write(Path file, List<String> options, List<String> causes) {
        try {
            examine(options).write(file, this::normalize);
            assertThat(RecordedEvidence.read(file).diagnose().causes())
                    .map(Cause::formatTitle)
                    .as("the causes in %s", file)
                    .isEqualTo(causes.stream().map(this::normalize).toList());
        } catch (IOException | UsageException | InterruptedException e) {
            throw new AssertionError("cannot record " + file, e);
        }
    }

    private RecordedEvidence examine(List<String> options) throws IOException, UsageException, InterruptedException {
        var variables = Map.of("RUNBOOK_STATE", directory.resolve("state").toString());
        var environment = CommandEnvironment.of(variables, directory, System.out, System.err, Clock.systemUTC());
        var command = CommandLine.populateCommand(new DoctorCommand(environment), options.toArray(String[]::new));
        var terminal = Terminal.of(environment, command.output);
        List<LatestBackup> backups = List.of();
        if (command.backups != null) {
            backups = LatestBackup.find(
                    BackupLocation.parse(command.backups),
                    new BackupStoreConnector(command.keys, command.connections),
                    command.keys.toArguments(),
                    terminal::printNote);
        }
        var journals = new BackupStoreConnector(new BackupKeyOptions(), command.connections);
        try (var session = DoctorSessionFactory.open(
                        terminal,
                        command.inventory.requireInventories(),
                        command.connections,
                        /* showsProgress= */ false,
                        journals::readJournalLineages)
                .orElseThrow()) {
            var settings =
                    new DoctorRounds.Settings(0, DoctorSession.DEFAULT_EXPIRY_WARNING, backups, /* watch= */ false);
            var observations = new DoctorRounds(settings, new EarlySamples(environment.clock()))
                    .run(session, _ -> {})
                    .observations();
            return new RecordedEvidence(observations.latest(), observations.earlier());
        }
    }

    private String normalize(String text) {
        var subnet = fleet.nodes().getFirst().address().replaceFirst("\\d+$", "");
        return text.replace(subnet, "192.0.2.")
                .replace(directory.toString(), "/home/ops")
                .replace(fleet.directory().toString(), "/home/ops/fleet");
    }
}
