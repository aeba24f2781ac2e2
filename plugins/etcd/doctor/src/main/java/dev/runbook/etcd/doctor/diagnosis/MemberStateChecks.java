package dev.runbook.etcd.doctor.diagnosis;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.ETCD;

import dev.runbook.api.model.Problem;
import dev.runbook.etcd.cluster.availability.MemberWithOutdatedVersion;
import dev.runbook.etcd.cluster.binaries.EtcdServerBinary;
import dev.runbook.etcd.cluster.components.ApiServerAddress;
import dev.runbook.etcd.cluster.facts.ContainerRuntime;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.planning.LiveEtcdCluster;
import dev.runbook.etcd.cluster.planning.MemberDiagnostics;
import dev.runbook.etcd.core.config.startup.EtcdFlags;
import dev.runbook.etcd.core.copies.DataFingerprint;
import dev.runbook.etcd.doctor.evidence.ComponentState;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.MemberFileFault;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks the etcd member of one host: its configuration, its version, its data and its process. */
record MemberStateChecks(ClusterView cluster, ShellCommandBuilder commands, HostFacts host) {
    private static final Pattern CERTIFICATE_ERROR = Pattern.compile("x509: |tls: (?:bad|unknown) certificate");
    private static final Pattern CANNOT_FOLLOW = Pattern.compile("failed to publish|publish error|tocommit");
    private static final Pattern SLOW_SYNC = Pattern.compile("slow fdatasync|sync duration of");

    /** Returns the cause that the evidence identifies for the member. */
    Optional<Cause> findCause() {
        if (isPartOfForcedSplit()) {
            return checkForceNewCluster();
        }
        var startup = createEtcdComponentChecks().findCause();
        // Wrong data or a wrong version takes precedence over a stopped member, because starting the member fixes
        // neither. Other startup errors come earlier still, because they would also prevent the member from rejoining.
        return checkForceNewCluster()
                .or(() -> cluster.dataStateOf(host) == ClusterView.MemberDataState.DISPLACED
                        ? checkMemberData()
                        : Optional.empty())
                .or(() -> startup.filter(cause -> cause.isError()
                        && cause.kind() != CauseKind.COMPONENT_STOPPED
                        && cause.kind() != CauseKind.MEMBER_VERSION))
                .or(this::checkVersion)
                .or(this::checkMemberData)
                .or(this::checkFilesOfRunningMember)
                .or(() -> startup)
                .or(this::checkConfigurationReadable);
    }

    /** Returns whether the member's state follows from a split that {@link SideChecks} reports for the whole cluster. */
    private boolean isPartOfForcedSplit() {
        return cluster.findHostThatRemovedPeers().isPresent();
    }

    private ComponentChecks createEtcdComponentChecks() {
        return new ComponentChecks(cluster, commands, host, ETCD);
    }

    private Optional<Cause> checkForceNewCluster() {
        return host.member()
                .map(member -> member.flags().get("force-new-cluster"))
                .filter(value -> !EtcdFlags.normalizeBoolean(value.strip()).equals(Optional.of("false")))
                .map(_ -> Cause.onHost(
                        CauseKind.FORCE_NEW_CLUSTER,
                        host,
                        "--force-new-cluster is set, so etcd removes all other members at its next start",
                        List.of(),
                        "Remove the setting, which may also be the variable ETCD_FORCE_NEW_CLUSTER. Do not"
                                + " start or restart the member before that."));
    }

    private Optional<Cause> checkFilesOfRunningMember() {
        var faults = cluster.evidence().services().stream(MemberFileFault.class).toList();
        var own = faults.stream()
                .filter(fault -> fault.host().equals(host.host()))
                .findFirst();
        if (own.isEmpty() || cluster.dataStateOf(host) != ClusterView.MemberDataState.INTACT) {
            return Optional.empty();
        }
        var evidence = List.of(own.get().description());
        if (own.get().lacksPermission()) {
            return createEtcdComponentChecks().describeDeniedDataDirectory(evidence);
        }
        var step = cluster.healthyHosts().size() - faults.size() >= cluster.quorumSize()
                ? buildRejoinStep()
                : new NextStep(
                        "Too few other members could restart. Copy the open database now. The copy contains all Secrets,"
                                + " and can be restored with -e skip_hash_check=true.",
                        List.of(commands.formatSaveOutput(
                                host, List.of("sh", "-c", QuorumChecks.PRINT_OPEN_DATABASE), "rescued.db")),
                        "the member pauses during the copy, no data loss");
        var summary = "etcd is running, but could not restart with its data files";
        return Optional.of(Cause.onHost(
                CauseKind.MEMBER_DATA_LOST, host, summary, evidence, step.withPrefix("Do not restart etcd.")));
    }

