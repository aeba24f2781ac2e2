package dev.runbook.engine.interpreter.run;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.interpreter.model.Refusals;
import dev.runbook.engine.interpreter.model.Role;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.interpreter.stage.DueHandlers;
import dev.runbook.engine.interpreter.stage.HostStep;
import dev.runbook.engine.interpreter.stage.InheritedHandlers;
import dev.runbook.engine.interpreter.stage.Trigger;
import dev.runbook.engine.interpreter.variables.TaskScope;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.language.expression.MissingValueException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the handlers of a play that a name or a topic notifies.
 *
 * @param takenOver the handler that has replaced an inherited one, by the inherited name and the host
 * @param doubtful in a forecast, the handlers of the roles that the run may not include
 */
record HandlerNotifications(
        PlayScopes scopes, InheritedHandlers inherited, Map<List<String>, Task> takenOver, List<Task> doubtful) {
    /** An inherited handler is identified only by its name, so each play with a handler of that name runs the handler once. */
    HandlerNotifications(PlayScopes scopes, InheritedHandlers inherited) {
        this(scopes, inherited, new HashMap<>(), new ArrayList<>());
    }

    /** Notifies the inherited handlers that a task names, as if the task had made its change again. */
    void takeOverNotifiedBy(TaskRun run) {
        if (!inherited.due().isEmpty()) {
            for (var item : run.items) {
                item.listTopics().forEach(topic -> takeOver(findHandlers(topic, run.state), run.state));
            }
        }
    }

    /** Notifies the other inherited handlers of the play. Returns whether there were any. */
    boolean takeOverRemaining(List<HostState> hosts) {
        int before = takenOver.size();
        hosts.forEach(host -> takeOver(scopes.play().listHandlers(), host));
        return takenOver.size() > before;
    }

    private void takeOver(List<Task> handlers, HostState host) {
        inherited.due().forEach((name, hosts) -> {
            if (!hosts.contains(host.name())) {
                return;
            }
            // The journal of a saved plan has the evaluated name.
            var named = findHandlers(name, host);
            for (var handler : handlers.reversed()) {
                if ((DueHandlers.describe(handler).equals(name) || named.contains(handler))
                        && takenOver.putIfAbsent(List.of(name, host.name()), handler) == null) {
                    host.notifications.put(handler, Trigger.ALWAYS);
                    scopes.sources().stages().dueHandlers().recordTakeover(name, handler, host.name());
                }
            }
        });
    }

    /** Marks an inherited handler as found, unless a task's result decides whether the run reaches the handler. */
    void noteRun(Task handler, HostState host) {
        if (host.doubt.isEmpty() && host.possibleExit.isEmpty() && !doubtful.contains(handler)) {
            inherited.due().keySet().stream()
                    .filter(name -> handler.equals(takenOver.get(List.of(name, host.name()))))
                    .forEach(name -> inherited.markFound(name, host.name()));
        }
    }

    /** As in Ansible, a task notifies the handlers that exist at the next flush, and a handler those that exist now. */
    void add(String topic, Trigger trigger, TaskRun run, boolean isInHandler) {
        var host = run.state;
        var stages = scopes.sources().stages();
        // A role that the forecast could not read may define the handler.
        var handlers = findHandlers(topic, host);
        if (handlers.isEmpty() && !stages.limits().mayUseAnyHost()) {
            var problem = Problem.at(
                    run.task.findInherited("notify").orElseThrow().position(),
                    "unknown-handler",
                    "no handler has the name or the topic \"" + topic + "\"",
                    "define the handler, or correct the name");
            if (scopes.sources().files().findFlag("error_on_missing_handler").orElse(true)) {
                throw Refusals.create(problem);
            }
            stages.problems().report(problem.asWarning());
        }
        recordDue(handlers, trigger, run);
        host.topics.merge(topic, trigger, Trigger::or);
        if (isInHandler) {
            resolveTopics(host);
        }
    }

    /** Records the handlers that are due on a host where a task has succeeded, before a failure elsewhere stops the run. */
    void recordBeforeStop(TaskRun run) {
        run.listNotifications().forEach((topic, trigger) -> recordDue(findHandlers(topic, run.state), trigger, run));
    }

    private void recordDue(List<Task> handlers, Trigger trigger, TaskRun run) {
        var steps = run.items.stream()
                .flatMap(item -> item.result.steps.stream())
                .filter(HostStep::hasKey)
                .toList();
        var due = scopes.sources().stages().dueHandlers();
        handlers.forEach(handler -> due.recordNotification(handler, run.state.name(), trigger, steps));
    }

    /** Turns the topics of a host into notifications of the handlers that exist now. */
    void resolveTopics(HostState host) {
        host.topics.forEach((topic, trigger) ->
                findHandlers(topic, host).forEach(handler -> host.notifications.merge(handler, trigger, Trigger::or)));
        host.topics.clear();
    }

    /** As in Ansible, the last role or block with a handler of some name wins, and the first such handler within it. */
    private List<Task> findHandlers(String topic, HostState host) {
        Optional<Task> byName = Optional.empty();
        var byTopic = new LinkedHashMap<String, Task>();
        for (var handler : scopes.play().listHandlers()) {
            var scope = scopes.create(handler, host);
            var name = handler.find("name").flatMap(value -> tryEvaluate(scope, value));
            var role = handler.findRole().map(Role::name).orElse("");
            Predicate<String> isNotified =
                    text -> Stream.of("", role + " : ", role.substring(role.lastIndexOf('.') + 1) + " : ")
                            .anyMatch(prefix -> topic.equals(prefix + text));
            if (name.filter(isNotified).isPresent()) {
                byName = Optional.of(select(byName.orElse(handler), handler));
            }
            if (handler.find("listen").stream()
                    .flatMap(YamlValue::streamScalars)
                    .anyMatch(each -> isNotified.test(each.text()))) {
                byTopic.merge(name.orElse(handler.own().position().toString()), handler, HandlerNotifications::select);
            }
        }
        return Stream.concat(byName.stream(), byTopic.values().stream()).toList();
    }

    @SuppressWarnings("ReferenceEquality") // Each use of a role has its own handlers, even if the uses are equal.
    private static Task select(Task earlier, Task later) {
        return earlier.findRole().orElse(null) == later.findRole().orElse(null)
                        && listBlocks(earlier).equals(listBlocks(later))
                ? earlier
                : later;
    }

    private static List<YamlValue.Mapping> listBlocks(Task handler) {
        return handler.parents().stream()
                .filter(keys -> keys.keys().contains("block"))
                .toList();
    }

    private static Optional<String> tryEvaluate(TaskScope scope, YamlValue name) {
        try {
            return Optional.of(scope.evaluateText(name));
        } catch (JinjaException | MissingValueException undefined) {
            // As in Ansible, such a handler can be notified only through its topics.
            return Optional.empty();
        }
    }
}
