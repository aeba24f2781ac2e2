package dev.runbook.engine.interpreter.run;

import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleTrait;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.interpreter.model.PlayNode;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.interpreter.model.TaskModules;
import dev.runbook.engine.interpreter.modules.ControlCall;
import dev.runbook.engine.interpreter.variables.TaskScope;
import dev.runbook.engine.language.StepWhenCondition.TaskCondition;
import dev.runbook.engine.language.TaskOrigin;
import dev.runbook.engine.language.TaskSyntax;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the guards of a task, which are the reading tasks whose results may decide whether the task runs. It follows the
 * names in the text, because an evaluation ends at the first value that is not known yet. It may find too many guards.
 */
final class GuardTracker {
    private static final Pattern WORD = Pattern.compile("\\w+");

    private final TaskModules modules;

    private final Map<String, Set<TaskOrigin>> readsByVariable = new HashMap<>();

    /** The guards of the open includes, and of the tasks that could have ended the play. */
    private final Set<TaskOrigin> inherited = new HashSet<>();

    /** The lists of tasks that are running, which are searched for the uses of a result. */
    private final Deque<List<PlayNode>> openLists = new ArrayDeque<>();

    GuardTracker(TaskModules modules) {
        this.modules = modules;
    }

    /** Returns the reads on which the conditions and the loop of a task rest. */
    Set<TaskOrigin> listGuards(Task task, TaskScope scope, boolean hasUnreadTasks) {
        var deciding = new ArrayList<>(task.listConditions());
        for (var entry : task.own().entries()) {
            if (entry.name().equals("loop") || entry.name().startsWith("with_")) {
                deciding.add(entry.value());
            }
        }
        var guards = listReads(deciding, scope);
        guards.addAll(inherited);
        if (hasUnreadTasks && !deciding.isEmpty()) {
            guards.add(TaskCondition.ANY_READ);
        }
        return guards;
    }

    private Set<TaskOrigin> listReads(List<YamlValue> values, TaskScope scope) {
        var reads = new HashSet<TaskOrigin>();
        var seen = new HashSet<String>();
        var open = new ArrayDeque<>(values);
        while (!open.isEmpty() && !readsByVariable.isEmpty()) {
            for (var scalar : open.pop().streamScalars().toList()) {
                for (var match = WORD.matcher(scalar.text()); match.find(); ) {
                    if (seen.add(match.group())) {
                        reads.addAll(readsByVariable.getOrDefault(match.group(), Set.of()));
                        scope.findDefinition(match.group()).ifPresent(open::add);
                    }
                }
            }
        }
        return reads;
    }

    /**
     * Notes the variables that a task has set.
     *
     * @param name the name that the steps of the task have
     * @param alwaysFails whether the task fails unless it is skipped
     */
    void record(Task task, String name, TaskScope scope, List<TaskRun> runs, boolean alwaysFails) {
        var variables = new HashSet<String>();
        task.findRegister().ifPresent(variables::add);
        boolean isRead = !task.findConstantCondition("changed_when").orElse(true) || hasArgument(task, "read_only");
        boolean mayEndPlay = alwaysFails || hasArgument(task, "that") || isCheck(task);
        for (var run : runs) {
            for (var item : run.items) {
                variables.addAll(item.result.facts.keySet());
                variables.addAll(item.result.variables.keySet());
                var call = item.findCall().orElse(null);
                isRead |= call instanceof ModuleCall.Command command
                        ? command.action().isObservation()
                        : task.findRegister().isPresent()
                                && item.result.steps.stream()
                                        .anyMatch(step -> step.content().isReadOnly());
                mayEndPlay |= call instanceof ControlCall.Meta(var action) && action.startsWith("end_");
            }
        }
        if (variables.isEmpty() && !mayEndPlay) {
            return;
        }
        var sources = new ArrayList<>(task.listConditions());
        sources.add(task.own());
        var reads = listReads(sources, scope);
        if (isRead) {
            reads.add(new TaskOrigin(name, task.formatLocation()));
        }
        if (mayEndPlay) {
            inherited.addAll(reads);
        }
        if (!reads.isEmpty()) {
            variables.forEach(variable -> readsByVariable
                    .computeIfAbsent(variable, _ -> new HashSet<>())
                    .addAll(reads));
        }
    }

    /** Returns whether a task may exist only to fail the play, such as a command whose result no other task uses. */
    private boolean isCheck(Task task) {
        if (task.findConstantCondition("ignore_errors").orElse(false)) {
            return false;
        }
        return task.find("failed_when").isPresent()
                ? task.findConstantCondition("failed_when").orElse(true)
                : (!task.findConstantCondition("changed_when").orElse(true)
                                || (task.findRegister().isPresent() && hasArgument(task, "read_only")))
                        && !hasUsedResult(task);
    }

    /**
     * Searches the play and the open task files. A result that only a message, a template or a later play uses counts
     * as unused.
     */
    private boolean hasUsedResult(Task task) {
        var variable = task.findRegister().orElse(null);
        if (variable == null) {
            return false;
        }
        var name = Pattern.compile("\\b" + Pattern.quote(variable) + "\\b");
        var own = task.own().streamScalars().map(YamlValue::position).toList();
        return Stream.concat(task.parents().stream(), openLists.stream().flatMap(GuardTracker::streamTasks))
                .flatMap(this::streamScalarsOutsideReports)
                .anyMatch(scalar -> scalar.text().contains(variable)
                        && name.matcher(scalar.text()).find()
                        && !own.contains(scalar.position()));
    }

    private Stream<YamlValue.Scalar> streamScalarsOutsideReports(YamlValue value) {
        return switch (value) {
            case YamlValue.Scalar scalar -> Stream.of(scalar);
            case YamlValue.Sequence(var _, var items) -> items.stream().flatMap(this::streamScalarsOutsideReports);
            case YamlValue.Mapping(var _, var entries) ->
                entries.stream()
                                .anyMatch(entry -> modules.has(
                                        TaskSyntax.removeCollection(entry.name()), ModuleTrait.ONLY_REPORTS))
                        ? Stream.empty()
                        : entries.stream().flatMap(entry -> streamScalarsOutsideReports(entry.value()));
        };
    }

    static Stream<YamlValue.Mapping> streamTasks(List<PlayNode> nodes) {
        return nodes.stream().flatMap(node -> switch (node) {
            case PlayNode.Single(var task) ->
                Stream.concat(task.parents().stream().skip(1), Stream.of(task.own()));
            case PlayNode.Block(var _, var tasks, var rescue, var always) ->
                Stream.of(tasks, rescue, always).flatMap(GuardTracker::streamTasks);
            case PlayNode.RoleRun role -> streamTasks(role.tasks());
            case PlayNode.RunbookStep step -> streamTasks(List.of(step.node()));
            case PlayNode.Batches batches -> streamTasks(List.of(batches.node()));
        });
    }

    /** Runs the work that executes a list of tasks. */
    void runList(List<PlayNode> nodes, Runnable work) {
        openLists.push(nodes);
        try {
            work.run();
        } finally {
            openLists.pop();
        }
    }

    private static boolean hasArgument(Task task, String name) {
        return task.getCall().value() instanceof YamlValue.Mapping arguments
                && arguments.findMappingEntry(name).isPresent();
    }

    /** Runs the tasks of a dynamic include, which do not inherit its conditions. */
    void runGuardedBy(Set<TaskOrigin> guards, Runnable work) {
        var added = guards.stream().filter(inherited::add).toList();
        try {
            work.run();
        } finally {
            added.forEach(inherited::remove);
        }
    }
}
