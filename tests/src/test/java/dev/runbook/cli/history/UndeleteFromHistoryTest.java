package dev.runbook.cli.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.RecordedKubernetes;
import dev.runbook.engine.crypto.AgeDecryptionKeys;
import dev.runbook.etcd.core.encryption.EncryptionConfiguration;
import dev.runbook.etcd.core.history.InferredHistory;
import dev.runbook.etcd.core.identity.MemberId;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import dev.runbook.etcd.core.wal.ReplayLogWriter;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import dev.runbook.etcd.objects.history.ChangeGroup;
import dev.runbook.etcd.objects.history.ChangeSelection;
import dev.runbook.etcd.objects.history.ChangeSummarizer;
import dev.runbook.etcd.objects.history.ObjectChange;
import dev.runbook.etcd.objects.history.ObjectPathArgument;
import dev.runbook.etcd.objects.history.RevisionRange;
import dev.runbook.etcd.objects.lookup.CompletedHistory;
import dev.runbook.etcd.objects.search.SnapshotHistory;
import dev.runbook.etcd.objects.search.SnapshotIndexCache;
import dev.runbook.etcd.objects.search.TimestampedSnapshot;
import dev.runbook.etcd.objects.undelete.ApiClient;
import dev.runbook.etcd.objects.undelete.DecodingObstacle;
import dev.runbook.etcd.objects.undelete.Kubeconfig;
import dev.runbook.etcd.objects.undelete.ObjectResult;
import dev.runbook.etcd.objects.undelete.ObjectSelection;
import dev.runbook.etcd.objects.undelete.UndeleteExecutor;
import dev.runbook.etcd.objects.undelete.UndeleteOptions;
import dev.runbook.etcd.objects.undelete.UndeletePlan;
import dev.runbook.etcd.objects.undelete.UndeletePlanner;
import dev.runbook.etcd.objects.undelete.UndoPlanner;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Undoes accidents on the recorded answers of an API server, and recovers objects whose values are spread over etcd's history, a partly purged log and a backup. */
@Tag("slow")
@Tag("api-server")
class UndeleteFromHistoryTest {
    private static final String ENCRYPTION = """
        apiVersion: apiserver.config.k8s.io/v1
        kind: EncryptionConfiguration
        resources:
          - resources: [secrets]
            providers: [aescbc: {keys: [{name: test, secret: "%s"}]}]
        """.formatted(Base64.getEncoder().encodeToString(new byte[32]));

    /** Use {@code -Daccidents=100} for a longer run. */
    private static final int ACCIDENTS = Integer.getInteger("accidents", 3);

    private static final String APPLICATION = """
            ---
            {apiVersion: v1, kind: ConfigMap, metadata: {name: kept, labels: {app: web}}, data: {applied: '1'}}
            ---
            {apiVersion: v1, kind: ConfigMap, metadata: {name: pruned, labels: {app: web}}, data: {key: value}}
            ---
            {apiVersion: v1, kind: Secret, metadata: {name: web, labels: {app: web}}, stringData: {password: canary}}
            ---
            {apiVersion: v1, kind: Service, metadata: {name: web, labels: {app: web}}, spec: {selector: {app: web}, ports: [{port: 80}]}}
            ---
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: web, labels: {app: web}}
            spec:
              selector: {matchLabels: {app: web}}
              template:
                metadata: {labels: {app: web}}
                spec: {containers: [{name: web, image: 'web:1', env: [{name: A, value: a}, {name: B, value: b}]}]}
            """;

    /** Each mistake changes other fields, so that any selection of them is one accident. They run in this order. */
    private static final List<String> MISTAKES = List.of(
            "kubectl -n $ns scale deployment web --replicas 0",
            "kubectl -n $ns patch secret web -p '{\"data\": null}'",
            "kubectl -n $ns set image deployment/web web=web:2",
            "kubectl -n $ns patch configmap kept -p 'data: {added: mistake}'; kubectl -n $ns patch configmap pruned -p 'data: {key: mistake}'",
            "kubectl -n $ns set env deployment/web A-",
            "kubectl label services -A -l app=web mistake=true",
            "head -n 2 app.yml | sed s/applied:../'&2'/ | kubectl -n $ns apply -f - --prune -l app=web --prune-allowlist core/v1/ConfigMap",
            "kubectl -n $ns delete service/web secret/web",
            "kubectl delete deployments -A -l app=web");

