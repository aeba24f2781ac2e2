package dev.runbook.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.CliRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a copy of the {@code ./test} script in a directory where Maven and the installers are replaced by stubs. */
class TestScriptTest {
    private static final String REPORT = "module/target/surefire-reports/TEST-example.LazyTest.xml";
    private static final String PARTS = "tests/thorough-parts.txt";
    private static final String PASSING_MAVEN = "echo \"mvn $*\"; echo '<testcase name=\"a\"/>' >" + REPORT;

    @TempDir
    private Path checkout;

    @BeforeEach
    void createCheckout() throws IOException {
        write("test", Files.readString(CliRunner.home().resolve("test")));
        write("src/dist/build-tools.sh", "require_build_tools() { JAVA_HOME=$PWD; }");
        for (var installer : List.of(
                "bin/apt-get",
                "bin/javac",
                "fleet/setup",
                "fleet/etcd",
                "fleet/sshd",
                "fleet/ansible",
                "fleet/images/get-s3-server",
                "fleet/images/build")) {
            writeScript(installer, ":");
        }
        writeScript("mvnw", PASSING_MAVEN);
        writeScript("bin/id", "echo 0");
        writeScript("fleet/images/get-sops", "echo /opt/sops/bin");
        writeScript("fleet/images/get-helm", "echo /opt/helm/bin");
        writeScript("fleet/images/get-kubernetes", "echo /opt/kubernetes/bin");
        write("module/RestoreTest.java", tag("kubernetes") + tag("smoke"));
        write("module/UpgradeTest.java", tag("kubernetes"));
        write("module/SystemdTest.java", tag("smoke"));
        write(PARTS, """
            # A comment
            long 2020-02-01
                UpgradeTest
                SystemdTest -Dseed=2

            long-ago 2020-01-01
                OtherTest

            new never
                NewTest
            """);
        Files.createDirectories(checkout.resolve(REPORT).getParent());
    }

    @Test
    void listsSkippedTestsWhenKubernetesIsUnavailable() throws Exception {
        writeScript("fleet/images/get-kubernetes", "echo 'cannot resolve the host' >&2; exit 1");

        var smoke = run("");
        var all = run("", "--all");

        assertThat(smoke.status()).isZero();
        assertThat(smoke.output()).contains("& !kubernetes").endsWith("""
            test: the tests with the tag "kubernetes" in these classes did not run:
              RestoreTest
            test: Kubernetes could not be installed:
              cannot resolve the host
            """);
        assertThat(all.output()).contains("did not run:\n  RestoreTest\n  UpgradeTest\ntest:");
    }

    @Test
    void failsForMissingKubernetesInFullSuiteAndInCi() throws Exception {
        var available = run("true", "--all");
        writeScript("fleet/images/get-kubernetes", "exit 1");

        assertThat(available.status()).isZero();
        assertThat(available.output()).doesNotContain("kubernetes");
        for (var unavailable : List.of(run("true"), run("", "--all"))) {
            assertThat(unavailable.status()).isEqualTo(1);
            assertThat(unavailable.output()).endsWith("FAILED: every selected test must run\n");
        }
    }

    @Test
    void failsSuiteThatRunsNoTest() throws Exception {
        assertThat(run("", "--thorough", "long").status()).isZero();
        writeScript("mvnw", ":");

        for (var empty : List.of(run("", "--thorough", "long"), run("", "--all", "-Dtest=Typo"), run(""))) {
            assertThat(empty.status()).isEqualTo(1);
            assertThat(empty.output()).endsWith("FAILED: no test has run\n");
        }
    }

