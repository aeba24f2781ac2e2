package dev.runbook.etcd.backup.writer;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.backup.BackupSide;
import dev.runbook.etcd.backup.KnownSides;
import dev.runbook.etcd.backup.ListedMembers;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.EtcdMemberClient.MemberStatusReport;
import dev.runbook.etcd.cluster.client.MemberComparison;
import dev.runbook.etcd.cluster.client.MemberDialer;
import dev.runbook.etcd.cluster.client.MemberDialer.MemberEndpoint;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.cluster.lineage.ObservedMember;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.planning.EtcdAuthChecks;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** Selects the etcd member to back up over direct connections, without SSH, for example from a pod. */
public record BackupEndpointSelector(MemberDialer dialer, Optional<MemberDialer.TlsCredentials> tls) {
    /** The advice for a member that denies access. An endpoint does not reveal how the member authenticates clients. */
    public static final String AUTH_HINT =
            "authentication is enabled in etcd. If etcd runs with --client-cert-auth, use the certificate of an etcd user that has the root role. "
                    + EtcdAuthChecks.DISABLE_AUTH_HINT;

    /**
     * The member selected for the backup.
     *
     * @param name the member's name in the cluster
     * @param size the approximate snapshot size in bytes
     * @param warnings the reasons why other endpoints cannot be used or were not compared
     * @param side the side that the member belongs to
     */
    public record SelectedMember(
            EtcdConnectionConfig access, String name, long size, List<String> warnings, BackupSide side) {

        public SelectedMember {
            warnings = List.copyOf(warnings);
        }
    }

    /** The result of querying one endpoint. {@code skipReason} is empty if the member can be backed up. */
    private record EndpointQueryResult(
            EtcdConnectionConfig endpoint,
            Optional<MemberStatusReport> status,
            List<EtcdMemberClient.MemberListEntry> members,
            Optional<String> skipReason,
            Optional<MemberUnreachableReason> unreachableReason) {
        boolean isLeader() {
            return status.flatMap(MemberStatusReport::leaderId).equals(status.map(MemberStatusReport::memberId));
        }
    }

    /**
     * Selects one member of each side that has a leader, with the current side first. The members that only a member list
     * names count too, because a pod often knows only the member on its own host.
     *
     * @param earlier the backups in the store, which may know a side whose hosts are down
     * @throws NoSuitableMemberException if no member can be backed up
     */
    public List<SelectedMember> selectMembersForBackup(List<EtcdConnectionConfig> endpoints, KnownSides earlier)
            throws NoSuitableMemberException {
        var given = List.copyOf(
                NodeSet.runInParallel(endpoints, this::queryEndpoint).values());
        var skipReasons = given.stream()
                .flatMap(each -> each.skipReason().stream())
                .distinct()
                .toList();
        var warnings = new ArrayList<>(skipReasons);
        var all = new ArrayList<>(given);
        for (var other : NodeSet.runInParallel(listOtherEndpoints(given), this::queryEndpoint)
                .values()) {
            other.skipReason().ifPresent(reason -> warnings.add("warning: a member was not compared: " + reason));
            all.add(other);
        }
        var observed = new ArrayList<ObservedMember>();
        all.forEach(each -> each.status()
                .ifPresent(status ->
                        observed.add(ListedMembers.observe(each.endpoint().url(), status, each.members()))));
        var visible = CurrentCluster.decide(observed, List.of(), Optional.empty());
        observed.addAll(earlier.listAbsentMembers(visible));
        var answer = CurrentCluster.decide(observed, visible.selectRecords(earlier.listLineages()), Optional.empty());
        var selected = new ArrayList<SelectedMember>();
        for (var side : answer.sides()) {
            var usable = all.stream()
                    .filter(each -> each.skipReason().isEmpty()
                            && side.hosts().contains(each.endpoint().url()))
                    .toList();
            if (!usable.isEmpty()) {
                selected.add(selectMember(usable, given, BackupSide.of(answer, side), warnings));
                warnings.clear();
            }
        }
        if (selected.isEmpty()) {
            throw new NoSuitableMemberException(
                    "no member can be backed up: " + String.join("; ", skipReasons), suggestRemedy(given));
        }
        return selected;
    }

    /** Selects a member whose data the majority of its side has. Prefers a follower, because a snapshot causes load. */
    private SelectedMember selectMember(
            List<EndpointQueryResult> usable, List<EndpointQueryResult> given, BackupSide side, List<String> warnings)
            throws NoSuitableMemberException {
        var selectable = Collections.disjoint(usable, given)
                ? usable
                : usable.stream().filter(given::contains).toList();
        var majority = compareMembers(usable, selectable, warnings);
        var chosen = selectable.stream()
                .filter(each ->
                        majority.isEmpty() || majority.contains(each.endpoint().url()))
                .min(Comparator.comparing(EndpointQueryResult::isLeader))
                .orElseThrow();
        return new SelectedMember(
                chosen.endpoint(),
                lookUpMemberName(chosen),
                chosen.status().map(MemberStatusReport::databaseSize).orElse(0L),
                warnings,
                side);
    }

