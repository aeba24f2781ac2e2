package dev.runbook.engine.language.inventory;

import dev.runbook.AnsibleAnswers;
import dev.runbook.TemplateComparison;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.type.TypeReference;

/** Compares the variables of an inventory host with those of ansible-core. Each tool reads the inventory itself. */
@Tag("ansible")
class HostVariablesTest {
    private static final Path INVENTORY = InventoryTemplates.RESOURCES.resolve("hosts.yml");

    @RegisterExtension
    private final AnsibleAnswers ansible = new AnsibleAnswers(List.of(), List.of(TemplateComparison.ORACLE, INVENTORY));

    @Test
    void givesTemplatesTheSameValuesAsAnsible(@TempDir Path scratch) throws Exception {
        var templates = Files.readAllLines(InventoryTemplates.RESOURCES.resolve("inventory-templates.txt")).stream()
                .filter(line -> !line.startsWith("//"))
                .toList();
        var expected = ansible.askAll(
                templates,
                template -> template,
                new TypeReference<Optional<String>>() {},
                inputs -> TemplateComparison.renderWithAnsible(inputs, Optional.of(INVENTORY), List.of(), scratch));

        TemplateComparison.assertAgreement(
                new InventoryTemplates(INVENTORY, List.of(), scratch).compare(templates, expected), 1.0);
    }
}
