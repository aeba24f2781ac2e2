package dev.runbook.etcd.operations.members;

import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.model.PathState;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepPlan.PlannedActions;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.etcd.cluster.availability.RollingRestart;
import dev.runbook.etcd.cluster.components.EtcdConfigEditor;
import dev.runbook.etcd.cluster.components.EtcdServersFlag;
import dev.runbook.etcd.cluster.components.HeldComponents;
import dev.runbook.etcd.cluster.components.SystemdUnitManager;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import dev.runbook.etcd.cluster.facts.NewControlPlaneFacts;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.planning.ActionListBuilder;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.planning.LiveEtcdCluster;
import dev.runbook.etcd.core.config.MemberConfigException;
import dev.runbook.etcd.core.config.StaticPodManifest;
import dev.runbook.etcd.core.identity.PeerUrl;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Changes the etcd endpoints of the API servers, and restarts the API servers one at a time. */
public final class UpdateEtcdServersStep extends ControlPlaneStep<UpdateEtcdServersStep.Parameters> {
    public record Parameters(
            @Doc("Host of the member that the API servers should start using.")
            Optional<String> add,

            @Doc("Host of the member that the API servers should stop using. If the host no longer exists, specify"
                    + " the member name or ID.")
            Optional<String> remove,

            @Doc("Problem codes to accept. With etcd-servers-not-updated, an API server that runs as a systemd unit is"
                    + " left unchanged, and the run ends with a reminder to change its flag.")
            List<String> allow) {
        public Parameters {
            if (add.isEmpty() && remove.isEmpty()) {
                throw new IllegalArgumentException("at least one of `add` and `remove` must be specified");
            }
        }
    }

    static final String NOT_UPDATED = "etcd-servers-not-updated";

    public UpdateEtcdServersStep() {
        super(
                "update-etcd-servers",
                Parameters.class,
                "Adds or removes a member's URL in the --etcd-servers flag of each API server, and restarts the API"
                        + " servers one at a time. An API server that connects only to the member on its own host, as"
                        + " in kubeadm clusters, is left unchanged. An API server that `stop-obsolete` has stopped is started if it uses the added member.",
                StepExecutionRole.ROLLING);
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        return new EtcdServersPlanner(parameters, context).plan();
    }

    private record EtcdServersPlanner(Parameters parameters, ControlPlaneContext context) {
        private static final String FLAG = "etcd-servers";

        StepPlan plan() {
            var manifest = context.facts().manifest(ControlPlaneComponent.API_SERVER);
            var unit = Optional.ofNullable(
                    context.facts().units().get(ControlPlaneComponent.unitName(ControlPlaneComponent.API_SERVER)));
            if (manifest.isEmpty() && unit.isEmpty()) {
                return context.reportMissingComponent("no API server is configured on this host");
            }
            try {
                var written = manifest.isPresent()
                        ? StaticPodManifest.parse(readCurrentManifestText(manifest.get()))
                                .flag(FLAG)
                        : ApiServerFacts.of(context.facts()).flatMap(server -> server.flag(FLAG));
                var current = EtcdServersFlag.parse(written.orElse(""));
                var held = HeldComponents.findApiServerUnit(context.facts());
                if (held.isPresent() && !context.predictedHostState().isUnitRunning(held.get())) {
                    return startIfMemberIsBack(current);
                }
                return LiveEtcdCluster.planStepIgnoringMemberOnHost(
                        context,
                        parameters.add().orElse(""),
                        cluster -> planUpdate(current, cluster, manifest.isPresent()));
            } catch (MemberConfigException e) {
                return createEditFailure(e);
            }
        }

        /** Starts the components that an earlier run has stopped together with their members. */
        private StepPlan startIfMemberIsBack(EtcdServersFlag servers) {
            var joined = parameters
                    .add()
                    .flatMap(this::findMember)
                    .map(EtcdServersPlanner::collectAddresses)
                    .orElse(Set.of());
            if (!servers.containsAnyHost(joined) && !isAddedMemberAlreadyListedAsLocalhost(servers)) {
                return PlannedActions.noOp("the API server stays stopped until one of its members has rejoined");
            }
            var actions = new ActionListBuilder(context.predictedHostState());
            for (var unit : HeldComponents.listApiUnits(context.facts())) {
                SystemdUnitManager.releaseEarlierHold(context, actions, unit);
                actions.add(new SystemdUnitAction.StartUnit(unit));
            }
            return PlannedActions.of(actions.toList());
        }

        /** Returns the current text of the API server's manifest, which an earlier step may have changed. */
        private String readCurrentManifestText(FileFacts manifest) {
            return context.predictedHostState()
                    .findTextFile(manifest.path())
                    .map(PathState.TextFile::text)
                    .orElse(manifest.text());
        }

