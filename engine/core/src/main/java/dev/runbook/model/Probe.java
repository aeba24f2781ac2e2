package dev.runbook.model;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** A question with yes or no for an answer, asked of a node again and again until it says yes or its deadline passes. */
public sealed interface Probe {
    /** One line for plans and messages, as in "waited 30s until <em>etcd's container is gone</em>". */
    String describe();

    /** Whether a wait for it that is in vain only reports what was found. */
    default boolean isAdvisory() {
        return false;
    }

    /** Whether nothing of its step may be undone on a host unless it holds there: asked before the first undo. */
    default boolean permitsUndo() {
        return false;
    }

    /** Answered by a few lines of sh on the node. */
    sealed interface OnNode extends Probe {}

    /** Answered over a connection that is tunnelled through the node. */
    sealed interface Tunnelled extends Probe {}

    record PathPresent(String path) implements OnNode {
        @Override
        public String describe() {
            return path + " is there";
        }
    }

    record PathAbsent(String path) implements OnNode {
        @Override
        public String describe() {
            return path + " is gone";
        }
    }

    /** No process holds bbolt's lock on the file (flock -n succeeds), or the file is not there. */
    record LockFree(String path) implements OnNode {
        @Override
        public String describe() {
            return "no process holds " + path;
        }
    }

    /** A container of this name runs in the kubelet's runtime. */
    record ContainerRunning(String name) implements OnNode {
        @Override
        public String describe() {
            return "container " + name + " runs";
        }
    }

    /** No container of this name runs in the kubelet's runtime. */
    record ContainerGone(String name) implements OnNode {
        @Override
        public String describe() {
            return "no container " + name + " runs";
        }
    }

    /** All that components need to start is there, so that what is stopped now can start again. */
    record CanStart(List<Need> needs) implements OnNode {
        public CanStart {
            needs = List.copyOf(needs);
        }

        @Override
        public String describe() {
            var who = needs.stream().map(Need::component).distinct().toList();
            return "all " + needs.size() + " files and images that " + String.join(", ", who)
                    + (who.size() == 1 ? " needs" : " need") + " to start again are there";
        }
    }

    record UnitActive(String unit) implements OnNode {
        @Override
        public String describe() {
            return unit + " is active";
        }
    }

    record UnitInactive(String unit) implements OnNode {
        @Override
        public String describe() {
            return unit + " has stopped";
        }
    }

    /**
     * systemd has a setting as a drop-in wrote it: no other one overrides it.
     *
     * @param property as {@code systemctl show} names it
     * @param text words that its value contains, without double quotes
     */
    record UnitShows(String unit, String property, String text) implements OnNode {
        @Override
        public String describe() {
            return unit + " has the " + property + " of this run's drop-in";
        }
    }

    /** The program ends with status 0. */
    record ProgramSucceeds(List<String> argv) implements OnNode {
        public ProgramSucceeds {
            argv = List.copyOf(argv);
        }

        @Override
        public String describe() {
            return "`" + String.join(" ", argv) + "` succeeds";
        }
    }

    /**
     * One of etcd's programs runs on this host, and says that it is of this release.
     *
     * @param version such as {@code 3.5.30}
     */
    record ProgramVersion(String path, String version) implements OnNode {
        @Override
        public String describe() {
            return path + " runs here and is " + version;
        }
    }

    /** What a member of etcd 3.6 reads of its log at a start is of 3.6, by these folders of raft snapshots and of the log. */
    record RaftSnapshotSaved(String snapshots, String log) implements OnNode {
        @Override
        public String describe() {
            return "the member is ready for etcd 3.7";
        }
    }

    /** The latest raft snapshot in this directory has no keys, users or roles of the v2 API. etcd 3.6 does not start with them. */
    record NoV2Keys(String snapshots) implements OnNode {
        @Override
        public String describe() {
            return "the member's raft snapshot has no v2 data";
        }
    }

    /** The WAL in this directory has no request of the v2 API after the latest raft snapshot. etcd 3.6 cannot replay them. */
    record NoV2Requests(String log) implements OnNode {
        @Override
        public String describe() {
            return "the member's WAL has no v2 requests to replay";
        }
    }

    /** A member answers for itself, and is who and what it should be. */
    record MemberIs(EtcdAccess access, ExpectedMember expected) implements Tunnelled {
        @Override
        public String describe() {
            return "the member at " + access.url() + " " + expected.describe();
        }
    }

