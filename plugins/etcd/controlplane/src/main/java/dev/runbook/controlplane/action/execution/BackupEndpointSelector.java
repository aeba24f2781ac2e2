package dev.runbook.controlplane.action.execution;

import dev.runbook.controlplane.client.EtcdMemberClient;
import dev.runbook.controlplane.client.EtcdMemberClient.MemberStatusReport;
import dev.runbook.controlplane.client.MemberComparison;
import dev.runbook.controlplane.client.MemberDialer;
import dev.runbook.controlplane.client.MemberDialer.MemberEndpoint;
import dev.runbook.controlplane.client.MemberUnreachableException;
import dev.runbook.controlplane.facts.MemberUnreachableReason;
import dev.runbook.controlplane.model.EtcdConnectionConfig;
import dev.runbook.transport.NodeSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** Selects the etcd member to back up over direct connections, without SSH, for example from a pod. */
public record BackupEndpointSelector(MemberDialer dialer, Optional<MemberDialer.TlsCredentials> tls) {
    /**
     * The member selected for the backup.
     *
     * @param name the member's name in the cluster
     * @param revision the highest revision of all members that responded
     * @param size the approximate snapshot size in bytes
     * @param warnings the reasons why other endpoints cannot be used or were not compared
     */
    public record SelectedMember(
            EtcdConnectionConfig access, String name, long revision, long size, List<String> warnings) {
        public SelectedMember {
            warnings = List.copyOf(warnings);
        }
    }

    /** The result of querying one endpoint. {@code skipReason} is empty if the member can be backed up. */
    private record EndpointQueryResult(
            EtcdConnectionConfig endpoint,
            Optional<MemberStatusReport> status,
            Optional<String> skipReason,
            Optional<MemberUnreachableReason> unreachableReason) {
        boolean isLeader() {
            return status.flatMap(MemberStatusReport::leaderId).equals(status.map(MemberStatusReport::memberId));
        }
    }

    /**
     * Compares the members, and selects one whose data the majority has. Prefers a follower, because taking a snapshot
     * puts load on the member.
     *
     * @throws NoSuitableMemberException if no member can be backed up, or if the endpoints belong to different clusters
     */
    public SelectedMember selectMemberForBackup(List<EtcdConnectionConfig> endpoints) throws NoSuitableMemberException {
        var results = List.copyOf(
                NodeSet.runInParallel(endpoints, this::queryEndpoint).values());
        requireSingleCluster(results);
        var skipReasons = results.stream()
                .flatMap(each -> each.skipReason().stream())
                .distinct()
                .toList();
        var warnings = new ArrayList<>(skipReasons);
        var usable = new LinkedHashMap<String, EtcdConnectionConfig>();
        results.stream()
                .filter(each -> each.skipReason().isEmpty())
                .forEach(each -> usable.put(each.endpoint().url(), each.endpoint()));
        var compared = MemberComparison.compare(
                List.copyOf(usable.keySet()),
                url -> dialer.dial(createDirectEndpoint(Objects.requireNonNull(usable.get(url)))));
        var majority = compared.findMajority(compared.members().size());
        if (compared.hasDiverged() && majority.isEmpty()) {
            throw new NoSuitableMemberException(
                    "the members have different data, and no majority agrees: "
                            + String.join("; ", compared.describe()),
                    "run `runbook doctor`. To back up one of these members anyway, specify only its endpoint");
        }
        if (compared.hasDiverged()) {
            warnings.add("warning: the members have different data, so the backup comes from the majority: "
                    + String.join("; ", compared.describe()) + ". Run `runbook doctor`");
        }
        compared.failures().forEach(reason -> warnings.add("warning: a member was not compared: " + reason));
        var chosen = results.stream()
                .filter(each -> each.skipReason().isEmpty())
                .filter(each ->
                        majority.isEmpty() || majority.contains(each.endpoint().url()))
                .min(Comparator.comparing(EndpointQueryResult::isLeader))
                .orElseThrow(() -> new NoSuitableMemberException(
                        "no member can be backed up: " + String.join("; ", skipReasons), suggestRemedy(results)));
        long revision = results.stream()
                .flatMap(each -> each.status().stream())
                .mapToLong(MemberStatusReport::revision)
                .max()
                .orElse(0);
        return new SelectedMember(
                chosen.endpoint(),
                lookUpMemberName(chosen),
                revision,
                chosen.status().map(MemberStatusReport::databaseSize).orElse(0L),
                warnings);
    }

