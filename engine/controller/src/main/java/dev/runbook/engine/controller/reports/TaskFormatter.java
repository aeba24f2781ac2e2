package dev.runbook.engine.controller.reports;

import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.language.TaskStatus;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.TaskRecord;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Renders the result of a task as one line, followed by its changed items, its failures and its messages.
 *
 * @param isDetailed whether to list every host and item, and the output of successful commands
 * @param cause the failure that the result of the run describes, and that is therefore not repeated here
 */
record TaskFormatter(OutputStyle style, boolean isDetailed, Optional<StopCause> cause) {
    private static final String INDENT = "        ";

    /** A larger group of hosts on which nothing has happened is only counted. */
    private static final int MAX_QUIET_HOSTS = 5;

    /** The labels for the status of a task, in the order in which a task's line lists them. */
    private enum Word {
        FAILED("failed"),
        RESCUED("failed (rescued)"),
        IGNORED("failed (ignored)"),
        CHANGED("changed"),
        OK("ok"),
        SKIPPED("skipped");

        private final String text;

        Word(String text) {
            this.text = text;
        }

        static Word of(TaskStatus status, boolean isChanged) {
            return switch (status) {
                case SKIPPED -> SKIPPED;
                case OK -> isChanged ? CHANGED : OK;
                case IGNORED -> IGNORED;
                case RESCUED -> RESCUED;
                case FAILED -> FAILED;
            };
        }

        boolean isQuiet() {
            return this == OK || this == SKIPPED;
        }
    }

    String formatHeading(String name) {
        return style.bold("TASK [" + name + "]");
    }

    List<String> render(TaskResult result) {
        var hostsByWord = new EnumMap<Word, List<String>>(Word.class);
        var hostsByDetail = new LinkedHashMap<String, List<String>>();
        for (var host : result.hosts()) {
            hostsByWord
                    .computeIfAbsent(Word.of(host.status(), host.isChanged()), _ -> new ArrayList<>())
                    .add(host.name() + host.delegates().map(" -> "::concat).orElse(""));
            for (var detail : listDetails(result.task(), host)) {
                hostsByDetail.computeIfAbsent(detail, _ -> new ArrayList<>()).add(host.name());
            }
        }
        var heading = new StringBuilder(formatHeading(result.task().name()));
        hostsByWord.forEach((word, hosts) ->
                heading.append("  ").append(color(word)).append(": ").append(formatHosts(word, hosts)));
        if (isDetailed || !hostsByWord.keySet().stream().allMatch(Word::isQuiet)) {
            heading.append(style.dim("  (" + result.task().location() + ")"));
        }
        var lines = new ArrayList<>(List.of(heading.toString()));
        hostsByDetail.forEach((detail, hosts) -> lines.add(INDENT + String.join(", ", hosts) + ": " + detail));
        for (var host : result.hosts()) {
            host.items().forEach(item -> lines.addAll(renderOutput(host.name(), item)));
        }
        return lines;
    }

    private String formatHosts(Word word, List<String> hosts) {
        return word.isQuiet() && !isDetailed && hosts.size() > MAX_QUIET_HOSTS
                ? hosts.size() + " hosts"
                : String.join(", ", hosts);
    }

    private String color(Word word) {
        return switch (word) {
            case FAILED -> style.red(word.text);
            case RESCUED, IGNORED, CHANGED -> style.yellow(word.text);
            case OK -> style.green(word.text);
            case SKIPPED -> style.cyan(word.text);
        };
    }

    private Set<String> listDetails(TaskRecord task, TaskResult.Host host) {
        var itemsByWord = new EnumMap<Word, List<TaskResult.Item>>(Word.class);
        var reasons = new ArrayList<String>();
        for (var item : host.items()) {
            var word = Word.of(item.status(), item.isChanged());
            if (task.loop() && (isDetailed || !word.isQuiet())) {
                itemsByWord.computeIfAbsent(word, _ -> new ArrayList<>()).add(item);
            }
            if (item.failure().isPresent() && item.status() != TaskStatus.OK && !isCause(host.name(), item)) {
                reasons.add(item.failure().get().summary());
            }
        }
        var details = new LinkedHashSet<String>();
        itemsByWord.forEach((word, items) -> details.add(color(word) + ": " + formatItems(items)));
        details.addAll(reasons);
        return details;
    }

    /** Lists items by their labels. Consecutive items without a label share a range of numbers. */
    private static String formatItems(List<TaskResult.Item> items) {
        var texts = new ArrayList<String>();
        int index = 0;
        while (index < items.size()) {
            var first = items.get(index++);
            int last = first.number();
            while (first.label().isEmpty()
                    && index < items.size()
                    && items.get(index).label().isEmpty()
                    && items.get(index).number() == last + 1) {
                last++;
                index++;
            }
            texts.add(first.label()
                    .orElse(last == first.number() ? "item " + last : "items " + first.number() + "-" + last));
        }
        return String.join(", ", texts);
    }

    private boolean isCause(String host, TaskResult.Item item) {
        if (item.status() != TaskStatus.FAILED || cause.isEmpty()) {
            return false;
        }
        return switch (cause.get()) {
            case StopCause.ActionFailed failed ->
                failed.host().equals(host)
                        || item.failure()
                                .orElseThrow()
                                .summary()
                                .equals(failed.failure().summary());
            case StopCause.TaskFailed failed -> failed.host().equals(Optional.of(host));
            case StopCause.HostLost lost -> lost.host().equals(host);
            case StopCause.LoginFailed _, StopCause.StopRequested _ -> false;
        };
    }

    private List<String> renderOutput(String host, TaskResult.Item item) {
        var lines = new ArrayList<String>();
        // The actions for the files of a tree share a note.
        var notes = new HashSet<String>();
        for (var action : item.actions()) {
            if (action instanceof ActionResult.SuccessResult success
                    && success.note().isPresent()
                    && notes.add(success.note().get())) {
                success.note().get().lines().forEach(line -> lines.add(INDENT + host + ": " + style.yellow(line)));
            }
            if (isDetailed) {
                RunProgressFormatter.renderCommandOutput(action)
                        .forEach(line -> lines.add(INDENT + host + ": " + line.stripLeading()));
            }
        }
        return lines;
    }
}
