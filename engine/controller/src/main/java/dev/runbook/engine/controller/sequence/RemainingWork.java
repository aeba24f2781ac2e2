package dev.runbook.engine.controller.sequence;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.language.RunOptions;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunEvent.RunInvocation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * The part of a command that follows one of its runs. The run records it among its options, so that a resume does not
 * take the end of the run for the end of the command.
 */
public sealed interface RemainingWork {
    /** Returns the recorded options, by name. */
    Map<String, String> toOptions();

    /** Returns the command that does the work. */
    SuggestedCommand toCommand();

    /** Returns the plan with this record. A refusal is returned unchanged. */
    default PlanResult addTo(PlanResult planned) {
        return planned instanceof PlanResult.PreparedPlan ready ? ready.withOptions(toOptions()) : planned;
    }

    /**
     * A request for a runbook whose runs a {@link SequenceStrategy} orders. The hosts store it, so it holds no secrets.
     *
     * @param inputs the inputs, as {@code name=value}
     * @param limit a host pattern, or an empty string
     * @param unreachable a host pattern, or an empty string
     * @param isConfirmed whether the operator has seen the data that the work replaces, so that a resume may do the work
     */
    record Continuation(String runbook, List<String> inputs, String limit, String unreachable, boolean isConfirmed)
            implements RemainingWork {
        public Continuation {
            inputs = List.copyOf(inputs);
        }

        @Override
        public Map<String, String> toOptions() {
            return Map.of(RunInvocation.CONTINUE, JsonMapper.shared().writeValueAsString(this));
        }

        public Continuation withRunbook(Path other) {
            return new Continuation(other.toString(), inputs, limit, unreachable, isConfirmed);
        }

        /** Returns the arguments of the command, without its connection options. */
        public List<String> listArguments(List<String> inventories) {
            var arguments = new ArrayList<>(List.of("apply", runbook));
            inventories.forEach(inventory -> arguments.addAll(List.of("-i", inventory)));
            inputs.forEach(input -> arguments.addAll(List.of("-e", input)));
            if (!limit.isEmpty()) {
                arguments.addAll(List.of("--limit", limit));
            }
            if (!unreachable.isEmpty()) {
                arguments.addAll(List.of("--unreachable", unreachable));
            }
            return arguments;
        }

        @Override
        public SuggestedCommand toCommand() {
            return SuggestedCommand.of(listArguments(List.of())).withInventory();
        }

        /** Returns the request, with the inventories and the credentials of another request. */
        public RunbookLoadRequest toRequest(RunbookLoadRequest hosts) {
            return new RunbookLoadRequest(
                    Path.of(runbook),
                    hosts.inventories(),
                    inputs.stream()
                            .map(input -> new RunbookLoadRequest.InputArgument(input, "-e"))
                            .toList(),
                    Optional.of(limit).filter(pattern -> !pattern.isEmpty()),
                    RunOptions.DEFAULT,
                    Optional.of(unreachable).filter(pattern -> !pattern.isEmpty()),
                    hosts.environment(),
                    hosts.sudoPassword());
        }
    }

    /**
     * A command whose first run only creates an input. That input may be out of date after a pause, so the command must
     * start again.
     *
     * @param arguments the command line without secrets. After a takeover, the inputs are a placeholder.
     */
    record Repetition(List<String> arguments) implements RemainingWork {
        public Repetition {
            arguments = List.copyOf(arguments);
        }

        /** Returns the command in two forms. The form that hosts store has placeholders for the values of inputs. */
        @Override
        public Map<String, String> toOptions() {
            var outline = new ArrayList<String>();
            for (int index = 0; index < arguments.size(); index++) {
                var previous = index == 0 ? "" : arguments.get(index - 1);
                var argument = arguments.get(index);
                if (previous.equals("-e")) {
                    outline.add("@FILE-WITH-" + (argument.matches("\\w+=.*") ? argument.split("=", 2)[0] : "INPUTS"));
                } else {
                    outline.add(argument);
                }
            }
            var json = JsonMapper.shared();
            return Map.of(
                    RunInvocation.REPEAT, json.writeValueAsString(outline),
                    RunInvocation.REPEAT_WITH_INPUTS, json.writeValueAsString(arguments));
        }

        @Override
        public SuggestedCommand toCommand() {
            return arguments.isEmpty() ? SuggestedCommand.apply("RUNBOOK") : SuggestedCommand.of(arguments);
        }
    }

    /** Returns the work that follows a run, unless a later run is known to have done that work. */
    static Optional<RemainingWork> find(PreviousRun run, RunStore store) throws UsageException, IOException {
        var options = run.startEvent().call().inputs();
        var continuation = options.get(RunInvocation.CONTINUE);
        var repetition = options.getOrDefault(RunInvocation.REPEAT_WITH_INPUTS, options.get(RunInvocation.REPEAT));
        try {
            if (continuation != null) {
                return Optional.of(JsonMapper.shared().readValue(continuation, Continuation.class));
            }
            return repetition == null || hasUsedOutput(run, store)
                    ? Optional.empty()
                    : Optional.of(new Repetition(List.of(JsonMapper.shared().readValue(repetition, String[].class))));
        } catch (JacksonException e) {
            throw new UsageException("the record of what follows run " + run.runId()
                    + " is damaged. Roll the run back, and repeat the command that started it");
        }
    }

    private static boolean hasUsedOutput(PreviousRun run, RunStore store) throws IOException {
        var directory = run.startEvent().call().artifacts() + "/";
        for (var other : store.listRuns()) {
            var events = other.equals(run.runId()) ? List.<RunEvent>of() : store.readEventsOrEmpty(other);
            if (!events.isEmpty()
                    && events.getFirst() instanceof RunEvent.RunBegan began
                    && began.call().inputs().values().stream().anyMatch(value -> value.startsWith(directory))
                    && events.stream()
                            .anyMatch(event -> event instanceof RunEvent.RunEnded ended
                                    && ended.ending() == RunEvent.ExitState.SUCCEEDED)) {
                return true;
            }
        }
        return false;
    }
}
