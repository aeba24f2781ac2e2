package dev.runbook.cli.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Simulates failures in the example runbooks, and checks that the simulation detects deliberately introduced mistakes.
 */
@Tag("slow")
class ExampleProofTest {
    @TempDir
    private Path directory;

    @Test
    void findsNoProblemsInAnyExample() throws IOException {
        var arguments = new ArrayList<>(List.of("validate", "--strict", "-i", "simulated"));
        try (var files = Files.list(CliRunner.shippedRunbook("examples"))) {
            files.map(Path::toString).filter(file -> file.endsWith(".yml")).forEach(arguments::add);
        }

        var result = new CliRunner(directory).run(arguments).expect(ExitCode.DONE);

        assertThat(result.stderr().lines().filter(line -> line.contains("no problems found")))
                .hasSize(7);
    }

    /** Simulated hosts do not run commands. Only the thorough tests run these examples on real hosts. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        enable-audit-policy    | {}
        haproxy-rolling-change | {balancer: cp1}
        patch-and-reboot       | {}
        upgrade-kubernetes     | {from: 1.33.4, to: 1.34.3, backup: backup.db}
        """)
    void completesOnSimulatedHosts(String example, String inputs) {
        var runbook = ExampleRunner.resolveExample(example).toString();

        new CliRunner(directory.resolve("state"))
                .run(directory, Map.of(), List.of("apply", runbook, "-i", "simulated", "-y", "-e", inputs))
                .expect(ExitCode.DONE);
    }

    @Test
    void readmeAndTutorialShowTextbookRestore() throws IOException {
        var example = Files.readString(ExampleRunner.resolveExample("textbook-restore"));

        assertThat(example.lines()).hasSizeLessThanOrEqualTo(25);
        for (var page : List.of("README.md", "docs/tutorial.md")) {
            assertThat(Files.readString(CliRunner.home().resolve(page)))
                    .contains(example.substring(example.indexOf("hosts: etcd")));
        }
    }

    @Test
    void readmeStatesCorrectLineCountForEveryExample() throws IOException {
        var readme = Files.readString(CliRunner.shippedRunbook("examples/README.md"));
        var rows = Pattern.compile("(?m)^\\| \\[([\\w-]+)\\.yml][^|]*\\|[^|]*\\| (\\d+) \\| (\\d+) \\|")
                .matcher(readme)
                .results()
                .toList();

        assertThat(rows)
                .hasSize(5)
                .allSatisfy(row -> assertThat(Files.readAllLines(ExampleRunner.resolveExample(row.group(1))))
                        .filteredOn(line -> !line.matches("\\s*(#.*)?"))
                        .hasSize(Integer.parseInt(row.group(2)))
                        .hasSizeLessThan(Integer.parseInt(row.group(3))));
        assertThat(Files.readAllLines(ExampleRunner.resolveExample("restore-with-notifications")))
                .hasSizeLessThanOrEqualTo(30);
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        enable-audit-policy        | {}
        haproxy-rolling-change     | {balancer: localhost}
        patch-and-reboot           | {}
        restore-with-notifications | {webhook: 'https://hooks.example/secret'}
        textbook-restore           | {}
        upgrade-kubernetes         | {from: 1.33.4, to: 1.34.3}
        """)
    void findsNoViolations(String example, String inputs) {
        var result = prove(ExampleRunner.resolveExample(example), inputs).expect(ExitCode.DONE);

        assertThat(result.stdout()).contains(" 0 violations");
    }

    @Tag("thorough")
    @Test
    void reportsMissingCheckpointInBrokenRunbook() throws IOException {
        assertThat(proveVariant("      - checkpoint:\n", "")).contains("VIOLATION: missing checkpoint");
    }

    @Tag("thorough")
    @Test
    void reportsQuorumLossInBrokenRunbook() throws IOException {
        var variant = Files.readString(ExampleRunner.resolveExample("haproxy-rolling-change"))
                .replace("serial: 1", "serial: 2")
                .replaceFirst(" +- restart-etcd: .*\n", """
                    - command: {argv: [systemctl, stop, etcd], undo: [systemctl, start, etcd]}
                      allow: [{rule: RB119, reason: The simulation must find the outage.}]
                    - command: {argv: [systemctl, start, etcd], undo: [systemctl, stop, etcd]}
                    """.indent(6));
        var inventory = Files.writeString(directory.resolve("external.yml"), """
            etcd:
              vars: {ansible_connection: simulated}
              hosts: {etcd1: {ansible_host: 192.0.2.1}, etcd2: {ansible_host: 192.0.2.2}, etcd3: {ansible_host: 192.0.2.3}}
            """);
        var runbook = Files.writeString(directory.resolve("variant.yml"), variant);

        var result = new CliRunner(directory.resolve("state"))
                .run("prove", runbook.toString(), "-i", inventory.toString(), "-e", "balancer=localhost");

        assertThat(result.stdout() + result.stderr()).contains("VIOLATION: unplanned downtime", "etcd loses quorum");
    }

    /**
     * Runs {@code runbook prove} on a copy of the patch-and-reboot example in which the given text is replaced, and
     * returns the output.
     */
    private String proveVariant(String text, String replacement) throws IOException {
        var example = Files.readString(ExampleRunner.resolveExample("patch-and-reboot"));
        assertThat(example).contains(text);
        var result =
                prove(Files.writeString(directory.resolve("variant.yml"), example.replace(text, replacement)), "{}");
        assertThat(result.exitCode()).as("%s", result).isNotZero();
        return result.stdout() + result.stderr();
    }

    private CliResult prove(Path runbook, String inputs) {
        return new CliRunner(directory.resolve("state")).run("prove", runbook.toString(), "-e", inputs);
    }
}
