package dev.runbook.engine.language.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.TemplateComparison;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.yaml.YamlDialect;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaTemplate;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.language.inventory.source.SudoPasswordAvailability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Renders templates with the variables of the host node1 of an inventory. */
final class InventoryTemplates {
    static final Path RESOURCES = Path.of("src/test/resources/jinja").toAbsolutePath();

    private final HostVariables variables;

    InventoryTemplates(Path inventoryFile, List<Path> defaults, Path scratch) throws IOException {
        var problems = new ArrayList<Problem>();
        var inventory = new InventoryLoader(
                        new InvocationEnvironment(scratch, scratch, "me"),
                        SudoPasswordAvailability.NOT_GIVEN,
                        Map.of(),
                        problems::add)
                .load(List.of(inventoryFile));
        assertThat(problems).noneMatch(Problem::isError);
        for (var file : defaults.reversed()) {
            if (YamlDocument.parse(file.toString(), Files.readString(file), YamlDialect.INVENTORY)
                            .root()
                            .orElseThrow()
                    instanceof YamlValue.Mapping(var _, var entries)) {
                inventory = inventory.withVariables(
                        (_, all) -> entries.forEach(entry -> all.putIfAbsent(entry.name(), entry.value())));
            }
        }
        variables = new HostVariables(inventory, inventory.findHost("node1").orElseThrow());
    }

    /** Renders each template, and pairs the result with Ansible's. */
    List<TemplateComparison> compare(List<String> templates, List<Optional<String>> expected) {
        var comparisons = new ArrayList<TemplateComparison>();
        for (int index = 0; index < templates.size(); index++) {
            comparisons.add(compare(templates.get(index), expected.get(index)));
        }
        return comparisons;
    }

    private TemplateComparison compare(String template, Optional<String> expected) {
        try {
            var text = JinjaTemplate.parseFile(YamlDocument.createStringScalar("template", template))
                    .render(variables::lookUp);
            return new TemplateComparison(template, expected, text.findPlainText(), "");
        } catch (JinjaException e) {
            assertThat(e.position()).as(template).isPresent();
            return new TemplateComparison(template, expected, Optional.empty(), e.reason());
        }
    }
}
