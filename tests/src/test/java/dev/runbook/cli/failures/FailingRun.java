package dev.runbook.cli.failures;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.KilledController;
import dev.runbook.engine.controller.caller.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.regex.Pattern;

/**
 * One run of a playbook with a fault, on new hosts. Each method runs a command, and checks its result and the hosts
 * against {@link DesignRules}.
 */
final class FailingRun implements AutoCloseable {
    /** Matches the hosts, the first argument and the step of a command whose outcome is unknown. */
    private static final Pattern UNKNOWN_OUTCOME = Pattern.compile(
            "(?m)^ +([a-c, ]+): may have run (?:.*?(?:task|load) (\\S+?)[ `])?.*\\[task \"([^\"]+)\".*, (\\d+):[a-c]]");

    /** A last play, which no failing run reaches. Its tasks manage and read the files that the operator writes. */
    private static final String LAST_PLAY = """
            - hosts: all
              gather_facts: false
              tasks:
                - {name: extend, lineinfile: {path: /srv/files/notes, line: managed, create: true}}
                - {name: quote, command: /opt/bin/task quote append /srv/files/notes}
                - {name: once, command: /opt/bin/task once append /none, args: {creates: /srv/files/done}}
            """;

    /** Makes the same changes for Ansible as {@link #editPlaybookAndHosts} makes to the hosts. */
    private static final String OPERATOR_PLAY = """
            - hosts: all
              gather_facts: false
              tasks:
                - {name: operator, copy: {dest: "/srv/files/{{ item }}", content: "by hand\\n", mode: '0644'}, loop: [notes, done]}
            """;

    private final Failure failure;
    private final DesignRules rules;
    private final BootedHosts hosts;
    private final SortedMap<String, String> initial;
    private final Path playbook;
    private final Path inventory;
    private final CliRunner cli;

    /** Everything that is needed to understand a failed check. */
    private final StringBuilder transcript = new StringBuilder();

    private String runId = "";
    private boolean isEdited;

    /** A fault that makes a playbook fail, and Ansible's run with that fault. */
    record Failure(Fault fault, AnsibleRun ansible, DesignRules rules) {}

    FailingRun(Path parent, Path image, Failure failure) throws IOException {
        this.failure = failure;
        rules = failure.rules();
        var directory = Files.createTempDirectory(parent, "run");
        cli = new CliRunner(directory.resolve("state"));
        playbook = Files.writeString(
                directory.resolve("site.yml"), rules.playbook().text());
        hosts = new BootedHosts(image);
        inventory = hosts.writeInventory(directory);
        initial = hosts.readFiles();
        failure.fault().inject(hosts);

        transcript.append(failure.fault()).append('\n').append(rules.playbook().text());
        for (var task : failure.ansible().tasks()) {
            transcript.append("Ansible: %s %s%n".formatted(task.name(), task.outcomes()));
        }
    }

    /** Prepares for {@link #editPlaybookAndHosts}, and returns the playbook with which Ansible must reach the same end. */
    Playbook addLastPlay() throws IOException {
        var own = rules.playbook();
        Files.writeString(playbook, own.text() + LAST_PLAY);
        return new Playbook(own.seed(), own.text() + OPERATOR_PLAY + LAST_PLAY, own.tasks(), own.faults());
    }

    /** Applies the playbook, and returns the exit status. */
    int apply() throws IOException {
        var result = run("apply", playbook.toString(), "-i", inventory.toString());
        checkHostsAfterFailure();
        runId = result.runId();
        checkResultOfFailure(result);
        checkWayBack(result);
        return result.exitCode();
    }

