package dev.runbook.doctor.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.HostQueryResult;
import dev.runbook.doctor.evidence.ServiceObservation.ObservedLease;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceEvidenceTest {
    private static ServiceEvidence sample(String... lines) {
        return new ServiceEvidence(
                new ProcessSample("cp1", "kube-scheduler", String.join("\n", lines)).toObservations());
    }

    @ParameterizedTest
    @CsvSource({"5,0,200,false", "5,1,200,true", "5,0,500,true", "5,0,403,false", "30,9,200,false", "30,0,500,false"})
    void watchesOnlyNewProcessThatHasRestartedOrFails(int age, int restarts, int status, boolean expected) {
        var evidence = sample("age=" + age, "restarts=" + restarts, "url=/healthz", "status=" + status);
        assertThat(evidence.findReasonToWatch().isPresent()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"2,false", "8,true", "20,true", "80,false"})
    void watchesLeaseUntilTakeoverIsOverdue(int age, boolean expected) {
        var lease = new ObservedLease("kube-scheduler", "cp1", Duration.ofSeconds(age), Duration.ofSeconds(15));
        assertThat(new ServiceEvidence(List.of(lease)).findReasonToWatch().isPresent())
                .isEqualTo(expected);
    }

    @Test
    void passesShellcheck() throws IOException, InterruptedException {
        var script = new ServiceQuery("doctor_sample_process", List.of())
                .call()
                .script()
                .readText();
        var process = new ProcessBuilder("shellcheck", "-s", "sh", "-")
                .redirectErrorStream(true)
                .start();
        try (var in = process.getOutputStream()) {
            in.write(script.getBytes(StandardCharsets.UTF_8));
        }
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    /** kubernetes#135711 */
    @Test
    void recognizesLogOfUnitThatHasJustRestarted() {
        var start = "kubelet.service: Referenced but unset environment variable evaluates to an empty string:"
                + " KUBELET_EXTRA_ARGS\n";
        assertThat(ComponentLog.parse(start).findMostRelevantMessage()).isEmpty();
        assertThat(ComponentLog.parse(start).isUnfinished()).isTrue();
        assertThat(ComponentLog.parse(start + "panic: could not restore state").isUnfinished())
                .isFalse();
        assertThat(ComponentLog.parse(start + "kubelet.service: Main process exited")
                        .isUnfinished())
                .isFalse();
    }

    @Test
    void quotesOnlyFailedHealthChecks() {
        var output =
                String.join("\0", "", "1", "(\"[+]ping ok\\n[-]etcd failed\\n[+]shutdown ok\\nreadyz check failed\")");
        assertThat(Kubectl.Response.parse(new HostQueryResult.TextResult(output))
                        .error())
                .contains("(\"[-]etcd failed\\nreadyz check failed\")");
    }

    @Test
    void noticesExitOfProcessThatWasReplacedBetweenSamples() {
        var first = sample("id=7", "age=3");
        assertThat(first.findEarlyExits(sample("id=7", "age=5"))).isEmpty();
        assertThat(first.findEarlyExits(sample("id=8", "age=1"))).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"65,connection refused,true", "75,connection refused,false", "65,the object has been modified,false"})
    void reportsOnlyCurrentElectionFailures(int now, String error, boolean expected) {
        var evidence = sample(
                "time=" + now,
                "election=1970-01-01T01:01:00.5+01:00 stderr F E0101 00:01:00.5 1 leaderelection.go:448] " + error);
        assertThat(evidence.findSymptom("cp1", "kube-scheduler").isPresent()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"59,E,true", "61,E,false", "61,F,false", "59,I,false"})
    void quotesNeitherStaleNorRoutineLogLines(int since, String level, boolean expected) {
        var log = ComponentLog.parse(
                "1970-01-01T00:01:00Z stderr F " + level + "0101 00:01:00.0 1 a.go:1] text",
                Instant.ofEpochSecond(since));
        assertThat(log.findMostRelevantMessage().isPresent()).isEqualTo(expected);
    }
}
