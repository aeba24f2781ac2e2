package dev.runbook.cli.browse;

import dev.runbook.browse.DatedSnapshot;
import dev.runbook.report.page.Document;
import dev.runbook.report.page.Html;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/** What the pages are made of. They have no script: links and forms work by keyboard as they are. */
final class Layout {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

    final Html html = new Html();

    static String time(DatedSnapshot snapshot) {
        return TIME.format(snapshot.taken());
    }

    String page(String title, Runnable content) {
        html.element(
                "div",
                () -> {
                    html.element(
                            "header",
                            () -> html.element("a", "Backups of etcd", "href", "./")
                                    .element("h1", title));
                    html.element("main", content);
                },
                "class",
                "browse");
        return Document.served(title, html);
    }

    void section(String title, Runnable content) {
        html.element("section", () -> {
            html.element("h2", title);
            content.run();
        });
    }

    void table(List<String> heads, List<List<Runnable>> rows) {
        html.element("table", () -> {
            html.element(
                    "thead",
                    () -> html.element("tr", () -> heads.forEach(head -> html.element("th", head, "scope", "col"))));
            html.element(
                    "tbody",
                    () -> rows.forEach(row -> html.element("tr", () -> row.forEach(cell -> html.element("td", cell)))));
        });
    }

    Runnable cell(Object text) {
        return () -> html.text(text.toString());
    }

    /** On a narrow screen it breaks behind a slash. */
    Runnable link(String text, String address) {
        var parts = List.of(text.split("(?<=/)", -1));
        return () ->
                html.element("a", () -> parts.forEach(part -> html.text(part).empty("wbr")), "href", address);
    }

    void button(String text, String address) {
        html.element("form", () -> html.element("button", text), "method", "post", "action", address);
    }

    void note(String text) {
        html.element("p", text, "class", "note");
    }

    void text(List<String> lines) {
        html.element("pre", String.join("\n", lines));
    }
}
