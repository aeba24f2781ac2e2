package dev.runbook.engine.language.playbooks;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.formats.yaml.YamlDialect;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.language.AnsibleContent;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.StepWhenCondition;
import dev.runbook.engine.language.expression.ExpressionScope;
import dev.runbook.engine.language.expression.ParameterBindingResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Runs the plays of a playbook, or the roles that a runbook includes. See docs/reference/playbooks.md. */
public final class Playbooks {
    /** The argument that makes every connection use sudo, because a task has {@code become}. */
    public static final RunbookLoadRequest.InputArgument ESCALATION =
            new RunbookLoadRequest.InputArgument("ansible_become=true", "become");

    private static final int MAX_IMPORT_DEPTH = 20;

    private final Expansion expansion;

    Playbooks(Expansion expansion) {
        this.expansion = expansion;
    }

    void run(RunbookLoadRequest request, RunbookLoadResult.LoadedRunbook loaded) {

        expansion.problems.addAll(loaded.warnings());
        for (var step : loaded.runbook().steps()) {
            var content = AnsibleContent.of(step);
            expansion.writer.setTemplate(step);
            expansion.includingStep = content;
            content.map(AnsibleContent::call)
                    .ifPresentOrElse(
                            call -> expansion.reportFailures(call.key(), () -> {
                                if (call.name().equals(AnsibleContent.PLAYBOOK)) {
                                    request.values().stream()
                                            .filter(value -> !value.equals(ESCALATION))
                                            .forEach(this::addExtraVariables);
                                    runPlaybook(
                                            request.environment()
                                                    .workingDirectory()
                                                    .resolve(request.runbook())
                                                    .normalize(),
                                            List.of());
                                } else if (step.isSelectedBy(loaded.tags())) {
                                    runRole(step, call, loaded);
                                }
                            }),
                            () -> expansion.addStep(step));
        }
        if (!expansion.hasSelectedHosts()
                && !expansion.mayUseAnyHost
                && expansion.writer.countSteps() == 0
                && expansion.problems.stream().noneMatch(Problem::isError)) {
            expansion.problems.add(Problem.onCommandLine(
                    "no-hosts",
                    "no play of " + request.runbook() + " has any hosts",
                    "check `hosts`, the inventory and --limit"));
        }
    }

    private void runRole(Step step, MappingEntry call, RunbookLoadResult.LoadedRunbook loaded) {
        var hosts = expansion.selectHosts(step.hosts()).stream()
                .filter(state -> switch (step.when()
                        .orElse(new StepWhenCondition.LiteralCondition(true))
                        .evaluate(new ExpressionScope(state.host, loaded.inputs(), Map.of(), expansion.run.id()))) {
                    case ParameterBindingResult.BoundValue<Boolean>(var holds) -> holds;
                    case ParameterBindingResult.BindFailure<Boolean>(var causes) ->
                        throw JinjaException.of(JinjaException.Kind.INVALID, causes.getFirst());
                })
                .toList();
        var directory = expansion.files.getDirectoryOf(call.key());
        // A runbook does not mark its templates, so the call is read again in the dialect of playbooks.
        var arguments = call.value() instanceof Mapping mapping
                ? new Mapping(
                        mapping.position(),
                        mapping.entries().stream()
                                .map(entry -> entry.value() instanceof Scalar text && text.isTemplate()
                                        ? new MappingEntry(entry.key(), FreeForm.createScalar(text, text.text()))
                                        : entry)
                                .toList())
                : call.value();
        new PlayRun(expansion, new Mapping(step.position(), List.of()), directory)
                .runRole(hosts, new MappingEntry(call.key(), arguments));
    }

    private void addExtraVariables(RunbookLoadRequest.InputArgument argument) {
        var text = argument.text().strip();
        var files = expansion.files;
        var values = text.startsWith("@")
                ? files.readVariables(List.of(files.environment.resolvePath(text.substring(1))))
                : text.startsWith("{")
                        ? Task.readVariables(YamlDocument.parse(argument.origin(), text, YamlDialect.INVENTORY)
                                .root())
                        : FreeForm.parse(YamlDocument.createStringScalar(argument.origin(), text), false);
        // The inventory has the connection variables, and hides the passwords among them.
        values.keySet()
                .removeIf(TaskEvaluator.CONNECTION_VARIABLE
                        .asMatchPredicate()
                        .or(name -> name.matches("ansible_.*pass.*")));
        expansion.extraVariables.putAll(values);
    }

    private void runPlaybook(Path file, List<Mapping> imported) {
        if (imported.size() > MAX_IMPORT_DEPTH) {
            throw Refusals.create("include-cycle", "the playbooks import each other in a cycle", "remove the cycle");
        }
        var directory = file.resolveSibling("");
        for (var item : Task.listItems(Optional.of(expansion.files.read(file)))) {
            expansion.reportFailures(item, () -> {
                var keys = Task.asMapping(item, "a play");
                var other = keys.entries().stream()
                        .filter(entry -> entry.name().endsWith(AnsibleContent.PLAYBOOK))
                        .findFirst();
                if (other.isEmpty()) {
                    new PlayRun(expansion, keys, directory).runPlay(imported);
                    return;
                }
                var path = directory
                        .resolve(expansion
                                .createStaticScope(Task.ofPlay(keys), new Play(keys, directory))
                                .evaluateText(other.get().value()))
                        .normalize();
                if (!path.resolveSibling("").equals(directory)
                        && Stream.of("group_vars", "host_vars")
                                .map(path::resolveSibling)
                                .anyMatch(Files::isDirectory)) {
                    throw Refusals.unsupported(
                            "group_vars or host_vars next to an imported playbook",
                            "move them next to the main playbook");
                }
                runPlaybook(
                        path,
                        Stream.concat(
                                        imported.stream(),
                                        Stream.of(Task.filter(keys, Set.of("when", "tags", "vars")::contains)))
                                .toList());
            });
        }
    }

    /** Returns whether a step type stands for a task that only runs a command, such as {@code shell}. */
    public static boolean isCommandTask(StepType<?> type) {
        return ActionStep.COMMAND.equals(type);
    }
}
