package dev.runbook.language;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.api.step.Catalog;
import dev.runbook.api.step.StepType;
import dev.runbook.formats.yaml.YamlValue;
import dev.runbook.formats.yaml.YamlValue.Mapping;
import dev.runbook.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.formats.yaml.YamlValue.Scalar;
import dev.runbook.formats.yaml.YamlValue.Sequence;
import dev.runbook.language.ansible.AnsibleEquivalents;
import dev.runbook.language.bind.ParameterSchema;
import dev.runbook.language.bind.ParameterSchemaFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Lists each construct of an Ansible playbook or task file that a port must change, once, with its equivalent. */
final class AnsiblePlaybookReviewer {
    private static final Set<String> TASK_LISTS =
            Set.of("tasks", "pre_tasks", "post_tasks", "handlers", "block", "rescue", "always");
    private static final Pattern ASSIGNMENT = Pattern.compile("(?:^|\\s)(\\w+)=");
    private static final Pattern FILTER =
            Pattern.compile("(?<!\\|)\\|\\s*([a-z][\\w.]*)|\\bis (?:not )?(\\w+)|\\b(lookup|query)\\(");
    private static final Pattern JINJA = Pattern.compile("\\{\\{.*?}}|\\{%.*?%}", Pattern.DOTALL);
    private static final Pattern WORD = Pattern.compile("\\w+");

    /** The step types that replace modules with another name and similar parameters. */
    private static final Map<String, String> RENAMED = Map.of(
            "systemd",
            "service",
            "systemd_service",
            "service",
            "apt",
            "package",
            "dnf",
            "package",
            "yum",
            "package",
            "wait_for",
            "wait-for",
            "get_url",
            "get-url");

    private record Construct(String description, String hint) {}

    private final Catalog catalog;
    private final Map<Construct, List<SourcePosition>> uses = new LinkedHashMap<>();
    private final Set<String> unchanged = new TreeSet<>();

    AnsiblePlaybookReviewer(Catalog catalog) {
        this.catalog = catalog;
    }

    static boolean isPlaybookOrTaskFile(Sequence root) {
        return !root.items().isEmpty() && root.items().stream().allMatch(Mapping.class::isInstance);
    }

    List<Problem> review(Sequence root) {
        boolean isPlaybook = listMappings(root).stream()
                .flatMap(item -> item.keys().stream())
                .anyMatch(key -> key.equals("hosts") || key.endsWith("import_playbook"));
        listMappings(root).forEach(isPlaybook ? this::reviewPlay : this::reviewTask);
        root.streamScalars()
                .forEach(scalar -> JINJA.matcher(scalar.text())
                        .results()
                        .forEach(jinja -> reviewExpression(scalar, jinja.group())));
        var problems = new ArrayList<Problem>();
        problems.add(Problem.at(
                root.position(),
                "runbook-structure",
                "this is an Ansible " + (isPlaybook ? "playbook" : "task file") + ", not a runbook",
                (isPlaybook
                                ? "write the keys of the play without the leading dash, and make each further play a"
                                        + " `block`"
                                : "list the tasks under `steps` or `handlers`, and set `hosts`")
                        + (unchanged.isEmpty() ? "" : ". These names stay the same: " + String.join(", ", unchanged))));
        uses.forEach((construct, positions) -> problems.add(Problem.at(
                positions.getFirst(),
                "ansible-construct",
                construct.description() + " must be ported"
                        + (positions.size() > 1 ? " (used " + positions.size() + " times)" : ""),
                construct.hint())));
        return problems;
    }

    private static List<Mapping> listMappings(YamlValue value) {
        return value instanceof Sequence list
                ? list.items().stream()
                        .filter(Mapping.class::isInstance)
                        .map(Mapping.class::cast)
                        .toList()
                : List.of();
    }

    private void reviewPlay(Mapping play) {
        for (var entry : play.entries()) {
            if (entry.name().equals("serial")
                    && !(entry.value() instanceof Scalar size && size.text().matches("\\d+"))) {
                add(entry.key(), "this value of \"serial\"", "write a number of hosts");
            } else if (RunbookKeywords.RUNBOOK_KEYS.contains(entry.name())) {
                unchanged.add(entry.name());
            } else {
                add(
                        entry.key(),
                        "keyword \"" + entry.name() + "\"",
                        AnsibleEquivalents.findPlayHint(removeCollection(entry.name()))
                                .orElse(
                                        RunbookKeywords.BLOCK_KEYS.contains(entry.name())
                                                ? "set this field on a `block`"
                                                : "remove this field, which has no equivalent"));
            }
            reviewNestedTasks(entry);
        }
    }

    private void reviewNestedTasks(MappingEntry entry) {
        if (TASK_LISTS.contains(entry.name())) {
            listMappings(entry.value()).forEach(this::reviewTask);
        }
    }

