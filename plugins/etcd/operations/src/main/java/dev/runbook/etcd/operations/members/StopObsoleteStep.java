package dev.runbook.etcd.operations.members;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.KUBELET_UNIT;

import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.etcd.cluster.availability.RestartReadinessRule;
import dev.runbook.etcd.cluster.components.ApiServerAddress;
import dev.runbook.etcd.cluster.components.ClusterRecords;
import dev.runbook.etcd.cluster.components.EtcdServersFlag;
import dev.runbook.etcd.cluster.components.HeldComponents;
import dev.runbook.etcd.cluster.components.MemberStopGrace;
import dev.runbook.etcd.cluster.components.SystemdUnitManager;
import dev.runbook.etcd.cluster.containers.StopContainers;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ClusterFactRequest;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import dev.runbook.etcd.cluster.lineage.ClusterSide;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.cluster.planning.ActionListBuilder;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.planning.LiveEtcdCluster;
import dev.runbook.etcd.cluster.planning.SuggestedCommands;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Stops the members of every cluster other than the current one, and keeps them stopped after the run. */
public final class StopObsoleteStep extends ControlPlaneStep<StopObsoleteStep.Parameters> {
    private static final String NOT_SERVING = "current-cluster-not-serving";

    /** Each request that a component still completes is a lost write. */
    private static final Duration API_GRACE = Duration.ZERO;

    public record Parameters(
            @Doc(
                    "The hosts whose members are about to rejoin. The step is rejected if all of them serve the current cluster.")
            List<String> joining,

            @Doc(
                    "A host of the cluster to keep. The hosts of that cluster record the choice. By default, the step is rejected"
                            + " unless the evidence shows which cluster is current.")
            Optional<String> survivor,

            @Doc(
                    "How long `runbook apply rejoin` repeats this step for hosts that are down. The step itself never waits.")
            @Default("0s")
            Duration waitFor,

            @Doc("Problem codes to accept.") List<String> allow)
            implements RestartReadinessRule.AcceptsProblems {
        public Parameters {
            survivor = survivor.filter(host -> !host.isEmpty());
        }

        boolean awaits(String host) {
            return waitFor.isPositive() && joining.contains(host);
        }
    }

    public StopObsoleteStep() {
        super(
                "stop-obsolete",
                Parameters.class,
                "Stops the members of every cluster that is not the current one, and the control plane components that use"
                        + " only those members. They stay stopped after a reboot, until they rejoin. Static pods are stopped"
                        + " together with the kubelet. ",
                StepExecutionRole.DECLARES_OUTAGE);
    }

    /** Returns the hosts that a rejoin is waiting for, or an empty set unless this step is the only step of the runbook. */
    public static Set<String> listAwaitedHosts(RunbookLoadResult.LoadedRunbook loaded) {
        var steps = loaded.selectedSteps();
        if (steps.size() != 1 || !(steps.getFirst().call().type() instanceof StopObsoleteStep)) {
            return Set.of();
        }
        var parameters = steps.getFirst().call().resolveStaticParameters(loaded.inputs());
        var hosts = new HashSet<String>();
        if (!parameters.field("wait_for").hasValue(Duration.ZERO)) {
            parameters.field("joining").items().forEach(host -> host.text().ifPresent(hosts::add));
        }
        return Collections.unmodifiableSet(hosts);
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters, HostFacts host) {
        var requests = new ArrayList<FactRequest>();
        requests.add(new ClusterFactRequest.StoppedMembersRequest());
        parameters.survivor().ifPresent(name -> requests.add(new ClusterFactRequest.SurvivorRequest(name)));
        if (mayHaveReadyApiServer(parameters, host)) {
            requests.add(new ClusterFactRequest.ProbeRequest(
                    ApiServerAddress.of(host).orElseThrow().createReadinessProbe()));
        }
        return requests;
    }

