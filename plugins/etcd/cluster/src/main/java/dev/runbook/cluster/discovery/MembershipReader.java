package dev.runbook.cluster.discovery;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.Problem;
import dev.runbook.cluster.facts.RemoteDatabase;
import dev.runbook.controlplane.client.EtcdMemberClient;
import dev.runbook.controlplane.client.MemberUnreachableException;
import dev.runbook.controlplane.facts.ApiServerFacts;
import dev.runbook.controlplane.facts.HostFacts;
import dev.runbook.controlplane.facts.MemberFacts;
import dev.runbook.controlplane.facts.MemberStatusResult;
import dev.runbook.controlplane.model.EtcdConnectionConfig;
import dev.runbook.etcd.bbolt.CorruptPageException;
import dev.runbook.etcd.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.identity.Member;
import dev.runbook.etcd.identity.MemberId;
import dev.runbook.etcd.objects.StoredObject;
import dev.runbook.etcd.objects.UnstructuredObject;
import dev.runbook.etcd.snapshot.SnapshotFile;
import dev.runbook.etcd.store.MvccKeyValue;
import dev.runbook.transport.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** Reads the cluster membership from a host's own etcd member, or from the members that its API server uses. */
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

    public MembershipResult readMembership() {
        var member = facts.member();
        if (member.isPresent()) {
            return switch (member.get().live()) {
                case MemberStatusResult.ReachableMemberStatus status ->
                    new MembershipResult.MembershipReadSuccess(buildMembership(member.get(), status));
                case MemberStatusResult.UnreachableMemberStatus status -> readFromDatabase(member.get(), status);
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

    private MembershipResult readFromDatabase(MemberFacts member, MemberStatusResult.UnreachableMemberStatus status) {
        var database = member.databasePath();
        var memberProblem = "the member on this host is not responding (" + status.reason() + ")";
        var hint = "specify a different host, or pass a snapshot with --from FILE";
        try {
            return new MembershipResult.MembershipReadSuccess(readMemberList(node, database));
        } catch (MissingDatabaseException missing) {
            return createReadFailure(
                    "no-member-reachable",
                    memberProblem + ", and its database " + database + " is missing, empty or unreadable",
                    hint);
        } catch (CorruptPageException | IllegalArgumentException damaged) {
            return createReadFailure(
                    "no-member-reachable",
                    memberProblem + ", and its database " + database + " is corrupt: " + damaged.getMessage(),
                    hint);
        } catch (NodeUnreachableException lost) {
            return createReadFailure("unreachable", lost.formatMessageWithoutHost(facts.host()), lost.advice());
        }
    }

    /** Reads the membership of an external etcd cluster, using the API server's endpoints and client certificate. */
    private MembershipResult readThroughApiServer() {
        var server = ApiServerFacts.of(facts);
        var reasons = new ArrayList<String>();
        for (var url : server.flatMap(found -> found.flag("etcd-servers"))
                .map(urls -> urls.split(",", -1))
                .orElse(new String[0])) {
            var access = EtcdConnectionConfig.fromUrl(url, buildTlsFiles(server.orElseThrow()));
            if (access.isPresent()) {
                try (var reader = EtcdMemberClient.open(node, access.get())) {
                    return new MembershipResult.MembershipReadSuccess(buildMembership(url, reader));
                } catch (MemberUnreachableException | NodeUnreachableException e) {
                    reasons.add(url + ": " + e.getMessage());
                }
            }
        }
        if (!reasons.isEmpty()) {
            return createReadFailure(
                    "no-member-reachable",
                    "none of the etcd members used by the API server on this host is reachable: "
                            + String.join("; ", reasons),
                    "specify a host that runs etcd so that its data directory can be read, or pass a snapshot with"
                            + " --from FILE");
        }
        return facts.problems().stream().anyMatch(Problem::isError)
                ? new MembershipResult.MembershipReadFailure(List.of())
                : createReadFailure(
                        "no-control-plane-on-host",
                        "cannot discover the cluster from this host because it has neither an etcd member nor an API"
                                + " server",
                        "specify a control plane host, or pass a snapshot with --from FILE");
    }

    private static Optional<EtcdConnectionConfig.TlsFiles> buildTlsFiles(ApiServerFacts server) {
        var certificate = server.flag("etcd-certfile");
        var key = server.flag("etcd-keyfile");
        return Optional.of(new EtcdConnectionConfig.TlsFiles(
                server.flag("etcd-cafile"),
                certificate.isPresent() && key.isPresent()
                        ? Optional.of(new EtcdConnectionConfig.ClientCertificate(certificate.get(), key.get()))
                        : Optional.empty()));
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
    static final class MissingDatabaseException extends Exception {}

    /** Reads the member list from the database of an unreachable member, fetching only a few pages. */
    static ClusterMembership readMemberList(Node node, String path)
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
