package dev.runbook.engine.interpreter.run;

import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleTrait;
import dev.runbook.engine.interpreter.model.ForecastLimits;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.interpreter.modules.Evaluation;
import dev.runbook.engine.interpreter.modules.SupportCheck;
import dev.runbook.engine.interpreter.modules.TaskResults;
import dev.runbook.engine.interpreter.playbook.PlaybookFiles;
import dev.runbook.engine.interpreter.stage.StepResult;
import dev.runbook.engine.interpreter.stage.StepWriter;
import dev.runbook.engine.interpreter.variables.TaskLoop;
import dev.runbook.engine.interpreter.variables.Variable;
import dev.runbook.engine.language.StepWhenCondition.TaskCondition;
import java.util.Optional;
import java.util.Set;

/** What a forecast does for an item where a run would use a result. */
record ItemForecast(ItemRun item, Task task, ForecastLimits limits) {
    ItemForecast(ItemRun item) {
        this(item, item.task, item.sources.stages().limits());
    }

    /** Lists an item whose arguments are unknown, and checks as much of it as possible. */
    void listWithUnknownArguments(String subject) {
        var sources = item.sources;
        boolean isRescued = item.owner.state.rescueDepth > 0;
        var guess = item.secrecy.use(
                sources.privacy().track(() -> SupportCheck.checkTask(sources, item.createScope(), isRescued)));
        item.factOwner = item.createScope().withPlaceholders().keywords().findFactOwner();
        if (item.has(ModuleTrait.CHANGES_GROUPS)) {
            sources.inventory()
                    .markUndecided(
                            guess.orElse(null) instanceof ModuleCall.Membership change
                                    ? Optional.of(item.toMembership(change))
                                    : Optional.empty(),
                            subject);
        }
        forgetVariables(guess, subject);
        if (task.includes("tasks|role")) {
            limits.noteUnknownHosts();
            limits.noteUnreadTasks();
            sources.stages().writer().setGuards(Set.of(TaskCondition.ANY_READ));
        }

        boolean onlyReads = item.has(ModuleTrait.NEEDS_NO_HOST)
                || (guess.orElse(null) instanceof ModuleCall.Command command
                        && command.purpose() == ModuleCall.Purpose.READ);
        item.result.possibleFailure = Optional.of(subject);
        item.forgetResult(
                subject,
                task.findConstantCondition("changed_when")
                        .orElse(!onlyReads || task.find("changed_when").isPresent()));
        if (item.has(ModuleTrait.SETS_NAMED_VARIABLES)) {
            return;
        }
        var written = new ItemWriter(item)
                .writeNote(
                        "known during the run: needs " + subject, onlyReads ? StepWriter.Effects.NONE : guessEffects());
        item.step = Optional.of(written);
        item.result.set(() -> {
            var missing = written.createMissingResultError();
            if (missing.isPending() || guess.isEmpty()) {
                throw missing;
            }
            return TaskResults.createUnknown(guess.get(), missing.subject());
        });
    }

    /** Makes the variables and facts that the item may set unknown. */
    private void forgetVariables(Optional<ModuleCall> guess, String subject) {
        var unknown = Variable.unknown(subject, item.secrecy.hasPrivateInput());
        var names = item.sources.modules().listAssignedVariables(task);
        names.forEach(name -> item.result.variables.put(name, unknown));
        if (guess.orElse(null) instanceof ModuleCall.Command command) {
            command.fact().ifPresent(name -> item.result.facts.put(name, unknown));
        }
        boolean setsAny = item.has(ModuleTrait.SETS_ANY_VARIABLE);
        if (setsAny || (item.factOwner.isEmpty() && item.createScope().mayHaveFlag("delegate_facts", true))) {
            limits.noteUnreadVariables();
        }
        limits.noteEstimateIf(setsAny
                || task.findControl().isPresent()
                || item.has(ModuleTrait.GATHERS_FACTS)
                || names.stream().anyMatch(name -> name.contains("{")));
    }

    private StepWriter.Effects guessEffects() {
        boolean mayWriteOnController = item.has(ModuleTrait.WRITES_ON_CONTROLLER)
                || task.findInherited("delegate_to").isPresent()
                || ItemWriter.isLocal(item.owner.state.host());
        return new StepWriter.Effects(
                true, mayWriteOnController ? Optional.of(PlaybookFiles.ANYWHERE) : Optional.empty());
    }

    /** Notes that a keyword such as {@code failed_when} needs an unknown value. */
    void noteUnknownJudgment(Evaluation evaluated, String subject) {
        SupportCheck.checkResultKeywords(item.createScope());
        limits.noteEstimateIf(TaskLoop.findControl(task, "break_when").isPresent());
        item.forgetResult(subject, task.findConstantCondition("changed_when").orElse(true));
        if (!evaluated.ignoresErrors()
                && (evaluated.retries() > 0
                        || task.findConstantCondition("failed_when").orElse(true))) {
            item.result.possibleFailure = Optional.of(subject);
        }
    }

    /** Notes that an item fails if the run reaches it. */
    void notePossibleFailure(boolean isIgnored) {
        item.result.possibleFailure = isIgnored ? Optional.empty() : item.doubt();
        if (item.step.isEmpty()) {
            new ItemWriter(item)
                    .writeNote("may fail, depending on " + item.doubt().orElseThrow(), StepWriter.Effects.NONE);
        }
    }

    /** Runs a command for a forecast, if both its author and the user permit that. */
    Optional<StepResult> runProbe(Evaluation evaluated) {
        var reads = item.sources.reads();
        if (evaluated.call() instanceof ModuleCall.Command command
                && evaluated.isSafeInCheckMode()
                && item.sources.reader().allowsCommands()
                && (command.purpose() == ModuleCall.Purpose.PROGRAM
                        || (command.purpose() == ModuleCall.Purpose.REQUEST
                                && command.action().isObservation()))
                && item.doubt().isEmpty()
                && item.condition.trigger().isCertain()
                && !item.isPrivate()) {
            limits.noteEstimate();
            return reads.read(item.getTarget(), command.action())
                    .filter(output -> !output.hasUnmaskedSecret())
                    .map(StepResult::ofRead);
        }
        return Optional.empty();
    }
}