    /** An API server whose member has no leader, or is losing it, would answer the probe only after a timeout. */
    private static boolean mayHaveReadyApiServer(Parameters parameters, HostFacts host) {
        return !parameters.awaits(host.host())
                && ApiServerAddress.of(host).isPresent()
                && host.isComponentRunning(ControlPlaneComponent.API_SERVER)
                && (host.member().isEmpty()
                        || host.findMemberStatusIfLeaderKnown().isPresent());
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var unanswered = context.facts().findUnansweredUnitQuery();
        if (unanswered.isPresent()) {
            return StepPlan.PlanningFailure.createFailure(unanswered.get());
        }
        var cluster = context.cluster();
        var answer = cluster.findCurrent();
        var members = listMembersToStop(parameters, cluster);
        var problems = findProblems(parameters, cluster, members);
        var refused = problems.stream()
                .filter(problem -> !problem.code().equals(NOT_SERVING)
                        || !parameters.allow().contains(NOT_SERVING))
                .toList();
        if (!refused.isEmpty()) {
            return new StepPlan.PlanningFailure(refused);
        }
        var actions = new ActionListBuilder(context.predictedHostState());
        if (!answer.isRecorded() && answer.sides().getFirst().hosts().contains(context.host())) {
            actions.add(ClusterRecords.write(answer.recordAnswer(context.run().id())));
        }
        stop(context, actions, members, parameters.awaits(context.host()));
        return StepPlan.PlannedActions.builder()
                .actions(actions.toList())
                .routineNote(Optional.of("nothing to stop").filter(_ -> actions.isEmpty()))
                .warnings(problems.stream().map(Problem::asWarning).toList())
                .build();
    }

    /**
     * Returns the hosts of the obsolete members, and of those that wait for a later join: members that the current cluster
     * does not list, and joining hosts without readable data. They could form a cluster meanwhile, and they would fail
     * the verification of another member's join.
     */
    private static List<String> listMembersToStop(Parameters parameters, ClusterFacts cluster) {
        var answer = cluster.findCurrent();
        boolean joinsLater = !cluster.listServingHosts().isEmpty()
                && (parameters.joining().size() > 1 || parameters.waitFor().isPositive());
        var hosts = new ArrayList<String>();
        for (var host : cluster.hosts().values()) {
            var name = host.host();
            boolean isJoining = parameters.joining().contains(name);
            boolean isOutside = isUnlisted(host, cluster)
                    || (isJoining
                            && host.member().isPresent()
                            && answer.findSideOf(name).isEmpty());
            if (answer.isObsolete(name) || (isOutside && (joinsLater || !isJoining))) {
                hosts.add(name);
            }
        }
        return hosts;
    }

    private static boolean isUnlisted(HostFacts host, ClusterFacts cluster) {
        if (host.member().isEmpty()
                || host.findMemberStatusIfLeaderKnown().isPresent()
                || cluster.listServingHosts().isEmpty()) {
            return false;
        }
        var id = host.findOwnData().map(MemberDataOnDisk.RecoverableData::memberId);
        var name = host.member().get().name();
        return cluster.listServingHosts().stream()
                .flatMap(serving -> serving.memberStatus().orElseThrow().members().stream())
                .noneMatch(entry -> id.isPresent()
                        ? entry.id().equals(id.get())
                        : entry.name().equals(name) || entry.name().isEmpty());
    }

