package dev.runbook.etcd.operations;

import dev.runbook.api.action.Probe;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.runtime.facts.FactGatherer;
import dev.runbook.engine.runtime.facts.FactProvider;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.availability.SystemStepRule;
import dev.runbook.etcd.cluster.facts.ClusterFactRequest;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.gather.ClusterFactCollector;
import dev.runbook.etcd.cluster.facts.gather.MemberDataFactCollector;
import dev.runbook.etcd.cluster.facts.gather.RunningClusterReader;
import dev.runbook.etcd.cluster.facts.gather.UnreachableMemberCheck;
import dev.runbook.etcd.cluster.kubeadm.KubeadmConfigRule;
import dev.runbook.etcd.cluster.snapshot.CachingSnapshotReader;
import dev.runbook.etcd.operations.certificates.CertificateRenewer;
import dev.runbook.etcd.operations.newsite.NewControlPlaneFactCollector;
import dev.runbook.etcd.operations.restore.ReplayFactCollector;
import dev.runbook.etcd.operations.upgrade.DirectoryFactCollector;
import dev.runbook.etcd.operations.upgrade.VersionFactCollector;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Supplies the {@link ClusterFacts}, and answers each {@link ClusterFactRequest}. */
public final class ClusterFactProvider implements FactProvider {
    /**
     * The prefix of the {@code snapshot=FILE} argument. All shipped runbooks use this name for their snapshot input.
     */
    private static final String SNAPSHOT_INPUT_PREFIX = "snapshot=";

    @Override
    public Class<ClusterFacts> type() {
        return ClusterFacts.class;
    }

    /** A serial block on etcd hosts also needs the facts, because they determine the order of its hosts. */
    @Override
    public boolean isRequiredBy(RunbookLoadResult.LoadedRunbook loaded, Step step) {
        return FactProvider.super.isRequiredBy(loaded, step)
                || SystemStepRule.mayAffectControlPlane(
                        step.call().type(), step.call().resolveStaticParameters(loaded.inputs()))
                || (step.findEnclosingRollingUpdateBlock().isPresent()
                        && loaded.selectHostsOf(step).stream()
                                .anyMatch(host -> host.groups().contains("etcd")));
    }

    @Override
    public Map<Path, Runnable> listPrefetchTasks(RunbookLoadRequest request, ControllerFileAccess files) {
        var tasks = new LinkedHashMap<Path, Runnable>();
        request.values().stream()
                .map(RunbookLoadRequest.InputArgument::text)
                .filter(text -> text.startsWith(SNAPSHOT_INPUT_PREFIX))
                .map(text -> request.environment().resolvePath(text.substring(SNAPSHOT_INPUT_PREFIX.length())))
                .forEach(path ->
                        tasks.put(path, () -> CachingSnapshotReader.of(files).read(path)));
        return tasks;
    }

    @Override
    public FactGatherer createGatherer(NodeSet fleet, Map<String, List<String>> groups) {
        return new ClusterFactCollector(fleet, groups);
    }

    /** If no step reads the facts, they only serve to protect a control plane, and other hosts need not supply them. */
    @Override
    public FactGatherer createGathererForRunbook(NodeSet fleet, RunbookLoadResult.LoadedRunbook loaded) {
        var groups = loaded.inventory().listHostsByGroup();
        boolean isReadByStep =
                loaded.selectedSteps().stream().anyMatch(step -> FactProvider.super.isRequiredBy(loaded, step));
        return new ClusterFactCollector(
                fleet,
                groups,
                host -> isReadByStep
                        || Stream.of("etcd", "kube_control_plane")
                                .anyMatch(group ->
                                        groups.getOrDefault(group, List.of()).contains(host)));
    }

    @Override
    public FactGatherer createGathererForComparison(NodeSet fleet, Facts earlier) {
        var hosts = ClusterFacts.from(earlier).hosts();
        return new ClusterFactCollector(
                fleet,
                earlier.groups(),
                host -> Optional.ofNullable(hosts.get(host))
                        .filter(HostFacts::hasNoControlPlane)
                        .isEmpty());
    }

    /** If a host cannot be queried, the problem is recorded in its facts. */
    @Override
    public Facts gatherRequested(Facts gathered, List<HostFactRequest> requests, FactSources sources)
            throws UnfulfilledRequestException {
        var fleet = sources.fleet();
        var facts = UnreachableMemberCheck.checkExcludedMembersAreDown(fleet, ClusterFacts.from(gathered));
        var dataCopies = new LinkedHashSet<ClusterFactRequest.MemberDataRequest>();
        var probes = new HashMap<String, List<Probe>>();
        var newHosts = new LinkedHashMap<String, ClusterFactRequest.NewHostConfigRequest>();
        var renewal = Optional.<ClusterFactRequest.CertificateRenewalRequest>empty();
        var replays = new LinkedHashSet<ClusterFactRequest.ReplayRequest>();
        boolean withKubelets = false;
        boolean withStoppedMembers = false;
        for (var each : requests) {
            if (!(each.request() instanceof ClusterFactRequest own)) {
                continue;
            }
            switch (own) {
                case ClusterFactRequest.MemberDataRequest copy -> dataCopies.add(copy);
                case ClusterFactRequest.DirectoryListingRequest(var path) ->
                    facts = DirectoryFactCollector.addDirectoryFacts(facts, fleet, each.host(), path);
                case ClusterFactRequest.ProbeRequest(var probe) ->
                    probes.computeIfAbsent(each.host(), _ -> new ArrayList<>()).add(probe);
                case ClusterFactRequest.ReplayRequest replay -> replays.add(replay);
                case ClusterFactRequest.StoppedMembersRequest _ -> withStoppedMembers = true;
                case ClusterFactRequest.KubeletVersionsRequest _ -> withKubelets = true;
                case ClusterFactRequest.CertificateRenewalRequest request ->
                    renewal = Optional.of(renewal.orElse(request));
                case ClusterFactRequest.NewHostConfigRequest request -> newHosts.put(each.host(), request);
            }
        }
        if (withStoppedMembers) {
            facts = new RunningClusterReader(fleet, facts).addDataOutsideCluster();
        }
        for (var copy : dataCopies) {
            facts = MemberDataFactCollector.addMemberDataFacts(facts, fleet, copy);
        }
        if (renewal.isPresent()) {
            try {
                facts = new CertificateRenewer(renewal.get(), sources.files(), sources.now())
                        .renewAndAddToFacts(facts, fleet, sources.simulated());
            } catch (IOException e) {
                throw new UnfulfilledRequestException(
                        Problem.onCommandLine("no-ca-key", "cannot sign certificates: " + e.getMessage(), ""), e);
            }
        }
        facts = VersionFactCollector.addVersionFacts(facts, fleet, probes, withKubelets);
        var site = new NewControlPlaneFactCollector(
                        fleet,
                        facts,
                        CachingSnapshotReader.of(sources.files()),
                        sources.files().remote())
                .collectFactsForNewHosts(newHosts);
        var sans =
                renewal.map(ClusterFactRequest.CertificateRenewalRequest::sans).orElse(List.of());
        var all = gathered.with(facts).with(site).with(new KubeadmConfigRule.AddedSans(sans));
        return replays.isEmpty() ? all : all.with(ReplayFactCollector.collect(replays, fleet, facts, sources.files()));
    }
}
