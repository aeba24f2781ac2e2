package dev.runbook.reference;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.AnsibleAnswers;
import dev.runbook.AnsibleBinary;
import dev.runbook.GoldenFiles;
import dev.runbook.LocalBinaries;
import dev.runbook.api.model.Problem;
import dev.runbook.api.module.AnsibleModule;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.language.TaskSyntax;
import dev.runbook.engine.language.catalog.Catalog;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Tests that every argument and result field in ansible-doc is implemented or has a reason in the reference of its module.
 * {@code -Dgolden.update=true} regenerates the reference page and the record of ansible-doc.
 */
@Tag("slow")
@Tag("ansible")
class ModuleReferenceTest extends LocalShellsTestBase {
    /** No module has this argument, so its refusal proves that a task has got as far as the check of the names. */
    private static final String CANARY = "canary";

    /** The arguments of the modules that evaluate only some of them, without a check for other names. */
    private static final Map<String, String> UNCHECKED = Map.of(
            "add_host",
            "name groups",
            "assert",
            "that fail_msg success_msg quiet",
            "debug",
            "msg var verbosity",
            "fail",
            "msg",
            "set_fact",
            "cacheable");

    /** The arguments without which a module does not get to that check. */
    private static final Map<String, Map<String, Object>> CONTEXT = Map.of(
            "command|shell|raw", Map.of("cmd", "true", "stdin", "x"),
            "script", Map.of("cmd", "empty.yml"),
            "include_vars|(include|import)_tasks", Map.of("file", "empty.yml"),
            "(include|import)_role", Map.of("name", "1"),
            "apt_repository", Map.of("repo", "deb http://example.com/ stable main"),
            "wait_for", Map.of("port", 1));

    private record Sample(String module, String option, Map<String, Object> arguments, String spelling) {}

    @RegisterExtension
    private final AnsibleAnswers ansible = new AnsibleAnswers(List.of(), List.of());

    @Test
    void implementsOrExplainsEverythingInAnsibleDoc() throws Exception {
        var modules = TaskSyntax.listModules(Catalog.installed());
        var documentation = readDocumentation(List.copyOf(new TreeSet<>(modules)));
        assertThat(documentation).containsKeys("copy", "apt", "script");
        var errors = new TreeSet<String>();
        var refused = findRefusedOptions(documentation, errors);
        var page = new StringBuilder();
        for (var module : modules) {
            var entry = documentation.getOrDefault(module, JsonMapper.shared().createObjectNode());
            page.append("## " + module + "\n\n" + describe(module, entry, refused, errors));
        }

        assertThat(errors).isEmpty();
        GoldenFiles.assertReferencePageMatches("modules.md", page.toString());
    }

    /** Returns the options and result fields of the modules that ansible-core documents. */
    private Map<String, JsonNode> readDocumentation(List<String> modules) throws Exception {
        var answers = ansible.askAll(modules, name -> name, new TypeReference<JsonNode>() {}, this::runAnsibleDoc);
        var entries = new TreeMap<String, JsonNode>();
        for (int index = 0; index < modules.size(); index++) {
            if (!answers.get(index).isEmpty()) {
                entries.put(modules.get(index), answers.get(index));
            }
        }
        return entries;
    }

    private List<JsonNode> runAnsibleDoc(List<String> modules) throws IOException, InterruptedException {
        var pythonPath = AnsibleBinary.findPythonPath();
        var command = new ArrayList<>(List.of(
                "sh",
                "-c",
                "env \"$@\" </dev/null >doc.json 2>doc.log || cat doc.log >doc.json",
                "sh",
                "LC_ALL=C.UTF-8",
                "ANSIBLE_HOME=" + directory,
                "PYTHONPATH=" + pythonPath,
                "/usr/bin/python3",
                "-m",
                "ansible",
                "doc",
                "--json"));
        // Only ansible-core is installed. Another name would resolve to whatever collection the machine has.
        modules.stream()
                .filter(module -> Files.exists(pythonPath.resolve("ansible/modules/" + module + ".py")))
                .forEach(module -> command.add("ansible.builtin." + module));
        var _ = LocalBinaries.run(directory, command);
        var all = JsonMapper.shared().readTree(Files.readString(directory.resolve("doc.json")));
        return modules.stream()
                .map(module -> removeProse(all.path("ansible.builtin." + module)))
                .toList();
    }

