package dev.runbook.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.ReportCollector;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.hosts.DefaultHostConnector;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what {@code apply} prints for a rollout to four hosts that are local shells. */
@Tag("slow")
class ApplyOutputTest {
    private static final String ROLLOUT = """
        name: Rollout
        hosts: all
        steps:
          - serial: 2
            block:
              - {name: Directory, file: {path: DIR, state: directory}}
              - {name: Configure, copy: {dest: "DIR/{{ inventory_hostname }}.conf", content: "port 80"}}
              - {name: Never, when: "false", debug: {msg: never}}
              - {name: Check, command: {argv: [test, "!", -e, "DIR/{{ inventory_hostname }}.broken"], read_only: true}}
              - checkpoint:
        """;
    private static final ApplyWorkflow.ApplySettings CONFIRMED = new ApplyWorkflow.ApplySettings(true, false, true);
    private static final ApplyWorkflow.ApplySettings UNCONFIRMED = new ApplyWorkflow.ApplySettings(false, false, true);

    @TempDir
    private Path directory;

    @Test
    void showsSerialBlockOnceAndCountsUnchangedSteps() throws Exception {
        Files.setAttribute(directory, "unix:mode", 0755);

        configure("web2");

        assertThat(apply(ROLLOUT, CONFIRMED, ExitCode.DONE))
                .contains(
                        """
                         1-10. Serial block in 2 batches: [web1, web2], [web3, web4]
                            - Configure
                                web1, web3, web4: write DIR/<host>.conf
                                web1, web3, web4: new file DIR/<host>.conf:
                                  + port 80
                                web2: DIR/web2.conf already has the requested content, owner and mode
                            - Check
                        """,
                        "Not shown: 1 unchanged step, 1 skipped step.",
                        "Recap: 3 changed (web1, web3, web4), 1 unchanged, 0 failed, 0 rolled back")
                .doesNotContain("Directory", "Never");
    }

    @Test
    void numbersStepsWithoutGapsAndNamesHostsOnlyIfTheyDiffer() throws Exception {
        Files.setAttribute(directory, "unix:mode", 0755);
        var output = apply("""
                hosts: web1,web2
                steps:
                  - {when: "false", debug: {msg: never}}
                  - {when: "false", debug: {msg: never}}
                  - {name: Configure, copy: {dest: "DIR/{{ inventory_hostname }}.conf", content: "port 80"}}
                  - {name: Check, command: {argv: [test, "{{ inventory_hostname }}", "=", web1], read_only: true}}
                """, CONFIRMED, ExitCode.ROLLED_BACK);

        assertThat(output)
                .containsSubsequence(
                        " 1-2. (nothing to do)\n 3. Configure\n",
                        "+ port 80",
                        " 4. Check\n",
                        "[ 1-2/4] (nothing to do)\n[ 3/4] Configure\n[ 4/4] Check\n",
                        "failed on web2, step 4 (Check)")
                .containsPattern("web2 +failed");
    }

    @Test
    void isBriefWhenNothingWouldChange() throws Exception {
        configure("web1", "web2", "web3", "web4");

        assertThat(apply(ROLLOUT, CONFIRMED, ExitCode.DONE).lines())
                .hasSizeLessThanOrEqualTo(10)
                .contains(
                        "No changes. This plan changes nothing on 4 hosts.",
                        "Recap: 0 changed, 4 unchanged, 0 failed, 0 rolled back");
        assertThat(apply(ROLLOUT, new ApplyWorkflow.ApplySettings(true, false, true, true, false), ExitCode.DONE))
                .contains("DIR/web4.conf already has", "[ 6/10] Directory [web3, web4]  (nothing to do)");
    }

    @Test
    void reportsFailedCheckWhenNothingWouldChange() throws Exception {
        configure("web1", "web2", "web3", "web4");
        Files.createFile(directory.resolve("web1.broken"));

        assertThat(apply(ROLLOUT.replace("serial: 2", "serial: 1"), CONFIRMED, ExitCode.ROLLED_BACK))
                .contains("[ 4/20] Check [web1]", "Recap: 0 changed, 3 unchanged, 1 failed (web1), 0 rolled back");
    }

