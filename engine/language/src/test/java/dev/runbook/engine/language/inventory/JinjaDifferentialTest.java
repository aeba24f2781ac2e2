package dev.runbook.engine.language.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.AnsibleBinary;
import dev.runbook.LocalBinaries;
import dev.runbook.Repository;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.jinja.JinjaTemplate;
import dev.runbook.engine.jinja.TemplateChecker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares generated templates with ansible-core. The properties {@code jinja.seed} and {@code jinja.count} vary them. */
@Tag("slow")
class JinjaDifferentialTest {
    private static final Pattern SYMBOL = Pattern.compile("\\$([A-Za-z])");

    private final Map<String, List<String>> grammar = new TreeMap<>();
    private final Random random = new Random(Long.getLong("jinja.seed", 1));

    @Test
    void rendersAsAnsibleDoesOrRefuses(@TempDir Path scratch) throws IOException {
        readGrammar();
        var templates = new ArrayList<>(List.of("", "a\r\nb\r\n", "a\r\n{{ 1 }}\r\n\r\n"));
        for (var symbol : List.of("S", "N", "B", "L", "M", "A")) {
            Objects.requireNonNull(grammar.get(symbol)).forEach(rule -> templates.add(expand("{{ " + rule + " }}", 0)));
        }
        Objects.requireNonNull(grammar.get("T")).forEach(rule -> templates.add(expand(rule, 0)));
        for (int i = 0; i < Integer.getInteger("jinja.count", 1500); i++) {
            templates.add(expand(i % 3 == 0 ? "$h$T" : "={{ $A }}", 2 + random.nextInt(3)));
        }

        TemplateComparison.assertAgreement(
                TemplateComparison.compare(
                        TemplateComparison.RESOURCES.resolve("hosts.yml"), List.of(), templates, scratch),
                0.95);
    }

    @Test
    void implementsEveryBuiltInFilterAndTestOrDocumentsWhyNot() throws Exception {
        var uses = LocalBinaries.run(
                        TemplateComparison.RESOURCES,
                        "env",
                        "LC_ALL=C.UTF-8",
                        "PYTHONPATH=" + Path.of(AnsibleBinary.find()).resolveSibling("python"),
                        "/usr/bin/python3",
                        "list-plugins.py")
                .lines()
                .toList();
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

    private void readGrammar() throws IOException {
        var alternatives = new ArrayList<String>();
        for (var line : Files.readAllLines(TemplateComparison.RESOURCES.resolve("grammar.txt"))) {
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
