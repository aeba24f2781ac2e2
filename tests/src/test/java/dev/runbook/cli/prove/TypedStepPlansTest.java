package dev.runbook.cli.prove;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.hosts.DefaultHostConnector;
import dev.runbook.engine.controller.hosts.SimulatedNodeFactory;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.runtime.plan.PlannedStep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Plans the etcd steps with and without the interpreter, on the clusters and with the inputs of {@code runbook prove}. */
@Tag("slow")
class TypedStepPlansTest {
    private static final String PLAYBOOK = """
        - hosts: etcd
          gather_facts: false
          tasks:
            - preflight: {snapshot: '{{ snapshot }}'}
            - snapshot: {if_possible: true}
            - {id: restored, restore: {snapshot: '{{ snapshot }}'}}
            - stop-apiserver:
            - stop-etcd:
            - patch-manifest:
                flags: {initial-cluster: '{{ steps.restored.initial_cluster }}', initial-cluster-state: existing}
              when: inventory_hostname in steps.restored.initial_cluster
            - switch-data:
            - start-etcd:
            - verify:
            - commit:
            - start-apiserver:
        """;

    @TempDir
    private Path directory;

    private final List<Problem> problems = new ArrayList<>();
    private List<Path> inventories = List.of();
    private List<String> values = List.of();

    static List<Path> listShippedRunbooks() throws IOException {
        try (var files = Files.list(CliRunner.home().resolve("runbooks"))) {
            return files.filter(file -> file.toString().endsWith(".yml"))
                    .sorted()
                    .toList();
        }
    }

    /** Only the interpreter can end a stage. */
    @ParameterizedTest
    @MethodSource("listShippedRunbooks")
    void shippedRunbookIsOneStage(Path file) {
        var loaded = new RunbookLoader(Catalog.installed())
                .validateRunbook(createRequest(file))
                .loaded()
                .orElseThrow();

        assertThat(loaded.runbook().hasAnsibleContent()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"restore", "replace-member", "renew-certificates"})
    void interpreterKeepsPlanOfShippedRunbook(String name) throws Exception {
        var file = chooseClusterFor(name);
        var wrapper = "inputs_from: %1$s\nsteps:\n- include: %1$s\n".formatted(file);

        assertThat(describePlan(wrapper + "- {hosts: etcd, set_fact: {done: true}}"))
                .isNotEmpty()
                .isEqualTo(describePlan(wrapper));
    }

    @Test
    void forecastsSameRestoreAfterTaskThatEndsStage() throws Exception {
        var file = chooseClusterFor("restore");
        var wrapper = "inputs_from: %1$s\nsteps:\n%2$s- include: %1$s\n";

        var result = plan(wrapper.formatted(file, "- {hosts: etcd, ping: {}, ignore_errors: true}\n"));

        assertThat(result).as("%s", problems).isInstanceOf(PlanResult.PreparedPlan.class);
        try (var prepared = (PlanResult.PreparedPlan) result) {
            assertThat(describeActions(prepared.plan().forecast().orElseThrow().steps()))
                    .isEqualTo(describePlan(wrapper.formatted(file, "")));
        }
    }

    @ParameterizedTest
    @CsvSource({"false, unchecked-restart", "true, unsafe-stage-boundary"})
    void refusesToLetKubeletsRestartAllMembersAtOnce(boolean endsStage, String code) throws Exception {
        chooseClusterFor("restore");

        plan("""
                - hosts: etcd
                  gather_facts: false
                  tasks:
                    - service: {name: kubelet, state: stopped}
                    - copy: {content: changed, dest: /etc/kubernetes/manifests/etcd.yaml}
                      ignore_errors: %s
                    - service: {name: kubelet, state: started}
                """.formatted(endsStage));

        assertThat(problems)
                .filteredOn(Problem::isError)
                .extracting(Problem::code)
                .containsOnly(code);
    }

