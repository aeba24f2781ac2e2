package dev.runbook.cli.doctor;

import dev.runbook.api.model.Problem;
import dev.runbook.cli.inventory.BackupStoreConnector;
import dev.runbook.cli.inventory.CliHostConnector;
import dev.runbook.cli.log.DiagnosticLog;
import dev.runbook.cli.options.BackupKeyOptions;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.RunbookOptions;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.transport.SudoLogException;
import dev.runbook.etcd.doctor.diagnosis.Cause;
import dev.runbook.etcd.doctor.reports.DiagnosisJsonMapper;
import dev.runbook.etcd.doctor.rounds.DoctorSession;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** Prints the diagnosis of {@code runbook doctor} after a run was refused because the cluster is unhealthy. */
public final class RefusedRunDiagnosis {
    /** The codes of the problems that concern the health of the cluster, as opposed to the inputs of the run. */
    private static final Set<String> HEALTH_CODES =
            Set.of(("alarm cannot-restart certificate-expired cluster-lacks-writes etcd-has-quorum"
                            + " host-not-responding kubelet-down learner-exists"
                            + " member-only-stopped member-query-failed member-unavailable member-unreachable"
                            + " member-version members-in-different-clusters no-member-reachable no-quorum"
                            + " nothing-to-salvage other-member-down stray-manifest unreachable unreadable")
                    .split(" "));

    private RefusedRunDiagnosis() {}

    /** Diagnoses the cluster if a problem concerns its health, and prints the diagnosis if it has found a cause. */
    public static void printIfClusterIsUnhealthy(
            Terminal terminal, List<Problem> problems, RunbookOptions options, ConnectionOptions connections) {
        // A diagnosis would read the keys that the refusal has kept out of sudo's log.
        if (connections.simulate()
                || problems.stream().anyMatch(problem -> problem.code().equals(SudoLogException.CODE))
                || problems.stream().noneMatch(problem -> problem.isError() && HEALTH_CODES.contains(problem.code()))) {
            return;
        }
        try {
            diagnose(terminal, problems, options, connections);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (UsageException | IOException | RuntimeException e) {
            // A failed diagnosis must not change the exit status, which reports that the run was refused.
            terminal.printNote("The cluster could not be diagnosed: " + e);
            if (e instanceof RuntimeException) {
                DiagnosticLog.reportUnexpectedError(e);
            }
        }
    }

    private static void diagnose(
            Terminal terminal, List<Problem> problems, RunbookOptions options, ConnectionOptions connections)
            throws UsageException, IOException, InterruptedException {
        var inventories = options.target.inventories();
        if (inventories.isEmpty() || !hasRealEtcdHosts(inventories, connections)) {
            return;
        }
        var journals = new BackupStoreConnector(new BackupKeyOptions(), connections);
        var opened = DoctorSessionFactory.open(
                terminal, inventories, connections, /* showsProgress= */ false, journals::readJournalLineages);
        if (opened.isEmpty()) {
            return;
        }
        try (var session = opened.get()) {
            var observations = session.observeAfter(problems);
            var diagnosis = session.diagnose(observations, DoctorSession.DEFAULT_EXPIRY_WARNING);
            if (observations.latest().facts().members().isEmpty()
                    || diagnosis.causes().stream().noneMatch(Cause::isError)) {
                return;
            }
            if (terminal.isJsonEnabled()) {
                DiagnosisJsonMapper.toJsonLines(diagnosis).forEach(terminal::emitJson);
            } else {
                terminal.printNote("");
                new DiagnosisFormatter(terminal.style()).render(diagnosis).forEach(terminal::printNote);
            }
        }
    }

    private static boolean hasRealEtcdHosts(List<Path> inventories, ConnectionOptions connections)
            throws UsageException {
        var connector = new CliHostConnector(connections);
        var inventory = RunbookLoader.loadInventory(connector.attachCredentials(
                        RunbookTargetOptions.buildInventoryRequest(connections.environment(), inventories)))
                .inventory();
        var hosts = inventory.findHosts(inventory.listHostsByGroup().getOrDefault("etcd", List.of()));
        return !hosts.isEmpty()
                && RunbookLoader.collectConnectionProblems(hosts).stream().noneMatch(Problem::isError)
                && !connector.isSimulated(hosts);
    }
}
