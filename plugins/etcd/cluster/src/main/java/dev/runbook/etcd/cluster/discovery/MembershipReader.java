package dev.runbook.etcd.cluster.discovery;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.UrlHostFormatter;
import dev.runbook.engine.transport.Node;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import dev.runbook.etcd.cluster.facts.gather.RemoteDatabase;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.identity.Member;
import dev.runbook.etcd.core.identity.MemberId;
import dev.runbook.etcd.core.objects.StoredObject;
import dev.runbook.etcd.core.objects.UnstructuredObject;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import dev.runbook.etcd.core.store.MvccKeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * Reads the cluster membership from a host's own etcd member, or from the members that its API server uses. A running
 * member is preferred to its database, and the database to the configuration.
 */
public record MembershipReader(Node node, HostFacts facts) {

    /** Matches the key of an API server's lease, under any {@code --etcd-prefix}. */
    private static final Pattern LEASE = Pattern.compile("(/[^/]+){1,2}/masterleases/[^/]+");

    private static final String NODES = "/registry/minions/";

    private static final List<String> CONTROL_PLANE =
            List.of("node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master");

    public sealed interface MembershipResult {
        record MembershipReadSuccess(ClusterMembership membership) implements MembershipResult {}

        /**
         * The errors that occurred while the etcd member list was being read. Errors that were already reported during
         * fact gathering are omitted.
         */
        record MembershipReadFailure(List<Problem> problems) implements MembershipResult {
            public MembershipReadFailure {
                problems = List.copyOf(problems);
            }
        }
    }

    public MembershipResult readMembership() throws NodeUnreachableException {
        var member = facts.member();
        if (member.isPresent()) {
            return switch (member.get().live()) {
                case MemberStatusResult.ReachableMemberStatus status ->
                    new MembershipResult.MembershipReadSuccess(buildMembership(member.get(), status));
                case MemberStatusResult.UnreachableMemberStatus _ ->
                    new MembershipResult.MembershipReadSuccess(readFromDisk(member.get()));
            };
        }
        return readThroughApiServer();
    }

    static ClusterMembership buildMembership(MemberFacts member, MemberStatusResult.ReachableMemberStatus status) {
        return new ClusterMembership(
                "the member list of etcd member " + member.name(),
                Optional.of(status.clusterId()),
                status.members(),
                status.apiServers(),
                List.of());
    }

    private ClusterMembership readFromDisk(MemberFacts member) throws NodeUnreachableException {
        return readStoredMembership(member).orElseGet(() -> readConfiguration(member));
    }

    /**
     * Returns the member list in the member's database, or empty if the database is missing, damaged or has no list.
     */
    public Optional<ClusterMembership> readStoredMembership(MemberFacts member) throws NodeUnreachableException {
        try {
            var stored = readMemberList(node, member.databasePath());
            // A failed start leaves a database without members.
            return stored.members().isEmpty() ? Optional.empty() : Optional.of(stored);
        } catch (MissingDatabaseException | CorruptPageException | IllegalArgumentException _) {
            // The checks of the data report that state.
            return Optional.empty();
        }
    }

    /** Returns the member itself and the members in its {@code --initial-cluster}, all without IDs. */
    ClusterMembership readConfiguration(MemberFacts member) {
        // Unlike InitialCluster, this accepts an invalid value, which a member with data never reads.
        var urlsByName = new LinkedHashMap<String, List<String>>();
        for (var entry : member.flags().getOrDefault("initial-cluster", "").split(",", -1)) {
            var parts = entry.strip().split("=", 2);
            if (parts.length == 2 && !member.peerUrls().contains(parts[1])) {
                urlsByName.computeIfAbsent(parts[0], _ -> new ArrayList<>()).add(parts[1]);
            }
        }
        urlsByName.put(member.name(), member.peerUrls());
        var members = new ArrayList<MemberStatusResult.ClusterMember>();
        urlsByName.forEach((name, urls) -> members.add(new MemberStatusResult.ClusterMember("", name, urls, false)));
        return new ClusterMembership(
                "--initial-cluster on " + facts.host(), Optional.empty(), members, List.of(), List.of());
    }

    /** Returns whether the member's database is readable and records the removal of a member. */
    boolean hasRemovedMembers() throws NodeUnreachableException {
        if (facts.member().isEmpty()) {
            return false;
        }
        var file = new RemoteDatabase(node, facts.member().get().databasePath());
        try {
            return file.isReadable()
                    && !file.open().readBucketEntries("members_removed").isEmpty();
        } catch (CorruptPageException | IllegalArgumentException _) {
            return false;
        }
    }

    List<String> listEtcdServers() {
        return ApiServerFacts.findEtcdServers(facts)
                .map(urls -> List.of(urls.split(",", -1)))
                .orElse(List.of());
    }

    /** Queries an endpoint with the API server's client certificate. Returns empty if the endpoint does not respond. */
    Optional<ClusterMembership> queryEtcdServer(String url) throws NodeUnreachableException {
        var access = EtcdConnectionConfig.fromUrl(url, ApiServerFacts.of(facts).map(ApiServerFacts::findEtcdTlsFiles));
        if (access.isEmpty()) {
            return Optional.empty();
        }
        try (var reader = EtcdMemberClient.open(node, access.get())) {
            return Optional.of(buildMembership(url, reader));
        } catch (MemberUnreachableException _) {
            // The callers examine the endpoint's host over SSH instead.
            return Optional.empty();
        }
    }