    /** Returns the connection details for reaching an etcd member directly, without an SSH tunnel. */
    MemberEndpoint createDirectEndpoint(EtcdConnectionConfig endpoint) {
        return new MemberEndpoint(
                endpoint.host(), endpoint.port(), endpoint, endpoint.tls().flatMap(_ -> tls));
    }

    private EndpointQueryResult queryEndpoint(EtcdConnectionConfig endpoint) {
        try (var reader = dialer.dial(createDirectEndpoint(endpoint))) {
            var status = reader.readStatus();
            var skipReason = status.learner()
                    ? Optional.of("the member at " + endpoint.url() + " is a learner and may not have all the data")
                    : status.leaderId().isEmpty()
                            ? Optional.of(
                                    "the member at " + endpoint.url() + " has no leader, so its data may be stale")
                            : Optional.<String>empty();
            return new EndpointQueryResult(endpoint, Optional.of(status), skipReason, Optional.empty());
        } catch (MemberUnreachableException e) {
            return new EndpointQueryResult(
                    endpoint, Optional.empty(), Optional.of(String.valueOf(e.getMessage())), Optional.of(e.reason()));
        }
    }

    private String lookUpMemberName(EndpointQueryResult chosen) throws NoSuitableMemberException {
        try (var reader = dialer.dial(createDirectEndpoint(chosen.endpoint()))) {
            var id = chosen.status().map(MemberStatusReport::memberId).orElse("");
            return reader.listMembers().stream()
                    .filter(member -> member.id().equals(id))
                    .map(EtcdMemberClient.MemberListEntry::name)
                    .findFirst()
                    .orElse(chosen.endpoint().host());
        } catch (MemberUnreachableException e) {
            throw new NoSuitableMemberException(
                    String.valueOf(e.getMessage()),
                    "check that a majority of the members are running, then retry the command");
        }
    }

    private static void requireSingleCluster(List<EndpointQueryResult> results) throws NoSuitableMemberException {
        var byCluster = results.stream()
                .filter(each -> each.status().isPresent())
                .collect(Collectors.groupingBy(
                        each -> each.status().orElseThrow().clusterId(),
                        Collectors.mapping(each -> each.endpoint().url(), Collectors.joining(", "))));
        if (byCluster.size() > 1) {
            throw new NoSuitableMemberException(
                    "the endpoints belong to " + byCluster.size() + " different clusters: "
                            + byCluster.entrySet().stream()
                                    .map(cluster -> cluster.getValue() + " in cluster " + cluster.getKey())
                                    .sorted()
                                    .collect(Collectors.joining("; ")),
                    "specify endpoints from a single cluster. If these endpoints should be in the same cluster, a"
                            + " member was restored or started separately from the others");
        }
    }

    private static String suggestRemedy(List<EndpointQueryResult> results) {
        if (results.stream().anyMatch(each -> each.status().isPresent())) {
            return "start the other members, or specify their endpoints as well";
        }
        var unreachableReasons = results.stream()
                .flatMap(each -> each.unreachableReason().stream())
                .collect(Collectors.toSet());
        return unreachableReasons.contains(MemberUnreachableReason.TLS)
                ? "pass the CA that signed the etcd certificates and a client certificate and key that etcd trusts;"
                        + " the endpoint must use a name or address listed in the etcd certificate"
                : unreachableReasons.contains(MemberUnreachableReason.DENIED)
                        ? "use the certificate of an etcd user that has the root role"
                        : "check that etcd is running and listening on the endpoint, that the scheme (http or https)"
                                + " is correct, and that no firewall blocks the connection";
    }
}
