package dev.runbook.engine.language.playbooks;

import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.language.inventory.GroupMembership;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** What one task does for one item on one host, after its arguments have been evaluated. */
sealed interface Outcome {
    /** A task that needs no step. {@code fields} belong to its result. */
    record Passed(Map<String, Object> fields) implements Outcome {
        Passed() {
            this(Map.of());
        }
    }

    /** New variables of the host. {@code fields} belong to the result. */
    record Variables(Map<String, Object> values, Map<String, Object> fields) implements Outcome {}

    record Include(Map<String, Object> arguments) implements Outcome {}

    record Meta(String action) implements Outcome {}

    /** A change of the inventory. {@code variables} belong to the member's host. */
    record Membership(GroupMembership member, Map<String, Object> variables) implements Outcome {}

    /** A wait on the controller. {@code fields} belong to the result. */
    record Pause(Duration duration, Optional<String> prompt, Map<String, Object> fields) implements Outcome {}

    /** A module that {@code check_mode} keeps from running. No keyword judges its result. */
    record Skipped(Map<String, Object> fields) implements Outcome {}

    record Setup() implements Outcome {}

    /** The message of {@code debug}, as it is printed and as the result has it. */
    record Message(String text, Object value) implements Outcome {}

    /** A failure that the author has asked for. {@code text} explains it, and {@code fields} belong to the result. */
    record Failure(String text, Map<String, Object> fields) implements Outcome {
        Failure(String text) {
            this(text, Map.of("msg", text));
        }
    }

    /**
     * A step of a plugin.
     *
     * @param flags the host's {@link ModuleArguments#flags} after the task
     * @param destination the path at or below which the step writes, if its arguments name one
     * @param resultPaths the field {@code dest} or {@code path} of the result. Read it only after the step has succeeded.
     * @param result the source of the other fields, if the task registers its result
     */
    record Change(
            StepType<?> type,
            Record parameters,
            Set<String> flags,
            Optional<String> destination,
            Map<String, Supplier<String>> resultPaths,
            Optional<ModuleResult> result)
            implements Outcome {}

    /**
     * A command on the host.
     *
     * @param fields returns the fields of the registered result
     * @param fact the name of the fact that the task sets. Its value is in the field {@code ansible_facts}.
     * @param skipCheck a read whose result replaces that of the command if it prints anything, for {@code creates} and {@code removes}
     * @param returnsPrivateData decides whether other users of the host cannot read what the command has read
     */
    record Command(
            RunCommandAction action,
            Purpose purpose,
            Function<CommandResult, Map<String, Object>> fields,
            Optional<String> fact,
            Optional<Command> skipCheck,
            Predicate<CommandResult> returnsPrivateData)
            implements Outcome {
        Command(
                RunCommandAction action,
                Purpose purpose,
                Function<CommandResult, Map<String, Object>> fields,
                Optional<String> fact,
                Optional<Command> skipCheck) {
            this(action, purpose, fields, fact, skipCheck, _ -> false);
        }

        Command(RunCommandAction action, Purpose purpose, Function<CommandResult, Map<String, Object>> fields) {
            this(action, purpose, fields, Optional.empty(), Optional.empty());
        }
    }

    /** Who has written a command, and what it may do. */
    enum Purpose {
        /** The script of a module that only reads, such as {@code stat}. It needs no step while no change is pending. */
        READ,
        /** A request, a wait or a ping, which runs at its position and reports no change. */
        REQUEST,
        /** A command of the author, which may do anything. */
        PROGRAM
    }
}
