package dev.runbook.etcd.operations.restore;

import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.language.StepListCompleter;
import java.util.List;
import java.util.function.Predicate;

/** Completes the restore procedure of the Kubernetes documentation. See {@link TextbookRestore}. */
public final class TextbookRestoreCompleter implements StepListCompleter {
    @Override
    public List<YamlValue> complete(List<YamlValue> steps, Predicate<String> isInput) {
        return TextbookRestore.find(steps)
                .map(restore -> restore.complete(isInput.test("allow")))
                .orElse(steps);
    }
}
