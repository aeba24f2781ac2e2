package dev.runbook.cli.undelete;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.LocalKubernetes;
import dev.runbook.cli.testing.SampleStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * Runs {@code undelete} against a real API server and controller manager, in situations taken from public bug reports.
 * The scripts in {@code tests/src/test/resources/undelete/cases} prepare one namespace for each test.
 */
@Tag("fleet")
@Tag("kubernetes")
@Tag("thorough")
class UndeleteCasesTest {
    private static final Path CASES = CliRunner.home().resolve("tests/src/test/resources/undelete/cases");
    private static final String READ_ALL_KINDS = "kubectl get -f all-kinds.yml --show-managed-fields -o json";

    @TempDir
    private static Path directory;

    private static LocalKubernetes cluster;
    private static SampleStore store;
    private static CliRunner program;
    private static Path snapshot;
    private static String backupBeforeDeletion;
    private static String allKindsBeforeDeletion;

    @BeforeAll
    static void backUpAndDeleteObjects() throws Exception {
        cluster = new LocalKubernetes(directory.resolve("cluster"));
        cluster.start();
        store = SampleStore.create(directory);
        program = new CliRunner(directory.resolve("state"));
        cluster.runShell("sh " + CASES.resolve("create.sh"));
        allKindsBeforeDeletion = cluster.runShell(READ_ALL_KINDS);
        snapshot = Files.copy(cluster.saveSnapshot(), directory.resolve("before.db"));
        backupBeforeDeletion =
                store.add(Instant.parse("2026-12-01T03:00:00Z"), Files.copy(snapshot, directory.resolve("copy.db")));
        cluster.runShell("sh " + CASES.resolve("delete.sh"));
        store.add(Instant.parse("2026-12-02T03:00:00Z"), cluster.saveSnapshot());
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    /**
     * A later server-side apply must still be able to change and remove restored fields. This case is based on
     * https://github.com/velero-io/velero/issues/5701
     */
    @Test
    void restoresManagedFieldsSoThatServerSideApplyCanChangeAndRemoveFields() throws IOException {
        undelete(ExitCode.DONE, "managers");

        assertThat(get("-n managers deployment web --show-managed-fields", "{..manager}"))
                .contains("helm", "kubectl-label")
                .doesNotContain("runbook");
        cluster.runShell("sed 's/TAG/2/; /DEBUG/d' " + CASES.resolve("managed.yml")
                + " | kubectl apply --server-side --field-manager helm -f -");
        assertThat(get("-n managers deployment web", "{..image} {..env[*].name} {.metadata.labels.team}"))
                .isEqualTo("app:2 PORT sales");
    }

    /**
     * An admission webhook that rejects one object must not block the restore of its own workload. This case is based
     * on https://github.com/velero-io/velero/issues/2443
     */
    @Test
    void restoresDeploymentsEvenIfAdmissionWebhookRejectsIngress() throws IOException {
        var output = undelete(ExitCode.STUCK, "webhook");

        assertThat(output)
                .contains("is restored last")
                .containsPattern("failed +Ingress.networking.k8s.io webhook/site .*guard.example.org");
        assertThat(get("-n webhook deployments,ingresses", "{.items[*].metadata.name}"))
                .isEqualTo("guard site");
    }

    @Test
    void retriesObjectCreationUntilWebhookStopsFailing() throws IOException {
        var running = program.startInBackground(buildArguments("ingress/retried/site", "-y", "--wait=2m"))
                .awaitLine(CliRunner.TIMEOUT, "Retrying");
        cluster.runShell("kubectl delete validatingwebhookconfiguration retried");

        assertThat(running.awaitResult(CliRunner.TIMEOUT).expect(ExitCode.DONE).stdout())
                .containsPattern("restored +Ingress.networking.k8s.io retried/site");
    }

    /**
     * A restored custom resource must keep its status and its owner references. This case is based on
     * https://github.com/mariadb-operator/mariadb-operator/issues/1677
     */
    @Test
    void restoresStatusAndOwnersOfCustomResources() throws IOException {
        var output = undelete(ExitCode.DONE, "status", "--wait=1m");

        assertThat(output)
                .containsPattern("Database.example.org status/main\n.*stop the operator before you confirm")
                .doesNotContainPattern("Ledger.example.org status/main\n.*operator");
        assertThat(get("-n status database main", "{.status}")).isEqualTo("{\"observedGeneration\":1,\"seeded\":true}");
        assertThat(get("-n status ledger main", "{.status.lastNumber}")).isEqualTo("4711");
        assertThat(get("-n status pvc main", "{.status.phase}")).isEqualTo("Bound");
        var ownerUid = get("-n status database main", "{.metadata.uid}");
        assertThat(get("-n status secret login", "{..ownerReferences[*].uid}")).isEqualTo(ownerUid);

        // An interrupted undelete can leave a restored object without its owner reference.
        cluster.runShell("kubectl -n status patch secret login -p '{\"metadata\":{\"ownerReferences\":null}}'");
        assertThat(undelete(ExitCode.DONE, "status")).containsPattern("changed +Secret status/login");
        assertThat(get("-n status secret login", "{..ownerReferences[*].uid}")).isEqualTo(ownerUid);
    }

    /**
     * A Service must be restored even if its node port is now in use. This case is based on
     * https://github.com/velero-io/velero/issues/1950
     */
    @Test
    void assignsNewNodePortIfOldPortIsTaken() throws IOException {
        var output = undelete(ExitCode.DONE, "ports");

        assertThat(output)
                .contains("has " + get("-n ports service server", "{..nodePort}") + " instead of the node port 30080");
        assertThat(get("-n ports deployments,secrets", "{.items[*].metadata.name}"))
                .isEqualTo("server login");
    }

    /**
     * A Helm release must be recoverable after it was uninstalled. This case is based on
     * https://github.com/helm/helm/issues/4137
     */
    @Test
    void restoresUninstalledHelmReleaseIncludingClusterScopedObjects() throws IOException {
        assertThat(undelete(ExitCode.DONE, "release", "--dry-run"))
                .contains(
                        "Restoring from " + backupBeforeDeletion,
                        "+ ConfigMap release/unrelated",
                        "warning: using an older backup because the newer backup");

        assertThat(undelete(ExitCode.DONE, "release", "--release=agent"))
                .contains("+ Secret release/sh.helm.release.v1.agent.v1", "+ PriorityClass")
                .doesNotContain("unrelated");
        assertThat(cluster.runShell("kubectl auth can-i list nodes -A --as system:serviceaccount:release:agent"))
                .isEqualTo("yes\n");
    }

    /**
     * A retained PersistentVolume must bind to its restored claim. This case is based on
     * https://github.com/velero-io/velero/issues/2739
     */
    @Test
    void restoresRetainedVolumeWithItsClaim() throws IOException {
        assertThat(undelete(ExitCode.DONE, "volume", "--wait=1m")).contains("+ PersistentVolume volume-disk");

        assertThat(get("-n volume pvc disk", "{.status.phase} {.spec.volumeName}"))
                .isEqualTo("Bound volume-disk");
    }

    /**
     * A recreated PersistentVolumeClaim is bound to a new volume instead of its original volume. This case is based on
     * https://github.com/velero-io/velero/issues/1418
     */
    @Test
    void explainsHowToRebindRecreatedClaimToItsOriginalVolume() throws IOException {
        assertThat(undelete(ExitCode.STUCK, "persistentvolumeclaim/replaced/disk"))
                .contains(
                        "replaced-new, but was bound to the volume replaced-old",
                        "the old volume still exists",
                        "delete the claim",
                        "--from");

        cluster.runShell("kubectl -n replaced delete pvc disk");
        program.run(
                        "undelete",
                        "persistentvolumeclaim/replaced/disk",
                        "-y",
                        "--from=" + store.directory().resolve(backupBeforeDeletion),
                        "--identity=" + store.identity(),
                        "--kubeconfig=" + cluster.kubeconfig())
                .expect(ExitCode.DONE);
        assertThat(get("-n replaced pvc disk", "{.status.phase} {.spec.volumeName}"))
                .isEqualTo("Bound replaced-old");
    }

    /**
     * A ServiceAccount must be restored before its token Secret. This case is based on
     * https://github.com/velero-io/velero/issues/2524
     */
    @Test
    void restoresServiceAccountBeforeItsToken() throws IOException {
        assertThat(undelete(ExitCode.DONE, "tokens"))
                .containsPattern("restored +Secret tokens/deployer .*gets a new token");

        cluster.runShell("kubectl -n tokens wait secret/deployer --for 'jsonpath={.data.token}'");
    }

    /**
     * A restored Job must not run a second time. This case is based on https://github.com/velero-io/velero/issues/8801
     */
    @Test
    void doesNotRerunRestoredJobUntilUserResumesIt() throws IOException {
        var output = undelete(ExitCode.DONE, "jobs");

        assertThat(output)
                .contains("- Job.batch jobs/migrate  (the Job has already finished")
                .containsPattern("jobs/pay-out\n +the Job is restored as suspended");
        cluster.runShell(
                "kubectl -n jobs wait job/pay-out --for condition=Suspended; kubectl -n jobs wait job/install --for"
                        + " condition=Complete");
        assertThat(get("-n jobs pods", "{.items[*].metadata.name}")).isEmpty();

        cluster.runShell(output.lines()
                .filter(line -> line.contains("kubectl patch"))
                .findFirst()
                .orElseThrow()
                .replaceFirst(".*`(kubectl .*)`.*", "$1"));
        cluster.runShell("kubectl -n jobs wait job/pay-out --for 'jsonpath={.status.active}=1'");
    }

    /**
     * A finalizer can block the deletion, and therefore the restore, of a namespace. This case is based on
     * https://github.com/velero-io/velero/issues/5697
     */
    @Test
    void reportsFinalizerThatBlocksDeletionOfNamespace() {
        assertThat(undelete(ExitCode.BAD_INPUT, "finalizer"))
                .contains("queues.example.org", "example.org/drain", "reinstall the operator in a different namespace");
    }

    /**
     * A Pod with ephemeral debug containers must be restorable. This case is based on
     * https://github.com/velero-io/velero/issues/10340
     */
    @Test
    void restoresPodWithoutItsDebugContainers() throws IOException {
        undelete(ExitCode.DONE, "debugged");

        assertThat(get("-n debugged pod probe", "{..image}")).isEqualTo("app:1");
    }

    /**
     * A ResourceQuota must apply to the restored workloads. This case is based on
     * https://github.com/velero-io/velero/issues/8100
     */
    @Test
    void reportsDeploymentAsNotReadyWhenRestoredQuotaBlocksItsPods() throws IOException {
        assertThat(undelete(ExitCode.STUCK, "quota", "--wait=2s"))
                .containsPattern("not ready +Deployment.apps quota/web");

        cluster.runShell("kubectl -n quota wait deployment/web --for condition=ReplicaFailure; kubectl -n quota wait"
                + " deployment/web --for 'jsonpath={.status.replicas}=2'");
        assertThat(get("-n quota pods", "{.items[*].kind}")).isEqualTo("Pod Pod");
    }

    @Test
    void doesNotMistakeCustomResourceWithItemsFieldForList() throws IOException {
        undelete(ExitCode.DONE, "lists");

        assertThat(cluster.runShell("kubectl get --raw /apis/example.org/v1/namespaces/lists/carts/weekly"))
                .contains("\"items\":{\"apple\":2}");
        assertThat(extract("lists", ExitCode.STUCK))
                .isDirectoryContaining("glob:**carts.weekly.partial")
                .isDirectoryNotContaining("glob:**weekly.yaml");
    }

    @Test
    void refusesBackupOfAnotherClusterUnlessAllowed() throws IOException {
        // Simulate a backup of another cluster by changing the UID of the kube-system namespace, which identifies the
        // cluster.
        cluster.runShell("""
            key=/registry/namespaces/kube-system
            etcdctl get $key --print-value-only | head -c -1 >kube-system
            uid=$(kubectl get namespace kube-system -o 'jsonpath={.metadata.uid}')
            LC_ALL=C sed "s/$uid/00000000-0000-0000-0000-000000000000/" kube-system | etcdctl put $key
            kubectl create namespace identity
            kubectl -n identity create secret generic login --from-literal password=first-password
            etcdctl snapshot save other.db
            kubectl -n identity delete secret login
            etcdctl put $key <kube-system
            """);
        var arguments = new ArrayList<>(List.of(
                "undelete",
                "identity",
                "-y",
                "--from=" + cluster.kubeconfig().resolveSibling("other.db"),
                "--kubeconfig=" + cluster.kubeconfig()));

        assertThat(program.run(arguments).expect(ExitCode.BAD_INPUT).stderr())
                .contains("a different cluster", "00000000-0000", "--allow-other-cluster");
        assertThat(get("-n identity secrets", "{.items[*].metadata.name}")).isEmpty();

        arguments.add("--allow-other-cluster");
        assertThat(program.run(arguments).expect(ExitCode.DONE).stdout())
                .contains("warning: the backup comes from a different cluster");
        assertThat(get("-n identity secrets", "{.items[*].metadata.name}")).isEqualTo("login");
    }

    @Test
    void restoresObjectInServedApiVersionWhenStoredVersionIsNotServed() throws IOException {
        undelete(ExitCode.DONE, "versions");

        cluster.runShell("kubectl -n versions delete resourceclaimtemplate gpu; kubectl apply -f "
                + extract("versions", ExitCode.DONE));
        assertThat(get("-n versions resourceclaimtemplate gpu", "{..deviceClassName}"))
                .isEqualTo("sample");
    }

    @Test
    void listsUnknownFieldsAndDropsThemOnRequest() throws IOException {
        assertThat(undelete(ExitCode.STUCK, "newer"))
                .containsPattern("failed +ConfigMap newer/future .*field number 99.*--drop-unknown-fields")
                .containsPattern("restored +ConfigMap newer/plain");

        assertThat(undelete(ExitCode.DONE, "newer", "--drop-unknown-fields"))
                .contains("cannot decode them: field number 99");
        assertThat(get("-n newer configmap future", "{.data.a}")).isEqualTo("b");
    }

    @Test
    void selectsObjectsByLabelKindAndName() throws IOException {
        assertThat(undelete(ExitCode.PREFLIGHT, "choice", "--exclude=secret/typo"))
                .contains("[unmatched-exclude]");

        var output = undelete(
                ExitCode.DONE,
                "choice",
                "--allow=unmatched-exclude",
                "-l",
                "app=web",
                "--include=ConfigMap",
                "--exclude=*/*-cache,secret/typo",
                "--json");

        assertThat(output)
                .contains(
                        "--exclude secret/typo matches no object",
                        "{\"object\":\"ConfigMap choice/web-cache\",\"outcome\":\"skipped\",\"reason\":\"excluded\"}");
        assertThat(get("-n choice configmaps,secrets -l app", "{.items[*].metadata.name}"))
                .isEqualTo("web-settings");
    }

    @Test
    void restoresCopyWithoutReusingVolumesOrAddressesOfOriginalNamespace() throws IOException {
        undelete(ExitCode.DONE, "original", "--as-namespace=copy");

        assertThat(get("-n copy pvc disk", "{.spec.volumeName}")).isEmpty();
        assertThat(get("-n copy service web", "{..nodePort}")).matches("\\d+").isNotEqualTo("30081");
        assertThat(get("-n copy cronjob report", "{.spec.suspend}")).isEqualTo("true");
        assertThat(get("-n copy rolebinding reader", "{.subjects[*].namespace}"))
                .isEqualTo("copy");
        assertThat(get("clusterrolebinding original-reader", "{.subjects[*].namespace}"))
                .isEqualTo("original");
        assertThat(get("pv original-disk", "{.status.phase} {.spec.claimRef.namespace}"))
                .isEqualTo("Bound original");
    }

    @Test
    void overwritesChangedObjectsOnlyOnRequestAndShowsDiffWithoutSecretValues() throws IOException {
        assertThat(undelete(ExitCode.DONE, "changed")).contains("There is nothing to restore.");
        assertThat(get("-n changed configmap settings", "{.data.color}")).isEqualTo("blue");

        assertThat(undelete(ExitCode.DONE, "changed", "--overwrite"))
                .contains(
                        "-  color: blue",
                        "+  color: red",
                        "(hidden, from the backup)",
                        "= Deployment.apps changed/web",
                        "2 changed")
                .doesNotContain(encode("first-password"), encode("second-password"));
        assertThat(get("-n changed configmap settings", "{.data}")).isEqualTo("{\"color\":\"red\"}");
        assertThat(get("-n changed secret login", "{.data.password}")).isEqualTo(encode("first-password"));
    }

    @Test
    void masksSecretValueInAdmissionPolicyErrorMessage() {
        assertThat(undelete(ExitCode.STUCK, "rejected"))
                .contains("weak password (hidden)")
                .containsPattern("restored +ConfigMap rejected/settings")
                .doesNotContain("first-password", encode("first-password"));
    }

    @Test
    void usesSelectedContextAndItsCredentialPlugin() throws IOException {
        cluster.runShell("""
            mkdir bin
            cat >bin/plugin <<END
            #!/bin/sh
            echo "a warning from the plugin" >&2
            echo '{"kind": "ExecCredential", "status": {"token": "$(cut -d, -f1 tokens)"}}'
            END
            chmod +x bin/plugin
            cp kubeconfig with-plugin
            export KUBECONFIG=with-plugin
            kubectl config set-credentials admin --token wrong
            kubectl config set-credentials plugin --exec-command bin/plugin --exec-api-version client.authentication.k8s.io/v1beta1
            kubectl config set-context plugin --cluster test --user plugin
            """);
        var arguments = new ArrayList<>(List.of("undelete", "default", "--dry-run", "--from=" + snapshot));
        var environment = Map.of(
                "KUBECONFIG", cluster.kubeconfig().resolveSibling("with-plugin").toString());

        assertThat(program.run(directory, environment, arguments)
                        .expect(ExitCode.PREFLIGHT)
                        .stderr())
                .contains("Unauthorized");
        arguments.add("--context=plugin");
        assertThat(program.run(directory, environment, arguments)
                        .expect(ExitCode.DONE)
                        .toString())
                .contains("(context plugin)", "a warning from the plugin");
    }

    @Test
    void restoresEveryResourceKindUnchangedExceptForDocumentedFields() throws IOException {
        var before = JsonMapper.shared().readTree(allKindsBeforeDeletion).path("items");
        var storedKinds = cluster.runShell(
                "kubectl api-resources --verbs create,list --no-headers | awk '$(NF-2) !~ /example.org/ { print $NF"
                        + " }'");
        assertThat(before.valueStream().map(object -> object.path("kind").asString()))
                .containsAll(storedKinds.lines().toList());

        var arguments = new ArrayList<>(List.of("--all"));
        before.valueStream()
                .filter(object -> !object.path("metadata").has("namespace"))
                .forEach(object -> arguments.add(object.path("kind").asString() + "/"
                        + object.at("/metadata/name").asString()));
        undelete(ExitCode.DONE, arguments.toArray(String[]::new));
        cluster.runShell("kubectl -n all-kinds wait pvc/sample --for 'jsonpath={.status.phase}=Bound' --timeout 1m");

        var after =
                JsonMapper.shared().readTree(cluster.runShell(READ_ALL_KINDS)).path("items");
        var differences = new TreeSet<String>();
        for (int index = 0; index < before.size(); index++) {
            collectDifferences(
                    normalize(before.path(index)),
                    normalize(after.path(index)),
                    before.path(index).path("kind").asString() + " ",
                    differences);
        }
        assertThat(differences)
                .containsExactlyInAnyOrderElementsOf(new YAMLMapper()
                        .readTree(CASES.resolve("all-kinds-differences.yml"))
                        .propertyNames());
    }

    /** Removes the fields that a restore changes in objects of every kind, as listed in all-kinds-differences.yml. */
    private static JsonNode normalize(JsonNode object) {
        var fields = (ObjectNode) object.deepCopy();
        fields.remove("status");
        var metadata = fields.withObjectProperty("metadata")
                .remove(List.of("uid", "resourceVersion", "creationTimestamp", "generation"));
        metadata.withArrayProperty("managedFields")
                .removeIf(entry -> entry.path("manager").asString().startsWith("kube-") || entry.has("subresource"));
        return fields;
    }

    private static void collectDifferences(JsonNode before, JsonNode after, String path, Set<String> differences) {
        if (before.isObject() && after.isObject()) {
            Stream.concat(before.propertyNames().stream(), after.propertyNames().stream())
                    .forEach(name ->
                            collectDifferences(before.path(name), after.path(name), path + "." + name, differences));
        } else if (!before.equals(after)) {
            differences.add(path);
        }
    }

    /**
     * Runs {@code undelete} on the store without waiting for workloads, unless the arguments contain {@code --wait}.
     */
    private static String undelete(ExitCode expected, String... arguments) {
        var all = buildArguments(arguments);
        // The newer backup still has the namespaces from which single objects were deleted.
        all.addAll(List.of("-y", "--allow=older-backup"));
        if (all.stream().noneMatch(argument -> argument.startsWith("--wait"))) {
            all.add("--wait=0s");
        }
        var result = program.run(all).expect(expected);
        return result.stdout() + result.stderr();
    }

    private static List<String> buildArguments(String... arguments) {
        var all = new ArrayList<>(List.of(
                "undelete",
                "--from=" + store.directory(),
                "--identity=" + store.identity(),
                "--kubeconfig=" + cluster.kubeconfig()));
        all.addAll(List.of(arguments));
        return all;
    }

    private static Path extract(String namespace, ExitCode expected) {
        var output = directory.resolve("extracted-" + namespace);
        program.run("snapshot", "extract", snapshot.toString(), "-n", namespace, "-o", output.toString())
                .expect(expected);
        return output;
    }

    private static String get(String objects, String jsonPath) throws IOException {
        return cluster.runShell("kubectl get " + objects + " -o 'jsonpath=" + jsonPath + "'");
    }

    private static String encode(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
