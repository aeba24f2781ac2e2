package dev.runbook.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.AnsibleAnswers;
import dev.runbook.AnsibleBinary;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.runs.RunResult;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.runtime.execute.RunOutcome;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.core.type.TypeReference;

/**
 * Compares the commands that generated playbooks run on three hosts with those that ansible-core runs. The property
 * {@code traces} sets the number of playbooks, and {@code seed} the seed of the first.
 */
@Tag("slow")
@Tag("ansible")
class TraceDifferentialTest extends LocalShellsTestBase {
    private static final Pattern SHARED_FAILURE = Pattern.compile("also fail (\\w),");
    private static final Pattern FAILED_HOST = Pattern.compile("(?m)^(\\w) +: ok=.* failed=[1-9]");

    /** What Ansible has done: the log of each host, the hosts with a failure that nothing has handled, and the recap. */
    private record Trace(Map<String, List<String>> logs, List<String> failedHosts, List<String> recap) {}

    @RegisterExtension
    private final AnsibleAnswers ansible = new AnsibleAnswers(List.of("seed", "traces"), List.of());

    @Test
    void runsTheSameCommandsWithTheSameValuesOnEveryHost() throws Exception {
        writeInventory();
        long first = Long.getLong("seed", 1);
        var playbooks = new ArrayList<Path>();
        for (int number = 0; number < Integer.getInteger("traces", 5); number++) {
            playbooks.add(writePlaybook(first + number));
        }
        var traces = ansible.askAll(
                playbooks, TraceDifferentialTest::describe, new TypeReference<Trace>() {}, this::runAnsible);
        var different = new ArrayList<Path>();
        int failing = 0;
        for (int index = 0; index < playbooks.size(); index++) {
            var playbook = playbooks.get(index);
            var expected = traces.get(index);
            failing += expected.failedHosts().isEmpty() ? 0 : 1;
            try {
                compare(playbook, expected);
            } catch (AssertionError e) {
                different.add(playbook.getFileName());
                System.out.printf(
                        "seed %s differs:%n%s%s%n%s%n",
                        playbook.getFileName(),
                        Files.readString(playbook.resolve("site.yml")),
                        expected,
                        e.getMessage());
            }
        }
        System.out.printf("%d playbooks, %d with an unhandled failure%n", playbooks.size(), failing);
        assertThat(different).as("seeds with another trace").isEmpty();
    }

    /** Returns the seed, which is the name of the playbook's directory, and the generated files. */
    private static String describe(Path playbook) {
        long seed = Long.parseLong(playbook.getFileName().toString());
        return "seed " + seed + " on " + TraceGenerator.HOSTS + ": " + TraceGenerator.generate(seed);
    }

    private List<Trace> runAnsible(List<Path> playbooks) throws IOException, InterruptedException {
        var traces = new ArrayList<Trace>();
        for (var playbook : playbooks) {
            traces.add(recordTrace(playbook));
            System.out.printf("Ansible has run %d of %d playbooks%n", traces.size(), playbooks.size());
        }
        return traces;
    }

    private void compare(Path playbook, Trace expected) throws Exception {
        problems.clear();
        // With one state directory, a playbook would take over the handlers that the one before it has left due.
        engine = new Engine(RunStore.forDirectory(playbook.resolve("state")), engine.connector(), engine.clock());
        RunResult result;
        try (var plan = prepare(Files.readString(playbook.resolve("site.yml")))) {
            assertThat(takeLogs(playbook).values()).as("logs after planning").allMatch(List::isEmpty);
            result = engine.apply(plan, listener);
        }
        var outcome = result.outcome();
        var logs = takeLogs(playbook);
        // Ansible's recap does not count a host that fails only because a task with run_once has failed on another
        // host.
        // If the run names such a host, Ansible must have stopped that host at the same command.
        var failedHosts = new ArrayList<>(expected.failedHosts());
        SHARED_FAILURE.matcher(outcome.toString()).results().forEach(match -> failedHosts.add(match.group(1)));
        if (failedHosts.isEmpty()) {
            assertThat(logs).as("%s", outcome).isEqualTo(expected.logs());
            assertThat(outcome).isInstanceOf(RunOutcome.SuccessOutcome.class);
            assertThat(listRecapRows(result)).as("the recap").isEqualTo(expected.recap());
            return;
        }
        assertThat(outcome).isInstanceOfAny(RunOutcome.RolledBackOutcome.class, RunOutcome.StoppedOutcome.class);
        // Ansible continues on the other hosts. Here, they stop too, and only run their "always" sections.
        for (var host : TraceGenerator.HOSTS) {
            assertThat(dropCommonPrefix(
                            logs.getOrDefault(host, List.of()), expected.logs().getOrDefault(host, List.of())))
                    .as("commands of %s after the failure, in %s", host, logs)
                    .allMatch(line -> line.startsWith(TraceGenerator.ALWAYS));
        }
        assertThat(failedHosts)
                .as("the host that failed first has run all of its commands, in %s", logs)
                .anyMatch(host -> hasRunAllCommands(
                        logs.getOrDefault(host, List.of()), expected.logs().getOrDefault(host, List.of())));
    }

