package dev.runbook.etcd.operations.members;

import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.HostStateFlag;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepConditions.Precondition;
import dev.runbook.api.step.StepConditions.StepCategory;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepOutputDeclaration;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.ValueType;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.cluster.availability.MemberWithOutdatedVersion;
import dev.runbook.etcd.cluster.binaries.EtcdServerBinary;
import dev.runbook.etcd.cluster.binaries.EtcdctlLocator;
import dev.runbook.etcd.cluster.components.EtcdConfigEditor;
import dev.runbook.etcd.cluster.components.HeldComponents;
import dev.runbook.etcd.cluster.datadir.DataConflict;
import dev.runbook.etcd.cluster.datadir.DataDiskChecks;
import dev.runbook.etcd.cluster.datadir.RestoreDirectoryLayout;
import dev.runbook.etcd.cluster.facts.EtcdctlHints;
import dev.runbook.etcd.cluster.facts.MemberConfigSource;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ReachableMemberStatus;
import dev.runbook.etcd.cluster.model.AcceptedProblem;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.cluster.planning.ActionListBuilder;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.planning.LiveEtcdCluster;
import dev.runbook.etcd.cluster.planning.MemberDiagnostics;
import dev.runbook.etcd.cluster.planning.SuggestedCommands;
import dev.runbook.etcd.core.config.MemberConfigException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Prepares a stopped member to join the running cluster as a learner with an empty data directory. */
public final class AddMemberStep extends ControlPlaneStep<AddMemberStep.Parameters> {
    public enum ExistingDataPolicy {
        REFUSE,
        MOVE
    }

    public record Parameters(
            @Doc("How to handle existing data in the host's data directory: `refuse` rejects the plan, and `move`"
                    + " moves the data to a backup directory that is named after the run.")
            @Default("refuse")
            ExistingDataPolicy oldData,

            @Doc("The name or ID of a member whose host is permanently lost. That member is removed from the member"
                    + " list first.")
            Optional<String> replaces) {}

    public AddMemberStep() {
        super(
                "add-member",
                Parameters.class,
                "Adds the host's stopped member to the cluster as a learner, with an empty data directory and the"
                        + " flags needed to join, and removes its previous member entry. Follow this step with"
                        + " start-etcd and promote-member.",
                StepExecutionRole.MUST_RUN);
    }

    @Override
    public List<StepOutputDeclaration> outputs() {
        return List.of(new StepOutputDeclaration(
                "initial_cluster",
                ValueType.STRING,
                "All members, including the new member, in the format of --initial-cluster."));
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(StepCategory.CHANGES)
                .withPreconditions(
                        Precondition.requireFalse(HostStateFlag.COMMITTED),
                        Precondition.requireOnTargetHosts(ControlPlaneFlag.MEMBER_STOPPED))
                .withStateFlagsToSet(ControlPlaneFlag.SWITCHED)
                .withStateFlagsToClear(ControlPlaneFlag.VERIFIED);
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var member = context.facts().member();
        if (member.isEmpty()) {
            return new StepPlan.PlanningFailure(MemberDiagnostics.explainMissingMember(
                    context,
                    "no etcd member is configured on this host, so it cannot join the cluster",
                    "install etcd with its configuration and certificates first; on a new kubeadm host,"
                            + " "
                            + SuggestedCommands.formatApplyCommand(
                                    context.cluster(), "add-member", "member=" + context.host())
                            + " installs them. If an earlier run removed the member,"
                            + " move etcd.yaml back from /etc/kubernetes/runbook-RUN/manifests"));
        }
        return LiveEtcdCluster.planStepIgnoringMemberOnHost(context, context.host(), cluster -> {
            var problems = checkMemberCanJoin(parameters, context, member.get(), cluster);
            var etcdctl = EtcdctlLocator.find(context.facts(), member.get());
            if (etcdctl.isEmpty()) {
                problems.add(EtcdctlLocator.createMissingEtcdctlProblem(context.facts(), "change the member list"));
            }
            return problems.isEmpty()
                    ? buildPlan(parameters, context, member.get(), cluster, etcdctl.orElseThrow())
                    : new StepPlan.PlanningFailure(problems);
        });
    }

