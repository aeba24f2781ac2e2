package dev.runbook.engine.language;

import dev.runbook.api.step.AbstractStepType;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.language.bind.StepInvocation;
import dev.runbook.engine.language.expression.ExpressionScope;
import dev.runbook.engine.language.expression.VariableDeclarations;
import dev.runbook.engine.language.inventory.pattern.HostPattern;
import java.util.Map;
import java.util.Optional;

/** Stands for a playbook or a role in a loaded runbook, until the module for playbooks has expanded it with the hosts' facts. */
public final class AnsibleContent extends AbstractStepType<AnsibleContent.Parameters> {
    /** The key under which the loader presents a file that is a playbook. */
    public static final String PLAYBOOK = "import_playbook";

    static final String ROLE = "include_role";

    public record Parameters() {}

    private final MappingEntry call;
    private final Optional<VariableDeclarations> variables;

    private AnsibleContent(MappingEntry call, Optional<VariableDeclarations> variables) {
        super(call.name(), Parameters.class, "Runs the tasks of an Ansible playbook or role.");
        this.call = call;
        this.variables = variables;
    }

    static Step createStep(
            int index, MappingEntry call, Optional<VariableDeclarations> variables, StepSettings settings) {
        return new Step(
                index,
                settings.name().orElse(call.name()),
                Optional.empty(),
                settings.hosts().orElseGet(HostPattern::all),
                Optional.empty(),
                settings.when(),
                Optional.empty(),
                false,
                false,
                settings.tags(),
                settings.onFailure(),
                settings.suppressions(),
                StepInvocation.ofValues(new AnsibleContent(call, variables), Map.of("", new Parameters()), call.key()),
                settings.blocks(),
                call.key().position(),
                Optional.empty());
    }

    public static Optional<AnsibleContent> of(Step step) {
        StepType<?> type = step.call().type();
        return type instanceof AnsibleContent content ? Optional.of(content) : Optional.empty();
    }

    /** Returns the key {@code include_role} or {@link #PLAYBOOK} with its value. */
    public MappingEntry call() {
        return call;
    }

    /** Returns the value of a variable or an input of the including runbook. Throws a JinjaException. */
    public Optional<Object> findVariable(String name, ExpressionScope scope) {
        return variables.flatMap(
                declared -> declared.findValue(name, scope, call.key().position()));
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        throw new IllegalStateException(name() + " must be expanded before it is planned");
    }
}
