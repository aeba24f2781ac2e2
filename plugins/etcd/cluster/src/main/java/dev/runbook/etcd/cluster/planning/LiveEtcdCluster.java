package dev.runbook.etcd.cluster.planning;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.StepPlan;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.cluster.etcdctl.EtcdctlConnection;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import dev.runbook.etcd.cluster.lineage.ClusterSide;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.core.identity.InitialCluster;
import dev.runbook.etcd.core.identity.PeerUrl;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The etcd cluster whose membership a step changes, as reported by the members that have a leader. {@code serving} maps
 * the IDs of those members to their hosts.
 */
public record LiveEtcdCluster(
        String id, Optional<String> leader, List<ClusterMember> members, Map<String, HostFacts> serving) {
    /** The problem code for members that form several clusters. */
    public static final String SEVERAL_CLUSTERS = "members-in-different-clusters";

    /**
     * Plans a step for the cluster that the healthy etcd members belong to. Fails if no member is healthy or the
     * members belong to different clusters.
     */
    public static StepPlan planStepWithLiveCluster(
            ControlPlaneContext context, Function<LiveEtcdCluster, StepPlan> plan) {
        return planStepIgnoringMemberOnHost(context, "", plan);
    }

    /** Plans a step like {@link #planStepWithLiveCluster}, but ignores the etcd member on the given host. */
    public static StepPlan planStepIgnoringMemberOnHost(
            ControlPlaneContext context, String excludedHost, Function<LiveEtcdCluster, StepPlan> plan) {
        var serving = new TreeMap<String, HostFacts>();
        var healthyHosts = new ArrayList<String>();
        var answer = context.cluster().findCurrent();
        for (var host : context.cluster().hosts().values()) {
            var status = host.findMemberStatusIfLeaderKnown();
            if (status.isPresent() && !host.host().equals(excludedHost) && !answer.isObsolete(host.host())) {
                serving.put(status.get().memberId(), host);
                healthyHosts.add(host.host());
            }
        }
        if (context.cluster().memberStatuses().findAny().isEmpty()
                && context.cluster().hosts().values().stream().anyMatch(MemberDiagnostics::hasFailedTunnel)) {
            return StepPlan.PlanningFailure.createFailure(Problem.onCommandLine(
                    "no-member-reachable",
                    "no member can be queried: " + MemberDiagnostics.describeUnreachableReasons(context),
                    MemberDiagnostics.suggestFix(context)));
        }
        if (healthyHosts.isEmpty() && answer.listObsolete().stream().anyMatch(ClusterSide::hasLeader)) {
            return StepPlan.PlanningFailure.createFailure(Problem.onCommandLine(
                    SEVERAL_CLUSTERS,
                    "cannot change the member list, because the other members that have a leader are obsolete: "
                            + answer.describe(),
                    SuggestedCommands.adviseOnOtherSides(context.cluster())));
        }
        if (healthyHosts.isEmpty()) {
            return StepPlan.PlanningFailure.createFailure(Problem.onCommandLine(
                    "no-quorum",
                    "cannot change the member list without quorum: no other reachable member has a leader",
                    MemberDiagnostics.START_MEMBERS_HINT
                            + "; if a majority of the members is permanently lost, restore with "
                            + SuggestedCommands.formatApplyCommand(context.cluster(), "restore-lost-quorum")));
        }
        if (answer.listServing().stream()
                        .filter(side -> !Collections.disjoint(side.listServingHosts(), healthyHosts))
                        .count()
                > 1) {
            return StepPlan.PlanningFailure.createFailure(Problem.onCommandLine(
                    SEVERAL_CLUSTERS,
                    "the healthy members belong to different clusters: " + answer.describe(),
                    SuggestedCommands.adviseOnOtherSides(context.cluster())));
        }
        var first = context.cluster().of(healthyHosts.getFirst()).memberStatus().orElseThrow();
        return plan.apply(new LiveEtcdCluster(first.clusterId(), first.leaderId(), first.members(), serving));
    }

    public Optional<ClusterMember> findMemberListEntry(MemberFacts member) {
        return member.findInMemberList(members);
    }

    public List<ClusterMember> findByNameOrId(String nameOrId) {
        return members.stream()
                .filter(member -> member.id().equals(nameOrId) || member.name().equals(nameOrId))
                .toList();
    }

    /**
     * Returns the value of {@code --initial-cluster}. Omits the given members, and unstarted members because they have
     * no name.
     */
    public InitialCluster buildInitialCluster(Collection<ClusterMember> removed) {
        var urls = new TreeMap<String, List<PeerUrl>>();
        members.stream()
                .filter(member -> !removed.contains(member) && !member.name().isEmpty())
                .forEach(member -> urls.put(
                        member.name(),
                        member.peerUrls().stream().map(PeerUrl::new).toList()));
        return new InitialCluster(urls);
    }

    public boolean isServing(ClusterMember member) {
        return serving.containsKey(member.id());
    }

    public Quorum quorum() {
        return computeQuorumWithoutMembers(_ -> false);
    }

    public Quorum computeQuorumWithoutMembers(Predicate<ClusterMember> removed) {
        var voters = members.stream()
                .filter(member -> !member.learner() && !removed.test(member))
                .toList();
        return new Quorum(
                voters.size(), (int) voters.stream().filter(this::isServing).count());
    }

    /**
     * Returns the settings that a host uses to connect to the healthy etcd members. The host authenticates with its own
     * certificate, of a type (such as peer or server) that a healthy member is known to accept.
     *
     * @param own the host's member, which need not be running
     */
    public EtcdctlConnection buildConnection(MemberFacts own, EtcdTool.EtcdBinary etcdctl) {
        var others = serving.values().stream()
                .flatMap(host -> host.member().stream())
                .toList();
        var tls = others.getFirst()
                .access()
                .tls()
                .flatMap(accepted -> findTlsFilesByFlagName(accepted, others.getFirst(), own));
        return new EtcdctlConnection(
                etcdctl,
                others.stream()
                        .map(MemberFacts::buildRemoteConnectionConfig)
                        .map(access -> new EtcdConnectionConfig(access.host(), access.port(), tls))
                        .toList());
    }

    /** Returns this host's equivalents of the TLS files that work for another etcd member, matched by flag name. */
    private static Optional<EtcdConnectionConfig.TlsFiles> findTlsFilesByFlagName(
            EtcdConnectionConfig.TlsFiles accepted, MemberFacts other, MemberFacts own) {
        var identity = accepted.identity()
                .map(files -> other.flags().entrySet().stream()
                        .filter(flag -> flag.getValue().equals(files.certificate()))
                        .map(flag -> flag.getKey().replaceFirst("cert-file$", ""))
                        .filter(flagPrefix -> own.flags().containsKey(flagPrefix + "cert-file")
                                && own.flags().containsKey(flagPrefix + "key-file"))
                        .sorted()
                        .findFirst()
                        .map(flagPrefix -> new EtcdConnectionConfig.ClientCertificate(
                                own.flags().getOrDefault(flagPrefix + "cert-file", ""),
                                own.flags().getOrDefault(flagPrefix + "key-file", "")))
                        .orElse(files));
        return Optional.of(new EtcdConnectionConfig.TlsFiles(
                own.access()
                        .tls()
                        .flatMap(EtcdConnectionConfig.TlsFiles::caFile)
                        .or(accepted::caFile),
                identity));
    }

    /** Returns the member's name, or its peer URLs if the member has no name because it never started. */
    public static String formatMemberName(ClusterMember member) {
        return member.name().isEmpty() ? String.join(", ", member.peerUrls()) : member.name();
    }

    public String describeMembers() {
        return "cluster " + id + ": "
                + members.stream()
                        .map(member ->
                                formatMemberName(member) + " (" + member.id() + (member.learner() ? ", learner" : "")
                                        + (isServing(member) ? "" : ", down")
                                        + (leader.filter(member.id()::equals).isPresent() ? ", leader" : "") + ")")
                        .collect(Collectors.joining(", "));
    }

    public record Quorum(int voters, int serving) {
        public int requiredVoters() {
            return voters / 2 + 1;
        }

        public boolean hasMajority() {
            return serving >= requiredVoters();
        }

        public Quorum withAddedMember() {
            return new Quorum(voters + 1, serving + 1);
        }

        @Override
        public String toString() {
            return serving + " of " + CountFormatter.format(voters, "voting member") + " healthy, quorum is "
                    + requiredVoters();
        }
    }
}