    /** Reads the membership from the API server's endpoints. If none responds, each endpoint stands for one member. */
    private MembershipResult readThroughApiServer() throws NodeUnreachableException {
        var members = new LinkedHashSet<MemberStatusResult.ClusterMember>();
        for (var url : listEtcdServers()) {
            var live = queryEtcdServer(url);
            if (live.isPresent()) {
                return new MembershipResult.MembershipReadSuccess(live.get());
            }
            // A loopback endpoint belongs to a member on this host whose manifest was moved away.
            var endpoint = PeerUrls.listRemoteHosts(List.of(url)).isEmpty()
                    ? "https://" + UrlHostFormatter.formatHostForUrl(facts.host()) + ":2379"
                    : url;
            members.add(new MemberStatusResult.ClusterMember("", "", List.of(endpoint), false));
        }
        if (!members.isEmpty()) {
            return new MembershipResult.MembershipReadSuccess(new ClusterMembership(
                    "--etcd-servers on " + facts.host(), Optional.empty(), List.copyOf(members), List.of(), List.of()));
        }
        return facts.problems().stream().anyMatch(Problem::isError)
                ? new MembershipResult.MembershipReadFailure(List.of())
                : createReadFailure(
                        "no-control-plane-on-host",
                        "cannot discover the cluster from this host because it has neither an etcd member nor an API"
                                + " server",
                        "specify a control plane host, or pass a snapshot with --from FILE");
    }

    private static ClusterMembership buildMembership(String url, EtcdMemberClient reader)
            throws MemberUnreachableException {
        return new ClusterMembership(
                "the member list reported by etcd at " + url,
                Optional.of(reader.readStatus().clusterId()),
                reader.listMembers().stream()
                        .map(member -> new MemberStatusResult.ClusterMember(
                                member.id(), member.name(), member.peerUrls(), member.learner()))
                        .toList(),
                reader.listApiServers(),
                List.of());
    }

    private MembershipResult.MembershipReadFailure createReadFailure(String code, String summary, String hint) {
        return new MembershipResult.MembershipReadFailure(List.of(Problem.onHost(facts.host(), code, summary, hint)));
    }

    /** Thrown when the database file is missing or empty. */
    public static final class MissingDatabaseException extends Exception {}

    /** Reads the member list from the database of an unreachable member, fetching only a few pages. */
    public static ClusterMembership readMemberList(Node node, String path)
            throws NodeUnreachableException, MissingDatabaseException {
        var file = new RemoteDatabase(node, path);
        if (!file.isReadable()) {
            throw new MissingDatabaseException();
        }
        var database = file.open();
        var removed = database.readBucketEntries("members_removed");
        var members = new ArrayList<MemberStatusResult.ClusterMember>();
        database.readBucketEntries("members").forEach((id, json) -> {
            if (!removed.containsKey(id)) {
                members.add(toClusterMember(Member.parseJson(MemberId.parse(id), json)));
            }
        });
        return new ClusterMembership(
                "the member list in " + path + " on " + node.name()
                        + " (read from disk because the member is not responding)",
                Optional.empty(),
                members,
                List.of(),
                List.of());
    }

    /** Reads the cluster membership from a snapshot. {@code name} is the snapshot's name as the user provided it. */
    public static ClusterMembership readSnapshot(SnapshotFile snapshot, String name) throws InvalidSnapshotException {
        var contents = snapshot.readWithoutChecksum();
        var summary = contents.summary();
        var removed = summary.leftovers().removed();
        var apiServers = new ArrayList<String>();
        var nodes = new ArrayList<ClusterMembership.ControlPlaneNode>();
        contents.keys().forEachKey(key -> {
            var text = key.keyAsString();
            if (LEASE.matcher(text).matches()) {
                apiServers.add(text.substring(text.lastIndexOf('/') + 1));
            } else if (text.startsWith(NODES)) {
                parseControlPlaneNode(key).ifPresent(nodes::add);
            }
        });
        return new ClusterMembership(
                "the member list in " + name,
                Optional.empty(),
                summary.members().stream()
                        .filter(member -> !removed.contains(member.id()))
                        .map(MembershipReader::toClusterMember)
                        .toList(),
                apiServers,
                nodes);
    }

    private static MemberStatusResult.ClusterMember toClusterMember(Member member) {
        return new MemberStatusResult.ClusterMember(
                member.id().toString(), member.name(), member.peerUrls(), member.learner());
    }

    private static Optional<ClusterMembership.ControlPlaneNode> parseControlPlaneNode(MvccKeyValue key) {
        try {
            return UnstructuredObject.decodeStoredObject(StoredObject.of(key.valueBytes()))
                    .map(UnstructuredObject::fields)
                    .filter(node -> CONTROL_PLANE.stream()
                            .anyMatch(node.path("metadata").path("labels")::has))
                    .map(node -> new ClusterMembership.ControlPlaneNode(
                            node.path("metadata").path("name").asString(""), extractInternalAddresses(node)))
                    .filter(node -> !node.addresses().isEmpty());
        } catch (IOException damaged) {
            // Skip a corrupt Node object, because the leases and the member list also identify the machine.
            return Optional.empty();
        }
    }

    private static List<String> extractInternalAddresses(JsonNode node) {
        var addresses = new ArrayList<String>();
        for (var address : node.path("status").path("addresses")) {
            if (address.path("type").asString("").equals("InternalIP")) {
                addresses.add(address.path("address").asString(""));
            }
        }
        return addresses;
    }
}
