package dev.runbook.etcd.doctor.evidence;

import com.google.common.collect.Maps;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.facts.FactCollector;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.SudoLogException;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberComparison;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.discovery.MembershipReader;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import dev.runbook.etcd.cluster.facts.gather.ClusterFactCollector;
import dev.runbook.etcd.cluster.facts.gather.RunningClusterReader;
import dev.runbook.etcd.cluster.lineage.Lineage;
import dev.runbook.etcd.cluster.model.EtcdAlarms;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.probes.PeerPortOpenProbe;
import dev.runbook.etcd.cluster.wal.EndOfLog;
import dev.runbook.etcd.cluster.wal.RemoteWal;
import dev.runbook.etcd.operations.certificates.CertificateFileCollector;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.stream.Stream;

/**
 * Gathers the evidence from all hosts concurrently.
 *
 * @param addresses the SSH address of each host by name, in inventory order
 * @param groups the host names by inventory group
 * @param otherRecords reads the cluster records in the journals and the backups
 */
public record EvidenceCollector(
        NodeSet nodes,
        SequencedMap<String, String> addresses,
        Map<String, List<String>> groups,
        LocalRunRecords localRuns,
        Supplier<List<Lineage>> otherRecords,
        Clock clock,
        ExaminationSchedule schedule,
        Map<EndOfLog, RemoteWal.Presence> shippedEntries) {
    private static final Set<String> CONNECTION_CODES = Set.of(
            "unreachable",
            FactCollector.UNKNOWN_HOST_KEY,
            FactCollector.LOGIN_REFUSED,
            FactCollector.HOST_HANGS,
            SudoLogException.CODE);

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration WATCH_INTERVAL = Duration.ofSeconds(2);

    /** The minimum pause between the API requests of a watch, which cost far more than a sample of the processes. */
    private static final Duration REQUEST_INTERVAL = Duration.ofSeconds(8);

    /**
     * Gathers the evidence.
     *
     * @param known the problems that the caller has just found. A host whose connection failed is not tried again.
     * @param onHostFinished runs on a host's thread once the host has reported its facts or has failed
     * @param onFacts receives the standard facts, before the slower checks begin
     */
    public Evidence collect(List<Problem> known, Consumer<String> onHostFinished, Consumer<ClusterFacts> onFacts) {
        return collect(known, onHostFinished, onFacts, Optional.empty());
    }

    private Evidence collect(
            List<Problem> known,
            Consumer<String> onHostFinished,
            Consumer<ClusterFacts> onFacts,
            Optional<ServiceEvidence> observed) {
        var failures = new ConcurrentHashMap<>(findConnectionFailures(known));
        var facts = collectFacts(failures, onHostFinished);
        onFacts.accept(facts);
        examineHostsWithOutputLog(failures);
        var storedLists = readStoredMemberLists(facts, failures);
        var peerUrls = listPeerUrls(facts, storedLists.values());
        var reached = new LinkedHashMap<>(facts.hosts());
        reached.keySet().removeAll(failures.keySet());
        // The probes use no shell, and wait for timeouts during an outage.
        var probing = List.copyOf(reached.keySet());
        var probes = NodeSet.startAsync(
                () -> NodeSet.runInParallel(probing, name -> probeFrom(facts, name, peerUrls, failures)));
        var services = observed.orElseGet(new ServiceCollector(
                nodes, facts, (name, e) -> failures.put(name, describeLostHost(name, e)))::collect);
        var hosts = new ConcurrentHashMap<String, HostEvidence>();
        var storage = new ConcurrentHashMap<String, MemberStorage>();
        reached.keySet().removeAll(failures.keySet());
        var _ = NodeSet.runInParallel(reached.keySet(), name -> {
            var host = facts.of(name);
            try {
                var found = new HostEvidenceCollector(nodes, host, clock).collect(localRuns, services, facts);
                hosts.put(name, found);
                if (host.member().isPresent()) {
                    var collector = new MemberStorageCollector(
                            nodes, facts, host, host.member().get());
                    storage.put(
                            name, collector.collect(found.fileSystems(), Optional.ofNullable(storedLists.get(name))));
                }
            } catch (NodeUnreachableException e) {
                failures.put(name, describeLostHost(name, e));
            }
            return name;
        });

        schedule.awaitProbes(probes)
                .forEach((name, results) -> hosts.computeIfPresent(name, (_, found) -> found.withProbes(results)));
        awaitEndOfPause();
        reached.keySet().removeAll(failures.keySet());
        hosts.keySet().retainAll(reached.keySet());
        storage.keySet().retainAll(reached.keySet());

        var withData = new RunningClusterReader(nodes, new ClusterFacts(reached, groups).withRecordsFrom(otherRecords))
                .addDataOutsideCluster();
        var complete = CertificateFileCollector.addCertificatesToFacts(addMislaidData(withData, storage), nodes);
        return new Evidence(
                clock.instant(),
                addresses,
                addSudoLogs(complete),
                hosts,
                storage,
                failures,
                estimateLiveDataSize(complete),
                List.of(),
                Optional.empty(),
                services,
                MemberComparison.NONE,
                ArchiveEvidence.collect(nodes, complete));
    }

    private void awaitEndOfPause() {
        try {
            Thread.sleep(schedule.computeRemainingPause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during the pause between two examinations", e);
        }
    }

    /** Adds the data that the search has found, so that it is compared like any other source. */
    private static ClusterFacts addMislaidData(ClusterFacts facts, Map<String, MemberStorage> storage) {
        var result = facts;
        for (var host : facts.hosts().values()) {
            var mislaid = storage.getOrDefault(host.host(), MemberStorage.EMPTY).mislaid();
            if (!mislaid.isEmpty()) {
                var byFolder = new LinkedHashMap<String, MemberDataOnDisk>();
                host.surviving().orElse(List.of()).forEach(data -> byFolder.put(data.folder(), data));
                mislaid.forEach(data -> byFolder.put(data.folder(), data));
                result = result.withHost(host.withMemberDataOnDisk(List.copyOf(byFolder.values())));
            }
        }
        return result;
    }

    /** Probes every peer URL from the host of a member, and the API server if etcd has no leader, all at the same time. */
    private HostEvidence.Probes probeFrom(
            ClusterFacts facts, String name, List<String> peerUrls, Map<String, Problem> failures) {
        var host = facts.of(name);
        var apiServerFailure = NodeSet.startAsync(() -> {
            try {
                return ServiceCollector.lacksLeader(facts)
                        ? new HostEvidenceCollector(nodes, host, clock).probeApiServer()
                        : Optional.<String>empty();
            } catch (NodeUnreachableException e) {
                failures.put(name, describeLostHost(name, e));
                return Optional.<String>empty();
            }
        });
        var peers = new ConcurrentHashMap<String, ProbeResult>();
        var _ = NodeSet.runInParallel(host.member().isPresent() ? peerUrls : List.<String>of(), url -> {
            try {
                probePeer(nodes.node(name), url).ifPresent(result -> peers.put(url, result));
            } catch (NodeUnreachableException e) {
                failures.put(name, describeLostHost(name, e));
            }
            return url;
        });
        return new HostEvidence.Probes(peers, apiServerFailure.get());
    }

    private static Optional<ProbeResult> probePeer(Node node, String url) throws NodeUnreachableException {
        var address = EtcdConnectionConfig.fromUrl(url, Optional.empty());
        if (address.isEmpty()) {
            return Optional.empty();
        }

        var probe = new PeerPortOpenProbe(address.get().host(), address.get().port(), url.startsWith("https:"));
        var result = node.evaluateProbe(probe, PROBE_TIMEOUT);
        // Retry once, because a busy member may not respond within the probe's short timeout.
        return Optional.of(
                result instanceof ProbeResult.ProbeSuccess ? result : node.evaluateProbe(probe, PROBE_TIMEOUT));
    }

    /**
     * Watches a control plane whose state is changing, to tell a start from a restart loop, and a late renewal from a
     * lost Lease. Returns the given evidence at once if the state is stable, or if etcd is down and Kubernetes must fail.
     *
     * @param onWatch receives the reason before the watch begins, which lasts up to {@link ServiceEvidence#STARTUP_PERIOD}
     */
    public Evidence awaitSettled(Evidence evidence, Consumer<String> onWatch) throws InterruptedException {
        var services = evidence.services();
        var reason = services.findReasonToWatch();
        if (reason.isEmpty()
                || evidence.facts()
                        .memberStatuses()
                        .allMatch(status -> status.leaderId().isEmpty())) {
            return evidence;
        }
        onWatch.accept(reason.get());
        var lost = new ConcurrentHashMap<String, Problem>();
        var collector =
                new ServiceCollector(nodes, evidence.facts(), (name, e) -> lost.put(name, describeLostHost(name, e)));
        var exits = new ArrayList<ServiceObservation>();
        var deadline = clock.instant().plus(ServiceEvidence.STARTUP_PERIOD);
        var nextRequests = clock.instant();
        var stable = Optional.<ServiceEvidence>empty();
        while (exits.isEmpty()
                && lost.isEmpty()
                && stable.isEmpty()
                && clock.instant().isBefore(deadline)) {
            Thread.sleep(WATCH_INTERVAL);
            var later = collector.collectProcesses();
            services.findEarlyExits(later).stream()
                    .filter(process -> process.restarts() > 0 && !lost.containsKey(process.host()))
                    .forEach(process -> exits.addAll(collector.describeExit(process, clock)));
            services = later;
            // Pods and Leases follow the processes, so they are only worth reading once the processes are stable.
            if (exits.isEmpty()
                    && later.findReasonToWatch().isEmpty()
                    && clock.instant().isAfter(nextRequests)) {
                stable = Optional.of(collector.collect())
                        .filter(found -> found.findReasonToWatch().isEmpty());
                nextRequests = clock.instant().plus(REQUEST_INTERVAL);
            }
        }
        lost.putAll(evidence.connectionFailures());
        // A failure is observed again, so that it agrees with the facts that must explain it.
        var passed = stable.filter(found -> lost.isEmpty()
                && found.stream(ServiceObservation.Symptom.class).findAny().isEmpty());
        var settled = collect(List.copyOf(lost.values()), _ -> {}, _ -> {}, passed);
        return settled.withServices(settled.services().prepend(exits));
    }

    /**
     * Compares the members with each other and with the backups.
     *
     * @param backups the latest backup, followed by the earlier backups whose writes it may lack
     * @param earlier a comparison of the members to use instead, because hashing a large database delays writes
     */
    public Evidence compareCopies(Evidence evidence, List<LatestBackup> backups, Optional<MemberComparison> earlier) {
        var reader = new RunningClusterReader(nodes, evidence.facts());
        var backup = LatestBackup.select(backups, reader, end -> isReplaced(end, evidence.facts()));
        return evidence.withCopies(earlier.orElseGet(reader::compareMembers), backup);
    }

    /** Remembers the result, because a watch must not download the leader's log in each round. */
    private boolean isReplaced(EndOfLog end, ClusterFacts facts) {
        return facts.listServingHosts().stream()
                .filter(host -> host.isLeader()
                        && host.memberStatus()
                                .orElseThrow()
                                .clusterId()
                                .equals(end.clusterId().toString()))
                .anyMatch(host -> shippedEntries.computeIfAbsent(
                                end,
                                _ -> new RemoteWal(
                                                nodes.node(host.host()),
                                                host.member().orElseThrow().walPath())
                                        .findEntry(end))
                        == RemoteWal.Presence.REPLACED);
    }

    private static Problem describeLostHost(String name, NodeUnreachableException failure) {
        return Problem.onHost(name, FactCollector.HOST_HANGS, failure.formatMessageWithoutHost(name), failure.advice());
    }

    private ClusterFacts collectFacts(Map<String, Problem> failures, Consumer<String> onHostFinished) {
        var remaining = new LinkedHashMap<>(nodes.nodes());
        remaining.keySet().removeAll(failures.keySet());
        var result = ClusterFactCollector.collectFacts(new NodeSet(remaining), groups, clock, onHostFinished);
        failures.putAll(findConnectionFailures(result.unreachable()));
        return result.facts();
    }

    /** The facts of such a host include keys, so it counts as a host that could not be examined. */
    private void examineHostsWithOutputLog(Map<String, Problem> failures) {
        var refused = Maps.filterValues(failures, problem -> problem.code().equals(SudoLogException.CODE));
        failures.putAll(NodeSet.runInParallel(List.copyOf(refused.keySet()), name -> {
            try {
                return new SudoLogReport(nodes.node(name)).examineWithoutKeys(groups);
            } catch (NodeUnreachableException e) {
                return describeLostHost(name, e);
            }
        }));
    }

    private ClusterFacts addSudoLogs(ClusterFacts facts) {
        var result = facts;
        for (var host : facts.hosts().values()) {
            var node = nodes.node(host.host());
            if (node.sessionLimits().hasSudoLog()) {
                var problems = new ArrayList<>(host.problems());
                problems.add(new SudoLogReport(node).describe());
                result = result.withHost(host.withProblems(problems));
            }
        }
        return result;
    }

    /** Returns the problems that say why a host cannot be examined, by host. */
    public Map<String, Problem> findConnectionFailures(List<Problem> problems) {
        var failures = new HashMap<String, Problem>();
        for (var problem : problems) {
            if (CONNECTION_CODES.contains(problem.code())
                    && problem.where() instanceof Problem.ProblemLocation.HostLocation(var host, var _)
                    && addresses.containsKey(host)) {
                failures.put(host, problem);
            }
        }
        return failures;
    }

    /** Reads the member lists from disk if no member responds, as happens when members restart without quorum. */
    private Map<String, List<ClusterMember>> readStoredMemberLists(ClusterFacts facts, Map<String, Problem> failures) {
        var lists = new ConcurrentHashMap<String, List<ClusterMember>>();
        if (facts.memberStatuses().findAny().isPresent()) {
            return lists;
        }
        var _ = NodeSet.runInParallel(facts.hosts().keySet(), name -> {
            var host = facts.of(name);
            try {
                if (host.member().isPresent()) {
                    new MembershipReader(nodes.node(name), host)
                            .readStoredMembership(host.member().get())
                            .ifPresent(stored -> lists.put(name, stored.members()));
                }
            } catch (NodeUnreachableException e) {
                failures.put(name, describeLostHost(name, e));
            }
            return name;
        });
        return lists;
    }

    /** Returns the URLs in the member lists that no host is configured with. A member that runs alone dials no peer. */
    private static Stream<String> listUnconfiguredPeerUrls(
            ClusterFacts facts, Collection<List<ClusterMember>> storedLists) {
        var configured = PeerUrls.normalize(facts.members().stream()
                .flatMap(member -> member.peerUrls().stream())
                .toList());
        return Stream.concat(storedLists.stream(), facts.memberStatuses().map(status -> status.members()))
                .filter(members -> members.size() > 1)
                .flatMap(List::stream)
                .filter(entry -> Collections.disjoint(configured, PeerUrls.normalize(entry.peerUrls())))
                .flatMap(entry -> entry.peerUrls().stream().limit(1));
    }

    /** Returns one peer URL of each member that is running, or whose state is unknown because it has no known host. */
    private List<String> listPeerUrls(ClusterFacts facts, Collection<List<ClusterMember>> storedLists) {
        var running = facts.hosts().values().stream()
                .filter(host ->
                        ComponentState.of(host, ControlPlaneComponent.ETCD).hasProcess())
                .flatMap(host -> host.member().stream())
                .map(MemberFacts::peerUrls);
        var elsewhere = facts.findMembersOnOtherHosts().stream().map(ClusterMember::peerUrls);
        return Stream.of(
                        Stream.concat(running, elsewhere)
                                .flatMap(urls -> urls.stream().limit(1)),
                        listUnconfiguredPeerUrls(facts, storedLists),
                        listInitialPeerUrls(facts),
                        guessPeerUrlsOfFailedHosts(facts))
                .flatMap(urls -> urls)
                .distinct()
                .toList();
    }

    /**
     * Returns the peer URLs that --initial-cluster lists for members that were not examined. Returns no URLs if a
     * member list is available.
     */
    private static Stream<String> listInitialPeerUrls(ClusterFacts facts) {
        if (facts.memberStatuses().findAny().isPresent()) {
            return Stream.empty();
        }
        var examined = facts.members().stream().map(MemberFacts::name).toList();
        return facts.members().stream()
                .flatMap(member -> Stream.of(
                        member.flags().getOrDefault("initial-cluster", "").split(",", -1)))
                .map(entry -> entry.strip().split("=", 2))
                .filter(entry -> entry.length == 2 && !examined.contains(entry[0]))
                .map(entry -> entry[1]);
    }

    /**
     * Combines the SSH address of each etcd host that failed with the peer port of another member, if no member list is
     * available. With kubeadm, --initial-cluster omits the members that joined later.
     */
    private Stream<String> guessPeerUrlsOfFailedHosts(ClusterFacts facts) {
        if (facts.memberStatuses().findAny().isPresent()) {
            return Stream.empty();
        }
        return facts.members().stream()
                .flatMap(member -> member.peerUrls().stream())
                .limit(1)
                .flatMap(url -> facts.hostsInGroup("etcd").stream()
                        .filter(host -> !facts.hosts().containsKey(host))
                        .map(host -> addresses.getOrDefault(host, host))
                        .filter(address -> !address.matches("localhost|127\\..*|::1"))
                        .map(address -> address.contains(":") ? "[" + address + "]" : address)
                        .map(address -> url.replaceFirst("(?<=://).*(?=:\\d+)", Matcher.quoteReplacement(address))));
    }

    private Optional<LiveDataEstimate> estimateLiveDataSize(ClusterFacts facts) {
        return facts.hosts().values().stream()
                .filter(host -> host.memberStatus().stream()
                        .flatMap(status -> status.alarms().stream())
                        .anyMatch(EtcdAlarms::isNoSpace))
                .findFirst()
                .flatMap(this::estimateLiveDataSize);
    }

    private Optional<LiveDataEstimate> estimateLiveDataSize(HostFacts host) {
        try (var member = EtcdMemberClient.open(
                nodes.node(host.host()), host.member().orElseThrow().access())) {
            return Optional.of(LiveDataEstimate.measure(member));
        } catch (NodeUnreachableException | MemberUnreachableException e) {
            // The diagnosis reports the data size as unknown. The make-room runbook measures the exact size during
            // planning.
            return Optional.empty();
        }
    }
}