    private Optional<Cause> checkConfigurationReadable() {
        return host.member().isEmpty() && MemberDiagnostics.hasUnreadableMember(host)
                ? host.problems().stream()
                        .filter(Problem::isError)
                        .findFirst()
                        // The hint of that problem is written for a plan.
                        .map(problem -> Cause.onHost(
                                        CauseKind.INVALID_CONFIGURATION, host, problem.summary(), List.of())
                                .withAlternative(NextStep.fromHint(
                                        problem.code().equals("member-config")
                                                ? "correct the manifest or the unit of etcd, then run doctor again"
                                                : problem.next()))
                                .withComponent(ETCD))
                : Optional.empty();
    }

    private Optional<Cause> checkVersion() {
        var configured = EtcdServerBinary.findConfiguredVersion(host);
        var running = MemberWithOutdatedVersion.findLowestHealthyVersion(cluster.facts(), host.host());
        if (host.memberStatus().isPresent()
                || configured.isEmpty()
                || running.filter(version -> configured.get().isBefore(version)
                                && !configured.get().hasSameMinorVersion(version))
                        .isEmpty()) {
            return Optional.empty();
        }
        boolean canUpgrade = configured.get().isOneMinorVersionBefore(running.get())
                && !cluster.hasLostData(host)
                && cluster.findEntry(host).isPresent();
        return Optional.of(Cause.onHost(
                CauseKind.MEMBER_VERSION,
                host,
                "etcd " + configured.get() + " cannot start in a cluster that runs etcd " + running.get(),
                cluster.etcdLogOf(host).findFatalMessage().isPresent()
                        ? createEtcdComponentChecks().quoteLog()
                        : List.of(),
                canUpgrade
                        ? new MembershipChecks(cluster, commands).buildUpgradeStep(running.get())
                        : NextStep.createManualStep(
                                "Install etcd " + running.get() + " on the host, then run doctor again.")));
    }

    private Optional<Cause> checkMemberData() {
        if (host.member().isEmpty() || !cluster.etcdHostNames().contains(host.host())) {
            return Optional.empty();
        }
        var path = host.member().get().data().path();
        return switch (cluster.dataStateOf(host)) {
            // SideChecks reports all such hosts together.
            case FOREIGN -> Optional.empty();
            case DISPLACED -> Optional.of(new DataDirectoryChecks(cluster, commands, host).describeChangedDirectory());
            case MISSING -> Optional.of(isOutsideMemberList() ? describeNonMember() : describeMissingData(path));
            case DAMAGED ->
                Optional.of(describeLostData(
                        "the member's data is damaged",
                        cluster.describeDamage(host).orElseThrow()));
            case INTACT -> isOutsideMemberList() ? Optional.of(describeNonMember()) : checkEmptyMember();
            case UNKNOWN -> Optional.empty();
        };
    }

    /** Reports a member that has started without data, and whose own Raft log keeps it from following the leader. */
    private Optional<Cause> checkEmptyMember() {
        return ClusterView.findRecoverableData(host)
                .filter(data -> cluster.hasQuorum() && data.fingerprint().hasNeverStoredKey())
                .flatMap(data -> data.cluster()
                        .flatMap(DataFingerprint::log)
                        .filter(log -> data.committed() > log.index())
                        .map(log -> "Its Raft log is committed up to index " + data.committed()
                                + ", but the cluster is at index " + log.index() + ".")
                        .or(() -> cluster.etcdLogOf(host)
                                .findLastMessage(CANNOT_FOLLOW)
                                .map(message -> "etcd log: " + message)))
                .map(evidence -> describeLostData("the member has no data and cannot join", evidence));
    }

    /** Returns whether the member list lacks the host's member, or has given the host's peer URL to a new member. */
    private boolean isOutsideMemberList() {
        var storedId = ClusterView.findRecoverableData(host).map(MemberDataOnDisk.RecoverableData::memberId);
        return cluster.hasQuorum()
                && storedId.map(id -> cluster.members().stream()
                                .noneMatch(entry -> entry.id().equals(id)))
                        .orElseGet(() -> cluster.findEntry(host).isEmpty());
    }