    /** Keeps the parts of an entry of ansible-doc that the test reads. Returns an empty object for a missing entry. */
    private static JsonNode removeProse(JsonNode entry) {
        var reduced = JsonMapper.shared().createObjectNode();
        if (entry.isMissingNode()) {
            return reduced;
        }
        var options = reduced.putObject("options");
        for (var property : entry.at("/doc/options").properties()) {
            var option = ((ObjectNode) property.getValue()).retain("aliases", "choices", "required", "type");
            if (option.path("choices") instanceof ObjectNode described) {
                described.propertyNames().forEach(option.putArray("choices")::add);
            }
            options.set(property.getKey(), option);
        }
        entry.path("return").propertyNames().forEach(reduced.putArray("fields")::add);
        return reduced;
    }

    private static Map<String, JsonNode> listOptions(JsonNode entry) {
        var options = new TreeMap<String, JsonNode>();
        entry.path("options").properties().forEach(option -> options.put(option.getKey(), option.getValue()));
        // These names stand for the text of the task.
        options.keySet().removeIf(name -> name.matches("free.form|key_value"));
        return options;
    }

    private static List<Object> listValues(String name, JsonNode option) {
        var values = new ArrayList<Object>();
        option.path("choices").forEach(values::add);
        if (!values.isEmpty()) {
            return List.copyOf(values);
        }
        if (name.endsWith("_from")) {
            return List.of("main");
        }
        return switch (option.path("type").asString("")) {
            case "bool", "boolean" -> List.of(true, false);
            default -> List.of(name.equals("apply") ? Map.of() : "1");
        };
    }

    private static List<Sample> listSamples(String module, Map<String, JsonNode> options) {
        var base = new HashMap<String, Object>(Map.of(CANARY, 1));
        options.forEach((name, option) -> {
            if (option.path("required").asBoolean(false)) {
                base.put(name, listValues(name, option).getFirst());
            }
        });
        var context = new HashMap<String, Object>();
        CONTEXT.forEach((pattern, arguments) -> context.putAll(module.matches(pattern) ? arguments : Map.of()));
        var samples = new ArrayList<Sample>();
        options.forEach((name, option) -> {
            var spellings = new ArrayList<>(List.of(name));
            option.path("aliases").forEach(alias -> spellings.add(alias.asString()));
            for (var spelling : spellings) {
                for (var value : listValues(name, option)) {
                    var arguments = new TreeMap<>(base);
                    arguments.put(spelling, value);
                    arguments.putAll(context);
                    samples.add(new Sample(module, name, arguments, spelling));
                }
            }
        });
        return samples;
    }

