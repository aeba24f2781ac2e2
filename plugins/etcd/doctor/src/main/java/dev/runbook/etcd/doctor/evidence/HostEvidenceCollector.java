package dev.runbook.etcd.doctor.evidence;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.API_SERVER;
import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.ETCD;
import static dev.runbook.etcd.doctor.evidence.ComponentState.KUBELET;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.components.ApiServerAddress;
import dev.runbook.etcd.cluster.components.UnreleasedHolds;
import dev.runbook.etcd.cluster.configcheck.ComponentSetting;
import dev.runbook.etcd.cluster.configcheck.HostConfiguration;
import dev.runbook.etcd.cluster.containers.ContainerLogQuery;
import dev.runbook.etcd.cluster.containers.RunningContainersQuery;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.ContainerRuntime;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.cluster.wal.RemoteWal;
import dev.runbook.etcd.core.config.StaticPod;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Gathers the evidence from one host whose facts are known. Logs are read only for components that are not healthy. */
record HostEvidenceCollector(NodeSet nodes, HostFacts host, Clock clock) {
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration ERROR_REPEAT_PERIOD = Duration.ofMinutes(1);

    private static final int EXIT_WAIT_SECONDS = 5;
    private static final int MAX_FILE_BYTES = 256 * 1024;

    /** The directory in which the kubelet, the container runtime and runbook keep their state. */
    private static final String STATE_DIRECTORY = "/var/lib";

    /** The default directory of manifests, and those to which operators usually move a manifest to stop its pod. */
    private static final List<String> PARKING_DIRECTORIES =
            List.of(KubeadmFiles.MANIFESTS, "/etc/kubernetes", "/root", "/tmp", "/var/tmp");

    /** Matches the responses of an API server that is running but does not let anonymous clients read /readyz. */
    private static final Pattern ANONYMOUS_REQUEST_REJECTED = Pattern.compile("HTTP/1\\.[01] 40[13]");

    /**
     * Gathers everything except the probes of the peers. Without a leader, /readyz takes seconds to fail, so the caller
     * must add the result of {@link #probeApiServer}.
     */
    HostEvidence collect(LocalRunRecords localRuns, ServiceEvidence services, ClusterFacts cluster)
            throws NodeUnreachableException {
        var fileSystems = readFileSystems();
        boolean lacksLeader = ServiceCollector.lacksLeader(cluster);
        var apiServerFailure = lacksLeader ? Optional.<String>empty() : probeApiServer();
        boolean apiServerMayFail = lacksLeader ? ApiServerAddress.of(host).isPresent() : apiServerFailure.isPresent();
        var configuration = host.identity().uid() == 0
                ? HostConfiguration.collect(host, queries -> node().query(queries, QUERY_TIMEOUT))
                : HostConfiguration.UNKNOWN;
        return new HostEvidence(
                configuration,
                measureClockOffset(),
                fileSystems,
                checkRuntime(),
                readLogs(apiServerMayFail, services, configuration),
                apiServerFailure,
                Map.of(),
                findStrayManifests(),
                findMovedManifests(),
                host.identity().uid() == 0 ? readLock(localRuns) : Optional.empty(),
                host.member().isPresent() && !nodes.isSimulated()
                        ? new RemoteWal(node(), host.member().get().walPath()).readReach()
                        : Optional.empty(),
                findCaKeys(configuration),
                host.identity().uid() == 0 && (apiServerMayFail || UnreleasedHolds.mayExistOn(host, cluster))
                        ? findUnfinishedRuns(localRuns)
                        : List.of());
    }

    /** A committed run has released its locks, so only its plan and its journal show that it is unfinished. */
    private List<HostEvidence.UnfinishedRun> findUnfinishedRuns(LocalRunRecords localRuns)
            throws NodeUnreachableException {
        var held = UnreleasedHolds.findOnHost(node());
        var found = new ArrayList<HostEvidence.UnfinishedRun>();
        boolean hasLaterCommit = false;
        for (var run : node().listRuns().reversed()) {
            boolean isLocal = localRuns.journals().contains(run);
            boolean isCommitted = RunOwnershipTransfer.hasCommitRecord(node().readJournal(run));
            // A run that holds nothing is no longer of interest once a later run has changed the cluster.
            if (held.containsKey(run)
                    || (!hasLaterCommit && isLocal && localRuns.isUnfinished().test(run))) {
                found.add(new HostEvidence.UnfinishedRun(run, isCommitted, held.getOrDefault(run, List.of()), isLocal));
            }
            hasLaterCommit |= isCommitted;
        }
        return found;
    }

