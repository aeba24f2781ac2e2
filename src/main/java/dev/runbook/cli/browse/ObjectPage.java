package dev.runbook.cli.browse;

import dev.runbook.browse.History;
import dev.runbook.browse.IndexEntry;
import dev.runbook.cli.terminal.UsageError;
import dev.runbook.etcd.bbolt.BadSnapshot;
import dev.runbook.etcd.objects.ObjectKey;
import dev.runbook.etcd.objects.ObjectManifest;
import dev.runbook.etcd.objects.StoredObject;
import dev.runbook.plan.UnifiedDiff;
import dev.runbook.report.page.Html;
import dev.runbook.step.StepPlan;
import dev.runbook.undelete.Belongings;
import dev.runbook.undelete.Kubectl;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An object: its versions over time, and one of them, or the difference between two. */
record ObjectPage(History history, Kubectl kubectl, AuditLog audit) {
    private static final String LIVE = "live";

    /** Snapshots in a row that have the same version, or none. */
    private record Span(int newest, int oldest, Optional<IndexEntry> version) {}

    String show(PageRequest asked, ObjectManifest.Secrets secrets) throws IOException, BadSnapshot, UsageError {
        var key = asked.text("key");
        var object = ObjectKey.of(key);
        var spans = spans(key);
        int at = asked.place("at", history).orElse(0);
        if (history.find(at, key).isEmpty()) {
            throw new UsageError(history.snapshot(at).name() + " has no " + object + "; search for it");
        }
        var to = asked.text("to");
        var other = asked.place("to", history);
        if (secrets == ObjectManifest.Secrets.SHOWN) {
            audit.note("looked at the values of " + object + " in "
                    + history.snapshot(at).name()
                    + other.map(place -> " and " + history.snapshot(place).name())
                            .orElse(to.equals(LIVE) ? " and live" : ""));
        }
        var yaml = yaml(key, history.value(at, key), secrets);
        var second = to.equals(LIVE)
                ? Optional.of(live(at, key, secrets))
                : other.isPresent()
                        ? Optional.of(yaml(key, history.value(other.get(), key), secrets))
                        : Optional.<String>empty();
        var layout = new Layout();
        return layout.page(object.toString(), () -> {
            layout.section("Versions", () -> {
                versions(layout, key, spans);
                form(layout.html, key, spans, at, to);
            });
            layout.section(
                    second.isEmpty()
                            ? "As of " + time(at)
                            : "From " + time(at) + " to "
                                    + other.map(this::time).orElse("the live one"),
                    () -> {
                        if (object.resource().equals("secrets") && secrets == ObjectManifest.Secrets.HIDDEN) {
                            layout.button(
                                    "Show the values, and note that",
                                    PageRequest.address("object", "key", key, "at", at, "to", to));
                        }
                        second.ifPresentOrElse(
                                after -> difference(layout, yaml, after), () -> layout.text(List.of(yaml)));
                    });
        });
    }

    private List<Span> spans(String key) throws IOException, BadSnapshot {
        var spans = new ArrayList<Span>();
        for (int place = 0; place < history.size(); place++) {
            var version = history.find(place, key);
            spans.add(new Span(
                    place > 0 && spans.getLast().version().equals(version)
                            ? spans.removeLast().newest()
                            : place,
                    place,
                    version));
        }
        return spans;
    }

    private String time(int place) {
        return Layout.time(history.snapshot(place));
    }

    private void versions(Layout layout, String key, List<Span> spans) {
        layout.table(
                List.of("in the backups of", "version", "bring it back"),
                spans.stream()
                        .map(span -> {
                            var when = layout.cell(time(span.oldest())
                                    + (span.oldest() == span.newest() ? "" : " to " + time(span.newest())));
                            return span.version()
                                    .map(version -> List.of(
                                            when,
                                            layout.link(
                                                    "revision " + version.revision(),
                                                    PageRequest.address("object", "key", key, "at", span.newest())),
                                            layout.link(
                                                    "Undelete…",
                                                    PageRequest.address("undelete", "key", key, "at", span.newest()))))
                                    .orElse(List.of(
                                            when,
                                            span.equals(spans.getLast())
                                                    ? layout.cell("not there yet")
                                                    : () -> layout.html.element("span", "deleted", "class", "gone"),
                                            layout.cell("")));
                        })
                        .toList());
    }

    private void form(Html html, String key, List<Span> spans, int at, String to) {
        var versions = new LinkedHashMap<String, String>();
        spans.forEach(span -> span.version()
                .ifPresent(version -> versions.put(Integer.toString(span.newest()), "revision " + version.revision())));
        html.element(
                "form",
                () -> {
                    html.empty("input", "type", "hidden", "name", "key", "value", key);
                    select(html, "from", "at", versions, Integer.toString(at));
                    versions.putFirst(LIVE, "the live one");
                    select(html, "to", "to", versions, to);
                    html.element("button", "Compare");
                },
                "action",
                "./object");
    }

    private static void select(Html html, String label, String name, Map<String, String> options, String chosen) {
        html.element(
                "label",
                () -> html.text(label)
                        .element(
                                "select",
                                () -> options.forEach((value, text) -> html.element(
                                        "option",
                                        text,
                                        "value",
                                        value,
                                        "selected",
                                        value.equals(chosen) ? "selected" : "")),
                                "name",
                                name));
    }

    private static String yaml(String key, byte[] value, ObjectManifest.Secrets secrets) throws IOException {
        return ObjectManifest.yaml(ObjectKey.of(key), StoredObject.of(value), value, secrets);
    }

    private String live(int place, String key, ObjectManifest.Secrets secrets)
            throws IOException, BadSnapshot, UsageError {
        var stored = Belongings.read(history, place, key)
                .orElseThrow(() -> new UsageError(key + " cannot be read whole, so it is not compared"));
        var live = kubectl.get(List.of(stored)).get(stored.toString());
        if (live == null) {
            return "# not in the cluster\n";
        }
        // etcd has it as the key's revision.
        live.fields().withObjectProperty("metadata").remove("resourceVersion");
        return yaml(key, live.fields().toString().getBytes(StandardCharsets.UTF_8), secrets);
    }

    private static void difference(Layout layout, String before, String after) {
        // The first two lines name files.
        var lines = UnifiedDiff.unmasked(new StepPlan.FileDiff("", before, after)).stream()
                .skip(2)
                .toList();
        if (lines.isEmpty()) {
            layout.note("No difference in what is shown.");
            return;
        }
        layout.html.element(
                "pre",
                () -> lines.forEach(line -> layout.html.element(
                        line.startsWith("+") ? "ins" : line.startsWith("-") ? "del" : "span", line + "\n")));
    }
}
