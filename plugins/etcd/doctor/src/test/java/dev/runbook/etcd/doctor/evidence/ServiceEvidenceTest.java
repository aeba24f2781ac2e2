package dev.runbook.etcd.doctor.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.HostQueryResult;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.MemberFileFault;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.ObservedLease;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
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

    /** Each sample waits for the next one to end, so samples that ran one after another would never finish. */
    @Test
    @Timeout(60)
    void samplesComponentsAtTheSameTimeAndKeepsTheirResultsApart(@TempDir Path directory) throws Exception {
        var script = new ServiceQuery("doctor_sample_processes", List.of())
                        .call()
                        .script()
                        .readText()
                + """

            set -eu
            mkfifo first second
            doctor_sample_process() {
                case $1 in
                    running) cat first ;;
                    failing) cat second; echo id=7 >first; echo 'no answer' >&2; false; echo ignored ;;
                    stopped) : >second ;;
                esac
            }
            doctor_sample_processes '' '' running '' failing '' stopped ''
            """;
        var process = new ProcessBuilder("sh", "-c", script)
                .directory(directory.toFile())
                .redirectOutput(directory.resolve("output").toFile())
                .start();
        assertThat(process.waitFor()).isZero();
        var output = new HostQueryResult.TextResult(Files.readString(directory.resolve("output")));

        assertThat(HostServiceCollector.splitSamples(output, 3))
                .containsExactly(
                        new HostQueryResult.TextResult("id=7"),
                        new HostQueryResult.QueryFailure("no answer"),
                        new HostQueryResult.TextResult(""));
    }

    @Test
    void reportsHealthCheckAsSkippedWithoutLeader() throws Exception {
        var script = new ServiceQuery("doctor_sample_processes", List.of())
                        .call()
                        .script()
                        .readText() + """

            doctor_sample_process() { doctor_request_secure_health 10259 healthz; }
            doctor_sample_processes_without_leader '' '' kube-scheduler ''
            """;
        var process = new ProcessBuilder("sh", "-c", script).start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        var sample = (HostQueryResult.TextResult)
                HostServiceCollector.splitSamples(new HostQueryResult.TextResult(output), 1)
                        .getFirst();

        assertThat(new ProcessSample("cp1", "kube-scheduler", sample.text()).toObservations())
                .contains(new ServiceObservation.SkippedCheck(
                        "the health of kube-scheduler", Optional.of("cp1"), "no etcd member has a leader"))
                .noneMatch(ServiceObservation.Symptom.class::isInstance);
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

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        *,bootstrapsigner,-nodeipam      | false
        *,-deployment                    | true
        *,-garbage-collector-controller  | true
        bootstrapsigner,tokencleaner     | true
        """)
    void reportsCoreControllerThatIsDisabled(String flag, boolean expected) {
        assertThat(sample("controllers=" + flag)
                        .findSymptom("cp1", "kube-scheduler")
                        .isPresent())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        0  | 'generation': 2 | 'replicas': 1             | 'observedGeneration': 1          | true
        50 | 'generation': 2 | 'replicas': 1             | 'observedGeneration': 1          | false
        0  | 'generation': 2 | 'replicas': 1             | 'observedGeneration': 2          | false
        0  | 'generation': 1 | 'replicas': 1             | 'conditions': [{'m': 'quota'}]   | false
        0  | 'generation': 1 | 'suspend': false          | 'startTime': 'x'                 | false
        0  | 'name': 'pod'   | 'schedulerName': 'default-scheduler' | 'phase': 'Pending'    | true
        0  | 'name': 'pod'   | 'schedulerName': 'default-scheduler' | 'conditions': []      | false
        0  | 'name': 'pod'   | 'schedulerName': 'other'  | 'phase': 'Pending'               | false
        """, quoteCharacter = '`')
    void recognizesObjectThatItsControllerHasNotProcessed(
            int changed, String metadata, String spec, String status, boolean expected) {
        var object = "{'metadata': {'managedFields': [{'time': '%s'}], %s}, 'spec': {%s}, 'status': {%s}}"
                .formatted(Instant.ofEpochSecond(changed), metadata, spec, status);
        assertThat(ControllerReader.isUnprocessed(
                        Kubectl.parseJson(object.replace('\'', '"')), Instant.ofEpochSecond(60)))
                .isEqualTo(expected);
    }

    /** The shell stands in for etcd, and holds the database and the last segment open. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        :                                  |
        rm wal/*0-*                        |
        rm snap/*.snap                     |
        rm snap/db                         | db does not exist
        mv snap/db snap/db.1; cp snap/db.1 snap/db | deleted, moved or replaced
        rm wal/*3-*                        | deleted, moved or replaced
        rm wal/*2-*                        | has a gap
        : >$(echo wal/*1-*)                | is damaged
        rm wal/*0-* snap/*.snap            | does not reach back
        rm wal/*0-* wal/*1-*               | does not reach back
        exec 8<&-; rm wal/*                | has no segment
        """)
    void findsFilesWithWhichMemberCouldNotRestart(String damage, @Nullable String expected, @TempDir Path directory)
            throws IOException, InterruptedException {
        var script = new ServiceQuery("doctor_list_member_files", List.of())
                        .call()
                        .script()
                        .readText()
                + """

            set -eu
            mkdir -p member/snap member/wal
            cd member
            echo data | tee snap/db >snap/0000000000000002-0000000000000015.snap
            for number in 0 1 2 3; do
                printf '12345678\\010\\004' >wal/000000000000000$number-00000000000000${number}0.wal
            done
            exec 7<snap/db 8<wal/0000000000000003-0000000000000030.wal
            DAMAGE
            doctor_pid=$$
            doctor_list_member_files "$PWD/snap" "$PWD/wal"
            """.replace("DAMAGE", damage);
        var process = new ProcessBuilder("sh", "-c", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        assertThat(MemberFileCheck.findFault("cp1", output, "3.5.16")
                        .map(MemberFileFault::description)
                        .orElse("no fault"))
                .contains(expected == null ? "no fault" : expected);
    }
}
