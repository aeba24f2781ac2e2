package dev.runbook.cli.browse;

import dev.runbook.browse.History;
import dev.runbook.cli.terminal.UsageError;
import dev.runbook.etcd.bbolt.BadSnapshot;
import dev.runbook.etcd.objects.ObjectKey;
import dev.runbook.undelete.Belongings;
import dev.runbook.undelete.Undeletion;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;

/** The steps of {@code runbook undelete}: the plan, and on its button that very plan, once. */
final class UndeletePage {
    private final History history;
    private final HistoryOptions options;
    private final Duration patience;
    private final AuditLog audit;
    private final Map<String, Undeletion> shown = new HashMap<>();

    UndeletePage(History history, HistoryOptions options, Duration patience, AuditLog audit) {
        this.history = history;
        this.options = options;
        this.patience = patience;
        this.audit = audit;
    }

    String plan(PageRequest asked) throws IOException, BadSnapshot {
        var key = asked.text("key");
        var plan = Undeletion.plan(
                Belongings.of(history, asked.place("at", history).orElse(0), key),
                options.kubectl(),
                options.partly,
                options.all);
        var id = PrivateServer.secret();
        shown.clear();
        shown.put(id, plan);
        var layout = new Layout();
        return layout.page(
                "Undelete " + ObjectKey.of(key),
                () -> layout.section("Plan", () -> {
                    layout.text(plan.lines());
                    if (plan.missing().isEmpty()) {
                        layout.note("Nothing of it is missing.");
                    } else {
                        layout.button("Bring back what has a +", PageRequest.address("undelete", "plan", id));
                        layout.note("Nothing was changed yet. The answer waits up to " + patience.toSeconds()
                                + " s for them to be ready.");
                    }
                }));
    }

    String perform(PageRequest asked) throws IOException, UsageError {
        var plan = shown.remove(asked.text("plan"));
        if (plan == null) {
            throw new UsageError("this plan was applied, or another one was made since; open its page again");
        }
        audit.note("brings back " + String.join(", ", plan.missing()));
        var report = new ArrayList<String>();
        boolean done = plan.perform(patience, report::add);
        var layout = new Layout();
        return layout.page(
                done ? "Undeleted" : "Not all is back and ready",
                () -> layout.section("Report", () -> layout.text(report)));
    }
}
