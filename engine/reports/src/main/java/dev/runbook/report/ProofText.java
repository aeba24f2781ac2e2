package dev.runbook.report;

import dev.runbook.journal.RunEvent;
import dev.runbook.model.ActionResult;
import dev.runbook.model.Probe;
import dev.runbook.model.Problem;
import dev.runbook.model.action.Action;
import dev.runbook.model.action.Await;
import dev.runbook.model.action.BackupAction;
import dev.runbook.model.action.EtcdDataAction;
import dev.runbook.model.action.MaintenanceAction;
import dev.runbook.model.action.TransferAction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What a run has proven, in the words of its probes: shown at the end of the run, because a bare "ok" proves nothing. */
public final class ProofText {
    private final Map<Integer, Map<String, List<Action>>> intended = new HashMap<>();
    private final Set<String> proven = new LinkedHashSet<>();
    private final List<String> kept = new ArrayList<>();
    private Optional<String> remainingAlarm = Optional.empty();
    private final RehearsalTime rehearsal = new RehearsalTime();

    public void accept(RunEvent event) {
        if (event instanceof RunEvent.StepIntended step) {
            intended.put(step.step(), step.actions());
        } else if (event instanceof RunEvent.RunPlanned planned) {
            // A resumed run has no second intent of the steps that an earlier controller began.
            planned.plan().steps().forEach(step -> intended.put(step.index(), step.actions()));
        } else if (event instanceof RunEvent.ActionEnded ended && ended.result().succeeded()) {
            prove(ended.host(), action(ended), ended.result());
            keep(ended.host(), action(ended));
            if (isWriteCheck(action(ended)) && ended.result() instanceof ActionResult.Done(var _, var note)) {
                remainingAlarm = note;
            }
            rehearsal.accept(ended, action(ended)).ifPresent(proven::add);
        }
    }

    /** Returns a warning for a check that passed with a reservation, or for a defragmentation that paused its member for long. */
    public Optional<Problem> warning(RunEvent event) {
        if (event instanceof RunEvent.ActionEnded ended
                && ended.result() instanceof ActionResult.Done(var took, var _)
                && action(ended) instanceof MaintenanceAction.Defragment
                && took.compareTo(MaintenanceAction.Defragment.LONG_PAUSE) > 0) {
            return Optional.of(Problem.on(
                            ended.host(),
                            "long-pause",
                            "the member paused for " + took.toSeconds() + " s during its defragmentation",
                            "requests to this member timed out meanwhile, so check whether controllers have restarted")
                    .asWarning());
        }
        return event instanceof RunEvent.ActionEnded ended
                        && ended.result() instanceof ActionResult.Done(var _, var note)
                        && action(ended) instanceof Await
                ? note.map(text -> Problem.on(ended.host(), "verified-with-reservation", text, "")
                        .asWarning())
                : Optional.empty();
    }

    /** Returns the advice for an accepted alarm that the last write check still found, if any. */
    public Optional<String> remainingAlarm() {
        return remainingAlarm;
    }

    private static boolean isWriteCheck(Action action) {
        return action instanceof Await await && await.probe() instanceof Probe.AcceptsWrites;
    }

    private Action action(RunEvent.ActionEnded ended) {
        return intended.getOrDefault(ended.step(), Map.of())
                .getOrDefault(ended.host(), List.of())
                .get(ended.index());
    }

    private void keep(String host, Action action) {
        if (action instanceof TransferAction.StreamSnapshot stream) {
            kept.add("kept: " + stream.target());
        } else if (action instanceof EtcdDataAction.SaveSnapshot save) {
            kept.add("kept: " + host + ":" + save.path());
        } else if (action instanceof BackupAction backup) {
            kept.add("kept: " + backup.target().location());
        }
    }

    /** A line for each snapshot and backup that the run made: they stay, also where it failed later. */
    public List<String> kept() {
        return List.copyOf(kept);
    }

    private void prove(String host, Action action, ActionResult result) {
        if (action instanceof Await await
                && await.direction().forward()
                && await.probe() instanceof Probe.Tunnelled probe
                && !(probe instanceof Probe.PeerServes || probe instanceof Probe.PeerStopped)) {
            var but = result instanceof ActionResult.Done(var _, var note)
                    ? note.map(text -> "; but " + text).orElse("")
                    : "";
            // What only reports was not found to be so, and is told where the step ends.
            if (but.isEmpty()
                    || !(probe.isAdvisory() || probe instanceof Probe.MembersCompared || isWriteCheck(action))) {
                proven.add(host + ": " + probe.describe() + but);
            }
        }
    }

    /** One sentence per proof, in the order of the run. */
    public List<String> sentences() {
        return List.copyOf(proven);
    }

    /** One line per proof, in the order of the run; empty when no step proves anything. */
    public List<String> lines() {
        var lines = new ArrayList<String>();
        if (!proven.isEmpty()) {
            lines.add("Proven:");
            proven.forEach(proof -> lines.add("  " + proof));
        }
        return lines;
    }
}