    /** Compares the outcome with what the plan has said about the steps since the last checkpoint. */
    private void checkWayBack(CliResult result) {
        var plan = result.stdout().split("\nWay back: ", 2);
        var statements = plan[1].lines().takeWhile(line -> !line.isBlank()).toList();
        long checkpoints = rules.kept().stream()
                .filter(task -> rules.playbook().task(task.name()).isCheckpoint())
                .count();
        // The plan describes the later checkpoints only in general.
        if (checkpoints > 1
                || (checkpoints == 1
                        && !rules.playbook().task(rules.kept().getLast().name()).isCheckpoint())) {
            return;
        }
        var statement = statements.get(statements.getFirst().contains("Ctrl-C") ? 0 : (int) checkpoints);
        var limits = Pattern.compile("(?:before|certain once) task \"([\\w-]+)")
                .matcher(statement)
                .results()
                .map(match -> match.group(1))
                .toList();
        if (result.exitCode() == ExitCode.STUCK.number()) {
            var order = Pattern.compile("(?m)^ +- ([\\w-]+)")
                    .matcher(plan[0])
                    .results()
                    .map(match -> match.group(1))
                    .toList();
            check(
                    !limits.isEmpty()
                            && order.subList(
                                            0,
                                            order.lastIndexOf(rules.findPreventingCommand()
                                                            .orElseThrow())
                                                    + 1)
                                    .contains(limits.getFirst()),
                    "the plan has promised a rollback: " + statement);
        } else if (statement.contains("has started")) {
            // A command that could not be started reports no change.
            check(
                    rules.sinceCheckpoint().stream()
                            .noneMatch(task -> task.name().equals(limits.getLast())
                                    && task.outcomes().values().stream().anyMatch(AnsibleRun.Outcome::isChanged)),
                    "the plan has announced a stop: " + statement);
        }
    }

    /**
     * Kills the controller after an event of the failing run, and resumes the run while the fault is still present.
     *
     * @return whether the run had ended, so that there is no later event
     */
    boolean applyWithKill(int event) throws IOException, UsageException {
        var controller = new KilledController(cli.state(), playbook, inventory, event);
        runId = controller.apply();
        transcript.append("apply was ").append(controller).append('\n');
        if (!controller.hasEndedRun()) {
            checkResultOfFailure(resumeAfterKill());
        }
        checkHostsAfterFailure();
        return controller.hasEndedRun();
    }

    void removeFault() throws IOException {
        failure.fault().remove(hosts);
    }

    /**
     * Does what an operator may do during a stop, namely edits the failed task, adds a task after the others, and writes the files on which the last play depends.
     */
    void editPlaybookAndHosts() throws IOException {
        var edited = new StringBuilder("# Every task has moved to another line.\n");
        for (var line : Files.readAllLines(playbook)) {
            boolean hasFailed = line.contains("{name: " + rules.failedTask() + ",");
            edited.append(
                            hasFailed
                                    ? line.replaceAll("/(opt|run)/(?!faults)", "/$1/./")
                                            .replace("test -e", "test -f")
                                            .replace("{name: tool}", "{name: [tool], state: present}")
                                    : line)
                    .append('\n');
        }
        edited.append("    - {name: added, copy: {dest: /run/added, content: x}}\n");
        Files.writeString(playbook, edited);
        transcript.append(edited);
        for (var host : BootedHosts.NAMES) {
            for (var name : List.of("notes", "done")) {
                var file = Files.writeString(hosts.resolve(host, "/srv/files/" + name), "by hand\n");
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
            }
        }
        isEdited = true;
    }

    private void checkEdits() throws IOException {
        for (var host : BootedHosts.NAMES) {
            check(Files.exists(hosts.resolve(host, "/run/added")), "the added task has not run on " + host);
        }
    }

    /** Resumes the run, which must end like Ansible's run without a fault. */
    void resume(AnsibleRun reference) throws IOException, InterruptedException {
        var result = resumeWithConsent(List.of());
        // Only an `always` section starts this unit, and a resume within its block then needs the operator's consent.
        if (result.exitCode() != ExitCode.DONE.number()
                && result.toString().contains("expect agent.service to be stopped")) {
            result = resumeWithConsent(List.of("unit-running"));
        }
        if (result.exitCode() != ExitCode.DONE.number() && result.toString().contains("`dpkg --configure -a`")) {
            for (var host : failure.fault().hosts()) {
                hosts.configurePackages(host);
            }
            result = resumeWithConsent(List.of());
        }
        checkStatus(result, List.of(ExitCode.DONE));
        checkHostsAfterSuccess(reference);
    }

    /** Like {@link #applyWithKill}, for {@link #resume}. */
    boolean resumeWithKill(int event, AnsibleRun reference) throws IOException, UsageException {
        var controller = new KilledController(cli.state(), playbook, inventory, event);
        controller.resume(runId);
        transcript.append("resume was ").append(controller).append('\n');
        if (!controller.hasEndedRun()) {
            checkStatus(resumeAfterKill(), List.of(ExitCode.DONE));
        }
        checkHostsAfterSuccess(reference);
        return controller.hasEndedRun();
    }

