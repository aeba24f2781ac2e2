package dev.runbook.etcd.history.shipping;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.transport.ChangedHostKeyException;
import dev.runbook.engine.transport.LoginRejectedException;
import dev.runbook.engine.transport.LoginRequest;
import dev.runbook.engine.transport.LoginResult;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.ShellRefusedException;
import dev.runbook.engine.transport.SudoLogException;
import dev.runbook.engine.transport.UnknownHostKeyException;
import dev.runbook.engine.transport.UnusableCredentialsException;
import dev.runbook.etcd.backup.actions.BackUpFiles;
import dev.runbook.etcd.backup.catalog.BackupException;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.gather.ClusterFactCollector;
import dev.runbook.etcd.cluster.lineage.ClusterRecord;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.cluster.planning.MemberDiagnostics;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.core.identity.Member;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import dev.runbook.etcd.history.archive.ClusterArchive;
import dev.runbook.etcd.history.source.ArchiveReader;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The cluster on the hosts of an inventory. */
public final class InventoryCluster implements ShippedCluster, AutoCloseable {
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    /** Plans the runbook that takes a backup. */
    @FunctionalInterface
    public interface BackupPlanner {
        /** Returns a plan that the caller closes, or throws with the reason why there is none. */
        PlanResult.PreparedPlan plan() throws IOException;
    }

    /**
     * Two connections to each host. A shell answers one query at a time, so an examination would otherwise delay the log.
     *
     * @param readers the connections that read the log
     */
    public record Hosts(NodeSet fleet, NodeSet readers, Map<String, List<String>> groups) {}

    private volatile NodeSet fleet;
    private volatile NodeSet readers;
    private volatile Map<String, List<String>> groups;
    private final BackupPlanner planner;
    private final List<String> included;
    private final ShippingTarget target;
    private final Clock clock;
    private volatile ClusterFacts facts;
    private volatile Map<String, Optional<List<String>>> watched = Map.of();

    /** The reason why each unreachable host was last unreachable. */
    private final Map<String, NodeUnreachableException> failures = new ConcurrentHashMap<>();

    private final AtomicLong examinations = new AtomicLong();
    private long lastExamination;
    private volatile boolean hasFoundMember;

    /** Creates a cluster that owns the connections. A backup fails if a host lacks one of the {@code included} paths. */
    public InventoryCluster(
            Hosts hosts, BackupPlanner planner, List<String> included, ShippingTarget target, Clock clock) {
        fleet = hosts.fleet();
        readers = hosts.readers();
        groups = hosts.groups();
        this.planner = planner;
        this.included = included;
        this.target = target;
        this.clock = clock;
        facts = new ClusterFacts(new LinkedHashMap<>(), groups);
    }

    /** Takes over the connections to further hosts. The groups replace the earlier ones. */
    public synchronized void addHosts(Hosts added) {
        groups = added.groups();
        readers = join(readers, added.readers());
        fleet = join(fleet, added.fleet());
    }

    private static NodeSet join(NodeSet first, NodeSet second) {
        var nodes = new LinkedHashMap<>(first.nodes());
        nodes.putAll(second.nodes());
        return new NodeSet(nodes);
    }

    /** Examinations run at the same time, because each waits for a frozen host, and a round must not wait twice. */
    @Override
    public Examination examine() throws IOException {
        long number = examinations.incrementAndGet();
        // The files are read first, so that a change during the examination causes another one.
        var files = readWatchedFiles();
        var reachable =
                fleet.select(host -> files.getOrDefault(host, Optional.empty()).isPresent());
        requireNoSudoLog(reachable);
        var found = ClusterFactCollector.collectFacts(reachable, groups, clock).facts();
        synchronized (this) {
            watched = watched.isEmpty() ? files : watched;
            if (number > lastExamination) {
                lastExamination = number;
                facts = found;
            }
        }
        var members = new HashMap<String, Member>();
        var keys = new HashSet<String>();
        for (var host : found.hosts().values()) {
            var node = readers.node(host.host());
            host.member()
                    .ifPresent(member -> members.put(host.host(), new Member(node, member.access(), member.walPath())));
            readChecksums(host.host(), listKeyFiles(host.host())).ifPresent(keys::addAll);
        }
        if (!members.isEmpty()) {
            hasFoundMember = true;
        }
        var answer = found.findCurrent();
        if (answer.listServing().isEmpty()) {
            throw explainOutage();
        }
        return new Examination(answer, members, keys);
    }

