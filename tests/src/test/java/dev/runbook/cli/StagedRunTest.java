package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ClusterShell;
import dev.runbook.cli.testing.LocalHostInventory;
import dev.runbook.cli.testing.OperatorShell;
import dev.runbook.engine.controller.reports.json.LineSchema;
import dev.runbook.engine.controller.store.DecryptedFileCleaner;
import dev.runbook.engine.controller.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plans, applies and resumes playbooks with several stages through the command line, on one local host. */
@Tag("slow")
@Order(1) // a long class
class StagedRunTest {
    /** The number of the journal record of the second stage, if the first stage has one action. */
    private static final int SECOND_STAGE_RECORD = 6;

    @TempDir
    private Path directory;

    @BeforeEach
    void createHost() throws IOException {
        LocalHostInventory.create(directory);
    }

    @Test
    void showsForecastAndRunsNothingWithoutConfirmation() throws IOException {
        writeTasks("""
    - {name: Read the time, shell: date | tee /var/lib/ran, register: now, changed_when: false}
    - {name: Write the time, copy: {dest: /var/lib/time, content: "{{ now.stdout }}"}, loop: [1, 2, 3]}
    - {name: Write a constant, copy: {dest: /var/lib/constant, content: known text, mode: "0644"}}
    """);

        assertThat(runPlaybook("plan", "--detailed-exitcode")
                        .expect(ExitCode.CHANGES)
                        .stdout())
                .containsSubsequence(
                        "- Read the time (",
                        "Forecast",
                        "- Write the time (",
                        "known during the run",
                        "(and the same for 2 more items)",
                        "+ known text",
                        "Way back:",
                        "A failure or Ctrl-C rolls every host back",
                        "A rollback relies on `changed_when: false` of task \"Read the time\"");
        assertThat(runPlaybook("apply").expect(ExitCode.BAD_INPUT).stderr()).contains("Nothing was changed");
        assertThat(runPlaybook("plan", "-o", path("saved"))
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("cannot save the plan", "Write the time");
        assertThat(runPlaybook("prove").expect(ExitCode.BAD_INPUT).stderr()).contains("more than one stage");
        assertThat(runPlaybook("apply", "--simulate", "-y")
                        .expect(ExitCode.DONE)
                        .stdout())
                .contains("TASK [Write a constant]  changed: a");

        assertThat(directory.resolve("saved")).doesNotExist();
        assertThat(directory.resolve("disk")).isEmptyDirectory();
    }

    @Test
    void reportsHandledFailuresAndLaterDiffsButNoPrivateFile() throws IOException {
        writeTasks("""
    - {copy: {dest: /var/lib/hidden, content: "zq-earlier\\n", mode: "0644"}, diff: false}
    - {name: Ignored, command: "false", ignore_errors: true}
    - {name: Not planned, lineinfile: {path: /var/lib/missing, line: x}, ignore_errors: true, register: edit}
    - {name: Accepted, command: "false", failed_when: false}
    - lineinfile: {path: /var/lib/hidden, line: more}
    - copy: {dest: /var/lib/out, content: "edit failed {{ edit.failed }}", mode: "0644"}
    """);

        var result = runPlaybook("apply", "-y", "--diff", "--html", path("run.html"), "--junit", path("junit.xml"))
                .expect(ExitCode.DONE);

        assertThat(result.stdout())
                .contains(
                        "TASK [Ignored]  failed (ignored): a",
                        "TASK [Not planned]  failed (ignored): a",
                        "TASK [Accepted]  changed: a",
                        "failed=0 skipped=0 rescued=0 ignored=2")
                .doesNotContain("zq-earlier");
        assertThat(directory.resolve("run.html"))
                .content()
                .contains("failure handled", "edit failed True")
                .doesNotContain("zq-earlier");
        assertThat(directory.resolve("junit.xml"))
                .content()
                .contains("Accepted (" + path("site.yml") + ":6)")
                .doesNotContain("<failure");
    }

    @Test
    void namesTasksInSavedPlanAndInRevert() throws IOException {
        writeTasks("""
    - {name: Never, command: "false", when: false}
    - {name: Create, file: {path: "/var/lib/{{ item }}", state: directory}, loop: [one, two]}
    """);
        var location = "(" + path("site.yml") + ":4)";
        runPlaybook("plan", "-o", path("saved")).expect(ExitCode.DONE);

        var applied =
                run("apply", path("saved"), "-i", path("inventory.yml"), "-y").expect(ExitCode.DONE);

        assertThat(applied.stdout())
                .containsSubsequence(
                        "  - Create " + location,
                        "TASK [Never]  skipped: a",
                        "TASK [Create]  changed: a  " + location + "\n        a: changed: one, two\n",
                        "a : ok=2 changed=1 unreachable=0 failed=0 skipped=1 ");
        assertThat(run("revert", applied.runId(), "-y").expect(ExitCode.DONE).stdout())
                .containsSubsequence("  - Revert: Create (two) " + location, "TASK [Revert: Create (two)]  " + location)
                .doesNotContainPattern("\\[ ?\\d+/\\d+]");
    }

    @Test
    void runsAlwaysAndRollsBackIfLaterStageCannotBePlanned() throws IOException {
        writeTasks("""
    - copy: {dest: /var/lib/first, content: x}
    - block:
        - {command: echo missing, register: name, changed_when: false}
        - lineinfile: {path: "/var/lib/{{ name.stdout }}", line: x}
      always:
        - shell: echo {{ name.stdout }} >/var/lib/cleaned
    """);

        var output = runPlaybook("apply", "-y", "--json")
                .expect(ExitCode.ROLLED_BACK)
                .stdout();

        output.lines().forEach(LineSchema::assertMatchesSchema);
        assertThat(output).containsSubsequence("\"forecast\"", "task-failed", "/var/lib/missing", "\"cleanup\"");
        assertThat(directory.resolve("disk/cleaned")).hasContent("missing");
        assertThat(directory.resolve("disk/first")).doesNotExist();
    }

    @Test
    void reportsResultOfCommandItselfWithInputVariablesAndHiddenArguments() throws IOException {
        writeTasks("""
    - {command: {argv: [echo, "it's zq-42"]}, register: hidden, no_log: true}
    - {command: {cmd: no-such-binary, stdin: x}, register: a, failed_when: a.rc != 2}
    - {command: no-such-binary $HOME, register: b, failed_when: b.rc != 2}
    - {command: {argv: [no-such-binary, "{{ hidden.stdout }}"]}, register: c, failed_when: c.rc != 2}
    - {command: {cmd: pgrep -f zq-no-such-process, stdin: x}, register: d, failed_when: d.rc != 1}
    - command: {cmd: tee $TARGET, stdin: "{{ hidden.stdout * 20000 }}"}
      environment: {TARGET: /var/lib/two words}
    """);

        assertThat(runPlaybook("apply", "-y").expect(ExitCode.DONE).toString()).doesNotContain("zq-42");
        assertThat(directory.resolve("disk/two words")).hasContent("it's zq-42".repeat(20_000));
    }

    @Test
    void resumesHiddenCommandsButKeepsTheirTextOutOfJournals() throws IOException {
        write("run.sh", "echo \"$1\" >>/var/lib/out");
        writeTasks("""
    - no_log: true
      block:
        - {script: run.sh zq-42, args: {executable: sh}}
        - {shell: "echo zq-42 $VALUE $(cat) >>/var/lib/out", environment: {VALUE: zq-42}, args: {stdin: zq-42}}
    """);
        var killed = new CliRunner(directory.resolve("state"))
                .runAndKillAfter(3, List.of("apply", path("site.yml"), "-i", path("inventory.yml"), "-y", "--json"));
        assertThat(findFilesWithSecret()).containsExactly("state/runs/" + killed.runId() + "/hidden");

        var takeover = new CliRunner(directory.resolve("other"))
                .run("resume", killed.runId(), "--from-node", "a", "-i", path("inventory.yml"), "-y");
        assertThat(takeover.expect(ExitCode.BAD_INPUT).stderr()).contains("has `no_log`", "rollback");
        run("resume", killed.runId(), "-y").expect(ExitCode.DONE);

        assertThat(directory.resolve("disk/out")).hasContent("zq-42\nzq-42 zq-42 zq-42");
        assertThat(findFilesWithSecret()).isEmpty();
    }

    @Test
    void keepsHiddenTextOfLaterStageOutOfJournalsWithoutMaskingIt() throws IOException {
        writeTasks("""
    - {command: echo first, register: first, changed_when: false}
    - {command: "echo zq-42 {{ first.stdout }}", environment: {WORD: plain}, no_log: true}
    - {command: echo plain, register: word, changed_when: false}
    - copy: {dest: /var/lib/out, content: "{{ word.stdout }}"}
    """);

        runPlaybook("apply", "-y").expect(ExitCode.DONE);

        assertThat(directory.resolve("disk/out")).hasContent("plain");
        assertThat(findFilesWithSecret()).isEmpty();
    }

    @Test
    void limitsTimeOfCommandOnlyIfTaskSetsLimit() throws IOException {
        write("run.sh", "true");
        writeTasks("""
    - script: run.sh
    - {command: "true", vars: {runbook_undo: "true"}}
    - shell: "true"
    - raw: "true"
    - {command: "true", timeout: 7}
    """);

        runPlaybook("plan", "-o", path("saved")).expect(ExitCode.DONE);

        var none = Action.NO_DEADLINE;
        assertThat(Pattern.compile("\"deadline\" : \"(\\w+)\"")
                        .matcher(Files.readString(directory.resolve("saved")))
                        .results()
                        .map(match -> Duration.parse(match.group(1))))
                .containsExactly(none, none, none, none, Duration.ofSeconds(7));
    }

    @Test
    void neverWritesMaskInPlaceOfSecret() throws IOException {
        var secret = """
    - {shell: echo zq-$((6 * 7)), register: hidden, no_log: true, changed_when: false}
    - copy: {dest: /var/lib/key, content: "{{ hidden.stdout }}"}
    - {command: cat /var/lib/key, register: masked, changed_when: false}
    """;
        for (var use : new String[] {
            "content: '{{ masked.stdout | b64encode }}'}", "content: '{{ item }}'}, loop: '{{ masked.stdout_lines }}'"
        }) {
            writeTasks(secret + "- {ignore_errors: true, copy: {dest: /var/lib/wrong, " + use + "}\n");

            assertThat(runPlaybook("apply", "-y").expect(ExitCode.ROLLED_BACK).toString())
                    .contains("a secret is masked", "set `no_log: true`")
                    .doesNotContain("zq-42", "TASK [copy]  changed: a  (" + directory.resolve("site.yml") + ":6)");
        }
        writeTasks(secret + """
    - {command: cat /var/lib/key, register: real, no_log: true, changed_when: false}
    - copy: {dest: /var/lib/right, content: "{{ real.stdout }}"}
    - {command: "echo ********", register: banner, changed_when: false}
    - copy: {dest: /var/lib/banner, content: "{{ banner.stdout }}"}
    """);

        assertThat(runPlaybook("apply", "-y").expect(ExitCode.DONE).toString()).doesNotContain("zq-42");
        assertThat(directory.resolve("disk/wrong")).doesNotExist();
        assertThat(directory.resolve("disk/right")).hasContent("zq-42");
        assertThat(directory.resolve("disk/banner")).hasContent("********");
    }

    @Test
    void countsHostWithFailedAssertionAsFailed() throws IOException {
        writeTasks("""
    - {command: "true", register: result, changed_when: false}
    - assert: {that: result.rc == 1}
    """);

        assertThat(runPlaybook("apply", "-y").expect(ExitCode.ROLLED_BACK).stdout())
                .contains("site.yml:4", "TASK [assert]  failed: a", " failed=1 ");
    }

    /** The failed step is in the last stage, in an earlier stage, or judged by the interpreter. */
    @ParameterizedTest
    @CsvSource({"false, true", "check.rc != 0, true", "false, check.rc == 0"})
    void countsEachTaskOnceAfterResume(String skipsLastTask, String isChanged) throws IOException {
        writeTasks("""
    - {name: First, command: "true"}
    - {name: Check, command: test -e /var/lib/fixed, register: check, changed_when: "%s"}
    - {name: Remember, set_fact: {done: true}}
    - {name: Last, command: "true", when: "not (%s)"}
    """.formatted(isChanged, skipsLastTask));
        var stopped = runPlaybook(
                        "apply",
                        "-y",
                        "--html",
                        path("run.html"),
                        "--junit",
                        path("junit"),
                        "--summary",
                        path("markdown"))
                .expect(ExitCode.STUCK);
        assertThat(stopped.stdout())
                .contains("TASK [Check]  failed: a", " changed=1 unreachable=0 failed=1 ")
                .doesNotContain("TASK [Remember]");
        for (var report : List.of("run.html", "junit", "markdown")) {
            assertThat(directory.resolve(report))
                    .content()
                    .contains("site.yml:4")
                    .doesNotContainPattern("[Ss]tep \\d|\\d\\. Check");
        }
        write("disk/fixed", "");

        var resumed = run("resume", stopped.runId(), "-y").expect(ExitCode.DONE).stdout();

        var recap = "a : ok=5 changed=3 unreachable=0 failed=0 skipped=0 ";
        assertThat(resumed)
                .containsSubsequence(
                        "TASK [Check]  changed: a", "TASK [Remember]  ok: a", "TASK [Last]  changed: a", recap)
                .doesNotContain("TASK [First]");
        assertThat(run("runs", "watch", stopped.runId()).expect(ExitCode.DONE).stdout())
                .containsSubsequence("failed on a, task \"Check\"", "TASK [Last]", recap);
    }

    @Test
    void resumesOnlyWithSameSourcesAndKeepsHiddenResultInOneFile() throws IOException {
        var run = killAfterHiddenResult();
        var results = directory.resolve("state/runs/" + run + "/results");
        assertThat(findFilesWithSecret())
                .containsExactly(directory.relativize(results).toString());
        assertThat(Files.getPosixFilePermissions(results)).isEqualTo(PosixFilePermissions.fromString("rw-------"));

        for (var source : List.of("later.yml", "later.j2", "extra.yml", "group_vars/all.yml")) {
            var original = Files.readString(directory.resolve(source));
            write(source, original.replace("old", "new"));
            assertThat(run("resume", run, "-y").expect(ExitCode.BAD_INPUT).stderr())
                    .contains(
                            source.startsWith("group_vars") ? "inventory differ" : source + " has changed",
                            "runbook rollback " + run);
            write(source, original);
        }
        assertThat(directory.resolve("disk/used")).doesNotExist();

        var resumed = run("resume", run, "-y", "--json").expect(ExitCode.DONE);

        assertThat(resumed.toString()).doesNotContainIgnoringCase("zq-42");
        assertThat(directory.resolve("disk/used")).hasContent("ZQ-42");
        assertThat(directory.resolve("disk/old")).hasContent("old old old");
        assertThat(directory.resolve("disk/count")).hasContent("once");
        assertThat(findFilesWithSecret()).isEmpty();
    }

    @Test
    void resumesWithOptionsOfAnsibleThatTheRunWasStartedWith() throws IOException {
        writeTasks("""
    - {command: echo, register: first, changed_when: first.rc != 0, tags: a}
    - {command: echo, register: second, changed_when: second.rc != 0, tags: a}
    - {copy: {dest: /var/lib/out, content: "{{ ansible_user }} {{ ansible_skip_tags }}"}, tags: a}
    - {fail: {}, tags: [a, b]}
    - fail: {}
    """);
        write("extra.yml", "{}");
        var run = killInSecondStage("-u", "ops", "-t", "a", "--skip-tags", "b", "--diff", "-vvv");

        run("resume", run, "-y").expect(ExitCode.DONE);

        assertThat(directory.resolve("disk/out")).hasContent("ops ['b']");
        // The commands have reported no change, so the revert is complete.
        run("revert", run, "-y").expect(ExitCode.DONE);
    }

    @Test
    void reportsRevertAsPartialIfChangeOfCommandRemains() throws IOException {
        writeTasks("""
    - copy: {dest: /var/lib/out, content: x}
    - command: touch /var/lib/upgraded
    """);
        var run = runPlaybook("apply", "-y").expect(ExitCode.DONE).runId();

        assertThat(run("revert", run, "-y", "-v").expect(ExitCode.STUCK).toString())
                .contains("Partly reverted", "touch /var/lib/upgraded");

        assertThat(directory.resolve("disk/out")).doesNotExist();
        assertThat(run("revert", run, "-y").expect(ExitCode.PREFLIGHT).stderr())
                .contains("only the changes of commands");
    }

    @Test
    void suggestsRollbackIfResultsAreDamagedOrElsewhere() throws IOException {
        var run = killAfterHiddenResult();
        var results = directory.resolve("state/runs/" + run + "/results");
        Files.writeString(results, Files.readString(results).replace("zq-42", "zq-43"));

        assertThat(run("resume", run, "-y").expect(ExitCode.BAD_INPUT).stderr()).contains("is damaged");
        var refused = run("resume", run, "-y", "--from-node", "a", "-i", path("inventory.yml"))
                .expect(ExitCode.BAD_INPUT);
        assertThat(results).exists();
        new OperatorShell(directory).follow(refused, "runbook rollback");

        assertThat(results).doesNotExist();
        assertThat(directory.resolve("disk/used")).doesNotExist();
    }

    @Test
    void resumesRunbookWithItsInputsAndFacts() throws IOException {
        write("site.yml", """
    hosts: all
    inputs: {word: {type: string}, password: {type: secret}, snapshot: {type: path}}
    steps:
      - {command: {argv: [echo, first], read_only: true}, register: first}
      - {command: {argv: [echo, "{{ first.stdout }}"], read_only: true}, register: second}
      - copy:
          dest: /var/lib/out
          content: "{{ second.stdout }} {{ inputs.word }} {{ inputs.password }} {{ ansible_facts.system }}"
          mode: "0600"
    """);
        var snapshot = Files.createFile(directory.resolve("retained.db"));
        write("extra.yml", "{word: plain, password: zq-42, snapshot: " + snapshot + "}");
        var run = killInSecondStage();
        assertThat(new RunStore(directory.resolve("state"))
                        .findRunsThatNeed(List.of(snapshot, directory.resolve("site.yml"))))
                .isEqualTo(Map.of(snapshot, run));
        assertThat(findFilesWithSecret()).isEmpty();
        var decrypted = Files.createDirectories(directory.resolve("state/fetched/run-" + run));
        Files.writeString(decrypted.resolve("snapshot.db"), "a later stage may upload this");
        new DecryptedFileCleaner(new RunStore(directory.resolve("state")), Clock.systemUTC())
                .removeUnusedRunFiles(run, _ -> {});
        assertThat(decrypted).isNotEmptyDirectory();

        assertThat(run("resume", run, "-y").expect(ExitCode.BAD_INPUT).stderr()).contains("password", "-e @FILE");
        run("resume", run, "-y", "-e", "@" + path("extra.yml")).expect(ExitCode.DONE);

        assertThat(directory.resolve("disk/out")).hasContent("first plain zq-42 Linux");
        assertThat(decrypted).doesNotExist();
    }

    /** The simulated leader is cp3, whose address gives the lowest member ID. */
    private void writeClusterInventory() throws IOException {
        write("inventory.yml", """
    all:
      children:
        etcd: {hosts: {cp3: {ip: 10.0.0.2}, cp1: {ip: 10.0.0.3}, cp2: {ip: 10.0.0.1}}}
        kube_control_plane: {children: {etcd: {}}}
    """);
    }

    @Test
    void changesLeaderLastInRunbookButNotInPlaybook() throws IOException {
        writeClusterInventory();
        write("site.yml", """
    hosts: etcd
    serial: 1
    steps:
      - {name: Read, command: {argv: [pwd], read_only: true}, register: read}
      - debug: "{{ read.rc }}"
    """);
        assertThat(runPlaybook("apply", "--simulate", "-y")
                        .expect(ExitCode.DONE)
                        .stdout())
                .containsSubsequence("] Read [cp1]", "] Read [cp2]", "] Read [cp3]");

        write("site.yml", "- {hosts: etcd, serial: 1, tasks: [{name: Read, command: pwd}]}");
        assertThat(runPlaybook("plan", "--simulate", "--json")
                        .expect(ExitCode.DONE)
                        .stdout())
                .containsSubsequence("Read [cp3]", "Read [cp1]", "Read [cp2]");
    }

    @Test
    void protectsControlPlaneInLaterStages() throws IOException {
        writeClusterInventory();
        writeTasks("""
    - {command: "true", register: empty, changed_when: false}
    - file: {path: "/var/lib/etcd{{ empty.stdout }}", state: absent}
    """);
        assertThat(runPlaybook("apply", "--simulate", "-y")
                        .expect(ExitCode.ROLLED_BACK)
                        .stdout())
                .contains("would remove data of the running etcd member");

        writeTasks("""
    - {command: "true", register: before, changed_when: false}
    - debug: {var: before.rc}
    - stop-apiserver:
    - {command: "true", register: during, vars: {runbook_undo: "true"}}
    - debug: {var: during.rc}
    - start-apiserver:
    """);
        assertThat(runPlaybook("plan", "--simulate").expect(ExitCode.PREFLIGHT).stderr())
                .contains("unsafe-stage-boundary");
    }

    private String killAfterHiddenResult() throws IOException {
        writeTasks("""
    - {shell: "echo once >>/var/lib/count; echo zq-$((6 * 7))", register: token, no_log: true, vars: {runbook_undo: "true"}}
    - {shell: "echo {{ token.stdout | upper }} | tee /var/lib/used", register: used, changed_when: false}
    - {include_tasks: later.yml, when: used.rc == 0}
    """);
        write("later.yml", "- template: {src: later.j2, dest: /var/lib/old}");
        write("later.j2", "old {{ extra }} {{ shared }}");
        write("extra.yml", "extra: old");
        Files.createDirectory(directory.resolve("group_vars"));
        write("group_vars/all.yml", "shared: old");
        return killInSecondStage();
    }

    private String killInSecondStage(String... options) {
        var arguments = new ArrayList<>(List.of(
                "apply", path("site.yml"), "-i", path("inventory.yml"), "-e", "@" + path("extra.yml"), "-y", "--json"));
        arguments.addAll(List.of(options));
        var killed = new CliRunner(directory.resolve("state")).runAndKillAfter(SECOND_STAGE_RECORD, arguments);
        assertThat(killed.stdout().lines().toList().getLast()).as("%s", killed).contains("stage-planned");
        return killed.runId();
    }

    private List<String> findFilesWithSecret() throws IOException {
        return new ClusterShell(directory, Map.of())
                .run("grep -rli zq-42 state disk/runbook || test $? = 1")
                .lines()
                .toList();
    }

    private void writeTasks(String tasks) throws IOException {
        write("site.yml", "- hosts: all\n  tasks:\n" + tasks.indent(4));
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(directory.resolve(name), text);
    }

    private String path(String name) {
        return directory.resolve(name).toString();
    }

    private CliResult runPlaybook(String command, String... options) {
        var arguments = new ArrayList<>(List.of(command, path("site.yml"), "-i", path("inventory.yml")));
        arguments.addAll(List.of(options));
        return run(arguments.toArray(String[]::new));
    }

    private CliResult run(String... arguments) {
        return new CliRunner(directory.resolve("state")).run(arguments);
    }
}
