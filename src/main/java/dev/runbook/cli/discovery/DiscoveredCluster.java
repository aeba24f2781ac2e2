package dev.runbook.cli.discovery;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.etcd.cluster.discovery.ClusterDiscoverer;
import dev.runbook.etcd.cluster.discovery.DiscoveredHost;
import dev.runbook.etcd.cluster.discovery.MemberHostMatcher;
import dev.runbook.etcd.cluster.discovery.MemberReference;
import dev.runbook.etcd.cluster.discovery.MembershipConflict;
import dev.runbook.etcd.cluster.discovery.MembershipConflict.Kind;
import dev.runbook.etcd.cluster.snapshot.CachingSnapshotReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The hosts that were discovered from one host, and the user's choices if another source contradicts them.
 *
 * @param seed the address that the user has specified
 * @param nextCommand builds the command that proceeds with a given inventory
 */
record DiscoveredCluster(
        String seed,
        SshLoginSettings login,
        ClusterDiscoverer<UsageException> discoverer,
        MemberHostMatcher hosts,
        Function<Path, SuggestedCommand> nextCommand) {

    /** Compares the member list with the sources on the hosts and with the saved inventories. */
    List<MembershipConflict> findConflicts() throws UsageException {
        var isInCluster = discoverer.createAddressMatcher(hosts);
        var conflicts = new ArrayList<>(
                discoverer.findConflicts(hosts, savedInventories().listMembers(isInCluster, login.port())));
        var addresses = conflicts.stream()
                .map(conflict -> conflict.host().address().orElseThrow())
                .toList();
        // A host that is down cannot show that an SSH alias is its own.
        conflicts.removeIf(conflict -> conflict.kind() == Kind.UNCHECKED
                && login.resolveAlias(conflict.host().address().orElseThrow())
                        .filter(isInCluster.or(addresses::contains))
                        .isPresent());
        return conflicts;
    }

    /** Compares the member list with each snapshot that a plan has read. */
    List<Problem> checkSnapshots(PlanResult.PreparedPlan plan) throws UsageException {
        var reader = CachingSnapshotReader.of(plan.files());
        var references = new ArrayList<MemberReference>();
        for (var snapshot : reader.listSnapshots()) {
            var urls = new ArrayList<>(snapshot.peerUrls());
            snapshot.leftovers().zombies().forEach(urls::remove);
            references.addAll(MemberReference.fromUrls(urls, "the snapshot " + reader.describeOrigin(snapshot.path())));
        }
        var conflicts = discoverer.findConflicts(hosts, references);
        return conflicts.isEmpty() ? List.of() : explainRefusal(conflicts);
    }

    /**
     * Returns whether the conflicts are those of a working cluster with replaced hosts. Such hosts no longer respond, but
     * stay in the {@code --initial-cluster} of their peers.
     */
    boolean isReadableDespite(List<MembershipConflict> conflicts) {
        return hosts.isEstablishedCluster()
                && conflicts.stream().allMatch(conflict -> conflict.kind() == Kind.UNCHECKED);
    }

    /** Returns whether every host is a former peer. In a split cluster, a host that does not respond counts as one. */
    static boolean isDiagnosableDespite(List<MembershipConflict> conflicts) {
        boolean isSplit = conflicts.stream().anyMatch(conflict -> conflict.kind() == Kind.SPLIT);
        return conflicts.stream()
                .allMatch(conflict -> conflict.isConfirmedPeer() || (isSplit && conflict.kind() == Kind.UNCHECKED));
    }

    static List<Problem> describe(List<MembershipConflict> conflicts) {
        return conflicts.stream()
                .map(conflict -> Problem.onHost(
                        conflict.host().address().orElseThrow(), "member-outside-cluster", conflict.evidence(), ""))
                .toList();
    }

    /** Returns the evidence, followed by the commands that proceed. Saves the inventories for those commands. */
    List<Problem> explainRefusal(List<MembershipConflict> conflicts) throws UsageException {
        var listed = listHostsOfMemberList(conflicts);
        var all = listAllHosts(conflicts);
        boolean isSplit = conflicts.stream().anyMatch(conflict -> conflict.kind() == Kind.SPLIT);
        boolean hasUnidentifiedPeer =
                conflicts.stream().anyMatch(conflict -> conflict.kind() == Kind.UNIDENTIFIED_PEER);
        var hint = new ArrayList<String>();
        if (isSplit || !all.equals(listed)) {
            hint.add("if " + formatNames(all) + " belong to one cluster, run "
                    + nextCommand.apply(saveAllHosts(conflicts)).inBackticks());
        } else if (hasUnidentifiedPeer) {
            var file = saveAllHosts(conflicts);
            hint.add("specify another host of the cluster. Alternatively, add the missing hosts to " + file
                    + ", and only then run " + nextCommand.apply(file).inBackticks());
        } else {
            hint.add("if the cluster has more hosts, add them to the inventory of the following command");
        }
        // To proceed without a peer that is known to run would leave two clusters.
        if (!isSplit && !hasUnidentifiedPeer) {
            var file = savedInventories()
                    .saveProposal(seed + "-listed", login.renderInventory(hosts.membership(), listed));
            hint.add("If you have verified that the cluster consists only of " + formatNames(listed) + ", run "
                    + nextCommand.apply(file).inBackticks());
        }
        if (login.options().acceptNewHostKeys
                && conflicts.stream().anyMatch(conflict -> conflict.kind() == Kind.UNCHECKED)) {
            hint.add("Hosts outside the member list need a known host key, even with --accept-new-host-keys");
        }
        var problems = new ArrayList<>(describe(conflicts));
        problems.add(Problem.onCommandLine(
                "discovery-ambiguous",
                "cannot determine the hosts of the cluster from " + seed + ", because other sources contradict "
                        + hosts.membership().source(),
                String.join(". ", hint)));
        return problems;
    }

    /** Saves an inventory that also has the hosts of the conflicts, except those of another cluster. */
    Path saveAllHosts(List<MembershipConflict> conflicts) throws UsageException {
        return savedInventories()
                .saveProposal(
                        seed + "-all",
                        "# Review this file. The sources of the discovery disagree about the hosts of this cluster.\n"
                                + login.renderInventory(hosts.membership(), listAllHosts(conflicts)));
    }

    private List<DiscoveredHost> listHostsOfMemberList(List<MembershipConflict> conflicts) {
        var listed = new ArrayList<>(hosts.listHosts());
        for (var conflict : conflicts) {
            if (conflict.kind() == Kind.OTHER_CLUSTER) {
                listed.removeIf(host -> host.member().isPresent()
                        && host.address().equals(conflict.host().address()));
            }
        }
        return listed;
    }

    private List<DiscoveredHost> listAllHosts(List<MembershipConflict> conflicts) {
        var all = new ArrayList<>(listHostsOfMemberList(conflicts));
        for (var conflict : conflicts) {
            if (conflict.isConfirmedPeer() || conflict.kind() == Kind.UNCHECKED) {
                var added = conflict.host();
                all.removeIf(host -> host.address().equals(added.address()));
                var name = added.name();
                for (int attempt = 1; hasHostNamed(all, name); attempt++) {
                    name = added.address().orElseThrow() + (attempt == 1 ? "" : "-" + attempt);
                }
                all.add(added.withName(name));
            }
        }
        return all;
    }

    private static boolean hasHostNamed(List<DiscoveredHost> hosts, String name) {
        return hosts.stream().anyMatch(host -> host.name().equals(name));
    }

    private SavedInventories savedInventories() {
        return new SavedInventories(login.options());
    }

    static String formatNames(List<DiscoveredHost> hosts) {
        return String.join(", ", hosts.stream().map(DiscoveredHost::name).toList());
    }
}