    /** A login that has worked before may be repaired on the host, so only a shipper that never started gives up. */
    private IOException explainOutage() {
        var reasons = new LinkedHashMap<String, String>();
        var causes = new ArrayList<NodeUnreachableException>();
        var hosts = listMemberHosts();
        for (var host : hosts) {
            Optional.ofNullable(failures.get(host)).ifPresent(causes::add);
            Optional.ofNullable(failures.get(host))
                    .map(failure -> failure.formatMessageWithoutHost(host))
                    .or(() -> Optional.ofNullable(facts.hosts().get(host))
                            .flatMap(MemberDiagnostics::describeUnreachableReason))
                    .ifPresent(reason -> reasons.merge(reason, host, (earlier, _) -> earlier + ", " + host));
        }
        var details = reasons.entrySet().stream()
                .map(reason -> reason.getValue() + ": " + reason.getKey())
                .collect(Collectors.joining("; "));
        if (!hasFoundMember
                && !causes.isEmpty()
                && causes.size() == hosts.size()
                && causes.stream().allMatch(InventoryCluster::needsOperator)) {
            return new BackupException(details, causes.getFirst().advice());
        }
        return new IOException(
                reasons.isEmpty() ? "no reachable member has a leader" : "no member is serving (" + details + ")");
    }

    private static boolean needsOperator(NodeUnreachableException failure) {
        return switch (failure) {
            case UnusableCredentialsException _, UnknownHostKeyException _, ChangedHostKeyException _ -> true;
            case ShellRefusedException refused -> refused.concernsPassword();
            case LoginRejectedException rejected -> rejected.reason() != LoginRejectedException.Reason.BUSY;
            default -> false;
        };
    }

    private List<String> listMemberHosts() {
        return groups.getOrDefault("etcd", List.copyOf(fleet.nodes().keySet()));
    }

    /** Returns the facts of the hosts that were reachable in the last examination. */
    public ClusterFacts findLastFacts() {
        return facts;
    }

    /** Returns why a host was unreachable at the last attempt. */
    public Optional<String> findFailure(String host) {
        return Optional.ofNullable(failures.get(host)).map(failure -> failure.formatMessageWithoutHost(host));
    }

    /** Logs in to hosts again, because an open connection outlasts a revoked key. Returns each refusal. A host may be down. */
    public Map<String, String> findRefusedLogins(Predicate<String> isUsed) {
        var nodes = fleet.select(isUsed);
        var request = new LoginRequest(/* isAttended= */ false, /* waitsForHost= */ false, 1, () -> false, _ -> {});
        return NodeSet.findInParallel(nodes.nodes().keySet(), host -> {
            var node = nodes.node(host);
            if (!node.hasOpenSession()) {
                return Optional.ofNullable(failures.get(host))
                        .filter(InventoryCluster::needsOperator)
                        .map(failure -> failure.formatMessageWithoutHost(host));
            }
            var result = node.checkNewLogin(request);
            return Optional.of(result.reason())
                    .filter(_ -> result.kind() != LoginResult.Kind.ACCEPTED && node.hasOpenSession());
        });
    }

    /** Throws if sudo would record the log on every member's host. Those members would only seem to be down. */
    private void requireNoSudoLog(NodeSet reachable) throws BackupException {
        var hosts = listMemberHosts();
        int refusals = 0;
        for (var host : hosts) {
            try {
                if (reachable.nodes().containsKey(host)) {
                    reachable.node(host).checkSudoLogBeforeReading("etcd's log");
                }
            } catch (NodeUnreachableException e) {
                if (e instanceof SudoLogException && ++refusals == hosts.size()) {
                    throw new BackupException(e.formatMessageWithHost(host), e.advice());
                }
            }
        }
    }

