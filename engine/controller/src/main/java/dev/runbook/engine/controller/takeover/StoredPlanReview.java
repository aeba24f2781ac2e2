package dev.runbook.engine.controller.takeover;

import dev.runbook.engine.runtime.execute.RunOwnershipTransfer.StepProgress;
import dev.runbook.engine.runtime.journal.HostPlanFile.StoredPlan;
import dev.runbook.engine.runtime.journal.RunPlan;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Function;

/** Describes a plan that was read from the hosts to the operator who is about to take over its run. */
record StoredPlanReview(StoredPlan stored, Function<RunPlan.Step, StepProgress> progress) {
    /** Returns a heading, and a line for each step that is not skipped. */
    List<String> describePlan() {
        var lines = new ArrayList<>(List.of("The hosts store this plan for run "
                + stored.began().run() + " (" + stored.began().runbook() + "):"));
        for (var step : stored.planned().plan().steps()) {
            if (!step.actions().isEmpty()) {
                lines.add("  " + step.describe() + " on "
                        + String.join(", ", step.actions().keySet())
                        + (progress.apply(step) == StepProgress.FINISHED ? ": has run" : ""));
            }
        }
        return lines;
    }

    /** Returns the steps that only the machine that started the run has, and whether they have run. */
    List<String> listOmittedSteps(boolean includesFinally) {
        var lines = new LinkedHashSet<String>();
        for (var step : stored.planned().plan().steps()) {
            if (step.actions().keySet().stream().anyMatch(step::isOmittedOn)) {
                lines.add(step.describe()
                        + switch (progress.apply(step)) {
                            case FINISHED -> ": has run";
                            case NOT_STARTED -> ": has not run";
                            case UNKNOWN -> ": may have run; the hosts cannot tell";
                        });
            }
        }
        if (includesFinally) {
            for (var action :
                    stored.began().call().supplementaryPlanDataOrEmpty().finalActions()) {
                lines.add("finally: " + action.step()
                        + ": has not run, unless the previous process has printed its result");
            }
        }
        return List.copyOf(lines);
    }
}
