package dev.runbook.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.Golden;
import dev.runbook.etcd.client.LocalPrograms;
import dev.runbook.etcd.kinds.StrictFields;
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

/** CronJobs as an API server reads them, and the command of a job for many clusters as its pods run it. */
class KubernetesScheduleTest {
    private static final List<String> TWENTY = IntStream.rangeClosed(1, 20)
            .mapToObj("/srv/clusters/c%02d.yml"::formatted)
            .toList();

    @TempDir
    Path folder;

    private static String render(List<String> clusters) throws InvalidSchedule {
        var schedule = new KubernetesSchedule(
                Schedules.nightly("30 2 * * 1-5", Optional.empty()), "registry.example.org/runbook:1.0", clusters);
        return schedule.render().values().iterator().next();
    }

    private static List<JsonNode> objects(String yaml) {
        return List.of(yaml.split("(?m)^---$", -1)).stream()
                .map(YAMLMapper.shared()::readTree)
                .toList();
    }

    @Test
    void everyFieldIsOneOfItsKind() throws Exception {
        for (var clusters : List.of(List.<String>of(), TWENTY)) {
            var text = render(clusters);
            Golden.assertMatches("schedule/" + (clusters.isEmpty() ? "cronjob.yml" : "clusters.yml"), text);
            assertThat(objects(text))
                    .hasSize(2)
                    .allSatisfy(
                            object -> assertThat(StrictFields.problems(object)).isEmpty());
        }
        var wrong = render(List.of())
                .replace("backoffLimit: 1", "backofLimit: 1")
                .replace("timeZone: Etc/UTC", "timeZone: 1");
        assertThat(StrictFields.problems(objects(wrong).getLast()))
                .containsExactly(
                        "CronJob.spec.timeZone has a value of another type: 1",
                        "CronJob.spec.jobTemplate.spec.backofLimit is unknown");
    }

    @Test
    void aBackupFromAControlPlaneHasOnlyFieldsOfItsKind() throws Exception {
        var text = inCluster("s3://backups/prod?endpoint=https://minio.example.org");
        Golden.assertMatches("schedule/in-cluster.yml", text);
        assertThat(objects(text))
                .hasSize(2)
                .allSatisfy(object -> assertThat(StrictFields.problems(object)).isEmpty());
        for (var store : List.of("/srv/backups/prod", "sftp://host/prod", "s3://backups/prod?ca=/etc/ca.pem")) {
            assertThatThrownBy(() -> inCluster(store)).hasMessageContaining("its store is s3://BUCKET/FOLDER");
        }
    }

    private static String inCluster(String store) throws InvalidSchedule {
        var pki = "/etc/kubernetes/pki/";
        var files = new LinkedHashMap<>(Map.of("--cacert", pki + "etcd/ca.crt"));
        files.put("--cert", pki + "apiserver-etcd-client.crt");
        files.put("--key", pki + "apiserver-etcd-client.key");
        return new InClusterSchedule(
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

    /** Of 20 clusters, each index applies the runbook to another one; the last finds that none was added. */
    @Test
    void eachIndexHasItsCluster() throws Exception {
        var clusters = Files.createDirectory(folder.resolve("clusters"));
        for (var inventory : TWENTY) {
            Files.createFile(clusters.resolve(Path.of(inventory).getFileName()));
        }
        var command = new ArrayList<String>();
        var job = objects(render(TWENTY)).getLast().at("/spec/jobTemplate/spec");
        // As the kubelet does.
        job.at("/template/spec/containers/0/command")
                .forEach(word -> command.add(word.asString().replace("$$", "$")));
        command.replaceAll(word -> word.equals("/etc/runbook/clusters") ? clusters.toString() : word);
        var runbook = folder.resolve("runbook");
        Files.writeString(runbook, "#!/bin/sh\nprintf '%s|' \"$@\"\n");
        assertThat(runbook.toFile().setExecutable(true)).isTrue();

        var common = "apply|/etc/runbook/files/backup.yml|-i|/etc/runbook/files/prod.yml|-i|cp9,"
                + "|-e|to=/var/backups/it's 50% of $HOME $(id) \\ \"all\"/|-e|@/etc/runbook/secret/values.yml"
                + "|--limit|etcd:!cp3|--strict|--yes|--private-key|/etc/runbook/secret/ssh-key"
                + "|--known-hosts|/etc/runbook/secret/known_hosts|-i|";
        for (int index = 0; index < 20; index++) {
            assertThat(pod(command, index)).isEqualTo(common + clusters.resolve("c%02d.yml|".formatted(index + 1)));
        }
        assertThat(job.path("completions").asInt()).isEqualTo(21);
        assertThat(pod(command, 20)).isEmpty();

        Files.createFile(clusters.resolve("new.yml"));
        assertThatThrownBy(() -> pod(command, 20)).hasMessageContaining("new.yml is new: render the job again");
        Files.delete(clusters.resolve("new.yml"));
        Files.delete(clusters.resolve("c01.yml"));
        assertThatThrownBy(() -> pod(command, 19)).hasMessageContaining("has 19 inventories, and the job is for 20");
    }

    private String pod(List<String> command, int index) throws Exception {
        var words =
                new ArrayList<>(List.of("env", "JOB_COMPLETION_INDEX=" + index, "PATH=" + folder + ":/usr/bin:/bin"));
        words.addAll(command);
        return LocalPrograms.run(folder, words.toArray(String[]::new));
    }

    @Test
    void shellcheckFindsNothing() throws Exception {
        LocalPrograms.require("shellcheck");
        var script = Path.of("src/main/resources/dev/runbook/schedule/each-cluster.sh");
        assertThat(LocalPrograms.run(Path.of("."), "shellcheck", "-s", "sh", script.toString()))
                .isEmpty();
    }

    @Test
    void twoFilesOfOneNameAreRefused() {
        assertThatThrownBy(() -> render(List.of("/a/prod.yml", "/b/prod.yml")))
                .hasMessageContaining("rename /b/prod.yml");
    }
}
