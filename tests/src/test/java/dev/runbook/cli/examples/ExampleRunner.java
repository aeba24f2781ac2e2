package dev.runbook.cli.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestClusterNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Runs the example runbooks on a real control plane.
 *
 * @param directory the directory for the controller's state
 */
record ExampleRunner(ControlPlane cluster, Path directory) {
    static Path resolveExample(String name) {
        return CliRunner.shippedRunbook("examples/" + name + ".yml");
    }

    static String runOn(TestClusterNode node, String script) {
        return node.exec("set -eu\n" + script).requireSuccess("'" + script + "' on " + node.name());
    }

    /** Returns the hosts in the order of a serial block, which is the inventory order with the etcd leader last. */
    List<TestClusterNode> listHostsInSerialOrder() {
        var isLeader = cluster.mapNodes(node -> cluster.fleet()
                .runEtcdctl(node, "endpoint", "status")
                .requireSuccess("query the status of " + node.name())
                .contains(", true, "));
        return cluster.fleet().nodes().stream()
                .sorted(Comparator.comparing(node -> isLeader.getOrDefault(node.name(), false)))
                .toList();
    }

    CliResult apply(Path runbook, String... options) {
        return createCli().run(buildApplyArguments(runbook, options));
    }

    List<String> buildApplyArguments(Path runbook, String... options) {
        var arguments = new ArrayList<>(List.of("apply", runbook.toString(), "-y"));
        arguments.addAll(cluster.connectionArguments(LoginAccount.ROOT));
        arguments.addAll(List.of(options));
        return arguments;
    }

    /**
     * Applies an example that is expected to fail, and checks that it pauses at a checkpoint with a healthy cluster.
     */
    CliResult applyUntilPause(String example, String... options) {
        var result = apply(resolveExample(example), options).expect(ExitCode.INTERRUPTED);
        assertThat(result.stdout()).contains("rolled back to its last checkpoint");
        cluster.awaitHealthy();
        return result;
    }

    /** Resumes a paused run, and checks that it finishes with a healthy cluster. */
    CliResult resume(CliResult paused, String... options) {
        var result = createCli()
                .run(cluster.argumentsForRun("resume", paused.runId(), options))
                .expect(ExitCode.DONE);
        cluster.awaitHealthy();
        return result;
    }

    CliRunner createCli() {
        return new CliRunner(directory.resolve("state"));
    }
}