    /**
     * Builds the plan to add the member. The member list changes last, because the directory renames and flag changes
     * before it can be rolled back.
     */
    private static StepPlan buildPlan(
            Parameters parameters,
            ControlPlaneContext context,
            MemberFacts member,
            LiveEtcdCluster cluster,
            EtcdTool.EtcdBinary etcdctl) {
        var membersToRemove = findMembersToRemove(parameters, context, member, cluster);
        var initial = cluster.buildInitialCluster(membersToRemove)
                .withMember(member.name(), member.peerUrls())
                .toString();
        var actions = new ActionListBuilder(context.predictedHostState());
        var edit = new EtcdConfigEditor(context, actions);
        var layout = RestoreDirectoryLayout.of(member, context.run());
        var blocker = layout.findBlockingMount();
        if (blocker.isPresent()) {
            return context.createPlanningFailure(
                    "cannot-join",
                    "cannot give the member an empty data directory, because " + blocker.get()
                            + " is a mount point or a symbolic link",
                    "stop etcd on this host, remove the mount or the link, and plan again. To keep using that disk,"
                            + " configure a new directory there as --data-dir or --wal-dir");
        }
        try {
            layout.switchToEmptyDirectory(actions);
            edit.editMemberFlags(
                    member.source(), Map.of("initial-cluster", initial, "initial-cluster-state", "existing"));
        } catch (MemberConfigException | IllegalArgumentException e) {
            return context.createPlanningFailure(
                    "cannot-join",
                    "cannot configure the member with an empty data directory and the flags required to join: "
                            + e.getMessage(),
                    "set --initial-cluster=" + initial
                            + " and --initial-cluster-state=existing manually, and plan again");
        }
        var endpoint = cluster.buildConnection(member, etcdctl);
        RemoveMember.buildRemoval(cluster, membersToRemove, endpoint).forEach(actions::add);
        actions.add(new AddLearner(endpoint, member.name(), member.peerUrls()));
        var warnings = new ArrayList<>(DataDiskChecks.findMemoryWarnings(context.host(), member));
        layout.warnAboutForeignFiles(context.host()).ifPresent(warnings::add);
        return StepPlan.PlannedActions.builder()
                .actions(actions.toList())
                .outputs(Map.of("initial_cluster", initial))
                .notes(buildPlanNotes(member, cluster, membersToRemove))
                .diffs(edit.fileDiffs())
                .warnings(warnings)
                .build();
    }

    /**
     * Returns the members to remove: the host's former member, the member being replaced, and the members that an earlier run
     * keeps stopped until they rejoin. etcd adds no member while one of those is listed.
     */
    private static List<ClusterMember> findMembersToRemove(
            Parameters parameters, ControlPlaneContext context, MemberFacts member, LiveEtcdCluster cluster) {
        var removed = new LinkedHashSet<ClusterMember>();
        cluster.findMemberListEntry(member).ifPresent(removed::add);
        parameters.replaces().ifPresent(name -> removed.addAll(cluster.findByNameOrId(name)));
        for (var host : context.cluster().hosts().values()) {
            if (HeldComponents.findMemberUnit(host).isPresent()) {
                host.member()
                        .flatMap(cluster::findMemberListEntry)
                        .filter(entry -> !cluster.isServing(entry))
                        .ifPresent(removed::add);
            }
        }
        return List.copyOf(removed);
    }

    private static List<String> buildPlanNotes(
            MemberFacts member, LiveEtcdCluster cluster, List<ClusterMember> membersToRemove) {
        var notes = new ArrayList<String>();
        notes.add(cluster.describeMembers());
        membersToRemove.forEach(
                removed -> notes.add("member " + removed.id() + " (" + LiveEtcdCluster.formatMemberName(removed)
                        + ") is down and will be removed; a rollback does not add it back, because a member"
                        + " that is down adds no fault tolerance"));
        notes.add(member.name()
                + " will join with a new member ID, which is not known in advance because etcd derives it from"
                + " the current time");
        var learnerQuorum = cluster.computeQuorumWithoutMembers(membersToRemove::contains);
        notes.add("before: " + cluster.quorum() + "; while " + member.name() + " is a learner: " + learnerQuorum
                + "; after: " + learnerQuorum.withAddedMember());
        return notes;
    }

