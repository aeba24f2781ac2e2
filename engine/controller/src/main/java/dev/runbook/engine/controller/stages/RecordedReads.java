package dev.runbook.engine.controller.stages;

import dev.runbook.api.action.CommandOptions;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.CommandResult;
import dev.runbook.engine.interpreter.stage.StepResult;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.plan.StageLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The results of the reads in all stages of a run, as stored in its results file.
 *
 * @param steps the finished read-only steps on whose output or success later tasks may depend
 */
record RecordedReads(Answers answers, List<Step> steps, boolean isCorrected) {
    /** One read on one host. {@code output} is empty if the interpreter has not got it yet. */
    record Step(RunPlan.Step step, String host, RunCommandAction command, Optional<CommandResult> output) {
        /** Returns whether a repetition would print nothing, as with {@code no_log}. */
        boolean hidesOutput() {
            return command.options().orElseThrow().discardsOutput() || command.isConcealed();
        }

        String key() {
            return FirstStageReader.toKey(host, command);
        }
    }

    static RecordedReads read(Path path, RunState state) throws IOException {
        var answers = Answers.ofConstants(Map.of());
        var outputs = new HashMap<StepResult.Key, CommandResult>();
        boolean isCorrected = false;
        if (Files.exists(path)) {
            try (var file = ResultsFile.open(path)) {
                List<StageLayout.Placement> placements = List.of();
                for (int position = 0; position < file.size(); position++) {
                    isCorrected |= file.readKey(position).equals(Correction.KEY);
                    RecordingHostReader.readOutputs(file, position)
                            .forEach(output -> output.key()
                                    .ifPresent(key -> answers.reads().put(key, output.result())));
                    answers.facts().putAll(RecordingHostReader.readFacts(file, position));
                    placements = file.read(position, Evaluation.PLANNED, Evaluation.StoredStage.class)
                            .map(stage -> stage.layout().placements())
                            .orElse(placements);
                    var results = file.read(position, Evaluation.OUTCOME, StageOutcome.class)
                            .map(StageOutcome::toMap)
                            .orElse(Map.of());
                    for (var placement : placements) {
                        Optional.ofNullable(results.get(placement.source()))
                                .flatMap(StepResult::command)
                                .ifPresent(output -> outputs.put(
                                        new StepResult.Key(placement.step(), placement.executingHost()), output));
                    }
                }
            }
        }
        var steps = new ArrayList<Step>();
        for (var step : state.listPlannedSteps()) {
            step.actions().forEach((host, actions) -> {
                for (var action : actions) {
                    if (state.finished().contains(step.index())
                            && action instanceof RunCommandAction command
                            && isRead(command)) {
                        var output = Optional.ofNullable(outputs.get(new StepResult.Key(step.index(), host)));
                        var read = new Step(step, host, removeResultName(command), output);
                        steps.add(read);
                        if (command.isReadOfModule() && output.isPresent()) {
                            answers.reads().put(read.key(), output);
                        }
                    }
                }
            });
        }
        return new RecordedReads(answers, steps, isCorrected);
    }

    private static boolean isRead(RunCommandAction command) {
        return command.isObservation()
                ? command.options().flatMap(CommandOptions::resultName).isPresent()
                : command.options().isPresent()
                        && command.effect().equals(new RunCommandAction.CommandSideEffect.PermanentSideEffect(false));
    }

    private static RunCommandAction removeResultName(RunCommandAction command) {
        var options = command.options().orElseThrow();
        return command.withOptions(new CommandOptions(
                options.environment(),
                options.okCodes(),
                options.repeatable(),
                options.discardsOutput(),
                options.request(),
                Optional.empty(),
                options.concealed(),
                options.background()));
    }
}
