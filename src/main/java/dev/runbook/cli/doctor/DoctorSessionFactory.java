package dev.runbook.cli.doctor;

import dev.runbook.api.model.SuggestedCommand.Invocation;
import dev.runbook.cli.inventory.CliHostConnector;
import dev.runbook.cli.inventory.ClusterSession;
import dev.runbook.cli.inventory.SudoPasswordProvider;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.hosts.LockOwnerName;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.language.inventory.source.SudoPasswordAvailability;
import dev.runbook.engine.runtime.execute.RunDecision;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.etcd.cluster.lineage.Lineage;
import dev.runbook.etcd.doctor.diagnosis.ShellCommandBuilder;
import dev.runbook.etcd.doctor.evidence.EvidenceCollector;
import dev.runbook.etcd.doctor.evidence.ExaminationSchedule;
import dev.runbook.etcd.doctor.evidence.LocalRunRecords;
import dev.runbook.etcd.doctor.rounds.DoctorSession;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Opens a {@link DoctorSession} for the options of a command. */
final class DoctorSessionFactory {
    private DoctorSessionFactory() {}

    /**
     * Opens a session without connecting yet. If the inventory is invalid, prints the problems and returns empty.
     *
     * @param otherRecords reads the cluster records that are not on the hosts
     */
    static Optional<DoctorSession> open(
            Terminal terminal,
            List<Path> inventories,
            ConnectionOptions connections,
            boolean showsProgress,
            Supplier<List<Lineage>> otherRecords)
            throws UsageException, IOException {
        var selected =
                ClusterSession.selectHosts(terminal, inventories, connections, List.of("etcd", "kube_control_plane"));
        if (selected.isEmpty()) {
            return Optional.empty();
        }

        var hosts = new LinkedHashMap<String, HostConnectionConfig>();
        var addresses = new LinkedHashMap<String, String>();
        var sshOptions = new HashMap<String, List<String>>();
        for (var host : selected.get().hosts()) {
            hosts.put(host.name(), host.connection());
            addresses.put(host.name(), host.name());
            if (host.connection() instanceof HostConnectionConfig.SshConnection ssh) {
                addresses.put(host.name(), ssh.address());
                sshOptions.put(host.name(), connections.toSshArguments(ssh));
            }
        }
        var store = new StateDirectory(terminal.environment()).openRunStore();
        var localRuns = new LocalRunRecords(
                Set.copyOf(store.listRuns()),
                LockOwnerName::hasExited,
                run -> RunDecision.mustGoForward(JournalFile.replayEvents(store.readEventsBeforeCorruption(run))));

        var connector = new CliHostConnector(connections.withoutReconnecting());
        var nodes = connector.open(selected.get().hosts());
        var clock = nodes.findVirtualClock().orElse(terminal.environment().clock());
        var collector = new EvidenceCollector(
                nodes,
                addresses,
                selected.get().groups(),
                localRuns,
                nodes.isSimulated() ? List::of : otherRecords,
                clock,
                new ExaminationSchedule(System::nanoTime),
                new ConcurrentHashMap<>());
        Supplier<ShellCommandBuilder> commands = () -> new ShellCommandBuilder(
                Invocation.current(),
                sshOptions,
                SudoPasswordProvider.determineSudoPasswordStatus(connections) == SudoPasswordAvailability.GIVEN,
                hosts,
                List.of());
        var table = new HostTable(terminal, nodes, clock, showsProgress);
        return Optional.of(new DoctorSession(hosts, collector, connector, commands, table));
    }
}
