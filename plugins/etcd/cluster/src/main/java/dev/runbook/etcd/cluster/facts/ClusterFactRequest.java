package dev.runbook.etcd.cluster.facts;

import dev.runbook.api.action.Probe;
import dev.runbook.api.step.FactRequest;
import dev.runbook.etcd.cluster.model.MemberDataLocation;

/** A request for facts about the control plane that are gathered only if a step needs them. */
public sealed interface ClusterFactRequest extends FactRequest.PluginRequest {
    /** Requests facts about a copy of an etcd data directory. The copy may be on any host of the run. */
    record MemberDataRequest(String host, MemberDataLocation location) implements ClusterFactRequest {}

    /** Requests the result of a read-only probe on the step's host. The result is stored in {@code VersionFacts}. */
    record ProbeRequest(Probe probe) implements ClusterFactRequest {}

    /** Requests the data of each member without a leader, and its comparison with the running cluster. */
    record StoppedMembersRequest() implements ClusterFactRequest {}

    /** Makes the side of a host the current cluster, because the operator has chosen that side. */
    record SurvivorRequest(String host) implements ClusterFactRequest {}

    /** Requests the members that run on none of the reachable hosts, and an error for each of them that responds. */
    record ExcludedMembersRequest() implements ClusterFactRequest {}

    /**
     * Like {@link ExcludedMembersRequest}, but the members that the inventory omits must be down too. A step makes this
     * request if it creates a cluster without those members. Other runs leave such members in the cluster.
     */
    record OmittedMembersRequest() implements ClusterFactRequest {}
}
