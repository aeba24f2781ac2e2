package dev.runbook.etcd.operations;

import dev.runbook.api.facts.Facts;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.runtime.facts.FactGatherer;
import dev.runbook.engine.runtime.facts.FactProvider;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.availability.SystemStepRule;
import dev.runbook.etcd.cluster.checks.RestoreLossCheck;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import dev.runbook.etcd.cluster.facts.gather.ClusterFactCollector;
import dev.runbook.etcd.cluster.kms.KmsKeyCheck;
import dev.runbook.etcd.cluster.snapshot.CachingSnapshotReader;
import dev.runbook.etcd.operations.members.StopObsoleteStep;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Supplies the {@link ClusterFacts}, and lets each capability answer the requests of its steps. */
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
                                        groups.getOrDefault(group, List.of()).contains(host)),
                StopObsoleteStep.listAwaitedHosts(loaded));
    }

    @Override
    public FactGatherer createGathererForComparison(NodeSet fleet, Facts earlier) {
        var hosts = ClusterFacts.from(earlier).hosts();
        return new ClusterFactCollector(
                fleet,
                earlier.groups(),
                host -> Optional.ofNullable(hosts.get(host))
                        .filter(HostFacts::hasNoControlPlane)
                        .isEmpty(),
                Set.of());
    }

    @Override
    public List<String> listAddresses(Facts facts, String host) {
        var addresses = new ArrayList<String>();
        facts.find(ClusterFacts.class).map(cluster -> cluster.hosts().get(host)).ifPresent(found -> {
            found.member().ifPresent(member -> addresses.addAll(PeerUrls.listRemoteHosts(member.peerUrls())));
            ApiServerFacts.of(found)
                    .map(ApiServerFacts::resolveAddresses)
                    .filter(own -> own.size() == 1)
                    .ifPresent(addresses::addAll);
        });
        return addresses;
    }

    /** If a host cannot be queried, the problem is recorded in its facts. */
    @Override
    public Facts gatherRequested(Facts gathered, List<HostFactRequest> requests, FactSources sources)
            throws UnfulfilledRequestException {
        var facts = gathered;
        for (var capability : EtcdPlugin.CAPABILITIES) {
            facts = capability.gatherRequested(facts, requests, sources);
        }
        facts = RestoreLossCheck.gather(facts, requests, sources.fleet(), CachingSnapshotReader.of(sources.files()));
        // New hosts have an encryption configuration only now.
        return KmsKeyCheck.gather(
                facts,
                requests,
                sources.fleet(),
                path -> CachingSnapshotReader.of(sources.files()).readEncryptedObjects(path));
    }
}