    /** Looks for ca.key next to ca.crt (kubeadm), and for ca-key.pem next to ca.pem (cfssl). No key is read. */
    private Map<String, String> findCaKeys(HostConfiguration configuration) throws NodeUnreachableException {
        var keys = new HashMap<String, String>();
        // A CA key is needed only to reissue a certificate, so a host without faults is not searched.
        boolean hasExpiredCertificate = host.certificates().stream()
                .anyMatch(certificate -> certificate.notAfter().isBefore(clock.instant()));
        if (configuration.faults().isEmpty() && !hasExpiredCertificate) {
            return keys;
        }
        var authorities = configuration.settings().values().stream()
                .flatMap(List::stream)
                .filter(setting -> setting.kind() == ComponentSetting.Kind.CONTENT
                        && setting.parent().endsWith("ca-file"))
                .map(ComponentSetting::file)
                .distinct()
                .toList();
        for (var authority : authorities) {
            var key = authority.replaceFirst("\\.[^./]*$", "") + (authority.endsWith(".pem") ? "-key.pem" : ".key");
            if (queryHost(new HostQuery.FileStatQuery(key), HostQueryResult.PathInfo.class)
                    .isPresent()) {
                keys.put(authority, key);
            }
        }
        return keys;
    }

    private Node node() {
        return nodes.node(host.host());
    }

    private <R extends HostQueryResult> Optional<R> queryHost(HostQuery query, Class<R> type)
            throws NodeUnreachableException {
        return node().query(List.of(query), QUERY_TIMEOUT).stream()
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst();
    }

    private String queryHostForText(HostQuery query) throws NodeUnreachableException {
        return queryHost(query, HostQueryResult.TextResult.class)
                .map(HostQueryResult.TextResult::text)
                .orElse("");
    }

    /** Measures the clock offset again, because the SSH login made the first measurement less accurate. */
    private Duration measureClockOffset() throws NodeUnreachableException {
        var before = clock.instant();
        return queryHost(new HostQuery.HostIdentityQuery(), HostQueryResult.NodeIdentity.class)
                .map(identity -> identity.computeClockSkew(before, clock.instant()))
                .orElse(Duration.ZERO);
    }

    private List<HostQueryResult.FileSystemInfo> readFileSystems() throws NodeUnreachableException {
        var paths = new ArrayList<String>();
        host.member().ifPresent(member -> {
            paths.add(member.data().path());
            member.walDir().ifPresent(wal -> paths.add(wal.path()));
        });
        paths.add(STATE_DIRECTORY);
        var byMountPoint = new LinkedHashMap<String, HostQueryResult.FileSystemInfo>();
        for (var path : paths) {
            queryHost(new HostQuery.FileSystemQuery(path), HostQueryResult.FileSystemInfo.class)
                    .ifPresent(found -> byMountPoint.putIfAbsent(found.mountPoint(), found));
        }
        return List.copyOf(byMountPoint.values());
    }

    private Optional<HostEvidence.RuntimeFailure> checkRuntime() throws NodeUnreachableException {
        if (!ComponentState.hasStaticPods(host) || !host.containers().isEmpty()) {
            return Optional.empty();
        }
        for (var problem : host.problems()) {
            if (problem.code().equals(ContainerRuntime.NO_CRICTL)) {
                return Optional.of(
                        new HostEvidence.RuntimeFailure(problem.summary(), Optional.empty(), ComponentLog.EMPTY));
            }
        }
        var failure = queryHost(new RunningContainersQuery(), HostQueryResult.QueryFailure.class);
        if (failure.isEmpty()) {
            return Optional.empty();
        }
        for (var unit : ContainerRuntime.of(host).client().listUnits().reversed()) {
            var query = new HostQuery.SystemdUnitPropertiesQuery(unit, List.of("LoadState", "ActiveState", "SubState"));
            var facts = queryHost(query, HostQueryResult.PropertyMap.class)
                    .filter(properties ->
                            !"not-found".equals(properties.values().get("LoadState")))
                    .map(properties -> new SystemdUnitFacts(unit, properties.values(), false));
            if (facts.isPresent()) {
                var log = ComponentLog.parse(queryHostForText(new HostQuery.UnitLogQuery(unit)));
                return Optional.of(new HostEvidence.RuntimeFailure(failure.get().reason(), facts, log));
            }
        }
        return Optional.of(
                new HostEvidence.RuntimeFailure(failure.get().reason(), Optional.empty(), ComponentLog.EMPTY));
    }

    private Map<String, ComponentLog> readLogs(
            boolean apiServerFails, ServiceEvidence services, HostConfiguration configuration)
            throws NodeUnreachableException {
        var logs = new HashMap<String, ComponentLog>();
        for (var component : Stream.concat(ControlPlaneComponent.ALL.stream(), Stream.of(KUBELET))
                .toList()) {
            var state = ComponentState.of(host, component);
            boolean healthy = services.findSymptom(host.host(), component).isEmpty()
                    && switch (component) {
                        case ETCD -> host.findMemberStatusIfLeaderKnown().isPresent();
                        case API_SERVER -> !apiServerFails;
                        // The log of the kubelet may explain the failure of any pod.
                        case KUBELET -> state.hasProcess() && logs.isEmpty();
                        default -> state.hasProcess();
                    };
            boolean exists = component.equals(KUBELET)
                    ? ComponentState.hasStaticPods(host)
                    : state != ComponentState.NOT_CONFIGURED;
            if (exists && !healthy) {
                logs.put(component, readLog(component, findStartOfRelevantLog(component, configuration)));
            }
        }
        return logs;
    }

