package dev.runbook.cli.morning;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.doctor.JsonDiagnosis;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.OperatorShell;
import dev.runbook.fleet.LoginAccount;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/** An operator who starts a recovery, and afterwards runs only commands that the output suggests. Each must work. */
final class MorningOperator {
    private static final int MAX_REPAIRS = 4;
    private static final Pattern CONNECTION_OPTION =
            Pattern.compile(" (-i|-o|--known-hosts|--cacert|--cert|--key|--endpoints|--encrypt-to) \\S+");
    private static final Pattern ALLOW = Pattern.compile("-e '?allow=(?:\\[\")?([\\w,-]+)");
    private static final Pattern CONTINUATION = Pattern.compile("continue with `(runbook [^`]+)`");
    private static final Pattern SURVIVOR = Pattern.compile("survivor=(\\w+)");
    private static final Pattern REJOINED = Pattern.compile("apply rejoin .*member=([\\w,]+)");

    private final OperatorShell shell;
    private final CliRunner runner;
    private final String connection;

    /** How long {@code doctor} may report problems that go away by themselves, such as a pod that is still starting. */
    private final Duration patience;

    private final List<String> transcript = new CopyOnWriteArrayList<>();

    MorningOperator(ControlPlane cluster, Path directory) throws IOException {
        shell = new OperatorShell(directory);
        runner = new CliRunner(directory.resolve("state"));
        shell.export("RUNBOOK_AGE_IDENTITY", directory.resolve(ScheduledBackups.IDENTITY));
        connection = " " + String.join(" ", cluster.connectionArguments(LoginAccount.ROOT));
        patience = Duration.ofSeconds(cluster.isStacked() ? 180 : 60);
    }

    CliResult run(String command) {
        return record(command, shell.execute(command));
    }

    private CliResult record(String command, CliResult result) {
        System.out.printf(
                "  status %d after %d ms: %s%n",
                result.exitCode(),
                result.elapsed().toMillis(),
                CONNECTION_OPTION.matcher(command).replaceAll(""));
        transcript.add("$ " + command + "\n" + result.toString().replaceAll("(?m)^.*\"type\":\"certificate\".*\n", ""));
        assertThat(result.exitCode()).as("the status of %s", command).isNotEqualTo(ExitCode.INTERNAL.number());
        return result;
    }

    CliResult runOnCluster(String command) {
        return run(command + connection);
    }

    static CliResult requireSuccess(CliResult result) {
        assertThat(result.exitCode()).as("the status of the last command").isZero();
        return result;
    }

    /** Runs a recovery. The operator means to go back in time, and so accepts the problems that a rejection names. */
    CliResult recover(String command) {
        var result = runOnCluster(command);
        var codes = ALLOW.matcher(result.toString())
                .results()
                .map(match -> match.group(1))
                .distinct()
                .toList();
        if (result.exitCode() == ExitCode.PREFLIGHT.number() && !codes.isEmpty()) {
            result = runOnCluster(command + " -e allow=" + String.join(",", codes));
        }
        // A revert asks for a survivor if most of the retained copies are on hosts that are down.
        var survivor = SURVIVOR.matcher(result.toString());
        if (result.exitCode() == ExitCode.PREFLIGHT.number() && survivor.find()) {
            result = runOnCluster(command + " -e " + survivor.group());
        }
        return requireSuccess(result);
    }

    /** Runs the rejoin that a recovery has printed, with a wait that is short enough for a test. */
    void followRejoinHint(CliResult recovery) {
        follow(OperatorShell.findCommand(recovery, "runbook apply rejoin"));
    }

    /** Starts the rejoin that a recovery has printed, and returns when that command waits for the hosts. */
    WaitingRejoin startRejoinHint(CliResult recovery) {
        var command = shortenWait(OperatorShell.findCommand(recovery, "runbook apply rejoin"));
        assertThat(command).as("the command that the recovery has printed").contains(" wait=");
        var words = List.of(OperatorShell.addConfirmation(command).split(" ", -1));
        var running = runner.startInBackground(words.subList(1, words.size()));
        running.awaitLine(Duration.ofMinutes(5), "Waiting for");
        return () -> finish(command, record(command, running.awaitResult(CliRunner.TIMEOUT)));
    }

    /** Closing waits for the end of the command, so that no command outlives its case. */
    interface WaitingRejoin extends AutoCloseable {
        @Override
        void close();
    }

    private static String shortenWait(String command) {
        return command.replace("wait=24h", "wait=5m");
    }

    private void follow(String command) {
        finish(command, run(shortenWait(command)));
    }

    private void finish(String command, CliResult first) {
        var result = first;
        var continuation = CONTINUATION.matcher(result.toString());
        // The only reasons to ask again are a confirmation from before the hosts returned, and a loss of old writes.
        boolean mayAsk = command.contains("wait=") || result.stderr().contains("[old-writes-lost]");
        if (mayAsk && result.exitCode() == ExitCode.STUCK.number() && continuation.find()) {
            assertThat(continuation.group(1))
                    .as("the command after all hosts have returned")
                    .doesNotContain("wait=");
            result = run(continuation.group(1));
        }
        requireSuccess(result);
    }

    /**
     * Follows {@code doctor} until a goal is reached.
     *
     * @param keptHosts the hosts of the side that the operator has decided to keep. If the list is empty, the operator
     *     trusts the first advice.
     */
    void followDoctorUntil(BooleanSupplier isDone, List<String> keptHosts) throws InterruptedException {
        int repairs = 0;
        long deadline = System.nanoTime() + patience.toNanos();
        while (!isDone.getAsBoolean()) {
            var script = chooseRepair(diagnose(), keptHosts);
            if (script.isPresent()) {
                assertThat(++repairs).as("the number of repairs").isLessThanOrEqualTo(MAX_REPAIRS);
                script.get().lines().forEach(this::follow);
                deadline = System.nanoTime() + patience.toNanos();
            } else {
                pauseBefore(deadline, "doctor suggests a command that keeps the chosen side");
            }
        }
    }

    void awaitHealthyDiagnosis() throws InterruptedException {
        long deadline = System.nanoTime() + patience.toNanos();
        while (!diagnose().isHealthy()) {
            pauseBefore(deadline, "doctor calls the cluster healthy");
        }
    }

    private static void pauseBefore(long deadline, String expectation) throws InterruptedException {
        assertThat(System.nanoTime() < deadline).as(expectation).isTrue();
        Thread.sleep(Duration.ofSeconds(3));
    }

    private JsonDiagnosis diagnose() {
        return JsonDiagnosis.parse(runOnCluster("runbook doctor --json --duration 0s"));
    }

    private static Optional<String> chooseRepair(JsonDiagnosis diagnosis, List<String> keptHosts) {
        for (var cause : diagnosis.causes()) {
            for (var step : cause.steps()) {
                if (cause.isError() && step.isRepair() && (keptHosts.isEmpty() || keeps(step.script(), keptHosts))) {
                    return Optional.of(step.script());
                }
            }
        }
        return Optional.empty();
    }

    private static boolean keeps(String script, List<String> hosts) {
        var survivor = SURVIVOR.matcher(script);
        if (survivor.find()) {
            return hosts.contains(survivor.group(1));
        }
        var rejoined = REJOINED.matcher(script);
        return !rejoined.find() || !List.of(rejoined.group(1).split(",", -1)).containsAll(hosts);
    }

    /** Returns every command with its output. */
    String transcript() {
        return String.join("", transcript);
    }
}
