package dev.runbook.cli.hints;

import static dev.runbook.cli.testing.OperatorShell.findCommand;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.LocalKubernetes;
import dev.runbook.cli.testing.OperatorShell;
import dev.runbook.cli.testing.SampleStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows the hints about Kubernetes objects and kubeconfig files, with a real API server. */
@Tag("fleet")
@Tag("kubernetes")
@Tag("thorough")
class ObjectHintsTest {
    private static final String UNDELETE = "runbook undelete --from STORE --wait 1s deployment/shop/web";

    @TempDir
    private static Path directory;

    private static LocalKubernetes cluster;
    private static OperatorShell shell;

    @BeforeAll
    static void backUpDeployment() throws Exception {
        cluster = new LocalKubernetes(directory.resolve("cluster"));
        cluster.start();
        cluster.runShell("kubectl create namespace shop; kubectl -n shop create deployment web --image web");
        var store = SampleStore.create(directory);
        store.add(Instant.now(), cluster.saveSnapshot());
        shell = new OperatorShell(directory);
        shell.export("KUBECONFIG", cluster.kubeconfig());
        shell.export("RUNBOOK_AGE_IDENTITY", store.identity());
        shell.define("STORE", store.directory());
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @Test
    void suggestsKubectlDescribeWhenRestoredObjectIsNotReady() {
        shell.run("kubectl -n shop delete deployment web --ignore-not-found");
        var describe = findCommand(shell.runFailing(UNDELETE), "kubectl describe");
        assertThat(shell.run(describe + " -n shop deployment/web").stdout()).contains("unavailable");
    }

    @Test
    void searchesBackupsWhenObjectIsNotFound() {
        var search = findCommand(shell.runFailing(UNDELETE + "-typo"), "runbook history");

        assertThat(shell.run(search.replace("NAME", "we")).stdout()).contains("deployments/shop/web present");
    }

    @Test
    void appliesObjectsFromSnapshotWithoutNamespace() throws IOException {
        cluster.runShell("""
            kubectl create namespace gone
            kubectl -n gone create configmap settings
            etcdctl del /registry/namespaces/gone
            """);
        var snapshot = cluster.saveSnapshot();
        cluster.runShell("etcdctl del --prefix /registry/configmaps/gone/");
        var extracted = shell.run("runbook snapshot extract " + snapshot + " -n gone -o objects");
        shell.follow(extracted, "kubectl create");
        shell.follow(extracted, "kubectl apply");
        shell.run("kubectl -n gone get configmap settings");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        s/current-context: test/current-context: typo/                                                  | get-contexts   | admin
        s/cluster: test/cluster: typo/                                                                  | config view    | cluster: typo
        s/^users:/users: [/                                                                             | config view    | yaml: line
        s/127.0.0.1:.*/127.0.0.1:1/                                                                     | get namespaces | refused
        s/token: .*/token: wrong/                                                                       | get namespaces | must be logged in
        s/certificate-authority: .*/certificate-authority-data: eA==/                                   | get namespaces | certificate
        s#token: .*#exec: {apiVersion: client.authentication.k8s.io/v1beta1, command: /bin/false}#      | get namespaces | /bin/false
        """)
    void showsFaultInKubeconfig(String edit, String suggestion, String diagnosis) {
        shell.run("sed '" + edit + "' \"$KUBECONFIG\" >cluster/broken");
        var prefix = "export KUBECONFIG=cluster/broken; ";
        var command = findCommand(shell.runFailing(prefix + UNDELETE + " --dry-run"), suggestion);
        assertThat(shell.start(prefix + command).awaitResult(CliRunner.TIMEOUT).toString())
                .contains(diagnosis);
    }
}