    /**
     * No alarm is raised, and the member accepts a write. The write changes no key, no revision and no HashKV.
     *
     * @param accepted alarms that existed before the run, as {@link Alarms#unexpected} takes them. While one of them is raised, the
     *     probe holds with a reservation that says how to clear the alarm.
     */
    record AcceptsWrites(EtcdAccess access, List<String> accepted) implements Tunnelled {
        public AcceptsWrites {
            accepted = List.copyOf(accepted);
        }

        @Override
        public String describe() {
            return "the member at " + access.url() + " has no alarm and accepts a write"
                    + (accepted.isEmpty() ? "" : ", unless " + String.join(" or ", accepted) + " is still raised");
        }
    }

    /**
     * A member runs a release of etcd.
     *
     * @param cluster the cluster's version as MAJOR.MINOR, if it matters: it follows once every member runs the release
     */
    record MemberRuns(EtcdAccess access, String version, Optional<String> cluster) implements Tunnelled {
        @Override
        public String describe() {
            return "the member at " + access.url() + " runs etcd " + version
                    + cluster.map(known -> " in a cluster of version " + known).orElse("");
        }
    }

    /**
     * A member can return to its earlier release: the others have quorum without it, and the cluster is still of that
     * release's version. It stays so while any member runs that release, and for some seconds longer, in which none can return.
     *
     * @param others empty for the only member of a cluster
     * @param version MAJOR.MINOR
     */
    record CanRollBack(EtcdAccess member, List<EtcdAccess> others, String version) implements Tunnelled {
        public CanRollBack {
            others = List.copyOf(others);
        }

        @Override
        public String describe() {
            return "the member can return to etcd " + version + ", and the other members serve";
        }

        @Override
        public boolean permitsUndo() {
            return true;
        }
    }

    /**
     * Stopping the member does not cost the cluster its quorum: enough other members know a leader, or the member is
     * not serving anyway.
     *
     * @param others the other voting members
     * @param required how many of them must know a leader
     */
    record MemberCanStop(EtcdAccess member, List<EtcdAccess> others, int required) implements Tunnelled {
        public MemberCanStop {
            others = List.copyOf(others);
        }

        @Override
        public String describe() {
            return required == 0
                    ? "the member can be stopped (no other member is required)"
                    : "at least " + required + " of the other members " + (required == 1 ? "is" : "are") + " serving";
        }

        @Override
        public boolean permitsUndo() {
            return true;
        }
    }

    /**
     * Stopping the API server does not make the API unavailable: another API server is ready, or this one is not ready
     * anyway.
     *
     * @param others empty if no other API server is required
     */
    record ApiServerCanStop(HttpsOk server, List<HttpsOk> others) implements Tunnelled {
        public ApiServerCanStop {
            others = List.copyOf(others);
        }

        @Override
        public String describe() {
            return others.isEmpty()
                    ? "the API server can be stopped (no other API server is required)"
                    : "another API server is ready";
        }

        @Override
        public boolean permitsUndo() {
            return true;
        }
    }

    /**
     * All these members, asked through one node, show one cluster ID, one leader and one HashKV at one explicit
     * revision. For the case that no prediction is there to compare with.
     */
    record MembersAgree(List<EtcdAccess> members) implements Tunnelled {
        public MembersAgree {
            members = List.copyOf(members);
        }

        @Override
        public String describe() {
            return members.size() + (members.size() == 1 ? " member agrees" : " members agree")
                    + " on cluster, leader and HashKV";
        }
    }

    /** For members that are each proven alone, with databases of this many bytes. */
    static Probe agreement(List<EtcdAccess> members, long databaseBytes) {
        return databaseBytes > MembersCompared.HASHED ? new MembersCompared(members) : new MembersAgree(members);
    }

    /**
     * The same beside a backup, which is there already, or once each member is proven: those that do not answer in time are only reported, and a
     * difference is one all the same. A member takes no writes while it computes its HashKV, so large ones are not asked for it.
     */
    record MembersCompared(List<EtcdAccess> members) implements Tunnelled {
        /** Bytes of a database that is read in 0.1 s from memory, and in a second from a slow disk. */
        public static final int HASHED = 100_000_000;

        public MembersCompared {
            members = List.copyOf(members);
        }

        @Override
        public String describe() {
            return members.size() + (members.size() == 1 ? " member agrees" : " members agree")
                    + " on cluster and leader, and up to 100 MB on HashKV, as far as they answer";
        }
    }

