package dev.runbook.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.AnsibleBinary;
import dev.runbook.Repository;
import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.execute.RunOutcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares playbooks, handlers, host facts and the types of values with ansible-core. The property {@code playbooks} sets the number of generated plays, {@code plays} selects some by a pattern such as {@code p36_}, and {@code ansible} names another ansible-playbook. */
@Tag("slow")
class PlaybookDifferentialTest extends LocalShellsTestBase {
    private static final List<String> TOPICS = List.of("h0", "h1", "h2", "h3", "topic", "role");

    /** A task in both languages, as the entries of a YAML mapping. */
    private record Task(String ansible, String runbook) {
        Task with(String keys) {
            return new Task(ansible + ", " + keys, runbook + ", " + keys);
        }

        Task onlyOn(String host) {
            return with("when: inventory_hostname == '" + host + "'");
        }

        static Task list(String key, List<Task> tasks) {
            return new Task(
                    key.replace("steps", "tasks") + ": "
                            + tasks.stream()
                                    .map(task -> "{" + task.ansible() + "}")
                                    .toList(),
                    key + ": "
                            + tasks.stream()
                                    .map(task -> "{" + task.runbook() + "}")
                                    .toList());
        }
    }

    private final Random random = new Random(Long.getLong("seed", 1));
    private int taskCount;

    @Test
    void runsTheSameHandlersInTheSameOrder() throws Exception {
        var roleHandler = log("role").with("name: role, listen: topic");
        Files.writeString(
                Files.createDirectories(directory.resolve("roles/role/handlers"))
                        .resolve("main.yml"),
                "- {" + roleHandler.ansible() + "}");
        Files.writeString(
                directory.resolve("role.yml"),
                "steps: [assert: {that: true}]\nhandlers: [{" + roleHandler.runbook() + "}]");
        var playbook = new StringBuilder();
        for (int play = 0; play < 5; play++) {
            var serial = "serial: " + (1 + random.nextInt(2));
            var tasks = new ArrayList<>(List.of(new Task("meta: noop", "include: role.yml")));
            IntStream.range(0, 6).forEach(_ -> tasks.add(generateTask(true)));
            tasks.add(log("end-of-play-" + play));
            var steps = Task.list("steps", tasks);
            var handlers = Task.list(
                    "handlers",
                    IntStream.range(0, 4).mapToObj(this::generateHandler).toList());
            playbook.append("- {hosts: all, gather_facts: false, roles: [role], %s, %s, %s}\n"
                    .formatted(serial, steps.ansible(), handlers.ansible()));
            var result =
                    apply(String.join("\n", serial.endsWith("1") ? serial : "", steps.runbook(), handlers.runbook()));
            assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        }

        var expected = runAnsible(playbook.toString());

        for (var host : List.of("a", "b")) {
            assertThat(Files.readAllLines(directory.resolve(host + ".log")))
                    .as("%s", playbook)
                    .contains(host + ": role")
                    .containsExactlyElementsOf(expected.stream()
                            .filter(line -> line.startsWith(host + ": "))
                            .toList());
        }
    }

    @Test
    void gathersTheSameFacts() throws Exception {
        var names = List.of(
                "architecture",
                "machine",
                "system",
                "kernel",
                "hostname",
                "nodename",
                "fqdn",
                "domain",
                "os_family",
                "distribution",
                "distribution_version",
                "distribution_major_version",
                "distribution_release",
                "pkg_mgr",
                "memtotal_mb",
                "swaptotal_mb",
                "user_uid",
                "user_gid",
                "userspace_bits",
                "fips",
                "date_time.year",
                "date_time.tz",
                "date_time.tz_offset",
                "date_time.iso8601_basic | length",
                "date_time.iso8601_micro | length",
                "lo.ipv4.network",
                "lo.mtu",
                "lo.type",
                "lo.active",
                "interfaces | select('eq', 'lo')",
                "processor_nproc",
                "processor_vcpus");
        var text = new StringBuilder();
        for (var name : names) {
            text.append(name + "={{ ansible_facts." + name + " }} ");
        }
        for (var field : List.of(
                "address",
                "interface",
                "gateway",
                "netmask",
                "network",
                "prefix",
                "broadcast",
                "mtu",
                "type",
                "alias")) {
            text.append("{{ ansible_facts.default_ipv4." + field + " | default('none') }},");
        }

        apply("steps: [{hosts: a, debug: {msg: \"" + text.toString().replace("ansible_facts.", "ansible_") + "\"}}]");

        assertThat(messages)
                .hasSize(1)
                .isEqualTo(runAnsible("- {hosts: a, tasks: [debug: {msg: \"a: " + text + "\"}]}"));
    }

