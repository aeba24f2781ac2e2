package dev.runbook.cli.browse;

import dev.runbook.browse.History;
import dev.runbook.browse.IndexEntry;
import dev.runbook.browse.Search;
import dev.runbook.etcd.bbolt.BadSnapshot;
import dev.runbook.report.page.Html;
import dev.runbook.text.Sizes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The search with what it finds; before one, the backups over time and the kinds in one of them. */
record SearchPage(History history, List<String> leftOut) {
    private static final int MOST = 200;

    String show(PageRequest asked) throws IOException, BadSnapshot {
        var search = new Search(
                asked.text("kind"),
                asked.text("namespace"),
                asked.text("name"),
                asked.text("label"),
                asked.text("text"),
                !asked.text("deleted").isEmpty());
        var layout = new Layout();
        var below = search.isEmpty()
                ? List.of(
                        timeline(layout),
                        kinds(layout, asked.place("at", history).orElse(0)))
                : List.of(results(layout, search));
        return layout.page("Search " + history.size() + (history.size() == 1 ? " backup" : " backups"), () -> {
            leftOut.forEach(why -> layout.html.element("p", why, "class", "evidence warning"));
            form(layout.html, asked, search.isEmpty() && asked.text("at").isEmpty());
            layout.note(
                    "A text is searched in the backups themselves, which takes longer, and not in Secrets. Times are"
                            + " UTC.");
            below.forEach(Runnable::run);
        });
    }

    private static void form(Html html, PageRequest asked, boolean focus) {
        html.element(
                "form",
                () -> {
                    for (var field : List.of("name", "kind", "namespace", "label", "text")) {
                        html.element(
                                "label",
                                () -> html.text(field)
                                        .empty(
                                                "input",
                                                "name",
                                                field,
                                                "value",
                                                asked.text(field),
                                                "autocapitalize",
                                                "none",
                                                "autofocus",
                                                focus && field.equals("name") ? "autofocus" : ""));
                    }
                    html.element(
                            "label",
                            () -> html.empty(
                                            "input",
                                            "type",
                                            "checkbox",
                                            "name",
                                            "deleted",
                                            "checked",
                                            asked.text("deleted"))
                                    .text(" deleted only"),
                            "class",
                            "choice");
                    html.element("button", "Search");
                },
                "action",
                "./",
                "role",
                "search");
    }

    private Runnable results(Layout layout, Search search) throws IOException, BadSnapshot {
        var rows = new ArrayList<List<Runnable>>();
        for (var found : search.in(history, MOST)) {
            var key = found.entry().key();
            boolean gone = history.find(0, key).isEmpty();
            rows.add(List.of(
                    layout.link(
                            found.entry().object().toString(),
                            PageRequest.address("object", "key", key, "at", found.place())),
                    layout.cell(Layout.time(history.snapshot(found.place()))),
                    () -> layout.html.element("span", gone ? "deleted" : "there", "class", gone ? "gone" : "")));
        }
        return () -> layout.section(
                rows.size() == MOST ? "The first " + MOST + " objects" : rows.size() + " found",
                () -> layout.table(List.of("object", "last found", "in the newest"), rows));
    }

    private Runnable timeline(Layout layout) throws IOException, BadSnapshot {
        var sizes = new ArrayList<LongSummaryStatistics>();
        for (int place = 0; place < history.size(); place++) {
            sizes.add(history.index(place).stream().collect(Collectors.summarizingLong(IndexEntry::bytes)));
        }
        var largest = Long.toString(
                sizes.stream().mapToLong(LongSummaryStatistics::getSum).max().orElse(1));
        var rows = IntStream.range(0, sizes.size())
                .mapToObj(place -> {
                    var own = sizes.get(place);
                    long more = own.getCount()
                            - sizes.get(Math.min(place + 1, sizes.size() - 1)).getCount();
                    return List.<Runnable>of(
                            layout.link(
                                    Layout.time(history.snapshot(place)),
                                    PageRequest.address("", "at", place) + "#kinds"),
                            layout.cell(own.getCount() + change(more, Long.toString(Math.abs(more)))),
                            () -> layout.html
                                    .element(
                                            "progress",
                                            "",
                                            "value",
                                            Long.toString(own.getSum()),
                                            "max",
                                            largest,
                                            "aria-hidden",
                                            "true")
                                    .text(" " + Sizes.of(own.getSum())));
                })
                .toList();
        return () -> layout.section(
                "Backups, each beside the one before", () -> layout.table(List.of("taken", "objects", "size"), rows));
    }

    private Runnable kinds(Layout layout, int place) throws IOException, BadSnapshot {
        var now = byKind(place);
        var oldest = byKind(history.size() - 1);
        oldest.keySet().forEach(kind -> now.putIfAbsent(kind, new LongSummaryStatistics()));
        var rows = now.entrySet().stream()
                .sorted(Comparator.comparingLong(kind -> -kind.getValue().getSum()))
                .map(kind -> {
                    var own = kind.getValue();
                    var before = oldest.getOrDefault(kind.getKey(), new LongSummaryStatistics());
                    long more = own.getCount() - before.getCount();
                    long grown = own.getSum() - before.getSum();
                    return List.of(
                            kind.getKey().isEmpty()
                                    ? layout.cell("other keys")
                                    : layout.link(kind.getKey(), PageRequest.address("", "kind", kind.getKey())),
                            layout.cell(own.getCount() + change(more, Long.toString(Math.abs(more)))),
                            layout.cell(Sizes.of(own.getSum()) + change(grown, Sizes.of(Math.abs(grown)))));
                })
                .toList();
        return () -> layout.html.element(
                "div",
                () -> layout.section(
                        "Kinds in " + history.snapshot(place).name() + ", beside the oldest backup",
                        () -> layout.table(List.of("kind", "objects", "size"), rows)),
                "id",
                "kinds");
    }

    private Map<String, LongSummaryStatistics> byKind(int place) throws IOException, BadSnapshot {
        return history.index(place).stream()
                .collect(Collectors.groupingBy(
                        entry -> entry.object().resource(),
                        TreeMap::new,
                        Collectors.summarizingLong(IndexEntry::bytes)));
    }

    private static String change(long by, String amount) {
        return by == 0 ? "" : " (" + (by > 0 ? "+" : "−") + amount + ")";
    }
}
