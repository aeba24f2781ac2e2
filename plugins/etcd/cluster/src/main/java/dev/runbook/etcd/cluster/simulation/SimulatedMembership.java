package dev.runbook.etcd.cluster.simulation;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createUnchangedResult;

import dev.runbook.api.model.ActionResult;
import dev.runbook.etcd.cluster.client.EtcdMemberClient.MemberListEntry;
import dev.runbook.etcd.core.identity.MemberId;
import dev.runbook.etcd.core.identity.PeerUrl;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The member lists of simulated clusters whose membership a run has changed. Changes follow etcd's rules
 * (server/etcdserver/server.go):
 * <ul>
 *   <li>The ID of a new member is derived from its peer URLs and the current time.
 *   <li>Only one learner is allowed.
 *   <li>While a voting member is down, the only permitted change is the removal of that member.
 * </ul>
 */
public final class SimulatedMembership {
    private final Map<String, List<MemberListEntry>> lists = new TreeMap<>();
    private final Set<String> added = new HashSet<>();
    private final Set<String> removed = new HashSet<>();

    /** The modifiable member list of an etcd cluster, and the IDs of the running members. */
    public record ClusterState(String clusterId, List<MemberListEntry> members, Set<String> running, Instant now) {}

    /** Returns the member list of a cluster, or empty if the membership has never changed. */
    Optional<List<MemberListEntry>> findMembers(String clusterId) {
        return Optional.ofNullable(lists.get(clusterId));
    }

    /** Returns the IDs of the voting members, or empty if the membership has never changed. */
    Optional<List<String>> findVoterIds(String clusterId) {
        return findMembers(clusterId)
                .map(list -> list.stream()
                        .filter(member -> !member.learner())
                        .map(MemberListEntry::id)
                        .toList());
    }

    /** Returns the IDs of the members that were added by a run and are still in a member list. */
    List<String> listAddedMemberIds() {
        return lists.values().stream()
                .flatMap(List::stream)
                .map(MemberListEntry::id)
                .filter(added::contains)
                .toList();
    }

    /** Returns the IDs of the original members that a run has removed. */
    Set<String> listRemovedMemberIds() {
        return Set.copyOf(removed);
    }

    /** Replaces the IDs of added members with a placeholder, because these IDs depend on the time of the run. */
    String maskAddedMemberIds(String text) {
        var plain = text;
        for (var id : added) {
            plain = plain.replace(id, "added");
        }
        return plain;
    }

    /** Returns the modifiable member list of a cluster, which starts as a copy of the given members. */
    List<MemberListEntry> getOrCreateList(String clusterId, List<MemberListEntry> members) {
        return lists.computeIfAbsent(clusterId, _ -> new ArrayList<>(members));
    }

    public ActionResult addLearner(ClusterState state, List<String> peerUrls) {
        var list = state.members();
        if (list.stream().anyMatch(hasPeerUrl(peerUrls))) {
            return createUnchangedResult();
        }
        if (list.stream().anyMatch(MemberListEntry::learner)) {
            return createFailedResult("etcdserver: too many learner members in cluster");
        }
        if (list.stream().anyMatch(member -> !state.running().contains(member.id()))) {
            return createFailedResult("etcdserver: unhealthy cluster");
        }
        var urls = peerUrls.stream().map(PeerUrl::new).toList();
        var id =
                MemberId.of(urls, "etcd-cluster" + state.now().getEpochSecond()).toString();
        added.add(id);
        list.add(new MemberListEntry(id, "", peerUrls, List.of(), true));
        return createSuccessResult();
    }

    public ActionResult promoteLearner(ClusterState state, List<String> peerUrls) {
        var list = state.members();
        var found = list.stream().filter(hasPeerUrl(peerUrls)).findFirst();
        if (found.isEmpty()) {
            return createFailedResult("there is no longer a member with peer URL " + peerUrls.getFirst());
        }
        var learner = found.get();
        if (!learner.learner()) {
            return createUnchangedResult();
        }
        if (!state.running().contains(learner.id())) {
            return createFailedResult("the learner has not caught up with the leader yet");
        }
        list.set(
                list.indexOf(learner),
                new MemberListEntry(learner.id(), learner.name(), learner.peerUrls(), learner.clientUrls(), false));
        return createSuccessResult();
    }

    public ActionResult removeAddedMember(ClusterState state, List<String> peerUrls) {
        return removeMember(state.members(), hasPeerUrl(peerUrls));
    }

    public ActionResult removeOriginalMember(ClusterState state, String id) {
        removed.add(id);
        return removeMember(state.members(), member -> member.id().equals(id));
    }

    private static ActionResult removeMember(List<MemberListEntry> list, Predicate<MemberListEntry> filter) {
        return list.removeIf(filter) ? createSuccessResult() : createUnchangedResult();
    }

    private static Predicate<MemberListEntry> hasPeerUrl(List<String> peerUrls) {
        return member -> member.peerUrls().contains(peerUrls.getFirst());
    }

    /** Returns whether a member has been added but has not started yet. */
    boolean hasUnstartedMember() {
        return lists.values().stream()
                .flatMap(List::stream)
                .anyMatch(member -> member.name().isEmpty());
    }

    /**
     * Joins a member with an empty data directory to the cluster that it was added to, and returns its ID as
     * {@code id@cluster}. Returns empty if the member was not added, or if its initial-cluster flag does not match the
     * member list.
     */
    Optional<String> join(Map<String, String> flags) {
        var own = parseUrls(flags.getOrDefault("initial-advertise-peer-urls", ""));
        var configuredUrls = new HashSet<String>();
        for (var member : flags.getOrDefault("initial-cluster", "").split(",", -1)) {
            configuredUrls.add(member.substring(member.indexOf('=') + 1));
        }
        for (var cluster : lists.entrySet()) {
            var list = cluster.getValue();
            var all = new HashSet<String>();
            list.forEach(member -> all.addAll(member.peerUrls()));
            var expected = list.stream()
                    .filter(member -> member.name().isEmpty() && own.containsAll(member.peerUrls()))
                    .findFirst();
            if (expected.isPresent()
                    && configuredUrls.equals(all)
                    && "existing".equals(flags.get("initial-cluster-state"))) {
                var member = expected.get();
                list.set(
                        list.indexOf(member),
                        new MemberListEntry(
                                member.id(),
                                flags.getOrDefault("name", "default"),
                                member.peerUrls(),
                                List.copyOf(parseUrls(flags.getOrDefault("advertise-client-urls", ""))),
                                member.learner()));
                return Optional.of(member.id() + "@" + cluster.getKey());
            }
        }
        return Optional.empty();
    }

    private static Set<String> parseUrls(String flag) {
        return new HashSet<>(List.of(flag.split(",", -1)));
    }

    /** Returns whether a member was removed from its cluster. etcd exits if it runs on a removed member's data. */
    boolean isRemoved(String clusterId, String memberId) {
        return findMembers(clusterId)
                .filter(list -> list.stream().noneMatch(member -> member.id().equals(memberId)))
                .isPresent();
    }
}
