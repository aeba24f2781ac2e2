package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.Sequence;
import dev.runbook.engine.language.inventory.Inventory;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.pattern.HostPattern;
import dev.runbook.engine.language.inventory.pattern.HostPatternParser;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Matches notifications to handlers while a runbook is expanded. The registry knows which steps may notify a handler,
 * and the planner decides which of them do.
 */
final class HandlerRegistry {
    /**
     * An entry under {@code handlers}.
     *
     * @param topics the name of the handler and its {@code listen} topics
     * @param body the step, block or include, without {@code listen}
     * @param context the top level of the file that defines the handler
     */
    record Handler(
            int number,
            Optional<String> name,
            Set<String> topics,
            Mapping body,
            StepExpander.ExpansionContext context) {}

    /** A notification from a step, with the numbers of the handlers for which it is certain to have been flushed. */
    private record Notification(Scalar topic, Step step, int file, Set<Integer> flushed) {}

    private final Inventory inventory;
    private final Consumer<Problem> problems;
    private final List<Handler> handlers = new ArrayList<>();
    private final List<Notification> notifications = new ArrayList<>();
    private final Set<String> knownTopics = new TreeSet<>();
    private final List<Scalar> usedTopics = new ArrayList<>();

    /** Numbers each inclusion of a file, because two inclusions of the same file can have different inputs. */
    private final IdentityHashMap<RunbookFile, Integer> fileNumbers = new IdentityHashMap<>();

    private int handlerCount;
    private boolean hasUnknownNames;

    HandlerRegistry(Inventory inventory, Consumer<Problem> problems) {
        this.inventory = inventory;
        this.problems = problems;
    }

    /** Parses the {@code handlers} section of a file. */
    List<Handler> read(StepExpander.ExpansionContext context, InputExpressionResolver resolver) {
        var root = YamlMappingReader.withoutExpressions(context.file().root(), "a runbook", problems);
        var section = root.find("handlers");
        if (!(section.orElse(null) instanceof Sequence list)) {
            section.ifPresent(other ->
                    root.reportWrongType(other, "\"handlers\" must be a list", "start each handler with a dash (-)"));
            return List.of();
        }
        var found = new ArrayList<Handler>();
        var names = new HashSet<String>();
        for (var item : list.items()) {
            if (!(item instanceof Mapping mapping)) {
                root.reportWrongType(item, "a handler must be a mapping", "");
                continue;
            }
            var keys = new YamlMappingReader(mapping, "a handler", Optional.of(resolver), problems);
            var name = keys.readString("name").map(Scalar::text);
            hasUnknownNames |= name.isEmpty() && keys.has("name");
            if (!keys.has("name") && !keys.has("listen")) {
                problems.accept(Problem.at(
                        mapping.position(),
                        "missing-field",
                        "no step can notify this handler",
                        "add \"name\" or \"listen\". For a file of handlers, list them under \"handlers\" in"
                                + " an included file"));
            } else if (name.isPresent() && !names.add(name.get())) {
                problems.accept(Problem.at(
                        mapping.position(),
                        "duplicate-handler",
                        "this file already has a handler named \"" + name.get() + "\"",
                        "rename the handler. To run both handlers, give them the same \"listen\" topic"));
            }
            var topics = Stream.concat(
                            name.stream(), keys.readStrings("listen").stream().map(Scalar::text))
                    .collect(Collectors.toSet());
            knownTopics.addAll(topics);
            var body = new Mapping(
                    mapping.position(),
                    mapping.entries().stream()
                            .filter(entry -> !entry.name().equals("listen"))
                            .toList());
            found.add(new Handler(handlerCount++, name, topics, body, context));
        }
        return found;
    }

    /** Adds handlers. Like those of an Ansible role, the handlers of included files run before the runbook's own. */
    void register(List<Handler> added) {
        handlers.addAll(added);
        handlers.sort(Comparator.comparing(
                handler -> handler.context().file().includedBy().isEmpty()));
    }

    /** Returns the handlers in the order in which they run. */
    List<Handler> listHandlers() {
        return List.copyOf(handlers);
    }

    /** Records names under {@code notify}, so that {@link #reportUnknownTopics} checks them even if their step never runs. */
    void recordUsedTopics(List<Scalar> topics) {
        usedTopics.addAll(topics);
    }

