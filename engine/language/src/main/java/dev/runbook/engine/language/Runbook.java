package dev.runbook.engine.language;

import dev.runbook.engine.language.inventory.pattern.HostPattern;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A parsed and validated runbook.
 *
 * @param file the path as provided on the command line
 * @param strategy whether hosts wait for each other between steps
 * @param requiredHosts the hosts that must all take part, from the runbook and the files that it includes
 * @param suppressions the lint rules that are suppressed for the whole runbook
 * @param steps the steps, with blocks and includes expanded
 * @param includedFiles the absolute paths of the other files that define the runbook
 * @param play the tasks for the interpreter. Empty for a playbook, and if {@code steps} can be planned as they are.
 * @param finalSteps the steps under {@code finally}
 * @param usesHostFacts whether an expression or a template may read a host fact
 */
public record Runbook(
        String file,
        String name,
        String description,
        ExecutionStrategy strategy,
        List<HostPattern> requiredHosts,
        List<InputDeclaration> inputs,
        List<LintRuleSuppression> suppressions,
        List<Step> steps,
        List<Path> includedFiles,
        Optional<RunbookPlay> play,
        List<Step> finalSteps,
        boolean usesHostFacts) {
    /** The execution strategy, with the same meaning as in Ansible. */
    public enum ExecutionStrategy {
        /** All hosts finish a step before any host starts the next step, except between file steps. */
        LINEAR,
        /** A host starts the next step without waiting for others, if both steps affect only that host. */
        FREE
    }

    public Runbook {
        requiredHosts = List.copyOf(requiredHosts);
        inputs = List.copyOf(inputs);
        suppressions = List.copyOf(suppressions);
        steps = List.copyOf(steps);
        includedFiles = List.copyOf(includedFiles);
        finalSteps = List.copyOf(finalSteps);
    }

    /** Returns whether the runbook has tasks that the interpreter has yet to turn into steps. */
    public boolean hasAnsibleContent() {
        return play.isPresent()
                || steps.stream().anyMatch(step -> AnsibleContent.of(step).isPresent());
    }

    public Runbook withSteps(List<Step> others, List<Path> files) {
        return new Runbook(
                file,
                name,
                description,
                strategy,
                requiredHosts,
                inputs,
                suppressions,
                others,
                files,
                Optional.empty(),
                finalSteps,
                usesHostFacts);
    }
}
