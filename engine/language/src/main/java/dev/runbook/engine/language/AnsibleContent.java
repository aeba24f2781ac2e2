package dev.runbook.engine.language;

import dev.runbook.api.step.AbstractStepType;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.language.bind.StepInvocation;
import java.util.Map;
import java.util.Optional;

/** Stands for a playbook, or for a task with an Ansible module, until the interpreter has turned it into steps. */
public final class AnsibleContent extends AbstractStepType<AnsibleContent.Parameters> {
    /** The key under which the loader presents a file that is a playbook. */
    public static final String PLAYBOOK = "import_playbook";

    public record Parameters() {}

    private AnsibleContent(MappingEntry call) {
        super(call.name(), Parameters.class, "Runs the tasks of an Ansible playbook or role.");
    }

    static Step createStep(int index, MappingEntry call, StepSettings settings) {
        var invocation = StepInvocation.ofValues(new AnsibleContent(call), Map.of("", new Parameters()), call.key());
        return settings.createStep(
                index,
                Optional.empty(),
                /* ifPresent= */ false,
                invocation,
                call.key().position());
    }

    public static Optional<AnsibleContent> of(Step step) {
        StepType<?> type = step.call().type();
        return type instanceof AnsibleContent content ? Optional.of(content) : Optional.empty();
    }

    /** Returns whether a step stands for other files, whose tasks, tags and handlers the loader does not know. */
    static boolean includesTasks(Step step) {
        return of(step).filter(content -> content.name().matches(".*(include|import)_(role|tasks|playbook)"))
                .isPresent();
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        throw new IllegalStateException(name() + " must be expanded before it is planned");
    }
}