    void addNotifications(Step step, List<Scalar> topics, RunbookFile file) {
        topics.forEach(topic -> notifications.add(new Notification(topic, step, identify(file), new HashSet<>())));
    }

    private int identify(RunbookFile file) {
        return fileNumbers.computeIfAbsent(file, _ -> fileNumbers.size());
    }

    /** Returns the steps that may have notified a handler, and drops the notifications that the flush covers completely. */
    List<Step> takeNotifiers(Handler handler, HostPattern hosts, Optional<StepWhenCondition> when) {
        var pending = listPending(handler);
        pending.stream()
                .filter(each -> covers(hosts, each.step().hosts()) && isImpliedBy(when, each.step()))
                .forEach(each -> each.flushed().add(handler.number()));
        return pending.stream().map(Notification::step).toList();
    }

    private List<Notification> listPending(Handler handler) {
        return notifications.stream()
                .filter(each -> !each.flushed().contains(handler.number()) && reaches(each, handler))
                .toList();
    }

    /** Of several handlers with one name, a notification reaches the one in its own file, or else the last one. */
    private boolean reaches(Notification notification, Handler handler) {
        var topic = notification.topic().text();
        return handler.topics().contains(topic)
                && (handler.name().isEmpty()
                        || handler.number()
                                == handlers.stream()
                                        .filter(other -> other.name().equals(handler.name())
                                                && other.topics().contains(topic))
                                        .reduce((first, second) ->
                                                identify(first.context().file()) == notification.file()
                                                        ? first
                                                        : second)
                                        .orElseThrow()
                                        .number());
    }

    private boolean covers(HostPattern outer, HostPattern inner) {
        return outer.equals(HostPattern.all()) || listHostNames(outer).containsAll(listHostNames(inner));
    }

    private List<String> listHostNames(HostPattern pattern) {
        return pattern.select(inventory).hosts().stream()
                .map(InventoryHost::name)
                .toList();
    }

    /** Returns whether a condition holds wherever the step runs, because the step inherits that condition. */
    private static boolean isImpliedBy(Optional<StepWhenCondition> condition, Step step) {
        var own = step.when();
        while (!own.equals(condition) && own.orElse(null) instanceof StepWhenCondition.NestedCondition nested) {
            own = Optional.of(nested.outer());
        }
        return condition.isEmpty()
                || own.equals(condition)
                || step.handler().flatMap(HandlerCall::when).equals(condition);
    }

    /** Returns the flushed hosts on which one of the steps runs, or empty if there are none. */
    Optional<HostPattern> findNotifiedHosts(List<Step> notifiers, HostPattern flushed) {
        var patterns = notifiers.stream().map(Step::hosts).distinct().toList();
        return patterns.stream()
                .filter(pattern ->
                        covers(flushed, pattern) && patterns.stream().allMatch(other -> covers(pattern, other)))
                .findFirst()
                .or(() -> {
                    var names = patterns.stream()
                            .flatMap(pattern -> listHostNames(pattern).stream())
                            .distinct()
                            .filter(name -> flushed.equals(HostPattern.all())
                                    || listHostNames(flushed).contains(name))
                            .toList();
                    return names.isEmpty()
                            ? Optional.empty()
                            : new HostPatternParser(problems).parseArgument(String.join(",", names));
                });
    }

    void reportUnknownTopics() {
        usedTopics.stream()
                .filter(topic -> !hasUnknownNames && !knownTopics.contains(topic.text()))
                .forEach(topic -> problems.accept(Problem.at(
                        topic.position(),
                        "unknown-handler",
                        "no handler has the name or the topic \"" + topic.text() + "\"",
                        SpellingSuggester.buildSuggestionOrFallback(
                                topic.text(), knownTopics, "define the handler under \"handlers\""))));
    }

    /** Reports the notifications that remain after the last flush, which Ansible would drop silently. */
    void reportPendingNotifications() {
        handlers.stream()
                .flatMap(handler -> listPending(handler).stream())
                .map(Notification::topic)
                .forEach(topic -> problems.accept(Problem.at(
                        topic.position(),
                        "handler-order",
                        "\"" + topic.text() + "\" would be notified after its last chance to run",
                        "define each handler after the handlers that notify it")));
    }
}
