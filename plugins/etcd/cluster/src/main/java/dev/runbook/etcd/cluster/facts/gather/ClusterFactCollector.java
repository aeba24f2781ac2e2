package dev.runbook.etcd.cluster.facts.gather;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.facts.LoginFacts;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.engine.runtime.facts.FactCollector;
import dev.runbook.engine.runtime.facts.FactGatherer;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.SessionLimitException;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.DataDirectoryFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Gathers the facts about the control plane from all hosts. */
public final class ClusterFactCollector implements FactGatherer {
    private static final String HANGING_HOST_ADVICE =
            "check the host for a hung container runtime (`crictl ps`), disk or network file system, then plan again";

    private final NodeSet fleet;
    private final Map<String, List<String>> groups;
    private final Map<String, HostFacts> gathered = new ConcurrentHashMap<>();
    private final Predicate<String> needsAllFacts;
    private final Set<String> returningHosts;
    private final RestartFactCollector restarts = new RestartFactCollector();

    public ClusterFactCollector(NodeSet fleet, Map<String, List<String>> groups) {
        this(fleet, groups, _ -> true, Set.of());
    }

    /**
     * Creates a collector that examines the hosts outside {@code needsAllFacts} only if they may run a control plane.
     *
     * @param returningHosts the hosts that may be booting with obsolete data. They may accept writes while the facts are
     *     gathered, so their members get little time to answer, and no host is checked for a restart.
     */
    public ClusterFactCollector(
            NodeSet fleet,
            Map<String, List<String>> groups,
            Predicate<String> needsAllFacts,
            Set<String> returningHosts) {
        this.returningHosts = returningHosts;
        this.needsAllFacts = needsAllFacts;
        this.fleet = fleet;
        this.groups = groups;
    }

    /**
     * The result of gathering facts.
     *
     * @param facts the facts of the hosts that responded
     * @param unreachable one problem for each host that did not respond
     */
    public record CollectionResult(ClusterFacts facts, List<Problem> unreachable) {}

    public static CollectionResult collectFacts(NodeSet fleet, Map<String, List<String>> groups, Clock clock) {
        return collectFacts(fleet, groups, clock, _ -> {});
    }

    /** Gathers the facts. {@code onHostFinished} runs on a host's thread once the host has responded or failed. */
    public static CollectionResult collectFacts(
            NodeSet fleet, Map<String, List<String>> groups, Clock clock, Consumer<String> onHostFinished) {
        var result = FactCollector.collectFacts(
                fleet, groups, clock, List.of(new ClusterFactCollector(fleet, groups)), onHostFinished);
        return new CollectionResult(ClusterFacts.from(result.facts()), result.unreachable());
    }

    /**
     * Gathers only the facts that show which components a host runs. Does not check whether they can restart or reach
     * each other, and does not read their data.
     */
    public static CollectionResult identifyHosts(NodeSet fleet, Clock clock, Consumer<String> onHostFinished) {
        var result =
                FactCollector.collectFacts(fleet, Map.of(), clock, List.of(new Identification(fleet)), onHostFinished);
        return new CollectionResult(ClusterFacts.from(result.facts()), result.unreachable());
    }

    private static final class Identification implements FactGatherer {
        private final NodeSet fleet;
        private final Map<String, HostFacts> gathered = new ConcurrentHashMap<>();

        Identification(NodeSet fleet) {
            this.fleet = fleet;
        }

        @Override
        public void gatherFromHost(Node node, LoginFacts login) throws NodeUnreachableException {
            gathered.put(login.host(), new HostFactCollector(node, /* memberExpected= */ true).collectFacts(login));
        }

        @Override
        public String adviseOnHangingHost() {
            return HANGING_HOST_ADVICE;
        }

        @Override
        public ClusterFacts finish(Facts reached) {
            var collected = listReachedHosts(reached, gathered);
            PeerNameCheck.addWarnings(fleet, collected);
            return new ClusterFacts(collected, Map.of());
        }
    }

    private static SequencedMap<String, HostFacts> listReachedHosts(Facts reached, Map<String, HostFacts> gathered) {
        var collected = new LinkedHashMap<>(ClusterFacts.from(reached).hosts());
        collected.replaceAll((_, login) -> gathered.getOrDefault(login.host(), login));
        return collected;
    }

