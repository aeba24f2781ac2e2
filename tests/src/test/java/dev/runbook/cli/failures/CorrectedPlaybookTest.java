package dev.runbook.cli.failures;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Edits the sources of a playbook that has stopped on two hosts, and resumes its run. */
@Tag("slow")
class CorrectedPlaybookTest {
    private static final String SERIAL = "  serial: 1\n";

    @TempDir
    private Path directory;

    private static Path image;
    private BootedHosts hosts;
    private String inventory;
    private CliRunner cli;
    private String run = "";

    @BeforeAll
    static void buildImage(@TempDir Path parent) throws IOException, InterruptedException {
        image = BootedHosts.buildImage(parent);
    }

    @BeforeEach
    void createHosts() throws IOException {
        cli = new CliRunner(directory.resolve("state"));
        hosts = new BootedHosts(image);
        inventory = hosts.writeInventory(directory).toString();
        write("group_vars/all.yml", "port: 80\nword: bad\n");
        for (var host : List.of("a", "b")) {
            Files.writeString(
                    hosts.resolve(host, "/srv/log.sh"), "echo $1 >>/srv/log; shift; test \"$*\" != 'bad b'\n");
        }
    }

    @AfterEach
    void stopHosts() throws IOException {
        hosts.close();
    }

    @Test
    void runsTheCorrectedTaskTheNewTasksAndTheDueHandler() throws IOException {
        stop("", """
                - {name: Configure, copy: {dest: "/srv/conf", content: x}, notify: Reload}
                - {name: Migrate, command: LOG migrate, register: migration}
                - {name: Mark, command: "LOG mark bad HOST"}
                - {name: Old, command: LOG old}
                """);
        var newPlan = cli.run("plan", path("site.yml"), "-i", inventory);
        assertThat(newPlan.toString()).contains("run " + run + " has stopped", "again: \"Migrate\"");
        edit("site.yml", "- {name: Mark", "- {name: Prepare, command: LOG prepare}\n    - {name: Mark");
        edit("site.yml", "bad", "good");
        edit("site.yml", "{name: Old, command: LOG old}", "{name: New, command: \"LOG new{{ migration.rc }}\"}");
        edit("site.yml", "LOG reload", "LOG restart");

        assertThat(cli.run("resume", run).exitCode()).isEqualTo(ExitCode.BAD_INPUT.number());
        var result = resumeAllowing("task-late");

        assertThat(result.stdout()).contains("task \"Mark\" has finished on a in its earlier form", "failed=0");
        assertThat(log("a")).isEqualTo("migrate mark prepare new0 restart");
        assertThat(log("b")).isEqualTo("migrate mark prepare mark new0 restart");
        assertThat(cli.run("plan", path("site.yml"), "-i", inventory).toString())
                .doesNotContain("has stopped");
        var revert = new CliRunner(directory.resolve("other"))
                .runTrustingStoredPlan(List.of("revert", run, "-y", "--from-node", "a", "-i", inventory));
        assertThat(revert.stdout()).as(revert.toString()).contains("conf");
        assertThat(hosts.resolve("a", "/srv/conf")).doesNotExist();
    }

    @Test
    void repeatsFileTasksAndTheirHandlersInTheFinishedBatch() throws IOException {
        write("templates/conf.j2", "port {{ port }}\n");
        stop(SERIAL, """
                - {name: Configure, template: {src: conf.j2, dest: "/srv/conf"}, notify: Reload, register: conf}
                - {name: Empty, file: {path: "/srv/data", state: absent}}
                - {name: Fill, shell: "echo rows >/srv/data"}
                - {name: Extend, lineinfile: {path: "/srv/conf", line: extra}}
                - {name: Other, copy: {dest: "/srv/other", content: x}, notify: Index}
                - {name: Check, command: "LOG check {{ word }} HOST", register: check, failed_when: check.rc != 0}
                """);
        edit("templates/conf.j2", "port {", "listen {");
        edit("group_vars/all.yml", "bad", "good");

        var result = resume().expect(ExitCode.DONE);

        assertThat(result.stdout()).contains("\"Configure\" has finished on a, b, but would now write something else");
        assertThat(log("a")).isEqualTo("check reload index reload");
        assertThat(log("b")).isEqualTo("check check reload index");
        for (var host : List.of("a", "b")) {
            assertThat(hosts.resolve(host, "/srv/conf")).hasContent("listen 80\nextra");
            assertThat(hosts.resolve(host, "/srv/data")).hasContent("rows");
        }
    }

