package dev.runbook.engine.language.inventory;

import dev.runbook.TemplateComparison;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the templates of Kubespray with ansible-core. No test suite includes this class, because it needs a checkout of
 * Kubespray, the collection ansible.utils and Python's netaddr:
 *
 * <pre>./mvnw -pl engine/language -am package -Dtest=KubesprayTemplatesCheck -Dkubespray=DIRECTORY</pre>
 */
class KubesprayTemplatesCheck {
    @Test
    void rendersTemplatesWithDefaultsOfAllRoles(@TempDir Path scratch) throws IOException, InterruptedException {
        var defaults = new ArrayList<Path>();
        var templates = new ArrayList<String>();

        try (var files = Files.walk(Path.of(System.getProperty("kubespray"), "roles"))) {
            for (var file : files.sorted().toList()) {
                if (file.toString().endsWith(".j2")) {
                    templates.add(Files.readString(file));
                } else if (file.toString().matches(".*/(defaults|kubespray_defaults/vars)/.*\\.yml")) {
                    defaults.add(file);
                }
            }
        }
        var inventory = InventoryTemplates.RESOURCES.resolve("kubespray-hosts.yml");
        var expected = TemplateComparison.renderWithAnsible(templates, Optional.of(inventory), defaults, scratch);

        TemplateComparison.assertAgreement(
                new InventoryTemplates(inventory, defaults, scratch).compare(templates, expected), 0.9);
    }
}
