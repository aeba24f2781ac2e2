package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Checks the names of a runbook's handlers before any host is contacted. The interpreter checks computed names. */
final class HandlerNameCheck {
    private final Consumer<Problem> problems;
    private final Set<String> names = new HashSet<>();
    private final Set<String> topics = new TreeSet<>();
    private final List<Scalar> notifications = new ArrayList<>();
    private boolean hasUnknownHandlers;

    HandlerNameCheck(Consumer<Problem> problems) {
        this.problems = problems;
    }

    /** Checks a play. {@code isIncomplete} says that an invalid step, which may be a handler, has been left out. */
    void check(RunbookPlay play, boolean isIncomplete) {
        play.handlers().forEach(this::addHandler);
        collectNotifications(play.tasks());
        collectNotifications(play.handlers());
        if (isIncomplete || hasUnknownHandlers) {
            return;
        }
        for (var topic : notifications) {
            if (!topic.isNull() && !topic.isTemplate() && !topics.contains(topic.text())) {
                problems.accept(Problem.at(
                        topic.position(),
                        "unknown-handler",
                        "no handler has the name or the topic \"" + topic.text() + "\"",
                        SpellingSuggester.buildSuggestionOrFallback(
                                topic.text(), topics, "define the handler under \"handlers\"")));
            }
        }
    }

    private void addHandler(RunbookPlay.Node node) {
        switch (node) {
            case RunbookPlay.Block block -> {
                hasUnknownHandlers = true;
                problems.accept(Problem.at(
                        block.keys().position(),
                        "not-supported",
                        "a handler cannot be a block or an include",
                        "make each step a handler, and give all of them the same \"listen\" topic"));
            }
            case RunbookPlay.Single(var keys, var step, var _, var _) -> {
                var type = step.call().type();
                if (type.name().matches("meta|checkpoint|commit")) {
                    problems.accept(Problem.at(
                            step.position(),
                            "not-supported",
                            "a handler cannot be a " + type.name() + " step",
                            "move the step to \"steps\""));
                }
                listValues(keys, "listen").forEach(topic -> topics.add(topic.text()));
                topics.add(step.name());
                // A step whose name is missing or not known yet has the name of its type.
                if (step.name().equals(type.name())) {
                    hasUnknownHandlers = true;
                } else if (!names.add(step.name())) {
                    problems.accept(
                            Problem.at(
                                    step.position(),
                                    "duplicate-handler",
                                    "the runbook already has a handler named \"" + step.name() + "\"",
                                    "rename the handler. In a file that is included more than once, put an input into the name"));
                }
            }
        }
    }

    private void collectNotifications(List<RunbookPlay.Node> nodes) {
        for (var node : nodes) {
            switch (node) {
                case RunbookPlay.Single task -> {
                    notifications.addAll(listValues(task.keys(), "notify"));
                    hasUnknownHandlers |= AnsibleContent.includesTasks(task.step());
                }
                case RunbookPlay.Block block -> {
                    notifications.addAll(listValues(block.keys(), "notify"));
                    List.of(block.tasks(), block.rescue(), block.always()).forEach(this::collectNotifications);
                }
            }
        }
    }

    private static List<Scalar> listValues(Mapping keys, String name) {
        return keys.findMappingEntry(name).stream()
                .flatMap(entry -> entry.value().streamScalars())
                .toList();
    }
}
