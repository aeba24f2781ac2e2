package dev.runbook.etcd.cluster.discovery;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.facts.FactCollector;
import dev.runbook.engine.transport.ConnectionAttempts;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.discovery.MembershipReader.MembershipResult.MembershipReadFailure;
import dev.runbook.etcd.cluster.discovery.MembershipReader.MembershipResult.MembershipReadSuccess;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.gather.ClusterFactCollector;
import dev.runbook.etcd.core.client.ReadOnlyEtcdClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the hosts of one cluster, starting from one host or from a member list. Each address is examined only once.
 *
 * @param <E> the exception that the connector throws
 */
public final class ClusterDiscoverer<E extends Exception> {
    /** Limits the connections that an untrusted source can cause. Further addresses are reported as unchecked. */
    private static final int MAX_UNLISTED_HOSTS = 32;

    private static final Duration VISIT_HEAD_START = Duration.ofMillis(500);

    private final Connector<E> connector;
    private final HostReader reader;
    private final Predicate<String> hasSshConfig;
    private final Consumer<List<Problem>> report;
    private final Map<String, HostObservation> observations = new LinkedHashMap<>();
    private final Map<String, Problem> failures = new LinkedHashMap<>();
    private MemberVisitor visitor = (_, _) -> {};
    private @Nullable Boolean hasValidLogin;
    private boolean looksForRun;
    private Optional<String> namedRun = Optional.empty();
    private volatile Optional<HoldingRun> holdingRun = Optional.empty();

    /**
     * Creates a discoverer that has not examined any host.
     *
     * @param reader works with the hosts that the connector has opened
     * @param hasSshConfig tests whether the SSH configuration has an entry for a member's name
     * @param report receives the errors and warnings as they are found
     */
    public ClusterDiscoverer(
            Connector<E> connector, HostReader reader, Predicate<String> hasSshConfig, Consumer<List<Problem>> report) {
        this.connector = connector;
        this.reader = reader;
        this.hasSshConfig = hasSshConfig;
        this.report = report;
    }

    /** The host keys under which an address may be contacted. */
    public enum HostKeyPolicy {
        AS_REQUESTED,
        /** Refuses a new key even if the user accepts new keys, because a login can reveal the sudo password. */
        KNOWN_ONLY
    }

    /** Creates a host for each address. If the login settings are invalid, adds the problems and returns no hosts. */
    public interface Connector<E extends Exception> {
        NodeSet open(List<String> addresses, HostKeyPolicy keys, List<Problem> problems) throws E;
    }

    /** The operations on hosts that take time, and whose progress the caller may display. */
    public interface HostReader {
        ClusterFactCollector.CollectionResult gatherFacts(NodeSet hosts);

        void await(ConnectionAttempts attempts);
    }

    /** Uses the time in which a discovery only waits for timeouts. */
    public interface WaitListener<E extends Exception> {
        /**
         * Receives a preliminary result.
         *
         * @param hosts the hosts that the discovery finds if no pending host responds and no source contradicts them
         * @param pending the addresses whose attempts are still running
         */
        void onWaiting(MemberHostMatcher hosts, Set<String> pending) throws E;
    }

    /** Uses the connection to a host while the discovery examines that host. Hosts are visited in parallel. */
    public interface MemberVisitor {
        /**
         * Is called only for a cluster with a leader, and at most twice for each host.
         *
         * @param member the member of the host, or, directly after the login, that of the first host
         */
        void visit(Node node, MemberFacts member);
    }

    public void setMemberVisitor(MemberVisitor visitor) {
        this.visitor = visitor;
    }

    public sealed interface DiscoveryResult {
        /** The hosts of one member list, which {@link ClusterDiscoverer#findConflicts} has yet to confirm. */
        record DiscoverySuccess(MemberHostMatcher hosts) implements DiscoveryResult {}

        /** The reason why a discovery has ended without hosts. The problems have already been reported. */
        enum DiscoveryFailure implements DiscoveryResult {
            INVALID_LOGIN,
            MEMBERSHIP_UNKNOWN
        }
    }

    /**
     * Examines the first host, and returns the run that holds it. Must precede any other call.
     *
     * @param named a run to prefer if the host stores it
     */
    public Optional<HoldingRun> findHoldingRun(String address, Optional<String> named) throws E {
        looksForRun = true;
        namedRun = named;
        return examineSeed(address) ? holdingRun : Optional.empty();
    }