    @Test
    void failsScriptWhenTestWasSkipped() throws Exception {
        writeScript("mvnw", "echo '<testcase name=\"a\"><skipped/></testcase>' >" + REPORT);

        var result = run("", "--quick");

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.output()).contains("these classes skipped tests:\n  example.LazyTest\n");
    }

    @Test
    void ignoresTestReportsFromEarlierRuns() throws Exception {
        write(REPORT, "<skipped/>");

        assertThat(run("", "--quick").status()).isZero();
    }

    @Test
    void failsScriptWhenMavenFails() throws Exception {
        writeScript("mvnw", "exit 1");

        assertThat(run("", "--quick").status()).isEqualTo(1);
    }

    @Test
    void runsTestsAndThenFailsWhenFormatCheckFails() throws Exception {
        writeScript("mvnw", "case $* in *spotless:check*) echo '[ERROR] A.java'; exit 1 ;; esac; " + PASSING_MAVEN);

        var result = run("", "--all");

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.output()).containsSubsequence(" verify ", "[ERROR] A.java\ntest: FAILED: the lint checks");
        assertThat(run("", "--lint").status()).isEqualTo(1);
        assertThat(run("").status()).isZero();
    }

    @Test
    void failsWhenStaticAnalysisFails() throws Exception {
        writeScript("mvnw", PASSING_MAVEN + "; case $* in *-Plint*) exit 1 ;; esac");

        assertThat(run("", "--all").status()).isEqualTo(1);
        assertThat(run("", "--lint").status()).isEqualTo(1);
        assertThat(run("").status()).isZero();
    }

    @Test
    void printsSlowestClassesAndNumberOfClusters() throws Exception {
        writeScript("mvnw", """
            printf '  <testcase name="a, b" classname="%s" time="%s"/>\\n' A 2.0 B 3.1 A 1,000.2 >REPORT
            printf '%s\\n' systemd kubeadm systemd >>"$FLEET_START_LOG"
            """.replace("REPORT", REPORT));

        assertThat(run("").output()).endsWith("""
            test: the slowest classes:
              1002 s  A
                 3 s  B
            test: clusters started: 3
                  1 kubeadm
                  2 systemd
            """);
    }

    @Test
    void runsOneThoroughPartByName() throws Exception {
        var unknown = run("", "--thorough", "lon");

        assertThat(run("", "--thorough").output()).isEqualTo("new never\nlong-ago 2020-01-01\nlong 2020-02-01\n");
        assertThat(run("", "--thorough", "long").output())
                .contains("-Dtest.groups=thorough -Pthorough -Dtest=UpgradeTest,SystemdTest -Dseed=2\n");
        assertThat(unknown.status()).isEqualTo(2);
        assertThat(unknown.output()).endsWith("use one of these parts: new long-ago long\n");
    }

    @Test
    void recordsDateOnlyWhenWholePartHasPassed() throws Exception {
        var before = Files.readString(checkout.resolve(PARTS));
        writeScript("bin/date", "echo 2030-01-01");

        run("", "--thorough", "long", "-Dseed=3");
        writeScript("mvnw", PASSING_MAVEN + "; exit 1");
        run("", "--thorough", "long");
        assertThat(checkout.resolve(PARTS)).hasContent(before);

        writeScript("mvnw", PASSING_MAVEN);
        run("", "--thorough", "long");
        assertThat(checkout.resolve(PARTS)).hasContent(before.replace("long 2020-02-01", "long 2030-01-01"));
    }

    @Test
    void runsOnlyTheQuickSuiteWithoutRoot() throws Exception {
        writeScript("bin/id", "echo 1000");

        assertThat(run("", "--quick").output()).contains("-Dtest.groups=!(slow | fleet | root)");
        assertThat(run("").status()).isEqualTo(2);
    }

    @Test
    void rejectsUnknownTestSuite() throws Exception {
        var result = run("", "--everything");

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.output()).startsWith("test: unknown argument: --everything\nUsage:");
    }

    private StubArchive.ProcessOutput run(String ci, String... arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of("./test"));
        command.addAll(List.of(arguments));
        var environment = Map.of("CI", ci, "PATH", checkout.resolve("bin") + ":" + System.getenv("PATH"));
        return StubArchive.run(checkout, environment, command.toArray(String[]::new));
    }

    private static String tag(String name) {
        return "@Tag(\"" + name + "\")\n";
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
