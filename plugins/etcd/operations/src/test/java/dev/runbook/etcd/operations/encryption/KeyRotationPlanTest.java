package dev.runbook.etcd.operations.encryption;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.facts.InspectedPath;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.runtime.plan.FullPlanText;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.EncryptionConfigFile;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that no arrangement of the key rotation steps can remove a key that an API server may need. */
class KeyRotationPlanTest {
    private static final String PATH = "/etc/kubernetes/keys.yaml";
    private static final String SECRET = "b2xkIGtleSBvZiBleGFjdGx5IDMyIGNoYXJhY3RlcnM=";

    @TempDir
    private Path directory;

    @Test
    void plansTheShippedRunbookWithoutRevealingAKey() throws IOException {
        var plan = SamplePlans.requirePlan(new SamplePlans(directory, withFileAttributes(encryptedCluster()))
                .planBundled("rotate-encryption-key.yml"));

        assertThat(FullPlanText.render(plan))
                .contains(PATH + ".retired-" + SamplePlans.RUN.id())
                .doesNotContain(SECRET);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        unsafe-key-rotation | [use-encryption-key: {}]
        unsafe-key-rotation | [add-encryption-key: {}, use-encryption-key: {}]
        unsafe-key-rotation | [checkpoint: {}, add-encryption-key: {}, use-encryption-key: {}]
        unsafe-key-rotation | [add-encryption-key: {}, {checkpoint: {}, when: false}, use-encryption-key: {}]
        unsafe-key-rotation | [add-encryption-key: {}, checkpoint: {}, retire-encryption-keys: {}]
        unsafe-key-rotation | [add-encryption-key: {}, checkpoint: {}, commit: {}, use-encryption-key: {}]
        host-required       | [{add-encryption-key: {}, hosts: 'cp1,cp2'}]
        host-required       | [{add-encryption-key: {}, run_once: true}]
        host-required       | [{serial: 1, block: [add-encryption-key: {}, checkpoint: {}, use-encryption-key: {}]}]
        """)
    void refusesUnsafeSteps(String code, String steps) throws IOException {
        assertThat(listErrors(encryptedCluster(), steps)).map(Problem::code).containsOnly(code);
    }

    @Test
    void refusesHostsWithDifferentKeys() throws IOException {
        var facts = FactEdits.editHost(encryptedCluster(), "cp2", withEncryption(SECRET.replace('b', 'c'), ""));

        assertThat(listErrors(facts, "[add-encryption-key: {}]"))
                .map(Problem::summary)
                .containsExactly(PATH + " differs from the encryption configuration on cp1");
    }

    @Test
    void refusesOnlyAnOverrideThatStoresAnEncryptedResourceElsewhere() throws IOException {
        var events =
                FactEdits.editHost(encryptedCluster(), "cp2", withEncryption(SECRET, "/events#https://a;https://b"));
        var secrets = FactEdits.editHost(events, "cp2", withEncryption(SECRET, "/events#https://a,/secrets#https://b"));

        assertThat(listErrors(events, "[add-encryption-key: {}]")).isEmpty();
        assertThat(listErrors(secrets, "[add-encryption-key: {}]"))
                .map(Problem::summary)
                .singleElement()
                .asString()
                .contains("secrets in another etcd");
    }

    private List<Problem> listErrors(ClusterFacts facts, String steps) throws IOException {
        return new SamplePlans(directory, withFileAttributes(facts)).planSteps(steps)
                        instanceof Planner.PlanningResult.RejectedPlan(var problems)
                ? problems.stream().filter(Problem::isError).toList()
                : List.of();
    }

    private static ClusterFacts encryptedCluster() {
        var facts = SampleFacts.stacked();
        var hosts = List.copyOf(facts.hosts().keySet());
        for (var host : hosts) {
            facts = FactEdits.editHost(facts, host, withEncryption(SECRET, ""));
        }
        return facts;
    }

    private static ClusterFacts withFileAttributes(ClusterFacts facts) {
        var hosts = facts.hosts().keySet();
        var file = new PathState.FileWithUnknownContent(PathAttributes.PRIVATE_FILE);
        return facts.withOnDemandFacts(facts.forSteps()
                .withPaths(hosts.stream()
                        .map(host -> new InspectedPath(
                                host, PATH, file, Optional.empty(), Optional.empty(), Optional.empty()))
                        .toList()));
    }

    private static UnaryOperator<HostFacts> withEncryption(String secret, String overrides) {
        var text =
                "resources: [{resources: [secrets], providers: [aescbc: {keys: [{name: a, secret: " + secret + "}]}]}]";
        return host -> FactEdits.copy(
                host,
                Map.of(
                        "encryption",
                                Optional.of(new EncryptionConfigFile(PATH, Optional.of(new SensitiveString(text)))),
                        "apiServer",
                                Optional.of(new ApiServerFacts(
                                        "kube-apiserver",
                                        Map.of(
                                                "advertise-address",
                                                host.host().replace("cp", "10.0.0."),
                                                "etcd-servers",
                                                "https://127.0.0.1:2379",
                                                "etcd-servers-overrides",
                                                overrides),
                                        List.of()))));
    }
}
