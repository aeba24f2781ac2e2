package dev.runbook.api.step;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A role that a step has in a run. The planner, the executor, the lint rules and the reports recognize a step by its
 * roles, never by the name of its type. A plugin may define further roles as constants.
 *
 * @param name the name that plans and journals store, in upper case
 */
public record StepExecutionRole(String name) {
    /** The step is read-only. If planning it fails, later steps are still planned so that all problems are reported. */
    public static final StepExecutionRole READ_ONLY = new StepExecutionRole("READ_ONLY");

    /** A failure of the step is reported but does not stop the run. Set by {@code on_failure: continue}. */
    public static final StepExecutionRole CONTINUES_AFTER_FAILURE = new StepExecutionRole("CONTINUES_AFTER_FAILURE");

    /** The step is essential to the runbook, so it must run on at least one host. */
    public static final StepExecutionRole MUST_RUN = new StepExecutionRole("MUST_RUN");

    /**
     * The step always runs on one host at a time. A plugin may choose the order of the hosts.
     */
    public static final StepExecutionRole ROLLING = new StepExecutionRole("ROLLING");

    /**
     * The step does not affect running services. In a sequence of steps with this role, each host proceeds without
     * waiting for the other hosts. For example, one host can save a backup while the other hosts receive files.
     */
    public static final StepExecutionRole PREPARATION_ONLY = new StepExecutionRole("PREPARATION_ONLY");

    /** The step is allowed to cause downtime for the clients of a service. */
    public static final StepExecutionRole DECLARES_OUTAGE = new StepExecutionRole("DECLARES_OUTAGE");

    /** The step makes a service unavailable to its clients. Downtime is measured from this step. */
    public static final StepExecutionRole BEGINS_OUTAGE = new StepExecutionRole("BEGINS_OUTAGE");

    /** The step makes a service available to its clients again. The journal format fixes the stored name. */
    public static final StepExecutionRole ENDS_OUTAGE = new StepExecutionRole("STARTS_API_SERVERS");

    /** The step stops members of a quorum-based cluster, which stay stopped until a later step starts them. */
    public static final StepExecutionRole STOPS_MEMBERS = new StepExecutionRole("STOPS_MEMBERS");

    /**
     * The step starts stopped members of a quorum-based cluster. A rollback must stop a majority of these members before it undoes earlier
     * steps, so that the old and the new cluster never both have quorum.
     */
    public static final StepExecutionRole STARTS_MEMBERS = new StepExecutionRole("STARTS_MEMBERS");

    /** The step verifies the state of the running services. */
    public static final StepExecutionRole VERIFIES_CLUSTER = new StepExecutionRole("VERIFIES_CLUSTER");

    /** The step is a checkpoint: a rollback does not undo the steps that precede it. */
    public static final StepExecutionRole CHECKPOINT = new StepExecutionRole("CHECKPOINT");

    /**
     * The step is part of a {@code serial} block, which runs on one batch of hosts at a time. The planner assigns this
     * role.
     */
    public static final StepExecutionRole SERIAL = new StepExecutionRole("SERIAL");

    /**
     * The step is the first step that a batch of hosts runs in a {@code serial} block. The planner assigns this role.
     */
    public static final StepExecutionRole BEGINS_BATCH = new StepExecutionRole("BEGINS_BATCH");

    /** The step is delegated to another host or to the runbook controller. The planner assigns this role. */
    public static final StepExecutionRole DELEGATED = new StepExecutionRole("DELEGATED");

    private static final List<StepExecutionRole> STORED_FIRST = List.of(
            READ_ONLY,
            CONTINUES_AFTER_FAILURE,
            MUST_RUN,
            ROLLING,
            PREPARATION_ONLY,
            DECLARES_OUTAGE,
            BEGINS_OUTAGE,
            STOPS_MEMBERS,
            STARTS_MEMBERS,
            VERIFIES_CLUSTER);
    private static final List<StepExecutionRole> STORED_LAST = List.of(CHECKPOINT, SERIAL, BEGINS_BATCH, DELEGATED);

    /** Returns an unmodifiable copy of the roles in a fixed order, so that equal plans serialize identically. */
    public static Set<StepExecutionRole> copyOf(Collection<StepExecutionRole> roles) {
        if (roles.size() <= 1) {
            return Set.copyOf(roles);
        }
        var ordered = new LinkedHashSet<>(STORED_FIRST);
        roles.stream().sorted(Comparator.comparing(StepExecutionRole::name)).forEach(ordered::add);
        STORED_LAST.forEach(ordered::addLast);
        ordered.retainAll(roles);
        return Collections.unmodifiableSet(ordered);
    }

    @Override
    public String toString() {
        return name;
    }
}
