package dev.runbook.engine.interpreter.run;

import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.interpreter.modules.ControlCall;
import dev.runbook.engine.interpreter.stage.EvaluatedTask;
import dev.runbook.engine.interpreter.stage.HostStep;
import dev.runbook.engine.interpreter.stage.StepResult;
import dev.runbook.engine.interpreter.stage.TaskLog;
import dev.runbook.engine.interpreter.variables.TaskLoop;
import dev.runbook.engine.interpreter.variables.TaskScope;
import dev.runbook.engine.language.TaskOrigin;
import dev.runbook.engine.language.TaskStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Describes a task of a playbook on all its hosts, for the output of the run. */
record TaskSummary(Task task, String name, Optional<TaskOrigin.Play> play, List<TaskRun> runs)
        implements TaskLog.Source {
    /** Evaluates the name once for all hosts, as Ansible does. */
    static TaskSummary of(TaskScope firstHost, Optional<TaskOrigin.Play> play, List<TaskRun> runs) {
        var task = firstHost.task();
        boolean mayBePrivate = task.findInherited("no_log").isPresent();
        return new TaskSummary(
                task, mayBePrivate ? task.describe() : new TaskLoop(firstHost).describeTask(), play, runs);
    }

    /** Returns the task with which Ansible begins a play that gathers facts. */
    static TaskLog.Source ofFactGathering(Task keys, Optional<TaskOrigin.Play> play, List<HostState> hosts) {
        var items = List.of(
                new EvaluatedTask.Item(Optional.empty(), Optional.of(TaskStatus.OK), Optional.of(false), List.of()));
        var described = hosts.stream()
                .map(host -> new EvaluatedTask.Host(host.name(), List.of(), List.of(), items))
                .toList();
        return (number, isFinished) -> new EvaluatedTask(
                number,
                "Gathering Facts",
                keys.formatLocation(),
                play,
                /* isLoop= */ false,
                /* isInclude= */ false,
                isFinished,
                described);
    }

    @Override
    public EvaluatedTask describe(int number, boolean isFinished) {
        var hosts = new ArrayList<EvaluatedTask.Host>();
        boolean isInclude = false;
        for (var run : runs) {
            // Ansible neither shows nor counts a handler that has not been notified.
            var notification = run.notification.resolve();
            if (notification.isNever() || (!isFinished && run.items.isEmpty())) {
                continue;
            }
            var items = new ArrayList<EvaluatedTask.Item>();
            for (var item : run.items) {
                items.add(describe(item));
                isInclude |= item.findCall().orElse(null) instanceof ControlCall.Include;
            }
            var delegates = run.items.stream()
                    .map(item -> item.getTarget().name())
                    .distinct()
                    .filter(target -> !target.equals(run.state.name()))
                    .toList();
            hosts.add(new EvaluatedTask.Host(run.state.name(), delegates, listKeys(notification.steps()), items));
        }
        return new EvaluatedTask(
                number, name, task.formatLocation(), play, TaskLoop.hasLoop(task), isInclude, isFinished, hosts);
    }

    private static EvaluatedTask.Item describe(ItemRun item) {
        var result = item.result;
        return new EvaluatedTask.Item(
                // An item can become private after its step has been named.
                result.label.filter(_ -> !item.secrecy.hidesAllValues()),
                result.status.or(() -> item.isSkipped() ? Optional.of(TaskStatus.SKIPPED) : Optional.empty()),
                result.isChanged,
                listKeys(result.steps));
    }

    private static List<StepResult.Key> listKeys(List<HostStep> steps) {
        return steps.stream().filter(HostStep::hasKey).map(HostStep::key).toList();
    }
}
