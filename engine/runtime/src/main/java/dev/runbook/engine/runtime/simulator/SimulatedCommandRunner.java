package dev.runbook.engine.runtime.simulator;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createUnchangedResult;

import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.SecretMasker;
import dev.runbook.api.model.SecretMasker.OutputPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * Simulates a small set of commands. Any other command is assumed to succeed with the effect that its author declared,
 * and the assumption is recorded for reporting.
 */
final class SimulatedCommandRunner {

    private final SimulatedFileSystem tree;
    private final Set<String> completed = new HashSet<>();
    private final List<String> assumptions = new ArrayList<>();
    private boolean hasUnknownEffects;

    SimulatedCommandRunner(SimulatedFileSystem tree) {
        this.tree = tree;
    }

    /** Returns whether a command that could not be simulated may have changed the host's files. */
    boolean hasUnknownEffects() {
        return hasUnknownEffects;
    }

    /** Records that something other than a command has created paths that the simulation lacks. */
    void assumeUnknownEffects(String assumption) {
        hasUnknownEffects = true;
        recordAssumption(assumption);
    }

    /** Treats an action like a command if the planner also assumes that the action may change anything. */
    void noteEffectsOf(PluginAction action) {
        hasUnknownEffects |=
                action.predictState(PredictedHostState.withUnknownState()).hasUntrackedChanges();
    }

    /** Returns the assumptions that were made for operations that could not be simulated, without duplicates. */
    List<String> assumptions() {
        return List.copyOf(assumptions);
    }

    /**
     * Simulates a command, unless the same action has already run it successfully (see commands.sh).
     *
     * @param controlUnit applies a systemctl verb to a unit, and returns false if that is not simulated
     */
    ActionResult run(RunCommandAction program, String number, BiPredicate<String, String> controlUnit) {
        if (program.changesHostState() && !completed.add(number)) {
            return createUnchangedResult();
        }
        var argv = program.argv();
        var shown = program.isConcealed() ? List.of(SecretMasker.MASK) : argv;
        switch (argv.getFirst()) {
            case "true" -> {}
            case "false" -> {
                completed.remove(number);
                var line = String.join(" ", shown);
                return new ActionResult.FailedResult(
                        new OperationFailure(
                                "`" + line + "` exited with status 1", Optional.of(line), OptionalInt.of(1), ""),
                        Duration.ZERO);
            }
            case "systemctl" -> {
                if (argv.size() != 3
                        || !controlUnit.test(argv.get(1), argv.getLast().replaceFirst("(\\.service)?$", ".service"))) {
                    recordAssumption(shown, "assuming that the command succeeds and does what its step describes");
                }
            }
            default -> {
                if (!new SimulatedFileCommands(tree).run(argv)) {
                    hasUnknownEffects |= program.changesHostState();
                    recordAssumption(shown, "assuming that the command succeeds and does what its step describes");
                }
            }
        }
        return createSuccessResult();
    }

    /** Returns the reason why a probe's command fails, or empty if the command succeeds. */
    Optional<String> findProbeCommandFailure(List<String> argv) {
        return switch (argv.getFirst()) {
            case "true" -> Optional.empty();
            case "false" -> Optional.of("the command exited with status 1");
            default -> {
                recordAssumption(argv, "assuming that the command succeeds");
                yield Optional.empty();
            }
        };
    }

    private void recordAssumption(List<String> argv, String assumption) {
        var command =
                OutputPolicy.current().showsCommands() ? "`" + CommandText.formatCommandLine(argv) + "`" : "a command";
        recordAssumption("cannot run " + command + " on a simulated host; " + assumption);
    }

    void recordAssumption(String sentence) {
        if (!assumptions.contains(sentence)) {
            assumptions.add(sentence);
        }
    }
}