    /** Finds the hosts that a run from {@link #findHoldingRun} has recorded. The run must have its own name. */
    public List<DiscoveredHost> locateHosts(String address, HoldingRun run) throws E {
        return new RunHostLocator<>(connector, reader, run).locate(address, hasSshConfig);
    }

    /** Returns false if the login settings are invalid. */
    private boolean examineSeed(String address) throws E {
        if (hasValidLogin == null) {
            // The other hosts are unknown until the first member has responded.
            ReadOnlyEtcdClient.warmUp();
            hasValidLogin = examine(List.of(address), HostKeyPolicy.AS_REQUESTED, _ -> {});
        }
        return hasValidLogin;
    }

    /** Discovers the cluster, starting from one host. */
    public DiscoveryResult discover(String address) throws E {
        return discover(address, (_, _) -> {});
    }

    /** Like {@link #discover(String)}, for a caller that has work to do while hosts do not respond. */
    public DiscoveryResult discover(String address, WaitListener<E> listener) throws E {
        if (!examineSeed(address)) {
            return DiscoveryResult.DiscoveryFailure.INVALID_LOGIN;
        }
        var first = observations.get(address);
        if (first == null) {
            return reportFailure(List.copyOf(failures.values()));
        }
        report.accept(first.facts().problems());
        return switch (first.membership()) {
            case MembershipReadFailure(var reasons) -> reportFailure(reasons);
            case MembershipReadSuccess(var roster) -> {
                var hosts = new MemberHostMatcher(roster, hasSshConfig);
                hosts.addSeedHost(address, first.facts());
                var found = identifyHosts(hosts, HostKeyPolicy.AS_REQUESTED, listener);
                yield roster.clusterId().isPresent() ? found : refreshMemberListFromRunningMember(found);
            }
        };
    }

    /** Discovers the cluster, starting from the hosts recorded in a snapshot. */
    public DiscoveryResult discover(ClusterMembership roster) throws E {
        return identifyHosts(new MemberHostMatcher(roster, hasSshConfig), HostKeyPolicy.KNOWN_ONLY, (_, _) -> {});
    }

    /** Returns a test for the names and addresses of the discovered members. */
    public Predicate<String> createAddressMatcher(MemberHostMatcher cluster) {
        return new MembershipCrossCheck(cluster, observations)::isKnown;
    }

    /**
     * Examines every host that a source names and the member list omits. Returns an empty list if all sources agree.
     *
     * @param additional the references from sources on the controller, such as a snapshot
     */
    public List<MembershipConflict> findConflicts(MemberHostMatcher cluster, List<MemberReference> additional)
            throws E {
        var check = new MembershipCrossCheck(cluster, observations);
        int contacted = 0;
        while (true) {
            var remaining = check.findUnlistedAddresses(additional).keySet().stream()
                    .filter(address -> !observations.containsKey(address) && !failures.containsKey(address))
                    .limit(MAX_UNLISTED_HOSTS - contacted)
                    .toList();
            if (remaining.isEmpty() || !examine(remaining, HostKeyPolicy.KNOWN_ONLY, _ -> {})) {
                return check.findConflicts(additional, failures);
            }
            contacted += remaining.size();
        }
    }

    /** Prefers the member list from a running etcd member, because a list read from disk may be out of date. */
    private DiscoveryResult refreshMemberListFromRunningMember(DiscoveryResult found) throws E {
        var live = found instanceof DiscoveryResult.DiscoverySuccess(var hosts)
                ? hosts.withLiveMembership()
                : Optional.<MemberHostMatcher>empty();
        return live.isPresent() ? identifyHosts(live.get(), HostKeyPolicy.AS_REQUESTED, (_, _) -> {}) : found;
    }

    private DiscoveryResult reportFailure(List<Problem> problems) {
        report.accept(problems);
        return DiscoveryResult.DiscoveryFailure.MEMBERSHIP_UNKNOWN;
    }

    /**
     * Queries hosts until every machine is identified or unreachable. Several rounds may be needed because a
     * machine can have multiple addresses.
     */
    private DiscoveryResult identifyHosts(MemberHostMatcher hosts, HostKeyPolicy keys, WaitListener<E> listener)
            throws E {
        WaitingTask<E> preview = pending -> {
            recordResults(hosts);
            var tried = new HashSet<>(pending);
            tried.addAll(observations.keySet());
            tried.addAll(failures.keySet());
            // The listener must not be the first to contact a host.
            if (hosts.listHosts().stream()
                    .allMatch(host -> host.address().filter(tried::contains).isPresent())) {
                listener.onWaiting(hosts, pending);
            }
        };

        for (var remaining = hosts.findAddressesToQuery();
                !remaining.isEmpty();
                remaining = hosts.findAddressesToQuery()) {
            if (!examine(remaining, keys, preview)) {
                return DiscoveryResult.DiscoveryFailure.INVALID_LOGIN;
            }
            report.accept(remaining.stream()
                    .map(failures::get)
                    .filter(Objects::nonNull)
                    .map(Problem::asWarning)
                    .toList());
            recordResults(hosts);
        }
        return new DiscoveryResult.DiscoverySuccess(hosts);
    }

