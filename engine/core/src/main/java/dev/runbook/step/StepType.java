package dev.runbook.step;

import dev.runbook.facts.HostFacts;
import dev.runbook.model.Probe;
import dev.runbook.model.Problem;
import java.util.List;
import java.util.Optional;

/**
 * One type of step, such as {@code stop-apiserver}. It is pure: the same parameters and facts give the same plan.
 *
 * @param <P> its parameters: a record whose components are the fields in YAML, {@code skipHashCheck} being written
 *     {@code skip_hash_check}. A component is required unless it is an {@code Optional}, a {@code List}, a {@code Map}
 *     or carries {@link Default}. Types: String, boolean, int, long, Duration, Path (a file on this machine), Secret,
 *     enums (written in kebab case), records of such, and Optional, List and Map&lt;String, ...&gt; of these. Values are
 *     checked in the compact constructor: an IllegalArgumentException's message becomes a problem at the record, that of an
 *     {@link dev.runbook.model.InvalidText} at the wrong part of the text.
 */
public interface StepType<P extends Record> {
    /** As written in YAML, in kebab case. */
    String name();

    /** One sentence on what it does, for the reference and for did-you-mean. */
    String summary();

    Class<P> parameters();

    /**
     * Returns the facts that the plan of this step depends on. A step that can interrupt an etcd member or an API
     * server needs {@link NeededFacts#CONTROL_PLANE}, because the planner cannot protect a service that it does not know.
     *
     * @param parameters as far as the runbook alone determines them
     */
    default NeededFacts facts(WrittenParameter parameters) {
        return NeededFacts.CONTROL_PLANE;
    }

    /** Values that later steps may refer to as {@code steps.<id>.<name>}; all are known when the plan is made. */
    default List<Output> outputs() {
        return List.of();
    }

    /** Whether it only reads: after its refusal the later steps are planned too, so that their problems are reported at once. */
    default boolean isReadOnly() {
        return false;
    }

    /** Whether a run in which the step ran on no host lacks what it is for: a snapshot, restored data, a proof. */
    default boolean mustRun() {
        return false;
    }

    /**
     * Returns whether the step always runs on one host at a time, the etcd leader last. The planner does the same for any
     * step whose actions restart a serving member or API server.
     */
    default boolean inTurn() {
        return false;
    }

    /** Returns whether the step declares an outage, so that it may stop a quorum of members or every API server. */
    default boolean declaresOutage() {
        return false;
    }

    /**
     * Whether it touches nothing that runs, so that neighbouring steps of this kind need not wait for each other's hosts: one host saves
     * a snapshot while the others get their new data.
     */
    default boolean preparesOnly() {
        return false;
    }

    /**
     * Whether the step does its work as well when some of its hosts cannot be reached: then, in a runbook that changes nothing,
     * it runs on the others, and the operator is warned.
     *
     * @param parameters as far as the runbook alone determines them
     */
    default boolean toleratesAbsentHosts(WrittenParameter parameters) {
        return false;
    }

    /**
     * Effects that the step needs, sets and clears, for the rules on a runbook's order. A type that stops, switches or
     * verifies a part of the control plane declares it here.
     *
     * @param parameters as far as the runbook alone determines them
     */
    default Effects effects(WrittenParameter parameters) {
        return Effects.of(isReadOnly() ? Effects.Nature.OBSERVES : Effects.Nature.CHANGES);
    }

    /** What is wrong with the files of this machine that the step needs; asked before any host is. */
    default List<Problem> fileProblems(P parameters, Snapshots snapshots, LocalFiles files) {
        return List.of();
    }

    /** Copies of members' data that the plan needs facts of, as {@code host:/folder}. */
    default List<String> memberData(P parameters) {
        return List.of();
    }

    /** A folder of this host that the plan needs facts of; with {@code *} at its end, the last of such names. */
    default Optional<String> folder(P parameters, HostFacts host) {
        return Optional.empty();
    }

    /** Returns read-only probes that are run on the host before planning; their results are in {@code VersionFacts}. */
    default List<Probe> probes(P parameters, HostFacts host) {
        return List.of();
    }

    /** Returns whether the plan needs the version of every kubelet. */
    default boolean needsKubeletVersions(P parameters) {
        return false;
    }

    /** Certificates that the plan needs renewed. */
    default Optional<Renewal> renewal(P parameters) {
        return Optional.empty();
    }

    /** What the survey has to know where the step gives its host a control plane; later steps are planned as if it had been there. */
    default Optional<WantedHost> wantedHost(P parameters) {
        return Optional.empty();
    }

    /** Plans the step on one host. Called once per host, in the order of the inventory. */
    StepPlan plan(P parameters, StepContext context);
}