    private static List<Problem> checkMemberCanJoin(
            Parameters parameters, ControlPlaneContext context, MemberFacts member, LiveEtcdCluster cluster) {
        var problems = new ArrayList<Problem>();
        var host = context.host();
        DataDiskChecks.checkMounted(context.facts())
                .or(() -> DataDiskChecks.checkOwner(context.facts(), member))
                .ifPresent(problems::add);
        if (context.stepHosts().size() > 1) {
            problems.add(Problem.onCommandLine(
                    "one-member-at-a-time",
                    "members must join one at a time, but this step targets multiple hosts: "
                            + String.join(", ", context.stepHosts()),
                    "specify one host, or use the shipped runbook rejoin, which runs once for each host"));
        }
        var answer = context.cluster().findCurrent();
        if (answer.isUnknown()) {
            problems.add(StopObsoleteStep.createUnknownProblem(context.cluster()));
            return problems;
        }
        var former = cluster.findMemberListEntry(member);
        context.facts()
                .findMemberStatusIfLeaderKnown()
                .flatMap(status -> checkAlreadyRunningMember(context, status, parameters, cluster))
                .ifPresent(problems::add);
        checkVersionCompatibility(context, member).ifPresent(problems::add);
        if (problems.isEmpty()
                && former.isPresent()
                && hasMemberData(member)
                && isMemberStopped(context, member)
                && !answer.isObsolete(host)
                && DataConflict.find(context.cluster())
                        .filter(conflict -> conflict.directory().host().equals(host))
                        .isEmpty()) {
            problems.add(Problem.onHost(
                    host,
                    "member-only-stopped",
                    "etcd on this host was stopped cleanly and is still member "
                            + former.get().id()
                            + " of the cluster, so it may only need to be started instead of being added again",
                    "start etcd to resume with its existing data (`systemctl start etcd`); "
                            + buildRemovalHint(context, cluster)));
        }
        // Do not suggest the rejoin runbook for an intact member, because that runbook would reject the member too.
        boolean intact = problems.stream()
                .anyMatch(problem ->
                        List.of("member-healthy", "member-only-stopped").contains(problem.code()));
        if (parameters.oldData() == ExistingDataPolicy.REFUSE && hasMemberData(member) && !intact) {
            problems.add(Problem.onHost(
                    host,
                    "data-not-empty",
                    "the data directory " + member.data().path() + " already contains etcd member data",
                    "use " + SuggestedCommands.formatApplyCommand(context.cluster(), "rejoin", "member=" + host)
                            + ", which first moves the existing data to a backup directory"));
        }
        if (problems.isEmpty() && hasMemberData(member) && answer.isObsolete(host)) {
            checkLossIsAccepted(context).ifPresent(problems::add);
        }
        parameters
                .replaces()
                .ifPresent(replacedMember -> checkMemberCanBeReplaced(context, replacedMember, cluster)
                        .ifPresent(problems::add));
        var membersToRemove = findMembersToRemove(parameters, context, member, cluster);
        cluster.members().stream()
                .filter(peer -> !membersToRemove.contains(peer))
                .forEach(peer -> checkPeerAllowsJoin(context, peer, cluster).ifPresent(problems::add));
        problems.addAll(new JoinAddressChecks(context.facts(), member, cluster).findProblems());
        return problems;
    }

    /** Refuses to replace data of another side, because a step cannot compare that data with the current cluster. */
    private static Optional<Problem> checkLossIsAccepted(ControlPlaneContext context) {
        var host = context.host();
        return context.isStateFlagSetByEarlierStep(new AcceptedProblem(RejoinSequence.WRITES_LOST))
                ? Optional.empty()
                : Optional.of(Problem.onHost(
                        host,
                        RejoinSequence.WRITES_LOST,
                        "the member on this host is obsolete, and may have writes that the current cluster lacks",
                        "to see those writes before you confirm, run "
                                + SuggestedCommands.formatApplyCommand(context.cluster(), "rejoin", "member=" + host)
                                + ". To drop them, add " + RejoinSequence.WRITES_LOST
                                + " to `allow` of the preflight step, as in "
                                + SuggestedCommand.repeatWith("allow=" + RejoinSequence.WRITES_LOST)
                                        .inBackticks()));
    }

    /**
     * Checks that the member's etcd version is compatible with the cluster. A member exits at startup if its minor
     * version is lower than the cluster's, and etcd supports a skew of one minor version.
     */
    private static Optional<Problem> checkVersionCompatibility(ControlPlaneContext context, MemberFacts member) {
        var own = EtcdServerBinary.predictVersionAfterRestart(context.facts());
        var others = MemberWithOutdatedVersion.findLowestHealthyVersion(context.cluster(), context.host());
        if (own.isEmpty()
                || others.isEmpty()
                || others.get().hasSameMinorVersion(own.get())
                || others.get().isOneMinorVersionBefore(own.get())) {
            return Optional.empty();
        }
        var change = switch (member.source()) {
            case MemberConfigSource.StaticPodSource(var manifest) ->
                "set the image in " + manifest.path() + " to etcd " + others.get();
            case MemberConfigSource.SystemdUnitSource _ -> "install etcd " + others.get() + " on " + context.host();
        };
        return MemberWithOutdatedVersion.findOnHost(context.cluster(), context.host())
                .map(MemberWithOutdatedVersion::toProblem)
                .map(problem -> problem.withHint(problem.next() + ". If the member's data is damaged, " + change
                        + " instead, and run this runbook again"))
                .or(() -> Optional.of(Problem.onHost(
                        context.host(),
                        "member-version",
                        "the member is configured with etcd " + own.get() + " and cannot join a cluster that runs etcd "
                                + others.get(),
                        change + ", and run this runbook again")));
    }

