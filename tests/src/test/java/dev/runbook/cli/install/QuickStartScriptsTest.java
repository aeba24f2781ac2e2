package dev.runbook.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.install.StubArchive.ProcessOutput;
import dev.runbook.cli.testing.CliRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests when the two commands of the quick start build and install something. Maven, the JDK and apt-get are stubs,
 * because the real ones need minutes and a bare machine. A thorough test in {@code FleetDemoTest} does a real build.
 */
class QuickStartScriptsTest {
    private static final String BUILDING = "runbook: building;";

    @TempDir
    private Path checkout;

    @BeforeEach
    void createCheckout() throws IOException {
        for (var file : List.of("runbook", "test", "fleet/setup", "src/dist/build-tools.sh", "src/dist/java.options")) {
            write(file, Files.readString(CliRunner.home().resolve(file)));
        }
        for (var file : List.of("pom.xml", ".mvn/jvm.config", "engine/pom.xml", "plugins/pom.xml", "demo/pom.xml")) {
            write(file, "");
        }
        writeScript("src/dist/version", "echo 1.0");
        writeScript("mvnw", "mkdir src/target/lib; : >src/target/runbook.jar");
        write("jdk/release", "JAVA_VERSION=\"25\"\n");
        writeScript("jdk/bin/javac", ":");
        writeScript("jdk/bin/java", """
            for last; do
                case $last in -XX:AOTCacheOutput=*) echo trained >"${last#*=}" ;; esac
            done
            echo "started with $last"
            """);
        writeScript("bin/id", "echo 0");
        writeScript("bin/apt-cache", ":");
        // The failure ends a script before it goes on to configure the real machine.
        writeScript("bin/apt-get", "[ \"$1\" != install ] || { echo \"apt-get $*\" >&2; exit 100; }");
    }

    @AfterEach
    void awaitStartupCache() throws IOException, InterruptedException {
        run("[ ! -e src/target/lock ] || flock src/target/lock true");
    }

    @ParameterizedTest
    @CsvSource({
        "engine/api/src/main/java/Step.java, true",
        "src/main/resources/help.txt, true",
        "pom.xml, true",
        "engine/api/src/test/java/StepTest.java, false",
        "engine/README.md, false",
        "runbooks/restore.yml, false"
    })
    void buildsAgainOnlyAfterChangeOfProgram(String file, boolean isBuiltAgain) throws Exception {
        assertThat(run("./runbook list").output()).contains(BUILDING).endsWith("started with list\n");
        assertThat(run("./runbook list").output()).isEqualTo("started with list\n");

        write(file, "changed");
        var built = Files.getLastModifiedTime(checkout.resolve("src/target/built"));
        Files.setLastModifiedTime(
                checkout.resolve(file), FileTime.from(built.toInstant().plusSeconds(1)));

        var output = run("./runbook list").output();
        assertThat(output.contains(BUILDING)).as(output).isEqualTo(isBuiltAgain);
        assertThat(output).endsWith("started with list\n");
    }

    @Test
    void replacesStartupCacheOnlyAfterAnotherBuildHasReplacedJar() throws Exception {
        var cache = checkout.resolve("src/target/runbook.aot");
        run("./runbook list");
        awaitStartupCache();
        Files.writeString(cache, "old");
        run("./runbook list");
        awaitStartupCache();
        assertThat(cache).hasContent("old");

        Files.setLastModifiedTime(cache, FileTime.from(Instant.EPOCH));

        assertThat(run("unset JAVA_HOME; ./runbook list").output()).isEqualTo("started with list\n");
        awaitStartupCache();
        assertThat(cache).hasContent("trained");
    }

    @Test
    void startsNothingAfterFailedBuildAndBuildsAgainNextTime() throws Exception {
        writeScript("mvnw", "echo '[ERROR] Step.java'; exit 1");

        for (var failed : List.of(run("./runbook list"), run("./runbook list"))) {
            assertThat(failed.status()).isEqualTo(2);
            assertThat(failed.output()).contains("[ERROR] Step.java").doesNotContain("started");
        }
    }

    @Test
    void installsMissingJdk() throws Exception {
        // The search would find the JDK that runs this test.
        var script = """
            . src/dist/build-tools.sh
            find_jdk() { cat installed 2>/dev/null; }
            require_build_tools
            echo "$JAVA_HOME"
            """;
        writeScript("bin/apt-get", "case $* in install*openjdk-25-jdk-headless) echo /new/jdk >installed ;; esac");

        assertThat(run(script).output()).endsWith("\n/new/jdk\n");
    }

    @ParameterizedTest
    @CsvSource({"fleet/setup, docker.io", "./test, etcd-server"})
    void installsMissingPackages(String script, String expected) throws Exception {
        var result = run("""
            for tool in dirname find mkdir sed; do ln -s "$(command -v $tool)" bin; done
            PATH=$PWD/bin exec\s""" + script);

        assertThat(result.output()).containsPattern("apt-get install .* " + expected + " ");
    }

    private ProcessOutput run(String script) throws IOException, InterruptedException {
        var environment = Map.of(
                "JAVA_HOME",
                checkout.resolve("jdk").toString(),
                "PATH",
                checkout.resolve("bin") + ":" + System.getenv("PATH"));
        return StubArchive.run(checkout, environment, "sh", "-c", script);
    }

    private void writeScript(String name, String commands) throws IOException {
        write(name, "#!/bin/sh\n" + commands + "\n");
    }

    private void write(String name, String content) throws IOException {
        var file = checkout.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
