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
            var names = lines.stream()
                    .map(line -> line.split("=", 2)[0].replace("\uFEFF", "").strip())
                    .toList();
            int start = names.indexOf("[" + section + "]") + 1;
            var keys = names.stream()
                    .skip(start)
                    .takeWhile(name -> !name.startsWith("["))
                    .toList();
            if (start == 0) {
                lines.addAll(List.of("[" + section + "]", key + " = " + value));
            } else if (names.lastIndexOf("[" + section + "]") >= start || keys.indexOf(key) != keys.lastIndexOf(key)) {
                throw new IllegalArgumentException("the file repeats [" + section + "] or its key " + key);
            } else if (keys.contains(key)) {
                lines.set(start + keys.indexOf(key), key + " = " + value);
            } else {
                lines.add(start, key + " = " + value);
            }
            var lineBreak = content.contains("\r\n") ? "\r\n" : "\n";
            return String.join(lineBreak, lines) + lineBreak;
        }
    }
}
