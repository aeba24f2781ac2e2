package dev.runbook.engine.jinja;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.AnsibleAnswers;
import dev.runbook.AnsibleBinary;
import dev.runbook.Repository;
import dev.runbook.TemplateComparison;
import dev.runbook.engine.formats.yaml.YamlDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.type.TypeReference;

/** Compares generated templates with ansible-core. The properties {@code jinja.seed} and {@code jinja.count} vary them. */
@Tag("ansible")
class JinjaDifferentialTest {
    private static final Pattern SYMBOL = Pattern.compile("\\$([A-Za-z])");
    private static final Path RESOURCES = Path.of("src/test/resources/dev/runbook/engine/jinja");
    private static final Path VARIABLES = RESOURCES.resolve("variables.yml");
    private static final Path PLUGIN_LISTER = RESOURCES.resolve("list-plugins.py");

    @RegisterExtension
    private final AnsibleAnswers ansible = new AnsibleAnswers(
            List.of("jinja.seed", "jinja.count"), List.of(TemplateComparison.ORACLE, VARIABLES, PLUGIN_LISTER));

    private final Map<String, List<String>> grammar = new TreeMap<>();
    private final Random random = new Random(Long.getLong("jinja.seed", 1));

    @Test
    void rendersAsAnsibleDoesOrRefuses(@TempDir Path scratch) throws Exception {
        readGrammar();
        var templates = new ArrayList<>(List.of("", "a\r\nb\r\n", "a\r\n{{ 1 }}\r\n\r\n"));
        for (var symbol : List.of("S", "N", "B", "L", "M", "A")) {
            Objects.requireNonNull(grammar.get(symbol)).forEach(rule -> templates.add(expand("{{ " + rule + " }}", 0)));
        }
        Objects.requireNonNull(grammar.get("T")).forEach(rule -> templates.add(expand(rule, 0)));
        for (int i = 0; i < Integer.getInteger("jinja.count", 1500); i++) {
            templates.add(expand(i % 3 == 0 ? "$h$T" : "={{ $A }}", 2 + random.nextInt(3)));
        }

        var expected = ansible.askAll(
                templates,
                template -> template,
                new TypeReference<Optional<String>>() {},
                inputs -> TemplateComparison.renderWithAnsible(inputs, Optional.empty(), List.of(VARIABLES), scratch));

        var variables = new Variables(VARIABLES);
        var comparisons = new ArrayList<TemplateComparison>();
        for (int index = 0; index < templates.size(); index++) {
            comparisons.add(compare(templates.get(index), expected.get(index), variables));
        }
        TemplateComparison.assertAgreement(comparisons, 0.95);
    }

    @Test
    void implementsEveryBuiltInFilterAndTestOrDocumentsWhyNot() throws Exception {
        var uses = ansible.ask(
                "the filters and tests",
                new TypeReference<List<String>>() {},
                () -> AnsibleBinary.runPython(Path.of("."), List.of(PLUGIN_LISTER.toString()))
                        .lines()
                        .toList());
        var missing = new TreeSet<String>();
        for (var use : uses) {
            var _ = JinjaTemplate.parseExpression(YamlDocument.createStringScalar("use", "1 " + use))
                    .check(_ -> TemplateChecker.Binding.NONE, _ -> missing.add(use), /* checksBranches= */ true);
        }
        var documented = new TreeSet<String>();
        for (var line : Files.readAllLines(Repository.ROOT.resolve("docs/reference/templates.md"))) {
            if (line.matches("\\| (Filter|Test) \\|.*")) {
                for (var name : line.split("\\|", -1)[2].replaceAll("[` ]", "").split(",", -1)) {
                    documented.add((line.startsWith("| Test") ? "is " : "| ") + name);
                }
            }
        }

        assertThat(uses).contains("| from_yaml", "| batch", "is version");
        assertThat(missing).containsExactlyElementsOf(documented);
    }

    private static TemplateComparison compare(String template, Optional<String> expected, Variables variables) {
        try {
            var text = JinjaTemplate.parseFile(YamlDocument.createStringScalar("template", template))
                    .render(variables::lookUp);
            return new TemplateComparison(template, expected, text.findPlainText(), "");
        } catch (JinjaException e) {
            assertThat(e.position()).as(template).isPresent();
            return new TemplateComparison(template, expected, Optional.empty(), e.reason());
        }
    }

    private void readGrammar() throws IOException {
        var alternatives = new ArrayList<String>();
        for (var line : Files.readAllLines(RESOURCES.resolve("grammar.txt"))) {
            if (line.startsWith("@")) {
                alternatives = new ArrayList<>();
                grammar.put(line.substring(1), alternatives);
            } else if (!line.startsWith("//")) {
                alternatives.addAll(List.of(line.replace('⏎', '\n').split(" ; ", -1)));
            }
        }
    }

    private String expand(String rule, int depth) {
        return SYMBOL.matcher(rule).replaceAll(symbol -> {
            var alternatives = Objects.requireNonNull(
                    grammar.get(depth > 0 ? symbol.group(1) : symbol.group(1).toLowerCase(Locale.ROOT)));
            return Matcher.quoteReplacement(expand(alternatives.get(random.nextInt(alternatives.size())), depth - 1));
        });
    }
}
