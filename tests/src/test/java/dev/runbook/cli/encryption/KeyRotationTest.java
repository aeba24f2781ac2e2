package dev.runbook.cli.encryption;

import static dev.runbook.cli.encryption.EncryptedCluster.CONFIG;
import static dev.runbook.cli.encryption.EncryptedCluster.OLD_KEY;
import static dev.runbook.cli.encryption.EncryptedCluster.TWO_RESOURCES;
import static dev.runbook.cli.encryption.EncryptedCluster.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.encryption.EncryptedCluster.Fault;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.Completes;
import dev.runbook.cli.testing.CompletionCheck;
import dev.runbook.cli.testing.ControlPlanes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Rotates the encryption key of real API servers while a client writes. Each test has its own cluster. */
@Tag("fleet")
@Tag("kubernetes")
class KeyRotationTest implements CompletionCheck.Subject {
    private static final String RUNBOOK = "rotate-encryption-key";

    @TempDir
    private Path directory;

    @Override
    public CliRunner program() {
        return new CliRunner(directory.resolve("state"));
    }

    @Test
    @Completes(RUNBOOK)
    void rotatesTheKeyAndRestoresWithKmsUnderSystemd() throws IOException, InterruptedException {
        try (var cluster = EncryptedCluster.startUnderSystemd(directory, TWO_RESOURCES + KmsScenario.PROVIDERS)) {
            assertThat(cluster.findKeysInEtcd("secrets/", "configmaps/")).containsExactly("key1");

            var result = cluster.runCli(ExitCode.DONE, "apply", RUNBOOK, "-y");

            assertThat(result.stdout()).contains("still need the old key key1", CONFIG + ".retired-" + result.runId());
            cluster.assertRotated(result);

            // This scenario shares the cluster, because the start of the API servers is the most expensive part.
            cluster.stopWriter();
            new KmsScenario(cluster, directory).run();
        }
    }

    @Test
    @Tag("thorough")
    @ResourceLock(ControlPlanes.STACKED_FLEET)
    void restoresWithKmsPluginsInStaticPods() throws IOException {
        try (var cluster = EncryptedCluster.startWithKubeadm(directory, TWO_RESOURCES + KmsScenario.PROVIDERS)) {
            new KmsScenario(cluster, directory).run();
        }
    }

    @Test
    @Tag("thorough")
    void keepsEveryObjectReadableAfterAFaultAtEachStepUnderSystemd() throws IOException, InterruptedException {
        try (var cluster = EncryptedCluster.startUnderSystemd(directory, TWO_RESOURCES)) {
            rotateWithAFaultAtEachStep(cluster, Fault.START_FAILS);
        }
    }

    @Test
    @Tag("thorough")
    @ResourceLock(ControlPlanes.STACKED_FLEET)
    void keepsEveryObjectReadableAfterAFaultAtEachStepWithKubeadm() throws IOException {
        try (var cluster = EncryptedCluster.startWithKubeadm(directory, TWO_RESOURCES)) {
            rotateWithAFaultAtEachStep(cluster, Fault.EXTRA_PROCESS);
        }
    }

    private static void rotateWithAFaultAtEachStep(EncryptedCluster cluster, Fault fault) throws IOException {
        // The key is added on only one host. Nothing was encrypted with it, so the rollback removes it.
        cluster.injectFault(fault, 1);
        cluster.runCli(ExitCode.ROLLED_BACK, "apply", RUNBOOK, "-y");
        assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(run(node, "cat " + CONFIG)).isEqualTo(TWO_RESOURCES));
        recover(cluster);

        // The API servers have encrypted with the new key, so the rollback must keep it.
        cluster.injectFault(Fault.EXTRA_PROCESS, 2);
        var paused = cluster.runCli(ExitCode.INTERRUPTED, "apply", RUNBOOK, "-y");
        var id = paused.runId();
        assertThat(paused.toString()).contains("does not use this file");
        assertThat(cluster.findKeysInEtcd("secrets/")).contains("key1", "key-" + id);
        recover(cluster);