    /** GET https://host:port/path answers 200. Certificates are checked against the authority file on the node. */
    record HttpsOk(String host, int port, String path, Optional<String> authorityFile) implements Tunnelled {
        @Override
        public String describe() {
            return "https://" + UrlHost.of(host) + ":" + port + path + " answers 200";
        }
    }

    /**
     * An API server does what those who have rights ask for: it lists nodes, which it reads from etcd. Its /readyz answers 200
     * only seconds later. Where the certificate has no rights it holds, with a reservation, once /readyz does.
     *
     * @param identity on the node
     */
    record ApiServes(HttpsOk ready, EtcdAccess.Identity identity) implements Tunnelled {
        /** What is asked for with the certificate. */
        public HttpsOk request() {
            return new HttpsOk(ready.host(), ready.port(), "/api/v1/nodes?limit=1", ready.authorityFile());
        }

        @Override
        public String describe() {
            return "https://" + UrlHost.of(ready.host()) + ":" + ready.port() + " serves requests with rights";
        }
    }

    /**
     * The member serves its peers: its peer port answers in its own protocol. A starting member opens that port before its
     * initial corruption check and answers there only after it.
     */
    record PeerServes(String host, int port, boolean tls) implements Tunnelled {
        @Override
        public String describe() {
            return "the member at " + (tls ? "https://" : "http://") + UrlHost.of(host) + ":" + port
                    + " serves its peers";
        }
    }

    /** The member has stopped: nothing listens on its peer port any more, which etcd closes last. */
    record PeerStopped(String host, int port) implements Tunnelled {
        @Override
        public String describe() {
            return "the member at " + UrlHost.of(host) + ":" + port + " has stopped";
        }
    }

    /** A key is there, or is not, as the member at this address sees it. */
    record KeyPresence(EtcdAccess access, String key, boolean present) implements Tunnelled {
        @Override
        public String describe() {
            return key + (present ? " is present" : " is absent") + " at " + access.url();
        }
    }

    /** A member's own index has this many keys at a revision: one that HashKV, which reads the file, does not see. */
    record KeyCount(EtcdAccess access, long revision, long keys) implements Tunnelled {
        @Override
        public String describe() {
            return "the member at " + access.url() + " has " + keys + " keys at " + revision;
        }
    }

    /**
     * Every part of Kubernetes that renews a lease while it runs has done so since a revision: kubelets, controllers and API servers.
     *
     * @param since revision at which a restored store starts, or one from before its API servers started
     */
    record LeasesRenewed(EtcdAccess access, long since) implements Tunnelled {
        @Override
        public String describe() {
            return "kubelets, controllers and API servers have renewed their leases since revision " + since;
        }

        @Override
        public boolean isAdvisory() {
            return true;
        }
    }

    /**
     * Kubelets have renewed their node leases since a revision, and since the last API server started.
     *
     * @param nodes names of the nodes that must have done so; if empty, all nodes are checked and the result is only reported
     */
    record KubeletsConnected(EtcdAccess access, long since, List<String> nodes) implements Tunnelled {
        public KubeletsConnected {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String describe() {
            return "the kubelets of " + (nodes.isEmpty() ? "all nodes" : String.join(", ", nodes)) + " reach the API";
        }

        @Override
        public boolean isAdvisory() {
            return nodes.isEmpty();
        }
    }

    /**
     * The member's own metrics are within limits.
     *
     * @param page where it serves them; empty where it does at {@code access}
     */
    record WithinLimits(EtcdAccess access, Optional<EtcdAccess> page, List<Limit> limits) implements Tunnelled {
        public WithinLimits {
            limits = List.copyOf(limits);
        }

        @Override
        public String describe() {
            return "the member at " + access.url() + " is within its limits"
                    + page.map(other -> " (metrics at " + other.url() + ")").orElse("") + ": "
                    + limits.stream().map(Limit::describe).collect(Collectors.joining(", "));
        }
    }

    /**
     * A limit for metrics.
     *
     * @param condition in CEL, over the names that {@code etcd.metrics} knows
     * @param warn whether a member beyond it is only reported
     */
    record Limit(String condition, boolean warn) {
        String describe() {
            return condition + (warn ? " (else a warning)" : "");
        }
    }

    /**
     * HashKV at a revision.
     *
     * @param hash CRC32C as an unsigned 32-bit number
     */
    record HashAt(long revision, long hash) {}
}
