package dev.runbook.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.CommandText;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ClusterShell;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.OperatorShell;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs {@code runbook doctor} on a test cluster, and pastes the commands that it prints into a shell. */
record Operator(ControlPlane cluster, LoginAccount login, Path directory, Optional<EvidenceRecorder> recorder) {
    private static final String COMMAND_INDENT = "    ";

    Operator(ControlPlane cluster, LoginAccount login, Path directory) {
        this(cluster, login, directory, Optional.empty());
    }

    /** The text output of a diagnosis. */
    record Report(String text) {
        List<String> listCauses() {
            return text.lines()
                    .filter(line -> line.matches("(Cause|Warning) \\d+: .*"))
                    .map(line -> line.split(": ", 2)[1])
                    .toList();
        }

        /** Returns the commands of each step that has commands, as shell scripts. */
        List<String> listScripts() {
            return Stream.of(text.split("(?m)^  (Next|Otherwise): ", -1))
                    .map(step -> step.lines()
                            .filter(line -> line.startsWith(COMMAND_INDENT))
                            .collect(Collectors.joining("\n")))
                    .filter(script -> !script.isEmpty())
                    .toList();
        }
    }

    CliRunner program() {
        return new CliRunner(directory.resolve("state"));
    }

    /** Runs the command without the latency measurement, unless the arguments set a duration. */
    CliResult runDoctor(String... arguments) {
        var all = new ArrayList<>(List.of("doctor"));
        all.addAll(cluster.connectionArguments(login));
        all.addAll(List.of(arguments));
        if (!all.contains("--duration")) {
            all.addAll(List.of("--duration", "0s"));
        }
        var result = new CliRunner(program().state()).run(all);
        System.out.println(result);
        var causes = new Report(result.stdout()).listCauses();
        // The recorder measures no latencies.
        if (recorder.isPresent() && !causes.isEmpty() && all.contains("0s")) {
            recorder.get().recordFault(all.subList(1, all.size()), causes);
        }
        return result;
    }

    /** Asserts that the command reports exactly the given causes, each of which is a regular expression. */
    Report expectCauses(List<String> patterns, String... arguments) {
        var report = new Report(runDoctor(arguments).expect(ExitCode.CHANGES).stdout());
        assertThat(String.join("\n", report.listCauses())).as(report.text()).matches(String.join("\n", patterns));
        return report;
    }

    Report expectCause(String pattern, String... arguments) {
        return expectCauses(List.of(pattern), arguments);
    }

    /** Runs the printed commands in a shell, in which {@code runbook} answers its confirmation prompt with yes. */
    String paste(String script) throws IOException {
        if (script.lines().allMatch(line -> line.strip().startsWith("runbook "))) {
            // These commands need no process of their own.
            var shell = new OperatorShell(directory);
            var printed = new StringBuilder();
            script.lines()
                    .forEach(line -> printed.append(shell.run(line.strip()).stdout()));
            return printed.toString();
        }
        var environment = Map.of(
                "RUNBOOK_STATE",
                program().state().toString(),
                "RUNBOOK_HOME",
                CliRunner.home().toString());
        return new ClusterShell(directory, environment)
                .run("exec </dev/null\nrunbook() { " + CommandText.formatCommandLine(CliRunner.launcher())
                        + " \"$@\" $([ \"$1\" = snapshot ] || echo --yes) >&2; }\n" + script);
    }

    /** Runs the first printed step, and asserts that the cluster is healthy afterwards. */
    void followFirstStep(Report report) throws IOException {
        paste(report.listScripts().getFirst());
        expectHealthy();
    }

    /** Asserts a healthy diagnosis. After a repair, Kubernetes needs time to elect leaders and to report ready pods. */
    void expectHealthy() {
        cluster.awaitHealthy();
        awaitHealthyDiagnosis();
    }

    void awaitHealthyDiagnosis() {
        var deadline = Instant.now().plusSeconds(cluster.isStacked() ? 180 : 0);
        var result = runDoctor();
        while (result.exitCode() != 0 && Instant.now().isBefore(deadline)) {
            result = runDoctor();
        }
        assertThat(result.expect(ExitCode.DONE).stdout()).startsWith("Healthy: ");
    }

    /** Gives a host another address, as a new DHCP lease does, and updates /etc/hosts, the inventory and the known hosts. */
    void changeAddress(TestClusterNode node, String from, String to) throws IOException {
        node.exec("ip address del %s/24 dev eth0 && ip address add %s/24 dev eth0".formatted(from, to))
                .requireSuccess("change the address");
        if (cluster.isStacked()) {
            // The kubelet needs the default route, which the kernel removes with the last address.
            node.exec("ip route replace default dev eth0").requireSuccess("restore the default route");
        }
        var old = "\\b" + from.replace(".", "[.]") + "\\b";
        for (var host : cluster.fleet().nodes()) {
            host.exec("hosts=$(sed 's/%s/%s/' /etc/hosts) && echo \"$hosts\" >/etc/hosts".formatted(old, to))
                    .requireSuccess("update /etc/hosts");
        }
        for (var file : List.of(
                cluster.fleet().inventory(login), cluster.fleet().directory().resolve("known_hosts"))) {
            Files.writeString(file, Files.readString(file).replaceAll(old, to));
        }
    }

    /** Waits until a shell command succeeds on a host. */
    static void awaitSuccess(TestClusterNode node, String command) {
        node.exec(Duration.ofMinutes(2), "until " + command + "; do sleep 0.3; done")
                .requireSuccess("wait for " + command);
    }
}
