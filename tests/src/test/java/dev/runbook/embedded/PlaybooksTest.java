package dev.runbook.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.runtime.execute.RunOutcome;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks what a playbook gains over Ansible, and what is refused. {@link PlaybookDifferentialTest} compares the rest.
 * A rule that needs no host is a case of {@code InterpreterCasesTest} in the module interpreter.
 */
class PlaybooksTest extends LocalShellsTestBase {
    private static final String PLAY = "- hosts: a\n  gather_facts: false\n  tasks:\n";

    @Test
    void planChangesNothingAndFailureRestoresTheFilesOfAllHosts() throws Exception {
        write("a", "old\n");
        write("b", "old\n");
        var playbook = """
                - hosts: all
                  gather_facts: false
                  tasks:
                    - lineinfile: path=DIR/{{ inventory_hostname }} line=new
                    - shell: grep -q new DIR/{{ inventory_hostname }} && test {{ inventory_hostname }} = a
                      changed_when: false
                """;
        prepare(playbook).close();
        assertThat(directory.resolve("a")).hasContent("old");

        getFailure(apply(playbook));
        assertThat(directory.resolve("a")).hasContent("old");
        assertThat(directory.resolve("b")).hasContent("old");
    }

    @RepeatedTest(3)
    void changesNothingIfTwoHostsAreTheSameMachine() throws Exception {
        isOneMachine = true;

        var result = apply(PLAY.replace("hosts: a", "hosts: all")
                + "    - copy: {content: x, dest: 'DIR/{{ inventory_hostname }}'}");

        assertThat(result.outcome().toString()).containsPattern("(a and b|b and a) are the same machine");
        assertThat(directory).isDirectoryNotContaining("regex:.*/[ab]");
        assertThat(directory.resolve("host-a/lock")).doesNotExist();
    }

    @Test
    void createsSeesFileThatAnEarlierCommandWrote() throws Exception {
        succeed(PLAY + """
                    - shell: echo data >DIR/data
                    - shell: echo empty >DIR/data
                      args: {creates: DIR/data}
                    - shell: echo ran >DIR/other
                      args: {removes: DIR/data}
                """);

        assertThat(directory.resolve("data")).hasContent("data");
        assertThat(directory.resolve("other")).hasContent("ran");
    }

    @ParameterizedTest
    @ValueSource(strings = {"command: /sbin/reboot", "shell: (sleep 4 && shutdown -r now 'New kernel.' &)"})
    void plansDetachedRebootCommandAsReboot(String call) throws Exception {
        assertThat(plan(PLAY + "    - {" + call + ", async: 1, poll: 0}"))
                .isNotInstanceOf(PlanResult.PreparedPlan.class);

        assertThat(problems).extracting(Problem::code).contains("reboot-of-controller");
    }

    @Test
    void reportsMessageOfFailedWaitWithoutItsScript() throws Exception {
        var failure = getFailure(apply(PLAY + "    - wait_for: {path: missing, timeout: 0, msg: not ready}"));

        assertThat(failure.stderr()).contains("not ready");
        assertThat(failure.command()).isEmpty();
    }

    @Test
    void killsBackgroundCommandAtItsTimeLimit() throws Exception {
        succeed(PLAY + """
            - {shell: 'exec 9>lock; flock 9; touch started; sleep 600', async: 3, poll: 0}
            - {wait_for: {path: started, timeout: 3}, ignore_errors: true}
            - command: flock -w 120 lock true
        """);
    }

    @Test
    void reportsFailedWaitWithoutItsScript() throws Exception {
        assertThat(apply(PLAY + "    - wait_for: {path: DIR/none, timeout: 0}").outcome())
                .asString()
                .contains("Timeout when waiting for file")
                .doesNotContain("set -eu");
    }

    @Test
    void keepsModeOfSourceIfHardLinkFails() throws Exception {
        succeed(PLAY + """
            - command: touch DIR/source DIR/taken
            - {file: {path: DIR/taken, src: DIR/source, state: hard, mode: '0777'}, ignore_errors: true}
            - command: test ! -x DIR/source
        """);
    }

