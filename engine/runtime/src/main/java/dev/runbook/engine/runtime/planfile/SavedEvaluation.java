package dev.runbook.engine.runtime.planfile;

import dev.runbook.engine.transport.LocalFileReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a saved plan needs in order to evaluate its tasks again, and to compare the decisions.
 *
 * @param arguments the arguments of {@code -e}, as far as they are declared inputs or name a file
 * @param lacksArguments whether any argument has been left out
 * @param environment the names of the environment variables whose values the tasks have read
 * @param constants the clock, the random seeds and the environment variables that were not set
 * @param uploads a hash of each file and directory of the controller that the planner has read
 * @param hostFacts the facts with which a runbook was loaded
 * @param needsSources whether the plan rests on a read of a host that only another evaluation can check
 */
public record SavedEvaluation(
        Path workingDirectory,
        String runbook,
        List<String> arguments,
        boolean lacksArguments,
        List<String> environment,
        Optional<String> unreachable,
        Map<String, List<String>> constants,
        List<Decision> decisions,
        List<LocalFileReader.Digest> uploads,
        Map<String, String> hostFacts,
        boolean needsSources) {
    /** One step of a task on one host. {@code hash} covers the type and the arguments of the step. */
    public record Decision(String host, String task, String location, String hash) {}
}