    @Test
    void refusesOtherChangesToFinishedTasks() throws IOException {
        stop("", """
                - {name: Configure, copy: {dest: "/srv/conf", content: x}, notify: Reload}
                - {name: First, command: "LOG first{{ port }}"}
                - {name: Second, command: LOG second}
                - {name: Mark, command: "LOG mark bad HOST"}
                """);
        var original = Files.readString(directory.resolve("site.yml"));

        assertThat(resume("-e", "port=81").expect(ExitCode.BAD_INPUT).stderr())
                .contains("task \"First\" has finished on a, b, but would now do something else");
        edit("site.yml", "- {name: Second, command: LOG second}", "");
        assertThat(resume().expect(ExitCode.BAD_INPUT).stderr())
                .contains("\"Second\" has finished on a, b, but would no longer");
        write("site.yml", original);
        edit("site.yml", "- {name: Second", "- {name: Early, command: LOG early}\n    - {name: Second");
        assertThat(resume().expect(ExitCode.BAD_INPUT).stderr()).contains("\"Early\" would now run on a, b before");
        assertThat(log("b")).isEqualTo("first80 second mark");
    }

    @Test
    void acceptsSeveralFixesOfALoopInAnIncludedRole() throws IOException {
        write("roles/app/tasks/main.yml", expand("""
                - {name: Look, stat: {path: "/srv/conf"}, register: before}
                - {name: Create, shell: "touch /srv/conf; LOG create", when: not before.stat.exists, notify: Reload}
                - {name: Hide, command: "LOG hide {{ lookup('pipe', 'echo x >>piped; date +%N') }}", no_log: true}
                - {name: Load, command: "LOG {{ item }} {{ item }} HOST", loop: [one, bad, three], changed_when: 1 == 1}
                - {name: Finish, command: "LOG finish bad HOST"}
                """));
        stop("", "- include_role: {name: app}\n");
        edit("roles/app/tasks/main.yml", "one, bad", "one, two");
        resume().expect(ExitCode.STUCK);
        resume().expect(ExitCode.STUCK);
        edit("roles/app/tasks/main.yml", "name: Finish", "name: End");
        edit("roles/app/tasks/main.yml", "finish bad", "end good");

        resume().expect(ExitCode.DONE);

        assertThat(log("a")).isEqualTo("create hide one bad three two finish reload");
        assertThat(log("b")).isEqualTo("create hide one bad three two finish finish end reload");
        assertThat(directory.resolve("piped")).hasContent("x\nx");
    }

    @Test
    void keepsCopiedFilesAndLookupsConsistent() throws IOException {
        write("files/tls/crt", "first");
        write("files/ca", "first");
        stop("", """
                - {name: Certificate, copy: {src: tls/, dest: "/srv/tls"}}
                - {name: CA, copy: {content: "{{ lookup('file', 'ca') }}", dest: "/srv/ca"}}
                - block:
                    - {name: Check, command: "test -e /srv/ready"}
                  always:
                    - {name: Report, copy: {content: x, dest: "/srv/report"}, notify: Index}
                - {name: Key, copy: {src: tls/crt, dest: "/srv/key"}}
                """);
        write("files/tls/crt", "second");
        write("files/ca", "second");
        Files.createFile(hosts.resolve("a", "/srv/ready"));
        Files.createFile(hosts.resolve("b", "/srv/ready"));

        resumeAllowing("always-has-run");

        for (var file : List.of("tls/crt", "ca", "key")) {
            assertThat(hosts.resolve("b", "/srv/" + file)).hasContent("second");
        }
        assertThat(log("b")).isEqualTo("index");
        assertThat(cli.run("revert", run, "-y").stdout()).contains("/srv/ca");
        assertThat(hosts.resolve("b", "/srv/ca")).doesNotExist();
    }

    @Test
    void continuesACorrectedRunAfterItsControllerIsKilled() throws IOException {
        stop(SERIAL, """
                - {name: Configure, copy: {content: "{{ port }}", dest: "/srv/conf"}, changed_when: 1 == 1}
                - {name: Migrate, command: LOG migrate, register: migration}
                - {name: Mark, command: "LOG mark {{ migration.rc }} {{ missing if migration.rc == 0 and inventory_hostname == 'b' else '' }}"}
                """);
        assertThat(resume().expect(ExitCode.STUCK).stdout()).contains("missing");

        write("host_vars/b.yml", "missing: x\nport: 82\n");
        var killed = cli.runAndKillAfter(2, List.of("resume", run, "-y", "--json", "-e", "port=81"));
        assertThat(Files.readAllLines(directory.resolve("state/runs/" + run + "/journal.jsonl")))
                .as(killed.toString())
                .anyMatch(line -> line.contains("stage.planned") && line.contains("Configure"));

        resume().expect(ExitCode.DONE);

        assertThat(log("a") + ", " + log("b")).isEqualTo("migrate mark, migrate mark");
        assertThat(hosts.resolve("b", "/srv/conf")).hasContent("81");
    }

