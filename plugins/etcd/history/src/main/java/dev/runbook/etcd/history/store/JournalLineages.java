package dev.runbook.etcd.history.store;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.PathAction;
import dev.runbook.engine.controller.store.RunIdentityGenerator;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.etcd.cluster.lineage.ClusterRecord;
import dev.runbook.etcd.cluster.lineage.Lineage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/** Reads the cluster records that runs have written, for the case that the hosts with those records are down. */
public final class JournalLineages {
    private JournalLineages() {}

    /** Returns the records of the committed or successful runs on real hosts. A damaged journal counts up to the damage. */
    public static List<Lineage> read(RunStore store) throws IOException {
        var found = new LinkedHashSet<Lineage>();
        for (var run : store.listRuns()) {
            if (RunIdentityGenerator.isSimulatedRunId(run) || !mentionsRecords(store.journalPath(run))) {
                continue;
            }
            var events = store.readEventsBeforeCorruption(run);
            var written = new ArrayList<Lineage>();
            for (var event : events) {
                if (event instanceof RunEvent.StepIntended step) {
                    step.actions()
                            .values()
                            .forEach(actions ->
                                    actions.forEach(action -> parse(action).ifPresent(written::add)));
                }
            }
            if (events.stream().anyMatch(JournalLineages::isFinal)) {
                found.addAll(written);
            }
        }
        return List.copyOf(found);
    }

    /** A controller may have the journals of thousands of backups, which would take seconds to parse. */
    private static boolean mentionsRecords(Path journal) throws IOException {
        return Files.isRegularFile(journal)
                && Files.readString(journal, StandardCharsets.ISO_8859_1).contains(ClusterRecord.PATH);
    }

    /** The run that records a choice has no commit step. It is final once it has succeeded. */
    private static boolean isFinal(RunEvent event) {
        return event instanceof RunEvent.RunCommitted
                || (event instanceof RunEvent.RunEnded ended && ended.ending() == RunEvent.ExitState.SUCCEEDED);
    }

    private static Optional<Lineage> parse(Action action) {
        return action instanceof PathAction write
                        && write.path().equals(ClusterRecord.PATH)
                        && write.goal() instanceof PathAction.Text text
                ? text.content().findPlainText().flatMap(Lineage::parse)
                : Optional.empty();
    }
}