    @TempDir
    private static Path directory;

    @RegisterExtension
    private static final RecordedKubernetes cluster =
            new RecordedKubernetes(List.of("accidents"), Optional.of(ENCRYPTION));

    /** The objects of a deleted namespace go later, and would fall into the range of revisions of the next test. */
    @AfterEach
    void awaitDeletionOfNamespaces() throws IOException {
        cluster.runShell("while api /api/v1/namespaces | grep -q Terminating; do sleep 1; done");
    }

    @Test
    void undoesGeneratedAccidentsAndKeepsTheChangesOfAnotherClient() throws Exception {
        cluster.runShell("cat >app.yml <<'END'\n" + APPLICATION + "END");
        advanceTime();
        cluster.runShell(
                "for ns in a b c; do kubectl create namespace $ns; kubectl -n $ns apply --validate=false -f app.yml; done; kubectl create secret generic writer");
        var original = readApplications();
        for (int accident = 0; accident < ACCIDENTS; accident++) {
            var random = new Random(accident);
            var script = new StringBuilder();
            int first = random.nextInt(MISTAKES.size());
            for (int number = 0; number < MISTAKES.size(); number++) {
                if (number == first || random.nextInt(3) == 0) {
                    script.append("ns=%c; %s\n".formatted((char) ('a' + random.nextInt(3)), MISTAKES.get(number)));
                    script.append("kubectl annotate --field-manager writer secret writer write-%d-%d=done\n"
                            .formatted(accident, number));
                }
            }
            script.append(accident % 10 == 2 ? "kubectl delete namespace c\n" : "");
            script.append(
                    "kubectl -n a annotate --field-manager writer configmap kept write-%d=done\n".formatted(accident));
            script.append("kubectl create configmap write-%d\n".formatted(accident));
            if (accident % 2 == 1) {
                script.append(
                        "etcdctl compact --physical $(kubectl get configmap write-%d -o 'jsonpath={.metadata.resourceVersion}')"
                                .formatted(accident));
            }
            advanceTime();
            cluster.runShell(script.toString());
            var damaged = readApplications();
            var written = readWrites();
            assertThat(damaged).as("%s", script).isNotEqualTo(original);

            undoMarkedChange(false);
            assertThat(readApplications()).as("%s", script).isEqualTo(original);
            assertThat(readWrites()).as("%s", script).isEqualTo(written);
            if (accident == 0) {
                undoMarkedChange(true);
                assertThat(readApplications())
                        .as("the undone undo of %s", script)
                        .isEqualTo(damaged);
                undoMarkedChange(false);
                assertThat(readApplications()).isEqualTo(original);
            }
        }
    }

