package dev.runbook.etcd.operations.restore;

import dev.runbook.Sweep;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.simulator.InjectedFaultType;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Test scenarios, each consisting of a cluster layout and its restore with a shipped runbook. */
enum RestoreScenario {
    STACKED,
    STACKED_ON_A_MOUNT_POINT,
    STACKED_WITH_THE_KUBELET_KEPT,
    STACKED_REPOINTED,
    TEXTBOOK,
    EXTERNAL,
    EXTERNAL_REPOINTED,
    EXTERNAL_WITH_WAL_APART,
    /** A test scenario that changes files, stops a systemd unit and runs a command instead of restoring etcd. */
    FILES;

    private static final String FILE_STEPS = """
        - copy: {content: "one\n", dest: /etc/default/fresh}
        - copy: {content: "two\n", dest: /etc/default/fresh}
        - copy: {src: inventory.yml, dest: /etc/kubernetes/manifests/kube-scheduler.yaml, mode: "0600"}
        - patch-manifest: {part: kube-controller-manager, flags: {v: "2"}}
        - patch-manifest: {part: kube-controller-manager, flags: {v: "3"}}
        - command: {argv: [touch, /var/lib/touched], undo: [rm, /var/lib/touched]}
        - service: {name: kubelet, state: stopped}
        - wait-for: {path: /etc/default/fresh}
        - commit:
        """;

    /**
     * Returns the distance between the cases of this scenario that run. A sample of a restore leaves out little, because
     * three members execute the same actions.
     */
    int stride() {
        return this == FILES ? 1 : Sweep.STRIDE;
    }

    /** Returns the index of the first case that runs. In a sample, similar scenarios get different cases. */
    @SuppressWarnings("EnumOrdinal") // any order of the scenarios will do
    int firstCase() {
        return ordinal() % stride();
    }

    /** Returns the faults to inject at an action. In a sample, neighbouring hosts get different faults for the same action. */
    List<InjectedFaultType> selectFaults(Collection<InjectedFaultType> faults, Plan plan, String host, int action) {
        int position = List.copyOf(plan.hosts()).indexOf(host) + action;
        var selected = new ArrayList<InjectedFaultType>();
        for (var fault : faults) {
            if (position++ % stride() == 0) {
                selected.add(fault);
            }
        }
        return selected;
    }

    ClusterFacts facts() {
        return switch (this) {
            case STACKED, STACKED_WITH_THE_KUBELET_KEPT, STACKED_REPOINTED, TEXTBOOK, FILES -> SampleFacts.stacked();
            case STACKED_ON_A_MOUNT_POINT ->
                FactEdits.editAllHosts(SampleFacts.stacked(), FactEdits.editData(FactEdits::asMountPoint));
            case EXTERNAL, EXTERNAL_REPOINTED -> SampleFacts.external();
            case EXTERNAL_WITH_WAL_APART ->
                FactEdits.editAllHosts(
                        SampleFacts.external(), FactEdits.withWalDir(SampleFacts.data("/var/lib/etcd/wal", 104)));
        };
    }

    Plan plan(Path directory) throws IOException {
        var plans = new SamplePlans(directory, facts());
        return SamplePlans.requirePlan(
                switch (this) {
                    case STACKED, STACKED_ON_A_MOUNT_POINT -> plans.planBundled("restore.yml", plans.snapshotInput());
                    case STACKED_WITH_THE_KUBELET_KEPT ->
                        plans.planBundledWithEdit(
                                "restore.yml", "      grace: 1s\n", "      grace: 1s\n      keep_kubelet: true\n");
                    case STACKED_REPOINTED ->
                        plans.planBundledWithEdit(
                                "restore.yml", "    switch-data:\n", "    switch-data: {strategy: repoint}\n");
                    case EXTERNAL_REPOINTED ->
                        plans.planBundledWithEdit(
                                "restore.yml", "    switch-data:\n", "    switch-data: {strategy: repoint}\n");
                    case TEXTBOOK -> new TextbookPlans(directory, facts()).plan(TextbookPlans.readExample());
                    case FILES -> plans.planSteps(FILE_STEPS);
                    case EXTERNAL, EXTERNAL_WITH_WAL_APART -> plans.planBundled("restore.yml", plans.snapshotInput());
                });
    }
}