        // A webhook that is down rejects the update of every ConfigMap.
        var webhooks = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations";
        cluster.request(cluster.first(), webhooks + """
             -d '{"metadata": {"name": "down"}, "webhooks": [{"name": "down.example.com", "sideEffects": "None",
              "admissionReviewVersions": ["v1"], "clientConfig": {"url": "https://127.0.0.1:1"}, "rules": [{
              "apiGroups": [""], "apiVersions": ["v1"], "operations": ["UPDATE"], "resources": ["configmaps"]}]}]}'
            """);
        assertThat(cluster.runCli(ExitCode.INTERRUPTED, "resume", id, "-y").toString())
                .contains("kubectl patch configmaps");
        cluster.request(cluster.first(), webhooks + "/down -X DELETE");
        recover(cluster);

        // The file changes while the run is paused, and the process may still use other content.
        run(cluster.nodes().getLast(), "echo '# edited' >>" + CONFIG);
        assertThat(cluster.runCli(ExitCode.PREFLIGHT, "resume", id, "-y").toString())
                .contains("was edited while the run was paused");
        run(cluster.nodes().getLast(), "truncate -s -9 " + CONFIG);
        assertThat(cluster.runCli(ExitCode.INTERRUPTED, "resume", id, "-y").toString())
                .contains("started before the file last changed");
        recover(cluster);

        // No API server serves this value, so only a check in etcd itself can find it.
        var orphan = cluster.etcdPrefix() + "example.com/orphans/one";
        cluster.etcdctl(cluster.first(), "put", orphan, "k8s:enc:aescbc:v1:key1:ciphertext");
        assertThat(cluster.runCli(ExitCode.INTERRUPTED, "resume", id, "-y").toString())
                .contains("1 value in etcd needs the aescbc key key1, such as " + orphan);
        assertEveryHostHasTheOldKey(cluster);
        cluster.etcdctl(cluster.first(), "del", orphan);
        recover(cluster);

        cluster.injectFault(fault, 1);
        cluster.runCli(ExitCode.INTERRUPTED, "resume", id, "-y");
        assertEveryHostHasTheOldKey(cluster);
        recover(cluster);

