package dev.runbook.engine.language.lint;

import dev.runbook.api.model.SourcePosition;
import dev.runbook.api.step.StepConditions;
import dev.runbook.engine.language.Step;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * A runbook step as the linter sees it, with its effects and hosts. Without an inventory, the hosts are placeholders.
 */
public record LintTargetStep(Step definition, StepConditions effects, Set<String> hosts) {
    public LintTargetStep {
        hosts = Collections.unmodifiableSet(new LinkedHashSet<>(hosts));
    }

    public String type() {
        return definition.call().type().name();
    }

    /** Returns the source position of the YAML key that names the step type. */
    public SourcePosition position() {
        return definition.call().position();
    }

    /** Returns the source position of the {@code hosts} key, in either the step or the runbook. */
    public SourcePosition hostsPosition() {
        return definition.hosts().position().orElse(position());
    }

    public int index() {
        return definition.index();
    }

    /** Returns the step's name and location, for use in a message about another step. */
    public String formatReference(LintTargetStep from) {
        var file = position().file();
        return "step \"" + definition.name() + "\" on line " + position().line()
                + (file.equals(from.position().file()) ? "" : " of " + file);
    }
}
