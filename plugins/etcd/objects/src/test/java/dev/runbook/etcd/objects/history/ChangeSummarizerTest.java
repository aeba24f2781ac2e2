package dev.runbook.etcd.objects.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.core.history.LogClock;
import dev.runbook.etcd.core.history.LoggedChange;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Uses the order in which Kubernetes 1.34 deletes keys. */
class ChangeSummarizerTest {
    private static final String DEFINITION = "apiextensions.k8s.io/customresourcedefinitions/foos.ex.io";

    private final Map<String, MemorySegment> values = new HashMap<>();
    private final List<LoggedChange> changes = new ArrayList<>();
    private long revision = 1;

    /** The suggested command must bring back the custom resources (velero#1633). */
    @Test
    void hidesOnlyTheApiServiceOfADefinition() {
        markForDeletion(DEFINITION);
        delete("ex.io/foos/app/f1");
        delete(DEFINITION);
        delete("apiregistration.k8s.io/apiservices/v1.ex.io");
        delete("apiregistration.k8s.io/apiservices/v1beta1.metrics.k8s.io");

        assertThat(summarize(ChangeSummarizer.Detail.OVERVIEW))
                .containsExactly(
                        "apiregistration.k8s.io/apiservices/v1beta1.metrics.k8s.io deleted",
                        "CustomResourceDefinition foos.ex.io deleted: 1 object");
    }

    /** The suggested point must not lie within the deletion (pgbackrest#2531). */
    @Test
    void showsTheAddressOfADeletedServiceOnlyOnRequest() {
        delete("services/specs/shop/web");
        delete("ipaddresses/10.96.63.11");

        assertThat(summarize(ChangeSummarizer.Detail.OVERVIEW)).containsExactly("services/shop/web deleted");
        assertThat(summarize(ChangeSummarizer.Detail.ALL)).hasSize(2);
    }

    @Test
    void namesDeletedNamespaceAndPlacesNoClusterScopedObjectInOne() {
        markForDeletion("namespaces/shop");
        deleteInSameRevision("csidrivers/disk");
        deleteInSameRevision("configmaps/other/settings");

        assertThat(summarize(ChangeSummarizer.Detail.OVERVIEW))
                .containsExactly("namespace shop deleted, 1 csidrivers and 1 configmaps deleted");
    }

    @Test
    void hidesBindingOfPodAndTaintsOfNodeController() {
        var taint = "'spec': {'taints': [{'key': '%s'}]}";
        write("pods/shop/web", "'spec': {}");
        write("minions/ready", taint.formatted("node.kubernetes.io/not-ready"));
        write("minions/special", taint.formatted("dedicated"));
        changes.clear();

        write("pods/shop/web", "'spec': {'nodeName': 'ready'}");
        write("minions/ready", "'spec': {}");
        write("minions/special", "'spec': {}");

        assertThat(summarize(ChangeSummarizer.Detail.OVERVIEW)).containsExactly("nodes/special: taints removed");
    }

    /** No time is known here, so nothing but the operation can join these changes. */
    @Test
    void showsHelmUpgradeAsOneRowWithoutItsHookJobsAndOtherClients() {
        writeRecord(1, "deployed");
        writeByHelm("configmaps/shop/web", "'meta.helm.sh/release-name': 'app'", 1);
        changes.clear();

        writeRecord(2, "pending-upgrade");
        writeByHelm("jobs/shop/migrate", "'helm.sh/hook': 'pre-upgrade'", 1);
        writeByHelm("configmaps/shop/web", "'meta.helm.sh/release-name': 'app'", 2);
        writeByHelm("configmaps/shop/other", "'meta.helm.sh/release-name': 'other'", 1);
        writeRecord(1, "superseded");
        writeRecord(2, "deployed");
        delete("configmaps/shop/web");

        assertThat(summarize(ChangeSummarizer.Detail.OVERVIEW))
                .containsExactly(
                        "configmaps/shop/web deleted",
                        "configmaps/shop/other created, by helm",
                        "upgrade of the Helm release shop/app: 1 configmaps and 1 secrets changed, 1 secrets created"
                                + " in namespace shop, by helm");
    }

    @Test
    void takesRecoveryOfPendingRecordForNoUpgrade() {
        writeRecord(2, "pending-upgrade");
        delete("secrets/shop/sh.helm.release.v1.app.v2");
        writeRecord(2, "pending-upgrade");

        assertThat(summarize(ChangeSummarizer.Detail.OVERVIEW))
                .hasSize(3)
                .filteredOn(row -> row.startsWith("upgrade"))
                .hasSize(1);
    }

    private void writeRecord(int number, String status) {
        var name = "sh.helm.release.v1.app.v" + number;
        write("secrets/shop/" + name, """
                'metadata': {'name': '%s', 'namespace': 'shop', 'labels': {'status': '%s'},
                    'managedFields': [{'manager': 'Helm', 'fieldsV1': {'f:metadata': {}}}]}
                """.formatted(name, status));
    }

    private void writeByHelm(String key, String annotation, int version) {
        write(key, """
                'metadata': {'namespace': 'shop', 'annotations': {'meta.helm.sh/release-namespace': 'shop', %s},
                    'managedFields': [{'manager': 'helm', 'fieldsV1': {'f:version': {}}}]}, 'version': %d
                """.formatted(annotation, version));
    }

    private void write(String key, String fields) {
        values.putIfAbsent(key, MemorySegment.NULL);
        add(LoggedChange.Kind.WRITE, key, ("{'apiVersion': 'v1', 'kind': 'Any', " + fields + "}").replace('\'', '"'));
    }

    /** The revisions of this test have no timestamps, so only the changes of one revision form a row. */
    private void deleteInSameRevision(String key) {
        revision--;
        delete(key);
    }

    private void markForDeletion(String key) {
        add(LoggedChange.Kind.WRITE, key, "{\"metadata\":{\"deletionTimestamp\":\"2026-03-01T03:00:00Z\"}}");
    }

    private void delete(String key) {
        add(LoggedChange.Kind.DELETION, key, "");
    }

    private void add(LoggedChange.Kind kind, String key, String value) {
        changes.add(new LoggedChange(
                0,
                ++revision,
                LoggedChange.Source.DATABASE,
                kind,
                "/registry/" + key,
                MemorySegment.ofArray(value.getBytes(UTF_8)),
                0,
                Optional.ofNullable(values.put(key, MemorySegment.ofArray(value.getBytes(UTF_8))))));
    }

    private List<String> summarize(ChangeSummarizer.Detail detail) {
        var summary = new ChangeSummarizer(
                new LogClock(new WriteAheadLog(List.of()).lastSpan(), 0),
                detail,
                Optional.empty(),
                Long.MAX_VALUE,
                Long.MAX_VALUE);
        changes.forEach(summary);
        return summary.buildGroups().stream().map(ChangeGroup::describe).toList();
    }
}
