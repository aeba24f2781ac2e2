package dev.runbook.step;

import dev.runbook.facts.ClusterFacts;
import dev.runbook.facts.HostFacts;
import dev.runbook.facts.NewSite;
import dev.runbook.model.NodeState;
import java.time.Duration;
import java.util.List;

/** Input to a step type's plan: this host, the other hosts, the run, and the state predicted after the earlier steps. */
public interface StepContext {
    /** Bytes a second, of a busy disk. */
    int SLOWEST_DISK = 10_000_000;

    /** The host that is planned for. */
    String host();

    /** The hosts that this step runs on, in the order of the inventory. */
    List<String> stepHosts();

    /** This host's facts from the survey. */
    default HostFacts facts() {
        return cluster().of(host());
    }

    ClusterFacts cluster();

    /** Hosts that get a control plane in this plan. */
    NewSite site();

    /** This host's state, predicted after the earlier steps. */
    default NodeState state() {
        return stateOf(host());
    }

    NodeState stateOf(String host);

    /** Returns the members and API servers that are predicted to serve when this step begins. */
    Availability availability();

    RunIdentity run();

    Snapshots snapshots();

    LocalFiles files();

    /** Whether a later step of the runbook has this effect on this host, whatever the facts. */
    boolean later(Effect effect);

    /** Returns whether an earlier step of the plan has set this effect on any host, and no step has cleared it since. */
    boolean earlier(Effect effect);

    /** The step's own {@code timeout}, or the type's default. */
    Duration timeoutOr(Duration usual);

    /** The same for work that reads or writes a database of this size, for which the type's default is too short on a slow disk. */
    default Duration timeoutOr(Duration usual, long databaseBytes) {
        return timeoutOr(usual.plusSeconds(databaseBytes / SLOWEST_DISK));
    }

    /** Bytes of the largest database that a member has, or that this plan restores. */
    default long largestData() {
        return Math.max(cluster().largestDatabase(), snapshots().largest());
    }

    /** The same for what waits until members have read their databases: the present ones, or what this plan restores into them. */
    default Duration membersTimeoutOr(Duration usual) {
        return timeoutOr(usual, largestData());
    }
}
