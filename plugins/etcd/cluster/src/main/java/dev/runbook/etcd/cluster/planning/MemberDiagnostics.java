package dev.runbook.etcd.cluster.planning;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.transport.SessionLimitException;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.UnreachableMemberStatus;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Explains why an etcd member is unreachable or missing. All steps use the same messages, so that duplicates can be
 * merged.
 */
public final class MemberDiagnostics {
    public static final String START_MEMBERS_HINT =
            "start the stopped members until a leader is elected, each with its original data directory, because etcd"
                    + " may create a new, empty cluster in an empty directory";

    public static final String TUNNEL_HINT =
            "check that sshd on the host can resolve and reach the member's client address, for example in the log of"
                    + " sshd and in /etc/hosts. The member itself may be healthy, so do not restart it";

    /**
     * The error code for an etcd member that is managed by an unsupported Kubernetes distribution with its own restore
     * tool.
     */
    public static final String OTHER_DISTRIBUTION = "unsupported-distribution";

    /** The error codes that indicate that an etcd member is configured but its configuration could not be read. */
    private static final Set<String> UNREADABLE_CODES =
            Set.of("member-config", "relative-data-dir", "no-client-url", OTHER_DISTRIBUTION);

    private MemberDiagnostics() {}

    /**
     * Returns an error if an etcd member cannot be queried for a reason that a restore would not fix. The restored
     * member could then not be verified. Returns empty if the member responds or is down.
     */
    public static Optional<Problem> checkForPermanentlyUnreachableMember(HostFacts host) {
        return findUnreachableMember(host)
                .filter(unreachable -> unreachable.cause().preventsVerificationAfterRestore())
                .map(unreachable -> Problem.onHost(
                        host.host(),
                        "member-query-failed",
                        "etcd on this host " + (isMemberRunning(host) ? "is running but " : "")
                                + "cannot be queried, so it could not be verified after a restore: "
                                + unreachable.reason(),
                        suggestFix(host, unreachable)));
    }

    /** Returns a warning if a host's member is running but does not respond, which may be temporary. */
    public static Optional<Problem> checkForUnresponsiveMember(HostFacts host) {
        return findUnreachableMember(host)
                .filter(unreachable -> !unreachable.cause().preventsVerificationAfterRestore()
                        && isMemberRunning(host)
                        && !isLearner(host))
                .map(unreachable -> Problem.onHost(
                                host.host(),
                                "member-not-responding",
                                "etcd on this host is running but not responding, so its member list, revision and"
                                        + " data cannot be checked: "
                                        + unreachable.reason(),
                                suggestFix(host, unreachable))
                        .asWarning());
    }

    /** Returns whether the host's member has reported that it is a learner. */
    public static boolean isLearner(HostFacts host) {
        return host.isMemberUnreachable(MemberUnreachableReason.LEARNER);
    }

    public static boolean isRunningButUnreachable(HostFacts host) {
        return findUnreachableMember(host)
                .filter(unreachable -> isMemberRunning(host)
                        || unreachable.cause().preventsVerificationAfterRestore()
                        || unreachable.cause() == MemberUnreachableReason.TIMED_OUT)
                .isPresent();
    }

    /** Returns whether the member hangs, meaning that its process accepts connections but never responds. */
    public static boolean isMemberHanging(HostFacts host) {
        return host.isMemberUnreachable(MemberUnreachableReason.TIMED_OUT);
    }

    /** Returns whether the member runs, but no tunnel reaches it. Such a member may be healthy. */
    public static boolean hasFailedTunnel(HostFacts host) {
        return isMemberRunning(host)
                && host.isMemberUnreachable(
                        MemberUnreachableReason.TUNNEL_FAILED,
                        MemberUnreachableReason.FORWARDING_REFUSED,
                        MemberUnreachableReason.SESSION_LIMIT);
    }

    public static String describeUnreachableReasons(ControlPlaneContext context) {
        return context.streamTargetHostFacts()
                .flatMap(host -> describeUnreachableReason(host).stream().map(reason -> host.host() + ": " + reason))
                .collect(Collectors.joining("; "));
    }

    public static List<Problem> findFactGatheringProblems(ControlPlaneContext context) {
        return context.streamTargetHostFacts()
                .filter(host -> host.member().isEmpty())
                .flatMap(host -> host.problems().stream())
                .toList();
    }

