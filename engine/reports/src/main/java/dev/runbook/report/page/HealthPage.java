package dev.runbook.report.page;

import dev.runbook.health.MemberHealth;
import dev.runbook.health.Sign;
import dev.runbook.health.Suspect;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/** The health of members over the time watched: a row of small plots for each sign, all of a row on one scale. */
public final class HealthPage {
    private static final int WIDTH = 200;
    private static final int HEIGHT = 48;

    private final Html html = new Html();
    private final List<List<MemberHealth>> moments;

    private HealthPage(List<List<MemberHealth>> moments) {
        this.moments = moments;
    }

    /**
     * The page.
     *
     * @param members over the time that the verdict is of
     * @param moments the same from each look to the next, between these times
     */
    public static String of(List<MemberHealth> members, List<List<MemberHealth>> moments, Instant from, Instant to) {
        var page = new HealthPage(moments);
        var html = page.html;
        var sections = new Sections(html);
        var figures = new LinkedHashMap<String, String>();
        figures.put("watched from", TimeText.of(from));
        figures.put("for", TimeText.of(Duration.between(from, to)));
        figures.put("dashed", "the limit");
        sections.header(verdict(members), "Health of etcd's members", figures, false);
        html.element("main", () -> {
            for (var sign : Sign.values()) {
                sections.section(
                        sign.name(),
                        sign.label(),
                        () -> html.element(
                                "div", () -> members.forEach(member -> page.plot(sign, member)), "class", "plots"));
            }
        });
        return Document.of("Health of etcd's members", html);
    }

    private static Verdict verdict(List<MemberHealth> members) {
        var suspects = Suspect.among(members);
        var general = String.join(" ", Suspect.ofAll(members));
        return suspects.isEmpty()
                ? new Verdict(
                        general.isEmpty() ? Verdict.Tone.GOOD : Verdict.Tone.WARNING,
                        "No member stands out",
                        general,
                        List.of())
                : new Verdict(
                        Verdict.Tone.BAD,
                        "Suspect: "
                                + suspects.stream()
                                        .map(Suspect::host)
                                        .distinct()
                                        .collect(Collectors.joining(", ")),
                        general,
                        suspects.stream()
                                .map(suspect -> new Verdict.Next(suspect.describe() + ": " + suspect.remedy(), ""))
                                .toList());
    }

    private void plot(Sign sign, MemberHealth member) {
        double top = moments.stream()
                .flatMap(List::stream)
                .flatMap(each -> each.of(sign).stream())
                .reduce(Math.max(1, sign.limit()), Math::max);
        var path = new StringBuilder();
        boolean drawing = false;
        for (int index = 0; index < moments.size(); index++) {
            var value = moments.get(index).stream()
                    .filter(each -> each.host().equals(member.host()))
                    .findFirst()
                    .flatMap(each -> each.of(sign));
            if (value.isPresent()) {
                path.append(drawing ? 'L' : 'M')
                        .append(WIDTH * index / moments.size())
                        .append(' ')
                        .append(height(value.get() / top))
                        .append('H')
                        .append(WIDTH * (index + 1) / moments.size());
            }
            drawing = value.isPresent();
        }
        var caption = member.host() + ": " + member.of(sign).map(sign::format).orElse("not measured");
        html.element("figure", () -> {
            html.element(
                    "svg",
                    () -> html.empty("path", "class", "limit", "d", "M0 " + height(sign.limit() / top) + "H" + WIDTH)
                            .empty("path", "d", path.toString()),
                    "viewBox",
                    "0 0 " + WIDTH + " " + HEIGHT,
                    "preserveAspectRatio",
                    "none",
                    "role",
                    "img",
                    "aria-label",
                    caption);
            html.element("figcaption", caption);
        });
    }

    private static long height(double part) {
        return Math.round(HEIGHT - 4 - (HEIGHT - 8) * part);
    }
}
