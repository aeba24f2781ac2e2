package dev.runbook.etcd.cluster.action;

import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.model.StoredName;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.EtcdTool;
import java.time.Duration;
import java.util.List;

/**
 * A change to a cluster's member list. The change runs etcdctl on a host, so it requires that host's lock and is
 * recorded in that host's journal. A new member is identified by its peer URLs, because etcd assigns the ID only when
 * the member is added.
 */
public sealed interface MembershipAction extends ControlPlaneAction {
    EtcdctlConnection clusterAccess();

    /**
     * The etcdctl binary and the endpoints that a host uses to reach the cluster.
     *
     * @param etcdctl the etcdctl binary on the host or in the host's etcd image
     * @param members the endpoints of healthy members as seen from the host, all of which use the same certificates
     */
    record EtcdctlConnection(EtcdTool.EtcdBinary etcdctl, List<EtcdConnectionConfig> members) {
        public EtcdctlConnection {
            members = List.copyOf(members);
            if (members.isEmpty()) {
                throw new IllegalArgumentException("a membership change requires at least one healthy member");
            }
        }
    }

    /**
     * Returns a timeout that allows for retries. etcd rejects a membership change until all voting members have been
     * connected for 5 s, and the leader may have just changed.
     */
    @Override
    default Duration deadline() {
        return Duration.ofMinutes(1);
    }

    /**
     * Adds an etcd member as a non-voting learner, so that quorum does not depend on the new member while it catches up
     * with the leader.
     */
    @StoredName("member.add-learner")
    record AddLearner(EtcdctlConnection clusterAccess, String name, List<String> peerUrls) implements MembershipAction {
        public AddLearner {
            peerUrls = List.copyOf(peerUrls);
        }

        @Override
        public String describe() {
            return "add " + name + " (" + String.join(", ", peerUrls) + ") to the member list as a learner";
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.ofActions(new RemoveAddedMember(clusterAccess, name, peerUrls));
        }
    }

    /** Promotes a learner to a voting member as soon as the learner has caught up with the leader. */
    @StoredName("member.promote")
    record PromoteLearner(EtcdctlConnection clusterAccess, String name, List<String> peerUrls, Duration deadline)
            implements MembershipAction {
        public PromoteLearner {
            peerUrls = List.copyOf(peerUrls);
        }

        @Override
        public String describe() {
            return "promote learner " + name + " to a voting member once it has caught up";
        }

        /**
         * Returns a rollback strategy that removes the new member from the member list before the member is stopped.
         * Otherwise, a two-member cluster would lose quorum.
         */
        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.ofActions(new RemoveAddedMember(clusterAccess, name, peerUrls));
        }
    }

    /** Removes a member that the run added. */
    @StoredName("member.remove-added")
    record RemoveAddedMember(EtcdctlConnection clusterAccess, String name, List<String> peerUrls)
            implements MembershipAction {
        public RemoveAddedMember {
            peerUrls = List.copyOf(peerUrls);
        }

        @Override
        public String describe() {
            return "remove the newly added member " + name + " (" + String.join(", ", peerUrls)
                    + ") from the member list";
        }
    }

    /** Removes a member that has stopped permanently. The ID is in hexadecimal, as etcd prints it. */
    @StoredName("member.remove")
    record RemoveMember(EtcdctlConnection clusterAccess, String id, String name) implements MembershipAction {
        @Override
        public String describe() {
            return "remove member " + id + " (" + name + ") from the member list";
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            // The removal cannot be undone, because a member that is added again gets a new ID and cannot reuse its old
            // data.
            return new RollbackStrategy.PermanentChange("member " + id + " (" + name
                    + ") was down and has been removed from the member list. Removing a member that is down"
                    + " does not reduce fault tolerance. To add the member again, run "
                    + SuggestedCommand.apply("rejoin").withInputs("member=HOST").inBackticks());
        }
    }

    /** Transfers leadership if the member {@code from} is the leader. Both member IDs are in hexadecimal. */
    @StoredName("member.move-leader")
    record MoveLeader(EtcdctlConnection clusterAccess, String from, String to) implements MembershipAction {
        @Override
        public String describe() {
            return "transfer leadership to " + to + " if " + from + " is the leader";
        }

        /** Returns no undo, because the cluster works regardless of which member is the leader. */
        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.NONE;
        }
    }
}