    @Test
    void acceptsEditsOfOtherModulesAndOfAFailedHandler() throws IOException {
        write("site.yml", """
                - hosts: a,b
                  handlers:
                    - {name: Restart, systemd: {name: web, state: restarted}}
                    - {name: Reload, command: "sh /srv/log.sh reload bad {{ inventory_hostname }}"}
                  tasks:
                    - {copy: {dest: /srv/web.conf, content: "{{ ansible_facts.date_time.epoch }} {{ 999 | random }}", backup: true}, notify: [Restart, Reload]}
                    - {blockinfile: {path: /srv/block, block: x, create: true}}
                    - {replace: {path: /srv/block, regexp: '^x$', replace: y}}
                    - {tempfile: {path: /srv}, register: temporary}
                    - {file: {path: "{{ temporary.path }}", state: absent}}
                    - {apt: {name: tool}}
                    - {wait_for: {path: /srv/block}}
                    - {pause: {seconds: 1}}
                    - {lineinfile: {path: /srv/none, line: x}, ignore_errors: true}
                    - block:
                        - shell: sh /srv/log.sh try; false
                      rescue:
                        - command: sh /srv/log.sh rescue
                    - {shell: "sh /srv/log.sh poll; test $(grep -c poll /srv/log) = 2", retries: 2, delay: 0}
                    - {command: sh /srv/log.sh once, args: {creates: /srv/once}, run_once: true, environment: {A: b, C: d}}
                    - debug: {msg: "{{ word }}"}
                """);
        run = cli.run("apply", "-y", path("site.yml"), "-i", inventory)
                .expect(ExitCode.STUCK)
                .runId();
        edit("site.yml", "reload bad", "reload good");
        edit("group_vars/all.yml", "bad", "good");

        var result = cli.runProcess(directory, Map.of(), List.of("resume", run, "-y"))
                .expect(ExitCode.DONE);

        assertThat(result.stdout()).doesNotContain("runs again", "TASK [Restart]");
        assertThat(log("a")).isEqualTo("try rescue poll poll once reload");
        assertThat(log("b")).isEqualTo("try rescue poll poll reload reload");
    }

    @Test
    void stopsAtAConflictThatDependsOnANewResult() throws IOException {
        stop(SERIAL, """
                - {name: Mark, command: "LOG mark bad HOST"}
                - {name: After, command: "LOG after"}
                """);
        edit("site.yml", "bad", "good");
        edit(
                "site.yml",
                "- {name: After",
                "- {name: Look, stat: {path: /srv/log}, register: seen}\n    - {name: After");
        edit("site.yml", "LOG after", "LOG after{{ '2' if seen.stat.exists | default(false) else '' }}");

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(resume().expect(ExitCode.STUCK).toString())
                    .contains("\"After\" has finished on a, but would now do something else");
        }