    private static List<Problem> findProblems(Parameters parameters, ClusterFacts cluster, List<String> members) {
        var answer = cluster.findCurrent();
        var survivor = parameters.survivor();
        if (survivor.isPresent() && answer.findSideOf(survivor.get()).isEmpty()) {
            return List.of(Problem.onCommandLine(
                    "no-such-member",
                    "the survivor " + survivor.get() + " is not a reachable host with member data",
                    "name the inventory host of a member of the cluster to keep"));
        }
        if (answer.isUnknown()) {
            return List.of(createUnknownProblem(cluster));
        }
        if (answer.sides().size() < 2) {
            return List.of();
        }
        var current = answer.sides().getFirst();
        if (current.hosts().containsAll(parameters.joining())
                && current.listServingHosts().containsAll(parameters.joining())) {
            return List.of(Problem.onCommandLine(
                    "member-healthy",
                    "a rejoin of " + String.join(", ", parameters.joining()) + " would drop the current data: "
                            + answer.describe(),
                    SuggestedCommands.adviseOnOtherSides(cluster) + describeChoiceOfObsoleteSide(answer)));
        }
        if (survivor.isPresent() && !current.hasLeader()) {
            var data = cluster.of(survivor.get()).member().orElseThrow().data().path();
            return List.of(Problem.onCommandLine(
                    "no-quorum",
                    "no member can join the side of " + survivor.get() + ", because that side has no leader",
                    "to restore every host from the data of that side, run "
                            + SuggestedCommands.formatApplyCommand(
                                    cluster,
                                    "restore-lost-quorum",
                                    "survivor=" + survivor.get(),
                                    "data=" + survivor.get() + ":" + data)));
        }
        var problems = new ArrayList<Problem>();
        findUnrelatedCluster(cluster).ifPresent(problems::add);
        findReasonForOutage(parameters, cluster, members)
                .ifPresent(reason -> problems.add(Problem.onCommandLine(
                        NOT_SERVING,
                        "the obsolete cluster may be the only one that works, because " + reason + ": "
                                + answer.describe(),
                        "repair the current cluster first, for which "
                                + SuggestedCommand.of("doctor").withInventory().inBackticks()
                                + " shows the steps. To stop the obsolete cluster anyway, pass -e allow=" + NOT_SERVING
                                + describeChoiceOfObsoleteSide(answer))));
        return List.copyOf(problems);
    }

    private static String describeChoiceOfObsoleteSide(CurrentCluster answer) {
        return answer.listObsolete().stream()
                .filter(ClusterSide::hasLeader)
                .findFirst()
                .map(side -> ". To keep the data of " + String.join(", ", side.hosts())
                        + " instead, name the other hosts as members, and pass -e survivor="
                        + side.listServingHosts().getFirst())
                .orElse("");
    }

    static Problem createUnknownProblem(ClusterFacts cluster) {
        return Problem.onCommandLine(
                LiveEtcdCluster.SEVERAL_CLUSTERS,
                "the members form several clusters, and "
                        + cluster.findCurrent().describe(),
                SuggestedCommands.adviseOnOtherSides(cluster)
                        + ". The runbook rejoin keeps the side of the host that you name with -e survivor=HOST");
    }

    /** A mistake in the inventory must not stop a member of somebody else's cluster. */
    private static Optional<Problem> findUnrelatedCluster(ClusterFacts cluster) {
        return cluster.findUnrelatedSide()
                .map(side -> Problem.onCommandLine(
                        "cluster-id-mismatch",
                        side.describe()
                                + " also has members on hosts outside the inventory, so it may be an unrelated cluster",
                        "correct ansible_host if it points to the wrong machine. Otherwise, add those hosts to the"
                                + " inventory, or stop etcd on " + String.join(", ", side.hosts()) + " yourself"));
    }

    /** Returns why clients would be left without a cluster. Only a side that has a leader can be serving any. */
    private static Optional<String> findReasonForOutage(
            Parameters parameters, ClusterFacts cluster, List<String> members) {
        var answer = cluster.findCurrent();
        if (!answer.sides().getFirst().hasLeader()) {
            return Optional.of("the current cluster has no leader");
        }
        if (!cluster.hasApiServers() || answer.listObsolete().stream().noneMatch(ClusterSide::hasLeader)) {
            return Optional.empty();
        }
        for (var host : cluster.hosts().values()) {
            if (mayHaveReadyApiServer(parameters, host)
                    && !usesOnly(host, members, cluster)
                    && cluster.forSteps()
                            .versions()
                            .findProbeFailure(
                                    host.host(),
                                    ApiServerAddress.of(host).orElseThrow().createReadinessProbe())
                            .isEmpty()) {
                return Optional.empty();
            }
        }
        return Optional.of("no API server of the current cluster is ready");
    }

