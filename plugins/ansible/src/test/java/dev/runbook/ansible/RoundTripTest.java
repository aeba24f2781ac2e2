package dev.runbook.ansible;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.interpreter.Interpreter;
import dev.runbook.engine.interpreter.stage.HostReader;
import dev.runbook.engine.interpreter.stage.InheritedHandlers;
import dev.runbook.engine.interpreter.stage.Progress;
import dev.runbook.engine.interpreter.stage.StepResult;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.system.SystemPlugin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Counts how often the interpreter waits for the hosts, one wait after another. {@link ReadBatchTest} shows on real shells
 * that each such read is one round trip.
 */
class RoundTripTest {
    private static final Catalog CATALOG = Catalog.of(List.of(new SystemPlugin(), new AnsiblePlugin()));

    @TempDir
    private Path directory;

    /** Hosts on which every step finds nothing to change. */
    private static final class Hosts implements HostReader {
        /** One word for each wait. */
        final List<String> waits = new ArrayList<>();

        final List<Read> reads = new ArrayList<>();

        @Override
        public Map<String, Map<String, Object>> gatherFacts(List<InventoryHost> hosts) {
            waits.add("facts");
            var facts = new HashMap<String, Map<String, Object>>();
            hosts.forEach(host -> facts.put(host.name(), Map.of("selinux", Map.of("status", "disabled"))));
            return facts;
        }

        @Override
        public List<Optional<CommandResult>> read(List<Read> batch) {
            waits.add("read");
            reads.addAll(batch);
            return batch.stream()
                    .map(read -> Optional.of(print(answer(read.command()))))
                    .toList();
        }

        private static String answer(RunCommandAction command) {
            var text = String.join(" ", command.argv());
            if (text.contains("id -un &&")) {
                return "root\nroot";
            }
            if (text.contains("home=$(getent")) {
                return "home=/home/" + command.argv().getLast();
            }
            if (command.describe().startsWith("read /") && text.contains("base64")) {
                return "YQ== 0644";
            }
            return text.contains("/present/") ? "skipped, since it exists" : "";
        }

        @Override
        public boolean allowsCommands() {
            return false;
        }
    }

    private static CommandResult print(String stdout) {
        return new CommandResult(0, stdout, "", false);
    }

    /** Interprets tasks in which ITEMS stands for a list of numbers. */
    private Hosts interpret(String tasks, int hostCount, int itemCount) throws IOException {
        Files.writeString(directory.resolve("inventory.ini"), "host[1:" + hostCount + "]\n");
        Files.writeString(
                directory.resolve("site.yml"),
                "- {hosts: all, gather_facts: false, tasks: [%s]}"
                        .formatted(tasks.replace("ITEMS", "'{{ range(" + itemCount + ") | list }}'")));
        var request = new RunbookLoadRequest(
                Path.of("site.yml"),
                List.of(Path.of("inventory.ini")),
                List.of(),
                Optional.empty(),
                Set.of(),
                new InvocationEnvironment(directory, directory, "root"));
        var loaded = (RunbookLoadResult.LoadedRunbook) new RunbookLoader(CATALOG).load(request);
        var hosts = new Hosts();
        var run = new RunIdentity("run", "token", Instant.EPOCH, directory);
        try (var interpreter = new Interpreter(CATALOG, request, loaded, hosts, run, new InheritedHandlers(Map.of()))) {
            var progress = interpreter.start();
            while (progress instanceof Progress.Stage stage && !stage.isLast()) {
                hosts.waits.add("stage");
                progress = interpreter.next(finish(stage.runbook()));
            }
            assertThat(progress).isInstanceOf(Progress.Stage.class);
        }
        return hosts;
    }