    @Override
    public void gatherFromHost(Node node, LoginFacts login) throws NodeUnreachableException {
        boolean member = groups.getOrDefault("etcd", List.of(login.host())).contains(login.host());
        var collector = new HostFactCollector(node, member);

        var facts = needsAllFacts.test(login.host()) || collector.mayRunControlPlane()
                ? collector.collectFacts(login, returningHosts.contains(login.host()))
                : HostFacts.outsideControlPlane(login.host(), login.identity(), login.clockSkew());
        gathered.put(login.host(), returningHosts.isEmpty() ? restarts.examineHost(node, facts) : facts);
    }

    @Override
    public String adviseOnHangingHost() {
        return HANGING_HOST_ADVICE;
    }

    @Override
    public ClusterFacts finish(Facts reached) {
        var collected = listReachedHosts(reached, gathered);
        checkMemberConnections(fleet, collected);
        restarts.addPrerequisites(collected, Set.copyOf(groups.getOrDefault("etcd", List.copyOf(collected.keySet()))));
        PeerNameCheck.addWarnings(fleet, collected);
        if (!new ClusterFacts(collected, groups).hasMemberWithLeader()) {
            collected.replaceAll((_, facts) -> addMemberDataOnDisk(fleet, facts));
        }
        return new RunningClusterReader(fleet, new ClusterFacts(collected, groups)).addOrigins();
    }

    /**
     * Adds facts about the member's files on disk. If the cluster has no leader, its data must be recovered from these
     * files.
     */
    public static HostFacts addMemberDataOnDisk(NodeSet fleet, HostFacts host) {
        if (host.member().isEmpty()) {
            return host;
        }
        var member = host.member().get();
        var found = new ArrayList<MemberDataOnDisk>();
        if (member.data().memberPresent()) {
            found.add(MemberDataFactCollector.readMemberDataOnHost(
                    fleet, host, member.data().path(), member.walDir().map(DataDirectoryFacts::path)));
        }
        try {
            found.addAll(new DataCopyFinder(new CachingHostQueryClient(fleet.node(host.host())), member).findCopies());
        } catch (NodeUnreachableException e) {
            found.add(new MemberDataOnDisk.UnreadData(member.data().path(), String.valueOf(e.getMessage())));
        }
        return found.isEmpty() ? host : host.withMemberDataOnDisk(found);
    }

    /**
     * Checks that the first member's host can reach the other members, and adds any errors to that host's facts. The
     * {@code verify} step uses the same connections to compare the members after a restore.
     */
    private static void checkMemberConnections(NodeSet fleet, SequencedMap<String, HostFacts> hosts) {
        var members = hosts.values().stream()
                .filter(host -> host.member().isPresent())
                .toList();
        if (members.size() < 2) {
            return;
        }
        var source = members.getFirst();
        var problems = new ArrayList<Problem>(source.problems());
        var others = members.subList(1, members.size()).stream()
                .filter(other -> other.memberStatus().isPresent())
                .toList();
        NodeSet.runInParallel(
                        others,
                        other -> checkConnection(
                                fleet,
                                source.host(),
                                other.host(),
                                other.member().orElseThrow()))
                .values()
                .forEach(problems::addAll);
        hosts.put(source.host(), source.withProblems(problems));
    }

    private static List<Problem> checkConnection(NodeSet fleet, String from, String host, MemberFacts member) {
        var access = member.buildRemoteConnectionConfig();
        try (var reader = EtcdMemberClient.open(fleet.node(from), access)) {
            reader.readStatus();
            return List.of();
        } catch (MemberUnreachableException | NodeUnreachableException e) {
            return List.of(Problem.onHost(
                    from,
                    "client-url-unreachable",
                    "cannot reach the etcd member on " + host + " from this host at its advertised client URL "
                            + access.url() + ", so the members cannot be compared after a restore: "
                            + e.getMessage(),
                    e instanceof MemberUnreachableException failure
                                    && failure.reason() == MemberUnreachableReason.SESSION_LIMIT
                            ? SessionLimitException.ADVICE
                            : "make sure that every member is reachable at its --advertise-client-urls with the"
                                    + " certificates of the other members"));
        }
    }
}
