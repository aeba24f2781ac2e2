package dev.runbook.etcd.cluster.checks;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.etcd.cluster.binaries.EtcdServerBinary;
import dev.runbook.etcd.cluster.components.HeldComponents;
import dev.runbook.etcd.cluster.datadir.DefragTempFileCheck;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.EtcdctlHints;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberConfigSource;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ReachableMemberStatus;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.model.EtcdAlarms;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.EtcdAuthChecks;
import dev.runbook.etcd.cluster.planning.MemberDiagnostics;
import dev.runbook.etcd.cluster.planning.SuggestedCommands;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Pre-flight checks for the etcd member on a host and for the cluster's membership. */
final class MemberChecks {
    /** The values that Go's flag package parses as false. */
    private static final Set<String> FALSE_VALUES = Set.of("false", "False", "FALSE", "f", "F", "0");

    /** Matches etcd's errors for unauthenticated clients and those without the root role (rpctypes/error.go). */
    private static final Pattern AUTH_ERROR =
            Pattern.compile("permission denied|user name is empty|invalid auth token|authentication failed");

    private static final Pattern COMMON_NAME = Pattern.compile("CN=([^,+]+)");

    private MemberChecks() {}

    static List<Problem> runMemberChecks(ControlPlaneContext context) {
        var problems = new ArrayList<Problem>();
        boolean inEtcdGroup = context.cluster().hostsInGroup("etcd").contains(context.host());
        var member = context.facts().member();
        if (inEtcdGroup && member.isEmpty()) {
            problems.addAll(MemberDiagnostics.explainMissingMember(
                    context,
                    "this host is in the etcd group of the inventory, but no etcd member is configured on it",
                    "check whether the host has etcd.yaml in the static pod manifest directory or an"
                            + " etcd.service unit; an earlier run may have moved the manifest to"
                            + " /etc/kubernetes/runbook-RUN/manifests"));
        }
        if (context.isFirstHost()) {
            problems.addAll(checkExcludedMembers(context));
            problems.addAll(findMembershipWarnings(context.cluster()));
        }
        member.ifPresent(found -> {
            problems.addAll(checkConfiguration(context.facts(), found));
            DefragTempFileCheck.checkForLeftoverTempFiles(context.host(), found.data())
                    .ifPresent(problems::add);
            if (found.live() instanceof ReachableMemberStatus status) {
                problems.addAll(checkAlarms(context, status));
                problems.addAll(checkMembership(context, found, status));
                problems.addAll(ApiServerChecks.findServersOutsideInventory(context, status));
            }
        });
        problems.addAll(checkReachability(context));
        return problems;
    }

    /** Reports members that {@code --limit} or a host pattern excludes, which would keep serving the old data. */
    private static List<Problem> checkExcludedMembers(ControlPlaneContext context) {
        return context.cluster().hostsInGroup("etcd").stream()
                .filter(host -> !context.cluster().hosts().containsKey(host))
                .filter(host -> !context.cluster().unreachable().contains(host))
                .map(host -> Problem.onCommandLine(
                        "member-excluded",
                        host + " is in the etcd group of the inventory, but no step of this runbook runs on it",
                        "run without --limit; if the host is permanently lost, remove it from the inventory"))
                .toList();
    }

    private static List<Problem> checkAlarms(ControlPlaneContext context, ReachableMemberStatus status) {
        var alarms = status.alarms().stream().sorted().toList();
        if (alarms.isEmpty()) {
            return List.of();
        }
        var hint = context.isStateFlagSetByLaterStep(ControlPlaneFlag.NEW_DATA)
                ? "the restore clears the etcd alarm, unless the alarm is also recorded in the snapshot"
                : "etcd rejects writes until the alarm is cleared; after this run, " + EtcdAlarms.suggestRemedy(alarms);
        return List.of(Problem.onHost(context.host(), "alarm", EtcdAlarms.describe(alarms), hint)
                .asWarning());
    }

