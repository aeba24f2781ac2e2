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

    private void markForDeletion(String key) {
        add(LoggedChange.Kind.WRITE, key, "{\"metadata\":{\"deletionTimestamp\":\"2026-03-01T03:00:00Z\"}}");
    }

    private void delete(String key) {
        add(LoggedChange.Kind.DELETION, key, "");
    }

    private void add(LoggedChange.Kind kind, String key, String value) {
        changes.add(new LoggedChange(
                0,
                changes.size() + 2L,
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
