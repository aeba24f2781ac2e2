package dev.runbook.etcd.backup.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.GoldenFiles;
import dev.runbook.LocalBinaries;
import dev.runbook.etcd.core.kinds.StrictFieldValidator;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * Validates the rendered CronJobs as an API server would, and runs the command of a multi-cluster job as its pods
 * would.
 */
class KubernetesScheduleTest {
    private static final List<String> TWENTY_INVENTORIES = IntStream.rangeClosed(1, 20)
            .mapToObj("/srv/clusters/c%02d.yml"::formatted)
            .toList();

    @TempDir
    Path directory;

    private static String render(List<String> clusters) throws InvalidScheduleException {
        var schedule = new CronJobManifestRenderer(
                SampleSchedules.nightly("runbook", "30 2 * * 1-5", Optional.empty()),
                "registry.example.org/runbook:1.0",
                clusters,
                List.of("/etc/runbook/backup.yml", "/etc/runbook/prod.yml"));
        return schedule.render().values().iterator().next();
    }

    private static List<JsonNode> parseObjects(String yaml) {
        return List.of(yaml.split("(?m)^---$", -1)).stream()
                .map(YAMLMapper.shared()::readTree)
                .toList();
    }

    @Test
    void rendersOnlyValidKubernetesFields() throws Exception {
        for (var clusters : List.of(List.<String>of(), TWENTY_INVENTORIES)) {
            var text = render(clusters);
            GoldenFiles.assertMatches("schedule/" + (clusters.isEmpty() ? "cronjob.yml" : "clusters.yml"), text);
            assertThat(parseObjects(text))
                    .hasSize(2)
                    .allSatisfy(object ->
                            assertThat(StrictFieldValidator.validate(object)).isEmpty());
        }
        var wrong = render(List.of())
                .replace("backoffLimit: 1", "backofLimit: 1")
                .replace("timeZone: Etc/UTC", "timeZone: 1");
        assertThat(StrictFieldValidator.validate(parseObjects(wrong).getLast()))
                .containsExactly(
                        "CronJob.spec.timeZone has a value of another type: 1",
                        "CronJob.spec.jobTemplate.spec.backofLimit is unknown");
    }

    @Test
    void rendersOnlyValidKubernetesFieldsForInClusterBackup() throws Exception {
        var text = renderInCluster("s3://backups/prod?endpoint=https://minio.example.org");
        GoldenFiles.assertMatches("schedule/in-cluster.yml", text);
        assertThat(parseObjects(text))
                .hasSize(2)
                .allSatisfy(object ->
                        assertThat(StrictFieldValidator.validate(object)).isEmpty());
        for (var store : List.of("/srv/backups/prod", "sftp://host/prod", "s3://backups/prod?ca=/etc/ca.pem")) {
            assertThatThrownBy(() -> renderInCluster(store))
                    .hasMessageContaining("the store must be s3://BUCKET/DIRECTORY");
        }
    }

    private static String renderInCluster(String store) throws InvalidScheduleException {
        var pki = "/etc/kubernetes/pki/";
        var files = new LinkedHashMap<>(Map.of("--cacert", pki + "etcd/ca.crt"));
        files.put("--cert", pki + "apiserver-etcd-client.crt");
        files.put("--key", pki + "apiserver-etcd-client.key");
        return new InClusterBackupCronJob(
                        "runbook-backup-prod",
                        "registry.example.org/runbook:1.0",
                        store,
                        List.of("https://127.0.0.1:2379"),
                        files,
                        List.of("age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p"),
                        Optional.of("/root/backup key"),
                        "0 */6 * * *",
                        Optional.empty(),
                        Duration.ofMinutes(30))
                .render()
                .values()
                .iterator()
                .next();
    }

    /**
     * Tests an indexed Kubernetes Job for 20 clusters, in which each pod applies the runbook to a different cluster.
     * The last pod also checks that no cluster was added after the Job was generated.
     */
    @Test
    void eachPodOfIndexedJobHandlesDifferentCluster() throws Exception {
        var clusters = Files.createDirectory(directory.resolve("clusters"));
        for (var inventory : TWENTY_INVENTORIES) {
            Files.createFile(clusters.resolve(Path.of(inventory).getFileName()));
        }
        var command = new ArrayList<String>();
        var job = parseObjects(render(TWENTY_INVENTORIES)).getLast().at("/spec/jobTemplate/spec");
        // Unescape dollar signs as the kubelet does.
        job.at("/template/spec/containers/0/command")
                .forEach(word -> command.add(word.asString().replace("$$", "$")));
        command.replaceAll(word -> word.equals("/etc/runbook/clusters") ? clusters.toString() : word);
        var runbook = directory.resolve("runbook");
        Files.writeString(runbook, "#!/bin/sh\nprintf '%s|' \"$@\"\n");
        assertThat(runbook.toFile().setExecutable(true)).isTrue();

        var common = "apply|/etc/runbook/files/backup.yml|-i|/etc/runbook/files/prod.yml|-i|cp9,"
                + "|-e|to=/var/backups/it's 50% of $HOME $(id) \\ \"all\"/|-e|@/etc/runbook/secret/values.yml"
                + "|--limit|etcd:!cp3|--strict|--yes|--private-key|/etc/runbook/secret/ssh-key"
                + "|--known-hosts|/etc/runbook/secret/known_hosts|-i|";
        for (int index = 0; index < 20; index++) {
            assertThat(runAsPod(command, index))
                    .isEqualTo(common + clusters.resolve("c%02d.yml|".formatted(index + 1)));
        }
        assertThat(job.path("completions").asInt()).isEqualTo(21);
        assertThat(runAsPod(command, 20)).isEmpty();

        Files.createFile(clusters.resolve("new.yml"));
        assertThatThrownBy(() -> runAsPod(command, 20)).hasMessageContaining("new.yml is new; render the job again");
        Files.delete(clusters.resolve("new.yml"));
        Files.delete(clusters.resolve("c01.yml"));
        assertThatThrownBy(() -> runAsPod(command, 19))
                .hasMessageContaining("has 19 inventories, but the job expects 20");
    }

    private String runAsPod(List<String> command, int index) throws Exception {
        var arguments = new ArrayList<>(
                List.of("env", "JOB_COMPLETION_INDEX=" + index, "PATH=" + directory + ":/usr/bin:/bin"));
        arguments.addAll(command);
        return LocalBinaries.run(directory, arguments.toArray(String[]::new));
    }

    @Test
    void validatesMultiClusterScriptWithShellcheck() throws Exception {
        LocalBinaries.require("shellcheck");
        var script = Path.of("src/main/resources/dev/runbook/etcd/backup/schedule/each-cluster.sh");
        assertThat(LocalBinaries.run(Path.of("."), "shellcheck", "-s", "sh", script.toString()))
                .isEmpty();
    }

    @Test
    void rejectsDuplicateFileNamesInConfigMap() {
        assertThatThrownBy(() -> render(List.of("/a/prod.yml", "/b/prod.yml")))
                .hasMessageContaining("rename /b/prod.yml");
    }
}