    @Test
    void separatesKeptChangesFromUndoneChangesInRecap() throws Exception {
        Files.createFile(directory.resolve("web2.broken"));

        assertThat(apply(ROLLOUT.replace("serial: 2", "serial: 1"), CONFIRMED, ExitCode.INTERRUPTED))
                .contains("Recap: 1 changed (web1), 2 unchanged, 1 failed (web2), 1 rolled back (web2)");
    }

    @Test
    void doesNotCountUnfinishedRollbackInRecap() throws Exception {
        assertThat(apply("""
            hosts: web1,web2
            steps:
              - command: {argv: ["true"], undo: [test, "{{ inventory_hostname }}", "=", web1]}
              - copy: {dest: "DIR/{{ inventory_hostname }}.conf", content: "port 80"}
              - command: {argv: ["false"], read_only: true}
            """, CONFIRMED, ExitCode.STUCK)).contains("Recap: 1 changed (web2),", "1 rolled back (web1)");
    }

    /** See https://github.com/ansible/ansible/issues/27160. */
    @Test
    void countsIgnoredFailureInRecap() throws Exception {
        configure("web1", "web2", "web3", "web4");
        Files.createFile(directory.resolve("web2.broken"));

        assertThat(apply(
                        ROLLOUT.replace("name: Check,", "name: Check, on_failure: continue,"),
                        CONFIRMED,
                        ExitCode.DONE))
                .contains("Recap: 0 changed, 3 unchanged, 1 failed (web2), 0 rolled back");
    }

