package dev.runbook.steps.updateetcdservers;

import dev.runbook.etcd.config.ConfigProblem;
import dev.runbook.etcd.config.StaticPodManifest;
import dev.runbook.etcd.identity.PeerUrl;
import dev.runbook.facts.FileFacts;
import dev.runbook.facts.HostFacts;
import dev.runbook.facts.LiveMember.Peer;
import dev.runbook.facts.MemberFacts;
import dev.runbook.model.EtcdAccess;
import dev.runbook.model.PathState;
import dev.runbook.model.Problem;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;
import dev.runbook.steps.shared.Actions;
import dev.runbook.steps.shared.ConfigEdit;
import dev.runbook.steps.shared.ControlPlaneComponent;
import dev.runbook.steps.shared.ServingCluster;
import dev.runbook.steps.shared.rolling.RollingRestart;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the API server of a host names, what it should name, and the way there. */
final class ServersPlanning {
    private static final String FLAG = "etcd-servers";
    private static final Pattern ON_COMMAND_LINE = Pattern.compile("--" + FLAG + "[= ]([^\\s\"';]+)");

    private final UpdateEtcdServers.Parameters parameters;
    private final StepContext context;

    ServersPlanning(UpdateEtcdServers.Parameters parameters, StepContext context) {
        this.parameters = parameters;
        this.context = context;
    }

    StepPlan plan() {
        var manifest = context.facts().manifest(ControlPlaneComponent.API_SERVER);
        var unit = Optional.ofNullable(
                context.facts().units().get(ControlPlaneComponent.unit(ControlPlaneComponent.API_SERVER)));
        if (manifest.isEmpty() && unit.isEmpty()) {
            return StepPlan.Planned.nothing("no API server is configured on this host");
        }
        try {
            var written = manifest.isPresent()
                    ? StaticPodManifest.parse(now(manifest.get())).flag(FLAG)
                    : unit.map(found ->
                                    ON_COMMAND_LINE.matcher(found.properties().getOrDefault("ExecStart", "")))
                            .filter(found -> found.find())
                            .map(found -> found.group(1));
            var present = EtcdServers.parse(written.orElse(""));
            return switch (ServingCluster.without(context, parameters.add().orElse(""))) {
                case ServingCluster.Found.Refused(Problem problem) -> StepPlan.Refused.because(problem);
                case ServingCluster.Found.Serves(ServingCluster cluster) ->
                    planned(present, cluster, manifest.isPresent());
            };
        } catch (ConfigProblem e) {
            return StepPlan.Refused.because(Problem.on(
                    context.host(),
                    "cannot-edit",
                    "--" + FLAG + " of the API server cannot be changed safely: " + e.getMessage(),
                    e.next().orElse("change it by hand, and remove this step")));
        }
    }

    /** An earlier step may have changed it. */
    private String now(FileFacts manifest) {
        return context.state()
                .text(manifest.path())
                .map(PathState.TextFile::text)
                .orElse(manifest.text());
    }

    private StepPlan planned(EtcdServers present, ServingCluster cluster, boolean pod) throws ConfigProblem {
        var joining = parameters.add().flatMap(this::member);
        var joined = joining.map(ServersPlanning::hosts).orElse(Set.of());
        var gone = gone(cluster);
        gone.removeAll(joined);
        var known = new HashSet<>(joined);
        known.addAll(gone);
        cluster.members().forEach(peer -> known.addAll(hosts(peer)));
        if (!present.namesAny(known)) {
            return StepPlan.Planned.nothing(
                    present.namesLoopback()
                            ? "the API server uses the member beside it"
                            : "--" + FLAG + "=" + present + " names no member, as with a load balancer before them");
        }
        var wanted = present.without(gone);
        if (joining.isPresent() && !wanted.namesAny(joined) && !isBeside(wanted)) {
            wanted = wanted.with(joining.get().fromOthers().url());
        }
        if (wanted.urls().isEmpty()) {
            wanted = others(cluster, gone);
        }
        if (wanted.equals(present)) {
            return StepPlan.Planned.nothing("--" + FLAG + " is " + present + " already");
        }
        return pod
                ? changed(wanted)
                : StepPlan.Planned.nothing("by hand, since a unit starts this API server: set --" + FLAG + "=" + wanted
                        + " and restart it; it works with " + present + " until then");
    }

    private StepPlan changed(EtcdServers wanted) throws ConfigProblem {
        var actions = new Actions(context.state());
        var edit = new ConfigEdit(context, actions);
        edit.manifest(
                context.facts().manifests().orElseThrow(),
                ControlPlaneComponent.API_SERVER,
                text -> ConfigEdit.withFlags(text, Map.of(FLAG, wanted.toString())));
        return new StepPlan.Planned(
                RollingRestart.guard(context, actions.list()), Map.of(), List.of(), edit.diffs(), List.of(), false);
    }

    private Optional<MemberFacts> member(String host) {
        return Optional.ofNullable(context.cluster().hosts().get(host)).flatMap(HostFacts::member);
    }

    /** Where a member is that API servers shall not use; empty once it is in no list. */
    private Set<String> gone(ServingCluster cluster) {
        return parameters.remove().stream()
                .flatMap(name -> member(name)
                        .map(found -> Stream.of(hosts(found)))
                        .orElseGet(() -> cluster.named(name).stream().map(this::hosts)))
                .flatMap(Collection::stream)
                .collect(Collectors.toCollection(HashSet::new));
    }

    private boolean isBeside(EtcdServers servers) {
        return servers.namesLoopback()
                && parameters.add().filter(context.host()::equals).isPresent();
    }

    /** For an API server that used the one member alone that is gone now. */
    private EtcdServers others(ServingCluster cluster, Set<String> gone) {
        return new EtcdServers(cluster.serving().values().stream()
                .flatMap(host -> host.member().stream())
                .filter(member -> hosts(member).stream().noneMatch(gone::contains))
                .map(member -> member.fromOthers().url())
                .toList());
    }

    /** Its hosts as its own URLs have them, and as those of the inventory's host do that runs it. */
    private Set<String> hosts(Peer peer) {
        return Stream.concat(
                        peer.peerUrls().stream().map(url -> new PeerUrl(url).host()),
                        context.cluster().members().stream()
                                .filter(member -> member.entryIn(List.of(peer)).isPresent())
                                .flatMap(member -> hosts(member).stream()))
                .collect(Collectors.toSet());
    }

    private static Set<String> hosts(MemberFacts member) {
        return Stream.concat(member.peerUrls().stream(), member.clientUrls().stream())
                .flatMap(url -> EtcdAccess.at(url, Optional.empty()).stream())
                .map(EtcdAccess::host)
                .collect(Collectors.toSet());
    }
}