    private void reviewTask(Mapping task) {
        for (var entry : task.entries()) {
            var name = entry.name();
            if (name.equals("when") || name.equals("until")) {
                unchanged.add(name);
                entry.value().streamScalars().forEach(scalar -> reviewExpression(scalar, scalar.text()));
            } else if (name.equals("delay") || name.equals("timeout")) {
                add(entry.key(), "the value of \"" + name + "\"", "add a unit, as in 5s");
            } else if (removeCollection(name).equals("meta")
                    && !(entry.value() instanceof Scalar action && action.text().equals("flush_handlers"))) {
                add(
                        entry.key(),
                        "this \"meta\" action",
                        AnsibleEquivalents.findModuleHint("meta", List.of()).orElseThrow());
            } else if (RunbookKeywords.isStepKeyword(name)) {
                unchanged.add(name);
            } else {
                AnsibleEquivalents.findTaskHint(name)
                        .ifPresentOrElse(
                                hint -> add(entry.key(), "keyword \"" + name + "\"", hint), () -> reviewModule(entry));
            }
            reviewNestedTasks(entry);
        }
    }

    private void reviewModule(MappingEntry call) {
        var name = removeCollection(call.name());
        if (catalog.find(name).isPresent() || name.equals("meta")) {
            unchanged.add(name);
            if (!name.equals(call.name())) {
                add(call.key(), "the collection name of a module", "write only the last part of the name");
            }
        } else {
            add(
                    call.key(),
                    "module \"" + name + "\"",
                    AnsibleEquivalents.findModuleHint(name, List.of())
                            .or(() -> AnsibleEquivalents.findModuleHint("any other module", List.of()))
                            .orElseThrow());
        }
        if (name.equals("command")) {
            add(
                    call.key(),
                    "module \"command\"",
                    "write the command as a list under `argv`, and set `read_only`, `changes`, `undo` or"
                            + " `irreversible`");
        }
        catalog.find(RENAMED.getOrDefault(name, name)).ifPresent(type -> {
            if (call.value() instanceof Mapping parameters) {
                parameters
                        .entries()
                        .forEach(parameter ->
                                reviewParameter(type, parameter.key(), parameter.name(), parameter.value()));
            } else if (call.value() instanceof Scalar text && !text.isNull() && !name.equals("command")) {
                add(text, "the form NAME=VALUE", "write the parameters as a mapping, such as {name: x, enabled: true}");
                ASSIGNMENT
                        .matcher(text.text())
                        .results()
                        .forEach(match -> reviewParameter(type, text, match.group(1), text));
            }
        });
    }

    private void reviewParameter(StepType<?> type, Scalar at, String name, YamlValue value) {
        var fields = ParameterSchemaFactory.ofRecord(type.parameters()).fields();
        var field = fields.stream().filter(each -> each.name().equals(name)).findFirst();
        var description = "parameter \"" + name + "\" of " + type.name();
        if (field.isEmpty()) {
            add(
                    at,
                    description,
                    AnsibleEquivalents.findFieldHint(type.name(), name)
                            .orElse("the step has only the parameters "
                                    + fields.stream()
                                            .map(ParameterSchema.ParameterField::name)
                                            .collect(Collectors.joining(", "))));
        } else if (value instanceof Scalar word && word.text().matches("\\w+")) {
            var shape = field.get().shape() instanceof ParameterSchema.OptionalSchema(var inner)
                    ? inner
                    : field.get().shape();
            if (shape instanceof ParameterSchema.BooleanSchema && word.kind() != YamlValue.ScalarKind.BOOL) {
                add(word, "a Boolean that is a string or a number", "write true or false");
            } else if (shape instanceof ParameterSchema.EnumSchema(var names) && !names.containsKey(word.text())) {
                add(word, "the value " + word.text() + " for " + description, "use " + shape.describeExpectedValue());
            }
        }
    }

    private void reviewExpression(Scalar at, String expression) {
        WORD.matcher(expression)
                .results()
                .map(MatchResult::group)
                .forEach(word ->
                        AnsibleEquivalents.findVariableHint(word).ifPresent(hint -> add(at, "variable " + word, hint)));
        FILTER.matcher(expression).results().forEach(match -> {
            var name = match.group(1) != null
                    ? removeCollection(match.group(1))
                    : match.group(2) != null ? "is " + match.group(2) : match.group(3);
            AnsibleEquivalents.findFilterHint(name).ifPresent(hint -> add(at, "Jinja's \"" + name + "\"", hint));
        });
    }

    private static String removeCollection(String name) {
        return name.substring(name.lastIndexOf('.') + 1);
    }

    private void add(Scalar at, String description, String hint) {
        uses.computeIfAbsent(new Construct(description, hint), _ -> new ArrayList<>())
                .add(at.position());
    }
}
