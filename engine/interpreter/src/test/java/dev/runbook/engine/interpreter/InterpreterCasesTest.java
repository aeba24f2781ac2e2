package dev.runbook.engine.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.AnsibleAnswers;
import dev.runbook.AnsibleBinary;
import dev.runbook.engine.interpreter.testing.InterpreterCase;
import dev.runbook.engine.language.catalog.Catalog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.type.TypeReference;

/**
 * Tests the rules of runbooks and playbooks that need no host and no real module. {@link InterpreterCase} describes the
 * format of the cases. Use {@code -Dgolden.update=true} to regenerate their results, and review the changes.
 */
@Tag("ansible")
class InterpreterCasesTest {
    private static final Catalog CATALOG = Catalog.of(List.of(new MinimalPlugin()));

    @RegisterExtension
    private final AnsibleAnswers ansible = new AnsibleAnswers(List.of(), List.of());

    @TempDir
    private Path directory;

    @TestFactory
    List<DynamicTest> givesEachCaseItsStepsOrErrors() throws IOException {
        return InterpreterCase.createTests(CATALOG, directory);
    }

    @Test
    void printsTheSameMessagesForRolesAsAnsible() throws Exception {
        assertSameMessagesAsAnsible("roles.txt");
    }

    @Test
    void printsTheSameMessagesForValuesAsAnsible() throws Exception {
        assertSameMessagesAsAnsible("values.txt");
    }

    private void assertSameMessagesAsAnsible(String file) throws Exception {
        for (var each : InterpreterCase.readAll(InterpreterCase.DIRECTORY.resolve(file))) {
            var playbook = Objects.requireNonNull(each.files().get(InterpreterCase.RUNBOOK));

            var expected = ansible.ask(
                    each.title() + " " + each.files(),
                    new TypeReference<List<String>>() {},
                    () -> AnsibleBinary.runPlaybook(each.writeFiles(directory), playbook).stream()
                            .filter(message -> message.startsWith("= "))
                            .toList());

            assertThat(each.interpret(CATALOG, directory).lines().map(line -> line.substring("a: ".length())))
                    .as(each.title())
                    .isNotEmpty()
                    .isEqualTo(expected);
        }
    }
}
