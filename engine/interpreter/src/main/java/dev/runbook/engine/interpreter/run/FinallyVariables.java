package dev.runbook.engine.interpreter.run;

import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.interpreter.model.Play;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.interpreter.stage.FinallyValues;
import dev.runbook.engine.interpreter.stage.Stages;
import dev.runbook.engine.interpreter.variables.HostData;
import dev.runbook.engine.interpreter.variables.VariableSources;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.expression.Value;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The variables that tasks set or register, and that the steps under {@code finally} use. Those steps run on the
 * controller, so they get the value of localhost, or else that of the first host that has one.
 */
public final class FinallyVariables implements Stages.FinallySection {
    private static final String PREFIX = "vars.";

    private final VariableSources sources;

    FinallyVariables(VariableSources sources) {
        this.sources = sources;
    }

    /** Returns the names of the variables that a step uses. */
    public static List<String> listNames(Step step) {
        return Stream.concat(
                        step.call().references().stream(),
                        step.when().stream().flatMap(when -> when.references().stream()))
                .filter(reference -> reference.startsWith(PREFIX))
                .map(reference -> reference.substring(PREFIX.length()))
                .sorted()
                .distinct()
                .toList();
    }

    @Override
    public Set<String> await() {
        var defined = new HashSet<String>();
        for (var step : sources.loaded().runbook().finalSteps()) {
            var task = createTask(step);
            for (var name : listNames(step)) {
                findOwner(name).ifPresent(host -> {
                    var _ = sources.privacy().resolve(task, () -> lookUp(host, task, name));
                    defined.add(name);
                });
            }
        }
        return defined;
    }

    @Override
    public FinallyValues read() {
        var values = new FinallyValues();
        for (var step : sources.loaded().runbook().finalSteps()) {
            for (var name : listNames(step)) {
                findOwner(name)
                        .flatMap(host -> sources.privacy()
                                .preview(() -> sources.privacy().track(() -> lookUp(host, createTask(step), name))))
                        .filter(value ->
                                value instanceof Value.Known && !value.privacy().isMasked())
                        .ifPresent(value ->
                                values.add(name, value.get(), value.privacy().isPrivate()));
            }
        }
        return values;
    }

    private Optional<HostData> findOwner(String name) {
        var inventory = sources.inventory().current();
        return Stream.concat(inventory.findHost("localhost").stream(), inventory.hosts().stream())
                .map(sources.inventory()::getData)
                .filter(host -> host.listVariableNames().contains(name))
                .findFirst();
    }

    private Object lookUp(HostData host, Task task, String name) {
        var play = new Play(Mapping.empty(task.own().position()), Path.of(""));
        return sources.createScope(play, new PlayHosts(), task, host, Map.of()).lookUp(name);
    }

    /** Returns a task with the name and the position of a step, for the messages about the end of a stage. */
    private static Task createTask(Step step) {
        var name = new MappingEntry(
                YamlDocument.createStringScalar("finally", "name"),
                YamlDocument.createStringScalar("finally", "finally: " + step.name()));
        return Task.ofPlay(new Mapping(step.position(), List.of(name)));
    }
}