    private Cause describeMissingData(String path) {
        boolean isUnstarted =
                cluster.findEntry(host).filter(ClusterMember::isUnstarted).isPresent();
        return describeLostData(
                isUnstarted ? "the member was added, but has never started" : "the member has lost its data",
                path + " contains no write-ahead log.");
    }

    private Cause describeLostData(String summary, String evidence) {
        return Cause.onHost(CauseKind.MEMBER_DATA_LOST, host, summary, List.of(evidence), buildRejoinStep());
    }

    private Cause describeNonMember() {
        var member = host.member().orElseThrow();
        var lost = new MembershipChecks(cluster, commands).listLostMembers();
        var step = lost.size() == 1 && !ClusterView.hasDataFiles(member)
                ? NextStep.createHarmlessStep(
                        "If the member " + LiveEtcdCluster.formatMemberName(lost.getFirst())
                                + " is gone for good, replace it with this host.",
                        commands.formatApply(
                                "replace-member",
                                "old_member=" + lost.getFirst().id(),
                                "member=" + host.host()))
                : buildRejoinStep();
        return Cause.onHost(
                        CauseKind.NOT_A_MEMBER,
                        host,
                        "the host is in the etcd group, but is not a member of the cluster",
                        List.of("The members are "
                                + cluster.members().stream()
                                        .map(LiveEtcdCluster::formatMemberName)
                                        .collect(Collectors.joining(", "))
                                + "."),
                        step)
                .withAlternative(NextStep.createManualStep(
                        "If the member was removed on purpose, remove the host from the inventory."));
    }

    /** Builds the step that gives every host the data of this running member. */
    NextStep buildKeepDataStep() {
        return NextStep.createRestoreStep(
                "To keep the data of " + host.host() + ", restore that data on every host.",
                List.of(formatBackupCommand(), commands.formatApply("restore", "snapshot=" + formatBackupName())),
                "the API is unavailable during the restore; writes that only the other hosts have accepted are lost,"
                        + " but their old files are kept");
    }

    String formatBackupName() {
        return host.host() + "-r" + host.memberStatus().orElseThrow().revision() + ".db";
    }

    String formatBackupCommand() {
        return commands.formatSubcommand(
                List.of("apply", "backup"), List.of("--limit", host.host(), "-e", "to=" + formatBackupName()));
    }

    /**
     * Builds the step that replaces the member's data. Only a current member is known to have no acknowledged write that
     * the cluster lacks. Revisions prove nothing, because both sides of a split count them separately.
     */
    private NextStep buildRejoinStep() {
        boolean mayHaveOwnWrites =
                isOutsideMemberList() && ClusterView.findRecoverableData(host).isPresent();
        var sequence = new ArrayList<String>();
        // etcd adds no member while another voting member is down, so the other lost members are removed first.
        cluster.etcdHosts().stream()
                .dropWhile(other -> !other.equals(host))
                .filter(other -> other.equals(host) ? isRejectedByRejoinRunbook() : cluster.hasLostData(other))
                .filter(other -> cluster.findEntry(other).isPresent())
                .forEach(other -> sequence.add(commands.formatApply("remove-member", "member=" + other.host())));
        sequence.add(commands.formatApply("rejoin", "member=" + host.host()));
        var action = cluster.hasQuorum() ? "Rejoin" : "Once etcd has quorum again, rejoin";
        var downtime = ApiServerAddress.of(host).isPresent() ? "the API server on the host restarts" : "no downtime";
        if (!mayHaveOwnWrites) {
            return new NextStep(
                    action + " the member, which copies the data from the others.",
                    sequence,
                    downtime + ", no data loss; the old files are kept");
        }
        return new NextStep(
                        action + " " + host.host() + ", which replaces its data with the data of the others.",
                        sequence,
                        downtime + "; any writes that only " + host.host()
                                + " has accepted are lost, but its old files are kept")
                .withDataLoss(List.of(new PremiseBuilder(cluster).buildSeparateData(host)));
    }

    /** Returns whether the rejoin runbook would reject the member because the member is healthy or only stopped. */
    private boolean isRejectedByRejoinRunbook() {
        return cluster.healthyHosts().contains(host)
                || (ComponentState.of(host, ETCD) == ComponentState.STOPPED
                        && ClusterView.hasDataFiles(host.member().orElseThrow()));
    }