    /** Plans one task for each spelling and choice of each option. Returns "MODULE.OPTION" for those that are refused. */
    private Set<String> findRefusedOptions(Map<String, JsonNode> documentation, Set<String> errors) throws Exception {
        var samples = new ArrayList<Sample>();
        var refused = new HashSet<String>();
        documentation.forEach((module, entry) -> {
            var known = UNCHECKED.get(module);
            if (known == null) {
                samples.addAll(listSamples(module, listOptions(entry)));
            } else {
                assertThat(listOptions(entry).keySet()).isSubsetOf(known.split(" ", -1));
            }
        });
        Files.writeString(directory.resolve("empty.yml"), "---\n");
        Files.createDirectories(directory.resolve("1"));
        Files.writeString(
                Files.createDirectories(directory.resolve("roles/1/tasks")).resolve("main.yml"), "[]");
        var playbook = new StringBuilder();
        for (int index = 0; index < samples.size(); index++) {
            var sample = samples.get(index);
            // Equal problems would be reported only once.
            var arguments =
                    JsonMapper.shared().writeValueAsString(sample.arguments()).replace(CANARY, CANARY + index);
            playbook.append(
                    "- {hosts: a, gather_facts: false, tasks: [{%s: %s}]}\n".formatted(sample.module(), arguments));
        }
        plan(playbook.toString());

        var summaries = new HashMap<Integer, String>();
        for (var problem : problems) {
            if (problem.isError() && problem.where() instanceof Problem.ProblemLocation.FileLocation(var position)) {
                summaries.put(position.line() - 1, problem.summary());
            }
        }
        for (int index = 0; index < samples.size(); index++) {
            var sample = samples.get(index);
            var summary = summaries.getOrDefault(index, "accepted");
            var names = List.of(summary.replaceFirst(".*the argument ", "").split(" ", -1));
            // The login mapping is refused only on a host with SELinux.
            if (!summary.contains(CANARY)
                    || names.contains(sample.spelling())
                    || names.contains(sample.option())
                    || (sample.module().equals("user") && sample.option().equals("seuser"))) {
                refused.add(sample.module() + "." + sample.option());
                if (!findReference(sample.module()).refused().containsKey(sample.option())) {
                    errors.add(sample + " is refused without a reason: " + summary);
                }
            }
        }
        return refused;
    }

    private static String describe(String module, JsonNode entry, Set<String> refused, Set<String> errors) {
        var rows = new LinkedHashMap<String, List<String>>();
        var reference = findReference(module);
        var listed = reference.refused().keySet();
        var names = new TreeSet<>(listOptions(entry).keySet());
        if (entry.isEmpty()) {
            names.addAll(listed);
        }
        rows.put("Supported", new ArrayList<>());
        for (var name : names) {
            boolean isRefused = entry.isEmpty() ? listed.contains(name) : refused.contains(module + "." + name);
            if (!isRefused && listed.contains(name)) {
                errors.add(module + "." + name + " is accepted, but listed as refused");
            }
            if (isRefused) {
                addRow(rows, "Refused: " + reference.refused().get(name), name);
            } else if (reference.differences().stream()
                    .noneMatch(difference -> difference.names().contains(name))) {
                addRow(rows, "Supported", name);
            }
        }
        for (var difference : reference.differences()) {
            var status = switch (difference.handling()) {
                case WARNS -> "Differs, and the plan warns: " + difference.text();
                case REFUSES -> "Limited, and the plan refuses: " + difference.text();
                case HARMLESS -> "Differs: " + difference.text() + ". No warning is needed: " + difference.note();
            };
            difference.names().forEach(name -> addRow(rows, status, name));
        }
        var supplied = reference.fields();
        var missing = reference.missingFields();
        supplied.forEach(
                (name, when) -> addRow(rows, when.equals("always") ? "In the result" : "In the result, " + when, name));
        missing.forEach((name, reason) -> addRow(rows, "Not in the result: " + reason, name));
        for (var field : entry.path("fields")) {
            var name = field.asString();
            if (supplied.containsKey(name) == missing.containsKey(name)) {
                errors.add("the field " + module + "." + name + " must be either returned or lacking");
            }
        }
        rows.values().removeIf(List::isEmpty);
        var text = new StringBuilder(
                entry.isEmpty()
                        ? "ansible-core does not document this module, so only the known exceptions are listed.\n\n"
                        : "");
        if (rows.isEmpty()) {
            return text + "There are no exceptions.\n\n";
        }
        text.append("| Names | Status |\n|---|---|\n");
        rows.forEach((status, row) -> text.append("| " + String.join(", ", row) + " | " + status + ". |\n"));
        return text + "\n";
    }

    private static ModuleReference findReference(String module) {
        return Catalog.installed()
                .findModule(module)
                .map(AnsibleModule::reference)
                .orElse(ModuleReference.EMPTY);
    }

    private static void addRow(Map<String, List<String>> rows, String status, String name) {
        rows.computeIfAbsent(status, _ -> new ArrayList<>()).add("`" + name + "`");
    }
}
