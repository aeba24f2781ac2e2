package dev.runbook.engine.runtime.simulator.prove;

import dev.runbook.engine.formats.text.CountFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The faults to inject into one simulated run.
 *
 * @param kills the crashes of the runbook process, in order. After each crash, a new process takes over the run.
 * @param declined the zero-based indexes of the prompts that the user declines
 */
public record FailureScenario(List<FaultInjection> injections, List<ProcessCrash> kills, List<Integer> declined) {
    public FailureScenario {
        declined = List.copyOf(declined);
        injections = List.copyOf(injections);
        kills = List.copyOf(kills);
    }

    /**
     * A simulated crash of the runbook process.
     *
     * @param records the number of journal records that the process writes before it crashes
     * @param nodesContinue whether the hosts finish the actions that they have received instead of stopping immediately
     * @param next the command that is run after the crash
     * @param journalLost whether the next process must reconstruct the journal from the hosts
     */
    public record ProcessCrash(int records, boolean nodesContinue, RecoveryCommand next, boolean journalLost) {
        ProcessCrash(int records, boolean nodesContinue, RecoveryCommand next) {
            this(records, nodesContinue, next, false);
        }

        /**
         * Returns a copy of this simulated crash that occurs the given number of journal records earlier, to account
         * for records that were already written.
         */
        ProcessCrash withRecordsAlreadyWritten(int written) {
            return new ProcessCrash(Math.max(0, records - written), nodesContinue, next, journalLost);
        }
    }

    /** The command that is run to recover after the runbook process has crashed. */
    public enum RecoveryCommand {
        ROLL_BACK,
        RESUME
    }

    public static final FailureScenario FAULT_FREE = new FailureScenario(List.of(), List.of(), List.of());

    public static FailureScenario of(FaultInjection... injections) {
        return new FailureScenario(List.of(injections), List.of(), List.of());
    }

    public static FailureScenario of(ProcessCrash... kills) {
        return new FailureScenario(List.of(), List.of(kills), List.of());
    }

    static FailureScenario withDeclinedPrompt(int question) {
        return new FailureScenario(List.of(), List.of(), List.of(question));
    }

    FailureScenario combine(FailureScenario other) {
        return new FailureScenario(
                Stream.concat(injections.stream(), other.injections.stream()).toList(),
                Stream.concat(kills.stream(), other.kills.stream()).toList(),
                Stream.concat(declined.stream(), other.declined.stream()).toList());
    }

    /** Returns the category of the scenario's faults, which is used to count scenarios. */
    public String faultCategory() {
        int count = injections.size() + kills.size() + declined.size();
        if (count == 0) {
            return "no fault";
        }
        if (count > 1) {
            return kills.size() == count ? "two controllers killed" : "two faults";
        }
        if (!injections.isEmpty()) {
            var injection = injections.getFirst();
            return injection.fault().describe() + (injection.inRollback() ? " during rollback" : "");
        }
        return kills.isEmpty() ? "prompt declined" : describeFault(kills.getFirst());
    }

    private static String describeFault(ProcessCrash kill) {
        return kill.journalLost() ? "controller killed, journal lost" : "controller killed";
    }

    /** Describes each fault in one line. {@code actions} looks up the action into which a fault was injected. */
    List<String> describe(Function<FaultInjection, Optional<String>> actions) {
        var lines = new ArrayList<String>();
        for (var injection : injections) {
            lines.add(injection.fault().describe() + " on " + injection.host() + ": "
                    + actions.apply(injection).orElse("(the run did not reach this action)"));
        }
        for (var kill : kills) {
            lines.add("the controller is killed after writing "
                    + CountFormatter.format(kill.records(), "journal record") + " ("
                    + (kill.nodesContinue() ? "hosts finish the actions they received" : "hosts stop immediately")
                    + (kill.journalLost() ? ") and its journal is lost" : ")") + "; the next controller "
                    + (kill.next() == RecoveryCommand.RESUME ? "resumes the run" : "rolls back the run"));
        }
        declined.forEach(question -> lines.add("the user declines prompt " + (question + 1)));
        return lines.isEmpty() ? List.of("no fault") : lines;
    }
}
