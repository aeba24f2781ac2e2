package dev.runbook.ansible;

import dev.runbook.engine.interpreter.testing.InterpreterCase;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.system.SystemPlugin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the rules of single modules that need no host. {@link InterpreterCase} describes the format of the cases. Use
 * {@code -Dgolden.update=true} to regenerate their results, and review the changes.
 */
class ModuleCasesTest {
    @TestFactory
    List<DynamicTest> givesEachCaseItsStepsOrErrors(@TempDir Path directory) throws IOException {
        return InterpreterCase.createTests(Catalog.of(List.of(new SystemPlugin(), new AnsiblePlugin())), directory);
    }
}
