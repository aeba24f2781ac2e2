package dev.runbook.etcd.operations.restore;

import dev.runbook.api.facts.PluginFacts;
import dev.runbook.api.model.Problem;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The replays that the steps of a plan have requested. */
record ReplayFacts(Map<ReplayRequest, Replay> replays) implements PluginFacts {
    /** The code of the problem that the prediction of a replay disagrees with etcd. */
    static final String DIFFERS_CODE = "replay-differs";

    /** The code of the problem that `latest` cannot include every write, because the cluster still accepts writes. */
    static final String SERVING_CODE = "cluster-accepts-writes";

    /** The cluster token of the temporary member, which has no peers and therefore needs no fresh token. */
    static final String TOKEN = "runbook-replay";

    ReplayFacts {
        replays = Map.copyOf(replays);
    }

    /**
     * Everything that is needed to reconstruct one point in time.
     *
     * @param log the write-ahead log for the temporary member, on the controller
     * @param peerUrls the peer URLs that are recorded for the temporary member. They are those of a real member, so that
     *     a restore recognizes the result as a snapshot of this cluster.
     * @param digest the predicted checksum of the keys and leases at the revision
     * @param notes the description of the point for the plan
     * @param image the etcd image in the host files of the backup, if no host has a member
     */
    record Replay(
            Path snapshot,
            Path log,
            List<String> peerUrls,
            long revision,
            long digest,
            List<String> notes,
            List<Problem> problems,
            Optional<String> image) {}
}