        cluster.assertRotated(cluster.runCli(ExitCode.DONE, "resume", id, "-y"));
    }

    @Test
    @Tag("thorough")
    void rewritesWildcardsAndCustomResourcesAfterAnAbandonedRotation() throws IOException, InterruptedException {
        var wildcard = """
            apiVersion: apiserver.config.k8s.io/v1
            kind: EncryptionConfiguration
            resources:
              - {resources: [events], providers: [identity: {}]}
              - {resources: ['*.*'], providers: [aesgcm: {keys: [{name: key1, secret: "%s"}]}]}
            """.formatted(OLD_KEY);
        try (var cluster = EncryptedCluster.startUnderSystemd(directory, wildcard)) {
            createCustomResource(cluster);
            var store = directory.resolve("store/prod").toString();
            var backup = "prod-20260101T000000Z-r5";
            Files.writeString(Files.createDirectories(Path.of(store)).resolve(backup + ".db.zst"), "");

            // The controller dies after the first API server has encrypted with the new key, and the user gives up.
            var process = cluster.cli().start(cluster.arguments("apply", RUNBOOK, "-y"));
            while (cluster.findKeysInEtcd("secrets/").size() == 1) {
                assertThat(process.stdout()).doesNotContainPattern("(?i)(?<! 0 )rolled back");
                Thread.sleep(500);
            }
            var abandoned =
                    process.signal("KILL").awaitResult(CliRunner.TIMEOUT).runId();
            assertThat(cluster.cli()
                            .run(cluster.arguments("rollback", abandoned, "-y"))
                            .toString())
                    .contains("checkpoint");
            assertThat(cluster.nodes())
                    .allSatisfy(node -> assertThat(run(node, "cat " + CONFIG)).contains(OLD_KEY, "key-" + abandoned));
            cluster.assertEveryObjectIsReadableAfterRestart();

            var plan = directory.resolve("rotation.plan").toString();
            cluster.runCli(ExitCode.DONE, "plan", RUNBOOK, "-e", "backups=" + store, "--output", plan);
            var result = cluster.runCli(ExitCode.DONE, "apply", plan, "-y");

            assertThat(result.stdout()).contains("including " + backup);
            assertThat(cluster.findKeysInEtcd("")).isSubsetOf("none", "key-" + result.runId());
            assertThat(cluster.findKeysInEtcd("example.com/")).containsExactly("key-" + result.runId());
            cluster.runCli(ExitCode.DONE, "runs", "clean", result.runId(), "-y");
            cluster.assertRotated(result);
            assertThat(cluster.request(cluster.first(), "/apis/example.com/v1/widgets/one"))
                    .contains("9007199254740993");
        }
    }

    @Test
    @Tag("thorough")
    void changesNothingIfAnApiServerWouldBeLeftWithoutAKey() throws IOException, InterruptedException {
        try (var cluster = EncryptedCluster.startUnderSystemd(directory, TWO_RESOURCES)) {
            var processes = cluster.nodes().stream()
                    .map(node -> run(node, "pidof kube-apiserver"))
                    .toList();

            assertThat(cluster.cli()
                            .run(cluster.arguments("apply", RUNBOOK, "-y", "--limit", "etcd1"))
                            .stderr())
                    .contains("--limit excludes etcd2");
            assertThat(cluster.cli()
                            .run(cluster.arguments("apply", RUNBOOK, "-y", "-e", "kubeconfig=/missing"))
                            .stderr())
                    .contains("cannot-reencrypt", "/missing");

            var lease = cluster.etcdPrefix() + "masterleases/192.0.2.9";
            cluster.etcdctl(cluster.first(), "put", lease, "unknown");
            assertThat(cluster.runCli(ExitCode.PREFLIGHT, "apply", RUNBOOK, "-y")
                            .toString())
                    .contains("an API server at 192.0.2.9");
            cluster.etcdctl(cluster.first(), "del", lease);

            // Only the running processes still have the real key.
            var wrongKey = TWO_RESOURCES.replace(OLD_KEY, EncryptedCluster.encode("bad key of exactly 32 characters"));
            cluster.nodes().forEach(node -> EncryptedCluster.write(node, CONFIG, wrongKey));
            assertThat(cluster.runCli(ExitCode.ROLLED_BACK, "apply", RUNBOOK, "-y")
                            .toString())
                    .contains("the secretbox key key1");

            assertThat(cluster.nodes())
                    .map(node -> run(node, "pidof kube-apiserver"))
                    .isEqualTo(processes);
            assertThat(cluster.nodes())
                    .allSatisfy(node -> assertThat(run(node, "cat " + CONFIG)).isEqualTo(wrongKey));
        }
    }

    private static void createCustomResource(EncryptedCluster cluster) {
        cluster.request(cluster.first(), """
            /apis/apiextensions.k8s.io/v1/customresourcedefinitions -d '{"metadata": {"name": "widgets.example.com"},
              "spec": {"group": "example.com", "scope": "Cluster", "names": {"plural": "widgets", "kind": "Widget"},
              "versions": [{"name": "v1", "served": true, "storage": true,
              "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}}}]}}'
            """);
        cluster.request(cluster.first(), """
            /apis/example.com/v1/widgets --retry 10 --retry-all-errors -d '{"apiVersion": "example.com/v1",
              "kind": "Widget", "metadata": {"name": "one"}, "size": 9007199254740993}'
            """);
    }

    private static void assertEveryHostHasTheOldKey(EncryptedCluster cluster) {
        assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(run(node, "cat " + CONFIG)).contains(OLD_KEY));
    }

    private static void recover(EncryptedCluster cluster) {
        cluster.removeFaults();
        cluster.assertEveryObjectIsReadableAfterRestart();
    }
}
