package dev.runbook.engine.controller.reports.junit;

import dev.runbook.api.model.SecretMasker.OutputPolicy;
import java.io.StringWriter;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;

/**
 * Writes test suites in the XML format of Ant's JUnit task, following windyroad's JUnit.xsd, which is the strictest
 * schema for that format. Jenkins, GitLab and GitHub's viewers accept any document that is valid against this schema.
 */
public record JunitXmlWriter(XMLStreamWriter xml) {
    private static final DateTimeFormatter TIMESTAMP_FORMAT =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss").withZone(ZoneOffset.UTC);

    /** Returns a JUnit XML document that declares UTF-8. {@code hostname} is the machine that ran the command. */
    public static String write(List<JunitSuite> suites, String hostname) {
        var text = new StringWriter();
        try {
            var xml = XMLOutputFactory.newDefaultFactory().createXMLStreamWriter(text);
            new JunitXmlWriter(xml).writeDocument(suites, hostname);
            xml.close();
        } catch (XMLStreamException e) {
            throw new IllegalStateException("failed to generate the JUnit XML report", e);
        }
        return text.toString();
    }

    private void writeDocument(List<JunitSuite> suites, String hostname) throws XMLStreamException {
        xml.writeStartDocument("UTF-8", "1.0");
        writeNewline();
        xml.writeStartElement("testsuites");
        int id = 0;
        for (var suite : suites) {
            writeNewline();
            writeSuite(suite, hostname, id++);
        }
        writeNewline();
        xml.writeEndElement();
        writeNewline();
        xml.writeEndDocument();
    }

    private void writeSuite(JunitSuite suite, String hostname, int id) throws XMLStreamException {
        xml.writeStartElement("testsuite");
        writeAttribute("id", Integer.toString(id));
        writeAttribute("package", "runbook");
        writeAttribute("name", suite.name());
        writeAttribute("timestamp", TIMESTAMP_FORMAT.format(suite.startTime()));
        writeAttribute("hostname", hostname);
        writeAttribute("tests", Integer.toString(suite.cases().size()));
        writeAttribute("failures", Long.toString(suite.count(JunitSuite.TestResult.FailedResult.class)));
        writeAttribute("errors", "0");
        writeAttribute("skipped", Long.toString(suite.count(JunitSuite.TestResult.SkippedResult.class)));
        writeAttribute("time", formatSeconds(suite.computeTotalDuration()));
        writeNewline();
        xml.writeEmptyElement("properties");
        for (var each : suite.cases()) {
            writeNewline();
            writeTestCase(each);
        }
        writeNewline();
        xml.writeStartElement("system-out");
        xml.writeCharacters(sanitizeXmlText(suite.output()));
        xml.writeEndElement();
        writeNewline();
        xml.writeEmptyElement("system-err");
        writeNewline();
        xml.writeEndElement();
    }

    private void writeTestCase(JunitSuite.TestCase each) throws XMLStreamException {
        xml.writeStartElement("testcase");
        writeAttribute("classname", each.group());
        writeAttribute("name", each.name());
        writeAttribute("time", formatSeconds(each.duration()));
        switch (each.result()) {
            case JunitSuite.TestResult.PassedResult() -> {}
            case JunitSuite.TestResult.FailedResult(var message, var type, var text) -> {
                xml.writeStartElement("failure");
                writeAttribute("message", message);
                writeAttribute("type", type);
                xml.writeCharacters(sanitizeXmlText(text));
                xml.writeEndElement();
            }
            case JunitSuite.TestResult.SkippedResult(var reason) -> {
                xml.writeStartElement("skipped");
                writeAttribute("message", reason);
                xml.writeEndElement();
            }
        }
        xml.writeEndElement();
    }

    /** Writes an XML attribute. The value is collapsed to one line, and an empty value is replaced with a dash. */
    private void writeAttribute(String name, String value) throws XMLStreamException {
        var line = sanitizeXmlText(value).replaceAll("\\s+", " ").strip();
        xml.writeAttribute(name, line.isEmpty() ? "-" : line);
    }

    private void writeNewline() throws XMLStreamException {
        xml.writeCharacters("\n");
    }

    private static String formatSeconds(Duration duration) {
        return String.format(Locale.ROOT, "%.3f", duration.toNanos() / 1e9);
    }

    /** Replaces characters that XML 1.0 does not allow, namely most control characters and unpaired surrogates. */
    private static String sanitizeXmlText(String text) {
        return OutputPolicy.current()
                .mask(text)
                .codePoints()
                .map(each -> each == '\t'
                                || each == '\n'
                                || (each >= ' ' && each < 0xD800)
                                || (each >= 0xE000 && each < 0xFFFE)
                                || each > 0xFFFF
                        ? each
                        : each == '\r' ? '\n' : 0xFFFD)
                .mapToObj(Character::toString)
                .collect(Collectors.joining());
    }
}
