package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which errors of a trial API server may end a restore. */
class TrialLogTest {
    private static final String HOOK_TIMEOUT =
            "F0104 18:00:40.1 7 hooks.go:204] PostStartHook \"rbac/bootstrap-roles\" failed: timed out waiting for the condition";

    private static List<String> repeat(String entry, int seconds) {
        return List.of(
                "E0104 18:00:10.033245   7 " + entry,
                "E0104 18:00:%d.5   7 %s".formatted(10 + seconds, entry),
                HOOK_TIMEOUT);
    }

    @Test
    void blamesTheDataForAnErrorThatPersists() {
        assertThat(TrialLog.findDataError(
                        repeat("storage_rbac.go:265] unable to reconcile clusterrole: forbidden", 29)))
                .contains("unable to reconcile clusterrole: forbidden");
        assertThat(TrialLog.findDataError(List.of("panic: assignment to entry in nil map")))
                .isPresent();
    }

    @Test
    void doesNotBlameTheDataForTimeoutsPassingErrorsOrTheIsolation() {
        assertThat(List.of(
                        repeat("controller.go:148] namespaces \"kube-system\" not found", 1),
                        repeat("status.go:71] etcdserver: request timed out", 29),
                        repeat(
                                "remote_available_controller.go:462] v1beta1.metrics.k8s.io failed with: no endpoints",
                                29),
                        List.of("E0104 18:01:17.29 7 run.go:72] \"command failed\" err=\"unrecognized feature gate\"")))
                .allSatisfy(log -> assertThat(TrialLog.findDataError(log)).isEmpty());
    }

    @Test
    void blamesTheDataForAnUnfinishedRepairOnlyAfterAnErrorOfTheRepair() {
        var hook =
                "F0104 18:01:10.1 7 hooks.go:204] PostStartHook \"start-service-ip-repair-controllers\" failed: unable to perform initial IP and Port allocation check";
        assertThat(TrialLog.findDataError(List.of(hook))).isEmpty();
        assertThat(TrialLog.findDataError(List.of("E0104 18:00:10.1 7 repair.go:127] cannot decode", hook)))
                .contains("cannot decode");
    }

    @Test
    void ignoresWordsInStoredData() {
        assertThat(TrialLog.isCausedByEnvironment(
                        "unable to transform key \\\"/registry/secrets/shop/db-timeout\\\": bad padding"))
                .isFalse();
        assertThat(TrialLog.isCausedByEnvironment("Object 'Kind' is missing in '{\"timeout\": 1}'"))
                .isFalse();
        assertThat(TrialLog.isCausedByEnvironment("invalid maxUnavailable and timeoutSeconds"))
                .isFalse();
        assertThat(TrialLog.isCausedByEnvironment("&errors.errorString{s:\"context canceled\"}"))
                .isTrue();
    }

    @Test
    void removesStoredDataAndControlCharactersFromMessages() {
        assertThat(TrialLog.removeQuotedData("Object 'Kind' is missing in '{\"password\": \"x\"}'"))
                .isEqualTo("Object 'Kind' is missing ...");
        assertThat(TrialLog.removeQuotedData("bad\u001b[2J")).isEqualTo("bad?[2J");
    }
}
