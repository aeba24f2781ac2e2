package dev.runbook.engine.interpreter.run;

import dev.runbook.api.model.Problem;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleTrait;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.interpreter.stage.Stages;
import dev.runbook.engine.interpreter.variables.TaskScope;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.language.expression.MissingValueException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Reads the {@code vars_files} of a play. Ansible reads them for every task, and selects them with the variables of
 * a lower precedence. Facts and groups can therefore select another file later, but {@code set_fact} cannot.
 */
final class VariableFiles {
    private final PlayScopes scopes;
    private final Task root;
    private final Stages stages;
    private final List<YamlValue> entries;
    private final Set<String> readPaths = new HashSet<>();

    VariableFiles(PlayScopes scopes, Task root) {
        this.scopes = scopes;
        this.root = root;
        stages = scopes.sources().stages();
        entries = Task.listItems(root.find("vars_files"));
    }

    /** Reads the files that depend on no host, for {@code hosts} and the names of imports. */
    void loadWithoutHost() {
        for (var entry : entries) {
            try {
                scopes.play().fileVariables().putAll(read(entry, () -> scopes.createStatic(root), ""));
            } catch (JinjaException | MissingValueException _) {
                // The entry needs a host, for which it is read again.
            }
        }
    }

    void load(HostState host) {
        host.data.clearPlayVariables();
        for (var entry : entries) {
            stages.problems().reportFailures(entry, () -> load(entry, host));
        }
    }

    private void load(YamlValue entry, HostState host) {
        try {
            host.data.setPlayVariables(read(
                    entry,
                    () -> scopes.sources()
                            .createScope(
                                    scopes.play(), scopes.hosts(), root, host.data.withoutTaskVariables(), Map.of()),
                    host.name()));
        } catch (JinjaException e) {
            // As in Ansible, the name may need a fact that a later task gathers.
            if (e.kind() != JinjaException.Kind.UNDEFINED || host.data.hasGatheredFacts()) {
                throw e;
            }
            stages.problems()
                    .report(Problem.at(
                                    entry.position(),
                                    "unknown-variable",
                                    "as in Ansible, this file is left out while " + e.reason(),
                                    "to select a file with the result of a task, use `include_vars`")
                            .asWarning());
        }
    }

    /** Reads the files again after a task that has written one of them, or that may select another file. */
    void reloadAfter(List<TaskRun> runs) {
        if (!entries.isEmpty()
                && runs.stream().flatMap(run -> run.items.stream()).anyMatch(this::isAffectedBy)) {
            scopes.hosts().batch.forEach(this::load);
        }
    }

    private boolean isAffectedBy(ItemRun item) {
        var call = item.findCall().orElse(null);
        if (call instanceof ModuleCall.Step step
                && ItemWriter.isLocal(item.getTarget())
                && step.destination().filter(readPaths::contains).isPresent()) {
            return true;
        }
        boolean changesSelection = call instanceof ModuleCall.GatherFacts
                || call instanceof ModuleCall.Membership
                || item.has(ModuleTrait.CHANGES_HOST_NAME)
                || !item.result.facts.isEmpty();
        return changesSelection
                && entries.stream().flatMap(YamlValue::streamScalars).anyMatch(YamlValue.Scalar::isTemplate);
    }

    /** Reads the first file of an entry that exists. */
    private Map<String, Object> read(YamlValue entry, Supplier<TaskScope> scope, String host) {
        var files = scopes.sources().files();
        var names = Task.listItems(Optional.of(entry));
        Path path = stages.evaluate(root, () -> {
            for (var name : names.subList(0, Math.max(0, names.size() - 1))) {
                var found = files.find("vars", scope.get().evaluateText(name), root, scopes.play(), host);
                if (found.isPresent()) {
                    return found.get();
                }
            }
            return files.locate(
                    "vars",
                    names.isEmpty() ? "" : scope.get().evaluateText(names.getLast()),
                    root,
                    scopes.play(),
                    host);
        });
        readPaths.add(path.toString());
        return files.readVariables(List.of(path));
    }
}