    private static Map<StepResult.Key, StepResult> finish(RunbookLoadResult.LoadedRunbook stage) {
        var results = new HashMap<StepResult.Key, StepResult>();
        for (var step : stage.selectedSteps()) {
            for (var host : stage.selectHostsOf(step)) {
                results.put(new StepResult.Key(step.index(), host.name()), StepResult.ofRead(print("")));
            }
        }
        return results;
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
        read; {slurp: {src: '/etc/{{ item }}'}, loop: ITEMS, register: found}
        read read; {slurp: {src: '~user{{ item }}/.netrc'}, loop: ITEMS}
        read read; {slurp: {src: '/etc/{{ item }}'}, loop: ITEMS, become: true, become_user: app}
        read; {file: {path: '~user{{ item }}/.rhosts', state: absent}, loop: ITEMS}
        read; {command: {cmd: make, creates: '/present/{{ item }}'}, loop: ITEMS}
        facts; {user: {name: 'user{{ item }}', seuser: staff_u}, loop: ITEMS}
        stage; {shell: 'find /{{ item }}', loop: ITEMS, register: found, ignore_errors: true}
        stage; {file: {path: '/bin/{{ item }}', mode: a-s}, loop: ITEMS, failed_when: false}
        stage; {command: 'true', loop: ITEMS, when: item is even, failed_when: false}
        stage read; {command: 'true', failed_when: false}, {slurp: {src: '/etc/{{ item }}'}, loop: ITEMS}
        """)
    void waitsEquallyOftenForAnyNumberOfHostsAndItems(String waits, String tasks) throws IOException {
        var expected = List.of(waits.split(" ", -1));

        assertThat(interpret(tasks, 3, 1).waits).isEqualTo(expected);
        assertThat(interpret(tasks, 24, 1).waits).isEqualTo(expected);
        assertThat(interpret(tasks, 3, 20).waits).isEqualTo(expected);
    }

    @Test
    void readsResultsOfStepOnAllHostsTogether() throws IOException {
        var tasks =
                "{blockinfile: {path: /etc/motd, block: hello}, register: edit}, {debug: {var: edit.msg}, when: false}";

        assertThat(interpret(tasks, 24, 1).waits).containsExactly("read", "stage", "read");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
        stage stage stage; {command: 'echo {{ last.rc | default(0) }}', loop: ITEMS, register: last, failed_when: false}
        stage stage stage; {command: 'true', loop: ITEMS, register: last, until: last.rc == 0}
        stage stage stage; {command: 'true', loop: ITEMS, failed_when: false, no_log: true}
        stage stage stage; {blockinfile: {path: /etc/motd, block: '{{ item }}'}, loop: ITEMS, failed_when: false}
        stage; {command: 'true', loop: ITEMS, loop_control: {break_when: item == 0}}
        read read read; {slurp: {src: '/{{ item }}/{{ last.content | default(0) }}'}, loop: ITEMS, register: last}
        """)
    void waitsForEachItemOnWhichTheNextDepends(String waits, String tasks) throws IOException {
        assertThat(interpret(tasks, 1, 3).waits).containsExactly(waits.split(" ", -1));
    }

    @Test
    void readsNothingForItemsThatAreSkippedOrNotReached() throws IOException {
        var skipped =
                "{slurp: {src: '/etc/{{ item }}'}, loop: ITEMS, when: item == 0 and inventory_hostname != 'host2'}";
        var ended = "{slurp: {src: '/etc/{{ item }}'}, loop: ITEMS, loop_control: {break_when: item == 0}}";

        assertThat(interpret(skipped, 3, 20).reads)
                .extracting(read -> read.host().name())
                .containsExactly("host1", "host3");
        assertThat(interpret(ended, 3, 20).reads).hasSize(3);
    }

    @Test
    void limitsWastedReadsIfEachItemEndsStage() throws IOException {
        var tasks = "{command: {cmd: make, creates: '/absent/{{ item }}'}, loop: ITEMS}";

        assertThat(interpret(tasks, 1, 40).reads).hasSizeBetween(40, 4 * 40);
    }
}