    /** Reports what is wrong with a member for which no cause was identified. */
    Optional<Cause> describeSymptom() {
        if (host.findMemberStatusIfLeaderKnown().isPresent() || host.member().isEmpty() || isPartOfForcedSplit()) {
            return Optional.empty();
        }
        if (!ComponentState.of(host, ETCD).hasProcess()) {
            return createEtcdComponentChecks().describeUnexplainedFailure();
        }
        var problem = MemberDiagnostics.checkForPermanentlyUnreachableMember(host);
        if (problem.isPresent() && (isReachableOnPeerPort() || !isTlsFailure())) {
            return Optional.of(Cause.onHost(
                    CauseKind.CERTIFICATE_REJECTED,
                    host,
                    "etcd is running, but cannot be queried",
                    MemberDiagnostics.describeUnreachableReason(host).stream().toList(),
                    NextStep.fromHint(problem.get().next())));
        }
        var log = cluster.etcdLogOf(host);
        var certificateError = log.findLastMessage(CERTIFICATE_ERROR);
        if (certificateError.isPresent()) {
            return Optional.of(describeRejectedCertificate(certificateError.get()));
        }
        var slowSync = log.findLastMessage(SLOW_SYNC);
        if (slowSync.isPresent() && host.memberStatus().isEmpty() && isReachableOnPeerPort() && cluster.hasQuorum()) {
            return Optional.of(LatencyChecks.describeSlowDisk(host, List.of("etcd log: " + slowSync.get())));
        }
        return describeUnresponsiveMember();
    }

    /**
     * Returns whether the member query failed with a TLS error. That error also occurs if the connection closes because
     * etcd is not listening yet.
     */
    private boolean isTlsFailure() {
        return host.member().orElseThrow().live() instanceof MemberStatusResult.UnreachableMemberStatus status
                && status.cause() == MemberUnreachableReason.TLS;
    }

    private boolean isReachableOnPeerPort() {
        return cluster.canReach(host, host.member().orElseThrow().peerUrls());
    }

    private Cause describeRejectedCertificate(String message) {
        return Cause.onHost(
                CauseKind.CERTIFICATE_REJECTED,
                host,
                "the member has no leader, and certificates are rejected on its connections",
                List.of("etcd log: " + message),
                "Compare the issuer and the names of the peer certificate with those on the other hosts.");
    }

    private Optional<Cause> describeUnresponsiveMember() {
        if (cluster.isQuorumUnknown()) {
            // The members may be working, in which case restarting them would cause an outage.
            return Optional.empty();
        }
        if (isReachableOnPeerPort() || host.memberStatus().isPresent()) {
            // Without quorum, no member has a leader, and a member that has restarted does not respond to clients.
            if (!cluster.hasQuorum()) {
                return Optional.empty();
            }
            return Optional.of(createEtcdComponentChecks()
                    .describeSymptom(
                            host.memberStatus().isPresent() ? "has no leader" : "does not respond to clients",
                            createEtcdComponentChecks().quoteLog()));
        }
        var restart = ComponentState.findUnit(host, ETCD)
                .map(unit -> List.of("systemctl", "restart", "--no-block", unit.unit()))
                .orElseGet(this::buildStopContainerCommand);
        return Optional.of(Cause.onHost(
                CauseKind.MEMBER_NOT_RESPONDING,
                host,
                "etcd is running, but responds neither to clients nor to peers",
                Stream.concat(
                                MemberDiagnostics.describeUnreachableReason(host).stream(),
                                createEtcdComponentChecks().quoteLog().stream())
                        .toList(),
                NextStep.createHarmlessStep(
                        "If etcd has just started, wait until it has loaded its database. Otherwise, restart etcd.",
                        commands.formatSequence(host.host(), List.of(restart)))));
    }

    String formatStopCommand() {
        var stop = ComponentState.findUnit(host, ETCD)
                .map(unit -> List.of("systemctl", "stop", unit.unit()))
                .or(() -> ControlPlaneComponent.findContainer(host, ETCD).map(_ -> buildStopContainerCommand()))
                // Fall back to pkill, because the container ID is unknown if the container runtime does not respond.
                .orElse(List.of("pkill", "-x", ETCD));
        return commands.formatSequence(host.host(), List.of(stop));
    }

    /** Returns the command that stops the member's container, which the kubelet then replaces. */
    private List<String> buildStopContainerCommand() {
        var id = ControlPlaneComponent.findContainer(host, ETCD).orElseThrow().id();
        boolean usesCrictl = host.tools().containsKey("crictl");
        var command = new ArrayList<>(ContainerRuntime.of(host).buildManagementCommand(usesCrictl));
        command.addAll(
                usesCrictl ? List.of("stop", "--timeout", "10", id) : List.of("tasks", "kill", "-s", "SIGKILL", id));
        return command;
    }
}
