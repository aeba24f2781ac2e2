package dev.runbook.cli.replay;

import dev.runbook.api.model.PathAttributes;
import dev.runbook.cli.FaultsExternalTest;
import dev.runbook.cli.FaultsStackedTest;
import dev.runbook.cli.InjectedFault;
import dev.runbook.engine.runtime.journal.RunEvent.ExitState;
import dev.runbook.engine.runtime.simulator.SimulatedNode;
import dev.runbook.etcd.cluster.simulation.SimulatedMemberData;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * A run recorded on a test cluster, against which simulated hosts are compared.
 *
 * @param runbook the file name of the shipped runbook
 * @param fault the fault injected on the real hosts
 * @param injection the equivalent fault on simulated hosts
 */
public record RecordedRun(
        String name,
        boolean stacked,
        String runbook,
        Optional<InjectedFault> fault,
        Injection injection,
        ExitState ending) {
    private static final PathAttributes FILE = new PathAttributes("0644", 0, 0);
    private static final PathAttributes DIRECTORY = new PathAttributes("0755", 0, 0);

    /** A fault injected into simulated hosts. */
    public sealed interface Injection {
        record None() implements Injection {}

        /** Makes the action that failed on the real host fail in the same way on the simulated host. */
        record InAction(dev.runbook.engine.runtime.simulator.InjectedFaultType fault) implements Injection {}

        /**
         * Applies to a simulated host the change that the fault injection step made on the real host. The callback
         * receives the run ID.
         */
        record OnNode(BiConsumer<SimulatedNode, String> change) implements Injection {}
    }

    public static List<RecordedRun> externalRuns() {
        return List.of(
                successfulRun("external-backup", false, "backup.yml"),
                failedRun(
                        "external-tool-fails",
                        "etcdutl fails halfway",
                        new Injection.InAction(dev.runbook.engine.runtime.simulator.InjectedFaultType.FAILED_HALFWAY)),
                failedRun(
                        "external-configuration-edited",
                        "an operator edits the configuration",
                        new Injection.OnNode((node, run) -> node.fileSystem()
                                .createEntry(
                                        "/etc/default/etcd",
                                        node.fileSystem()
                                                        .findContent("/etc/default/etcd")
                                                        .orElseThrow() + "# mine\n",
                                        FILE))),
                failedRun(
                        "external-etcd-does-not-start",
                        "a restored database is corrupt",
                        new Injection.OnNode((node, run) -> SimulatedMemberData.corruptDatabase(
                                node.fileSystem(), "/var/lib/etcd/default/member"))),
                new RecordedRun(
                        "external-disk-full",
                        false,
                        "restore.yml",
                        Optional.of(FaultsExternalTest.diskFull()),
                        new Injection.InAction(dev.runbook.engine.runtime.simulator.InjectedFaultType.DISK_FULL),
                        ExitState.ROLLED_BACK),
                successfulRun("external-restore", false, "restore.yml"));
    }

    public static List<RecordedRun> stackedRuns() {
        return List.of(
                new RecordedRun(
                        "stacked-switch-target-taken",
                        true,
                        "restore.yml",
                        fault(FaultsStackedTest.faults(), "the path for the old data is taken"),
                        new Injection.OnNode((node, run) -> node.fileSystem()
                                .createEntry("/var/lib/etcd.runbook-" + run + "/old/member", "folder", DIRECTORY)),
                        ExitState.ROLLED_BACK),
                new RecordedRun(
                        "stacked-program-fails",
                        true,
                        "restore.yml",
                        Optional.of(InjectedFault.inStep(
                                "a command fails while everything is stopped",
                                "cp3",
                                "Switch every member to the restored data",
                                "echo out of luck >&2; exit 3",
                                InjectedFault.INJECTION)),
                        new Injection.InAction(dev.runbook.engine.runtime.simulator.InjectedFaultType.FAILED_BEFORE),
                        ExitState.ROLLED_BACK),
                successfulRun("stacked-restore", true, "restore.yml"));
    }

    public static Stream<RecordedRun> all() {
        return Stream.concat(externalRuns().stream(), stackedRuns().stream());
    }

    private static RecordedRun successfulRun(String name, boolean stacked, String runbook) {
        return new RecordedRun(name, stacked, runbook, Optional.empty(), new Injection.None(), ExitState.SUCCEEDED);
    }

    private static RecordedRun failedRun(String name, String fault, Injection injection) {
        return new RecordedRun(
                name,
                false,
                "restore.yml",
                fault(FaultsExternalTest.everyFault(), fault),
                injection,
                ExitState.ROLLED_BACK);
    }

    private static Optional<InjectedFault> fault(Stream<InjectedFault> faults, String title) {
        return Optional.of(faults.filter(fault -> fault.title().equals(title))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no fault has the title \"" + title + "\"")));
    }

    @Override
    public String toString() {
        return name;
    }
}
