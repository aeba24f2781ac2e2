package dev.runbook.etcd.doctor.diagnosis;

import static dev.runbook.etcd.cluster.facts.FactEdits.copy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.Problem.ProblemSubject.HostFileSubject;
import dev.runbook.etcd.cluster.configcheck.ComponentSetting;
import dev.runbook.etcd.cluster.configcheck.ConfigurationFault;
import dev.runbook.etcd.cluster.configcheck.ConfigurationFault.Certainty;
import dev.runbook.etcd.cluster.configcheck.HostConfiguration;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigurationChecksTest {
    private static final String API_SERVER = "kube-apiserver";
    private static final String MANIFEST = "/etc/kubernetes/manifests/kube-apiserver.yaml";
    private static final String KEY = "--service-account-key-file";

    private final SampleCluster cluster = SampleCluster.stacked();

    @BeforeEach
    void configureAllHosts() {
        List.of(1, 2, 3).forEach(number -> configure(number, Map.of()));
    }

    private void configure(int number, Map<String, String> changes, Certainty... faults) {
        var values = new TreeMap<>(Map.of(
                "--advertise-address",
                "10.0.0." + number,
                "--audit-log-path",
                "/var/log/cp" + number + ".log",
                "--v",
                "2",
                KEY,
                "hash1"));
        values.putAll(changes);
        var settings = values.entrySet().stream()
                .map(entry -> entry.getKey().equals(KEY)
                        ? ComponentSetting.ofContent(KEY, entry.getValue(), MANIFEST, true)
                        : new ComponentSetting(entry.getKey(), entry.getValue(), MANIFEST, "", false))
                .toList();
        cluster.setEvidence(
                "cp" + number,
                "configuration",
                new HostConfiguration(
                        Map.of(API_SERVER, settings),
                        Stream.of(faults)
                                .map(certainty -> new ConfigurationFault(
                                        API_SERVER, "--x", MANIFEST, certainty, "--x is wrong", "fix it"))
                                .toList(),
                        Map.of(MANIFEST, SampleFacts.NOW),
                        List.of("10.0.0." + number)));
    }

    private Cause diagnoseFailureOfCp2() {
        var causes = cluster.setEvidence("cp2", "apiServerFailure", Optional.of("HTTP/1.1 500"))
                .diagnose()
                .causes();
        assertThat(causes).hasSize(1);
        return causes.getFirst();
    }

    @Test
    void showsOnlyTheSettingsThatAreNotSpecificToTheFailingHost() {
        configure(2, Map.of("--v", "many"));

        var cause = diagnoseFailureOfCp2();

        assertThat(cause.formatTitle())
                .isEqualTo("cp2: kube-apiserver is running but not ready, and --v differs from the hosts that work");
        assertThat(cause.evidence())
                .startsWith(
                        "In kube-apiserver, --v is many, but is 2 on cp1, cp3.",
                        MANIFEST + " was changed at 2026-01-02T03:04:05Z.");
    }

    @ParameterizedTest
    @CsvSource({"--name, infra#", "--hostname-override, node-#", "--advertise-address, 203.0.113.#"})
    void neverComparesIdentityWithThatOfOnlyWorkingHost(String flag, String value) {
        List.of(1, 2, 3).forEach(number -> configure(number, Map.of(flag, value.replace("#", number.toString()))));
        cluster.setDisk("cp1", "freeBytes", 0L).setEvidence("cp2", "apiServerFailure", Optional.of("500"));

        assertThat(cluster.diagnose().causes()).hasSize(2).asString().doesNotContain(flag);
    }

    @Test
    void showsPlaceholderInsteadOfNameOfOtherHost() {
        configure(2, Map.of("--audit-log-path", "/missing/audit.log"));

        assertThat(diagnoseFailureOfCp2().evidence().getFirst()).endsWith("but is /var/log/<host>.log on cp1, cp3.");
    }

    @Test
    void prefersBrokenReferenceToDifference() {
        configure(2, Map.of("--v", "4"), Certainty.POSSIBLE);

        assertThat(diagnoseFailureOfCp2().summary()).isEqualTo("kube-apiserver is misconfigured: --x is wrong");
    }

    @Test
    void ignoresFaultWithWhichOtherHostsWork() {
        List.of(1, 2, 3).forEach(number -> configure(number, Map.of(), Certainty.LIKELY));

        assertThat(cluster.diagnose().causes()).isEmpty();
        assertThat(diagnoseFailureOfCp2().kind()).isEqualTo(CauseKind.UNKNOWN);
    }

    @Test
    void acceptsDifferencesBetweenHostsThatWork() {
        configure(2, Map.of("--v", "4"), Certainty.POSSIBLE);

        assertThat(cluster.diagnose().causes()).isEmpty();
    }

    @Test
    void warnsAboutFaultOfComponentThatStillRuns() {
        configure(2, Map.of(), Certainty.LIKELY);

        assertThat(cluster.diagnose().status()).isEqualTo(Diagnosis.ClusterStatus.AT_RISK);
    }

    @Test
    void warnsAboutKeyThatAllHostsMustShareWithoutShowingItsHash() {
        configure(3, Map.of(KEY, "hash2"));

        assertThat(cluster.diagnose().causes())
                .singleElement()
                .asString()
                .contains("[cp3]", "a service account key differs", MANIFEST + " is not the same as on cp1, cp2")
                .doesNotContain("hash");
    }

    private void setFaultsOfCp2(ConfigurationFault... faults) {
        cluster.setEvidence(
                "cp2", "configuration", new HostConfiguration(Map.of(), List.of(faults), Map.of(), List.of()));
    }

    private void addProblemToCp2(Problem problem) {
        var problems = List.of(problem);
        cluster.editFacts("cp2", host -> copy(host, Map.of("problems", problems)));
    }

    @Test
    void reportsFileThatStopsSeveralComponentsOnce() {
        setFaultsOfCp2(Stream.of(API_SERVER, "kubelet")
                .map(component -> new ConfigurationFault(
                        component, "--ca", "/ca.crt", Certainty.CERTAIN, "/ca.crt is empty", "restore it"))
                .toArray(ConfigurationFault[]::new));
        addProblemToCp2(Problem.onHost("cp2", "bad-certificate", "cannot read /ca.crt", "plan again")
                .withSubject(new HostFileSubject("/ca.crt")));
        cluster.setUnit("cp2", "kubelet.service", "failed");

        assertThat(diagnoseFailureOfCp2().evidence())
                .contains("Symptom: kubelet is not running.", "Symptom: cannot read /ca.crt.");
        assertThat(diagnoseFailureOfCp2().steps().getFirst().description())
                .endsWith("restart kubelet, kube-apiserver.");
    }

    @Test
    void advisesRemedyOfFaultThatMakesMemberUnreadable() {
        setFaultsOfCp2(new ConfigurationFault(
                "etcd", "--data-dir", "/etcd.yaml", Certainty.LIKELY, "no volume", "mount a volume"));
        addProblemToCp2(Problem.onHost("cp2", "member-config", "--data-dir /data is not mounted", "plan again"));
        cluster.editFacts("cp2", host -> copy(host, Map.of("member", Optional.empty())));

        assertThat(cluster.diagnose().causes().getFirst().steps().getFirst().description())
                .startsWith("Mount a volume.");
    }

    private void setConfiguration(String host, List<ComponentSetting> settings, ConfigurationFault... faults) {
        cluster.setEvidence(
                host,
                "configuration",
                new HostConfiguration(Map.of(API_SERVER, settings), List.of(faults), Map.of(), List.of()));
    }

    @Test
    void blamesMissingFileIfOtherHostsWorkWithSamePath() {
        var settings = List.of(new ComponentSetting("--ca", "/ca.crt", MANIFEST, "", false));
        List.of("cp1", "cp3").forEach(host -> setConfiguration(host, settings));
        setConfiguration(
                "cp2",
                settings,
                Stream.of(API_SERVER, "kube-scheduler")
                        .map(component -> new ConfigurationFault(
                                component,
                                "--ca",
                                "/" + component,
                                Certainty.CERTAIN,
                                "no file",
                                "correct the path",
                                Optional.of("/ca.crt")))
                        .toArray(ConfigurationFault[]::new));

        assertThat(diagnoseFailureOfCp2().steps().getFirst().description())
                .startsWith("Restore /ca.crt")
                .endsWith("restart kube-apiserver, kube-scheduler.");
    }

    @Test
    void showsWrongPathInsteadOfSettingsThatItLeadsTo() {
        var settings = List.of(
                new ComponentSetting("--config", "/a", MANIFEST, "", false),
                new ComponentSetting("caFile", "/ca.crt", "/a", "--config", false),
                ComponentSetting.ofContent("caFile", "CN=ca", "/ca.crt", false));
        List.of("cp1", "cp3").forEach(host -> setConfiguration(host, settings));
        setConfiguration("cp2", List.of(new ComponentSetting("--config", "/b", MANIFEST, "", false)));

        assertThat(diagnoseFailureOfCp2().evidence())
                .filteredOn(line -> line.startsWith("In "))
                .containsExactly("In kube-apiserver, --config is /b, but is /a on cp1, cp3.");
    }

    private List<NextStep> listSteps() {
        return cluster.diagnose().causes().stream()
                .flatMap(cause -> cause.steps().stream())
                .toList();
    }

    @Test
    void neverAdvisesCopyingSettingOfMinority() {
        configure(1, Map.of("--anonymous-auth", "false"));
        List.of("cp2", "cp3").forEach(host -> cluster.setEvidence(host, "apiServerFailure", Optional.of("500")));
        assertThat(listSteps())
                .isNotEmpty()
                .allSatisfy(step -> assertThat(step.toString()).doesNotContain("cp1", "sed "));
    }

    @Test
    void doesNotCompareWithHostThatHasFault() {
        configure(2, Map.of("--v", "many"));
        cluster.setDisk("cp1", "freeBytes", 0L).setEvidence("cp2", "apiServerFailure", Optional.of("500"));
        assertThat(cluster.diagnose().causes().getLast().evidence())
                .contains("In kube-apiserver, --v is many, but is 2 on cp3.");
    }

    @Test
    void printsCommandThatUnmasksUnit() {
        setFaultsOfCp2(new ConfigurationFault(
                "kubelet",
                ConfigurationFault.UNIT_MASK,
                "/unit",
                Certainty.CERTAIN,
                "systemd cannot start kubelet.service, whose LoadState is masked",
                "unmask the unit"));
        assertThat(listSteps().getFirst().commands())
                .containsExactly("ssh cp2 'systemctl unmask kubelet.service && systemctl restart kubelet.service'");
    }

    @Test
    void printsNoCommandIfNoneRepairsFault() {
        configure(2, Map.of(), Certainty.CERTAIN);
        assertThat(diagnoseFailureOfCp2().steps()).flatMap(NextStep::commands).isEmpty();
    }

    /** Runs the printed sed command on the flags of cp2, where # stands for the number of a host. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --a=x.*           | --a=1,2           | true
        --a=192.0.2.1:80  | --a=10.0.0.#:80   | true
        --a=false         |                   | true
                          | --a=/b            | true
        --a=x             | --a=cp#           | false
        --etcd-prefix=/x  | --etcd-prefix=/y  | false
        --a=$(id)         | --a=1             | false
        """)
    void repairsOnlyDifferenceIfThatIsSafe(@Nullable String own, @Nullable String theirs, boolean expected)
            throws IOException, InterruptedException {
        for (int number = 1; number <= 3; number++) {
            var given = number == 2 ? own : theirs;
            var flag = given == null ? List.<String>of() : List.of(given);
            var digit = Integer.toString(number);
            configure(
                    number,
                    flag.stream()
                            .map(text -> text.replace("#", digit).split("=", 2))
                            .collect(Collectors.toMap(words -> words[0], words -> words[1])));
        }
        var before = "    - kube-apiserver\n" + (own == null ? "" : "    - " + own + "\n");
        cluster.editFacts("cp2", FactEdits.replaceInManifests("    - kube-apiserver\n", before));
        var command = String.join("", diagnoseFailureOfCp2().steps().getFirst().commands());
        assertThat(command.contains("sed ")).as(command).isEqualTo(expected);
        if (expected) {
            var script = "ssh() { eval \"$2\"; }; cp() { :; }; mv() { :; }; systemctl() { :; }\n"
                    + "sed() { printf %s \"$MANIFEST\" | command sed -E \"$3\"; }\n" + command;
            var builder = new ProcessBuilder("sh", "-c", script).redirectErrorStream(true);
            builder.environment().put("MANIFEST", before);
            var process = builder.start();
            assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .isEqualTo("    - kube-apiserver\n"
                            + (theirs == null ? "" : "    - " + theirs.replace("#", "2") + "\n"));
            assertThat(process.waitFor()).isZero();
        }
    }
}
