package dev.runbook.engine.language.playbooks;

import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.RunTimeText;
import dev.runbook.api.step.ModuleArguments;
import dev.runbook.api.step.StepType;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What one task does for one item on one host, after its arguments have been evaluated. */
sealed interface Outcome {
    record Skipped() implements Outcome {}

    /** A task that needs no step. */
    record Passed() implements Outcome {}

    record Variables(Map<String, Object> values, boolean isFromFile) implements Outcome {}

    record Include(Map<String, Object> arguments) implements Outcome {}

    record Meta(String action) implements Outcome {}

    record Message(RunTimeText text) implements Outcome {}

    record Failure(RunTimeText text) implements Outcome {}

    /** A step of a plugin. {@code flags} are the host's {@link ModuleArguments#flags} after the task. */
    record Change(StepType<?> type, Record parameters, Set<String> flags) implements Outcome {}

    /** A command that fills a cache on the controller before the plan is built. */
    record Prefetch(RunCommandAction action) implements Outcome {}

    /** Whether a command may run before the run starts, so that the plan can use its result. */
    enum Preview {
        /** The command is the script of a module that only reads, such as {@code stat}. */
        ALWAYS,
        /** The author has declared that the command is safe in a dry run, so {@code plan --run-probes} may run it. */
        IF_ALLOWED,
        NEVER;

        /** Returns what the author of a task has declared. The text of a command does not show what it does. */
        static Preview declaredBy(TaskScope scope) {
            return scope.findFlag("check_mode").orElse(true) ? NEVER : IF_ALLOWED;
        }
    }

    /**
     * A command on the host.
     *
     * @param fields the Jinja expression for each field of the registered result, with {@link #RESULT} for the result
     * @param facts the same for the facts that the task sets
     * @param skipCheck a command that prints a reason if this command must be skipped, for {@code creates} and {@code removes}
     */
    record Command(
            RunCommandAction action,
            Preview preview,
            boolean reportsChange,
            Map<String, String> fields,
            Map<String, String> facts,
            Optional<RunCommandAction> skipCheck)
            implements Outcome {
        static final String RESULT = "$RESULT";
    }
}
