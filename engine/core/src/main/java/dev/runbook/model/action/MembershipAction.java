package dev.runbook.model.action;

import dev.runbook.model.EtcdAccess;
import dev.runbook.model.EtcdTool;
import java.time.Duration;
import java.util.List;

/**
 * Changes of a cluster's member list, by etcdctl on the node: so the node's lock fences them, and its journal has them. etcd gives
 * a member its ID when it is added, so that one is named by its peer URLs.
 */
public sealed interface MembershipAction extends Action {
    Through through();

    /**
     * How the cluster is reached.
     *
     * @param etcdctl on the host or in its etcd image
     * @param members that serve, as the node sees them; the same certificates are for all
     */
    record Through(EtcdTool.Plain etcdctl, List<EtcdAccess> members) {
        public Through {
            members = List.copyOf(members);
            if (members.isEmpty()) {
                throw new IllegalArgumentException("a member list is changed through a member that serves");
            }
        }
    }

    @Override
    default boolean worksOutside() {
        return true;
    }

    @Override
    default boolean needsSpace() {
        return false;
    }

    /** etcd refuses a change until all voters have been connected for 5 s, and the leader may just have changed. */
    @Override
    default Duration deadline() {
        return Duration.ofMinutes(1);
    }

    /** Adds a member that has no vote yet, so that the quorum does not depend on it while it copies the data. */
    record AddLearner(Through through, String name, List<String> peerUrls) implements MembershipAction {
        public AddLearner {
            peerUrls = List.copyOf(peerUrls);
        }

        @Override
        public String describe() {
            return "add " + name + " (" + String.join(", ", peerUrls) + ") to the member list as a learner";
        }

        @Override
        public Compensation compensation() {
            return Compensation.by(new RemoveAdded(through, name, peerUrls));
        }
    }

    /** Gives a learner its vote, as soon as it has caught up with the leader. */
    record PromoteLearner(Through through, String name, List<String> peerUrls, Duration deadline)
            implements MembershipAction {
        public PromoteLearner {
            peerUrls = List.copyOf(peerUrls);
        }

        @Override
        public String describe() {
            return "promote " + name + " from learner to voter, once it has caught up";
        }

        /** Removed while it runs, because a cluster of two could not do it without this one's vote. */
        @Override
        public Compensation compensation() {
            return Compensation.by(new RemoveAdded(through, name, peerUrls));
        }
    }

    /** Removes a member that the run added. */
    record RemoveAdded(Through through, String name, List<String> peerUrls) implements MembershipAction {
        public RemoveAdded {
            peerUrls = List.copyOf(peerUrls);
        }

        @Override
        public String describe() {
            return "remove " + name + " (" + String.join(", ", peerUrls) + ") from the member list again";
        }

        @Override
        public Compensation compensation() {
            return new Compensation.Nothing("it undoes an addition");
        }
    }

    /**
     * Removes a member that has stopped for good.
     *
     * @param id hex as etcd prints it
     */
    record RemoveMember(Through through, String id, String name) implements MembershipAction {
        @Override
        public String describe() {
            return "remove member " + id + " (" + name + ") from the member list";
        }

        @Override
        public Compensation compensation() {
            // Added again it would have another ID, so that its old data could not return either.
            return new Compensation.Remains(
                    "member " + id + " (" + name + "), which was down, is no longer in the member list: the cluster"
                            + " tolerates as many failures as before, and `runbook apply rejoin`"
                            + " adds it again");
        }
    }

    /**
     * Hands the leadership over, if a member has it.
     *
     * @param from hex ID of the member that shall not lead
     * @param to hex ID of the next leader
     */
    record MoveLeader(Through through, String from, String to) implements MembershipAction {
        @Override
        public String describe() {
            return "move the leadership from " + from + ", if it leads, to " + to;
        }

        @Override
        public Compensation compensation() {
            return new Compensation.Nothing("any member may lead");
        }
    }
}