    /** Returns the URLs of the majority if the members of a side differ, and otherwise an empty list. */
    private List<String> compareMembers(
            List<EndpointQueryResult> members, List<EndpointQueryResult> selectable, List<String> warnings)
            throws NoSuitableMemberException {
        var usable = new LinkedHashMap<String, EtcdConnectionConfig>();
        members.forEach(each -> usable.put(each.endpoint().url(), each.endpoint()));
        var compared = MemberComparison.compare(
                List.copyOf(usable.keySet()),
                url -> dialer.dial(createDirectEndpoint(Objects.requireNonNull(usable.get(url))), Optional.empty()));
        compared.failures().forEach(reason -> warnings.add("warning: a member was not compared: " + reason));
        if (!compared.hasDiverged()) {
            return List.of();
        }
        var majority = compared.findMajority(compared.members().size());
        var difference = "the members have different data: " + String.join("; ", compared.describe());
        if (selectable.stream()
                .noneMatch(each -> majority.contains(each.endpoint().url()))) {
            throw new NoSuitableMemberException(
                    difference + "; no specified member belongs to a majority",
                    "run " + SuggestedCommand.of("doctor").withInventory().inBackticks()
                            + " to find the member with the wrong data");
        }
        warnings.add(
                "warning: " + difference + ". The backup is taken from a member that agrees with the majority. Run "
                        + SuggestedCommand.of("doctor").withInventory().inBackticks());
        return majority;
    }

    private List<EtcdConnectionConfig> listOtherEndpoints(List<EndpointQueryResult> given) {
        return given.stream()
                .filter(each -> each.skipReason().isEmpty())
                .flatMap(first -> first.members().stream()
                        .filter(member -> given.stream()
                                .noneMatch(each -> member.clientUrls()
                                                .contains(each.endpoint().url())
                                        || each.status()
                                                .filter(status ->
                                                        status.memberId().equals(member.id()))
                                                .isPresent()))
                        .flatMap(member -> member.clientUrls().stream().limit(1))
                        .flatMap(url -> EtcdConnectionConfig.fromUrl(
                                url, first.endpoint().tls())
                                .stream()))
                .distinct()
                .toList();
    }

    /** Returns the connection details for reaching an etcd member directly, without an SSH tunnel. */
    MemberEndpoint createDirectEndpoint(EtcdConnectionConfig endpoint) {
        return new MemberEndpoint(
                endpoint.host(), endpoint.port(), endpoint, endpoint.tls().flatMap(_ -> tls));
    }

    private EndpointQueryResult queryEndpoint(EtcdConnectionConfig endpoint) {
        try (var reader = dialer.dial(createDirectEndpoint(endpoint), Optional.empty())) {
            var status = reader.readStatus();
            var skipReason = status.learner()
                    ? Optional.of("the member at " + endpoint.url() + " is a learner and may not have all the data")
                    : status.leaderId().isEmpty()
                            ? Optional.of(
                                    "the member at " + endpoint.url() + " has no leader, so its data may be stale")
                            : Optional.<String>empty();
            return new EndpointQueryResult(
                    endpoint,
                    Optional.of(status),
                    skipReason.isEmpty() ? reader.listMembers() : List.of(),
                    skipReason,
                    Optional.empty());
        } catch (MemberUnreachableException e) {
            return new EndpointQueryResult(
                    endpoint,
                    Optional.empty(),
                    List.of(),
                    Optional.of(String.valueOf(e.getMessage())),
                    Optional.of(e.reason()));
        }
    }

    private static String lookUpMemberName(EndpointQueryResult chosen) {
        var id = chosen.status().map(MemberStatusReport::memberId).orElse("");
        return chosen.members().stream()
                .filter(member -> member.id().equals(id))
                .map(EtcdMemberClient.MemberListEntry::name)
                .findFirst()
                .orElse(chosen.endpoint().host());
    }

    private static String suggestRemedy(List<EndpointQueryResult> results) {
        if (results.stream().anyMatch(each -> each.status().isPresent())) {
            return "start the other members unless a restore has stopped them, or specify their endpoints as well";
        }
        var unreachableReasons = results.stream()
                .flatMap(each -> each.unreachableReason().stream())
                .collect(Collectors.toSet());
        return unreachableReasons.contains(MemberUnreachableReason.TLS)
                ? "pass the CA that signed the etcd certificates and a client certificate and key that etcd trusts;"
                        + " the endpoint must use a name or address listed in the etcd certificate"
                : unreachableReasons.contains(MemberUnreachableReason.DENIED)
                        ? AUTH_HINT
                        : "check that etcd is running and listening on the endpoint, that the scheme (http or https)"
                                + " is correct, and that no firewall blocks the connection";
    }
}
