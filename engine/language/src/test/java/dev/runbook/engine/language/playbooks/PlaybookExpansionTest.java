package dev.runbook.engine.language.playbooks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.AbstractStepType;
import dev.runbook.api.step.ModuleArguments;
import dev.runbook.api.step.RelativeToRunbook;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the refusals that depend only on the text of a playbook. The hosts are a and b. */
class PlaybookExpansionTest {
    private static final String PLAY = "- hosts: a\n  gather_facts: false\n  tasks:\n";
    private static final Catalog CATALOG = new Catalog(List.of(new Copy()));

    @TempDir
    private Path directory;

    private final List<Problem> problems = new ArrayList<>();

    @Test
    void refusesMissingFieldOfLoopResult() throws Exception {
        expand(PLAY + """
                    - {copy: {content: x, dest: 'DIR/{{ item }}'}, loop: [x], register: copies}
                    - {debug: {msg: '{{ item.checksum | default(0) }}'}, loop: '{{ copies.results }}'}
                """);

        assertThat(problems)
                .filteredOn(Problem::isError)
                .singleElement()
                .asString()
                .contains("checksum");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {debug: {var: item}, with_fileglob: DIR/*.db}   | before the command at
            {debug: {var: item}, with_file: inventory.yml}  | before the command at
            {copy: {src: /etc/passwd, dest: DIR/x}}         | before the command at
            {setup: {}}                                     | gathering the facts again
            """)
    void refusesReadThatWouldMissTheEffectOfEarlierCommand(String task, String cause) throws Exception {
        expand("- hosts: a\n  tasks:\n    - command: touch DIR/one.db\n    - " + task);

        assertThat(problems)
                .filteredOn(Problem::isError)
                .singleElement()
                .asString()
                .contains(cause, "runbook.yml:4:");
    }

    @Test
    void refusesRunOnceThatFirstHostMayNotReach() throws Exception {
        write("once.yml", "- {command: 'true', run_once: true}");
        expand("""
                - hosts: all
                  gather_facts: false
                  tasks:
                    - {stat: {path: 'DIR/{{ inventory_hostname }}'}, register: found}
                    - {include_tasks: once.yml, when: not found.stat.exists}
                """);

        assertThat(problems)
                .filteredOn(Problem::isError)
                .singleElement()
                .asString()
                .contains("run_once");
    }

    @Test
    void namesTheLineOfTaskThatNeedsTheOutputOfChange() throws Exception {
        expand(PLAY + """
                    - {command: touch DIR/x, register: touched}
                    - copy: {content: '{{ touched.stdout }}', dest: DIR/y}
                """);

        assertThat(problems)
                .filteredOn(Problem::isError)
                .singleElement()
                .extracting(Problem::where)
                .asString()
                .contains("runbook.yml:5:");
    }

    /** Expands a playbook in which DIR stands for the test's directory, and collects the problems of a refusal. */
    private void expand(String playbook) throws IOException {
        var request = new RunbookLoadRequest(
                write("runbook.yml", playbook.replace("DIR", directory.toString())),
                List.of(write("inventory.yml", "all: {hosts: {a: {}, b: {}}, vars: {ansible_connection: local}}")),
                List.of(),
                Optional.empty(),
                Set.of(),
                new InvocationEnvironment(directory, directory, "root"));
        var loaded = (RunbookLoadResult.LoadedRunbook) new RunbookLoader(CATALOG).load(request);
        var run = new RunIdentity("run", "token", Instant.EPOCH, directory);
        try (var interpreter = new Interpreter(CATALOG, request, loaded, new UnknownHosts(), run)) {
            problems.addAll(interpreter.forecast(new UnknownHosts()).problems());
        }
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private static final class UnknownHosts implements HostReader {
        @Override
        public Map<String, Map<String, Object>> gatherFacts(List<InventoryHost> hosts) {
            return Map.of("a", Map.of(), "b", Map.of());
        }

        @Override
        public Optional<CommandResult> read(InventoryHost host, RunCommandAction command) {
            return Optional.empty();
        }

        @Override
        public boolean allowsCommands() {
            return true;
        }
    }

    record CopyParameters(@RelativeToRunbook Optional<Path> src, Optional<String> content, String dest) {}

    private static final class Copy extends AbstractStepType<CopyParameters> {
        Copy() {
            super("copy", CopyParameters.class, "Stands for the module copy.");
        }

        @Override
        public Map<String, Consumer<ModuleArguments>> ansibleModules() {
            return Map.of("copy", _ -> {});
        }

        @Override
        public StepPlan plan(CopyParameters parameters, StepContext context) {
            return StepPlan.PlannedActions.noOp(parameters.toString());
        }
    }
}
