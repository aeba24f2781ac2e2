package dev.runbook.etcd.doctor.evidence;

import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.etcd.cluster.configcheck.HostConfiguration;
import dev.runbook.etcd.cluster.wal.WalReach;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a diagnosis needs to know about a host in addition to its facts.
 *
 * @param configuration the settings of the host's components, and the references in them that do not resolve
 * @param clockOffset how far the host's clock is certainly ahead of the controller's, allowing for network latency
 * @param fileSystems the file system of the data directory, followed by that of /var/lib if it is a different one
 * @param runtimeFailure the error of the container runtime, if the host has static pods and the runtime fails
 * @param logs the logs of the components that are not healthy, by component name
 * @param apiServerFailure the reason why the host's API server is not ready
 * @param peerProbes the result of connecting from this host to each peer URL, including the host's own URL
 * @param movedManifests the path of each missing manifest that was found in another directory, by component name
 * @param wal how far back the write-ahead log of the host's member reaches
 * @param caKeys the path of the private key of each CA whose key is on the host, by the path of the CA's certificate.
 *     The keys are searched for only if the configuration has a fault, or a certificate has expired.
 * @param unfinishedRuns the runs that are searched for only if a Kubernetes component is missing or not ready
 */
public record HostEvidence(
        HostConfiguration configuration,
        Duration clockOffset,
        List<HostQueryResult.FileSystemInfo> fileSystems,
        Optional<RuntimeFailure> runtimeFailure,
        Map<String, ComponentLog> logs,
        Optional<String> apiServerFailure,
        Map<String, ProbeResult> peerProbes,
        List<StrayManifest> strayManifests,
        Map<String, String> movedManifests,
        Optional<HeldLock> lock,
        Optional<WalReach> wal,
        Map<String, String> caKeys,
        List<UnfinishedRun> unfinishedRuns) {
    public HostEvidence {
        fileSystems = List.copyOf(fileSystems);
        logs = Map.copyOf(logs);
        peerProbes = Map.copyOf(peerProbes);
        strayManifests = List.copyOf(strayManifests);
        movedManifests = Map.copyOf(movedManifests);
        caKeys = Map.copyOf(caKeys);
        unfinishedRuns = List.copyOf(unfinishedRuns);
    }

    /** The error of a container runtime that does not respond, and the runtime's systemd unit if one was found. */
    public record RuntimeFailure(String error, Optional<SystemdUnitFacts> unit, ComponentLog log) {}

    /**
     * A second file in the manifest directory that defines the pod of a component.
     *
     * @param identical whether the file has the same content as the component's manifest
     */
    public record StrayManifest(String component, String path, String manifestPath, boolean identical) {}

    /**
     * The lock that a run holds on the host.
     *
     * @param connected whether the run's controller appears to be connected
     * @param runbook the name of the runbook, or empty if the run has not stored its plan on the host
     * @param hasLocalJournal whether this controller has the run's journal
     */
    public record HeldLock(
            NodeLockRequest holder,
            boolean connected,
            boolean committed,
            Optional<String> runbook,
            boolean hasLocalJournal) {}

    /**
     * A run that holds components on the host, or that this controller knows to have failed after its commit step.
     *
     * @param hasLocalJournal whether this controller has the run's journal
     */
    public record UnfinishedRun(String id, boolean committed, List<String> heldComponents, boolean hasLocalJournal) {
        public UnfinishedRun {
            heldComponents = List.copyOf(heldComponents);
        }
    }

    /** The results of the probes that wait for timeouts during an outage. */
    record Probes(Map<String, ProbeResult> peers, Optional<String> apiServerFailure) {}

    HostEvidence withProbes(Probes results) {
        return new HostEvidence(
                configuration,
                clockOffset,
                fileSystems,
                runtimeFailure,
                logs,
                apiServerFailure.or(results::apiServerFailure),
                results.peers(),
                strayManifests,
                movedManifests,
                lock,
                wal,
                caKeys,
                unfinishedRuns);
    }

    public ComponentLog logOf(String component) {
        return logs.getOrDefault(component, ComponentLog.EMPTY);
    }
}