    /** A running process repeats an error that persists. A log from before a change describes an earlier manifest. */
    private Instant findStartOfRelevantLog(String component, HostConfiguration configuration) {
        var now = host.identity().clock();
        return ComponentState.of(host, component).hasProcess()
                ? now.minus(ERROR_REPEAT_PERIOD)
                : host.manifest(component)
                        .map(manifest -> configuration.modified().get(manifest.path()))
                        .filter(now::isAfter)
                        .orElse(Instant.MIN);
    }

    ComponentLog readLog(String component, Instant since) throws NodeUnreachableException {
        var query = ComponentState.findUnit(host, component)
                .<HostQuery>map(unit -> new HostQuery.UnitLogQuery(unit.unit()))
                .orElseGet(() -> new ContainerLogQuery(component));
        var log = ComponentLog.parse(queryHostForText(query), since);
        // systemd may have restarted the unit since its state was read. The new log has the reason once it fails again.
        boolean awaitedRestart = ComponentState.findUnit(host, component)
                .filter(unit -> unit.properties().getOrDefault("SubState", "").startsWith("auto-restart"))
                .isPresent();
        for (int waited = 0; awaitedRestart && log.isUnfinished() && waited < EXIT_WAIT_SECONDS; waited++) {
            try {
                Thread.sleep(Duration.ofSeconds(1));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                break;
            }
            log = ComponentLog.parse(queryHostForText(query), since);
        }
        return log;
    }

    /** Returns why the host's API server is not ready. */
    Optional<String> probeApiServer() throws NodeUnreachableException {
        var address = ApiServerAddress.of(host);
        return address.isPresent()
                        && node().evaluateProbe(address.get().createReadinessProbe(), PROBE_TIMEOUT)
                                instanceof ProbeResult.ProbeFailure(var observation, var _, var _)
                        && !ANONYMOUS_REQUEST_REJECTED.matcher(observation).find()
                ? Optional.of(observation)
                : Optional.empty();
    }

    private List<HostEvidence.StrayManifest> findStrayManifests() throws NodeUnreachableException {
        var strays = new ArrayList<HostEvidence.StrayManifest>();
        for (var directory : host.manifests().stream().toList()) {
            for (var name : directory.otherFiles()) {
                var path = directory.path() + "/" + name;
                var text = queryHostForText(new HostQuery.TextFileQuery(path, MAX_FILE_BYTES));
                var pod = StaticPod.read(text).map(StaticPod::id);
                directory.groupByComponent().forEach((component, manifest) -> {
                    if (pod.isPresent()
                            && pod.equals(StaticPod.read(manifest.text()).map(StaticPod::id))) {
                        strays.add(new HostEvidence.StrayManifest(
                                component, path, manifest.path(), text.equals(manifest.text())));
                    }
                });
            }
        }
        return strays;
    }

    /** Finds missing manifests in other directories. Only root's files count, because anyone can write to /tmp. */
    private Map<String, String> findMovedManifests() throws NodeUnreachableException {
        var moved = new HashMap<String, String>();
        for (var component : ControlPlaneComponent.ALL) {
            if (host.manifests().isEmpty() || ComponentState.of(host, component) != ComponentState.NOT_CONFIGURED) {
                continue;
            }
            for (var directory : PARKING_DIRECTORIES) {
                var path = directory + "/" + component + ".yaml";
                var manifest = queryHost(new HostQuery.FileStatQuery(path), HostQueryResult.PathInfo.class)
                        .filter(file -> file.kind() == HostQueryResult.FileType.FILE)
                        .filter(file -> file.attributes().uid() == 0);
                if (manifest.isPresent()
                        && !directory.equals(host.manifests().orElseThrow().path())) {
                    moved.putIfAbsent(component, path);
                }
            }
        }
        return moved;
    }

    private Optional<HostEvidence.HeldLock> readLock(LocalRunRecords localRuns) throws NodeUnreachableException {
        var holder = node().readJournal(Node.NO_RUN).holder();
        if (holder.isEmpty()) {
            return Optional.empty();
        }
        var run = holder.get().run();
        var journal = node().readJournal(run);
        return Optional.of(new HostEvidence.HeldLock(
                holder.get(),
                // If the controller is killed, its shell on the host stays alive until the current action ends.
                journal.connected()
                        && !localRuns.hasOwnerExited().test(holder.get().owner()),
                RunOwnershipTransfer.hasCommitRecord(journal),
                readRunbookName(run),
                localRuns.journals().contains(run)));
    }

    private Optional<String> readRunbookName(String run) throws NodeUnreachableException {
        try {
            return RunOwnershipTransfer.readStoredPlan(nodes.node(host.host()), run)
                    .map(stored -> stored.began().runbook());
        } catch (IOException e) {
            // The plan exists, so the run may have changed the host. `runbook resume` reports why the plan is
            // unreadable.
            return Optional.of("unreadable plan");
        }
    }
}
