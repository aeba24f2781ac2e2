package dev.runbook.cli.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.Sweep;
import dev.runbook.cli.history.SampleApplication.Tool;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.OperatorShell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Undoes accidents of objects that are older than the write-ahead log, with the commands that the CLI prints.
 * The oracle is the state that kubectl read before the accident.
 */
@Tag("fleet")
@Tag("kubernetes")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AccidentsTest {
    /** The number of generated accidents without the archive. The same number follows with the archive. */
    private static final int ACCIDENTS = Integer.getInteger("accidents", Sweep.count(2));

    /** The sample is the two middle accidents of the complete sweep, one for each source of old values. */
    private static final long SEED = Long.getLong("seed", Sweep.IS_COMPLETE ? 1 : 2);

    private static final String READ_POLICY = "k get pv $ns -o 'jsonpath={.spec.persistentVolumeReclaimPolicy}'";

    private static final String READ_MANAGERS = """
    k get deployment/web configmap/web -o 'jsonpath={..managedFields[?(@.manager != "kube-controller-manager")]}'
    """;
    private static final String READ_SETTINGS =
            "k get deployment/web configmap/web -o 'jsonpath={..image} {.items[1].data}'";
    private static final String UPGRADE = """
    sed -i 's/web:1/web:3/; s/{key:/{other:/' $ns/templates/objects.yaml
    helm -n $ns upgrade app ./$ns --disable-openapi-validation >&2
    """ + READ_SETTINGS;

    @TempDir
    private static Path directory;

    private static AgedCluster cluster;
    private static SampleApplication shop;
    private static SampleApplication lost;
    private static SampleApplication release;
    private static SampleApplication undeleted;
    private static SampleApplication pruned;
    private static SampleApplication untracked;
    private static SampleApplication database;
    private static SampleApplication stuck;
    private static List<GeneratedAccident> generated;

    @BeforeAll
    static void createAndAgeObjects() throws IOException {
        cluster = new AgedCluster(directory);
        cluster.start();
        shop = new SampleApplication(cluster, "shop", Tool.KUBECTL).install("Retain", "");
        lost = new SampleApplication(cluster, "lost", Tool.KUBECTL).install("Retain", "");
        release = new SampleApplication(cluster, "release", Tool.HELM)
                .install(
                        "Retain",
                        AgedCluster.readResource("definition.yml")
                                .replace("queues", "issuers")
                                .replace("Queue", "Issuer"));
        undeleted = new SampleApplication(cluster, "undeleted", Tool.HELM).install("Retain", "");
        pruned = new SampleApplication(cluster, "pruned", Tool.ARGO_CD).install("Retain", """
    {apiVersion: example.com/v1, kind: Queue, metadata: {name: b, namespace: NS, finalizers: [example.com/drain], TRACKING}}
    ---
    {apiVersion: example.com/v1, kind: Queue, metadata: {name: c, namespace: NS, finalizers: [example.com/drain], TRACKING}}
    """);
        untracked = new SampleApplication(cluster, "untracked", Tool.KUBECTL).install("Retain", "");
        database = new SampleApplication(cluster, "database", Tool.KUBECTL).install("Delete", "");
        stuck = new SampleApplication(cluster, "stuck", Tool.FLUX).install("Retain", "");
        generated = new ArrayList<>();
        for (int number = 0; number < 2 * ACCIDENTS; number++) {
            generated.add(new GeneratedAccident(cluster, SEED + number));
        }
        cluster.run("""
    kubectl create namespace policy
    kubectl -n policy create service clusterip guard --tcp 443
    kubectl wait pvc --all -A --for jsonpath=.status.phase=Bound --timeout 4m
    kubectl wait deployments --all -A --for jsonpath=.status.replicas=1 --timeout 4m
    """);
        cluster.runbook("apply", "backup", "-y", "-e", "to=" + directory.resolve("old.db"))
                .expect(ExitCode.DONE);
        cluster.purgeLog("written-long-ago");
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @BeforeEach
    void beginIncident() throws IOException {
        cluster.beginIncident();
    }

    @Test
    void undoesDeletionOfNamespaceAfterCompactionIfHistoryRanBefore() throws IOException {
        var before = shop.readState();
        shop.beginDeletionOfNamespace();
        shop.finishDeletionOfNamespace();
        var history = readHistory();
        cluster.compact();

        cluster.followUndo(history).expect(ExitCode.DONE);

        assertThat(history.stdout()).contains("namespace shop deleted");
        assertThat(shop.readState()).isEqualTo(before);
    }

    @Test
    void undoesItsOwnUndoWithDeleteCreated() throws IOException {
        cluster.run("kubectl create configmap twice");
        cluster.pause(600);
        cluster.run("kubectl delete configmap twice");
        cluster.followUndo(readHistory()).expect(ExitCode.DONE);
        var revision = cluster.run("kubectl get configmap twice -o 'jsonpath={.metadata.resourceVersion}'");

        assertThat(cluster.runbook("history", "--last", "100")
                        .expect(ExitCode.DONE)
                        .stdout())
                .contains(revision);
        cluster.runbook("history", "undo", revision, "--delete-created", "--yes")
                .expect(ExitCode.DONE);

        assertThat(cluster.run("kubectl get configmap twice --ignore-not-found"))
                .isEmpty();
    }

    @Test
    void reportsLostValuesAndTakesThemFromBackupOlderThanTheLog() throws IOException {
        var before = lost.readState();
        lost.beginDeletionOfNamespace();
        lost.finishDeletionOfNamespace();
        cluster.compact();

        var history = readHistory();

        assertThat(history.stdout()).containsPattern("> .* namespace lost deleted: .*\\d+ .*values.* lost");
        assertThat(cluster.followUndo(history, "--dry-run")
                        .expect(ExitCode.STUCK)
                        .stdout())
                .contains("! configmaps/lost/web");
        assertThat(cluster.runbook("undelete", "lost", "--dry-run", "--from=" + directory.resolve("old.db"))
                        .expect(ExitCode.DONE)
                        .stdout())
                .contains("+ ConfigMap lost/web", "+ Deployment.apps lost/web");
        cluster.followUndo(
                        history, "--from=" + directory.resolve("old.db"), "--allow=outdated-values,estimated-revisions")
                .expect(ExitCode.DONE);
        assertThat(lost.readState()).isEqualTo(before);
    }

    /** After cert-manager#5817. */
    @ParameterizedTest
    @ValueSource(strings = {"--wait", "--wait=hookOnly"})
    void undoesHelmUninstallSoThatUpgradeWorks(String option) throws IOException {
        var before = release.readState();
        release.uninstall(option, 40);
        release.run("k wait crd/issuers.example.com --for delete --timeout 4m");

        var undone = cluster.followUndo(readHistory()).expect(ExitCode.DONE);

        // The plan would name a second row, whether that row is next to the range or within it.
        assertThat(undone.stdout()).doesNotContain("changes remain", "keeping another change", "covers only a part");
        assertThat(release.readState()).isEqualTo(before);
        assertThat(release.run("k get issuers; helm -n $ns status app")).contains("STATUS: deployed");
        assertThat(release.run("""
    sed -i 's/size: [0-9]*/&0/' $ns/templates/objects.yaml
    helm -n $ns upgrade app ./$ns
    """)).contains("STATUS: deployed");
    }

    @Test
    void undeletesReleaseAsDeployedAndUndoesItsChangesSoThatHelmKeepsWorking() throws IOException {
        var before = undeleted.readState();
        undeleted.uninstall("", 1);

        cluster.runbook("undelete", "undeleted", "--release=app", "-y", "--wait=0s")
                .expect(ExitCode.DONE);

        assertThat(undeleted.readState()).isEqualTo(before);

        var managers = undeleted.run(READ_MANAGERS);
        cluster.beginIncident();
        undeleted.run("k set image deployment/web web=web:2; k patch configmap web -p '{\"data\": null}'");

        cluster.followUndo(readHistory()).expect(ExitCode.DONE);

        assertThat(undeleted.run(READ_MANAGERS)).isEqualTo(managers);

        cluster.beginIncident();
        assertThat(undeleted.run(UPGRADE)).isEqualTo("web:3 {\"other\":\"written-long-ago\"}");
        var history = readHistory();

        cluster.followUndo(history).expect(ExitCode.DONE);

        assertThat(history.stdout()).containsPattern("> .* upgrade of the Helm release undeleted/app: ");
        assertThat(undeleted.readState()).isEqualTo(before);
        assertThat(undeleted.run(READ_MANAGERS)).isEqualTo(managers);
        assertThat(undeleted.run(UPGRADE)).isEqualTo("web:3 {\"other\":\"written-long-ago\"}");
        assertThat(undeleted.run("helm -n $ns rollback app >&2; " + READ_SETTINGS))
                .isEqualTo("web:1 {\"key\":\"written-long-ago\"}");
    }

    @Test
    void keepsHealthCheckPortsAndNamesWhatDoesNotWorkYet() throws IOException {
        var service = """
    ---
    apiVersion: v1
    kind: Service
    metadata: {name: %s, namespace: strict}
    spec: {type: LoadBalancer, externalTrafficPolicy: Local, healthCheckNodePort: %d, ports: [{port: 80}]}
    """;
        cluster.create("""
    {apiVersion: v1, kind: Namespace, metadata: {name: strict, labels: {pod-security.kubernetes.io/enforce: restricted}}}
    ---
    {apiVersion: v1, kind: Secret, metadata: {name: sh.helm.release.v1.app.v2, namespace: strict, labels: {status: pending-upgrade}}}
    """ + service.formatted("free", 30001) + service.formatted("taken", 30002));
        cluster.run("kubectl -n strict create deployment web --image web");
        cluster.pause(600);
        cluster.run("kubectl -n strict delete deployments,services,secrets --all");
        cluster.pause(10);
        cluster.create(service.formatted("rival", 30002));

        var undone = cluster.followUndo(readHistory()).expect(ExitCode.DONE);

        assertThat(undone.stdout())
                .containsPattern("restored +Deployment.apps strict/web .*would violate PodSecurity \"restricted")
                .containsPattern("restored +Secret .*pending-upgrade.*`helm rollback app 1 -n strict`")
                .containsPattern("restored +Service strict/taken .*instead of the health check node port 30002");
        assertThat(cluster.run("api /api/v1/namespaces/strict/services/free"))
                .contains("\"healthCheckNodePort\": 30001");
    }

    /** After argo-cd#18780. */
    @Test
    void undoesPruneInWavesAndLeavesOutDeletionOfAnotherClient() throws IOException {
        var before = pruned.readState();
        pruned.run("k delete queues,deployments --all --wait=false");
        cluster.pause(2);
        cluster.run("kubectl delete secret pruned");
        cluster.pause(30);
        pruned.run("k delete service/web configmap/web secret/web statefulset/db pvc/data-db-0");
        pruned.releaseFinalizers();
        var history = readHistory();

        assertThat(cluster.followUndo(history, "--dry-run")
                        .expect(ExitCode.DONE)
                        .stdout())
                .contains("not marked as a part of it: secrets/default/pruned. ");
        assertThat(cluster.followUndo(history, "--exclude=secret/typo/pruned")
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("matches no object");
        cluster.followUndo(history, "--exclude=secrets/default/pruned").expect(ExitCode.DONE);

        assertThat(pruned.readState()).isEqualTo(before);
        assertThat(cluster.run("kubectl get secret pruned --ignore-not-found")).isEmpty();
    }

    @Test
    void namesNeighbouringChangesWithTheCommandThatIncludesThem() throws IOException {
        var before = untracked.readState();
        for (var step :
                List.of("k scale deployment web --replicas 0", "k delete secret web", "k delete deployment web")) {
            untracked.run(step);
            cluster.pause(60);
        }

        var partial = cluster.followUndo(readHistory()).expect(ExitCode.DONE);

        assertThat(partial.stdout())
                .containsSubsequence("changes remain", "RESULT", "changes remain")
                .contains("secrets/untracked/web deleted", "replicas 1 to 0");
        assertThat(cluster.followUndo(partial).expect(ExitCode.DONE).stdout()).doesNotContain("changes remain");
        assertThat(untracked.readState()).isEqualTo(before);
    }

    @Test
    void recreatesOnlyTheVolumeWhoseDiskWasRetained() throws IOException {
        var volume = """
                ---
                apiVersion: v1
                kind: PersistentVolume
                metadata: {name: %s}
                spec:
                  {persistentVolumeReclaimPolicy: %s, storageClassName: unclaimed, hostPath: {path: /tmp/disk},
                   accessModes: [ReadWriteOnce], capacity: {storage: 1Mi}}
                """;
        cluster.create(volume.formatted("erased", "Delete") + volume.formatted("retained", "Retain"));
        cluster.pause(600);
        cluster.run("kubectl delete persistentvolumes erased retained");

        var undone = cluster.followUndo(readHistory()).expect(ExitCode.DONE);

        assertThat(undone.stdout()).contains("its data was probably deleted");
        assertThat(cluster.run("kubectl get persistentvolumes erased retained --ignore-not-found -o name")
                        .lines())
                .containsExactly("persistentvolume/retained");
    }

    /** After kubernetes#85465. */
    @Test
    void retainsVolumeBeforeItsClaimGoes() throws IOException {
        cluster.create("""
    apiVersion: v1
    kind: Pod
    metadata: {name: db, namespace: database}
    spec:
      nodeName: worker
      terminationGracePeriodSeconds: 0
      containers: [{name: db, image: db}]
      volumes: [{name: data, persistentVolumeClaim: {claimName: data-db-0}}]
    """);
        cluster.pause(600);
        database.run("k delete pvc data-db-0 --wait=false");
        var history = readHistory();

        assertThat(cluster.followUndo(history).expect(ExitCode.STUCK).stdout())
                .containsSubsequence("~ PersistentVolume database", "to Retain", "held by Pod database/db");
        assertThat(database.run(READ_POLICY)).isEqualTo("Retain");

        database.run("k delete pod db; k wait pv/$ns --for jsonpath=.status.phase=Released --timeout 4m");
        cluster.followUndo(history).expect(ExitCode.DONE);
        database.run("k wait pvc/data-db-0 pv/$ns --for jsonpath=.status.phase=Bound --timeout 4m");

        // No provisioner runs, so the volume outlives its claim in spite of the policy.
        database.run("k patch pv $ns -p 'spec: {persistentVolumeReclaimPolicy: Delete}'");
        cluster.beginIncident();
        database.run("k delete pvc data-db-0");
        assertThat(cluster.followUndo(readHistory()).expect(ExitCode.DONE).stdout())
                .contains("Check the data");
        assertThat(database.run(READ_POLICY)).isEqualTo("Retain");
        database.run("k wait pvc/data-db-0 pv/$ns --for jsonpath=.status.phase=Bound --timeout 4m");
    }

    /** After flux2#4570. The advice to remove a finalizer must wait until the volumes are safe. */
    @Test
    void securesValuesAndVolumesBeforeItRefusesTerminatingNamespace() throws IOException {
        stuck.run("""
    k patch pv $ns -p 'spec: {persistentVolumeReclaimPolicy: Delete}'
    k patch pvc data-db-0 -p 'metadata: {finalizers: [example.com/drain]}'
    """);
        cluster.pause(600);
        var before = stuck.readState();
        stuck.beginDeletionOfNamespace();

        assertThat(cluster.runbook("undelete", "stuck", "-y")
                        .expect(ExitCode.STUCK)
                        .toString())
                .doesNotContain("remove the finalizer");
        assertThat(stuck.run(READ_POLICY)).isEqualTo("Retain");
        cluster.beginIncident();
        assertThat(cluster.runbook("undelete", "stuck", "-y")
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("example.com/drain", "remove the finalizer");

        cluster.compact();
        stuck.run("k patch pvc data-db-0 -p 'metadata: {finalizers: null}'");
        stuck.finishDeletionOfNamespace();
        cluster.runbook("undelete", "stuck", "-y", "--wait=0s").expect(ExitCode.DONE);
        assertThat(stuck.readState()).isEqualTo(before);
    }

    /** After gatekeeper#1775. */
    @Test
    void namesWebhookThatBlocksItsOwnNamespaceAndTheWayOut() throws IOException {
        cluster.create("""
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingWebhookConfiguration
    metadata: {name: policy}
    webhooks:
      - name: guard.example.com
        admissionReviewVersions: [v1]
        sideEffects: None
        clientConfig: {service: {namespace: policy, name: guard}}
        objectSelector: {matchLabels: {kubernetes.io/metadata.name: policy}}
        rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [namespaces]}]
    """);
        cluster.pause(600);
        cluster.run("kubectl delete namespace policy");
        var history = readHistory();

        var plan = cluster.followUndo(history, "--dry-run").expect(ExitCode.STUCK);

        assertThat(plan.stdout())
                .containsPattern("! Namespace policy .*ValidatingWebhookConfiguration policy")
                .contains("! Service policy/guard");
        cluster.run(OperatorShell.findCommand(plan, "Ignore")
                + "; until kubectl create namespace policy --dry-run=server; do sleep 1; done");
        cluster.followUndo(history).expect(ExitCode.DONE);
        assertThat(cluster.run(OperatorShell.findCommand(plan, "Fail") + " -o 'jsonpath={..failurePolicy}'"))
                .isEqualTo("Fail");
        cluster.run("kubectl -n policy get service guard");
    }

    /** After kubernetes#88250. */
    @Test
    void restoresBindingOfAdministratorsWithSuperAdminAfterConfirmation() throws IOException {
        var isAllowed = "kubectl auth can-i '*' '*' --as admin --as-group kubeadm:cluster-admins";
        cluster.run(
                "kubectl delete clusterrolebinding kubeadm:cluster-admins; while " + isAllowed + "; do sleep 1; done");

        var unconfirmed = cluster.runbook("undelete", "clusterrolebinding/kubeadm:cluster-admins")
                .expect(ExitCode.BAD_INPUT);
        var undone = cluster.followUndo(readHistory()).expect(ExitCode.DONE);

        assertThat(unconfirmed.stdout())
                .contains("ClusterRoleBinding kubeadm:cluster-admins is missing", "super-admin.conf");
        assertThat(undone.stdout()).contains("1 restored");
        cluster.run("until " + isAllowed + "; do sleep 1; done");
    }

    @Test
    void repeatsUndoOfObjectsToWhichTheServerAddsFields() throws IOException {
        cluster.create("""
    apiVersion: v1
    kind: Pod
    metadata: {name: spread, namespace: untracked, labels: {app: spread, version: one}}
    spec:
      containers: [{name: web, image: web}]
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: zone, labelSelector: {}, matchLabelKeys: [version], mismatchLabelKeys: [app]}
      topologySpreadConstraints:
        - {topologyKey: zone, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, labelSelector: {}, matchLabelKeys: [version]}
    """);
        var read = "k get statefulset/db pod/spread -o 'jsonpath={.items[*].spec}'";
        var before = untracked.run(read);
        cluster.pause(600);
        untracked.run("k delete statefulset/db pod/spread");
        var history = readHistory();

        cluster.followUndo(history).expect(ExitCode.DONE);

        assertThat(untracked.run(read)).isEqualTo(before);
        assertThat(cluster.followUndo(history).expect(ExitCode.DONE).stdout()).contains("There is nothing to restore.");
        untracked.run("k scale statefulset db --replicas 1");
        assertThat(cluster.followUndo(history).expect(ExitCode.STUCK).stdout()).contains("conflict");
        assertThat(untracked.run("k get statefulset db -o 'jsonpath={.spec.replicas}'"))
                .isEqualTo("1");
    }

    @Test
    void namesPodsWithTokensOfDeletedServiceAccount() throws IOException {
        cluster.run("""
    kubectl create serviceaccount robot
    kubectl run client --image web --overrides '{"spec": {"nodeName": "worker", "serviceAccountName": "robot"}}'
    kubectl run other --image web --overrides '{"spec": {"nodeName": "worker"}}'
    """);
        cluster.pause(600);
        cluster.run("kubectl delete serviceaccount robot");

        assertThat(cluster.followUndo(readHistory()).expect(ExitCode.DONE).stdout())
                .containsPattern("restored +ServiceAccount default/robot .*restart these pods: default/client\n");
    }

    @Test
    @Tag("sweep")
    void undoesGeneratedAccidentsIfHistoryRanBeforeTheCompaction() throws IOException {
        undoAll(generated.subList(0, ACCIDENTS), true);
    }

    /** Runs last, because the other tests need a cluster without an archive. */
    @Test
    @Order(Integer.MAX_VALUE)
    @Tag("sweep")
    void undoesGeneratedAccidentsFromTheArchive() throws IOException {
        cluster.runbook("apply", "continuous-backup", "-y", "-e", "min_free_percent=0")
                .expect(ExitCode.DONE);

        undoAll(generated.subList(ACCIDENTS, generated.size()), false);
    }

    private static void undoAll(List<GeneratedAccident> accidents, boolean runsHistoryBeforeCompaction)
            throws IOException {
        var incomplete = new ArrayList<GeneratedAccident>();
        for (var accident : accidents) {
            boolean isComplete = accident.causeAndUndo(runsHistoryBeforeCompaction);
            System.out.println(accident + (isComplete ? ": one command" : ": two commands"));
            if (!isComplete) {
                incomplete.add(accident);
            }
        }
        assertThat(incomplete)
                .as("the accidents that needed a second command")
                .hasSizeLessThanOrEqualTo(accidents.size() / 10);
    }

    private static CliResult readHistory() {
        return cluster.runbook("history").expect(ExitCode.DONE);
    }
}
