package dev.runbook.engine.interpreter.modules;

import dev.runbook.api.model.FileMode;
import dev.runbook.api.model.RenderedTemplate;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleFiles;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.interpreter.model.Refusals;
import dev.runbook.engine.interpreter.playbook.PlaybookFiles;
import dev.runbook.engine.interpreter.variables.ControllerReads;
import dev.runbook.engine.interpreter.variables.PrivacyTracker;
import dev.runbook.engine.interpreter.variables.TaskScope;
import dev.runbook.engine.jinja.ControllerAccess;
import dev.runbook.engine.jinja.TemplateSyntax;
import dev.runbook.engine.jinja.Values;
import dev.runbook.engine.language.expression.Value;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The files of the controller, as the module of a task sees them. */
record TaskFiles(ModuleContext context, TaskScope scope, PlaybookFiles files, PrivacyTracker privacy)
        implements ModuleFiles {
    @Override
    public Path playbookDirectory() {
        return scope.play().directory();
    }

    @Override
    public Path locate(String subdirectory, String name) {
        return scope.locateFile(subdirectory, name);
    }

    @Override
    public String readText(Path path) {
        return files.readText(path);
    }

    @Override
    public String readMode(Path path) {
        return files.readOnce("mode " + path, () -> {
                    try {
                        return List.of(FileMode.format((int) Files.getAttribute(path, "unix:mode")));
                    } catch (IOException e) {
                        throw Refusals.create(
                                "file-unreadable", "cannot read " + path, "check the permissions of the file");
                    }
                })
                .getFirst();
    }

    @Override
    public boolean isDirectory(String path) {
        return new ControllerReads(scope, Optional.empty()).hasProperty(path, ControllerAccess.PathProperty.DIRECTORY);
    }

    @Override
    public void requireUnencrypted(Path path) {
        files.requireUnencryptedTree(path);
    }

    @Override
    public Renderer takeRenderer() {
        var syntax = TemplateSyntax.DEFAULT.takeOverrides(context.arguments());
        return (name, destination) -> render(name, syntax, destination);
    }

    private RenderedTemplate render(String name, TemplateSyntax syntax, Object destination) {
        var path = locate("templates", name);
        var variables = ControllerReads.enterTemplate(scope, name, path, destination);
        var template = files.readTemplate(path, syntax);
        var text = privacy.track(() -> TaskScope.requireNoPartialResult(template.render(variables::lookUp)));
        if (text instanceof Value.Pending || text instanceof Value.Unknown) {
            SupportCheck.checkTemplate(template, /* checksBranches= */ false);
        }
        return new RenderedTemplate(
                String.valueOf(path.getFileName()), text.isPrivate() ? privacy.protect(text.get()) : text.get());
    }

    @Override
    public Map<String, Object> readVariables(List<Path> paths, Optional<String> into, boolean merges) {
        var values = files.readVariables(paths);
        if (into.isPresent()) {
            var key = scope.task().getCall().key();
            var entries = new ArrayList<MappingEntry>();
            values.forEach((name, value) -> entries.add(new MappingEntry(key.withText(name), (YamlValue) value)));
            values = new HashMap<>(Map.of(into.get(), new Mapping(key.position(), entries)));
        }
        if (merges) {
            var withNewValues = scope.with(Map.copyOf(values));
            values.replaceAll((variable, value) ->
                    value instanceof Mapping added && scope.lookUp(variable) instanceof Map<?, ?> old
                            ? merge(Values.requireComplete(old), withNewValues.evaluate(added))
                            : value);
        }
        return values;
    }

    private static Object merge(Object old, Object added) {
        if (!(old instanceof Map<?, ?> first && added instanceof Map<?, ?> second)) {
            return added;
        }
        var merged = new LinkedHashMap<Object, Object>(first);
        second.forEach((key, value) -> merged.merge(key, value, TaskFiles::merge));
        return merged;
    }
}