    /** Compares the logs of a failed host. As documented, only Ansible runs the second item of the loop that has failed. */
    private static boolean hasRunAllCommands(List<String> actual, List<String> expected) {
        var withoutSecondItem = new ArrayList<>(expected);
        var forward = actual.stream()
                .filter(line -> !line.startsWith(TraceGenerator.ALWAYS))
                .toList();
        if (!forward.isEmpty() && forward.getLast().endsWith("-1")) {
            var failedTask = listCommands(forward).getLast();
            withoutSecondItem.removeIf(line -> line.startsWith(failedTask) && line.endsWith("-2"));
        }
        return listCommands(actual).equals(listCommands(withoutSecondItem));
    }

    private static List<String> dropCommonPrefix(List<String> actual, List<String> expected) {
        int common = 0;
        while (common < Math.min(actual.size(), expected.size())
                && actual.get(common).equals(expected.get(common))) {
            common++;
        }
        return actual.subList(common, actual.size());
    }

    /** Leaves out the values, which an {@code always} section may take from a host that only Ansible has continued. */
    private static List<String> listCommands(List<String> log) {
        return log.stream()
                .map(line -> line.substring(0, line.indexOf(" with")))
                .toList();
    }

    private void writeInventory() throws IOException {
        var inventory = new StringBuilder("all:\n  vars: {ansible_connection: local}\n  hosts:\n");
        for (var host : TraceGenerator.HOSTS) {
            var python = Files.writeString(
                    directory.resolve("python-" + host),
                    "#!/bin/sh\nTEST_HOST=" + host + " exec /usr/bin/python3 \"$@\"\n");
            Files.setPosixFilePermissions(python, PosixFilePermissions.fromString("rwx------"));
            inventory.append("    %s: {ansible_python_interpreter: %s}\n".formatted(host, python));
        }
        Files.writeString(directory.resolve("inventory.yml"), inventory);
    }

    private Path writePlaybook(long seed) throws IOException {
        var playbook = Files.createDirectory(directory.resolve(Long.toString(seed)));
        for (var file : TraceGenerator.generate(seed).entrySet()) {
            Files.writeString(playbook.resolve(file.getKey()), file.getValue().replace("DIR", playbook.toString()));
        }
        for (var host : TraceGenerator.HOSTS) {
            Files.createFile(playbook.resolve(host + ".log"));
        }
        return playbook;
    }

    /** Returns the log of each host, and empties the files. */
    private static Map<String, List<String>> takeLogs(Path playbook) throws IOException {
        var logs = new TreeMap<String, List<String>>();
        for (var host : TraceGenerator.HOSTS) {
            var file = playbook.resolve(host + ".log");
            logs.put(host, Files.readAllLines(file));
            Files.writeString(file, "");
        }
        return logs;
    }

    /** Each playbook has its own process, because the recap and some variables carry over to the next playbook. */
    private Trace recordTrace(Path playbook) throws IOException, InterruptedException {
        var builder = new ProcessBuilder(
                        AnsibleBinary.find(), "-i", directory + "/inventory.yml", playbook + "/site.yml")
                .redirectErrorStream(true);
        builder.environment()
                .putAll(Map.of("LC_ALL", "C.UTF-8", "ANSIBLE_HOME", directory + "/ansible", "ANSIBLE_PIPELINING", "1"));
        var process = builder.start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s", output).isIn(0, 2);
        assertThat(output).contains("PLAY RECAP");
        var failed = FAILED_HOST.matcher(output).results().map(match -> match.group(1));
        return new Trace(takeLogs(playbook), failed.toList(), AnsibleBinary.listRecapRows(output));
    }
}