    /** Compares the member list that a member reports with the hosts' configuration, which is authoritative. */
    private static List<Problem> checkMembership(
            ControlPlaneContext context, MemberFacts self, ReachableMemberStatus status) {
        var problems = new ArrayList<Problem>();
        if (status.members().isEmpty()) {
            // Do not report a mismatch with the inventory if the member list is unavailable.
            return problems;
        }
        var unread = context.cluster().hosts().values().stream()
                .filter(MemberDiagnostics::hasUnreadableMember)
                .map(HostFacts::host)
                .toList();
        var unknownMembers = couldUnknownMembersBeOnUnreachableHosts(context)
                ? List.<MemberStatusResult.ClusterMember>of()
                : context.cluster().findMembersOnOtherHosts();
        for (var peer :
                status.members().stream().filter(unknownMembers::contains).toList()) {
            problems.add(Problem.onHost(
                    context.host(),
                    "member-not-in-inventory",
                    "the member list contains " + String.join(", ", peer.peerUrls())
                            + ", but no inventory host is configured with that peer URL",
                    unread.isEmpty()
                            ? "add the member's host to the etcd group in the inventory, because an excluded member"
                                    + " keeps running with the old data"
                            : "first fix the unreadable member configuration on " + String.join(", ", unread)
                                    + ", which may contain this peer URL"));
        }
        if (self.findInMemberList(status.members()).isEmpty()) {
            problems.add(Problem.onHost(
                    context.host(),
                    "member-not-in-list",
                    "the member is configured with the peer URL "
                            + String.join(", ", PeerUrls.normalize(self.peerUrls()))
                            + ", which is not in the member list",
                    "compare the output of " + EtcdctlHints.formatCommand(context.facts(), "member list")
                            + " with the member's --initial-advertise-peer-urls"));
        }
        if (context.cluster().findCurrent().sides().getFirst().hosts().contains(context.host())
                && context.cluster().listSeparatedHosts().isEmpty()) {
            PeerUrls.findMismatch(context.facts(), self, status.members()).ifPresent(problems::add);
        }
        status.members().stream()
                .filter(peer -> peer.learner() && !peer.isUnstarted())
                .forEach(peer -> problems.add(Problem.onHost(
                                context.host(),
                                "learner",
                                "member " + peer.name() + " is a learner",
                                "a restore makes every member a voting member. For other runbooks, promote or remove"
                                        + " the learner first")
                        .asWarning()));
        return problems;
    }

    /** Returns whether the unreachable hosts could account for all etcd members that do not match a reachable host. */
    private static boolean couldUnknownMembersBeOnUnreachableHosts(ControlPlaneContext context) {
        return context.cluster().findMembersOnOtherHosts().size()
                <= context.cluster().findUnreachableInGroup("etcd").size();
    }

    /** Derives cluster-wide warnings from member lists and cluster IDs, and reports each once for all hosts. */
    static List<Problem> findMembershipWarnings(ClusterFacts cluster) {
        var problems = new ArrayList<Problem>();
        cluster.findUnstartedMembers().forEach(peer -> problems.add(createNeverStartedWarning(cluster, peer)));
        var answer = cluster.findCurrent();
        // Members that an earlier run keeps stopped are no danger, and only wait for their turn to rejoin.
        boolean areHeld = !answer.isUnknown()
                && answer.listObsolete().stream()
                        .allMatch(side -> !side.members().isEmpty()
                                && side.hosts().stream()
                                        .allMatch(host -> HeldComponents.findMemberUnit(cluster.of(host))
                                                .isPresent()));
        if (answer.sides().size() > 1 && !areHeld) {
            problems.add(Problem.onCommandLine(
                            "foreign-members",
                            "the members belong to " + answer.sides().size()
                                    + " different clusters, each with its own data: " + answer.describe(),
                            SuggestedCommands.adviseOnOtherSides(cluster)
                                    + "; a restore combines all members into one cluster that contains only the snapshot data")
                    .asWarning());
        }
        return problems;
    }

    private static Problem createNeverStartedWarning(ClusterFacts cluster, MemberStatusResult.ClusterMember peer) {
        return Problem.onCommandLine(
                        "member-never-started",
                        (peer.learner() ? "learner " : "member ") + peer.id() + " at "
                                + String.join(", ", peer.peerUrls())
                                + " was added but never started; a restored cluster will not include it",
                        "unless the member is currently being added, remove it with "
                                + SuggestedCommands.formatRemoveMemberCommand(cluster, peer))
                .asWarning();
    }

    /** Reports members that are running but unreachable, so that they are not mistaken for members that are down. */
    private static List<Problem> checkReachability(ControlPlaneContext context) {
        if (context.renewsUnusableCertificates()) {
            return List.of();
        }
        return Stream.of(
                        MemberDiagnostics.checkForPermanentlyUnreachableMember(context.facts()),
                        MemberDiagnostics.checkForUnresponsiveMember(context.facts()))
                .flatMap(Optional::stream)
                .toList();
    }