    /** Returns whether a host has an API server that reaches no other members than those on the given hosts. */
    private static boolean usesOnly(HostFacts host, List<String> members, ClusterFacts cluster) {
        var flag = ApiServerFacts.findEtcdServers(host);
        if (flag.isEmpty()) {
            return false;
        }
        var addresses = new HashSet<String>();
        for (var name : members) {
            var member = cluster.of(name).member().orElseThrow();
            addresses.addAll(PeerUrls.listRemoteHosts(member.peerUrls()));
            addresses.addAll(PeerUrls.listRemoteHosts(member.clientUrls()));
        }
        return EtcdServersFlag.parse(flag.get()).withoutHosts(addresses).urls().stream()
                .allMatch(url -> members.contains(host.host())
                        && EtcdServersFlag.parse(url).containsLoopback());
    }

    /** Stops the services before it installs their holds, because a reload of systemd can take seconds. */
    private static void stop(
            ControlPlaneContext context, ActionListBuilder actions, List<String> members, boolean isAwaited) {
        var host = context.facts();
        var memberUnit = HeldComponents.findUnitOfMember(host).filter(_ -> members.contains(host.host()));
        var units = new LinkedHashSet<String>();
        if (usesOnly(host, members, context.cluster())) {
            units.addAll(HeldComponents.listApiUnits(host));
        }
        memberUnit.ifPresent(units::add);
        units.retainAll(host.units().keySet());
        units.removeIf(unit -> SystemdUnitManager.isHeldByEarlierRun(host, unit));
        var deadline = context.timeoutOrDefault(Duration.ofMinutes(2));
        for (var unit : units) {
            // A host that is booting may start the unit at any moment, whatever the facts say.
            actions.add(new SystemdUnitAction.StopUnit(unit));
            if (unit.equals(KUBELET_UNIT)) {
                stopPods(context, actions, memberUnit.equals(Optional.of(KUBELET_UNIT)), isAwaited);
            }
        }
        for (var unit : units) {
            new SystemdUnitManager(context, unit, deadline, Optional.empty(), explain(context, unit)).stop(actions);
        }
        if (memberUnit.filter(units::contains).isPresent()) {
            actions.addWaitForProbe(
                    new Probe.FileUnlockedProbe(host.member().orElseThrow().databasePath()), deadline);
        }
    }

    private static void stopPods(
            ControlPlaneContext context, ActionListBuilder actions, boolean includesMember, boolean isAwaited) {
        var pods = new ArrayList<>(ControlPlaneComponent.findStaticPods(context.facts()));
        var shortGrace = MemberStopGrace.findForRetainedData(context);
        // Until a booting member is gone, it gives the obsolete members on the other hosts their quorum.
        boolean killsMember = includesMember && isAwaited && shortGrace.isPresent();
        if (killsMember) {
            pods.addFirst(ControlPlaneComponent.ETCD);
        }
        if (!pods.isEmpty()) {
            actions.add(new StopContainers(KUBELET_UNIT, pods, API_GRACE, ActionExecutionPhase.FORWARD));
        }
        if (includesMember && !killsMember) {
            var grace = shortGrace.orElse(Duration.ofSeconds(30));
            actions.add(new StopContainers(
                    KUBELET_UNIT, List.of(ControlPlaneComponent.ETCD), grace, ActionExecutionPhase.FORWARD));
        }
    }

    private static String explain(ControlPlaneContext context, String unit) {
        // The reader's machine has its own inventory and connection options.
        var doctor = SuggestedCommand.of("doctor", "-i", "INVENTORY").format(SuggestedCommand.Invocation.NONE);
        return """
                Run %s of runbook has stopped %s, because it would serve the data of a cluster that has been replaced.
                Do not start it by hand. This command prints how the host rejoins the current cluster:
                  %s
                """.formatted(context.run().id(), unit, doctor);
    }
}
