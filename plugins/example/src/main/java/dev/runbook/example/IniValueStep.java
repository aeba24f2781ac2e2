package dev.runbook.example;

import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.TextEdit;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.StoredName;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FileStepType;
import java.util.ArrayList;
import java.util.List;

public final class IniValueStep extends FileStepType<IniValueStep.Parameters> {
    public record Parameters(
            @Doc("The INI file.") String path,
            @Doc("The section, which is added if needed.") String section,
            @Doc("The key in the section.") String key,
            @Doc("The value.") SecretText value) {}

    IniValueStep() {
        super("ini-value", Parameters.class, "Sets a value in an INI file.");
    }

    @Override
    protected List<PathAction> listChanges(Parameters step) {
        return List.of(PathAction.edit(step.path(), new SetValue(step.section(), step.key(), step.value())));
    }

    @StoredName("example.ini-value")
    record SetValue(String section, String key, SecretText text) implements TextEdit {
        @Override
        public String describe() {
            return "set " + key + " in [" + section + "]";
        }

        @Override
        public String apply(String content, String value) {
            var lines = new ArrayList<>(content.lines().toList());
            if (!lines.contains("[" + section + "]")) {
                lines.add("[" + section + "]");
            }
            int start = lines.indexOf("[" + section + "]") + 1;
            var rest = lines.stream().skip(start).takeWhile(line -> !line.startsWith("["));
            var keys = rest.map(line -> line.split("=", 2)[0].strip()).toList();
            var entries = lines.subList(start, start + keys.size());
            entries.removeIf(line -> line.split("=", 2)[0].strip().equals(key));
            entries.add(Math.max(keys.indexOf(key), 0), key + " = " + value);
            return String.join("\n", lines) + "\n";
        }
    }
}