    /** Returns the reason why a host's member is unreachable, or empty if the member responds. */
    public static Optional<String> describeUnreachableReason(HostFacts host) {
        if (host.member().isPresent()) {
            return findUnreachableMember(host).map(unreachable -> {
                var state = unreachable.cause() == MemberUnreachableReason.TUNNEL_FAILED
                        ? "etcd is running, but the SSH tunnel has failed: "
                        : "etcd is running but not responding: ";
                return (isMemberRunning(host) && !isLearner(host) ? state : "") + unreachable.reason();
            });
        }
        return host.problems().stream()
                .filter(Problem::isError)
                .map(Problem::summary)
                .findFirst()
                .or(() -> Optional.of("no etcd member is configured"));
    }

    private static Optional<UnreachableMemberStatus> findUnreachableMember(HostFacts host) {
        return host.member()
                .map(MemberFacts::live)
                .filter(UnreachableMemberStatus.class::isInstance)
                .map(UnreachableMemberStatus.class::cast);
    }

    private static boolean isMemberRunning(HostFacts host) {
        return host.member().filter(host::isMemberRunning).isPresent();
    }

    /**
     * Returns a hint for etcd members that are running but unreachable. The hint is generic unless one fix applies to
     * all of them.
     */
    public static String suggestFix(ControlPlaneContext context) {
        var remedies = context.streamTargetHostFacts()
                .flatMap(host -> findUnreachableMember(host)
                        .filter(unreachable ->
                                unreachable.cause().preventsVerificationAfterRestore() || hasFailedTunnel(host))
                        .map(unreachable -> suggestFix(host, unreachable))
                        .stream())
                .distinct()
                .toList();
        return remedies.size() == 1
                ? remedies.getFirst()
                : "fix the problem that prevents the running members from responding; members that are already running"
                        + " do not need to be started";
    }

    private static String suggestFix(HostFacts host, UnreachableMemberStatus unreachable) {
        // The login user cannot read the etcd client keys. The text "Permission denied" comes from strerror.
        if (host.identity().uid() != 0 && unreachable.reason().contains("Permission denied")) {
            return "set `ansible_become: true` for this host, or log in as root";
        }
        return switch (unreachable.cause()) {
            case TLS ->
                "correct the certificates in the member's configuration: the server certificate must be valid for an"
                        + " address that the member listens on, and the client certificate must allow client"
                        + " authentication";
            case FORWARDING_REFUSED ->
                "allow TCP forwarding for this user (`AllowTcpForwarding local` in sshd_config), or install bash,"
                        + " python3, socat or nc on the host to relay the connection instead of sshd";
            case DENIED ->
                host.member().filter(EtcdAuthChecks::canAuthenticate).isEmpty()
                        ? EtcdAuthChecks.DISABLE_AUTH_HINT
                        : "grant the root role to the user named in the client certificate CN: run `etcdctl --user"
                                + " root user add CN --no-password` if the user does not exist, then `etcdctl --user"
                                + " root user grant-role CN root`";
            case TIMED_OUT ->
                "check the member's log and disk; a hung process or a member without quorum accepts connections but"
                        + " does not respond";
            case TUNNEL_FAILED -> TUNNEL_HINT;
            case SESSION_LIMIT -> SessionLimitException.ADVICE;
            case LEARNER -> "promote or remove the learner";
            case NOTHING_LISTENS, COMPACTED, OTHER ->
                "check the member's log with `crictl logs` for a container, or with `journalctl -u etcd`";
        };
    }

    public static boolean hasUnreadableMember(HostFacts host) {
        return host.problems().stream().anyMatch(problem -> UNREADABLE_CODES.contains(problem.code()));
    }

    /**
     * Returns the errors for a host without a usable etcd member. The given summary and hint are used only if no member
     * is configured.
     */
    public static List<Problem> explainMissingMember(ControlPlaneContext context, String summary, String hint) {
        var unreadable = context.facts().problems().stream()
                .filter(problem -> UNREADABLE_CODES.contains(problem.code()))
                .toList();
        return unreadable.isEmpty() ? List.of(Problem.onHost(context.host(), "no-member", summary, hint)) : unreadable;
    }
}