    /** Both tools print generated scalars and computed variables as Python literals, which show their types. */
    @Test
    void givesScalarsAndExpressionsTheSameTypes() throws Exception {
        var scalars = new ArrayList<>(List.of(
                "no Yes OFF oN y n ~ Null 0644 0648 0o17 0x1F 0b101 -0_7 1_000 1:30 1:60 0:30 1:30.5 1.30 .5 -.5 1. 1e3 1.0e3 1.0e+3 1e+3 +1 -0 0.5"
                        .split(" ", -1)));
        var pieces = List.of("0", "0", "1", "7", "9", "30", ".", "_", ":1", "e+1", "e1", "x1", "b1");
        while (scalars.size() < 200) {
            scalars.add(List.of("", "", "-", "+").get(random.nextInt(4))
                    + random.nextInt(3)
                    + random.ints(random.nextInt(4), 0, pieces.size())
                            .mapToObj(pieces::get)
                            .collect(Collectors.joining()));
        }
        var variables =
                """
            vars:
              early: "{{ late }}"
              late: "{{ 0.5 * 4 }}"
              text: "{{ '1' }}"
              joined: "{{ 1 }}{{ 2 }}"
              literal: !unsafe "{{ x }}"
              native: {443: "{{ [early, text, joined, literal, none, not late] }}", yes: "{% if late %}{{ 3 }}{% endif %}"}
              scalars:
            """ + scalars.stream().map(scalar -> "    - " + scalar + "\n").collect(Collectors.joining());
        var tasks = """
              - debug: {msg: "a: {{ scalars }} {{ native }}"}
              - debug: {msg: "a: {{ item }} ${{ text }}"}
                loop: [no, 0644, 1.30, text, 0]
                when: [item is not string, "item == 0 or 'a\\\\tb' | length == 3"]
            """;

        apply(variables + "steps:\n- hosts: a\n  block:\n" + tasks.replace("a: {{", "{{"));

        assertThat(messages)
                .hasSize(5)
                .isEqualTo(runAnsible(
                        "-\n" + ("hosts: a\ngather_facts: false\n" + variables + "tasks:\n" + tasks).indent(2)));
    }

