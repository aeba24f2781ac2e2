package dev.runbook.ansible;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.interpreter.Interpreter;
import dev.runbook.engine.interpreter.stage.Forecast;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.system.SystemPlugin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests where the stages of a playbook end, and what its forecast reports. The hosts are a and b. */
class PlaybookExpansionTest {
    private static final String PLAY = "- hosts: a\n  gather_facts: false\n  tasks:\n";
    private static final Catalog CATALOG = Catalog.of(List.of(new SystemPlugin(), new AnsiblePlugin()));

    @TempDir
    private Path directory;

    private final List<Problem> problems = new ArrayList<>();
    private String inventory = "all: {hosts: {a: {}, b: {}}, vars: {ansible_connection: local}}";
    private String inventoryFile = "inventory.yml";
    private Optional<String> limit = Optional.empty();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a           | no-hosts
            !b          | no-hosts
            a,localhost | assertion-failed
            """)
    void runsPlayOnLocalhostOnlyIfLimitNamesIt(String pattern, String code) throws Exception {
        limit = Optional.of(pattern);

        expand(PLAY + "    - command: echo\n- {hosts: localhost, gather_facts: false, tasks: [fail: {}]}");

        assertThat(problems).extracting(Problem::code).containsExactly(code);
    }

    @ParameterizedTest
    @CsvSource({"inventory.yml, 0", "other/inventory.yml, 1"})
    void warnsIfAnsibleWouldNotGiveGroupVariablesToImportedPlay(String file, int warnings) throws Exception {
        inventoryFile = file;
        Files.createDirectory(directory.resolve("group_vars"));
        Files.createDirectory(directory.resolve("other"));
        write("other/play.yml", PLAY + "    - command: echo");

        expand("- import_playbook: other/play.yml");

        assertThat(problems)
                .hasSize(warnings)
                .allMatch(problem -> problem.code().equals("ansible-difference"));
    }

    @ParameterizedTest
    @CsvSource({"{}, true", "{ansible_connection: ssh}, false"})
    void runsLocalConnectionOnControllerUnlessHostHasItsOwn(String variables, boolean isLocal) throws Exception {
        inventory = "all: {hosts: {a: " + variables + "}}";

        var forecast = expand(PLAY + "    - pause: {seconds: 1}\n    - {command: echo, connection: local}");

        assertThat(problems).isEmpty();
        assertThat(forecast.steps().getLast().delegate().map(Object::toString))
                .isEqualTo(isLocal ? Optional.of("localhost") : Optional.empty());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {group_by: {key: '{{ ran.stdout }}'}}                 | {ping: {}, async: 5, poll: 0} | async | false
            {add_host: {name: '{{ ran.stdout }}', groups: later}} | {ping: {}, async: 5, poll: 0} | async | false
            {add_host: {name: new, groups: later}}                | {command: echo}           | only add_host defines | true
            {group_by: {key: moved}}                              | {command: echo}           | ansible_port | true
            """)
    void reportsProblemOfDynamicGroupBeforeTheRun(String grouping, String task, String cause, boolean isCertain)
            throws Exception {
        inventory =
                "all: {hosts: {a: {ansible_connection: local}}, children: {moved: {hosts: {}, vars: {ansible_port: 2}}}}";

        expand(PLAY + "    - {command: echo, register: ran}\n    - " + grouping + "\n- {hosts: later, tasks: [" + task
                + "]}");

        assertThat(problems)
                .filteredOn(problem -> problem.isError() || !isCertain)
                .singleElement()
                .matches(problem -> problem.isError() == isCertain)
                .asString()
                .contains(cause);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {group_by: {key: later}, when: ran.rc == 0}           | a, b
            {add_host: {name: c, groups: later}, when: ran.rc == 0} | b, c
            {add_host: {name: '{{ ran.stdout }}', groups: later}} | a, b, c
            {group_by: {key: other}, when: ran.rc == 0}           | b
            """)
    void forecastsPlayForHostsThatMayJoinGroupWithMembers(String grouping, String hosts) throws Exception {
        inventory =
                "all: {hosts: {a: {}, c: {}}, children: {later: {hosts: {b: {}}}}, vars: {ansible_connection: local}}";

        var forecast = expand(PLAY + "    - {command: echo, register: ran}\n    - " + grouping
                + "\n- {hosts: later, gather_facts: false, tasks: [{command: echo}]}");

        assertThat(problems).isEmpty();
        assertThat(forecast.steps().getLast().hosts().text().split(",", -1))
                .containsExactlyInAnyOrder(hosts.split(", ", -1));
    }

    @Test
    void ordersPatternWithOnlyExclusionsLikeAll() throws Exception {
        inventory =
                "all: {children: {outer: {children: {inner: {hosts: {a: {}}}}}, flat: {hosts: {b: {}, c: {}}}}, vars: {ansible_connection: local}}";

        expand("- {hosts: '!c', gather_facts: false, tasks: [{assert: {that: ansible_play_hosts | join == 'ba'}}]}");

        assertThat(problems).filteredOn(Problem::isError).isEmpty();
    }

    @Test
    void refusesFactsForUnknownDelegate() throws Exception {
        expand(PLAY + "    - {set_fact: {x: 1}, delegate_to: other, delegate_facts: true}");

        assertThat(problems).extracting(Problem::code).containsExactly("unknown-host");
    }

    @Test
    void refusesMissingFieldOfLoopResult() throws Exception {
        expand(PLAY + """
                    - {copy: {content: x, dest: 'DIR/{{ item }}'}, loop: [x], register: copies}
                    - {debug: {msg: '{{ item.src | default(0) }}'}, loop: '{{ copies.results }}'}
                """);

        assertThat(problems)
                .filteredOn(Problem::isError)
                .singleElement()
                .asString()
                .contains("\"src\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            0 | {command: echo, when: copied is changed or ran.changed}
            0 | {command: echo, when: copied.changed, changed_when: false}
            0 | {slurp: {src: /}, register: unused}
            1 | {command: 'echo {{ ran.stdout }}'}
            1 | {command: echo, when: copied is not changed}
            1 | {set_fact: {x: 1}, when: copied is changed}
            1 | {command: echo, ignore_errors: true}
            1 | {debug: {var: item}, with_fileglob: DIR/*.db}
            1 | {debug: {var: item}, with_file: inventory.yml}
            1 | {copy: {src: /etc/passwd, dest: DIR/x}}
            1 | {setup: {}}
            """)
    void endsStageOnlyIfTaskNeedsIt(int boundaries, String task) throws Exception {
        var forecast = expand(PLAY + """
                    - {copy: {content: x, dest: DIR/x}, register: copied}
                    - {command: touch DIR/one.db, register: ran}
                """ + "    - " + task);

        assertThat(problems).isEmpty();
        assertThat(forecast.boundaries().values())
                .hasSize(boundaries)
                .allMatch(boundary -> boundary.position().line() == 6);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '"', textBlock = """
            parted       ; {parted: {path: '{{ ran.stdout }}'}}
            colour       ; {copy: {content: '{{ ran.stdout }}', dest: /x, colour: red}}
            wordwrap     ; {set_fact: {x: '{{ ran.stdout | wordwrap(1) }}'}}
            wordwrap     ; {command: echo, when: ran.stdout | wordwrap(1)}
            wordwrap     ; {command: echo, register: r, until: r.stdout | wordwrap(1)}
            delta        ; {debug: {var: ran.delta}}
            delta        ; {debug: {msg: '{{ ran.stdout }} in {{ ran.delta }}'}}
            stdotu       ; {command: 'echo {{ ran.stdotu }}'}
            stdotu       ; {command: 'echo {{ ran.rc }} {{ ran.stdotu }}'}
            exists       ; {block: [{slurp: {src: /}, register: r}, {command: echo, when: r.exists}]}
            start        ; {command: echo, when: ran.rc == 0 and ran.start is defined}
            secontext    ; {block: [{copy: {content: '{{ ran.stdout }}', dest: /x}, register: r}, command: 'ls {{ r.dest }} {{ r.secontext }}']}
            runbook_undo ; {command: 'echo {{ hidden.stdout }}', vars: {runbook_undo: echo}}
            """)
    void refusesUnsupportedTaskThatDependsOnResult(String cause, String task) throws Exception {
        expand(PLAY + """
                    - {command: echo, register: ran}
                    - {command: echo, register: hidden, no_log: true}
                """ + "    - " + task);

        assertThat(problems)
                .filteredOn(Problem::isError)
                .singleElement()
                .asString()
                .contains(cause, "runbook.yml:6:");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '"', textBlock = """
            parted       ; {parted: {path: /}, when: ran.rc == 1}
            parted       ; {parted: {path: '{{ item }}'}, loop: '{{ ran.stdout_lines }}'}
            parted       ; {block: [command: echo], rescue: [parted: {path: /}]}
            parted       ; {block: [{copy: {content: x, dest: DIR/x}, register: r}, {parted: {}, when: r is changed}]}
            parted       ; {block: [{parted: {}, when: ran.rc == 1, register: r}, {command: echo, when: r.rc == 0}]}
            colour       ; {copy: {content: '{{ ran.stdout }}', dest: /x, colour: red}, when: ran.rc == 1}
            wordwrap     ; {set_fact: {x: '{{ ran.stdout | wordwrap(1) }}'}, when: ran.rc == 1}
            """)
    void warnsOfUnsupportedTaskThatMayNeverRun(String cause, String task) throws Exception {
        expand(PLAY + "    - {command: echo, register: ran}\n    - " + task);

        assertThat(problems).singleElement().satisfies(problem -> {
            assertThat(problem.isError()).isFalse();
            assertThat(problem.toString()).contains(cause, "runbook.yml:5:", "fails if the run reaches it");
        });
    }

    @Test
    void forecastsRecursionAndFailureThatDependOnResult() throws Exception {
        write("again.yml", "- {block: [command: echo], rescue: [include_tasks: again.yml, fail: {}]}");

        var forecast = expand(PLAY + "    - include_tasks: again.yml");

        assertThat(problems).isEmpty();
        assertThat(forecast.steps()).map(Step::name).containsExactly("command", "fail", "fail");
    }

    @Test
    void forecastsTaskThatUsesVariableFromFileOfTheRun() throws Exception {
        var forecast = expand(PLAY + """
                    - copy: {content: 'total: 3', dest: DIR/written.yml}
                    - include_vars: DIR/written.yml
                    - command: echo {{ total + 1 }}
                """);

        assertThat(problems).isEmpty();
        assertThat(forecast.steps()).map(Step::name).contains("command");
    }

    @Test
    void forecastsEveryHostIfDelegateIsUnknown() throws Exception {
        var forecast = expand(PLAY + """
                    - {command: echo b, register: leader}
                    - {command: echo, delegate_to: '{{ leader.stdout }}'}
                """);

        assertThat(forecast.hosts()).map(InventoryHost::name).contains("a", "b");
    }

    @Test
    void reportsOneCauseOnce() throws Exception {
        expand(PLAY + "    - {name: First, zfs: {}}\n" + "    - zfs: {}\n".repeat(9) + "    - zpool: {}");

        assertThat(problems).hasSize(2);
        assertThat(problems.getFirst().summary()).contains("zfs", "also at runbook.yml:5", "and 6 more");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            fact_caching = jsonfile  | inventory_hostname | 0
            ansible_managed = {file} | inventory_hostname | 0
            ansible_managed = {file} | ansible_managed    | 1
            hash_behaviour = merge   | inventory_hostname | 1
            """)
    void refusesOnlySettingThatWouldChangeResult(String setting, String variable, int errors) throws Exception {
        write("ansible.cfg", "[defaults]\n" + setting);

        expand(PLAY + "    - command: echo {{ " + variable + " }}");

        assertThat(problems).filteredOn(Problem::isError).hasSize(errors);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            [own] | {meta: noop}                              | false
            []    | {import_role: {name: own}}                | false
            []    | {import_role: {name: own, public: true}}  | true
            []    | {include_role: {name: own, public: true}} | true
            """)
    void hidesVariablesOfRoleIfSettingAsksForIt(String roles, String task, boolean isVisible) throws Exception {
        write("ansible.cfg", "[defaults]\nprivate_role_vars = true");
        Files.createDirectories(directory.resolve("roles/own/defaults"));
        write("roles/own/defaults/main.yml", "inner: 1");

        expand("- {hosts: a, gather_facts: false, roles: " + roles + ", tasks: [" + task
                + ", {assert: {that: ['(inner is defined) == " + isVisible + "', '\"own\" in role_names']}}]}");

        assertThat(problems).isEmpty();
    }

    @Test
    void acceptsListAsConditionOnlyIfSettingAllowsIt() throws Exception {
        var playbook = PLAY + "    - {assert: {that: '[1]'}}\n    - {fail: {}, when: '[]'}";
        write("ansible.cfg", "[defaults]\nallow_broken_conditionals = True");
        expand(playbook);

        assertThat(problems).isEmpty();

        write("ansible.cfg", "[defaults]\nallow_broken_conditionals = False");
        expand(playbook);

        assertThat(problems).extracting(Problem::code).contains("wrong-type");
    }

    @Test
    void warnsOfKeywordsWithoutEffect() throws Exception {
        expand("- {hosts: a, max_fail_percentage: 30, force_handlers: true, strategy: free, ignore_unreachable: true}");

        assertThat(problems)
                .hasSize(3)
                .allMatch(problem -> !problem.isError() && problem.summary().contains("has no effect"));
    }

    /** Expands a playbook in which DIR stands for the test's directory, and collects the problems of a refusal. */
    private Forecast expand(String playbook) throws IOException {
        var request = new RunbookLoadRequest(
                write("runbook.yml", playbook.replace("DIR", directory.toString())),
                List.of(write(inventoryFile, inventory)),
                List.of(),
                limit,
                Set.of(),
                new InvocationEnvironment(directory, directory, "root"));
        var loaded = (RunbookLoadResult.LoadedRunbook) new RunbookLoader(CATALOG).load(request);
        var run = new RunIdentity("run", "token", Instant.EPOCH, directory);
        try (var interpreter = new Interpreter(CATALOG, request, loaded, new UnknownHosts(), run)) {
            var forecast = interpreter.forecast(new UnknownHosts());
            problems.addAll(forecast.problems());
            return forecast;
        }
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }
}
