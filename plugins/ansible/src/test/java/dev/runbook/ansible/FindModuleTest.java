package dev.runbook.ansible;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.runtime.execute.RunOutcome;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/** Tests the paths that {@code find} reports. The expected texts are those of ansible-core 2.19. */
class FindModuleTest extends LocalShellsTestBase {
    @Test
    void reportsNormalizedPathsFromTopDown() throws Exception {
        Files.createDirectories(directory.resolve("releases/one/two"));
        Files.createFile(directory.resolve("releases/one/two/deep"));
        Files.createFile(directory.resolve("releases/one/middle"));
        Files.createFile(directory.resolve("releases/top"));

        var result = apply("""
            - hosts: a
              gather_facts: false
              tasks:
                - find: "{{ item }}"
                  register: found
                  loop:
                    - {paths: DIR//releases//}
                    - {paths: DIR/releases/one/../.}
                    - {paths: ./releases, recurse: true, file_type: any}
                    - {paths: releases, recurse: true, limit: 2}
                - debug: {msg: "{{ item.files | map(attribute='path') | join(' ') }}"}
                  loop: "{{ found.results }}"
            """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(messages)
                .containsSubsequence(
                        "a: " + directory + "/releases/top",
                        "a: " + directory + "/releases/top",
                        "a: releases/top releases/one releases/one/middle releases/one/two releases/one/two/deep",
                        "a: releases/top releases/one/middle");
    }
}
