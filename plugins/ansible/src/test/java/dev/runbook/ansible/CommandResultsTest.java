package dev.runbook.ansible;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.runs.RunResult;
import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs commands, requests and assertions on two hosts, a and b, that are local shells. */
class CommandResultsTest extends LocalShellsTestBase {
    @Test
    void passesCommandResultsToAssertAndDebugSteps() throws Exception {
        var result = apply("""
            steps:
              - register: state
                run_once: true
                command: {argv: [sh, -c, 'echo "$STATE"; echo warning >&2; exit 3'], read_only: true, ok_codes: [0, 3]}
                environment: {STATE: ready, PATH: /bin}
              - assert: {that: [state.stdout == expected, state.rc == 3, inventory_hostname != "c"]}
              - debug: "{{ inventory_hostname }} saw {{ state.stderr }}"
            """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(messages).containsExactlyInAnyOrder("a: a saw warning", "b: b saw warning");
        assertThat(engine.store().journalPath(result.run())).content().doesNotContain("private-value");
    }

    @Test
    void inheritsEnvironmentFromRunbookBlocksAndIncludes() throws Exception {
        Files.writeString(directory.resolve("print.yml"), """
            environment: {D: file, E: file}
            steps:
              - register: printed
                command: {argv: [sh, -c, 'echo $A $B $C $D $E'], read_only: true}
                environment: {E: step}
              - debug: '{{ printed.stdout }}'
            """);

        apply("""
            environment: {A: "runbook-{{ inventory_hostname }}", B: runbook}
            steps:
              - {register: p, command: {argv: [sh, -c, 'echo $A $B'], read_only: true}}
              - hosts: a
                vars: {shared: {B: block, C: block}}
                environment: '{{ shared }}'
                block:
                  - {include: print.yml, environment: {C: include, D: include}}
              - {hosts: b, register: after, command: {argv: [sh, -c, 'echo $B$C'], read_only: true}}
              - {hosts: b, debug: "{{ after.stdout }}, {{ p.stdout }}"}
            """);

        assertThat(messages).containsExactly("a: runbook-a block include file step", "b: runbook, runbook-b runbook");
    }

    @Test
    void runsStepOnlyIfEveryListedConditionHolds() throws Exception {
        apply("steps: [{debug: ran, when: [expected == 'ready', inventory_hostname == 'b']}]");

        assertThat(messages).containsExactly("b: ran");
    }

    @Test
    void parsesJsonOutputOfCommands() throws Exception {
        apply("""
            vars: {json: '[{"id": 18446744073709551615, "size": 7, "owner": null, "urls": ["x", "y"]}]'}
            steps:
              - {register: p, command: {argv: [echo, "{{ json }}"], read_only: true}}
              - {hosts: a, loop: "{{ (p.stdout | from_json)[0].urls }}", debug: "{{ item }}"}
              - {hosts: a, register: c, command: {argv: [echo, "{{ json }}"], read_only: true}}
              - hosts: a
                assert: {that: "(c.stdout | from_json)[0].size + 1 == 8 and (c.stdout | from_json)[0].owner is none"}
              - {hosts: a, debug: "{{ (c.stdout | from_json)[0].id }}"}
            """);

        assertThat(messages).containsExactly("a: x", "a: y", "a: 18446744073709551615");
    }

    @Test
    void allowsLoopToUseVariableDefinedInSameStep() throws Exception {
        apply("""
            vars: {list: [outer]}
            steps:
              - {hosts: a, vars: {list: [x, y], text: "item {{ item }}"}, loop: "{{ list }}", debug: "{{ text }}"}
            """);

        assertThat(messages).containsExactly("a: item x", "a: item y");
    }

    @Test
    void collectsResultOfEachLoopIteration() throws Exception {
        apply("""
            steps:
              - {register: each, hosts: a, loop: [x, y], command: {argv: [echo, "{{ item }}"], read_only: true}}
              - {hosts: a, debug: "{{ each.results | map(attribute='stdout') | join('+') }}"}
            """);

        assertThat(messages).containsExactly("a: x+y");
    }

    @Test
    void neverEvaluatesOutputOfHost() throws Exception {
        apply("""
            vars: {seen: "{{ p.stdout }}", ports: {80: plain}}
            steps:
              - {register: p, command: {argv: [echo, !unsafe "{{ 6 * 7 }}'"], read_only: true}}
              - {hosts: a, register: c, loop: ["{{ seen }}"], command: {argv: [echo, "{{ item }}"], read_only: true}}
              - {hosts: a, debug: "{{ seen }} {{ c.results[0].stdout }} {{ ports[80] }} {{ hostvars[inventory_hostname].expected }}"}
            """);

        assertThat(messages).containsExactly("a: {{ 6 * 7 }}' {{ 6 * 7 }}' plain ready");
    }

    @Test
    void readsIntegerVariableAsOctalMode() throws Exception {
        apply("""
            vars: {bits: 0640}
            steps: [{hosts: a, copy: {dest: DIR/out, content: x, mode: "{{ bits }}"}}]
            """);

        assertThat(Files.getPosixFilePermissions(directory.resolve("out")))
                .isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
    }

    @Test
    void rollsBackWhenAssertionFails() throws Exception {
        var result = apply("""
            steps:
              - {register: made, hosts: a, command: {argv: [mkdir, -v, DIR/new], undo: [rmdir, DIR/new]}}
              - {hosts: a, assert: {that: made.rc == 1, fail_msg: "unexpected status {{ made.rc }}"}}
            """);

        assertThat(getTaskFailure(result)).contains("unexpected status 0 (`made.rc == 1` is false)");
        assertThat(directory.resolve("new")).doesNotExist();
    }

    @Test
    void failsOnExitStatusZeroIfStepAcceptsOnlyOtherStatuses() throws Exception {
        var result = apply("steps: [{hosts: a, command: {argv: ['true'], read_only: true, ok_codes: [1]}}]");

        assertThat(getFailure(result).summary())
                .isEqualTo("true exited with status 0, but the accepted statuses are: 1");
    }

    @Test
    void evaluatesCompleteOutputOfCommand() throws Exception {
        apply("""
            steps:
              - {register: long, hosts: a, command: {argv: [seq, 200000], read_only: true}}
              - {hosts: a, debug: "{{ long.stdout_lines[0] }} {{ long.stdout_lines | length }}"}
            """);

        assertThat(messages).containsExactly("a: 1 200000");
    }

    @Test
    void discardsCommandOutputWhenNoLogIsSet() throws Exception {
        var result = apply(
                "steps: [{hosts: a, no_log: true, command: {argv: [expr, 1234567, +, 7000000], read_only: true}}]");

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        try (var files = Files.walk(directory)) {
            assertThat(files.filter(Files::isRegularFile))
                    .allSatisfy(file -> assertThat(file)
                            .content(StandardCharsets.ISO_8859_1)
                            .doesNotContain("8234567"));
        }
    }

    @Test
    void retriesRepeatableCommandAndWaitsForCondition() throws Exception {
        var result = apply("""
            steps:
              - hosts: a
                command: {argv: [sh, -c, 'echo >>tries; test $(wc -l <tries) = 2'], chdir: DIR, undo: [rm, tries], repeatable: true}
                retries: 5
                delay: 0
              - hosts: a
                command: {argv: [sh, -c, 'echo >>tries; wc -l <tries'], chdir: DIR, read_only: true}
                register: result
                until: result.stdout | int >= 4
                delay: 0
            """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(Files.readAllLines(directory.resolve("tries"))).hasSize(4);
    }

    @Test
    void reportsLastAttemptWhenRetriesAreExhausted() throws Exception {
        var result = apply(
                "steps: [{hosts: a, command: {argv: [echo, busy], read_only: true}, register: result, until: result.stdout == 'idle',"
                        + " retries: 1, delay: 0}]");

        assertThat(getTaskFailure(result)).contains("`result.stdout == 'idle'` is false after 2 attempts");
    }

    @Test
    void finishesRetriesWhenAnotherHostFailsAsAnsibleDoes() throws Exception {
        var result = apply("""
            steps:
              - command: {argv: [test, "{{ inventory_hostname }}", =, c], read_only: true}
                retries: "{{ 1 if inventory_hostname == 'a' else 2 }}"
                delay: 0
            """);

        assertThat(getFailure(result).summary())
                .isEqualTo("task \"command\" on a: the task still fails after 2 attempts: test exited with status 1");
        assertThat(engine.store().journalPath(result.run()))
                .content()
                .contains("(attempt 3)")
                .doesNotContain("(attempt 4)");
    }

    @Test
    void continuesAfterFailedCommandAndRecordsItsResult() throws Exception {
        var result = apply("""
            steps:
              - {register: optional, hosts: a, on_failure: continue, command: {argv: [sh, -c, 'echo broken >&2; exit 7'], irreversible: true}}
              - {hosts: a, debug: "status {{ optional.rc }}"}
            """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(messages)
                .containsExactly("a: continuing after a failure: sh exited with status 7: broken", "a: status 7");
    }

    @Test
    void checksStatusOfHttpResponse() throws Exception {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(503, 0);
            try (var response = exchange.getResponseBody()) {
                exchange.getRequestBody().transferTo(response);
            }
        });
        server.start();
        try {
            var result = apply(
                    """
                    steps:
                      - {register: echo, hosts: a, uri: {url: "URL", method: PUT, body: "@one\\ntwo", status_code: [503]}}
                      - {hosts: a, debug: "{{ echo.status }} {{ echo.content }}"}
                      - {hosts: a, uri: "URL", retries: 0}
                    """.replace("URL", "http://127.0.0.1:" + server.getAddress().getPort()));

            assertThat(messages).containsExactly("a: 503 @one\ntwo");
            assertThat(getFailure(result).summary()).contains("the server responded with HTTP status 503");
        } finally {
            server.stop(0);
        }
    }

    @ParameterizedTest
    @CsvSource({"POST, 0", "PUT, 0", "PATCH, 0", "GET, null", "DELETE, null"})
    void sendsSameHeadersAsAnsibleAndDecodesResponse(String method, String length) throws Exception {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            var headers = exchange.getRequestHeaders();
            exchange.getResponseHeaders().add("Content-Encoding", "gzip");
            exchange.sendResponseHeaders(200, 0);
            try (var response = new GZIPOutputStream(exchange.getResponseBody())) {
                response.write((headers.getFirst("Content-Length") + " [" + headers.getFirst("X-Empty") + "]")
                        .getBytes(StandardCharsets.UTF_8));
            }
        });
        server.start();
        try {
            apply("""
                steps:
                  - {register: sent, hosts: a, uri: {url: "http://127.0.0.1:%d", method: %s, headers: {X-Empty: ""}}}
                  - {hosts: a, debug: "{{ sent.content }}"}
                """.formatted(server.getAddress().getPort(), method));

            assertThat(messages).containsExactly("a: " + length + " []");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void endsPipelineWhenItsReaderExits() throws Exception {
        var result = apply("""
            steps:
              - timeout: 10s
                command: {argv: [sh, -c, "while :; do echo y; done 2>/dev/null | head -n 1"], read_only: true}
            """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
    }

    @Test
    void namesMissingWorkingDirectory() throws Exception {
        var result = apply("steps: [{command: {argv: [pwd], chdir: DIR/missing, read_only: true}}]");

        assertThat(getFailure(result).summary()).contains("cannot enter the working directory " + directory);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        when: inventory_hostname == "b"                 | b
        when: inventory_hostname != "c"                 | a
        when: inventory_hostname == "b", delegate_to: a | b
        """)
    void runsOnceForFirstHostWhoseConditionHolds(String keys, String expected) throws Exception {
        apply("""
            steps:
              - {register: once, run_once: true, %s, command: {argv: [echo, "{{ inventory_hostname }}"], read_only: true}}
              - debug: "{{ once.stdout }}"
            """.formatted(keys));

        assertThat(messages).containsExactlyInAnyOrder("a: " + expected, "b: " + expected);
    }

    @Test
    void masksSecretsInOutputOfFailedCommand() throws Exception {
        Files.writeString(directory.resolve("log"), "> Authorization: Bearer hunter2\ninvalid token: expired\n");

        var result = apply("steps: [{command: {argv: [sh, -c, 'cat DIR/log >&2; exit 1'], read_only: true}}]");

        assertThat(getFailure(result).stderr()).contains("Authorization: Bearer ********", "invalid token: expired");
        assertThat(engine.store().journalPath(result.run())).content().doesNotContain("hunter2");
    }

    @Test
    void runsEveryFinallyStepThatMatchesRunOutcome() throws Exception {
        var result = apply("""
            steps: [{hosts: a, command: {argv: ["false"], read_only: true}}]
            finally:
              - {name: Fail, command: {argv: ["false"], read_only: true}}
              - {name: Mark, command: {argv: [touch, "DIR/{{ run.outcome }}"], irreversible: true}}
              - {when: run.outcome == "succeeded", debug: unreachable}
            """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(messages)
                .containsExactly(
                        "finally: Fail: the step failed, but \"finally\" steps do not affect the outcome of the run:"
                                + " false exited with status 1",
                        "finally: Mark: ok");
        assertThat(directory.resolve("rolled-back")).exists();
    }

    @Test
    void usesResultsInConditionAndLoop() throws Exception {
        Files.createFile(directory.resolve("pending-b"));

        var result = apply("""
            steps:
              - register: pending
                command: {argv: [test, -e, "DIR/pending-{{ inventory_hostname }}"], ok_codes: [0, 1], read_only: true}
              - {register: names, hosts: a, command: {argv: [printf, 'x\\ny\\n'], read_only: true}}
              - when: pending.rc == 0
                loop: '{{ hostvars.a.names.stdout_lines }}'
                debug: '{{ item }}'
            """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(messages).containsExactly("b: x", "b: y");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        unknown-name     | steps: [{id: c, command: {argv: [id], read_only: true}}, {debug: "{{ steps.c.stdout }}"}]
        not-supported    | steps: [{command: {argv: [id], read_only: true}, until: result.code == 0}]
        wrong-type       | steps: [{command: {argv: [id], read_only: true}, retries: 2, delay: 1s}]
        unknown-field    | steps: [{loop: [a], block: [debug: "{{ item }}"]}]
        not-supported    | steps: [{debug: x}]; finally: [{debug: x, loop: [a]}]
        secret-use       | steps: [{command: {argv: [echo, "a {{ inputs.token }}"], read_only: true}}]
        secret-use       | steps: [{debug: "{{ inputs.token }}"}]
        secret-use       | steps: [{vars: {copy: "a {{ inputs.token }}"}, debug: x}]
        invalid-value    | steps: [{command: {argv: [id], read_only: true}, environment: {a b: c}}]
        unknown-field    | steps: [{command: {argv: [id], read_only: true, retries: 2}}]
        invalid-value    | steps: [{block: [{debug: x}], environment: {a b: c}}]
        expression-failed | `steps: [{hosts: a, debug: "{{ '{' | from_json }}"}]`
        wrong-type       | steps: [{debug: x}]; environment: [a]
        invalid-value    | steps: [{file: {path: /tmp/x, state: link}}]
        invalid-value    | steps: [{wait-for: {url: "https://user:password@127.0.0.1/"}}]
        wrong-file-type  | steps: [{hosts: a, file: {path: DIR/runbook.yml, state: link, src: x}}]
        unknown-variable | steps: [{hosts: a, debug: x, when: "{{ x }}"}]
        unknown-variable | steps: [{hosts: a, register: c, command: {argv: [id], read_only: true}}, {hosts: a, debug: "{{ x }} {{ c.rc }}"}]
        wrong-type       | steps: [{hosts: a, debug: x, when: expected}]
        wrong-type       | steps: [{hosts: a, assert: {that: expected}}]
        expression-not-allowed | steps: [{debug: x, hosts: "{{ x }}"}]
        expression-not-allowed | steps: [{include: "{{ x }}.yml"}]
        yaml-key         | steps: [{debug: {msg: {{ x }} }}]
        unknown-name     | steps: [{debug: "{{ run.outcome }}"}]
        not-supported    | steps: [{copy: {dest: /tmp/x, content: x}, on_failure: continue}]
        not-supported    | steps: [{debug: x}]; finally: [{copy: {dest: /tmp/x, content: x}}]
        not-supported    | steps: [{debug: x}]; finally: [{hosts: a, debug: x}]
        not-supported    | steps: [{command: {argv: [id], read_only: true}, register: r}]; finally: [{command: {argv: [echo, "{{ r.stdout }}"]}}]
        not-supported    | steps: [{debug: x}]; finally: [{delegate_to: a, debug: x}]
        not-supported    | steps: [{debug: x}]; finally: [{command: touch /tmp/x}]
        not-supported    | steps: [{debug: x}]; finally: [{debug: {var: run.outcome}}]
        invalid-value    | steps: [{command: {argv: [id], read_only: true}, register: r}]; finally: [{command: {argv: [echo, "{{ r.rc }}"], read_only: true, irreversible: true}}]
        invalid-value    | steps: [{command: {argv: [id], read_only: true}, register: r}]; finally: [{uri: {url: "{{ r.stdout }}", method: delete, body: "{{ r.rc }}"}}]
        assertion-failed | steps: [{assert: {that: inventory_hostname == "a"}}]
        unknown-field     | steps: [{debug: x}]; probes: {p: {hosts: a, argv: ["false"]}}
        """)
    void rejectsRunbookWithOneError(String code, String sections) throws Exception {
        var result = plan("inputs: {token: {type: secret, default: x}}\n" + sections.replace("; ", "\n"));

        assertThat(result).isNotInstanceOf(PlanResult.PreparedPlan.class);
        assertThat(problems)
                .filteredOn(Problem::isError)
                .extracting(Problem::code)
                .containsExactly(code);
    }

    @Test
    void passesOutputOfStepWithNoLogToLaterSteps() throws Exception {
        var result = apply("""
            steps:
              - {hosts: a, no_log: true, register: sum, command: {argv: [expr, 1234567, +, 7000000], read_only: true}}
              - {hosts: a, copy: {dest: DIR/sum, content: "{{ sum.stdout }}", mode: "0600"}}
            """);

        assertThat(directory.resolve("sum")).hasContent("8234567");
        assertThat(engine.store().journalPath(result.run())).content().doesNotContain("8234567");
    }

    /** Only host a uses the secret, so host b must not receive the secret in order to mask it. */
    @Test
    void masksSecretInputThatCommandPrints() throws Exception {
        Files.writeString(directory.resolve("secret"), "sample-value");
        var values = Files.writeString(directory.resolve("values.yml"), "word: sample-value");
        extraVariables.add(new RunbookLoadRequest.InputArgument("@" + values, "-e"));

        var result = apply("""
            inputs: {word: {type: secret}}
            steps:
              - {register: read, command: {argv: [cat, DIR/secret], read_only: true}}
              - debug: {msg: "{{ read.stdout }}"}
              - {hosts: a, command: {argv: [id], undo: [id]}, environment: {WORD: "{{ inputs.word }}"}}
            """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(messages).contains("a: ********", "b: ********");
        assertThat(engine.store().journalPath(result.run())).content().doesNotContain("sample-value");
    }

    private static String getTaskFailure(RunResult result) {
        return ((RunEvent.StopCause.TaskFailed) ((RunOutcome.RolledBackOutcome) result.outcome()).cause()).reason();
    }
}
