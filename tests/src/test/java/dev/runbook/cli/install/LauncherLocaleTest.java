package dev.runbook.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.Main;
import dev.runbook.cli.testing.CliRunner;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the launcher of the packages with the environment of a cron job. */
@Tag("slow")
class LauncherLocaleTest {
    @Test
    void usesUtf8ButLeavesLocaleOfCommandsAlone(@TempDir Path home) throws Exception {
        var dist = CliRunner.home().resolve("src/dist");
        Files.copy(
                dist.resolve("runbook"),
                Files.createDirectory(home.resolve("bin")).resolve("runbook"));
        Files.copy(
                dist.resolve("java.options"),
                Files.createDirectory(home.resolve("lib")).resolve("java.options"));
        writeJar(home.resolve("lib/runbook.jar"));
        Files.writeString(home.resolve("site.yml"), """
            - hosts: localhost
              gather_facts: false
              tasks:
                - name: Greet {{ who }}
                  shell: echo "{{ who }} ${LC_ALL-unset} {{ lookup('env', 'LC_ALL') }}." >{{ playbook_dir }}/out
            """);
        var builder = new ProcessBuilder("sh", "-c", """
            who=$(printf 'M\\303\\274ller')
            mv site.yml "$who.yml" && sh bin/runbook apply "$who.yml" -i localhost, -e ansible_connection=local -e "who=$who" -y
            status=$?
            rm "$who.yml"
            exit $status
            """);
        builder.environment().keySet().removeIf(name -> !name.equals("PATH"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("RUNBOOK_STATE", home.resolve("state").toString());
        builder.environment().put("RUNBOOK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1");

        var process = builder.directory(home.toFile()).redirectErrorStream(true).start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(output).isZero();
        assertThat(output).contains("Greet M\u00fcller");
        assertThat(Files.readString(home.resolve("out"))).isEqualTo("M\u00fcller unset .\n");
    }

    private static void writeJar(Path jar) throws Exception {
        var manifest = new Manifest();
        var attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.put(Attributes.Name.MAIN_CLASS, Main.class.getName());
        attributes.put(
                Attributes.Name.CLASS_PATH,
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                        .map(entry -> Path.of(entry).toUri().toString())
                        .collect(Collectors.joining(" ")));
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    }
}