    @Test
    void playbookRestoresLikeRunbook() throws Exception {
        chooseClusterFor("restore");
        var runbook = "hosts: etcd\ninputs: {snapshot: path}\nsteps:" + PLAYBOOK.split("tasks:", 2)[1];

        assertThat(describePlan(PLAYBOOK))
                .anyMatch(step -> step.startsWith("patch-manifest"))
                .isEqualTo(describePlan(runbook));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        {stop-etcd: {}, ignore_errors: true}                           | cannot have `ignore_errors`
        {stop-etcd: {}, failed_when: false}                            | cannot have `failed_when`
        {stop-etcd: {}, until: true}                                   | cannot have `until`
        {block: [stop-etcd: {}], rescue: [debug: {}]}                  | cannot be in a block with `rescue`
        {stop-etcd: {}, run_once: true}                                | does not run on
        {stop-etcd: {}, when: "inventory_hostname == groups.etcd[0]"}  | does not run on
        {stop-etcd: {}, delegate_to: "{{ groups.etcd[0] }}"}           | cannot be delegated
        {stop-etcd: {force: true}}                                     | unknown field "force"
        {block: [stop-etcd: {}, command: uptime]}                      | undo
        {block: [stop-etcd: {}, {ping: {}, ignore_errors: true}]}      | stage
        """)
    void refusesUnsafeRestoreInPlaybook(String task, String message) throws Exception {
        chooseClusterFor("restore");

        assertThat(plan(PLAYBOOK.replace("stop-etcd:", task))).isNotInstanceOf(PlanResult.PreparedPlan.class);
        assertThat(problems)
                .filteredOn(Problem::isError)
                .extracting(Problem::summary)
                .anyMatch(summary -> summary.contains(message));
    }

    /** In a later stage, this error would come after the first change. */
    @Test
    void plansHandlerThatRestartsEtcdInFirstStage() throws Exception {
        chooseClusterFor("maintain");

        plan("""
            hosts: etcd
            handlers: [{name: restart, service: {name: etcd, state: restarted}}]
            steps:
              - {copy: {dest: /etc/app.conf, content: new, owner: root}, notify: restart}
              - meta: flush_handlers
              - verify:
            """);

        assertThat(problems)
                .filteredOn(Problem::isError)
                .extracting(Problem::code)
                .containsOnly("no-such-unit");
    }

    /** The interpreter recognizes the steps that must succeed by their need for the facts of a plugin. */
    @Test
    void everyEtcdStepRequiresFacts() {
        assertThat(Catalog.installed().types())
                .filteredOn(type -> type.getClass().getName().startsWith("dev.runbook.etcd."))
                .isNotEmpty()
                .filteredOn(type ->
                        type.requiredFacts(new RawStepParameter.AbsentValue()).isEmpty())
                .extracting(type -> type.name())
                .isEmpty();
    }

    private Path chooseClusterFor(String name) throws Exception {
        var file = CliRunner.shippedRunbook(name + ".yml");
        inventories = SimulatedClusterSelector.selectInventoryFiles(
                createRequest(file), CliRunner.home().resolve("inventory"), directory);
        values =
                PlaceholderInputGenerator.of(
                                createRequest(file), directory, SimulatedNodeFactory::createSimulatedCluster)
                        .stream()
                        .map(RunbookLoadRequest.InputArgument::text)
                        .toList();
        return file;
    }

    private RunbookLoadRequest createRequest(Path file) {
        return RunbookTargetOptions.buildRequest(CliRunner.createEnvironment(), file, inventories, values);
    }

    private PlanResult plan(String text) throws Exception {
        var engine = new Engine(
                RunStore.forDirectory(directory.resolve("state")),
                DefaultHostConnector.withDefaults(directory),
                Clock.systemUTC());
        var run = new RunIdentity("r1", "runbook-r1", Instant.EPOCH, directory);
        return engine.plan(
                createRequest(Files.writeString(directory.resolve("site.yml"), text)), run, false, problems::addAll);
    }

    /** Returns the actions of a plan with one stage. The interpreter omits skipped steps, so the numbers of steps differ. */
    private List<String> describePlan(String text) throws Exception {
        var result = plan(text);
        assertThat(result).as("%s", problems).isInstanceOf(PlanResult.PreparedPlan.class);
        try (var prepared = (PlanResult.PreparedPlan) result) {
            assertThat(prepared.plan().forecast()).isEmpty();
            return describeActions(prepared.plan().steps());
        }
    }

    private static List<String> describeActions(List<PlannedStep> steps) {
        var lines = new ArrayList<String>();
        for (var step : steps) {
            step.actionsByHost()
                    .forEach((host, actions) -> actions.forEach(
                            action -> lines.add(step.name() + " on " + host + ": " + action.describe())));
        }
        return lines;
    }
}