        private StepPlan planUpdate(EtcdServersFlag current, LiveEtcdCluster cluster, boolean pod) {
            var joining = parameters.add().flatMap(this::findMember);
            var joined = joining.map(EtcdServersPlanner::collectAddresses).orElse(Set.of());
            var removed = findRemovedAddresses(cluster);
            removed.removeAll(joined);
            var known = new HashSet<>(joined);
            known.addAll(removed);
            cluster.members().forEach(peer -> known.addAll(collectAddresses(peer)));
            if (!current.containsAnyHost(known)) {
                return PlannedActions.noOp(
                        current.containsLoopback()
                                ? "the API server uses the etcd member on the same host"
                                : "the API server flag --" + FLAG + "=" + current
                                        + " does not list any member directly (it may point to a load balancer)");
            }
            var desired = current.withoutHosts(removed);
            if (joining.isPresent()
                    && !desired.containsAnyHost(joined)
                    && !isAddedMemberAlreadyListedAsLocalhost(desired)) {
                desired = desired.withUrl(
                        joining.get().buildRemoteConnectionConfig().url());
            }
            if (desired.urls().isEmpty()) {
                desired = findRemainingEndpoints(cluster, removed);
            }
            if (desired.equals(current)) {
                return PlannedActions.noOp("the API server flag --" + FLAG + " is already set to " + current);
            }
            return pod ? planManifestEdit(desired) : requireManualEdit(desired);
        }

        private StepPlan requireManualEdit(EtcdServersFlag desired) {
            var summary = "the API server on " + context.host() + " runs as a systemd unit, whose --" + FLAG
                    + " flag this step cannot change";
            var task = "set --" + FLAG + "=" + desired + " in the unit and restart the API server";
            return parameters.allow().contains(NOT_UPDATED)
                    ? PlannedActions.builder()
                            .notes(List.of("left unchanged, because the API server runs as a systemd unit"))
                            .warnings(List.of(NewControlPlaneFacts.createFollowUpWarning(summary, task)))
                            .build()
                    : context.createPlanningFailure(
                            NOT_UPDATED,
                            summary,
                            "pass -e allow=" + NOT_UPDATED + " (or allow: on this step). After the run, " + task);
        }

        private StepPlan planManifestEdit(EtcdServersFlag desired) {
            var actions = new ActionListBuilder(context.predictedHostState());
            var edit = new EtcdConfigEditor(context, actions);
            try {
                edit.setEtcdServers(desired.toString());
            } catch (MemberConfigException e) {
                return createEditFailure(e);
            }
            return PlannedActions.builder()
                    .actions(RollingRestart.addHealthChecks(context, actions.toList()))
                    .diffs(edit.fileDiffs())
                    .build();
        }

        private Optional<MemberFacts> findMember(String host) {
            return Optional.ofNullable(context.cluster().hosts().get(host)).flatMap(HostFacts::member);
        }

        /**
         * Returns the addresses of the member that API servers must stop using. Returns an empty set if the member is
         * in neither the inventory nor the member list.
         */
        private Set<String> findRemovedAddresses(LiveEtcdCluster cluster) {
            return parameters.remove().stream()
                    .flatMap(name -> findMember(name)
                            .map(found -> Stream.of(collectAddresses(found)))
                            .orElseGet(
                                    () -> cluster.findByNameOrId(name).stream().map(this::collectAddresses)))
                    .flatMap(Collection::stream)
                    .collect(Collectors.toCollection(HashSet::new));
        }

        private boolean isAddedMemberAlreadyListedAsLocalhost(EtcdServersFlag servers) {
            return servers.containsLoopback()
                    && parameters.add().filter(context.host()::equals).isPresent();
        }

        /** Returns the endpoints of the remaining members, for an API server that used only the removed member. */
        private EtcdServersFlag findRemainingEndpoints(LiveEtcdCluster cluster, Set<String> removed) {
            return new EtcdServersFlag(cluster.serving().values().stream()
                    .flatMap(host -> host.member().stream())
                    .filter(member -> collectAddresses(member).stream().noneMatch(removed::contains))
                    .map(member -> member.buildRemoteConnectionConfig().url())
                    .toList());
        }

        private Set<String> collectAddresses(ClusterMember peer) {
            return Stream.concat(
                            peer.peerUrls().stream().map(url -> new PeerUrl(url).host()),
                            context.cluster().members().stream()
                                    .filter(member -> member.findInMemberList(List.of(peer))
                                            .isPresent())
                                    .flatMap(member -> collectAddresses(member).stream()))
                    .collect(Collectors.toSet());
        }

        private static Set<String> collectAddresses(MemberFacts member) {
            return Stream.concat(member.peerUrls().stream(), member.clientUrls().stream())
                    .flatMap(url -> EtcdConnectionConfig.fromUrl(url, Optional.empty()).stream())
                    .map(EtcdConnectionConfig::host)
                    .collect(Collectors.toSet());
        }

        private StepPlan createEditFailure(MemberConfigException e) {
            return context.createPlanningFailure(
                    "cannot-edit",
                    "cannot safely change --" + FLAG + " of the API server: " + e.getMessage(),
                    e.hint().orElse("change --etcd-servers manually and remove this step"));
        }
    }
}
