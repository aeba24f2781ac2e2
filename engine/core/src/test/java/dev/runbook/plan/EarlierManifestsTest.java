package dev.runbook.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.facts.ClusterFacts;
import dev.runbook.facts.FileFacts;
import dev.runbook.facts.FolderFacts;
import dev.runbook.facts.StepFacts;
import dev.runbook.model.Attributes;
import dev.runbook.model.Problem;
import dev.runbook.model.action.EtcdDataAction;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Manifests that kubeadm has kept, as the source of a restore to the time before its upgrade. */
class EarlierManifestsTest {
    private static final String KEPT = "/etc/kubernetes/tmp/kubeadm-backup-manifests-";

    @TempDir
    private Path folder;

    @Test
    void theToolOfTheEarlierImageRestores() throws IOException {
        var actions = SamplePlans.planned(plan("3.5.16-0", "3.5.12-0")).steps().stream()
                .flatMap(step -> step.actionsOn("cp1").stream());

        assertThat(actions)
                .filteredOn(EtcdDataAction.RestoreData.class::isInstance)
                .singleElement()
                .asString()
                .contains("etcd:3.5.12-0");
    }

    @ParameterizedTest
    @CsvSource({
        "/var/lib/etcd, /srv/etcd, other-manifest",
        "etcd, etcd, no-earlier-manifests",
        "kind: Pod, kind: List, other-manifest",
        "3.5.16-0, 3.4.27-0, other-version"
    })
    void whatWouldNotStartOnTheDataIsRefused(String now, String then, String code) throws IOException {
        assertThat(plan(now, then))
                .isInstanceOfSatisfying(
                        Planner.Result.Refused.class,
                        refused -> assertThat(refused.problems())
                                .filteredOn(Problem::isError)
                                .map(Problem::code)
                                .containsOnly(code));
    }

    private Planner.Result plan(String now, String then) throws IOException {
        var facts = SampleFacts.stacked();
        var kept = facts.hosts().values().stream()
                .map(host -> new FolderFacts(
                        host.host() + ":" + KEPT + "*",
                        KEPT + "1",
                        List.of("etcd.yaml"),
                        List.of(new FileFacts(
                                KEPT + "1/etcd.yaml",
                                host.manifest("etcd").orElseThrow().text().replace(now, then),
                                Attributes.PRIVATE_FILE))))
                .toList();
        var plans = new SamplePlans(
                folder, new ClusterFacts(facts.hosts(), facts.groups(), Set.of(), new StepFacts(kept, List.of())));
        return plans.shipped("restore-before-upgrade.yml", plans.snapshotValue(), "manifests=kubeadm");
    }
}
