package dev.runbook.steps.shared;

import dev.runbook.etcd.identity.InitialCluster;
import dev.runbook.etcd.identity.PeerUrl;
import dev.runbook.facts.HostFacts;
import dev.runbook.facts.LiveMember.Answers;
import dev.runbook.facts.LiveMember.Peer;
import dev.runbook.facts.MemberFacts;
import dev.runbook.model.EtcdAccess;
import dev.runbook.model.EtcdTool;
import dev.runbook.model.Problem;
import dev.runbook.model.action.MembershipAction.Through;
import dev.runbook.step.StepContext;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The cluster whose member list a step changes, as members that know a leader see it.
 *
 * @param serving hosts of these members, by member ID
 */
public record ServingCluster(String id, Optional<String> leader, List<Peer> members, Map<String, HostFacts> serving) {
    /** The cluster, or why its member list cannot be changed. */
    public sealed interface Found {
        record Serves(ServingCluster cluster) implements Found {}

        record Refused(Problem problem) implements Found {}
    }

    /**
     * Finds it.
     *
     * @param except a host whose own member does not count
     */
    public static Found without(StepContext context, String except) {
        var serving = new TreeMap<String, HostFacts>();
        var answers = new ArrayList<Answers>();
        context.cluster()
                .hosts()
                .forEach((host, facts) -> facts.answer()
                        .filter(_ -> !host.equals(except))
                        .filter(answer -> answer.leaderId().isPresent())
                        .ifPresent(answer -> {
                            serving.put(answer.memberId(), facts);
                            answers.add(answer);
                        }));
        if (answers.isEmpty()) {
            return new Found.Refused(Problem.ofCall(
                    "no-quorum",
                    "no other member that answers knows a leader: a cluster without quorum changes no member list",
                    MemberSilence.START + "; where a majority is lost for good, restore with "
                            + SuggestedCommands.apply(context.cluster(), "restore-lost-quorum")));
        }
        var clusters = answers.stream().map(Answers::clusterId).distinct().toList();
        if (clusters.size() > 1) {
            return new Found.Refused(Problem.ofCall(
                    "two-clusters",
                    "the members that serve are of different clusters: " + String.join(", ", clusters),
                    "name the hosts of one cluster only, in the inventory or with --limit"));
        }
        var first = answers.getFirst();
        return new Found.Serves(new ServingCluster(first.clusterId(), first.leaderId(), first.members(), serving));
    }

    /** The entry of a host's member. */
    public Optional<Peer> entryOf(MemberFacts member) {
        return member.entryIn(members);
    }

    /** By name or ID, as {@code etcdctl member list} prints them. */
    public List<Peer> named(String nameOrId) {
        return members.stream()
                .filter(member -> member.id().equals(nameOrId) || member.name().equals(nameOrId))
                .toList();
    }

    /** The members without some, for {@code --initial-cluster}. One that never started has no name yet, and is left out. */
    public InitialCluster initialCluster(Collection<Peer> gone) {
        var urls = new TreeMap<String, List<PeerUrl>>();
        members.stream()
                .filter(member -> !gone.contains(member) && !member.name().isEmpty())
                .forEach(member -> urls.put(
                        member.name(),
                        member.peerUrls().stream().map(PeerUrl::new).toList()));
        return new InitialCluster(urls);
    }

    public boolean serves(Peer member) {
        return serving.containsKey(member.id());
    }

    public Quorum quorum() {
        return quorumWithout(_ -> false);
    }

    /** Of the voters that remain without some. */
    public Quorum quorumWithout(Predicate<Peer> gone) {
        var voters = members.stream()
                .filter(member -> !member.learner() && !gone.test(member))
                .toList();
        return new Quorum(
                voters.size(), (int) voters.stream().filter(this::serves).count());
    }

    /**
     * How a host reaches the members that serve, with its own certificate of the kind that they accept from their own hosts.
     *
     * @param own the host's member, running or not
     */
    public Through through(MemberFacts own, EtcdTool.Plain etcdctl) {
        var others = serving.values().stream()
                .flatMap(host -> host.member().stream())
                .toList();
        var tls = others.getFirst().access().tls().flatMap(accepted -> alike(accepted, others.getFirst(), own));
        return new Through(
                etcdctl,
                others.stream()
                        .map(other -> other.fromOthers())
                        .map(access -> new EtcdAccess(access.host(), access.port(), tls))
                        .toList());
    }

    /** The files that the host's own configuration names where the other one's names those that were accepted. */
    private static Optional<EtcdAccess.TlsFiles> alike(
            EtcdAccess.TlsFiles accepted, MemberFacts other, MemberFacts own) {
        var identity = accepted.identity()
                .map(files -> other.flags().entrySet().stream()
                        .filter(flag -> flag.getValue().equals(files.certificate()))
                        .map(flag -> flag.getKey().replaceFirst("cert-file$", ""))
                        .filter(whose -> own.flags().containsKey(whose + "cert-file")
                                && own.flags().containsKey(whose + "key-file"))
                        .sorted()
                        .findFirst()
                        .map(whose -> new EtcdAccess.Identity(
                                own.flags().getOrDefault(whose + "cert-file", ""),
                                own.flags().getOrDefault(whose + "key-file", "")))
                        .orElse(files));
        return Optional.of(new EtcdAccess.TlsFiles(
                own.access().tls().flatMap(EtcdAccess.TlsFiles::authority).or(accepted::authority), identity));
    }

    /** Its name, or where the list has none, as of a member that never started, its peer URLs. */
    public static String name(Peer member) {
        return member.name().isEmpty() ? String.join(", ", member.peerUrls()) : member.name();
    }

    /** Every member with its ID, for the plan. */
    public String describe() {
        return "cluster " + id + ": "
                + members.stream()
                        .map(member -> name(member) + " (" + member.id()
                                + (member.learner() ? ", a learner" : "")
                                + (serves(member) ? "" : ", away")
                                + (leader.filter(member.id()::equals).isPresent() ? ", leads" : "") + ")")
                        .collect(Collectors.joining(", "));
    }

    /**
     * Voters of a cluster.
     *
     * @param serving how many of them serve
     */
    public record Quorum(int voters, int serving) {
        public int needed() {
            return voters / 2 + 1;
        }

        public boolean holds() {
            return serving >= needed();
        }

        /** With one more that serves. */
        public Quorum joined() {
            return new Quorum(voters + 1, serving + 1);
        }

        @Override
        public String toString() {
            return serving + " of " + voters + " voters serve, quorum is " + needed();
        }
    }
}