    @Override
    public boolean hasChanged() {
        var earlier = watched;
        var files = readWatchedFiles();
        watched = files;
        return !files.equals(earlier);
    }

    /** The manifest of the API server shows when encryption is turned on. */
    private Map<String, Optional<List<String>>> readWatchedFiles() {
        return NodeSet.runInParallel(fleet.nodes().keySet(), host -> {
            var paths = listKeyFiles(host);
            paths.addAll(List.of(ClusterRecord.PATH, KubeadmFiles.API_SERVER));
            return readChecksums(host, paths);
        });
    }

    private List<String> listKeyFiles(String name) {
        var paths = new ArrayList<>(KubeadmFiles.CA_FILES);
        var host = facts.hosts().get(name);
        if (host != null) {
            host.encryption().ifPresent(file -> paths.add(file.path()));
            host.member()
                    .flatMap(member -> member.access().tls())
                    .flatMap(EtcdConnectionConfig.TlsFiles::caFile)
                    .ifPresent(paths::add);
        }
        return paths;
    }

    /** Returns the checksums of the files that exist, or empty if the host is unreachable. */
    private Optional<List<String>> readChecksums(String host, List<String> paths) {
        var queries =
                paths.stream().<HostQuery>map(HostQuery.FileChecksumQuery::new).toList();
        var checksums = new ArrayList<String>();
        try {
            for (var result : fleet.node(host).query(queries, DEADLINE)) {
                if (result instanceof HostQueryResult.TextResult(var checksum)) {
                    checksums.add(checksum.strip());
                }
            }
            failures.remove(host);
            return Optional.of(checksums);
        } catch (NodeUnreachableException e) {
            failures.put(host, e);
            return Optional.empty();
        }
    }

    /** The lock of a controller that has gone does not count, because it may stay for days. */
    @Override
    public Optional<String> findActiveRun() {
        return NodeSet.runInParallel(facts.hosts().keySet(), this::findActiveRunOn).values().stream()
                .flatMap(Optional::stream)
                .findFirst();
    }

    private Optional<String> findActiveRunOn(String host) {
        try {
            var run = fleet.node(host).readJournal(Node.NO_RUN).holder().map(holder -> holder.run());
            return run.isPresent() && fleet.node(host).readJournal(run.get()).connected() ? run : Optional.empty();
        } catch (NodeUnreachableException e) {
            return Optional.empty();
        }
    }

    /** Executes the plan outside a run, because a lock would keep an operator from starting a recovery. */
    @Override
    public void backUp() throws IOException {
        try (var prepared = planner.plan()) {
            var steps = prepared.plan().steps();
            if (steps.stream().flatMap(PlannedStep::streamForwardActions).anyMatch(Action::changesHostState)) {
                throw new IOException("the runbook of the backup would change a host, which needs a lock");
            }
            var earlier = target.listHostFiles(clock.instant());
            for (var step : steps) {
                for (var host : step.actionsByHost().entrySet()) {
                    for (var action : host.getValue()) {
                        var failure = prepared.fleet()
                                .node(host.getKey())
                                .executeReadOnlyActionWithoutLock(
                                        action instanceof BackUpFiles files
                                                ? files.withFilesOf(earlier, included)
                                                : action)
                                .findFailure();
                        if (failure.isPresent()) {
                            throw new IOException(
                                    host.getKey() + ": " + failure.get().summary());
                        }
                    }
                }
            }
        }
    }

    @Override
    public List<WriteAheadLog> readArchive(ClusterId clusterId, long index) {
        return new ArchiveReader(ClusterArchive.list(fleet, facts)).readCommittedEntries(clusterId, index);
    }

    @Override
    public void close() {
        readers.close();
        fleet.close();
    }
}