    /** Resumes the run. If it asks whether a command has completed, looks that up on the host and answers. */
    private CliResult resumeAfterKill() throws IOException {
        var result = resumeWithConsent(List.of());
        var answers = new ArrayList<String>();
        for (var question : UNKNOWN_OUTCOME.matcher(result.stdout()).results().toList()) {
            for (var host : question.group(1).split(", ", -1)) {
                // Without a terminal, the question omits the text of a command, which logs the name of its task.
                var name = question.group(2) == null
                        ? question.group(3).replace("reload-balancer", "proxy")
                        : question.group(2);
                boolean isDone = hosts.readCommands().contains(host + ":" + name);
                answers.add((isDone ? "--assume-done=" : "--assume-not-done=") + question.group(4) + ":" + host);
            }
        }
        if (answers.isEmpty()) {
            return result;
        }
        return resumeWithConsent(List.of(), answers.toArray(String[]::new));
    }

    /** Accepts the refusals that do not depend on the hosts, one at a time and only after the resume has named them. */
    private CliResult resumeWithConsent(List<String> accepted, String... options) throws IOException {
        var arguments = new ArrayList<>(List.of("resume", runId));
        arguments.addAll(List.of(options));
        if (!accepted.isEmpty()) {
            arguments.addAll(List.of("-e", "allow=" + String.join(",", accepted)));
        }
        var result = run(arguments.toArray(String[]::new));
        for (var code : List.of("always-has-run", "read-not-repeated")) {
            if (!accepted.contains(code) && result.toString().contains(code)) {
                var more = new ArrayList<>(accepted);
                more.add(code);
                return resumeWithConsent(more, options);
            }
        }
        return result;
    }

    private void checkHostsAfterFailure() throws IOException {
        if (rules.mustStop()) {
            checkFiles(rules.predictStop(initial));
            checkCommands(hosts.readCommands(), failure.ansible().commands());
        } else {
            checkFiles(rules.predictRollback(initial));
        }
    }

    private void checkResultOfFailure(CliResult result) {
        checkStatus(result, rules.listAllowedStatuses());
        if (!rules.mustStop()) {
            return;
        }
        var names = new ArrayList<>(List.of("runbook resume " + runId, rules.failedTask()));
        names.add(rules.findPreventingCommand().orElseThrow());
        names.addAll(rules.listDueHandlers());
        names.addAll(rules.listStoppedServices(initial));
        var summary = result.stdout().substring(result.stdout().lastIndexOf("\nRecap:") + 1);
        names.removeIf(
                name -> Pattern.compile("\\b" + name + "\\b").matcher(summary).find());
        check(names.isEmpty(), "the result does not name " + names);
    }

    private void checkHostsAfterSuccess(AnsibleRun reference) throws IOException {
        if (isEdited) {
            checkEdits();
        }
        checkFiles(AnsibleRun.applyChanges(initial, reference.tasks()));
        // A run that has gone back to a checkpoint repeats the commands that follow it.
        if (rules.mustStop()) {
            var expected = new ArrayList<>(reference.commands());
            expected.addAll(rules.listCleanupCommands());
            checkCommands(
                    hosts.readCommands().stream().sorted().toList(),
                    expected.stream().sorted().toList());
        }
    }

    private void checkStatus(CliResult result, List<ExitCode> allowed) {
        check(
                allowed.stream().anyMatch(status -> status.number() == result.exitCode()),
                "the exit status is " + result.exitCode() + " instead of " + allowed);
    }

    private void checkFiles(SortedMap<String, String> expected) throws IOException {
        var differences = new ArrayList<String>();
        for (var change : AnsibleRun.findChanges(expected, hosts.readFiles()).entrySet()) {
            differences.add("%s is <%s> instead of <%s>"
                    .formatted(
                            change.getKey(),
                            change.getValue(),
                            expected.getOrDefault(change.getKey(), AnsibleRun.ABSENT))
                    .replace("\n", "\\n"));
        }
        check(differences.isEmpty(), String.join("\n", differences));
    }

    private void checkCommands(List<String> actual, List<String> expected) {
        check(actual.equals(expected), "the hosts have run " + actual + " instead of " + expected);
    }

    private void check(boolean holds, String violation) {
        assertThat(holds).withFailMessage("%s%n%s", violation, transcript).isTrue();
    }

    private CliResult run(String... arguments) {
        var confirmed = new ArrayList<>(List.of(arguments));
        confirmed.add("--yes");
        var result = cli.run(confirmed);
        transcript.append("$ runbook %s%n%s".formatted(String.join(" ", confirmed), result));
        return result;
    }

    @Override
    public void close() throws IOException {
        hosts.close();
    }
}
