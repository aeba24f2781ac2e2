package dev.runbook.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.PlanResult;
import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.execute.RunOutcome;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs probes, commands, requests and assertions on two hosts, a and b, that are local shells. */
class CommandResultsTest extends LocalShellsTestBase {
    @Test
    void passesCommandResultsToAssertAndDebugSteps() throws Exception {
        var result = apply("""
            steps:
              - id: state
                hosts: a
                command: {argv: [sh, -c, 'echo "$STATE"; echo warning >&2; exit 3'], read_only: true, ok_codes: [0, 3]}
                environment: {STATE: ready, PATH: /bin}
              - assert: {that: [steps.state.stdout == expected, steps.state.code == 3, inventory_hostname != "c"]}
              - debug: "{{ inventory_hostname }} saw {{ steps.state.stderr }}"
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
              - id: printed
                command: {argv: [sh, -c, 'echo $A $B $C $D $E'], read_only: true}
                environment: {E: step}
              - debug: '{{ steps.printed.stdout }}'
            """);

        apply("""
            environment: {A: "runbook-{{ inventory_hostname }}", B: runbook}
            probes: {p: {argv: [sh, -c, 'echo $A $B']}}
            steps:
              - hosts: a
                vars: {shared: {B: block, C: block}}
                environment: '{{ shared }}'
                block:
                  - {include: print.yml, environment: {C: include, D: include}}
              - {hosts: b, id: after, command: {argv: [sh, -c, 'echo $B$C'], read_only: true}}
              - {hosts: b, debug: "{{ steps.after.stdout }}, {{ probes.p.stdout }}"}
            """);

        assertThat(messages).containsExactly("a: runbook-a block include file step", "b: runbook, runbook-b runbook");
    }

    @Test
    void runsStepOnlyIfEveryListedConditionHolds() throws Exception {
        apply("steps: [{debug: ran, when: [expected == 'ready', inventory_hostname == 'b']}]");

        assertThat(messages).containsExactly("b: ran");
    }

    @Test
    void parsesJsonOutputOfProbesAndSteps() throws Exception {
        apply("""
            vars: {json: '[{"id": 18446744073709551615, "size": 7, "owner": null, "urls": ["x", "y"]}]'}
            probes: {p: {argv: [echo, "{{ json }}"]}}
            steps:
              - {hosts: a, loop: "{{ (probes.p.stdout | from_json)[0].urls }}", debug: "{{ item }}"}
              - {hosts: a, id: c, command: {argv: [echo, "{{ json }}"], read_only: true}}
              - hosts: a
                assert: {that: "(steps.c.stdout | from_json)[0].size + 1 == 8 and (steps.c.stdout | from_json)[0].owner is none"}
              - {hosts: a, debug: "{{ (steps.c.stdout | from_json)[0].id }}"}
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
              - {id: each, hosts: a, loop: [x, y], command: {argv: [echo, "{{ item }}"], read_only: true}}
              - {hosts: a, debug: "{{ steps.each.stdout | join('+') }}"}
            """);

        assertThat(messages).containsExactly("a: x+y");
    }

    @Test
    void neverEvaluatesOutputOfHost() throws Exception {
        apply("""
            probes: {p: {argv: [echo, !unsafe "{{ 6 * 7 }}'"]}}
            vars: {seen: "{{ probes.p.stdout }}", ports: {80: plain}}
            steps:
              - {hosts: a, id: c, loop: ["{{ seen }}"], command: {argv: [echo, "{{ item }}"], read_only: true}}
              - {hosts: a, debug: "{{ seen }} {{ steps.c.stdout[0] }} {{ ports[80] }} {{ hostvars[inventory_hostname].expected }}"}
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
              - {id: made, hosts: a, command: {argv: [mkdir, -v, DIR/new], undo: [rmdir, DIR/new]}}
              - {hosts: a, assert: {that: steps.made.code == 1, fail_msg: "unexpected status {{ steps.made.code }}"}}
            """);

        assertThat(getFailure(result).summary())
                .isEqualTo("unexpected status 0 (`steps.made.code == 1` is false; steps.made.code is 0)");
        assertThat(directory.resolve("new")).doesNotExist();
    }

    @Test
    void failsOnExitStatusZeroIfStepAcceptsOnlyOtherStatuses() throws Exception {
        var result = apply("steps: [{hosts: a, command: {argv: ['true'], read_only: true, ok_codes: [1]}}]");

        assertThat(getFailure(result).summary())
                .isEqualTo("true exited with status 0, but the accepted statuses are: 1");
    }

