package dev.runbook.survey;

import dev.runbook.facts.LiveMember;
import dev.runbook.facts.Silence;
import dev.runbook.model.EtcdAccess;
import dev.runbook.node.MemberReader;
import dev.runbook.node.MemberUnreachable;
import dev.runbook.node.Node;
import dev.runbook.node.NodeSet;
import dev.runbook.node.NodeUnreachable;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Queries a member for its status and its member list. */
final class LiveSurvey {
    private LiveSurvey() {}

    private static LiveMember query(Node node, EtcdAccess access) {
        return answer(() -> node.openMember(access));
    }

    @FunctionalInterface
    private interface Opener {
        MemberReader open() throws NodeUnreachable, MemberUnreachable;
    }

    private static LiveMember answer(Opener member) {
        try (var reader = member.open()) {
            var status = reader.status();
            // Without a leader there is no quorum, which the query for alarms needs.
            boolean quorum = status.leaderId().isPresent();
            return new LiveMember.Answers(
                    status.memberId(),
                    status.clusterId(),
                    status.leaderId(),
                    status.version(),
                    status.revision(),
                    peers(reader),
                    quorum ? reader.alarms() : List.of(),
                    reader.apiServers(),
                    Optional.of(new LiveMember.Database(status.databaseSize(), status.databaseInUse())));
        } catch (MemberUnreachable e) {
            return LiveMember.Silent.because(String.valueOf(e.getMessage()), e.silence());
        } catch (NodeUnreachable e) {
            return LiveMember.Silent.because(String.valueOf(e.getMessage()), Silence.OTHER);
        }
    }

    /** How a member is asked, and what it answers. */
    record Found(EtcdAccess access, LiveMember live) {}

    /**
     * Asks in the first way that is answered. Only a certificate that one side rejects is a reason to try another way: for
     * any other the member itself is silent.
     *
     * @param ways at least one, the likeliest first
     */
    static Found query(Node node, List<EtcdAccess> ways) {
        return query(node, ways, query(node, ways.getFirst()));
    }

    /**
     * The same on a thread of its own. The node has been asked for the first certificates when this returns, so that the member is not
     * kept waiting by what the node is asked next.
     */
    static Supplier<Found> begin(Node node, List<EtcdAccess> ways) {
        var first = opened(node, ways.getFirst());
        return NodeSet.begin(() -> query(node, ways, answer(first)));
    }

    private static Opener opened(Node node, EtcdAccess access) {
        try {
            var reader = node.openMember(access);
            return () -> reader;
        } catch (MemberUnreachable | NodeUnreachable e) {
            return () -> {
                throw e;
            };
        }
    }

    private static Found query(Node node, List<EtcdAccess> ways, LiveMember first) {
        var reasons = new LinkedHashSet<String>();
        for (var way : ways) {
            var live = way.equals(ways.getFirst()) ? first : query(node, way);
            if (!(live instanceof LiveMember.Silent silent) || silent.kind() != Silence.TLS) {
                if (live instanceof LiveMember.Answers || reasons.isEmpty()) {
                    return new Found(way, live);
                }
                continue;
            }
            reasons.add(silent.why());
        }
        return new Found(ways.getFirst(), LiveMember.Silent.because(String.join("; ", reasons), Silence.TLS));
    }

    private static List<LiveMember.Peer> peers(MemberReader reader) throws MemberUnreachable {
        return reader.members().stream()
                .map(member -> new LiveMember.Peer(member.id(), member.name(), member.peerUrls(), member.learner()))
                .toList();
    }
}
