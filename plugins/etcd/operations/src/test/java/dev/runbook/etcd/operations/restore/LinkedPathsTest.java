package dev.runbook.etcd.operations.restore;

import static dev.runbook.etcd.cluster.facts.FactEdits.editAllHosts;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.facts.PathFacts;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests configuration paths that are symbolic links. A run must change the link's target and preserve the link. */
class LinkedPathsTest {
    private static final String RUN = SamplePlans.RUN.id();

    @TempDir
    private Path directory;

    /** Adds symbolic links to the facts of every host. The map goes from link to target. */
    private static ClusterFacts withLinks(ClusterFacts facts, Map<String, String> links) {
        var paths = links.entrySet().stream()
                .map(link -> new PathFacts(link.getKey(), link.getValue(), Optional.empty()))
                .toList();
        return editAllHosts(facts, host -> FactEdits.copy(host, Map.of("paths", Optional.of(paths))));
    }

    private List<FileAction> planRestoreFileActions(ClusterFacts facts, String runbook, String host)
            throws IOException {
        var plans = new SamplePlans(directory, facts);
        return SamplePlans.requirePlan(plans.planBundled(runbook, plans.snapshotInput())).steps().stream()
                .flatMap(step -> step.actionsOn(host).stream())
                .flatMap(action -> action instanceof FileAction file ? Stream.of(file) : Stream.empty())
                .toList();
    }

    private static Stream<PathAction> fileReplacements(List<FileAction> actions) {
        return actions.stream()
                .filter(PathAction.class::isInstance)
                .map(PathAction.class::cast)
                .filter(change -> change.describe().startsWith("edit "));
    }

    @Test
    void editsTargetOfLinkedEnvironmentFile() throws IOException {
        var facts = withLinks(SampleFacts.external(), Map.of("/etc/default/etcd", "/opt/config/etcd.conf"));
        assertThat(fileReplacements(planRestoreFileActions(facts, "restore.yml", "etcd1")))
                .singleElement()
                .satisfies(edit -> {
                    assertThat(edit.path()).isEqualTo("/opt/config/etcd.conf");
                    assertThat(edit.options().findRetainedPath())
                            .contains("/opt/config/.runbook-" + RUN + "/etcd.conf.before");
                });
    }

    /**
     * The run moves the symbolic link itself out of the manifest directory. The kubelet reads the manifest again once
     * the link is moved back.
     */
    @Test
    void editsTargetOfLinkedManifest() throws IOException {
        var live = "/etc/kubernetes/manifests/etcd.yaml";
        var actions = planRestoreFileActions(
                withLinks(SampleFacts.stacked(), Map.of(live, "/opt/manifests/etcd.yaml")), "restore.yml", "cp1");
        assertThat(fileReplacements(actions)).extracting(PathAction::path).containsExactly("/opt/manifests/etcd.yaml");
        assertThat(actions)
                .contains(new FileAction.MovePath(live, "/etc/kubernetes/runbook-" + RUN + "/manifests/etcd.yaml"));
    }
}
