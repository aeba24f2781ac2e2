package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.facts.FactCollector;
import dev.runbook.engine.runtime.plan.UnreachableHostPolicy;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which runs can skip unreachable hosts. */
class UnreachableHostPolicyTest {
    private static final ClusterFacts ALL = SampleFacts.stacked();

    @TempDir
    private Path directory;

    private static ClusterFacts factsForHosts(String... hosts) {
        var found = new LinkedHashMap<>(ALL.hosts());
        found.keySet().retainAll(List.of(hosts));
        return new ClusterFacts(found, ALL.groups());
    }

    private UnreachableHostPolicy.UnreachableHostDecision decide(String runbook, String declared, ClusterFacts reached)
            throws IOException {
        var plans = new SamplePlans(directory, ALL);
        return plans.decideOnUnreachableHosts(
                runbook, declared, reached, runbook.equals("backup.yml") ? "to=/backup.db" : plans.snapshotInput());
    }

    private static List<String> rejectionMessages(UnreachableHostPolicy.UnreachableHostDecision decision) {
        assertThat(decision).isInstanceOf(UnreachableHostPolicy.UnreachableHostDecision.AbortDecision.class);
        return ((UnreachableHostPolicy.UnreachableHostDecision.AbortDecision) decision)
                .problems().stream().map(Problem::toString).toList();
    }

    @Test
    void skipsHostsDeclaredDownDuringRestore() throws IOException {
        var decision = decide("restore.yml", "cp3", factsForHosts("cp1", "cp2"));

        assertThat(decision).isInstanceOf(UnreachableHostPolicy.UnreachableHostDecision.ProceedDecision.class);
        var proceed = (UnreachableHostPolicy.UnreachableHostDecision.ProceedDecision) decision;
        assertThat(proceed.facts().unreachable()).containsExactly("cp3");
        assertThat(UnreachableHostPolicy.findHostsDeclaredUnreachable(proceed.skippedHostWarnings()))
                .containsExactly("cp3");
    }

    @Test
    void rejectsRestoreWhenHostIsUnexpectedlyUnreachable() throws IOException {
        assertThat(rejectionMessages(decide("restore.yml", "cp3", factsForHosts("cp1"))))
                .singleElement()
                .asString()
                .contains("cp2", "`--unreachable cp3,cp2`");
    }

    @Test
    void rejectsReachableHostThatIsDeclaredDown() throws IOException {
        assertThat(rejectionMessages(decide("restore.yml", "cp3", ALL)))
                .singleElement()
                .asString()
                .contains("cp3", "host-reachable");
    }

    /**
     * A host that is reachable but unusable may still run a healthy member, for example if only its container runtime
     * hangs.
     */
    @ParameterizedTest
    @ValueSource(strings = {FactCollector.HOST_HANGS, FactCollector.LOGIN_REFUSED})
    void doesNotTreatReachableButUnusableHostAsDown(String code) throws IOException {
        var plans = new SamplePlans(directory, ALL);
        for (var declared : List.of("", "cp3")) {
            assertThat(rejectionMessages(plans.decideOnUnreachableHosts(
                            code, "restore.yml", declared, factsForHosts("cp1", "cp2"), plans.snapshotInput())))
                    .singleElement()
                    .asString()
                    .contains("cp3", declared.isEmpty() ? code : "host-reachable")
                    .doesNotContain("`--unreachable cp3`");
        }
    }

    /** Without a host, every step would be skipped, and the run would succeed without a backup. */
    @ParameterizedTest
    @ValueSource(strings = {"", "cp2,cp3", "cp1,cp2,cp3"})
    void rejectsBackupIfNoHostRemains(String declared) throws IOException {
        assertThat(rejectionMessages(decide("backup.yml", declared, factsForHosts())))
                .first()
                .asString()
                .contains("cp1");
    }

    @Test
    void skipsUnexpectedlyUnreachableHostDuringBackup() throws IOException {
        assertThat(decide("backup.yml", "", factsForHosts("cp1", "cp2")))
                .isInstanceOf(UnreachableHostPolicy.UnreachableHostDecision.ProceedDecision.class);
    }
}