    /**
     * Checks a host that should join the cluster but already runs an etcd member. The member may already belong to the
     * cluster, or it may have been restored as a separate single-member cluster.
     */
    private static Optional<Problem> checkAlreadyRunningMember(
            ControlPlaneContext context, ReachableMemberStatus status, Parameters parameters, LiveEtcdCluster cluster) {
        var host = context.host();
        if (!context.cluster().findCurrent().isObsolete(host)) {
            return Optional.of(Problem.onHost(
                    host,
                    "member-healthy",
                    "member " + status.memberId()
                            + " on this host is already serving requests in the cluster, so it does not need to join",
                    buildRemovalHint(context, cluster)));
        }
        boolean alone = status.members().size() == 1;
        return alone && parameters.oldData() == ExistingDataPolicy.MOVE
                ? Optional.empty()
                : Optional.of(Problem.onHost(
                        host,
                        "cluster-id-mismatch",
                        "the member on this host belongs to another cluster, " + status.clusterId()
                                + (alone
                                        ? ""
                                        : ", which has "
                                                + CountFormatter.format(
                                                        status.members().size(), "member")),
                        "correct ansible_host if it points to the wrong machine. Otherwise, "
                                + SuggestedCommands.adviseOnOtherSides(context.cluster())));
    }

    /** Checks that the member to replace exists and is down. A healthy member must be stopped first. */
    private static Optional<Problem> checkMemberCanBeReplaced(
            ControlPlaneContext context, String replacedMember, LiveEtcdCluster cluster) {
        var addMember =
                SuggestedCommands.formatApplyCommand(context.cluster(), "add-member", "member=" + context.host());
        var found = cluster.findByNameOrId(replacedMember);
        if (found.size() != 1) {
            return Optional.of(Problem.onCommandLine(
                    "no-such-member",
                    found.size() + " members have the name or ID " + replacedMember + " (" + cluster.describeMembers()
                            + ")",
                    "specify the ID of one of the listed members; if the member was already removed, use "
                            + addMember));
        }
        return cluster.isServing(found.getFirst())
                ? Optional.of(Problem.onCommandLine(
                        "member-healthy",
                        "member " + replacedMember + " is healthy and cannot be replaced",
                        "a healthy member does not need to be replaced, so check the name with "
                                + EtcdctlHints.formatCommand(context.cluster(), "member list")
                                + ". To move the member to this host, run " + addMember + " and then "
                                + SuggestedCommands.formatRemoveMemberCommand(context.cluster(), found.getFirst())))
                : Optional.empty();
    }

    /**
     * Returns whether the etcd member has data. A failed join leaves an empty database without a WAL, which does not
     * count.
     */
    private static boolean hasMemberData(MemberFacts member) {
        return member.data().memberPresent() && member.data().walBytes() > 0;
    }

    /**
     * Checks that the given member does not prevent a new member from joining. etcd refuses to add a member while a
     * voting member is down or a learner exists.
     */
    private static Optional<Problem> checkPeerAllowsJoin(
            ControlPlaneContext context, ClusterMember peer, LiveEtcdCluster cluster) {
        var name = LiveEtcdCluster.formatMemberName(peer);
        if (peer.learner()) {
            return Optional.of(Problem.onCommandLine(
                    "learner-exists",
                    "member " + peer.id() + " (" + name + ") is a learner, and etcd allows only one learner at a time",
                    "if another run or kubeadm is currently adding the learner, wait for it to finish. Otherwise,"
                            + " promote the learner with "
                            + EtcdctlHints.formatCommand(context.cluster(), "member promote " + peer.id())
                            + " once it is running, or remove the learner with "
                            + SuggestedCommands.formatRemoveMemberCommand(context.cluster(), peer)));
        }
        return cluster.isServing(peer)
                ? Optional.empty()
                : Optional.of(Problem.onCommandLine(
                        "other-member-down",
                        "member " + peer.id() + " (" + name
                                + ") is also down, and etcd does not add members while a voting member is down",
                        "start the member; if its host is permanently lost, remove the member first: "
                                + SuggestedCommands.formatRemoveMemberCommand(context.cluster(), peer)));
    }

    private static boolean isMemberStopped(ControlPlaneContext context, MemberFacts member) {
        return member.findUnit()
                .map(context.facts().units()::get)
                .filter(SystemdUnitFacts::isStopped)
                .isPresent();
    }

    /**
     * Returns a hint that suggests removing the member. If the other members would have no quorum without it, the hint
     * says to keep it running instead.
     */
    private static String buildRemovalHint(ControlPlaneContext context, LiveEtcdCluster others) {
        return others.quorum().hasMajority()
                ? "if the member's data is damaged, remove the member first: "
                        + SuggestedCommands.formatApplyCommand(
                                context.cluster(), "remove-member", "member=" + context.host())
                : "keep the member running, because the other members have no quorum without it";
    }
}