    private void recordResults(MemberHostMatcher hosts) {
        failures.values().forEach(hosts::recordQueryResult);
        observations.forEach((address, host) -> hosts.recordQueryResult(address, host.facts()));
    }

    private interface WaitingTask<E extends Exception> {
        void run(Set<String> pending) throws E;
    }

    /** Records an observation or a failure for each address. Returns false if the login settings are invalid. */
    private boolean examine(List<String> addresses, HostKeyPolicy keys, WaitingTask<E> whileWaiting) throws E {
        var problems = new ArrayList<Problem>();
        var fleet = connector.open(addresses, keys, problems);
        try (var attempts = ConnectionAttempts.start(fleet)) {
            // All hosts share the login settings, so their warnings are reported only once.
            if (observations.isEmpty() || fleet.nodes().isEmpty()) {
                report.accept(problems);
            }
            if (fleet.nodes().isEmpty()) {
                return false;
            }
            var prompt = attempts.awaitPromptHosts(Set.of());
            recordFailures(FactCollector.describeConnectionFailures(prompt));
            observe(fleet.select(prompt.connected()::contains));
            if (!prompt.pending().isEmpty()) {
                if (attempts.results().pending().equals(prompt.pending())) {
                    whileWaiting.run(prompt.pending());
                }
                reader.await(attempts);
                var all = attempts.results();
                recordFailures(FactCollector.describeConnectionFailures(all));
                observe(fleet.select(address ->
                        prompt.pending().contains(address) && all.connected().contains(address)));
            }
            return true;
        }
    }

    private void observe(NodeSet connected) {
        if (connected.nodes().isEmpty()) {
            return;
        }

        var visits = startVisits(connected);
        var gathered = reader.gatherFacts(connected);
        var _ = visits.get();
        recordFailures(gathered.unreachable());
        var lost = new ConcurrentLinkedQueue<Problem>();
        boolean isSeed = looksForRun && hasValidLogin == null;
        var observed = NodeSet.runInParallel(gathered.facts().hosts().keySet(), address -> {
            var node = connected.node(address);
            var facts = gathered.facts().of(address);
            findMemberWithLeader(facts).ifPresent(member -> visitor.visit(node, member));
            try {
                if (isSeed) {
                    holdingRun = HoldingRun.find(node, facts, namedRun);
                }
                return Optional.of(new HostObserver(node, facts).observe());
            } catch (NodeUnreachableException e) {
                lost.add(Problem.onHost(address, "unreachable", e.formatMessageWithoutHost(address), e.advice()));
                return Optional.<HostObservation>empty();
            }
        });
        observed.forEach((address, found) -> found.ifPresent(host -> observations.put(address, host)));
        recordFailures(lost);
    }

    /** Visits the hosts with the settings of the first member, which usually work on every host. */
    private Supplier<?> startVisits(NodeSet connected) {
        var member = observations.values().stream().findFirst().flatMap(first -> findMemberWithLeader(first.facts()));
        var finished = new CompletableFuture<Boolean>();
        var visits = NodeSet.startAsync(() -> {
            member.ifPresent(known -> NodeSet.runInParallel(connected.nodes().values(), node -> {
                visitor.visit(node, known);
                return node;
            }));
            return finished.complete(true);
        });
        // A host answers one query at a time. Delay the gathering of facts briefly, so that the queries of the
        // visitor run first. A slow member must not hold up the discovery for longer.
        var _ = finished.completeOnTimeout(false, VISIT_HEAD_START.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        return visits;
    }

    private static Optional<MemberFacts> findMemberWithLeader(HostFacts host) {
        return host.findMemberStatusIfLeaderKnown().flatMap(_ -> host.member());
    }

    private void recordFailures(Collection<Problem> problems) {
        for (var problem : problems) {
            if (problem.where() instanceof Problem.ProblemLocation.HostLocation(var address, var _)) {
                failures.put(address, problem);
            }
        }
    }
}
