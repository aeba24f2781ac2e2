package dev.runbook.reference;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.GoldenFiles;
import dev.runbook.Repository;
import dev.runbook.engine.controller.reports.ProblemCodes;
import dev.runbook.engine.language.catalog.Catalog;
import java.io.IOException;
import java.nio.file.Files;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests that the problem code page is up to date. Run with {@code -Dgolden.update=true} to regenerate the page. */
class ProblemCodeReferenceTest {

    private static final Pattern CODE = Pattern.compile("(?:error|warning)\\[([a-z0-9-]+)]");

    @Test
    void generatesReferenceDocumentationForProblemCodes() throws IOException {
        var descriptions = ProblemCodes.loadDescriptions(Catalog.installed());
        var sections = descriptions.stringPropertyNames().stream()
                .sorted()
                .map(code -> "## " + code + "\n\n" + descriptions.getProperty(code))
                .collect(Collectors.joining("\n\n"));
        GoldenFiles.assertReferencePageMatches(
                "problem-codes.md", sections.replaceAll("docs/([a-z/-]+\\.md)", "[$0](../$1)"));
    }

    /** Every error code in the loader's expected test output must have a description. */
    @Test
    void describesEveryLoaderErrorCode() throws IOException {
        var shown = new TreeSet<String>();
        try (var files = Files.walk(Repository.ROOT.resolve("engine/language/src/test/resources/load/cases"))) {
            for (var file : files.filter(path -> path.endsWith("expected.txt")).toList()) {
                CODE.matcher(Files.readString(file)).results().forEach(found -> shown.add(found.group(1)));
            }
        }
        assertThat(shown).hasSizeGreaterThan(40);
        assertThat(ProblemCodes.loadDescriptions(Catalog.installed()).stringPropertyNames())
                .containsAll(shown);
    }
}
