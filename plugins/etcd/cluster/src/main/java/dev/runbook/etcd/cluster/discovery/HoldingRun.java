package dev.runbook.etcd.cluster.discovery;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.runtime.execute.LockingRun;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer;
import dev.runbook.engine.runtime.journal.HostPlanFile.StoredPlan;
import dev.runbook.engine.runtime.journal.SupplementaryPlanData.RecordedHost;
import dev.runbook.engine.transport.Node;
import dev.runbook.etcd.cluster.components.UnreleasedHolds;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A run that holds a host, or that the user has named. Its record on that host names the other hosts, even if the run has
 * stopped every member and API server. Root on the host can change the record, just as it can change the member list.
 *
 * @param lock present if the run holds the lock of the host
 */
public record HoldingRun(StoredPlan plan, Optional<LockingRun> lock) {
    /** Limits the connections that a changed record can cause. */
    private static final int MAX_HOSTS = 64;

    private static final int MAX_ADDRESSES = 4;

    /** Returns the named run if the host stores it, or else the run that locks the host or keeps a component stopped. */
    static Optional<HoldingRun> find(Node node, HostFacts facts, Optional<String> named)
            throws NodeUnreachableException {
        if (named.isPresent() && node.listRuns().contains(named.get())) {
            return read(node, named.get());
        }
        var lock = LockingRun.read(node);
        var plan = lock.flatMap(LockingRun::plan);
        if (plan.isPresent()) {
            // An active run that stops nothing, such as a backup, does not hinder a discovery.
            return lock.orElseThrow().journal().connected()
                            && !plan.get().planned().plan().hasOutage()
                    ? Optional.empty()
                    : Optional.of(new HoldingRun(
                            plan.get(),
                            lock.map(run ->
                                    run.withHost(plan.get().findSourceHost().orElse(run.host())))));
        }
        // A run that fails after its commit releases its locks.
        var held = mayHaveHeldComponent(facts)
                ? UnreleasedHolds.findOnHost(node)
                : Collections.<String, List<String>>emptyNavigableMap();
        return held.isEmpty() ? Optional.empty() : read(node, held.lastKey());
    }

    private static Optional<HoldingRun> read(Node node, String run) throws NodeUnreachableException {
        return RunOwnershipTransfer.findReadablePlan(node, run).map(plan -> new HoldingRun(plan, Optional.empty()));
    }

    private static boolean mayHaveHeldComponent(HostFacts facts) {
        boolean mayBeControlPlane =
                facts.member().isEmpty() || facts.units().containsKey(ControlPlaneComponent.KUBELET_UNIT);
        return UnreleasedHolds.mayExistOn(facts, mayBeControlPlane)
                || (facts.member().isPresent() && facts.memberStatus().isEmpty());
    }

    public String id() {
        return plan.began().run();
    }

    /** Returns the name that the examined host has in the run, or empty if the run has not recorded its hosts. */
    public Optional<String> findOwnName() {
        return plan.findSourceHost().filter(listRecordedHosts()::containsKey);
    }

    /** Returns the recorded hosts, without the names and addresses that are unsafe in an inventory or a command. */
    Map<String, RecordedHost> listRecordedHosts() {
        var hosts = new TreeMap<String, RecordedHost>();
        plan.began()
                .call()
                .supplementaryPlanDataOrEmpty()
                .hosts()
                .orElse(Collections.emptySortedMap())
                .forEach((name, host) -> {
                    if (MemberHostMatcher.isUsableName(name) && hosts.size() < MAX_HOSTS) {
                        var addresses = host.addresses().stream()
                                .filter(MemberHostMatcher::isUsableName)
                                .limit(MAX_ADDRESSES)
                                .toList();
                        hosts.put(name, new RecordedHost(addresses, host.groups()));
                    }
                });
        return hosts;
    }
}
