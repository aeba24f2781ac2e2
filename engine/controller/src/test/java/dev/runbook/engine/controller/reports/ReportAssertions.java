package dev.runbook.engine.controller.reports;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.GoldenFiles;
import dev.runbook.Repository;
import dev.runbook.engine.controller.reports.html.PlanReportPage;
import dev.runbook.engine.controller.reports.html.ReportPages;
import dev.runbook.engine.controller.reports.junit.JunitSuiteBuilder;
import dev.runbook.engine.controller.reports.junit.JunitXmlWriter;
import dev.runbook.engine.controller.reports.markdown.MarkdownSummary;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.xml.XMLConstants;
import javax.xml.transform.stream.StreamSource;
import javax.xml.validation.Schema;
import javax.xml.validation.SchemaFactory;
import org.xml.sax.SAXException;

/** Compares the JUnit and Markdown reports of a command with golden files. */
public final class ReportAssertions {

    private static final Schema JUNIT = loadSchema();

    private ReportAssertions() {}

    private static Schema loadSchema() {
        try {
            return SchemaFactory.newInstance(XMLConstants.W3C_XML_SCHEMA_NS_URI)
                    .newSchema(Repository.ROOT
                            .resolve("engine/controller/src/test/resources/report/junit.xsd")
                            .toFile());
        } catch (SAXException e) {
            throw new IllegalStateException("the schema is invalid", e);
        }
    }

    static void assertValid(String xml) {
        try {
            JUNIT.newValidator().validate(new StreamSource(new StringReader(xml)));
        } catch (SAXException e) {
            throw new AssertionError(e.getMessage() + "\n" + xml, e);
        } catch (IOException e) {
            throw new UncheckedIOException("a text in memory cannot be read", e);
        }
    }

    public static void assertReports(String name, CliCommandResults findings) throws IOException {
        var xml = JunitXmlWriter.write(JunitSuiteBuilder.build(findings), "ci-7");
        assertValid(xml);
        GoldenFiles.assertMatches("report/findings/" + name + ".xml", xml);
        GoldenFiles.assertMatches("report/findings/" + name + ".md", MarkdownSummary.render(findings));
        // Rendering fails if a template uses a name that no longer exists.
        var call = new RunEvent.RunInvocation("restore.yml", List.of("inventory.yml"), Map.of(), "/artifacts");
        var context = new PlanReportPage.PlanPageContext(call, Optional.empty(), List.of(), Optional.empty());
        assertThat(ReportPages.render(findings, Optional.of(context)).values())
                .singleElement()
                .asString()
                .contains("<h1>");
    }
}