        edit("site.yml", "'2'", "''");
        resume().expect(ExitCode.DONE);
        assertThat(log("a") + ", " + log("b")).isEqualTo("mark after, mark mark after");
    }

    /** The check is a step if a change precedes it in its stage, and otherwise a read of the interpreter. */
    @ParameterizedTest
    @CsvSource({
        "'debug: {msg: x}', ':', dump reload, dump",
        "'copy: {dest: /srv/conf, content: x}', ':', dump reload, dump",
        "'debug: {msg: x}', touch /srv/dump, dump reload, dump dump reload"
    })
    void checksCreatesAgainUnlessTheCommandHasSatisfiedIt(String first, String partial, String logOfA, String logOfB)
            throws IOException {
        stop("", """
                - {%s}
                - {name: Dump, shell: "%s; LOG dump bad HOST && touch /srv/dump", args: {creates: /srv/dump}, notify: Reload}
                """.formatted(first, partial));
        edit("site.yml", "bad", "good");
        Files.writeString(hosts.resolve("b", "/srv/dump"), "by hand");

        resume().expect(ExitCode.DONE);

        assertThat(log("a")).isEqualTo(logOfA);
        assertThat(log("b")).isEqualTo(logOfB);
    }

    @Test
    void acceptsTheFilesThatWereMissing() throws IOException {
        write("roles/app/tasks/main.yml", expand("- {command: \"LOG {{ fromRole }}\"}\n"));
        stop("", """
                - {name: First, command: "LOG first", register: first}
                - include_vars: "vars{{ first.rc }}.yml"
                - {name: Second, command: "LOG second", register: second}
                - template: {src: "conf{{ second.rc }}.j2", dest: /srv/conf}
                - {name: Third, command: "LOG third", register: third}
                - include_role: {name: "{{ 'app' if third.rc == 0 else 'none' }}"}
                """);

        write("vars0.yml", "text: new\n");
        assertThat(resume().toString()).contains("was planned: " + path("vars0.yml"));
        write("templates/conf0.j2", "{{ text }}");
        assertThat(resume().toString()).contains("was planned: " + path("templates/conf0.j2"));
        write("roles/app/defaults/main.yml", "fromRole: role\n");
        assertThat(resume().expect(ExitCode.DONE).stdout())
                .contains("was planned: " + path("roles/app/defaults/main.yml"));

        assertThat(log("b")).isEqualTo("first second third role");
        assertThat(hosts.resolve("b", "/srv/conf")).hasContent("new");
    }

    @Test
    void acceptsACorrectedLookupButNoChangedObservation() throws IOException {
        write("files/word", "bad");
        stop("", """
                - {name: Look, stat: {path: /srv/data}, register: data}
                - {name: Mark, command: "LOG mark {{ lookup('file', 'word') }} HOST"}
                - {name: Erase, command: LOG erase, when: not data.stat.exists}
                """);
        assertThat(resume("-e", "allow=unit-running").expect(ExitCode.STUCK).toString())
                .doesNotContain("New plan", "secret-in-arguments");
        write("files/word", "good");
        write("site.yml", "# The tasks have moved.\n\n" + Files.readString(directory.resolve("site.yml")));
        var data = Files.createFile(hosts.resolve("b", "/srv/data"));

        var refused = resume();

        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.toString()).contains("a value that decides task \"Erase\"");
        Files.delete(data);
        resume().expect(ExitCode.DONE);
        assertThat(log("b")).isEqualTo("mark mark mark erase");
    }

    @Test
    void refusesACorrectionIfTheReadOfALaterStageHasChanged() throws IOException {
        stop("", """
                - {name: First, command: LOG first}
                - {name: Look, stat: {path: /srv/data}, register: data}
                - {name: Mark, command: "LOG mark bad HOST"}
                - {name: Erase, command: LOG erase, when: not data.stat.exists}
                """);
        write("site.yml", Files.readString(directory.resolve("site.yml")).replace("mark bad", "mark good"));
        var data = Files.createFile(hosts.resolve("b", "/srv/data"));

        assertThat(resume().toString()).contains("a value that decides task \"Erase\"");
        assertThat(log("b")).isEqualTo("first mark");
        Files.delete(data);
        resume().expect(ExitCode.DONE);
        assertThat(log("b")).isEqualTo("first mark mark erase");
    }

    @Test
    void keepsTheDataOfFinishedCommands() throws IOException {
        write("files/conf", "one");
        stop("", """
                - {name: Directory, file: {path: /srv/db, state: directory, mode: "0700"}}
                - {name: Seed, copy: {dest: /srv/db/rows, content: "seed\\n"}}
                - {name: Configure, copy: {src: conf, dest: /srv/app/}}
                - {name: Empty, file: {path: /srv/app/data, state: absent}}
                - {name: Fill, shell: "echo rows >>/srv/db/rows; cp /srv/app/conf /srv/app/data"}
                - {name: Fetch, shell: "LOG fetch bad HOST && mkdir /srv/release"}
                """);
        write("files/conf", "two");
        edit("site.yml", "0700", "0755");
        edit("site.yml", "bad", "good");
        edit("site.yml", "- {name: Fetch", """
                - {name: Clear, file: {path: /srv/release, state: absent}}
                    - {name: Prepare, command: LOG prepare}
                    - {name: Fetch""");

        assertThat(resumeAllowing("removal-omitted,task-late,file-rewritten").stdout())
                .contains(
                        "\"Empty\" is left out on a, b,",
                        "\"Clear\" is left out on a,",
                        "\"Prepare\" runs on a after the failed task",
                        "\"Fill\" has finished on a, b with the earlier content");
        assertThat(hosts.resolve("a", "/srv/db/rows")).hasContent("seed\nrows");
        assertThat(hosts.resolve("a", "/srv/app/conf")).hasContent("two");
        assertThat(hosts.resolve("a", "/srv/app/data")).hasContent("one");
        assertThat(hosts.resolve("a", "/srv/release")).exists();
    }

    @Test
    void takesNoOtherTaskForTheFailedTask() throws IOException {
        var mark =
                "- {name: Mark, command: \"LOG mark bad HOST\", register: m, failed_when: m.rc != 0, notify: Reload}";
        stop("", mark + "\n- {name: Last, command: LOG last}\n");
        var original = Files.readString(directory.resolve("site.yml"));

        edit(
                "site.yml",
                mark,
                "- {name: Prepare, command: LOG prepare}\n    - {name: End, command: LOG end, notify: Reload}");
        assertThat(resume().expect(ExitCode.BAD_INPUT).stderr()).contains("unclear which task is its new form");
        write("site.yml", original);
        edit("site.yml", mark, "");
        assertThat(resume().expect(ExitCode.BAD_INPUT).stderr())
                .contains("\"Reload\" is due on a, but would no longer");
        edit("site.yml", "LOG last", "LOG last\", notify: \"Reload");
        edit("site.yml", "notify: \"Reload\"}", "notify: Reload}\n    - {name: New, command: LOG new}");
        resume().expect(ExitCode.DONE);

        assertThat(log("a") + ", " + log("b")).isEqualTo("mark last new reload, mark last new reload");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{debug: {msg: x}}", "{lineinfile: {path: /srv/conf, line: extra}}"})
    void refusesToEraseWhatAScriptHasAppended(String later) throws IOException {
        stop("", """
                - {name: Configure, copy: {dest: /srv/conf, content: "port {{ port }}\\n"}}
                - {name: Append, shell: "cd /srv; echo key >>conf"}
                - %s
                - {name: Mark, command: "LOG mark bad HOST"}
                """.formatted(later));

        assertThat(resume("-e", "port=81").expect(ExitCode.BAD_INPUT).stderr())
                .contains("\"Configure\" would overwrite a file on a, b", "-e port=81 -e allow=file-rewritten");
        assertThat(hosts.resolve("a", "/srv/conf")).content().startsWith("port 80\nkey");
    }

    /** Requires that a resume is refused, and names exactly the codes with which it then succeeds. */
    private CliResult resumeAllowing(String codes) {
        assertThat(resume().expect(ExitCode.BAD_INPUT).stderr()).contains("-e allow=" + codes + "`");
        return resume("-e", "allow=" + codes).expect(ExitCode.DONE);
    }

    private void stop(String keywords, String tasks) throws IOException {
        var play = """
                - hosts: a,b
                  gather_facts: false
                  handlers:
                    - {name: Reload, command: LOG reload}
                    - {name: Index, command: LOG index}
                """;
        write("site.yml", expand(play + keywords + "  tasks:\n" + tasks.indent(4)));
        run = cli.run("apply", "-y", path("site.yml"), "-i", inventory)
                .expect(ExitCode.STUCK)
                .runId();
    }

    /** {@code LOG NAME} adds a name to the log of the host. With {@code bad HOST}, it then fails on host b. */
    private String expand(String text) {
        return text.replaceAll("command: (LOG \\w+)", "command: \"$1\"")
                .replace("LOG", "sh /srv/log.sh")
                .replace("HOST", "{{ inventory_hostname }}");
    }

    private CliResult resume(String... options) {
        var arguments = new ArrayList<>(List.of("resume", run, "-y"));
        arguments.addAll(List.of(options));
        return cli.run(arguments);
    }

    private void edit(String file, String from, String to) throws IOException {
        var text = Files.readString(directory.resolve(file));
        var old = from.startsWith("LOG") ? from.substring("LOG".length()) : expand(from);
        assertThat(text).contains(old);
        write(file, text.replace(old, to.startsWith("LOG") ? to.substring("LOG".length()) : expand(to)));
    }

    private void write(String file, String text) throws IOException {
        var path = directory.resolve(file);
        Files.createDirectories(path.resolveSibling(""));
        Files.writeString(path, text);
    }

    private String path(String file) {
        return directory.resolve(file).toString();
    }

    private String log(String host) throws IOException {
        return String.join(" ", Files.readAllLines(hosts.resolve(host, "/srv/log")));
    }
}
