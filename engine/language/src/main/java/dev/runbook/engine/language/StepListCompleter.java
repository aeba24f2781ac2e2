package dev.runbook.engine.language;

import dev.runbook.engine.formats.yaml.YamlValue;
import java.util.List;
import java.util.function.Predicate;

/**
 * Adds the steps that a well-known procedure implies to a runbook's list of steps. The added steps are checked, planned
 * and shown like those of the author. A plugin declares its implementation in {@code META-INF/services}.
 *
 * <p>This interface is internal, and may change in any release.
 */
public interface StepListCompleter {
    /**
     * Returns the complete list, or the given list if it implies no other steps.
     *
     * @param steps the steps of a file or a block as written, which may be invalid
     * @param isInput tests whether the file declares an input with the given name
     */
    List<YamlValue> complete(List<YamlValue> steps, Predicate<String> isInput);
}
