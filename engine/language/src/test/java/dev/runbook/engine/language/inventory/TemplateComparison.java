package dev.runbook.engine.language.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.AnsibleBinary;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.yaml.YamlDialect;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaTemplate;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.language.inventory.source.SudoPasswordAvailability;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.json.JsonMapper;

/** The results of ansible-core and of runbook for one template. {@code expected} is empty if Ansible fails. */
record TemplateComparison(String template, Optional<String> expected, Optional<String> actual, String refusal) {
    static final Path RESOURCES = Path.of("src/test/resources/jinja").toAbsolutePath();

    private static final String HOST = "node1";

    /** Renders all templates for the host node1. Each side reads the inventory itself. */
    static List<TemplateComparison> compare(
            Path inventoryFile, List<Path> defaults, List<String> templates, Path scratch) throws IOException {
        var input = scratch.resolve("templates.json");
        var output = scratch.resolve("results.json");
        JsonMapper.shared().writeValue(input, templates);
        var builder = new ProcessBuilder(
                "env",
                "PYTHONPATH=" + Path.of(AnsibleBinary.find()).resolveSibling("python"),
                "/usr/bin/python3",
                RESOURCES.resolve("render.py").toString(),
                inventoryFile.toString(),
                HOST,
                input.toString(),
                output.toString());
        defaults.forEach(file -> builder.command().add(file.toString()));
        var process = builder.redirectErrorStream(true).start();
        var log = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.onExit().join().exitValue()).as(log).isZero();
        var expected = JsonMapper.shared().readValue(output, String[].class);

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
        var variables = new HostVariables(inventory, inventory.findHost(HOST).orElseThrow());
        return IntStream.range(0, templates.size())
                .mapToObj(i -> render(templates.get(i), Optional.ofNullable(expected[i]), variables))
                .toList();
    }

    private static TemplateComparison render(String template, Optional<String> expected, HostVariables variables) {
        try {
            var text = JinjaTemplate.parseFile(YamlDocument.createStringScalar("template", template))
                    .render(variables::lookUp);
            return new TemplateComparison(template, expected, text.findPlainText(), "");
        } catch (JinjaException e) {
            assertThat(e.position()).as(template).isPresent();
            return new TemplateComparison(template, expected, Optional.empty(), e.reason());
        }
    }

    /** Asserts that no output differs, and that at least the given share of Ansible's outputs is reproduced. */
    static void assertAgreement(List<TemplateComparison> all, double minimumShare) {
        var rendered = all.stream().filter(each -> each.expected.isPresent()).toList();
        long equal = rendered.stream()
                .filter(each -> each.actual.equals(each.expected))
                .count();
        var refusals = rendered.stream()
                .filter(each -> each.actual.isEmpty())
                .collect(Collectors.groupingBy(TemplateComparison::refusal, Collectors.counting()));
        System.out.printf(
                "%d templates, %d rendered by Ansible, %d equal. Refused: %s%n",
                all.size(), rendered.size(), equal, refusals);

        assertThat(all.stream()
                        .filter(each -> each.actual.isPresent() && !each.actual.equals(each.expected))
                        .sorted(Comparator.comparingInt(each -> each.toString().length())))
                .isEmpty();
        assertThat(rendered).hasSizeGreaterThan(all.size() / 2);
        assertThat((double) equal / rendered.size())
                .as("refusals: %s", refusals)
                .isGreaterThanOrEqualTo(minimumShare);
    }
}
