package dev.runbook.etcd.doctor.diagnosis;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.ETCD;
import static dev.runbook.etcd.doctor.diagnosis.Premise.ObservationSource.FILES;
import static dev.runbook.etcd.doctor.diagnosis.Premise.ObservationSource.PEERS;

import dev.runbook.api.model.Severity;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds running members that do not respond at their URL in the member list, but at the URL in their configuration.
 * Once a member has data, its peers dial only the URL in the member list, whatever the configuration says.
 */
record PeerUrlChecks(ClusterView cluster, ShellCommandBuilder commands) {
    private static final Set<CauseKind> CONSEQUENCES = EnumSet.of(
            CauseKind.CERTIFICATE_REJECTED,
            CauseKind.MEMBER_NOT_RESPONDING,
            CauseKind.INVENTORY_MISMATCH,
            CauseKind.UNKNOWN);

    private record Mismatch(HostFacts host, MemberFacts member, ClusterMember entry) {
        String listed() {
            return String.join(",", entry.peerUrls());
        }

        String configured() {
            return String.join(",", member.peerUrls());
        }
    }

    /** Returns the causes, with a mismatch in place of the symptoms that it explains. */
    List<Cause> explain(List<Cause> causes) {
        var mismatches = new ArrayList<Mismatch>();
        for (var host : cluster.etcdHosts()) {
            findMismatch(host).ifPresent(mismatches::add);
        }
        if (mismatches.isEmpty()) {
            return causes;
        }
        var hosts = mismatches.stream().map(found -> found.host().host()).toList();
        var explained = new ArrayList<>(causes);
        explained.removeIf(cause -> CONSEQUENCES.contains(cause.kind())
                && List.of("", ETCD).contains(cause.component())
                && !cause.hosts().isEmpty()
                && hosts.containsAll(cause.hosts()));
        if (cluster.hasQuorum()) {
            for (var mismatch : mismatches) {
                explained.add(describe(List.of(mismatch), List.of(buildUpdateStep(mismatch), buildRevertStep())));
            }
        } else {
            explained.add(describe(mismatches, listStepsWithoutQuorum(mismatches.size())));
        }
        return explained;
    }

    private Optional<Mismatch> findMismatch(HostFacts host) {
        var entry = cluster.findEntryOfOwnId(host);
        if (entry.isEmpty()
                || cluster.listRecordedMembers().size() == 1
                || cluster.dataStateOf(host) != ClusterView.MemberDataState.INTACT
                || cluster.evidenceOf(host).lock().isPresent()) {
            return Optional.empty();
        }
        var member = host.member().orElseThrow();
        var listed = entry.get().peerUrls();
        // A member may well listen at both URLs, for example if one has its name and the other its address.
        boolean isServed = listensWithSchemeOf(member, listed) && cluster.respondsToPeers(entry.get());
        return Collections.disjoint(PeerUrls.normalize(listed), PeerUrls.normalize(member.peerUrls()))
                        && cluster.canReach(host, member.peerUrls())
                        && !isServed
                ? Optional.of(new Mismatch(host, member, entry.get()))
                : Optional.empty();
    }

    /** A probe cannot tell, because it counts the error that a plain port sends to a TLS client as a response. */
    private static boolean listensWithSchemeOf(MemberFacts member, List<String> urls) {
        var listening = String.join(",", member.listenPeerUrls());
        return urls.stream().anyMatch(url -> listening.contains(url.startsWith("https:") ? "https:" : "http:"));
    }

    private Cause describe(List<Mismatch> mismatches, List<NextStep> steps) {
        var evidence = new ArrayList<String>();
        for (var found : mismatches) {
            var file = cluster.configurationOf(found.host())
                    .find(ETCD, "--initial-advertise-peer-urls")
                    .map(setting -> " in " + setting.file())
                    .orElse("");
            evidence.add("The member list has " + found.listed() + " for "
                    + found.host().host() + ", which is configured with " + found.configured() + file + ".");
        }
        evidence.add("The members dial only the URLs in the member list. A change of the configuration does not update"
                + " that list.");
        return new Cause(
                CauseKind.PEER_URL_MISMATCH,
                Severity.ERROR,
                mismatches.stream().map(found -> found.host().host()).toList(),
                "the member list has other peer URLs than the configuration, and no member serves those URLs",
                evidence,
                steps);
    }

    private NextStep buildUpdateStep(Mismatch mismatch) {
        var leader = Collections.max(cluster.healthyHosts(), Comparator.comparing(HostFacts::isLeader));
        return NextStep.createHarmlessStep(
                "If the configuration is right, write its URL into the member list.",
                commands.formatEtcdctl(
                        leader, "member", "update", mismatch.entry().id(), "--peer-urls=" + mismatch.configured()));
    }

    private static NextStep buildRevertStep() {
        return NextStep.createManualStep("Make each member serve its URL in the member list again: set"
                + " --initial-advertise-peer-urls to that URL, give --listen-peer-urls the same scheme and port, and"
                + " restart etcd. This loses no data. To change a URL afterwards, run `etcdctl member update` for one"
                + " member at a time, before you restart that member with the new URL.");
    }

    /** Without quorum, the member list cannot be updated. A restore builds a new list from the configuration. */
    private List<NextStep> listStepsWithoutQuorum(int mismatches) {
        int intact =
                cluster.etcdHostsWithData(ClusterView.MemberDataState.INTACT).size();
        // Data that was not examined may have writes that a restore would lose. A minority does not explain
        // why there is no quorum, so the repair of the other members may bring it back.
        if (intact < cluster.listRecordedMembers().size() || 2 * mismatches < intact) {
            return List.of(buildRevertStep());
        }
        var premise = Premise.of("the members cannot reach each other at the URLs in the member list")
                .supportIf(true, FILES, "the configuration has other URLs")
                .supportIf(true, PEERS, "no host is served at the listed URLs");
        var restore = NextStep.createRestoreStep(
                        "To use the configured URLs at once, restore the cluster from the member with the newest data.",
                        // The data records the old URLs, which a restore would take for those of another cluster.
                        List.of(commands.formatApply("restore-lost-quorum", "allow=snapshot-member-mismatch")),
                        "the API stays unavailable until the restore ends; the history of revisions is lost, but no"
                                + " acknowledged write")
                .withDataLoss(List.of(premise));
        return List.of(buildRevertStep(), restore);
    }
}
