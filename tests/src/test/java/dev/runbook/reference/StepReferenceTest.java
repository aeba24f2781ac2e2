package dev.runbook.reference;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.GoldenFiles;
import dev.runbook.engine.controller.reports.StepDocGenerator;
import dev.runbook.engine.language.catalog.Catalog;
import java.io.IOException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests that the step reference in docs/ is up to date. {@code -Dgolden.update=true} regenerates the page. */
class StepReferenceTest {
    @Test
    void keepsStepReferenceUpToDate() throws IOException {
        GoldenFiles.assertReferencePageMatches(
                "steps.md",
                Catalog.installed().types().stream()
                        .map(type -> String.join("\n", StepDocGenerator.render(type)))
                        .collect(Collectors.joining("\n\n")));
    }

    @Test
    void documentsEveryStepField() {
        for (var type : Catalog.installed().types()) {
            assertThat(StepDocGenerator.render(type)).as(type.name()).noneMatch(line -> line.endsWith("|  |"));
        }
    }
}
