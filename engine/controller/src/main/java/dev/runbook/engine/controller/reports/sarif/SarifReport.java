package dev.runbook.engine.controller.reports.sarif;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.controller.reports.ProblemCodes;
import dev.runbook.engine.controller.reports.json.JsonLinesWriter;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.lint.Linter;
import dev.runbook.engine.language.lint.RunbookLintRule;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeSet;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Renders errors and warnings as SARIF 2.1.0 (docs.oasis-open.org/sarif/sarif/v2.1.0) for GitHub code scanning. */
public final class SarifReport {
    private static final JsonMapper MAPPER = new JsonMapper();
    private static final String SCHEMA =
            "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json";

    private final Properties descriptions = ProblemCodes.loadDescriptions(Catalog.installed());
    private final Path root;
    private final Path workingDirectory;
    private final String defaultFile;

    private final List<String> codes;

    private SarifReport(Path root, Path workingDirectory, String defaultFile, List<Problem> problems) {
        this.root = root;
        this.workingDirectory = workingDirectory;
        this.defaultFile = defaultFile;

        this.codes =
                List.copyOf(new TreeSet<>(problems.stream().map(Problem::code).toList()));
    }

    /**
     * Returns the SARIF document, terminated by a newline.
     *
     * @param version the version of the CLI
     * @param root the absolute directory that paths in the report are relative to
     * @param workingDirectory the absolute directory that paths in the problems are relative to
     * @param defaultFile the file to report for problems that have no location
     */
    public static String render(
            String version, Path root, Path workingDirectory, String defaultFile, List<Problem> problems) {
        var report = new SarifReport(root, workingDirectory, defaultFile, problems);
        return MAPPER.writerWithDefaultPrettyPrinter()
                        .writeValueAsString(JsonLinesWriter.maskSecrets(report.buildDocument(version, problems)))
                + "\n";
    }

    private ObjectNode buildDocument(String version, List<Problem> problems) {
        var document = MAPPER.createObjectNode();
        document.put("$schema", SCHEMA);
        document.put("version", "2.1.0");
        var run = document.putArray("runs").addObject();
        var driver = run.putObject("tool").putObject("driver");
        driver.put("name", "runbook");
        driver.put("semanticVersion", version);
        var all = driver.putArray("rules");
        codes.forEach(code -> all.add(buildSarifRule(code)));
        run.putObject("originalUriBaseIds")
                .putObject("%SRCROOT%")
                .put("uri", root.toUri().toString().replaceFirst("/?$", "/"));
        run.put("columnKind", "utf16CodeUnits");
        var results = run.putArray("results");
        problems.forEach(problem -> results.add(buildSarifResult(problem)));
        return document;
    }

    private ObjectNode buildSarifRule(String code) {
        var lint = new Linter(Catalog.installed())
                .listRules().stream().filter(rule -> rule.code().equals(code)).findFirst();

        var help =
                lint.map(RunbookLintRule::documentation).orElse(descriptions.getProperty(code, code.replace('-', ' ')));
        var title = lint.map(RunbookLintRule::title).orElse(help.split("(?<=\\.) ", 2)[0]);
        var rule = MAPPER.createObjectNode().put("id", code);
        rule.putObject("shortDescription").put("text", title);
        rule.putObject("fullDescription").put("text", title);
        rule.putObject("help").put("text", help).put("markdown", help);
        return rule;
    }

    private ObjectNode buildSarifResult(Problem problem) {
        var result = MAPPER.createObjectNode()
                .put("ruleId", problem.code())
                .put("ruleIndex", codes.indexOf(problem.code()))
                .put("level", problem.severity().label());
        result.putObject("message")
                .put("text", problem.summary() + (problem.next().isEmpty() ? "" : " (" + problem.next() + ")"));
        var location = result.putArray("locations").addObject();
        var physical = location.putObject("physicalLocation");
        var position = findPosition(problem);
        physical.putObject("artifactLocation")
                .put("uri", toUri(position.map(SourcePosition::file).orElse(defaultFile)))
                .put("uriBaseId", "%SRCROOT%");
        position.ifPresent(at -> physical.set("region", buildSarifRegion(at)));
        return result;
    }

    private static Optional<SourcePosition> findPosition(Problem problem) {
        return problem.where() instanceof Problem.ProblemLocation.FileLocation(var position)
                        && !position.file().startsWith("-")
                ? Optional.of(position)
                : Optional.empty();
    }

    private static ObjectNode buildSarifRegion(SourcePosition at) {
        var region = MAPPER.createObjectNode()
                .put("startLine", at.line())
                .put("startColumn", at.column())
                .put("endColumn", at.column() + at.length());
        region.putObject("snippet").put("text", at.lineText());
        return region;
    }

    /**
     * Returns a file's URI relative to the repository root, as GitHub code scanning requires. Files outside the
     * repository get an absolute URI.
     */
    private String toUri(String file) {
        var path = workingDirectory.resolve(file).normalize();
        try {
            return path.startsWith(root)
                    ? new URI(null, null, root.relativize(path).toString(), null).toASCIIString()
                    : path.toUri().toString();
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("cannot convert " + path + " to a URI", e);
        }
    }
}