    /** Checks a member's configuration for leftover recovery or upgrade settings that take effect on restart. */
    private static List<Problem> checkConfiguration(HostFacts facts, MemberFacts member) {
        var problems = new ArrayList<Problem>();
        checkForceNewCluster(facts, member).ifPresent(problems::add);
        checkReplacedBinary(facts, member).ifPresent(problems::add);
        if (member.live() instanceof MemberStatusResult.UnreachableMemberStatus(var reason, var _)
                && AUTH_ERROR.matcher(reason).find()) {
            problems.add(
                    !EtcdAuthChecks.canAuthenticate(member)
                            ? Problem.onHost(
                                    facts.host(),
                                    "auth-enabled",
                                    "authentication is enabled, but the member does not authenticate clients by"
                                            + " certificate: "
                                            + reason,
                                    EtcdAuthChecks.DISABLE_AUTH_HINT)
                            : Problem.onHost(
                                    facts.host(),
                                    "auth-enabled",
                                    "authentication is enabled, and the member rejected the client certificate that"
                                            + " runbook uses: "
                                            + reason,
                                    "grant the root role to the user named in the certificate CN"
                                            + formatCommonName(facts, member)
                                            + ". Run `etcdctl --user root user add CN --no-password` if the user does"
                                            + " not exist, then `etcdctl --user root user grant-role CN root`. This"
                                            + " role is required to check the members and to take a snapshot before"
                                            + " the restore"));
        }
        return problems;
    }

    /** Formats the common name of the etcd client certificate, or returns "" if the certificate was not read. */
    private static String formatCommonName(HostFacts facts, MemberFacts member) {
        return member.access().tls().flatMap(EtcdConnectionConfig.TlsFiles::identity).stream()
                .flatMap(own -> facts.certificates().stream()
                        .filter(each -> each.path().equals(own.certificate()))
                        .limit(1))
                .map(each -> COMMON_NAME.matcher(each.subject()))
                .filter(Matcher::find)
                .map(found -> " (" + found.group(1) + ")")
                .findFirst()
                .orElse("");
    }

    private static Optional<Problem> checkForceNewCluster(HostFacts facts, MemberFacts member) {
        return Optional.ofNullable(member.flags().get("force-new-cluster"))
                .filter(value -> !FALSE_VALUES.contains(value.strip()))
                .map(_ -> Problem.onHost(
                        facts.host(),
                        "force-new-cluster",
                        "--force-new-cluster is set in " + describeConfigLocation(member.source())
                                + "; at its next start, including during a rollback, the member would remove"
                                + " all other members from the cluster",
                        "remove the setting (ETCD_FORCE_NEW_CLUSTER in the environment, force-new-cluster in a"
                                + " configuration file), and create a new plan. Do not restart the member until"
                                + " the setting is removed"));
    }

    private static String describeConfigLocation(MemberConfigSource source) {
        return switch (source) {
            case MemberConfigSource.StaticPodSource(var manifest) -> manifest.path();
            case MemberConfigSource.SystemdUnitSource unit ->
                unit.configFile().map(FileFacts::path).orElse(unit.unit() + " or its environment");
        };
    }

    /** Reports an etcd binary that was replaced while the member was running, and so has never been started. */
    private static Optional<Problem> checkReplacedBinary(HostFacts facts, MemberFacts member) {
        var running = member.liveVersion().flatMap(EtcdVersion::find);
        var configured = EtcdServerBinary.findConfiguredVersion(facts);
        if (running.isEmpty() || configured.isEmpty() || running.get().hasSameMinorVersion(configured.get())) {
            return Optional.empty();
        }
        boolean older = configured.get().isBefore(running.get());
        var found = Problem.onHost(
                facts.host(),
                "binary-version-mismatch",
                "the member runs etcd " + running.get() + ", but is configured to start etcd " + configured.get()
                        + EtcdServerBinary.findUnitBinaryPath(facts)
                                .map(path -> " (" + path + ")")
                                .orElse("")
                        + (older
                                ? ", which rejects data from a later minor version; a rollback could not restart the"
                                        + " member"
                                : "; the next start, including during a rollback, will upgrade the member"),
                older
                        ? "configure the member to start the etcd version that it currently runs"
                        : "finish the upgrade on every member first, or configure the member to start the etcd version"
                                + " that it currently runs");
        return Optional.of(older ? found : found.asWarning());
    }
}
