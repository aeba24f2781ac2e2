package dev.runbook.ansible;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.sun.net.httpserver.HttpServer;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.caller.RunListener;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.takeover.RecoveryRequest;
import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a playbook does on the controller: file tasks on the implicit localhost, lookups and prompts. */
class ControllerTasksTest extends LocalShellsTestBase {
    private static final String PLAY = "- hosts: a\n  gather_facts: false\n  tasks:\n";

    private final List<String> prompts = new ArrayList<>();

    @BeforeEach
    void useRealLocalhost() {
        isLocalhostStateless = true;
    }

    @Test
    void changesFetchedFileAndRevertsThatOverNewConnection() throws Exception {
        Files.writeString(directory.resolve("snapshot"), "data");
        var link = Files.createSymbolicLink(directory.resolve("latest"), directory.resolve("old"));

        var result = apply(PLAY + """
                - fetch: {src: DIR/snapshot, dest: DIR/copy, flat: true}
                - {file: {path: DIR/copy, mode: "0640"}, delegate_to: localhost}
                - {file: {src: copy, dest: DIR/latest, state: link}, delegate_to: localhost}
                - {uri: {url: "file://DIR/snapshot", dest: DIR/download, status_code: [200, 304]}, delegate_to: localhost}
            """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(link).hasContent("data");
        assertThat(directory.resolve("download")).hasContent("data");
        assertThat(Files.getPosixFilePermissions(link)).isEqualTo(PosixFilePermissions.fromString("rw-r-----"));

        revert(result.run(), Optional.empty());

        assertThat(Files.readSymbolicLink(link)).isEqualTo(directory.resolve("old"));
        assertThat(directory.resolve("download")).doesNotExist();
    }

    @Test
    void readsFileThatEarlierTaskHasWrittenUnderAnotherName() throws Exception {
        var release = Files.createDirectory(directory.resolve("release"));
        Files.createSymbolicLink(directory.resolve("latest"), release);
        Files.writeString(release.resolve("file"), "old");
        Files.writeString(directory.resolve("copied"), "old");

        var result = apply(PLAY + """
                - template: {src: DIR/latest/file, dest: DIR/rendered}
                - {copy: {content: new, dest: DIR/release/file}, delegate_to: localhost}
                - template: {src: DIR/latest/file, dest: DIR/rendered}
                - copy: {src: DIR/latest/file, dest: DIR/copied}
            """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(directory.resolve("rendered")).hasContent("new");
        assertThat(directory.resolve("copied")).hasContent("new");
    }

    @Test
    void readsFileThatEarlierItemHasWritten() throws Exception {
        Files.writeString(directory.resolve("first"), "new");
        Files.writeString(directory.resolve("second"), "old");
        Files.writeString(directory.resolve("third"), "old");

        var result = apply(PLAY + """
                - copy: {src: "DIR/{{ item[0] }}", dest: "DIR/{{ item[1] }}"}
                  loop: [[first, second], [second, third]]
                  delegate_to: localhost
            """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(directory.resolve("third")).hasContent("new");
    }

    @Test
    void runsNoLookupOfTaskThatAnUnchangedResultSkips() throws Exception {
        var result = apply(PLAY + """
                - {file: {path: DIR/missing, state: absent}, register: unchanged, notify: skipped}
                - {debug: {msg: "{{ lookup('pipe', 'touch skipped') }}"}, when: unchanged is changed}
                - {copy: {content: x, dest: DIR/new}, register: written}
                - {debug: {msg: "{{ lookup('pipe', 'echo once >>ran') }}"}, when: written is changed}
                - {file: {path: DIR/missing, state: absent}, notify: skipped}
              handlers:
                - {name: skipped, debug: {msg: "{{ lookup('password', 'skipped') }}"}}
            """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(directory.resolve("skipped")).doesNotExist();
        assertThat(directory.resolve("ran")).hasContent("once");
    }

    @Test
    void suppliesFieldThatOnlyALaterIncludeReads() throws Exception {
        var file = Files.writeString(directory.resolve("settings"), "good");
        Files.writeString(directory.resolve("recover.yml"), "- ansible.builtin.import_tasks: {file: restore.yml}");
        Files.writeString(
                directory.resolve("restore.yml"),
                "- copy: {src: '{{ written.backup_file }}', dest: '{{ written.dest }}', remote_src: true}");

        var result = apply(PLAY + """
                - block:
                    - {copy: {content: broken, dest: DIR/settings, backup: true}, register: written}
                    - command: "false"
                  rescue:
                    - include_tasks: recover.yml
            """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(file).hasContent("good");
    }

    @Test
    void acceptsEmptyLoopAndEmptyConnectionSettings() throws Exception {
        var result = apply(PLAY + """
        - set_fact: {ansible_ssh_args: ""}
        - copy: {content: x, dest: DIR/done}
          loop:
          remote_user: "{% if false %}ops{% endif %}"
          vars:
            ansible_ssh_common_args: "{% if false %}-J gateway{% endif %}"
            ansible_ssh_extra_args: " {% if false %}-4{% endif %} "
            ansible_ssh_private_key_file: "{{ key | default(omit) }}"
    """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(directory.resolve("done")).hasContent("x");
    }

    @Test
    void skipsDebugWithVerbosityWithoutJudgingIt() throws Exception {
        var result = apply(PLAY + """
        - {debug: {msg: details, verbosity: 1}, register: shown, failed_when: true}
        - assert: {that: [shown is skipped, shown is not changed]}
    """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(listRecapRows(result).getFirst()).contains(" skipped=1 ");
    }

    @Test
    void sendsCredentialsOnRequestOrIfForcedAndKeepsThemOutOfTheJournal() throws Exception {
        var requests = new CopyOnWriteArrayList<String>();
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            var headers = exchange.getRequestHeaders();
            var login = headers.getOrDefault("Authorization", List.of("none")).getFirst();
            var path = exchange.getRequestURI().getPath();
            var body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            requests.add(String.join(
                            " ",
                            path,
                            login.replaceFirst(",.*", ""),
                            headers.getOrDefault("Content-Type", List.of("")).getFirst(),
                            body)
                    .strip());
            exchange.getResponseHeaders()
                    .add(
                            "WWW-Authenticate",
                            path.equals("/digest") ? "Digest realm=\"a\", nonce=\"b\"" : "Basic realm=\"a\"");
            exchange.sendResponseHeaders(login.equals("none") && !path.equals("/open") ? 401 : 200, -1);
            exchange.close();
        });
        server.start();
        try {
            var result = apply(PLAY
                    + """
            - uri: {url: "URL/forced", user: monitor, password: "example/@:", force_basic_auth: true, method: POST, body: a=b, timeout: 60}
            - uri: {url: "URL/open", user: monitor, password: "example/@:", method: POST, body: a=b}
            - uri: {url: "URL/digest", user: monitor, password: "example/@:"}
            - {get_url: {url: "URL/page", dest: DIR, url_username: monitor, url_password: "example/@:"}, register: page}
            - assert: {that: page.dest == 'DIR/page'}
        """.replace(
                            "URL", "http://127.0.0.1:" + server.getAddress().getPort()));

            var header = "Basic bW9uaXRvcjpleGFtcGxlL0A6";
            assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
            assertThat(requests)
                    .containsExactly(
                            "/forced " + header + " application/x-www-form-urlencoded a=b",
                            "/open none application/x-www-form-urlencoded a=b",
                            "/digest none",
                            "/digest Digest username=\"monitor\"",
                            "/page none",
                            "/page " + header);
            assertThat(engine.findRun(result.run()).events().toString()).doesNotContain(header, "example");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void revertsWithoutWarningOfCommandsThatOnlyRead() throws Exception {
        var result = apply(PLAY + """
        - {command: "true", changed_when: false}
        - {command: "true", register: result, changed_when: result.rc == 1}
        - copy: {content: x, dest: DIR/done}
    """);

        try (var plan = (PlanResult.PreparedPlan) planRevert(result.run(), Optional.empty())) {
            assertThat(plan.plan().warnings()).isEmpty();
        }
    }

    @Test
    void letsTwoRunsChangeLocalhostAtOnce() throws Exception {
        var playbook = "- {hosts: localhost, gather_facts: false, tasks: [copy: {content: x, dest: DIR/NAME}]}";
        var outcomes = new ArrayList<RunOutcome>();
        try (var first = prepare(playbook.replace("NAME", "first"));
                var second = prepare(playbook.replace("NAME", "second"))) {
            var result = engine.apply(first, event -> {
                if (event instanceof RunEvent.ActionEnded && outcomes.isEmpty()) {
                    assertThatCode(() ->
                                    outcomes.add(engine.apply(second, listener).outcome()))
                            .doesNotThrowAnyException();
                }
            });
            outcomes.add(result.outcome());
        }

        assertThat(outcomes).hasSize(2).allMatch(RunOutcome.SuccessOutcome.class::isInstance);
    }

    @Test
    void createsTemporaryFileOnLocalhostAndRollsThatBack() throws Exception {
        var temporary = Files.createDirectory(directory.resolve("temporary"));

        var result = apply(PLAY + """
                - {tempfile: {path: DIR/temporary}, register: created, delegate_to: localhost}
                - {stat: {path: "{{ created.path }}"}, register: found}
                - fail: {msg: "mode {{ found.stat.mode }}"}
            """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(result.outcome()).asString().contains("mode 0600");
        assertThat(temporary).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(strings = {"systemd: {daemon_reload: true}", "group: {name: runbook-test-group}"})
    void refusesOtherChangesOnLocalhost(String task) throws Exception {
        plan(PLAY + "    - {" + task + ", delegate_to: localhost}");

        assertThat(problems).extracting(Problem::code).contains("not-on-localhost");
    }

    @Test
    void runsLookupsOnlyAfterConfirmationAndReplaysThemForResume() throws Exception {
        String run;
        try (var plan = prepare(PLAY + """
                - set_fact:
                    token: "{{ lookup('password', '/dev/null length=16 chars=ascii_lowercase') }}"
                    kept: "{{ lookup('password', 'credentials/kept', length=12) }}"
                    printed: "{{ lookup('pipe', 'echo ran >>log; echo cana$()ry') }}"
                - {pause: {prompt: Name}, register: answer}
                - copy: {content: "{{ token }}", dest: DIR/before}
                - command: test -e DIR/fixed
                - debug: {msg: "{{ token }} {{ printed }}"}
                - copy: {content: "{{ token }} {{ kept }} {{ printed }} {{ answer.user_input }}", dest: DIR/after}
            """)) {
            assertThat(directory.resolve("log")).doesNotExist();
            assertThat(directory.resolve("credentials")).doesNotExist();
            run = engine.apply(plan, answerWith("typed")).run();
        }
        Files.createFile(directory.resolve("fixed"));

        assertThat(resume(run)).isInstanceOf(RunOutcome.SuccessOutcome.class);

        var token = Files.readString(directory.resolve("before"));
        var file = directory.resolve("credentials/kept");
        var kept = Files.readString(file).strip();
        assertThat(token).matches("[a-z]{16}");
        assertThat(kept).hasSize(12);
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(directory.resolve("after")).hasContent(token + " " + kept + " canary typed");
        assertThat(directory.resolve("log")).hasContent("ran");
        assertThat(prompts).containsExactly("Name");
        assertThat(Files.readString(engine.store().journalPath(run)) + messages).doesNotContain(token, kept, "canary");
    }

    @Test
    void runsLookupAfterEarlierTasksAndLetsPlaybookRescueItsFailure() throws Exception {
        var result = apply(PLAY + """
                - copy: {content: "old salt=abc \\n", dest: DIR/stored}
                - assert: {that: ["lookup('pipe', 'cat stored') == 'old salt=abc'", "lookup('password', 'stored') == 'old'"]}
                - block: [debug: {msg: "{{ lookup('pipe', 'exit 3') }}"}]
                  rescue: [debug: {msg: "{{ ansible_failed_result.msg }}"}]
            """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(messages).anyMatch(message -> message.contains("lookup pipe exited with status 3"));
    }

    @Test
    void stopsAfterPipeLookupAlsoForTakeover() throws Exception {
        var result = apply(PLAY + """
                - copy: {content: "{{ hostvars.b.inventory_hostname }} {{ lookup('pipe', 'echo key') }}", dest: DIR/key}
                - {command: "false", changed_when: false}
            """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.StoppedOutcome.class);
        assertThat(result.outcome()).asString().contains("has no undo: the command of the lookup `pipe`");
        assertThat(directory.resolve("key")).hasContent("b key");
        assertThat(takeOver(result.run(), RecoveryRequest.Purpose.ROLLBACK)
                        .state()
                        .hasRunCommandWithoutUndo())
                .isTrue();
    }

    @Test
    void stopsIfPipeLookupAfterCheckpointFails() throws Exception {
        var result = apply(PLAY + """
                - {set_fact: {first: "{{ lookup('pipe', 'true') }}"}, vars: {runbook_checkpoint: true}}
                - set_fact: {second: "{{ lookup('pipe', 'false') }}"}
            """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.StoppedOutcome.class);
    }

    @Test
    void rollsBackIfPipeLookupIsOnlyInNameOrAfterFailure() throws Exception {
        var result = apply(PLAY + """
                - {name: "{{ lookup('pipe', 'touch ran') }}", copy: {content: x, dest: DIR/file}}
                - {command: "false", changed_when: false}
                - debug: {msg: "{{ lookup('pipe', 'touch ran') }}"}
            """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(directory.resolve("ran")).doesNotExist();
    }

    @Test
    void runsPipeLookupOnceForEachHostAndItemThatShareReads() throws Exception {
        Files.writeString(directory.resolve("inventory.yml"), """
            all:
              hosts: {a: {}, b: {}}
              vars: {ansible_connection: local, logged: "{{ lookup('pipe', 'echo ' ~ inventory_hostname ~ ' >>log') }}"}
            """);

        var result = apply(PLAY.replace("hosts: a", "hosts: all") + """
                - find: {paths: DIR, patterns: "x{{ item }}{{ hostvars[inventory_hostname].logged }}"}
                  loop: [1, 2]
                - command: "true {{ logged }}"
                  register: result
                  failed_when: result.rc != 0
                  loop: [1, 2]
            """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(Files.readAllLines(directory.resolve("log")))
                .containsExactlyInAnyOrder("a", "a", "a", "a", "b", "b", "b", "b");
    }

    /** The long answer of find needs a second request. Only the host a receives the secret. */
    @Test
    void keepsAnswerOfReadThatContainsSecretAndHidesIt() throws Exception {
        var names = Files.createDirectory(directory.resolve("names"));
        for (int number = 0; number < 300; number++) {
            Files.createFile(names.resolve("exists".repeat(20) + number));
        }
        Files.writeString(directory.resolve("stored"), "exists");
        var reads = """
                - {stat: {path: DIR/key}, register: status}
                - {find: {paths: DIR/names}, register: found}
                - assert:
                    that: [status.stat.exists, "found.files | selectattr('path', 'search', 'exists') | list | length == 300"]
                - debug: {msg: "{{ found.files.0.path }}"}
            """;

        var result = apply(PLAY + """
                - copy: {content: "{{ lookup('password', 'stored') }}", dest: DIR/key, mode: "0600"}
            """ + reads + PLAY.replace("hosts: a", "hosts: b")
                + "    - {command: 'true', changed_when: false}\n" + reads);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(engine.store().journalPath(result.run())).content().doesNotContain("existsexists");
    }

    @Test
    void hidesAnswerWithoutEcho() throws Exception {
        try (var plan = prepare(PLAY + """
                - {pause: {prompt: Key, echo: false}, register: answer}
                - copy: {content: "{{ answer.user_input }}", dest: DIR/key}
            """)) {
            var result = engine.apply(plan, answerWith("canary"));

            assertThat(directory.resolve("key")).hasContent("canary");
            assertThat(prompts).containsExactly("Key (hidden)");
            assertThat(engine.store().journalPath(result.run())).content().doesNotContain("canary");
        }
    }

    private RunListener answerWith(String answer) {
        return new RunListener() {
            @Override
            public void accept(RunEvent event) {
                listener.accept(event);
            }

            @Override
            public Future<String> ask(String prompt, boolean echoes) {
                prompts.add(echoes ? prompt : prompt + " (hidden)");
                return CompletableFuture.completedFuture(answer);
            }
        };
    }
}