    @Test
    void neverEvaluatesOutputOfHostAsCondition() throws Exception {
        var result = apply(PLAY + """
            - {command: {argv: [echo, 1 == 1]}, register: printed}
            - {command: touch DIR/ran, when: '{{ printed.stdout }}'}
        """);

        assertThat(result.outcome()).asString().contains("does not evaluate to true or false");
        assertThat(directory.resolve("ran")).doesNotExist();
    }

    @Test
    void sendsRequestThroughUnixSocket() throws Exception {
        write("server.py", """
        import http.server, socketserver
        http.server.SimpleHTTPRequestHandler.log_message = lambda *_: None
        server = socketserver.UnixStreamServer("socket", http.server.SimpleHTTPRequestHandler)
        open("ready", "w").write("answer")
        server.handle_request()
        """);

        succeed(PLAY + """
            - {command: /usr/bin/python3 server.py, async: 300, poll: 0}
            - wait_for: {path: ready}
            - {uri: {url: 'http://localhost:1/ready', unix_socket: DIR/socket, return_content: true}, register: r, failed_when: r.content != 'answer'}
        """);
    }

    @Test
    void limitsPolledTaskToItsAsyncTime() throws Exception {
        assertThat(apply(PLAY + "    - {command: sleep 600, async: 1}").outcome())
                .asString()
                .contains("timed out");
    }

    @Test
    void passesTextThroughFileOnImplicitLocalhost() throws Exception {
        write("join", "old");
        Files.setPosixFilePermissions(directory.resolve("join"), PosixFilePermissions.fromString("rw-r-----"));

        succeed(PLAY + """
                    - {command: echo token, register: join}
                    - local_action: copy content="{{ join.stdout }}\\n" dest=./join
                    - copy: src=join dest=DIR/copy
                """);

        assertThat(directory.resolve("copy")).content().isEqualTo("token\n");
        assertThat(Files.getPosixFilePermissions(directory.resolve("join")))
                .isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
    }

