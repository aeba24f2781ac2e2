package dev.runbook.ansible;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.runtime.execute.RunOutcome;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the results of tasks that have really run. */
class ResultFieldsTest extends LocalShellsTestBase {
    @Test
    void continuesWithTheFieldsThatAnsibleHas() throws Exception {
        var result = apply("""
            - hosts: a
              gather_facts: false
              tasks:
                - {command: "false", register: probe, until: probe.rc == 0, retries: 1, delay: 0, failed_when: false}
                - {command: echo done, register: judged, changed_when: missing, ignore_errors: true}
                - {raw: echo line, register: raw}
                - {command: "true", register: unchanged, changed_when: false}
                - {command: "true", register: skipped, when: unchanged is changed}
                - debug: {msg: "{{ probe.rc }} {{ judged.stdout }} {{ raw.stdout | length }} {{ skipped.false_condition }}"}
            """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(messages).contains("a: 1 done 5 unchanged is changed");
    }

    @Test
    void cannotIgnoreSearchThatAnsiblesMessageMightSatisfy() throws Exception {
        var result = apply("""
            - hosts: a
              gather_facts: false
              tasks:
                - {command: {cmd: "true", chdir: DIR/missing}, register: checked, ignore_errors: true}
                - {debug: {msg: found}, when: "'other words' in checked.msg", ignore_errors: true}
                - debug: {msg: continued}
            """);

        assertThat(result.outcome()).isNotInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(result.outcome().toString()).contains("Ansible's message differs");
        assertThat(messages).doesNotContain("a: continued");
    }

    @Test
    void returnsRawOutputAsTerminalOfSshDoes() throws Exception {
        Files.writeString(directory.resolve("inventory.yml"), "all: {hosts: {a: {ansible_host: 192.0.2.1}}}");
        Files.writeString(directory.resolve("tool.sh"), "#!/bin/sh\necho \"$1\"; echo err >&2; exit 3\n");

        var result = apply("""
                - hosts: a
                  gather_facts: false
                  tasks:
                    - {script: "tool.sh 'a  b'", register: ran, failed_when: ran.rc != 3}
                    - {raw: 'grep -a -c "mar[k]er" /proc/$PPID/cmdline # marker', register: found, failed_when: false}
                    - debug: {msg: "{{ [ran.stdout, ran.stdout_lines, ran.stderr, found.stdout] | to_json }}"}
                """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(messages).contains("a: [\"a  b\\r\\nerr\\r\\n\", [\"a  b\", \"err\"], \"\", \"0\\r\\n\"]");
    }

    @Test
    @Tag("root")
    void givesProxyToPackageManagerInPlanAndRun() throws Exception {
        var apt = Files.createDirectory(directory.resolve("bin")).resolve("apt-get");
        var log = directory.resolve("calls");
        Files.writeString(
                apt, "#!/bin/sh\nfor last; do :; done; echo \"$last $http_proxy [$no_proxy]\" >>" + log + "\n");
        Files.setAttribute(apt, "unix:mode", 0755);
        shellWrapper = "PATH=" + apt.getParent() + ":$PATH; export PATH; unset http_proxy no_proxy; ";

        var result = apply("""
                - hosts: a
                  gather_facts: false
                  environment: {http_proxy: "http://proxy.invalid:3128", no_proxy: "a, *.b"}
                  tasks:
                    - apt: {update_cache: true}
                    - apt: {name: no-such-package}
                """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(Files.readAllLines(log))
                .containsOnly(
                        "update http://proxy.invalid:3128 [a, *.b]",
                        "no-such-package http://proxy.invalid:3128 [a, *.b]");
    }

    @Test
    void registersVariableOfDebugUnderItsName() throws Exception {
        var result = apply("""
                - hosts: a
                  gather_facts: false
                  vars: {port: {number: 80}}
                  tasks:
                    - {debug: {var: port.number}, register: known}
                    - {debug: {var: missing}, register: unknown}
                    - debug: {msg: "{{ known['port.number'] }} {{ 'msg' in known }} {{ unknown.missing }}"}
                """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(messages)
                .contains("a: VARIABLE IS NOT DEFINED!", "a: 80 False << error 1 - 'missing' is undefined >>");
    }

    @Test
    void describesTemplateFileInVariables() throws Exception {
        var template = Files.writeString(
                directory.resolve("header.j2"),
                "{{ template_host }} {{ template_uid }} {{ template_mtime.year }} {{ template_run_date > template_mtime }}");
        Files.setLastModifiedTime(template, FileTime.from(Instant.parse("2020-06-01T00:00:00Z")));

        apply("- {hosts: a, gather_facts: false, tasks: [debug: {msg: \"{{ lookup('template', '" + template
                + "') }}\"}]}");

        var host = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        assertThat(messages).contains("a: " + host + " " + System.getProperty("user.name") + " 2020 True");
    }

    @Test
    void reportsTimeoutAndUnknownSubsetAsAnsibleDoes() throws Exception {
        var result = apply("""
                - hosts: a
                  gather_facts: false
                  tasks:
                    - {command: sleep 60, timeout: 1, register: slow, ignore_errors: true}
                    - {command: "false", timeout: 60, register: fast, ignore_errors: true}
                    - {setup: {gather_subset: netwrok}, register: facts, ignore_errors: true}
                    - debug: {msg: "{{ slow is timedout }} {{ slow.timedout.period }} {{ fast is timedout }} {{ slow.msg }} {{ facts.msg }}"}
                """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(messages)
                .contains(
                        "a: True 1 False Task failed: Timed out after 1 second(s). Bad subset 'netwrok' given to Ansible");
    }

    @ParameterizedTest
    @Tag("root")
    @CsvSource(delimiter = '|', textBlock = """
            curl | uri: {url: "http://127.0.0.1:PORT/"}                     | curl could not be executed
            curl | get_url: {url: "http://127.0.0.1:PORT/", dest: DIR/page} | curl is not installed
            bash | wait_for: {port: PORT, timeout: 1}                       | this wait needs bash
            """)
    void doesNotRescueFailureThatOnlyMissingProgramCauses(String program, String task, String cause) throws Exception {
        shellWrapper =
                "exec unshare --mount sh -c 'mount --bind /dev/null /usr/bin/" + program + " && exec \"$@\"' sh ";
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var result = apply("- {hosts: a, gather_facts: false, tasks: [{block: ["
                    + task.replace("PORT", Integer.toString(server.getLocalPort()))
                    + "], rescue: [debug: {msg: rescued}]}]}");

            assertThat(result.outcome())
                    .isNotInstanceOf(RunOutcome.SuccessOutcome.class)
                    .asString()
                    .contains(cause);
            assertThat(messages).doesNotContain("a: rescued");
        }
    }
}
