package dev.runbook.etcd.cluster.components;

import dev.runbook.etcd.cluster.containers.StartupRequirementsProbe;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ReachableMemberStatus;
import dev.runbook.etcd.cluster.facts.StartupPrerequisite;
import dev.runbook.etcd.cluster.handshake.HandshakeProbe;
import dev.runbook.etcd.cluster.kms.KmsPluginProbe;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.model.ExpectedMemberState;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.cluster.model.StartupRequirement.RequiredConnection;
import dev.runbook.etcd.cluster.planning.ActionListBuilder;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.probes.MemberStateProbe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Adds checks that a service can start again after it stops, and makes a rollback wait until it is running. */
public final class ServiceRestartChecks {
    /**
     * The timeout for the check of startup prerequisites. It tolerates a file that is briefly missing while being
     * replaced.
     */
    private static final Duration PREREQUISITES_TIMEOUT = Duration.ofSeconds(10);

    /** The timeout for an API server to become ready. It is long because a large cache slows down startup. */
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(5);

    private ServiceRestartChecks() {}

    /**
     * Checks that the host's control-plane components still have everything they need to start. The pre-flight checks
     * do the same, but they may have run hours ago, before the snapshot and restore.
     */
    public static void checkPrerequisites(ControlPlaneContext context, ActionListBuilder actions) {
        checkPrerequisites(context, actions, List.of());
    }

    /**
     * Adds a check of the startup prerequisites that are met, or that an earlier step may have repaired. Skips
     * prerequisites that the user allowed to be missing.
     *
     * @param components the components to check, or an empty collection for all components on the host
     */
    public static void checkPrerequisites(
            ControlPlaneContext context, ActionListBuilder actions, Collection<String> components) {
        boolean isAccepted = context.isStateFlagSetByEarlierStep(ControlPlaneFlag.RESTART_FAULTS_ACCEPTED);
        List<StartupPrerequisite> faults = isAccepted
                ? context.facts().listUnmetPrerequisites()
                : new RestartReadiness(context).listRemainingFaults(context.facts());
        List<StartupRequirement> needs = new ArrayList<>();
        List<RequiredConnection> connections = new ArrayList<>();
        for (StartupPrerequisite found : context.facts().start().orElse(List.of())) {
            StartupRequirement need = found.requirement();
            if (faults.contains(found) || !(components.isEmpty() || components.contains(need.component()))) {
                continue;
            }
            if (need instanceof RequiredConnection connection) {
                if (faults.stream().noneMatch(fault -> preventsHandshake(fault.requirement(), connection))) {
                    connections.add(connection);
                }
            } else if (need instanceof StartupRequirement.RequiredKmsPlugin plugin) {
                if (!isAccepted
                        && found.unmetReason().isEmpty()
                        && context.cluster().mayServeApi()) {
                    actions.addWaitForProbe(new KmsPluginProbe(plugin), PREREQUISITES_TIMEOUT);
                }
            } else if (need instanceof StartupRequirement.RequiredUnit unit) {
                // The flags are checked only in the plan, because the run may replace them together with the binary.
                needs.add(new StartupRequirement.RequiredUnit(unit.component(), unit.unit(), List.of()));
            } else if (need.isCheckedOnHost() && !(need instanceof StartupRequirement.RequiredUnitReload)) {
                // A pending reload is checked only in the plan, because the run itself changes units.
                needs.add(need);
            }
        }
        if (!needs.isEmpty()) {
            actions.addWaitForProbe(new StartupRequirementsProbe(needs), PREREQUISITES_TIMEOUT);
        }
        if (!connections.isEmpty() && !isAccepted) {
            actions.addWaitForProbe(new HandshakeProbe(connections), PREREQUISITES_TIMEOUT);
        }
    }

    private static boolean preventsHandshake(StartupRequirement fault, RequiredConnection connection) {
        return !(fault instanceof RequiredConnection || fault instanceof StartupRequirement.RequiredKmsPlugin)
                && fault.component().equals(connection.component());
    }

    /**
     * Makes a rollback wait for an API server that was ready before the run. The container runs for several seconds
     * before it accepts requests: at first the port is closed, and then even administrators are rejected until the
     * authorization rules are loaded.
     */
    public static void awaitApiServerInRollback(ControlPlaneContext context, ActionListBuilder actions) {
        var api = ApiServerAddress.of(context.facts());
        if (api.isEmpty() || !hasActiveLease(context)) {
            return;
        }
        // A rollback executes actions in reverse order, so add the probes in the opposite order to the one in
        // which they must run.
        for (var probe : api.get().createStartupProbes().reversed()) {
            actions.waitForProbeDuringRollback(probe, context.computeTimeoutForDatabaseSize(READY_TIMEOUT));
        }
    }

    /**
     * Returns whether the host's API server holds a lease. Only an API server that can reach etcd renews its lease,
     * which expires after 15 s if etcd has a leader.
     */
    public static boolean hasActiveLease(ControlPlaneContext context) {
        return ApiServerFacts.of(context.facts()).stream()
                .anyMatch(server -> context.cluster()
                        .memberStatuses()
                        .filter(member -> member.leaderId().isPresent())
                        .map(ReachableMemberStatus::apiServers)
                        .anyMatch(leases -> leases.stream().anyMatch(server::hasAddress)));
    }

    /**
     * Makes a rollback wait until the member has its original identity and a leader. Adds nothing if the member was
     * unreachable or had no leader before the run, because the original state is then unknown.
     */
    public static void awaitMemberInRollback(
            ControlPlaneContext context, ActionListBuilder actions, MemberFacts member) {
        if (member.live() instanceof ReachableMemberStatus status
                && status.leaderId().isPresent()) {
            // An alarm or a learner that existed before the run will still exist after the rollback.
            boolean settled = status.alarms().isEmpty()
                    && status.members().stream().noneMatch(MemberStatusResult.ClusterMember::learner);
            actions.waitForProbeDuringRollback(
                    new MemberStateProbe(member.access(), buildUnchangedMemberState(status, settled)),
                    context.computeTimeoutForDatabaseSize(Duration.ofMinutes(2)));
        }
    }

    /** Returns the expected state of an etcd member that keeps its IDs and does not fall below its current revision. */
    public static ExpectedMemberState buildUnchangedMemberState(ReachableMemberStatus status, boolean settled) {
        return new ExpectedMemberState(
                Optional.of(status.memberId()),
                Optional.of(status.clusterId()),
                OptionalLong.of(status.revision()),
                Optional.empty(),
                settled);
    }
}
