package dev.runbook.api.module;

import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.step.StepType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** What one task does for one item on one host. A component {@code fields} belongs to the registered result. */
public sealed interface ModuleCall {
    /** Returns a step that has no result fields of its own. */
    static <P extends Record> Step step(StepType<P> type, P parameters) {
        return new Step(type, parameters, Optional.empty(), StepReport.NONE, Optional.empty(), false, false);
    }

    /**
     * Returns a read, which needs no journal record, and no step unless an earlier change is pending.
     *
     * @param action from {@link ModuleHost#createRead}
     * @param fields returns the fields of the result, given the standard output of a read that has succeeded
     */
    static Command read(RunCommandAction action, Function<String, Map<String, Object>> fields) {
        return new Command(
                action, Purpose.READ, output -> output.code() == 0 ? fields.apply(output.stdout()) : Map.of());
    }

    /**
     * A step of a plugin, which the engine plans, runs and undoes.
     *
     * @param destination the path at or below which the step writes, if its arguments name one
     * @param report the source of the registered result
     * @param timeout the time limit that applies unless the task has the keyword {@code timeout}
     * @param supportsOtherUser whether the step only changes paths, so that it can run for {@code become_user}
     * @param isPrediction whether the step is only planned, as in check mode
     */
    record Step(
            StepType<?> type,
            Record parameters,
            Optional<String> destination,
            StepReport report,
            Optional<Duration> timeout,
            boolean supportsOtherUser,
            boolean isPrediction)
            implements ModuleCall {
        public Step writingTo(String path) {
            return new Step(type, parameters, Optional.of(path), report, timeout, supportsOtherUser, isPrediction);
        }

        public Step reporting(StepReport other) {
            return new Step(type, parameters, destination, other, timeout, supportsOtherUser, isPrediction);
        }

        public Step withTimeout(Duration limit) {
            return new Step(type, parameters, destination, report, Optional.of(limit), supportsOtherUser, isPrediction);
        }

        public Step forAnyUserIf(boolean isSupported) {
            return new Step(type, parameters, destination, report, timeout, isSupported, isPrediction);
        }

        public Step asPrediction() {
            return new Step(type, parameters, destination, report, timeout, supportsOtherUser, true);
        }

        /** Replaces the type with one that has the same parameters. */
        public Step plannedBy(StepType<?> other) {
            return new Step(other, parameters, destination, report, timeout, supportsOtherUser, isPrediction);
        }
    }

    /**
     * A command on the host.
     *
     * @param fields returns the fields of the result, also after an exit status that fails the task
     * @param fieldNames the names of all those fields, so that a plan can refuse any other name. Empty if they are open.
     * @param fact the name of the fact that the task sets. Its value is in the field {@code ansible_facts}.
     * @param skipCheck a read whose result replaces that of the command if it prints anything, as for {@code creates}
     * @param returnsPrivateData decides whether other users of the host cannot read what the command has read
     * @param isStable whether even a run that has not waited compares the output of this read, up to its first comma,
     *     with that of the plan
     */
    record Command(
            RunCommandAction action,
            Purpose purpose,
            Function<CommandResult, Map<String, Object>> fields,
            Set<String> fieldNames,
            Optional<String> fact,
            Optional<Command> skipCheck,
            Predicate<CommandResult> returnsPrivateData,
            boolean isStable)
            implements ModuleCall {
        /** The fields that Ansible's result of a program has in addition to ours. */
        public static final List<String> UNAVAILABLE_FIELDS = List.of("start", "end", "delta");

        public Command(RunCommandAction action, Purpose purpose, Function<CommandResult, Map<String, Object>> fields) {
            this(action, purpose, fields, Set.of(), Optional.empty(), Optional.empty(), _ -> false, true);
        }

        public Command returningOnly(String... names) {
            return new Command(action, purpose, fields, Set.of(names), fact, skipCheck, returnsPrivateData, isStable);
        }

        public Command settingFact(String name) {
            return new Command(
                    action, purpose, fields, fieldNames, Optional.of(name), skipCheck, returnsPrivateData, false);
        }

        public Command skippedBy(Command check) {
            return new Command(
                    action, purpose, fields, fieldNames, fact, Optional.of(check), returnsPrivateData, isStable);
        }

        public Command privateIf(Predicate<CommandResult> test) {
            return new Command(action, purpose, fields, fieldNames, fact, skipCheck, test, isStable);
        }

        /** Marks a read whose output changes on a healthy host. */
        public Command unstable() {
            return new Command(action, purpose, fields, fieldNames, fact, skipCheck, returnsPrivateData, false);
        }
    }

    /** Who has written a command, and what it may do. */
    enum Purpose {
        /** The script of a module that only reads. It needs no step while no change is pending. */
        READ,
        /** A request or a check of the connection, which runs at its position and reports no change. */
        REQUEST,
        /** Like a request, but it waits for earlier tasks to take effect, so a plan never runs it. */
        WAIT,
        /** A command of the author, which may do anything. */
        PROGRAM
    }

    /**
     * New variables of the host.
     *
     * @param origin decides the precedence of the values
     */
    record Variables(Map<String, Object> values, Map<String, Object> fields, Origin origin) implements ModuleCall {
        /** Where the values come from. */
        public enum Origin {
            /** From {@link ModuleFiles#readVariables}, so the variables of tasks override them. */
            FILE,
            TASK,
            /** From a task, which also makes them facts of the host. */
            FACT
        }

        public boolean isFromFile() {
            return origin == Origin.FILE;
        }
    }

    /** Adds a host to groups, which become children of {@code parents}, and gives that host variables. */
    record Membership(
            String host,
            List<String> groups,
            List<String> parents,
            Map<String, Object> variables,
            Map<String, Object> fields)
            implements ModuleCall {}

    /**
     * Gathers the facts of the host again.
     *
     * @param renews tests the name of a fact, without its prefix. Any other fact keeps its earlier value.
     */
    record GatherFacts(Predicate<String> renews) implements ModuleCall {}

    /** A wait on the controller. */
    record Pause(Duration duration, Optional<String> prompt, Map<String, Object> fields) implements ModuleCall {}

    /**
     * A question that the operator answers with a line of text, after the earlier tasks have run.
     *
     * @param echoes false if the answer is a secret
     * @param fields returns the fields of the result, given the answer. Without a terminal, the answer is empty.
     */
    record Prompt(String text, boolean echoes, Function<String, Map<String, Object>> fields) implements ModuleCall {}

    /** A message, as it is printed and as the result has it in its only field. */
    record Message(String text, Object value, String field) implements ModuleCall {
        public Message(String text, Object value) {
            this(text, value, "msg");
        }
    }

    /** A task that succeeds without any work. */
    record Passed(Map<String, Object> fields) implements ModuleCall {
        public Passed() {
            this(Map.of());
        }
    }

    /** A task that check mode or its own arguments keep from running. No keyword judges its result. */
    record Skipped(Map<String, Object> fields) implements ModuleCall {
        public static final Skipped NO_CHECK_MODE =
                new Skipped(Map.of("skipped", true, "msg", "check mode not (yet) supported for this module"));
    }

    /** A failure that Ansible has too, so the task can ignore or rescue it. {@code text} explains it to the operator. */
    record Failure(String text, Map<String, Object> fields) implements ModuleCall {
        public Failure(String text) {
            this(text, Map.of("msg", text));
        }
    }

    /** A task that controls the play, such as an include. Only the engine implements this interface. */
    non-sealed interface Control extends ModuleCall {}
}
