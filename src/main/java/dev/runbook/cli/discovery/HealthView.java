package dev.runbook.cli.discovery;

import dev.runbook.cli.snapshot.HumanText;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.health.MemberHealth;
import dev.runbook.health.Sign;
import dev.runbook.health.Suspect;
import dev.runbook.report.line.CareLine;
import dev.runbook.report.live.LiveRow;
import dev.runbook.text.Sizes;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;

/** Members side by side, and the suspects below them. */
record HealthView(List<MemberHealth> members) {
    /** @param again whether the next one takes its place */
    void show(Terminal terminal, boolean again) {
        if (terminal.json()) {
            members.forEach(member -> terminal.emit(line(member)));
            Suspect.among(members)
                    .forEach(found -> terminal.emit(
                            new CareLine.Suspect(found.host(), found.cause(), found.evidence(), found.remedy())));
        } else if (again && terminal.isLive()) {
            terminal.show(rows -> lines().stream()
                    .limit(rows)
                    .map(text -> new LiveRow(text, "", "", "", LiveRow.Tone.PLAIN))
                    .toList());
        } else {
            terminal.lines(lines());
        }
    }

    private List<String> lines() {
        var rows = new ArrayList<List<String>>();
        rows.add(Stream.concat(
                        Stream.of(""),
                        members.stream().map(member -> member.host() + (member.leads() ? " (leader)" : "")))
                .toList());
        for (var sign : Sign.values()) {
            rows.add(row(
                    sign.label(), member -> member.of(sign).map(sign::format).orElse("-")));
        }
        rows.add(row("database", member -> Sizes.of(member.databaseBytes())));
        rows.add(row("disk free", member -> Sizes.of(member.freeBytes())));
        rows.add(row("leader changes", member -> Long.toString(member.leaderChanges())));
        var lines = new ArrayList<>(HumanText.columns(rows));
        lines.add("");
        var suspects = Suspect.among(members);
        suspects.forEach(suspect -> lines.addAll(List.of("Suspect " + suspect.describe(), "  = " + suspect.remedy())));
        if (suspects.isEmpty()) {
            lines.add("No member stands out.");
        }
        lines.addAll(Suspect.ofAll(members));

        return lines;
    }

    private List<String> row(String label, Function<MemberHealth, String> cell) {
        return Stream.concat(
                        Stream.of(label),
                        members.stream().map(member -> member.silence().isPresent() ? "-" : cell.apply(member)))
                .toList();
    }

    private static CareLine line(MemberHealth member) {
        Function<Sign, OptionalLong> whole =
                sign -> member.of(sign).stream().mapToLong(Math::round).findFirst();
        return new CareLine.Health(
                member.host(),
                member.silence(),
                member.leads(),
                member.leaderChanges(),
                member.databaseBytes(),
                member.freeBytes(),
                whole.apply(Sign.FSYNC),
                whole.apply(Sign.COMMIT),
                whole.apply(Sign.ROUND_TRIP),
                whole.apply(Sign.PEERS_LOST),
                whole.apply(Sign.PROCESSOR_WAIT),
                whole.apply(Sign.CLOCK),
                whole.apply(Sign.ALARMS),
                whole.apply(Sign.QUOTA_USED));
    }
}