    /** Both tools run the same generated plays, and must print the same messages and leave the same files. */
    @Test
    void runsTheSameTasksOfGeneratedPlaybooks() throws Exception {
        int total = Integer.getInteger("playbooks", 10);

        var softly = new SoftAssertions();
        extraVariables.add(new RunbookLoadRequest.InputArgument("@" + directory.resolve("extra.yml"), "-e"));
        for (int first = 0; first < total; first += 25) {
            var generator = new PlaybookGenerator(random);
            var plays = new LinkedHashMap<String, String>();
            IntStream.range(first, Math.min(total, first + 25))
                    .forEach(number -> plays.put("p" + number + "_", generator.generatePlay(number)));
            for (var file : generator.listFiles().entrySet()) {
                Files.createDirectories(directory.resolve(file.getKey()).getParent());
                Files.writeString(
                        directory.resolve(file.getKey()), file.getValue().replace("DIR", directory.toString()));
            }
            plays.keySet().removeIf(name -> !name.matches(System.getProperty("plays", ".*")));
            if (plays.isEmpty()) {
                continue;
            }
            int generated = plays.size();
            messages.clear();
            try (var plan = prepare(String.join("", plays.values()))) {
                assertThat(engine.apply(plan, listener).outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
            }

            var actual = groupByPlayAndHost(messages.stream()
                    .map(message -> message.replaceFirst("^.: ", ""))
                    .toList());
            var expected = groupByPlayAndHost(runAnsible(
                    String.join("", plays.values()).replace("DIR", directory.toString()),
                    "--extra-vars=@" + directory.resolve("extra.yml")));
            assertThat(actual.keySet())
                    .hasSizeGreaterThanOrEqualTo(plays.size())
                    .isEqualTo(expected.keySet());
            expected.forEach((key, lines) -> softly.assertThat(actual.get(key))
                    .as("%s of %s", key, plays.get(key.substring(3)))
                    .isEqualTo(lines));
            expected.keySet().removeIf(key -> Objects.equals(expected.get(key), actual.get(key)));
            System.out.printf("%d playbooks, newly different: %s%n", first + generated, expected.keySet());
        }
        softly.assertAll();
    }

    @Test
    void handlesFailuresOnSeveralHostsLikeAnsible() throws Exception {
        var playbook = Files.readString(Repository.ROOT.resolve("tests/src/test/resources/playbook-failures.yml"));
        Files.writeString(directory.resolve("once.yml"), "- debug: {msg: '{{ me }} includes'}");

        assertThat(apply(playbook.substring(playbook.indexOf("- hosts"))).outcome())
                .isInstanceOf(RunOutcome.SuccessOutcome.class);

        assertThat(messages)
                .map(message -> message.replaceFirst("^.: ", ""))
                .containsExactlyInAnyOrderElementsOf(runAnsible(playbook).stream()
                        .filter(message -> message.matches("[ab] .*"))
                        .toList());
    }

    @Test
    void changesGroupsDelegatesFactsAndIncludesTemplatesLikeAnsible() throws Exception {
        var playbook = Files.readString(Repository.ROOT.resolve("tests/src/test/resources/playbook-keywords.yml"));
        Files.writeString(
                Files.createDirectories(directory.resolve("group_vars")).resolve("leader.yml"),
                "{duty: 'lead {{ inventory_hostname }}', colour: group}");
        var parts = Files.createDirectories(directory.resolve("templates/parts"));
        Files.writeString(parts.resolve("outer.j2"), """
                {% set x = 1 %}
                {% for n in [1, 2] %}
                {% include 'inner.j2' %}
                {% endfor %}
                {% include ['missing', 'parts/plain'] %}
                {% include 'missing' ignore missing %}
                {{ x }}
                """);
        Files.writeString(parts.resolve("inner.j2"), "{{ duty }} {{ n }} {{ x }}{% set x = 2 %}.\n");
        Files.writeString(parts.resolve("plain"), "plain\n\n");

        assertThat(apply(playbook.substring(playbook.indexOf("- hosts"))).outcome())
                .isInstanceOf(RunOutcome.SuccessOutcome.class);

        assertThat(messages)
                .map(message -> message.substring(3))
                .filteredOn(message -> message.startsWith("= "))
                .hasSize(12)
                .containsExactlyElementsOf(runAnsible(playbook).stream()
                        .filter(message -> message.startsWith("= "))
                        .toList());
    }

    @Test
    void treatsWaitsConditionsAndInvalidArgumentsTheSameWay() throws Exception {
        var playbook = Files.readString(Repository.ROOT.resolve("tests/src/test/resources/playbook-control.yml"));

        assertThat(apply(playbook.substring(playbook.indexOf("- hosts"))).outcome())
                .isInstanceOf(RunOutcome.SuccessOutcome.class);

        assertThat(messages.stream()
                        .filter(message -> message.startsWith("a: a: "))
                        .map(message -> message.substring(3)))
                .hasSize(6)
                .isEqualTo(runAnsible(playbook).stream()
                        .filter(line -> line.startsWith("a: "))
                        .toList());
    }

    @Test
    void givesModulesTheSamePathsAndResultFields() throws Exception {
        var playbook = Files.readString(Repository.ROOT.resolve("tests/src/test/resources/playbook-results.yml"));
        Files.writeString(
                directory.resolve("tool.sh"),
                "#!/bin/sh\necho \"${0##*/} $1\"; cat \"$2\"; ls -A | wc -l; touch -d '3 days ago' old; exit 3\n");

        assertThat(apply(playbook.substring(playbook.indexOf("- hosts"))).outcome())
                .isInstanceOf(RunOutcome.SuccessOutcome.class);

        assertThat(messages.stream()
                        .filter(message -> message.startsWith("a: a: "))
                        .map(message -> message.substring(3)))
                .hasSize(6)
                .isEqualTo(runAnsible(playbook).stream()
                        .filter(line -> line.startsWith("a: "))
                        .toList());
    }

    @Test
    void treatsCheckModeLinksAndSearchesTheSameWay() throws Exception {
        var playbook = Files.readString(Repository.ROOT.resolve("tests/src/test/resources/playbook-files.yml"));

        assertThat(apply(playbook.substring(playbook.indexOf("- hosts"))).outcome())
                .isInstanceOf(RunOutcome.SuccessOutcome.class);

        assertThat(messages.stream()
                        .filter(message -> message.startsWith("a: a: "))
                        .map(message -> message.substring(3)))
                .hasSize(5)
                .isEqualTo(runAnsible(playbook).stream()
                        .filter(line -> line.startsWith("a: "))
                        .toList());
    }

    @Test
    void rendersEditsAndFetchesTheSameTexts() throws Exception {
        var playbook = Files.readString(Repository.ROOT.resolve("tests/src/test/resources/playbook-texts.yml"));
        Files.writeString(directory.resolve("main.j2"), """
                <% set local = 1 %>
                <% import 'macros.j2' as plain %>
                <% from 'macros.j2' import show as shown, seen with context %>
                <% set local = 2 %>
                [[ plain.show('é€') ]] [[ shown([[3]][0]) ]] [[ seen ]] [[ plain._hidden is defined ]] {{ kept }}
                  <% include 'part.j2' without context +%>
                [[ template_destpath ]]
                """);
        Files.writeString(directory.resolve("macros.j2"), """
                <% set seen, _hidden = colour | default('none'), 1 %>discarded
                <% macro show(x) %>[[ x ]]/[[ local | default(0) ]]/[[ seen ]]/[[ lookup('items', ['i']) ]]<% endmacro %>
                """);
        Files.writeString(directory.resolve("part.j2"), "[[ colour is defined ]]\n[[ local is defined ]]\n");
        Files.writeString(directory.resolve("lines.j2"), """
                #jinja2: line_statement_prefix: '%', line_comment_prefix: '%%'
                  % for n in [1,
                       last]:
                {{ n }} % kept  %% dropped
                % endfor
                """);

        assertThat(apply(playbook.substring(playbook.indexOf("- hosts"))).outcome())
                .isInstanceOf(RunOutcome.SuccessOutcome.class);

        assertThat(messages.stream()
                        .filter(message -> message.startsWith("a: a: "))
                        .map(message -> message.substring(3)))
                .hasSize(5)
                .isEqualTo(runAnsible(playbook).stream()
                        .filter(line -> line.startsWith("a: "))
                        .toList());
    }

    /** Groups the messages and the lines of the written files by keys such as "a: p7_", and deletes the files. */
    private Map<String, List<String>> groupByPlayAndHost(List<String> printed) throws IOException {
        var lines = new ArrayList<>(printed);
        try (var files = Files.list(Files.createDirectories(directory.resolve("out")))) {
            for (var file : files.toList()) {
                lines.add(file.getFileName().toString().replaceFirst("(.*)(.)", "$2: $1") + Files.readAllLines(file));
                Files.delete(file);
            }
        }
        return lines.stream()
                .filter(line -> line.matches("[ab]: p\\d+_.*"))
                .collect(Collectors.groupingBy(line -> line.substring(0, line.indexOf('_') + 1)));
    }

    /** Covers what the generated plays leave out or rarely reach. */
    @Test
    void givesCommandsTheSameResultsAndFindsTheSameHandlers() throws Exception {
        for (var role : List.of("early", "imported", "included")) {
            Files.writeString(
                    Files.createDirectories(directory.resolve("roles/" + role + "/handlers"))
                            .resolve("main.yml"),
                    "- {listen: handler, name: %1$s, debug: {msg: 'a: %1$s'}}".formatted(role));
        }
        var playbook = """
                - hosts: a
                  gather_facts: false
                  handlers: [{name: handler, debug: {msg: 'a: handler'}}]
                  tasks:
                    - {command: 'true', args: {creates: /}, register: created, changed_when: created.rc == 0, notify: handler}
                    - {shell: exit 3, register: failed, ignore_errors: true}
                    - {command: /missing, register: missing, ignore_errors: true}
                    - debug: {msg: 'a: {{ created.changed }} {{ created.msg }} {{ created.cmd }} {{ failed.msg }} {{ missing.msg }}'}
                    - {debug: {msg: 'a: {{ item }}'}, loop: [1, 2, 3], register: previous, when: previous.item | default(0) != 1}
                    - import_role: {name: imported}
                    - include_role: {name: included}
                  roles: [{role: early, when: failed is not defined}]
                """;
        assertThat(apply(playbook).outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);

        assertThat(messages.stream().map(message -> message.substring(3)))
                .hasSize(6)
                .isEqualTo(runAnsible(playbook).stream()
                        .filter(line -> line.startsWith("a: "))
                        .toList());
    }

    /** Each play is the reduced form of a generated playbook that once had another result. */
    @Test
    void repeatsAndOrdersRolesInTheSameWay() throws Exception {
        var files = Map.of(
                "inner/tasks", "[debug: {msg: 'a: inner {{ value }}'}]",
                "inner/vars", "{value: inner}",
                "inner/handlers", "[{name: inner, listen: topic, debug: {msg: 'a: inner handler'}}]",
                "outer/tasks", "[debug: {msg: 'a: outer {{ value }}'}, import_role: {name: inner}]",
                "outer/vars", "{value: outer}",
                "outer/handlers", "[{name: outer, listen: topic, debug: {msg: 'a: outer handler'}}]",
                "flush/tasks", "[{debug: {msg: 'a: flush'}, changed_when: true, notify: flush}, meta: flush_handlers]",
                "flush/handlers", "[{name: flush, debug: {msg: 'a: handler {{ item }}'}}]",
                "nested/tasks", "[{include_role: {name: inner}, vars: {value: own}, when: value == 'own'}]");
        for (var file : files.entrySet()) {
            Files.writeString(
                    Files.createDirectories(directory.resolve("roles/" + file.getKey()))
                            .resolve("main.yml"),
                    file.getValue());
        }
        var playbook = """
                roles: [outer, {role: outer, vars: {}}], tasks: [debug: {msg: 'a: {{ value }}'}]
                tasks: [include_role: {name: outer}, {debug: {msg: 'a: task'}, changed_when: true, notify: topic}]
                tasks: [{include_role: {name: flush}, loop: [1, 2]}]
                tasks: [{include_role: {name: nested}, vars: {value: outside}}]
                roles: [{role: nested, value: parameter}]
                roles: [{role: inner, value: 1.10}, {role: inner, value: '1.1'}]
                roles: [inner], tasks: [include_role: {name: inner, allow_duplicates: false}]
                tasks: [include_role: {name: inner}, include_role: {name: inner, allow_duplicates: false}]
                tasks: [import_role: {name: outer}], post_tasks: [import_role: {name: inner}, debug: {msg: 'a: {{ value }}'}]
                """.replaceAll("(?m)^.+$", "- {hosts: a, gather_facts: false, $0}");

        assertThat(apply(playbook).outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(messages.stream().map(message -> message.substring(3)))
                .hasSizeGreaterThan(15)
                .isEqualTo(runAnsible(playbook).stream()
                        .filter(line -> line.startsWith("a: "))
                        .toList());
    }

    @Test
    void acceptsTheSameArgumentsOfRole() throws Exception {
        Files.writeString(
                Files.createDirectories(directory.resolve("roles/app/meta")).resolve("argument_specs.yml"), """
                argument_specs:
                  main:
                    options:
                      needed: {required: true, choices: [x]}
                      count: {type: int}
                      level: {type: int, default: 1}
                      flag: {type: bool}
                      mode: {choices: ['yes', fast, '2']}
                      ports: {type: list, elements: int, choices: '{{ [80, 443] }}'}
                      users: {type: list, elements: dict, options: {name: {required: true}}}
                """);
        var plays = new StringBuilder("- hosts: a\n  gather_facts: false\n  tasks:\n");
        var cases = """
                needed: x | other: x | count: '7' | count: seven | count: 1.5 | flag: 'no' | flag: maybe | mode: yes | mode: 2 \
                | mode: slow | ports: 80 | ports: ['443'] | ports: [80, 22] | ports: {a: 1} | users: [name: x] | users: [{}] \
                | users: [x] | count: null | ports: '80,443' | needed: null | level: null""".split("\\|", -1);
        for (int number = 0; number < cases.length; number++) {
            plays.append("""
                    - block: [{include_role: {name: app}, vars: {%s%s}}, debug: {msg: 'a: %d accepted'}]
                      rescue: [debug: {msg: 'a: %3$d rejected'}]
                    """.formatted(
                            cases[number].matches(" *(needed|other).*") ? "" : "needed: x,", cases[number], number)
                    .indent(4));
        }

        assertThat(apply(plays.toString()).outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(messages.stream().map(message -> message.substring(3)))
                .hasSize(cases.length)
                .isEqualTo(runAnsible(plays.toString()).stream()
                        .filter(line -> line.startsWith("a: "))
                        .toList());
    }

    /** Handlers notify later handlers, or the first handler, which notifies none. */
    private Task generateHandler(int number) {
        var handler = log("h" + number).with("name: h" + number);
        if (number > 0 && random.nextBoolean()) {
            handler = handler.with("notify: h" + random.nextInt(number + 1, 5) % 4);
        }
        return addCondition(random.nextInt(3) == 0 ? handler.with("listen: topic") : handler);
    }

    private Task generateTask(boolean mayNest) {
        int kind = random.nextInt(mayNest ? 7 : 6);
        if (kind == 0) {
            return addCondition(new Task("meta: flush_handlers", "meta: flush_handlers"));
        }
        var task = kind == 1
                ? log("task" + taskCount++)
                : kind == 6 ? Task.list("block", List.of(generateTask(false), generateTask(false))) : generateCopy();
        if (kind == 2) {
            task = task.with("loop: [1, 2]");
        }
        if (random.nextInt(4) > 0) {
            task = task.with("notify: "
                    + random.ints(1 + random.nextInt(2), 0, TOPICS.size())
                            .mapToObj(TOPICS::get)
                            .toList());
        }
        return addCondition(task);
    }

    private Task addCondition(Task task) {
        return random.nextInt(4) == 0 ? task.onlyOn(random.nextBoolean() ? "a" : "b") : task;
    }

    /** Returns a step that changes a file on some hosts. Ansible only reports the change, which takes much less time. */
    private Task generateCopy() {
        var changed = List.of("", "a", "b", "ab").get(random.nextInt(4));
        var path = directory.resolve("file" + taskCount++);
        try {
            for (var host : List.of("a", "b")) {
                Files.writeString(Path.of(path + host), changed.contains(host) ? "old" : "new");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Task(
                "debug: {msg: copy}, changed_when: inventory_hostname in '" + changed + "'",
                "copy: {content: new, dest: '" + path + "{{ inventory_hostname }}'}");
    }

    private Task log(String text) {
        return new Task(
                "debug: {msg: '{{ inventory_hostname }}: " + text + "'}, changed_when: true",
                "command: {argv: [sh, -c, 'echo $0: " + text + " >>" + directory
                        + "/$0.log', '{{ inventory_hostname }}'], undo: [echo]}");
    }

    /** Returns the messages that a playbook prints. */
    private List<String> runAnsible(String playbook, String... options) throws IOException, InterruptedException {
        var binary = System.getProperty("ansible", "");
        var command = new ArrayList<>(List.of(
                "env",
                "LC_ALL=C.UTF-8",
                "ANSIBLE_HOME=" + directory.resolve("ansible"),
                "ANSIBLE_PIPELINING=1",
                binary.isEmpty() ? AnsibleBinary.find() : binary,
                "--inventory=" + directory.resolve("inventory.yml"),
                "--extra-vars=ansible_python_interpreter={{ansible_playbook_python}}",
                Files.writeString(directory.resolve("playbook.yml"), playbook).toString()));
        command.addAll(List.of(options));
        var output = run(command.toArray(String[]::new));
        return Pattern.compile("\"msg\": \"(.*)\"")
                .matcher(output)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static String run(String... command) throws IOException, InterruptedException {
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s", output).isZero();
        return output;
    }
}
