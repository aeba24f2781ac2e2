package dev.runbook.cli.snapshot;

import dev.runbook.etcd.aftercare.Consequence;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Consequences of a restore as text. */
public final class AftercareText {
    /** Names in a line; the rest is counted. */
    private static final int NAMED = 6;

    private AftercareText() {}

    /** Three lines for each consequence: the objects, what happens, and what to do. Empty where there is none. */
    public static List<String> lines(Map<Consequence, List<String>> consequences) {
        var lines = new ArrayList<String>();
        if (!consequences.isEmpty()) {
            lines.add("What a restore of this snapshot leaves to do:");
        }
        consequences.forEach((consequence, names) -> {
            var some = String.join(", ", names.subList(0, Math.min(NAMED, names.size())));
            int more = names.size() - NAMED;
            lines.add("  " + consequence.what() + ": " + some + (more > 0 ? " and " + more + " more" : ""));
            lines.add("    " + consequence.why());
            lines.add("    next: " + consequence.next());
        });
        return lines;
    }

    /** One line for each: how many objects, and what to do, since some of that must be done before the restore. */
    public static List<String> overview(Map<Consequence, List<String>> consequences) {
        return consequences.entrySet().stream()
                .map(each -> "  " + each.getKey().what() + " ("
                        + each.getValue().size() + "): " + each.getKey().next())
                .toList();
    }
}
