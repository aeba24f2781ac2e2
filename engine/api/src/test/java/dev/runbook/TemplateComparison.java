package dev.runbook;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/**
 * The results of ansible-core and of runbook for one template.
 *
 * @param expected Ansible's text, or empty if Ansible fails
 * @param actual runbook's text, or empty if runbook fails
 * @param refusal the reason why runbook fails, and otherwise empty
 */
public record TemplateComparison(String template, Optional<String> expected, Optional<String> actual, String refusal) {
    /** The script that calls Ansible's templating engine. */
    public static final Path ORACLE = Repository.ROOT.resolve("engine/api/src/test/resources/oracles/render.py");

    /**
     * Renders templates with the real Ansible. The result for a template that fails is empty.
     *
     * @param inventory an inventory with the host node1, whose variables the templates see
     * @param defaults files with variables of lower precedence
     */
    public static List<Optional<String>> renderWithAnsible(
            List<String> templates, Optional<Path> inventory, List<Path> defaults, Path scratch)
            throws IOException, InterruptedException {
        var input = scratch.resolve("templates.json");
        var output = scratch.resolve("results.json");
        JsonMapper.shared().writeValue(input, templates);
        var arguments = new ArrayList<>(List.of(
                ORACLE.toString(),
                input.toString(),
                output.toString(),
                inventory.map(Path::toString).orElse("")));
        defaults.forEach(file -> arguments.add(file.toString()));
        var _ = AnsibleBinary.runPython(Path.of("."), arguments);
        return JsonMapper.shared().readValue(output, new TypeReference<List<Optional<String>>>() {});
    }

    /** Asserts that no output differs, and that at least the given share of Ansible's outputs is reproduced. */
    public static void assertAgreement(List<TemplateComparison> all, double minimumShare) {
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