    @Test
    void reportsFieldThatWasChangedAgainAndRevertsTheOthers() throws Exception {
        advanceTime();
        cluster.runShell("""
                kubectl create deployment conflict --image web:1 --replicas 3
                kubectl annotate deployment conflict meta.helm.sh/release-name=web
                """);
        advanceTime();
        cluster.runShell("""
                kubectl scale deployment conflict --replicas 0
                kubectl set image deployment/conflict web=web:2
                kubectl set image --field-manager pipeline deployment/conflict web=web:3
                """);
        var read =
                "kubectl get deployment conflict -o 'jsonpath={.spec.replicas} {.spec.template.spec.containers[0].image}'";

        var undo = undoMarkedChange(false);
        assertThat(undo.changes())
                .containsExactly(
                        "deployments/default/conflict: replicas 3 to 0",
                        "deployments/default/conflict: containers.web.image web:1 to web:2");
        assertThat(undo.title()).isEqualTo("1 Deployment changed in namespace default, by kubectl");
        assertThat(undo.plan().warnings()).anyMatch(warning -> warning.startsWith("Helm manages 1"));
        assertThat(undo.results())
                .filteredOn(result -> !result.outcome().isSuccess())
                .singleElement()
                .matches(result -> result.reason()
                        .startsWith("conflict: changed again since: spec.template.spec.containers.web.image"));
        assertThat(cluster.runShell(read)).isEqualTo("3 web:3");

        undo(undo.row(), false, true);
        assertThat(cluster.runShell(read)).isEqualTo("3 web:1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    rejected | immutable: true   | :
    conflict | data: {key: new}  | kubectl patch configmap conflict -p "data: {key: later}"
    """)
    void keepsCreatedObjectIfAnotherChangeIsNotUndone(String name, String patch, String later) throws Exception {
        cluster.runShell("kubectl create configmap " + name + " --from-literal key=old");
        var accident = runAccident(
                "kubectl create configmap %1$s-created; kubectl patch configmap %1$s -p '%2$s'".formatted(name, patch));
        advanceTime();
        cluster.runShell(later);

        assertThat(undo(accident, true, false, false).results())
                .anyMatch(result -> result.reason().equals("not deleted, because other changes were not undone"));
        assertThat(cluster.runShell("kubectl get configmaps -o name").lines())
                .contains("configmap/" + name + "-created");
    }

    @Test
    void namesCborAsTheReasonForAnObjectThatCannotReturn() throws Exception {
        var key = "/registry/cbor.example.com/things/default/one";
        cluster.runShell("printf '\\331\\331\\367\\240' | etcdctl put " + key);

        var plan = undo(runAccident("etcdctl del " + key), false, false, false).plan();

        assertThat(plan.unrecoverable().values()).containsExactly(DecodingObstacle.CBOR);
    }

    @Test
    void dropsUnknownFieldsOnlyOnRequest() throws Exception {
        // Stores a ConfigMap with the field number 99, as a newer API server could.
        var put = "printf 'k8s\\000\\n\\017\\n\\002v1\\022\\011ConfigMap\\022\\035\\n\\017\\n\\006future\\032\\005newer"
                + "\\022\\006\\n\\001a\\022\\001VALUE\\232\\006\\001x' | etcdctl put /registry/configmaps/newer/future";
        var read = "kubectl -n newer get configmap future --ignore-not-found -o 'jsonpath={.data.a}'";
        cluster.runShell("kubectl create namespace newer; " + put.replace("VALUE", "1"));

        var changed = runAccident(put.replace("VALUE", "2"));
        assertThat(undo(changed, false, false, false).results())
                .singleElement()
                .matches(result ->
                        !result.outcome().isSuccess() && result.reason().contains("--drop-unknown-fields"));
        assertThat(cluster.runShell(read)).isEqualTo("2");

        var deleted = runAccident(put.replace("VALUE", "3") + "; etcdctl del /registry/configmaps/newer/future");
        assertThat(undo(deleted, false, false, false).plan().unrecoverable())
                .containsOnlyKeys("configmaps/newer/future");
        assertThat(cluster.runShell(read)).isEmpty();

        undo(deleted, false, false, true);
        assertThat(cluster.runShell(read)).isEqualTo("2");
    }

    /** helm/helm#5315 and NVIDIA/nodewright#464: a rollback deleted a container with the objects of others. */
    @ParameterizedTest
    @ValueSource(strings = {"namespace", "definition", "owner"})
    void keepsCreatedObjectWhoseDeletionWouldDeleteLaterObject(String container) throws Exception {
        var accident = runAccident(
                switch (container) {
                    case "namespace" -> "kubectl create namespace shared";
                    case "definition" -> """
                kubectl create --validate=false -f - <<END
                apiVersion: apiextensions.k8s.io/v1
                kind: CustomResourceDefinition
                metadata: {name: notes.example.com}
                spec:
                  {group: example.com, scope: Namespaced, names: {kind: Note, plural: notes},
                  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}
                END
                kubectl wait --for condition=Established crd/notes.example.com
                """;
                    default -> "kubectl create clusterrole owner --verb get --resource pods";
                });
        var later = switch (container) {
            case "namespace" -> "{apiVersion: v1, kind: ConfigMap, metadata: {name: later, namespace: shared}}";
            case "definition" -> "{apiVersion: example.com/v1, kind: Note, metadata: {name: later}}";
            default ->
                "{apiVersion: v1, kind: ConfigMap, metadata: {name: owned, ownerReferences: [{apiVersion:"
                        + " rbac.authorization.k8s.io/v1, kind: ClusterRole, name: owner, uid: $(kubectl get"
                        + " clusterrole owner -o 'jsonpath={.metadata.uid}')}]}}";
        };
        runAccident("kubectl create --validate=false -f - <<END\n---\n" + later + "\nEND");

        assertThat(undo(accident, true, false, false).results())
                .singleElement()
                .matches(result -> result.reason().startsWith("conflict: its deletion would also delete"));
        assertThat(undo(accident, true, true, false).results())
                .singleElement()
                .matches(result -> result.outcome() == ObjectResult.Outcome.DELETED);
    }

    @Test
    void deletesCreatedNamespaceWithTheObjectsOfItsControllers() throws Exception {
        var accident = runAccident("""
                kubectl create namespace mistake
                kubectl -n mistake create deployment web --image web:1
                kubectl -n mistake expose deployment web --port 80
                kubectl -n mistake wait --for create serviceaccount/default --timeout 3m
                until api /api/v1/namespaces/mistake/pods | grep web-; do sleep 1; done
                """);

        assertThat(undo(accident, true, false, false).results())
                .hasSize(3)
                .allMatch(result -> result.outcome() == ObjectResult.Outcome.DELETED);
    }

    @Test
    void keepsReclaimPolicyThatProtectsReleasedVolume() throws Exception {
        cluster.runShell("""
                kubectl create --validate=false -f - <<END
                apiVersion: v1
                kind: PersistentVolume
                metadata: {name: released}
                spec:
                  {persistentVolumeReclaimPolicy: Delete, csi: {driver: example.com, volumeHandle: disk},
                  accessModes: [ReadWriteOnce], capacity: {storage: 1Mi}}
                ---
                apiVersion: v1
                kind: PersistentVolumeClaim
                metadata: {name: released}
                spec: {volumeName: released, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
                END
                kubectl wait --for jsonpath=.status.phase=Bound pvc/released --timeout 3m
                """);
        var accident = runAccident("kubectl patch pv released -p 'spec: {persistentVolumeReclaimPolicy: Retain}'");
        runAccident("kubectl delete pvc released; kubectl wait --for jsonpath=.status.phase=Released pv/released");

        var results = undo(accident, false, true, false).results();

        assertThat(cluster.runShell("kubectl get pv released -o 'jsonpath={.spec.persistentVolumeReclaimPolicy}';"
                        + " kubectl delete pv released >&2"))
                .isEqualTo("Retain");
        assertThat(results).noneMatch(result -> result.outcome().isSuccess());
    }

    /** A client that only removes fields leaves no field manager, so its write resembles that of a controller. */
    @Test
    void undoesRemovalOfFieldsFromObjectsOfControllers() throws Exception {
        cluster.runShell("""
                kubectl create configmap issuer --from-literal key=old
                kubectl create --field-manager operator --validate=false -f - <<END
                apiVersion: v1
                kind: Secret
                metadata:
                  name: issued
                  ownerReferences:
                    - {apiVersion: v1, kind: ConfigMap, name: issuer, controller: true, uid: $(kubectl get configmap issuer -o 'jsonpath={.metadata.uid}')}
                data: {key: b2xk}
                END
                echo '{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "worker", "labels": {"os": "linux"}}}' |
                    kubectl create --field-manager kubelet --validate=false -f -
                kubectl label node worker pool=old
                """);
        var accident = runAccident("""
                kubectl patch configmap issuer -p 'data: {key: new}'
                kubectl patch secret issued -p '{"data": null}'
                kubectl label node worker pool-
                """);

        undo(accident, false, false, false);

        assertThat(
                        cluster.runShell(
                                "kubectl get configmap/issuer secret/issued node/worker -o"
                                        + " 'jsonpath={.items[*].data.key} {.items[*].metadata.labels.pool}'; kubectl delete node worker >&2"))
                .isEqualTo("old b2xk old");
    }

    @Test
    void warnsThatFinalizersAndOwnersAreNotSetBack() throws Exception {
        cluster.runShell("""
                kubectl create configmap guarded --from-literal key=old
                kubectl patch configmap guarded -p 'metadata: {finalizers: [example.com/guard]}'
                """);
        var accident = runAccident("""
                kubectl patch configmap guarded --type merge -p '{"data": {"key": "new"}, "metadata": {"finalizers": null}}'
                """);

        assertThat(undo(accident, false, false, false).plan().warnings())
                .anyMatch(warning -> warning.contains("metadata.finalizers of ConfigMap default/guarded"));
    }

    /** velero-io/velero#7862: the garbage collector deleted restored claims. velero-io/velero#1418: a claim was lost. */
    @Test
    void bindsClaimOfDeletedOwnerToItsRetainedVolume() throws Exception {
        cluster.runShell("""
                kubectl create configmap database
                kubectl create --validate=false -f - <<END
                apiVersion: v1
                kind: PersistentVolume
                metadata: {name: database}
                spec: {csi: {driver: example.com, volumeHandle: data}, accessModes: [ReadWriteOnce], capacity: {storage: 1Mi}}
                ---
                apiVersion: v1
                kind: PersistentVolumeClaim
                metadata:
                  name: database
                  ownerReferences:
                    - {apiVersion: v1, kind: ConfigMap, name: database, controller: true, uid: $(kubectl get configmap database -o 'jsonpath={.metadata.uid}')}
                spec: {volumeName: database, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
                END
                kubectl wait --for jsonpath=.status.phase=Bound pvc/database --timeout 3m
                """);
        var accident = runAccident(
                "kubectl delete configmap database; kubectl wait --for jsonpath=.status.phase=Released pv/database --timeout 3m");

        assertThat(undo(accident, false, false, false).results())
                .allMatch(result -> result.outcome().isSuccess());

        cluster.runShell("""
                kubectl wait --for jsonpath=.status.phase=Bound pvc/database
                test $(kubectl get pvc database -o 'jsonpath={..ownerReferences[0].uid}') = $(kubectl get configmap database -o 'jsonpath={.metadata.uid}')
                kubectl delete pvc/database pv/database
                """);
    }

    private static RevisionRange runAccident(String script) throws IOException {
        advanceTime();
        long before = readRevision();
        cluster.runShell(script);
        return new RevisionRange(before + 1, readRevision());
    }

    private static long readRevision() throws IOException {
        return JsonMapper.shared()
                .readTree(cluster.runShell("etcdctl get none -w json"))
                .at("/header/revision")
                .asLong();
    }

    /** A row refers to the mapped snapshot, so its texts are taken while that is open. */
    private record Undo(
            ChangeGroup row, String title, List<String> changes, UndeletePlan plan, List<ObjectResult> results) {}

    /** Does what the first command that {@code history} prints does. */
    private static Undo undoMarkedChange(boolean deleteCreated) throws Exception {
        advanceTime();
        try (var current = SnapshotFile.open(cluster.saveSnapshot())) {
            var history = new InferredHistory(readLog(), Optional.of(current.read()));
            var summary = ChangeSummarizer.read(
                    history,
                    "",
                    false,
                    Optional.of(EncryptionConfiguration.parse(ENCRYPTION)),
                    Long.MAX_VALUE,
                    Long.MAX_VALUE);
            var groups = summary.buildGroups();
            assertThat(groups)
                    .flatMap(ChangeGroup::changes)
                    .map(ObjectChange::describe)
                    .noneMatch(text -> text.matches(".*(canary|Y2FuYXJ5).*"));
            var row = summary.findProbableAccident(groups).orElseThrow();
            var undone = undo(row, deleteCreated, false);
            return new Undo(
                    row,
                    row.describe(),
                    row.changes().stream().map(ObjectChange::describe).toList(),
                    undone.plan(),
                    undone.results());
        }
    }

    private record Undone(UndeletePlan plan, List<ObjectResult> results) {}

    private static Undone undo(ChangeGroup row, boolean deleteCreated, boolean overwrite) throws Exception {
        var undone =
                undo(new RevisionRange(row.first().revision(), row.last().revision()), deleteCreated, overwrite, false);
        assertThat(undone.plan().unrecoverable()).isEmpty();
        return undone;
    }

    private static Undone undo(
            RevisionRange revisions, boolean deleteCreated, boolean overwrite, boolean dropUnknownFields)
            throws Exception {
        try (var current = SnapshotFile.open(cluster.saveSnapshot());
                var client = connect()) {
            var history = new InferredHistory(readLog(), Optional.of(current.read()));
            var encryption = Optional.of(EncryptionConfiguration.parse(ENCRYPTION));
            var plan = new UndoPlanner(
                            history,
                            encryption,
                            client,
                            new UndeleteOptions(false, overwrite, Optional.empty(), false, dropUnknownFields, false),
                            deleteCreated)
                    .plan(new ChangeSelection(history, encryption, List.of(revisions), ""), List.of());
            return new Undone(plan, UndeleteExecutor.execute(plan, client, Duration.ZERO, _ -> {}));
        }
    }

    private static void advanceTime() throws IOException {
        // The cluster keeps the time, so that the script does not depend on the earlier tests.
        cluster.runShell("""
                time=$(($(cat time 2>/dev/null || date -d 2026-03-01T03:00:00Z +%s) + 60))
                echo $time >time
                api '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-scheduler?fieldManager=test' \\
                    -X PATCH -H 'Content-Type: application/apply-patch+yaml' --data-binary @- <<END
                {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": {"name": "kube-scheduler"}, "spec": {"renewTime": "$(date -u -d @$time +%FT%T.000000Z)"}}
                END
                """);
    }

    /** Reads the applications without the fields that Kubernetes or the other client sets. */
    private static List<JsonNode> readApplications() throws IOException {
        var items = JsonMapper.shared()
                .readTree(cluster.runShell("kubectl get configmaps,secrets,services,deployments -A -l app=web -o json"))
                .path("items");
        for (var item : items) {
            var metadata = ((ObjectNode) item).without("status").withObjectProperty("metadata");
            metadata.remove(List.of("uid", "resourceVersion", "generation", "creationTimestamp"));
            metadata.withObjectProperty("annotations")
                    .properties()
                    .removeIf(entry -> entry.getKey().matches("write-.*|deployment.kubernetes.io/revision"));
        }
        return items.valueStream().toList();
    }

    private static List<String> readWrites() throws IOException {
        return Pattern.compile("write-[0-9-]+")
                .matcher(cluster.runShell("kubectl get configmaps,secrets -A -o json"))
                .results()
                .map(MatchResult::group)
                .toList();
    }

    @Test
    void takesEachValueFromNewestSourceAndNamesMissingValues() throws Exception {
        cluster.runShell("""
                kubectl create namespace shop
                for name in old changed; do kubectl -n shop create configmap $name --from-literal from=backup; done
                # kubectl does not wait if two objects are missing: see findings/kubectl-wait-for-create.sh.
                kubectl -n shop wait --for create serviceaccount/default --timeout 3m
                kubectl -n shop wait --for create configmap/kube-root-ca.crt --timeout 3m
                """);
        var backup = Files.move(cluster.saveSnapshot(), directory.resolve("backup.db"));
        long purged = readLog().lastIndex();
        advanceTime();
        cluster.runShell("""
                if kubectl -n shop create configmap old --from-literal from=refused; then exit 1; fi
                kubectl -n shop patch configmap changed -p 'data: {from: log}'
                kubectl -n shop create secret generic new --from-literal from=log
                kubectl delete namespace shop
                kubectl create configmap later
                """);
        assertThat(describeOrigins(plan(purged, List.of())))
                .containsKeys("shop", "old", "changed", "new")
                .allSatisfy((_, origin) -> assertThat(origin).startsWith("from etcd's history"));

        cluster.runShell("etcdctl compact --physical $(kubectl get configmap later -o"
                + " 'jsonpath={.metadata.resourceVersion}')");
        var withoutBackup = plan(purged, List.of());
        assertThat(withoutBackup.unrecoverable()).containsOnlyKeys("configmaps/shop/old");
        assertThat(describeOrigins(withoutBackup))
                .containsOnlyKeys("shop", "changed", "new")
                .allSatisfy((_, origin) -> assertThat(origin).startsWith("from the write-ahead log"));

        var complete = plan(purged, List.of(TimestampedSnapshot.of(backup)));
        assertThat(describeOrigins(complete).get("old")).startsWith("from the backup");
        try (var client = connect()) {
            assertThat(UndeleteExecutor.execute(complete, client, Duration.ZERO, _ -> {}))
                    .allMatch(result -> result.outcome().isSuccess());
        }
        assertThat(cluster.runShell("kubectl -n shop get configmap/old configmap/changed secret/new -o"
                        + " 'jsonpath={.items[*].data.from}'"))
                .isEqualTo("backup log " + Base64.getEncoder().encodeToString("log".getBytes(UTF_8)));
        assertThat(plan(purged, List.of()).objectsToChange()).isEmpty();

        // velero-io/velero#469: the object was created again with other content.
        cluster.runShell("kubectl -n shop patch configmap changed -p 'data: {from: reinstallation}'");
        assertThat(plan(purged, List.of()).objectsToChange()).isEmpty();
        assertThat(describeOrigins(plan(purged, List.of(), true)).get("changed"))
                .startsWith("from the write-ahead log");
    }

    private static Map<String, String> describeOrigins(UndeletePlan plan) {
        return plan.objectsToChange().stream()
                .collect(Collectors.toMap(
                        planned -> planned.object().toString().replaceAll(".*[ /]", ""),
                        planned -> planned.notes().getFirst()));
    }

    private UndeletePlan plan(long purged, List<TimestampedSnapshot> backups) throws Exception {
        return plan(purged, backups, false);
    }

    private UndeletePlan plan(long purged, List<TimestampedSnapshot> backups, boolean overwrite) throws Exception {
        var selection = new ObjectSelection(
                List.of(ObjectPathArgument.parse("namespaces/shop").orElseThrow()),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                List.of());
        try (var current = SnapshotFile.open(cluster.saveSnapshot());
                var client = connect();
                var history = new SnapshotHistory(
                        backups,
                        new SnapshotIndexCache(directory.resolve("cache"), AgeDecryptionKeys.NONE),
                        Optional.of(EncryptionConfiguration.parse(ENCRYPTION)),
                        _ -> {})) {
            var changes = new CompletedHistory(new InferredHistory(readLogAfter(purged), Optional.of(current.read())));
            changes.addValuesFrom(history, _ -> true, _ -> {});
            return new UndeletePlanner(
                            history,
                            client,
                            selection,
                            new UndeleteOptions(false, overwrite, Optional.empty(), false, false, false))
                    .planFromHistory(changes, Instant.now());
        }
    }

    private static ApiClient connect() throws IOException {
        return ApiClient.create(
                new Kubeconfig(Optional.of(cluster.kubeconfig()), Optional.empty(), Map.of(), Path.of(""), System.err));
    }

    /** Empties the older entries, because etcd itself purges a log only after 320 MB. */
    private WriteAheadLog.Span readLogAfter(long purged) throws IOException {
        var entries = readLog();
        var bytes = new ByteArrayOutputStream();
        var writer = new ReplayLogWriter(bytes, new MemberId(1));
        for (long index = 2; index <= entries.lastIndex(); index++) {
            writer.append(index <= purged ? MemorySegment.NULL : entries.getPayload(index));
        }
        return parseLog(bytes.toByteArray());
    }

    private static WriteAheadLog.Span readLog() throws IOException {
        return parseLog(cluster.readLog(8192 + 256 * ACCIDENTS));
    }

    private static WriteAheadLog.Span parseLog(byte[] bytes) {
        return new WriteAheadLog(List.of(new WriteAheadLog.Segment("first.wal", MemorySegment.ofArray(bytes))))
                .lastSpan();
    }
}
