package dev.runbook.etcd.cluster.containers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the script of the query with the real kubelet from the PATH. A sleeping process stands for the running kubelet. */
@Tag("kubernetes")
class KubeletSettingsQueryTest {
    private static final String UNCHANGED = "unchanged";
    private static final String HEADER = "apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\n";

    @TempDir
    private Path directory;

    /** Writes a file before or after the start of the process, and returns the output of the script. */
    private String check(String file, String content, boolean isNewer) throws IOException, InterruptedException {
        Files.createDirectories(directory.resolve("drop-ins"));
        Files.writeString(directory.resolve("config.yaml"), HEADER);
        Files.writeString(directory.resolve(file), content);
        var running = new ProcessBuilder("sleep", "60").start();
        try {
            if (isNewer) {
                // The script compares whole seconds.
                Thread.sleep(1100);
                Files.writeString(directory.resolve(file), content);
            }
            var config = directory + "/config.yaml";
            var dropIns = directory + "/drop-ins";
            var call = new KubeletSettingsQuery(
                            List.of(config, dropIns),
                            List.of(
                                    "--config=" + config,
                                    "--config-dir=" + dropIns,
                                    "--cert-dir=" + directory + "/pki"))
                    .call();
            var script = Files.writeString(
                    directory.resolve("check.sh"), call.script().readText() + """

                rb_exit_not_found() { echo %s; exit; }
                rb_read_unit_needs() { rb_need_pid=%d rb_need_binary=$(command -v kubelet) rb_need_fragment= rb_need_files=; }
                "$@"
                """.formatted(UNCHANGED, running.pid()));
            var command = new ArrayList<>(List.of("sh", "-euf", script.toString(), call.function()));
            command.addAll(call.arguments());
            var shell = new ProcessBuilder(command).redirectErrorStream(true).start();
            var output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            assertThat(shell.waitFor()).as(output).isZero();
            assertThat(directory.resolve("pki"))
                    .as("the kubelet must not be able to write")
                    .doesNotExist();
            return output;
        } finally {
            running.destroy();
        }
    }

    @Test
    void skipsSettingsThatRunningKubeletHasLoaded() throws Exception {
        assertThat(check("config.yaml", HEADER + "maxPods: abc\n", false)).isEqualTo(UNCHANGED);
    }

    @Test
    void acceptsValidChange() throws Exception {
        assertThat(check("config.yaml", HEADER + "maxPods: 50\n", true)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        config.yaml     | imageGCHighThresholdPercent: 200 | must be between 0 and 100, inclusive
        config.yaml     | featureGates: {Foo: true}        | unrecognized feature gate: Foo
        drop-ins/a.conf | maxPods: abc                     | KubeletConfiguration.maxPods of type int32
        """)
    void printsObjectionOfKubelet(String file, String setting, String objection) throws Exception {
        assertThat(check(file, HEADER + setting + "\n", true)).endsWith(objection);
    }

    @Test
    void omitsContentThatKubeletQuotes() throws Exception {
        assertThat(check("config.yaml", "password: hunter2\n", true)).isEqualTo("Object 'Kind' is missing");
    }
}