    @Test
    void writesSecretOnImplicitLocalhostOnlyWithPrivateMode() throws Exception {
        vaultPasswords.add(new SensitiveString("pw"));
        write("vault.yml", """
                $ANSIBLE_VAULT;1.1;AES256
                36626361343630313433396539333339636635383039326233393035633130376231303365646630
                3833323031633139353833346365663735666435636537660a343961343463326338393430323963
                33353532306666386161656231396466616438643231316438643538393166356530343861366631
                6265333337643033620a346234383031656565303630623363313833316539643534666230333032
                64386232623532396662666162616663633037353063336136643666356532333566
                """);
        var playbook = PLAY + """
                    - include_vars: vault.yml
                    - {copy: {content: "{{ pw }}", dest: DIR/secret MODE}, delegate_to: localhost}
                """;

        assertThat(plan(playbook.replace(" MODE", ""))).isNotInstanceOf(PlanResult.PreparedPlan.class);
        assertThat(problems.toString()).contains("readable by everyone");

        problems.clear();
        succeed(playbook.replace(" MODE", ", mode: 0600"));
        assertThat(Files.getPosixFilePermissions(directory.resolve("secret")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void extractsOnlyTheMembersInExtraOptions() throws Exception {
        write("release/etcd", "binary");
        write("release/README", "text");

        succeed(PLAY + """
                    - command: tar -cf DIR/release.tar -C DIR release
                    - unarchive: {src: DIR/release.tar, dest: DIR, remote_src: true, extra_opts: [--strip=1, --wildcards, '*/etcd']}
                """);

        assertThat(directory.resolve("etcd")).hasContent("binary");
        assertThat(directory.resolve("README")).doesNotExist();
    }

    @Test
    void forecastsTheRandomValueOfTheRun() throws Exception {
        try (var plan = prepare(PLAY + """
                    - set_fact: {number: "{{ 1000000000 | random }}"}
                    - {command: 'true', ignore_errors: true, changed_when: false}
                    - {name: "drew {{ number }}", shell: "printf {{ number }} >DIR/number"}
                """)) {
            assertThat(engine.apply(plan, listener).outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);

            assertThat(plan.plan().withForecastSteps().steps().getLast().name())
                    .isEqualTo("Forecast: drew " + Files.readString(directory.resolve("number")));
        }
    }

    @Test
    void linksToTargetsThatDifferForEachProcess() throws Exception {
        succeed(PLAY + """
                    - file: {src: /proc/self/mounts, path: DIR/mtab, state: link}
                    - file: {src: /dev/stdout, path: DIR/log, state: link}
                """);

        assertThat(directory.resolve("mtab")).isSymbolicLink();
        assertThat(directory.resolve("log")).isSymbolicLink();
    }

    @Test
    void hashesPasswordWithRandomSaltAsTheSystemDoes() throws Exception {
        succeed(PLAY + """
                    - copy: {content: "{{ 'secret' | password_hash(rounds=1000) }}", dest: DIR/hash}
                    - command: perl -ne 'exit(crypt("secret", $_) ne $_)' DIR/hash
                      args: {expand_argument_vars: false}
                """);

        assertThat(directory.resolve("hash")).content().startsWith("$6$rounds=1000$");
    }

    @Test
    void readsRegisteredOutputOf40Kilobytes() throws Exception {
        succeed(PLAY + """
                    - shell: head -c 40000 /dev/zero | tr '\\0' x; echo end
                      register: result
                    - copy: {content: whole, dest: DIR/whole}
                      when: result.stdout | length == 40003 and result.stdout.endswith('end')
                    - copy: {content: cut, dest: DIR/cut}
                      when: result.stdout | length != 40003
                """);

        assertThat(directory.resolve("whole")).exists();
        assertThat(directory.resolve("cut")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{slurp: {src: DIR/version}, register: r}\n    - command: echo {{ r.content }}",
                "{stat: {path: DIR/new}, register: r}\n    - {command: echo, when: r.stat.exists}",
                "command: echo creates=DIR/new"
            })
    void refusesToStartIfReadOfThePlanIsOutOfDate(String read) throws Exception {
        write("version", "1");
        try (var plan = prepare(PLAY + "    - " + read + "\n    - command: touch DIR/ran")) {
            write("version", "2");
            write("new", "");
            assertThat(engine.apply(plan, listener).outcome())
                    .asString()
                    .contains("a value that decides task", "has changed");
        }

        assertThat(directory.resolve("ran")).doesNotExist();
    }

    @Test
    void runsAlwaysOnEveryHostBeforeItsBlockIsRolledBack() throws Exception {
        var result = apply(PLAY.replace("hosts: a", "hosts: all") + """
                    - file: {path: 'DIR/{{ inventory_hostname }}/before', state: directory}
                    - block:
                        - file: {path: 'DIR/{{ inventory_hostname }}/inside', state: directory}
                        - {fail: {msg: broken}, when: inventory_hostname == 'a'}
                      always:
                        - shell: ls {{ inventory_hostname }} >{{ inventory_hostname }}.log; test {{ inventory_hostname }} = b
                        - shell: echo second >>{{ inventory_hostname }}.log
                """);

        assertThat(result.outcome())
                .isInstanceOf(RunOutcome.RolledBackOutcome.class)
                .asString()
                .contains("broken");
        assertThat(directory.resolve("a.log")).hasContent("before\ninside");
        assertThat(directory.resolve("b.log")).hasContent("before\ninside\nsecond");
        assertThat(directory.resolve("b")).doesNotExist();
    }

    @Test
    void rescuesOnlyTheFirstHostAfterRunOnceAndFailsTheRun() throws Exception {
        var result = apply(PLAY.replace("hosts: a", "hosts: all") + """
                    - block: [{command: 'false', run_once: true}]
                      rescue: [shell: 'echo {{ inventory_hostname }} >>log']
                    - shell: echo later >>log
                """);

        assertThat(result.outcome()).asString().contains("also fail b");
        assertThat(directory.resolve("log")).hasContent("a");
    }

    @Test
    void failsPingOfUnreachableHost() throws Exception {
        unreachableHosts.add("b");

        assertThat(plan("""
                - {hosts: all, gather_facts: false, any_errors_fatal: true, tasks: [ping: {}]}
                - {hosts: a, gather_facts: false, tasks: [command: echo]}
                """)).isInstanceOf(PlanResult.PreflightFailure.class);
    }

    @Test
    void keepsValueFromNoLogOutOfMessagesAndStoredFiles() throws Exception {
        write("token", "tiger-lily");
        succeed(PLAY + """
                    - {command: cat token, register: token, no_log: true}
                    - set_fact: {derived: '{{ token.stdout | replace("-", " ") }}'}
                    - {name: 'use {{ item }}', shell: 'echo "{{ item }}" | tee used', loop: ['{{ hostvars.a.derived }}']}
                    - {shell: 'echo $VALUE >>used', environment: {VALUE: '{{ derived }}'}}
                    - copy: {content: 'x {{ derived }}', dest: DIR/copied}
                    - wait_for: {path: DIR/copied, search_regex: '{{ derived }}', timeout: 0}
                    - debug: {var: derived}
                """);

        assertThat(directory.resolve("used")).hasContent("tiger lily\ntiger lily");
        assertThat(directory.resolve("copied")).hasContent("x tiger lily");
        assertThat(messages).asString().contains("no_log").doesNotContain("tiger");
        for (var store : List.of("state", "host-a")) {
            try (var files = Files.walk(directory.resolve(store))) {
                for (var file : files.filter(Files::isRegularFile).toList()) {
                    assertThat(file).content(StandardCharsets.ISO_8859_1).doesNotContain("tiger");
                }
            }
        }
    }

    @Test
    void runbookIncludesRoleWhoseDefaultsTheInventoryOverrides() throws Exception {
        write("roles/app/defaults/main.yml", "{expected: default, port: 80}");
        write("roles/app/templates/app.j2", "{{ expected }} {{ port }}\n");
        write("roles/app/tasks/main.yml", "- template: src=app.j2 dest=" + directory + "/{{ inventory_hostname }}");

        succeed("steps: [include_role: {name: app}]");

        assertThat(directory.resolve("b")).hasContent("ready 80");
    }

    @Test
    void refusesToWriteResultThatLacksFields() throws Exception {
        plan(PLAY + """
                    - {stat: {path: DIR}, register: found}
                    - {copy: {content: 'max_unavailable: ${name}_unavailable', dest: DIR/x}, register: copied, until: copied is succeeded}
                    - copy: {content: '{{ found.stat | to_json }}', dest: DIR/y}
                """);

        assertThat(problems)
                .filteredOn(Problem::isError)
                .singleElement()
                .asString()
                .contains("whole result", "runbook.yml:6:");
    }

    @Test
    void reportsThePathThatFileModuleHasWritten() throws Exception {
        write("a.j2", "text");

        succeed(PLAY + """
                    - {file: {path: DIR/new, state: directory}, register: made}
                    - {template: {src: a.j2, dest: '{{ made.path }}{{ item }}'}, loop: ['', /b], register: written}
                    - assert: {that: made.stderr is undefined}
                    - copy: {content: '{{ written.results | map(attribute="dest") | join(" ") }}', dest: DIR/paths}
                """);

        assertThat(directory.resolve("paths")).hasContent(directory + "/new/a.j2 " + directory + "/new/b");
    }

    @Test
    void quotesTheConditionOfUntilAsItWasWritten() throws Exception {
        var result =
                apply(PLAY + "    - {command: 'true', register: check, until: check.rc == 1, retries: 1, delay: 0}");

        assertThat(result.outcome()).asString().contains("`check.rc == 1` is false");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "until: result.rc == 0",
                "until: result.stdout == '3', failed_when: false",
                "until: result is succeeded, changed_when: false",
                "name: without a condition"
            })
    void repeatsCommandUntilItSucceeds(String keywords) throws Exception {
        succeed(PLAY + "    - {shell: 'echo x >>DIR/log; wc -l <DIR/log; test $(wc -l <DIR/log) = 3', register: result,"
                + " retries: 5, delay: 0, " + keywords + "}");

        assertThat(directory.resolve("log")).hasContent("x\nx\nx");
    }

    @Test
    void runsEveryCommandOnceAtItsPosition() throws Exception {
        isProbeExecutionAllowed = false;
        write("version", "echo version >>log");
        try (var plan = prepare(PLAY + """
                    - shell: echo backup >>log
                    - {command: sh version, register: version, changed_when: false, check_mode: false}
                    - {shell: echo wipe | tee -a log, register: wiped, changed_when: false}
                    - {shell: echo end >>log, when: wiped.stdout == 'wipe' and version.rc == 0}
                """)) {
            assertThat(directory.resolve("log")).doesNotExist();
            assertThat(engine.apply(plan, listener).outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        }

        assertThat(directory.resolve("log")).hasContent("backup\nversion\nwipe\nend");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | false | changed_when: false
            true  | false | check_mode: false, when: first.rc == 0
            false | false | changed_when: false, check_mode: false
            true  | true  | check_mode: false
            """)
    void runsCommandForForecastOnlyIfAuthorAndUserPermitIt(boolean runsProbes, boolean runs, String keywords)
            throws Exception {
        isProbeExecutionAllowed = runsProbes;
        prepare(PLAY + """
                    - {command: 'false', register: first, ignore_errors: true}
                    - {command: touch ran, %s, register: result}
                    - copy: {content: '{{ result.stdout }}', dest: DIR/x}
                """.formatted(keywords)).close();

        assertThat(Files.exists(directory.resolve("ran"))).isEqualTo(runs);
    }

    @Test
    void usesOutputOfCommandThatMayRunAsProbe() throws Exception {
        succeed(PLAY + """
                    - {command: echo text, check_mode: false, register: result}
                    - copy: {content: '{{ result.stdout }}', dest: DIR/x}
                """);

        assertThat(directory.resolve("x")).hasContent("text");
    }

    @Test
    void finishesThrottledTaskOnOneHostBeforeTheNextStarts() throws Exception {
        succeed(PLAY.replace("hosts: a", "hosts: all")
                + "    - {shell: 'printf {{ inventory_hostname }}{{ item }} >>DIR/log', loop: [1, 2], throttle: 1}");

        assertThat(directory.resolve("log")).hasContent("a1a2b1b2");
    }

    @Test
    void turnsPauseWithoutDurationIntoConfirmation() throws Exception {
        try (var prepared = prepare(PLAY + "    - pause: {prompt: Is the node drained}")) {
            assertThat(prepared.plan().steps())
                    .singleElement()
                    .satisfies(step ->
                            assertThat(step.question().orElseThrow().text()).isEqualTo("Is the node drained"));
        }
    }

    @Test
    void hidesMessageOfFailureWithNoLog() throws Exception {
        var result = apply(PLAY + """
                    - {command: 'true', register: first}
                    - {fail: {msg: tiger-lily}, no_log: true, when: first.rc == 0}
                """);

        assertThat(result.outcome().toString()).contains("hides its message").doesNotContain("tiger-lily");
    }

    @Test
    @Tag("root")
    void setsEnvironmentOnlyAfterTheSwitchToAnotherUser() throws Exception {
        succeed(PLAY + """
                    - shell: echo "$(id -un) $VALUE"; grep -c RUNBOOK_ENV /proc/$$/environ; true
                      become: true
                      become_user: daemon
                      # The loader complains once in each program that gets the variable: sh, id and grep.
                      environment: {VALUE: a  b, LD_PRELOAD: /missing.so}
                      args: {chdir: /}
                      register: result
                    - assert: {that: ["result.stdout_lines == ['daemon a  b', '0']", result.stderr_lines | length == 3]}
                """);
    }

    @Test
    @Tag("root")
    void doesNotFetchFileThatTheUserOfTheTaskCannotRead() throws Exception {
        succeed(PLAY + """
                    - copy: {content: x, dest: DIR/private, mode: '0600'}
                    - become: true
                      become_user: daemon
                      block:
                        - fetch: {src: /etc/passwd, dest: DIR/allowed, flat: true}
                        - {fetch: {src: DIR/private, dest: DIR/denied, flat: true}, register: result, ignore_errors: true}
                    - assert: {that: "result is failed and 'not readable' in result.msg"}
                """);

        assertThat(directory.resolve("allowed")).exists();
        assertThat(directory.resolve("denied")).doesNotExist();
    }

    @Test
    @Tag("root")
    void givesFactsTheUserOfThePlayThatGatheredThem() throws Exception {
        succeed("""
                - {hosts: a, become: true, become_user: daemon}
                - hosts: a
                  gather_facts: false
                  tasks:
                    - assert: {that: "[ansible_user_id, ansible_user_dir, ansible_env.HOME] == ['daemon', '/usr/sbin', '/usr/sbin']"}
                    - setup:
                    - assert: {that: ansible_facts.user_id == 'root'}
                """);
    }

    @Test
    void givesTheFilesOnTheControllerTheirMode() throws Exception {
        write("source/tool", "text");
        assertThat(new ProcessBuilder("tar", "-cf", "archive.tar", "source")
                        .directory(directory.toFile())
                        .start()
                        .waitFor())
                .isZero();

        succeed(PLAY + """
                    - check_mode: false
                      delegate_to: localhost
                      throttle: 1
                      block:
                        - file: {path: DIR/cache, state: directory, mode: 0710}
                        - unarchive: {src: DIR/archive.tar, dest: DIR/cache, mode: 'u=rwx,go=', extra_opts: [--strip-components=1]}
                    - copy: {src: DIR/cache/tool, dest: DIR/tool}
                """);

        assertThat(Files.getPosixFilePermissions(directory.resolve("cache")))
                .isEqualTo(PosixFilePermissions.fromString("rwx--x---"));
        assertThat(Files.getPosixFilePermissions(directory.resolve("cache/tool")))
                .isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void writesDatesAsAnsibleDoes() throws Exception {
        write("pod.j2", """
                #jinja2: trim_blocks: "true", lstrip_blocks: 'True'
                  {% set pod = '{name: a, at: 2024-01-02T03:04:05Z}' | from_yaml %}
                {{ pod.name }} {{ pod.at }} {{ pod.at | to_json }}
                """);

        succeed(PLAY + """
                    - template: {src: DIR/pod.j2, dest: DIR/pod}
                    - copy: {content: "{{ now() }}", dest: DIR/now}
                    - {command: 'echo "at: 2024-01-02T03:04:05Z"', register: printed}
                    - set_fact: {pod: "{{ printed.stdout | from_yaml }}"}
                    - copy: {content: "{{ pod.at }}", dest: DIR/at}
                """);

        assertThat(directory.resolve("pod")).hasContent("a 2024-01-02 03:04:05+00:00 \"2024-01-02T03:04:05+00:00\"");
        assertThat(directory.resolve("now")).content().matches("[-\\d]{10} [:.\\d]+");
        assertThat(directory.resolve("at")).hasContent("2024-01-02 03:04:05+00:00");
    }

    @Test
    void expandsTildeAndIgnoresLabelsWithoutSelinux() throws Exception {
        var path = "~/" + Path.of(System.getenv("HOME")).toRealPath().relativize(directory.resolve("x"));
        var label = Files.exists(Path.of("/sys/fs/selinux/enforce")) ? "" : ", setype: etc_t";

        succeed(PLAY + "    - copy: {content: x, dest: '" + path + "'" + label + "}");

        assertThat(directory.resolve("x")).hasContent("x");
    }

    @Test
    void failsDuringTheRunIfOnlySomeResultsDefineVariable() throws Exception {
        var playbook = PLAY + """
                    - {shell: sh -c 'echo VERSION', register: version, changed_when: false}
                    - {set_fact: {syntax: new}, when: version.stdout == '2'}
                    - copy: {content: '{{ syntax }}', dest: DIR/x}
                """;

        assertThat(apply(playbook.replace("VERSION", "1")).outcome())
                .isInstanceOf(RunOutcome.RolledBackOutcome.class)
                .asString()
                .contains("\"syntax\" is undefined");
        succeed(playbook.replace("VERSION", "2"));
        assertThat(directory.resolve("x")).hasContent("new");
    }

    @Test
    void omitsArgumentThatDependsOnResult() throws Exception {
        succeed(PLAY + """
                    - {stat: {path: DIR/missing}, register: old}
                    - copy: {content: x, dest: DIR/x, mode: '{{ old.stat.mode | default(omit) }}'}
                """);

        assertThat(directory.resolve("x")).hasContent("x");
    }

    @Test
    void refusesToFollowLinkInDirectoryThatOthersCanWrite() throws Exception {
        write("target", "old");
        var shared = Files.createDirectory(directory.resolve("shared"));
        Files.setAttribute(shared, "unix:mode", 0777);
        Files.createSymbolicLink(shared.resolve("link"), directory.resolve("target"));

        plan(PLAY + "    - copy: {content: new, dest: DIR/shared/link, follow: true}");

        assertThat(problems)
                .filteredOn(Problem::isError)
                .singleElement()
                .asString()
                .contains("another user may control");
    }

    @Test
    void refusesToCopyDirectoryWithEncryptedFile() throws Exception {
        Files.createDirectory(directory.resolve("tree"));
        write("tree/key", "$ANSIBLE_VAULT;1.1;AES256");

        plan(PLAY + "    - copy: {src: tree, dest: DIR/copy}");

        assertThat(problems)
                .filteredOn(Problem::isError)
                .singleElement()
                .asString()
                .contains("decrypting", "tree/key");
    }

    @Test
    void plansNoChangeForConvergedStepWhoseGuardHolds() throws Exception {
        write("x", "x");

        try (var prepared = prepare(PLAY + """
                    - {stat: {path: DIR/x}, register: old}
                    - {copy: {content: x, dest: DIR/x}, when: old.stat.exists}
                """)) {
            assertThat(prepared.plan().hasChanges()).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {unarchive: {src: /a, dest: DIR, copy: no}, check_mode: true} | check_mode
            {pause: {}, register: r, failed_when: r.start == 1} | start
            {command: shutdown -r +60, async: 5, poll: 0}            | async
            {shell: 'echo reboot', async: 5, poll: 0}                | async
            {copy: {content: x, dest: DIR/x, colour: red}}           | colour
            {copy: {content: '{{ nobody_sets_this }}', dest: DIR/x}} | nobody_sets_this
            {file: {path: 'DIR/x/{{ item }}', state: absent}, loop: ['']} | variable at its end is empty
            {lineinfle: {path: DIR/x, line: x}}                      | did you mean lineinfile?
            {copy: {content: x, dest: DIR/x}, register: r, changed_when: r.src is defined} | src
            """)
    void refusesTaskWithItsLineBeforeAnyChange(String task, String cause) throws Exception {
        assertThat(plan(PLAY + "    - copy: {content: x, dest: DIR/first}\n    - " + task))
                .isNotInstanceOf(PlanResult.PreparedPlan.class);

        assertThat(problems)
                .filteredOn(Problem::isError)
                .singleElement()
                .asString()
                .contains(cause, "runbook.yml:5:");
        assertThat(directory.resolve("first")).doesNotExist();
    }

    private void succeed(String text) throws Exception {
        assertThat(apply(text).outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(directory.resolve(name).getParent());
        Files.writeString(directory.resolve(name), text);
    }
}
