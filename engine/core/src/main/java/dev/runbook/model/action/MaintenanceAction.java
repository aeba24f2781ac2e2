package dev.runbook.model.action;

import dev.runbook.model.action.MembershipAction.Through;
import java.time.Duration;
import java.util.Optional;

/** Care of a cluster that serves, by etcdctl on the node: so the node's lock fences it, and its journal has it. */
public sealed interface MaintenanceAction extends Action {
    Through through();

    @Override
    default boolean worksOutside() {
        return true;
    }

    @Override
    default boolean needsSpace() {
        return false;
    }

    @Override
    default Duration deadline() {
        return Duration.ofMinutes(1);
    }

    /**
     * Lowers the cluster's version, and waits until every member has its data in that form. etcd ends the downgrade itself once all
     * members run that version.
     *
     * @param version MAJOR.MINOR
     */
    record EnableDowngrade(Through through, String version) implements MaintenanceAction {
        @Override
        public String describe() {
            return "enable the downgrade to " + version + ", until every member's storage has that version";
        }

        @Override
        public Compensation compensation() {
            return Compensation.by(new CancelDowngrade(through));
        }
    }

    /** Lets the cluster's version follow its members again. */
    record CancelDowngrade(Through through) implements MaintenanceAction {
        @Override
        public String describe() {
            return "cancel the downgrade";
        }

        @Override
        public Compensation compensation() {
            return new Compensation.Nothing("it is a compensation itself");
        }
    }

    /** Drops the versions of keys that were replaced up to a revision, and waits until the member has freed their pages. */
    record Compact(Through through, long revision, Duration deadline) implements MaintenanceAction {
        @Override
        public String describe() {
            return "compact the history up to revision " + revision;
        }

        @Override
        public Compensation compensation() {
            return new Compensation.Remains(
                    "the history before revision " + revision + " may be compacted; every key has its value");
        }
    }

    /**
     * Rewrites a member's database without its free pages. The member answers no request meanwhile.
     *
     * @param longestPause if the completed defragmentation took longer, the action fails, so that no further member pauses
     */
    record Defragment(Through through, Duration deadline, Optional<Duration> longestPause)
            implements MaintenanceAction {
        /** After this time, etcd fails a waiting write: 5 s and two election timeouts (etcd: ServerConfig.ReqTimeout). */
        public static final Duration LONG_PAUSE = Duration.ofSeconds(7);

        @Override
        public String describe() {
            return "defragment the member at " + through.members().getFirst().url()
                    + longestPause
                            .map(pause -> " with a pause of at most " + pause.toSeconds() + " s")
                            .orElse("");
        }

        @Override
        public boolean needsSpace() {
            return true;
        }

        @Override
        public Compensation compensation() {
            return new Compensation.Nothing("the data is the same");
        }
    }

    /** Refused while another alarm is raised, because etcdctl disarms all at once. */
    record DisarmNoSpace(Through through) implements MaintenanceAction {
        @Override
        public String describe() {
            return "disarm the alarm NOSPACE";
        }

        @Override
        public Compensation compensation() {
            return new Compensation.Remains(
                    "the alarm NOSPACE may be disarmed; etcd raises it again when a database is full");
        }
    }

    /** Asks for a lease of 5 s: it takes the way of every write, through quota and quorum, and leaves no key and no revision. */
    record TryWrite(Through through, Duration within) implements MaintenanceAction {
        @Override
        public String describe() {
            return "wait until a write at " + through.members().getFirst().url() + " takes less than "
                    + within.toMillis() + " ms";
        }

        @Override
        public boolean mutates() {
            return false;
        }

        @Override
        public Compensation compensation() {
            return new Compensation.Nothing("its lease expires");
        }
    }
}