    /** See https://github.com/pyinfra-dev/pyinfra/issues/936. */
    @Test
    void namesTheFileWhenDestinationIsDirectory() throws Exception {
        Files.createDirectory(directory.resolve("out"));

        assertThat(apply(
                        "hosts: web1\nsteps:\n  - copy: {src: hosts.yml, dest: DIR/out}",
                        UNCONFIRMED,
                        ExitCode.BAD_INPUT))
                .contains("DIR/out is a directory, so the step applies to DIR/out/hosts.yml");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "uri: {url: 'http://127.0.0.1:1/', method: DELETE}",
                "fetch: {src: DIR/hosts.yml, dest: DIR/fetched}"
            })
    void asksBeforeEffectOutsideTheHosts(String step) throws Exception {
        assertThat(apply("hosts: web1\nsteps:\n  - " + step, UNCONFIRMED, ExitCode.BAD_INPUT))
                .contains("cannot ask for confirmation");
    }

    @Test
    void asksNoQuestionIfNothingWouldChangeAndNoCommandRuns() throws Exception {
        configure("web1", "web2", "web3", "web4");

        assertThat(apply(ROLLOUT.replaceFirst(".*name: Check.*\n", ""), UNCONFIRMED, ExitCode.DONE))
                .contains("No changes.");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{hosts: web1, steps: [command: {argv: [touch, DIR/ran], read_only: true}]}",
                "{hosts: web1, steps: [wait-for: {command: [touch, DIR/ran]}]}",
                "{hosts: web1, steps: [debug: x], finally: [command: {argv: [touch, DIR/ran], read_only: true}]}",
                "- {hosts: web1, tasks: [{command: touch DIR/ran, register: r, changed_when: false, check_mode: false}]}"
            })
    void runsNoCommandWithoutConfirmation(String runbook) throws Exception {
        assertThat(apply(runbook, UNCONFIRMED, ExitCode.BAD_INPUT))
                .contains("touch DIR/ran", "cannot ask for confirmation");
        assertThat(directory.resolve("ran")).doesNotExist();

        apply(runbook, CONFIRMED, ExitCode.DONE);
        assertThat(directory.resolve("ran")).exists();
    }

    @Test
    void countsNoChangeForCommandThatDeclaresNone() throws Exception {
        assertThat(apply(
                        "- {hosts: web1, gather_facts: false, tasks: [{command: echo, changed_when: false}]}",
                        CONFIRMED,
                        ExitCode.DONE))
                .contains("TASK [command]  ok: web1\n", "web1 : ok=1 changed=0 ");
    }

    @Test
    void printsOneLineForEachTaskOfPlaybookAndCountsTasks() throws Exception {
        Files.writeString(directory.resolve("web1.conf"), "before\nport 80\nafter\n");
        Files.writeString(directory.resolve("web2.conf"), "before\nport 81\nafter\n");
        // A private file has no diff.
        Files.setAttribute(directory, "unix:mode", 0755);
        Files.setAttribute(directory.resolve("web1.conf"), "unix:mode", 0644);
        Files.createDirectory(directory.resolve("web1-old"));
        var playbook = """
            - hosts: web1,web2
              gather_facts: false
              handlers: [{name: Reload, debug: {msg: reloading}}]
              tasks:
                - {name: Look, stat: {path: DIR}, register: found}
                - {name: Remember, set_fact: {port: 81}}
                - {name: Never, command: "false", when: port == 80}
                - name: Set the port
                  lineinfile: {path: "DIR/{{ inventory_hostname }}.conf", regexp: ^port, line: "port {{ port }}"}
                  notify: Reload
                - {name: Create, file: {path: "DIR/{{ inventory_hostname }}-{{ item.name | default(item) }}", state: directory}, loop: [old, {name: new, pin: hunter2}]}
                - {name: Hide, command: "true {{ item }}", loop: [hunter2, hunter2], no_log: true, changed_when: inventory_hostname == 'web1'}
                - {name: Try, command: "false", changed_when: false, ignore_errors: true, run_once: true}
                - {name: Show, debug: {var: found}, when: inventory_hostname == 'web2'}
                - {name: Format, debug: {msg: "{{ found }} {{ found | to_nice_json }} {{ found | to_nice_yaml }}"}, run_once: true}
            """;

        assertThat(apply(playbook, CONFIRMED, ExitCode.DONE))
                .containsSubsequence(
                        "  - Set the port (DIR/runbook.yml:8)\n",
                        "    before\n",
                        "  - port 80\n",
                        "  + port 81\n",
                        "    after\n",
                        """
                          - Create (DIR/runbook.yml:11)
                              web2: ensure that directory DIR/web2-old exists
                              ensure that directory DIR/<host>-new exists
                          - Hide (DIR/runbook.yml:12)
                        """,
                        """
                        TASK [Look]  ok: web1, web2
                        TASK [Remember]  ok: web1, web2
                        TASK [Never]  skipped: web1, web2
                        TASK [Set the port]  changed: web1  ok: web2  (DIR/runbook.yml:8)
                        TASK [Create]  changed: web1, web2  (DIR/runbook.yml:11)
                                web1: changed: new
                                web2: changed: old, new
                        TASK [Hide]  changed: web1  ok: web2  (DIR/runbook.yml:12)
                                web1: changed: items 1-2
                        TASK [Try]  failed (ignored): web1  (DIR/runbook.yml:13)
                        """,
                        "TASK [Show]  ok: web2  skipped: web1\n        web2: {",
                        "'isdir': True",
                        """
                        TASK [Reload]  ok: web1
                                web1: reloading
                        Recap:
                          web1 : ok=8 changed=3 unreachable=0 failed=0 skipped=2 rescued=0 ignored=1
                          web2 : ok=6 changed=1 unreachable=0 failed=0 skipped=1 rescued=0 ignored=0
                        """)
                .doesNotContain("hunter2", "_unavailable", "nothing to do");
        assertThat(apply(playbook, CONFIRMED, ExitCode.DONE))
                .contains("web1 : ok=7 changed=1 ", "web2 : ok=6 changed=0 ")
                .doesNotContain("TASK [Reload]");
    }

    @Test
    void printsPlaysAndDelegatesAndFoldsRollbackByTask() throws Exception {
        var output = apply("""
        - name: Prepare
          hosts: web1
          gather_facts: false
          tasks:
            - {name: Write, copy: {dest: "DIR/{{ item }}", content: x}, loop: [one, two], delegate_to: web2}
        - hosts: web2
          gather_facts: false
          tasks:
            - {name: Look, command: "test {{ item }} != 3", loop: [1, 2, 3], changed_when: false}
        """, CONFIRMED, ExitCode.ROLLED_BACK);

        assertThat(output)
                .containsSubsequence(
                        "PLAY [Prepare] (DIR/runbook.yml:1)",
                        "PLAY [web2] (DIR/runbook.yml:6)",
                        "A rollback relies on `changed_when: false` of task \"Look\"",
                        "PLAY [Prepare]  (DIR/runbook.yml:1)\nTASK [Write]  changed: web1 -> web2 ",
                        "PLAY [web2]  (DIR/runbook.yml:6)\nTASK [Look]")
                .containsOnlyOnce("TASK [Write]  rolling back: web2")
                .containsOnlyOnce("is assumed to have changed nothing");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    command: "touch DIR/{{ day.stdout }}"                              | Once that task has started, a failure stops the run
    shell: "true", environment: {DAY: "{{ day.stdout }}"}              | Once that task has started, a failure stops the run
    command: "true", when: day.stdout == 'never'                       | That task may make a change without an undo
    include_tasks: "{{ day.stdout }}.yml"                              | That task may make a change without an undo
    uri: {url: "http://a.invalid", method: POST}, changed_when: true   | That task may make a change without an undo
    """)
    void namesEarliestTaskThatMayPreventRollback(String task, String statement) throws Exception {
        var output = apply("""
        - hosts: web1
          gather_facts: false
          tasks:
            - {command: echo monday, register: day, changed_when: false}
            - {copy: {dest: "DIR/{{ day.stdout }}", content: x}}
            - {name: Limit, %s}
            - {name: Later, command: "true"}
        """.formatted(task), UNCONFIRMED, ExitCode.BAD_INPUT);
        assertThat(output).contains("A failure before task \"Limit\" (DIR/runbook.yml:6) rolls back. " + statement);
    }

    @Test
    void printsFailureOfPlaybookOnceAndOmitsLaterTasks() throws Exception {
        var output = apply("""
            - hosts: web1,web2
              gather_facts: false
              tasks:
                - block:
                    - {name: Check, shell: "test {{ inventory_hostname }} = web1 || { echo broken | rev >&2; exit 1; }"}
                    - {name: Later, set_fact: {reached: true}}
                  always:
                    - {name: Tidy, command: "true"}
            """, CONFIRMED, ExitCode.STUCK);

        assertThat(output)
                .contains("""
                        TASK [Check]  failed: web2  changed: web1  (DIR/runbook.yml:5)
                        Running the tasks of `always`.
                        TASK [Tidy]  changed: web1, web2  (DIR/runbook.yml:8)
                        Recap:
                          web1 : ok=2 changed=2 unreachable=0 failed=0 skipped=0 rescued=0 ignored=0
                          web2 : ok=1 changed=1 unreachable=0 failed=1 skipped=0 rescued=0 ignored=0
                        """, "no rollback: task \"Check\" (DIR/runbook.yml:5) on web1, web2 has no undo")
                .containsOnlyOnce("failed on web2, task \"Check\" (DIR/runbook.yml:5)")
                .containsOnlyOnce("stderr:  nekorb")
                .doesNotContain("Later")
                .doesNotContainPattern("step \\d");
    }

    private void configure(String... hosts) throws IOException {
        for (var host : hosts) {
            Files.writeString(directory.resolve(host + ".conf"), "port 80");
        }
    }

    private String apply(String runbook, ApplyWorkflow.ApplySettings settings, ExitCode expected)
            throws IOException, UsageException {
        var request = RunbookTargetOptions.buildRequest(
                CommandEnvironment.ofProcess(),
                Files.writeString(directory.resolve("runbook.yml"), runbook.replace("DIR", directory.toString())),
                List.of(Files.writeString(
                        directory.resolve("hosts.yml"),
                        "all: {hosts: {'web[1:4]': {}}, vars: {ansible_connection: local}}")),
                List.of());
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        var clock = Clock.systemUTC();
        var code = new ApplyWorkflow(
                        ReportCollector.none(
                                new Terminal(
                                        CommandEnvironment.ofProcess().withStreams(out, out),
                                        OutputStyle.PLAIN,
                                        false,
                                        Optional.empty(),
                                        Optional.empty()),
                                clock),
                        RunStore.forDirectory(directory.resolve("state")),
                        _ -> this::openLocalShells)
                .apply(request, new ConnectionOptions(CommandEnvironment.ofProcess()), settings);
        var output = bytes.toString(StandardCharsets.UTF_8).replace(directory.toString(), "DIR");
        assertThat(code).as(output).isEqualTo(expected);
        return output;
    }

    private NodeSet openLocalShells(List<InventoryHost> hosts) throws UsageException {
        var nodes = new LinkedHashMap<String, Node>();
        for (var host : hosts) {
            nodes.putAll(DefaultHostConnector.withDefaults(directory)
                    .withRunDirectory(directory.resolve(host.name()).toString())
                    .open(List.of(host))
                    .nodes());
        }
        return new NodeSet(nodes);
    }
}
