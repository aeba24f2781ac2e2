package dev.runbook.cli.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ClusterShell;
import dev.runbook.cli.testing.OperatorShell;
import dev.runbook.cli.testing.RecordedKubernetes;
import dev.runbook.cli.testing.SampleStore;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Finds a deleted namespace in backups, and undeletes it on the recorded answers of an API server. */
@Tag("slow")
@Tag("api-server")
class UndeleteTest {
    private static final String SECRET =
            Base64.getEncoder().encodeToString("not-for-every-eye-to-see".getBytes(StandardCharsets.UTF_8));

    private static final String CREATE = """
            until kubectl get widgets; do sleep 1; done
            uid=$(kubectl -n shop get deployment web -o 'jsonpath={.metadata.uid}')
            kubectl create --validate=false -f - <<END
            apiVersion: example.org/v1
            kind: Widget
            metadata: {name: blue, namespace: shop, ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: web, uid: $uid}]}
            spec: {size: 3}
            END
            kubectl -n shop wait pvc/orders '--for=jsonpath={.status.phase}=Bound' --timeout 2m
            kubectl -n shop rollout status deployment/web
            """;

    /**
     * A script that prints the objects without UIDs, resource versions, timestamps and the bound-by-controller
     * annotation.
     */
    private static final String OBJECTS = """
        kubectl -n shop get -o yaml ns/shop deploy/web svc/web cm/prices secret/bank pvc/orders crd/widgets.example.org widget/blue >objects
        grep -vE 'uid:|resourceVersion:|Time(stamp)?:|bound-by-controller' objects
        """;

    @RegisterExtension
    private static final RecordedKubernetes cluster = new RecordedKubernetes(List.of(), Optional.empty());

    @TempDir
    private Path directory;

    @Test
    void restoresDeletedNamespaceWithOriginalContent() throws Exception {

        var store = SampleStore.create(directory);
        var shop = Files.readString(CliRunner.home().resolve("tests/src/test/resources/undelete/shop.yml"));
        cluster.runShell("kubectl create --validate=false -f - <<'END'\n" + shop + "END\n" + CREATE);
        cluster.runShell("kubectl -n shop create secret generic retired");
        store.add(Instant.parse("2026-12-01T03:00:00Z"), cluster.saveSnapshot());
        cluster.runShell("kubectl -n shop delete secret retired");
        cluster.runShell("kubectl -n shop patch configmap prices -p '{\"data\":{\"apple\":\"four euros\"}}'");
        var last = store.add(Instant.parse("2026-12-02T03:00:00Z"), cluster.saveSnapshot());
        var before = cluster.runShell(OBJECTS);
        cluster.runShell("kubectl delete namespace shop --wait=false");
        store.add(Instant.parse("2026-12-03T03:00:00Z"), cluster.saveSnapshot());
        cluster.runShell("kubectl delete namespace shop --ignore-not-found; kubectl delete crd widgets.example.org");
        store.add(Instant.parse("2026-12-04T03:00:00Z"), cluster.saveSnapshot());

        var program = new CliRunner(directory.resolve("state"));
        var from = List.of(
                store.directory().toString(), "--identity=" + store.identity(), "--kubeconfig=" + cluster.kubeconfig());
        assertThat(program.run(prependArguments(from, "undelete", "widget/shop/blue", "--dry-run", "--from"))
                        .expect(ExitCode.DONE)
                        .stdout())
                .contains(
                        "+ Deployment.apps shop/web  (owns Widget",
                        "+ Secret shop/bank  (referenced by Deployment",
                        "widgets.example.org  (defines")
                .doesNotContain("Service");
        var undeleted = program.run(prependArguments(from, "undelete", "shop", "-y", "--from"))
                .expect(ExitCode.DONE);
        assertThat(undeleted.toString())
                .contains("Restoring from " + last, "volume disk exists")
                .doesNotContain(SECRET);
        assertThat(cluster.runShell(OBJECTS)).isEqualTo(before);

        cluster.runShell("kubectl -n shop patch configmap prices -p '{\"data\":{\"apple\":\"five euros\"}}'; kubectl -n"
                + " shop delete secret bank");
        program.run(prependArguments(from, "undelete", "shop", "-y", "--from")).expect(ExitCode.DONE);
        assertThat(cluster.runShell(OBJECTS)).isEqualTo(before.replace("four euros", "five euros"));

        // Only the oldest backup has this Secret.
        var refused = program.run(prependArguments(from, "undelete", "shop", "-y", "--from"))
                .expect(ExitCode.PREFLIGHT);
        assertThat(refused.stderr()).contains("[older-backup]");
        var retired = "kubectl -n shop get secret retired --ignore-not-found -o name";
        assertThat(cluster.runShell(retired)).isEmpty();
        var printed = OperatorShell.findCommand(refused, "--allow older-backup").split(" ", -1);
        program.run(List.of(printed).subList(1, printed.length)).expect(ExitCode.DONE);
        assertThat(cluster.runShell(retired)).contains("retired");
        cluster.runShell("kubectl -n shop delete secret retired");

        var keys = from.subList(0, 2);
        assertThat(program.run(prependArguments(keys, "history", "configmap/shop/prices", "--from"))
                        .expect(ExitCode.DONE)
                        .stdout())
                .containsSubsequence(
                        "configmaps/shop/prices deleted",
                        "-  apple: three euros",
                        "+  apple: four euros",
                        "configmaps/shop/prices present");
        assertThat(program.run(prependArguments(keys, "history", "shop", "--from"))
                        .expect(ExitCode.DONE)
                        .stdout())
                .contains("namespaces/shop deleted")
                .doesNotContain(SECRET);

        cluster.runShell("kubectl delete namespace shop; kubectl delete pv disk");
        program.run(prependArguments(from, "undelete", "persistentvolume/disk", "-y", "--from"))
                .expect(ExitCode.DONE);
        // The PersistentVolume must not be in the Released phase, in which its disk would be deleted.
        cluster.runShell("kubectl wait pv/disk '--for=jsonpath={.status.phase}=Available' --timeout 2m");
        program.run(prependArguments(from, "undelete", "shop", "-y", "--from")).expect(ExitCode.DONE);
        assertThat(cluster.runShell(OBJECTS)).isEqualTo(before);
        assertThat(new ClusterShell(directory, Map.of())
                        .run("head -qn 1 " + program.state() + "/cache/index/*")
                        .lines())
                .hasSize(4)
                .containsOnly("age-encryption.org/v1");
    }

    private static List<String> prependArguments(List<String> last, String... first) {
        return Stream.concat(Stream.of(first), last.stream()).toList();
    }
}