    @Test
    void refusesToEvaluateTruncatedOutput() throws Exception {
        var result = apply("""
            steps:
              - {id: long, hosts: a, command: {argv: [seq, 200000], read_only: true}}
              - {hosts: a, assert: {that: "'error' not in steps.long.stdout"}}
            """);

        assertThat(getFailure(result).summary()).startsWith("the output is longer than 1024 KiB");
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
                delay: 1s
              - hosts: a
                command: {argv: [sh, -c, 'echo >>tries; wc -l <tries'], chdir: DIR, read_only: true}
                until: result.stdout | int >= 4
                delay: 1s
            """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(Files.readAllLines(directory.resolve("tries"))).hasSize(4);
    }

    @Test
    void reportsLastAttemptWhenRetriesAreExhausted() throws Exception {
        var result = apply(
                "steps: [{hosts: a, command: {argv: [echo, busy], read_only: true}, until: result.stdout == 'idle',"
                        + " retries: 1, delay: 1s}]");

        assertThat(getFailure(result).summary())
                .isEqualTo("attempt 2 of 2: `result.stdout == 'idle'` is false; result.stdout is \"busy\"");
    }

    @Test
    void stopsRetryingWhenAnotherHostFails() throws Exception {
        var result = apply("""
            steps:
              - command: {argv: [test, "{{ inventory_hostname }}", =, c], read_only: true}
                retries: "{{ 1 if inventory_hostname == 'a' else 1000 }}"
                delay: 1s
            """);

        assertThat(getFailure(result).summary()).isEqualTo("attempt 2 of 2: test exited with status 1");
    }

    @Test
    void continuesAfterFailedCommandAndRecordsItsResult() throws Exception {
        var result = apply("""
            steps:
              - {id: optional, hosts: a, on_failure: continue, command: {argv: [sh, -c, 'echo broken >&2; exit 7'], irreversible: true}}
              - {hosts: a, debug: "status {{ steps.optional.code }}"}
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
                      - {id: echo, hosts: a, uri: {url: "URL", method: PUT, body: "@one\\ntwo", status_code: [503]}}
                      - {hosts: a, debug: "{{ steps.echo.status }} {{ steps.echo.body }}"}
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
                  - {id: sent, hosts: a, uri: {url: "http://127.0.0.1:%d", method: %s, headers: {X-Empty: ""}}}
                  - {hosts: a, debug: "{{ steps.sent.body }}"}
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
              - {id: once, run_once: true, %s, command: {argv: [echo, "{{ inventory_hostname }}"], read_only: true}}
              - debug: "{{ steps.once.stdout }}"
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

    private static final String PROBED_RUNBOOK = """
        probes:
          pending: {argv: [test, -e, "DIR/pending-{{ inventory_hostname }}"], ok_codes: [0, 1]}
          names: {hosts: a, argv: [printf, 'x\\ny\\n']}
          clock: {argv: [date, +%N]}
        steps:
          - when: probes.pending.code == 0
            loop: '{{ probes.names.stdout_lines }}'
            debug: '{{ item }}'
        """;

    @Test
    void usesProbeResultsToBuildPlan() throws Exception {
        Files.createFile(directory.resolve("pending-b"));

        assertThat(apply(PROBED_RUNBOOK).outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(messages).containsExactly("b: x", "b: y");
    }

    @Test
    void doesNotStartRunWhenProbeResultChangedSincePlanning() throws Exception {
        Files.createFile(directory.resolve("pending-b"));
        try (var plan = prepare(PROBED_RUNBOOK)) {
            Files.createFile(directory.resolve("pending-a"));

            var outcome =
                    (RunOutcome.NotStartedOutcome) engine.apply(plan, listener).outcome();

            assertThat(outcome.reasons())
                    .extracting(
                            reason -> reason.host() + ": " + reason.failure().summary())
                    .containsExactly(
                            "a: probes.pending.code has changed since the plan was created; create a new plan");
        }
    }

    @Test
    void runsProbesOnlyWhenExplicitlyAllowed() throws Exception {
        isProbeExecutionAllowed = false;

        assertThat(plan("probes: {p: {argv: [touch, DIR/ran]}}\nsteps: [{debug: hello}]"))
                .isInstanceOf(PlanResult.InvalidInput.class);
        assertThat(problems).extracting(Problem::code).containsExactly("probes-not-allowed");
        assertThat(directory.resolve("ran")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        run-time-value   | steps: [{id: c, command: {argv: [id], read_only: true}}, {when: steps.c.code == 0, debug: x}]
        run-time-value   | steps: [{id: c, command: {argv: [id], read_only: true}}, {loop: "{{ steps.c.stdout_lines }}", debug: x}]
        run-time-value   | steps: [{id: c, command: {argv: [id], read_only: true}}, {uri: "http://x/{{ steps.c.stdout }}"}]
        secret-use       | steps: [{command: {argv: [echo, "a {{ inputs.token }}"], read_only: true}}]
        secret-use       | steps: [{debug: "{{ inputs.token }}"}]
        secret-use       | steps: [{vars: {copy: "a {{ inputs.token }}"}, debug: x}]
        invalid-value    | steps: [{command: {argv: [id], irreversible: true}, retries: 2}]
        invalid-value    | steps: [{command: {argv: [id], irreversible: true, repeatable: true}, until: result.code == 0}]
        invalid-value    | steps: [{command: {argv: [id], read_only: true}, environment: {a b: c}}]
        unknown-field    | steps: [{command: {argv: [id], read_only: true, retries: 2}}]
        invalid-value    | steps: [{block: [{debug: x}], environment: {a b: c}}]
        expression-failed | `steps: [{hosts: a, debug: "{{ '{' | from_json }}"}]`
        wrong-type       | steps: [{debug: x}]; environment: [a]
        invalid-value    | steps: [{file: {path: /tmp/x, state: link}}]
        invalid-value    | steps: [{wait-for: {url: "https://user:password@127.0.0.1/"}}]
        wrong-file-type  | steps: [{hosts: a, file: {path: DIR/runbook.yml, state: link, src: x}}]
        unknown-variable | steps: [{hosts: a, debug: x, when: "{{ x }}"}]
        unknown-variable | steps: [{hosts: a, id: c, command: {argv: [id], read_only: true}}, {hosts: a, debug: "{{ steps.c.code }} {{ x }}"}]
        wrong-type       | steps: [{hosts: a, debug: x, when: expected}]
        wrong-type       | steps: [{hosts: a, assert: {that: expected}}]
        expression-not-allowed | steps: [{debug: x, hosts: "{{ x }}"}]
        expression-not-allowed | steps: [{include: "{{ x }}.yml"}]
        yaml-key         | steps: [{debug: {msg: {{ x }} }}]
        unknown-field    | steps: [{debug: x, retries: 2}]
        unknown-name     | steps: [{debug: "{{ run.outcome }}"}]
        unknown-name     | steps: [{debug: "{{ probes.missing.code }}"}]
        not-supported    | steps: [{copy: {dest: /tmp/x, content: x}, on_failure: continue}]
        not-supported    | steps: [{debug: x}]; finally: [{copy: {dest: /tmp/x, content: x}}]
        not-supported    | steps: [{debug: x}]; finally: [{hosts: a, debug: x}]
        assertion-failed | steps: [{assert: {that: inventory_hostname == "a"}}]
        probe-failed     | steps: [{debug: x}]; probes: {p: {hosts: a, argv: ["false"]}}
        """)
    void rejectsRunbookWithOneError(String code, String sections) throws Exception {
        var result = plan("inputs: {token: {type: secret, default: x}}\n" + sections.replace("; ", "\n"));

        assertThat(result).isNotInstanceOf(PlanResult.PreparedPlan.class);
        assertThat(problems)
                .filteredOn(Problem::isError)
                .extracting(Problem::code)
                .containsExactly(code);
    }

    /** Only host a uses the secret, so host b must not receive the secret in order to mask it. */
    @Test
    void masksSecretInputThatProbeOrCommandPrints() throws Exception {
        Files.writeString(directory.resolve("secret"), "sample-value");
        var values = Files.writeString(directory.resolve("values.yml"), "word: sample-value");
        extraVariables.add(new RunbookLoadRequest.InputArgument("@" + values, "-e"));
        var probe = "inputs: {word: {type: secret}}\nprobes: {old: {argv: [sh, -c, 'cat DIR/secret']}}\n";
        var steps = """
            steps:
              - {id: read, command: {argv: [cat, DIR/secret], read_only: true}}
              - debug: {msg: "{{ probes.old.stdout }} and {{ steps.read.stdout }}"}
              - {hosts: a, command: {argv: [id], undo: [id]}, environment: {WORD: "{{ inputs.word }}"}}
            """;

        var result = apply(probe + steps);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(messages).contains("a: ******** and ********", "b: ******** and ********");
        assertThat(engine.store().journalPath(result.run())).content().doesNotContain("sample-value");

        assertThat(plan(probe.replace("secret']", "secret >&2; false']") + steps))
                .isInstanceOfSatisfying(
                        PlanResult.PreflightFailure.class,
                        failed -> assertThat(failed.problems().getFirst().summary())
                                .endsWith(": ********"));
    }
}
