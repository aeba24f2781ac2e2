package dev.runbook.ansible;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.runtime.execute.RunOutcome;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code force_handlers}. */
@Tag("slow")
class ForcedHandlersTest extends LocalShellsTestBase {
    private static final String PLAY = """
            - hosts: all
              gather_facts: false
              force_handlers: true
              handlers:
                - {name: first, shell: "echo first >>DIR/{{ inventory_hostname }}; test ! -e DIR/broken"}
                - {name: second, shell: "echo second >>DIR/{{ inventory_hostname }}"}
                - {name: late, shell: "echo late >>DIR/{{ inventory_hostname }}"}
              tasks:
            """;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{command: 'false'}",
                "{command: 'false', failed_when: true}",
                "{fail: {}, when: entered.rc == 0}",
                "{block: [command: 'false'], always: [command: 'true']}"
            })
    void runsDueHandlersBeforeRunStops(String failure) throws Exception {
        var result = apply(PLAY + """
                    - {command: "true", notify: [first, second], register: entered}
                    - %s
                    - {command: "true", notify: late}
                """.formatted(failure));

        assertThat(result.outcome()).isInstanceOf(RunOutcome.StoppedOutcome.class);
        assertThat(directory.resolve("a")).hasContent("first\nsecond");
        assertThat(directory.resolve("b")).hasContent("first\nsecond");
    }

    @Test
    void continuesAfterFailedHandlerWithoutRepeatingItAndResumes() throws Exception {
        Files.createFile(directory.resolve("broken"));

        var result = apply(PLAY + "    - {command: 'true', notify: [first, second]}");

        assertThat(directory.resolve("a")).hasContent("first\nsecond");
        Files.delete(directory.resolve("broken"));
        assertThat(resume(result.run())).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(directory.resolve("a")).hasContent("first\nsecond\nfirst\nsecond");
    }

    @Test
    void runsNoHandlerBeforeRollback() throws Exception {
        var result = apply(PLAY + """
                    - {copy: {dest: "DIR/{{ inventory_hostname }}.conf", content: x}, notify: first}
                    - {command: "false", changed_when: false}
                """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(directory.resolve("a")).doesNotExist();
    }
}
