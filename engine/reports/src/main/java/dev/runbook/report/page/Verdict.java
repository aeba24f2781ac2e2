package dev.runbook.report.page;

import dev.runbook.execute.RunOutcome;
import dev.runbook.execute.UnfinishedHosts;
import dev.runbook.journal.JournalFile;
import dev.runbook.journal.RunEvent;
import dev.runbook.report.NextSteps;
import dev.runbook.report.RunText;
import java.util.ArrayList;
import java.util.List;

/**
 * How it ended and what the reader has to do: the first thing on a page.
 *
 * @param title in a few words
 * @param next in the order in which to consider it
 */
record Verdict(Tone tone, String title, String text, List<Next> next) {
    /** Decides on the colour; the words say the same. */
    enum Tone {
        GOOD,
        WARNING,
        BAD,
        NEUTRAL
    }

    /**
     * Something to do.
     *
     * @param command to type; may be empty
     */
    record Next(String text, String command) {}

    Verdict {
        next = List.copyOf(next);
    }

    static Verdict of(RunPageData data) {
        var run = data.run();
        if (data.outcome().isPresent() && data.outcome().get() instanceof RunOutcome.TakenOver(var by)) {
            return new Verdict(
                    Tone.WARNING,
                    "Taken over",
                    "Another controller has the run: " + by + ".",
                    List.of(new Next("Its journal shows how the run ended.", "")));
        }
        return RunText.ending(data.events())
                .map(ending -> switch (ending) {
                    case SUCCEEDED -> succeeded(data);
                    case ROLLED_BACK -> rolledBack(data);
                    case STUCK -> stuck(data);
                    case INTERRUPTED ->
                        new Verdict(
                                Tone.WARNING,
                                "Interrupted",
                                data.committed()
                                        ? "The run stopped after its commit, so it can only continue."
                                        : "The run stopped where it was, and its hosts remain locked.",
                                withRollback(data, new Next("To continue it:", "runbook resume " + run)));
                })
                .orElseGet(() -> new Verdict(
                        Tone.WARNING,
                        "Unfinished",
                        "The journal has no end: the run is still active, or its controller died.",
                        withRollback(
                                data,
                                new Next("To see whether it is active:", "runbook runs"),
                                new Next("If it is not, to continue it:", "runbook resume " + run))));
    }

    /** Appends {@code runbook rollback} if the run can be rolled back. */
    private static List<Next> withRollback(RunPageData data, Next... first) {
        var next = new ArrayList<>(List.of(first));
        boolean denied = data.outcome().orElse(null) instanceof RunOutcome.Interrupted interrupted
                && interrupted.onlyForward().isPresent();
        if (!data.committed() && !denied) {
            next.add(new Next("Or to return every host to its state before:", "runbook rollback " + data.run()));
        }
        return next;
    }

    /** Appends {@code runbook revert} if the run can be reverted. */
    private static List<Next> withRevert(RunPageData data, Next first) {
        var steps = new NextSteps(data.run(), data.events());
        return steps.canRevert()
                ? List.of(first, new Next("Only " + steps.revertPurpose() + ":", "runbook revert " + data.run()))
                : List.of(first);
    }

    private static Verdict succeeded(RunPageData data) {
        var next = new ArrayList<Next>();
        if (data.simulated()) {
            next.add(new Next("Nothing: the nodes were simulated, and no host was connected to.", ""));
        } else {
            next.addAll(withRevert(data, new Next("Nothing is left to do for this run.", "")));
            if (RetainedArtifacts.any(data)) {
                next.add(new Next(
                        "To remove the retained artifacts once they are not needed:",
                        "runbook runs clean " + data.run()));
            }
        }
        int steps = data.history().plan().size();
        var proven = ProofRow.of(data.history()).stream().anyMatch(row -> row.state() == ProofRow.State.EQUAL)
                ? ", and everything that was checked is as predicted"
                : "";
        return new Verdict(
                Tone.GOOD,
                "Succeeded",
                (steps == 1 ? "Its step is" : "All " + steps + " steps are") + " done" + proven + ".",
                next);
    }

    private static Verdict rolledBack(RunPageData data) {
        var again = new Next(
                "Repair the cause" + data.cause().map(Verdict::place).orElse("") + ", then apply the runbook again.",
                "");
        boolean begun = data.events().stream().anyMatch(RunEvent.StepIntended.class::isInstance);
        if (!begun) {
            return new Verdict(
                    Tone.WARNING,
                    "Not begun",
                    "No host was changed. The output of the command has the reason, this journal does not.",
                    List.of(again));
        }
        boolean asked =
                data.cause().filter(RunEvent.Cause.Requested.class::isInstance).isPresent();
        return new Verdict(
                Tone.WARNING,
                "Rolled back",
                why(data, "") + "Every host is as it was before the run.",
                asked ? List.of(new Next("Nothing is left to do: the rollback was requested.", "")) : List.of(again));
    }

    private static Verdict stuck(RunPageData data) {
        var run = data.run();
        var hosts =
                Evidence.leftovers(data).stream().map(Evidence::host).distinct().toList();
        boolean undecided = data.outcome().orElse(null) instanceof RunOutcome.Undecided;
        if (data.committed() && !undecided) {
            return new Verdict(
                    Tone.BAD,
                    "Manual intervention required",
                    "The run is committed, and only continues forward. Steps are left to do" + on(hosts) + ".",
                    withRevert(
                            data,
                            new Next("Repair what is listed below, then complete the run:", "runbook resume " + run)));
        }
        if (data.cause().isEmpty()) {
            return new Verdict(
                    Tone.BAD,
                    "Needs your decision",
                    "Programs may have run, and no machine knows their result" + on(hosts) + ".",
                    withRollback(
                            data,
                            new Next(
                                    "Check the hosts, then say for each program whether it is done:",
                                    "runbook resume " + run + " --assume-done STEP:HOST")));
        }
        // A page that is made from a journal alone does not know which hosts were unreachable.
        var down = data.outcome().orElse(null) instanceof RunOutcome.Stuck stuck
                ? hosts.stream().filter(stuck.unreachable()::contains).toList()
                : List.of("HOST");
        var next = new ArrayList<Next>();
        next.add(new Next("Repair what is listed below, then continue the rollback:", "runbook resume " + run));
        if (!down.isEmpty()) {
            next.add(new Next(
                    "If " + String.join(", ", down) + " stays down, do without:",
                    "runbook apply ... --unreachable " + String.join(",", down)));
        }
        return new Verdict(
                Tone.BAD,
                "Manual intervention required",
                why(data, ", and the rollback is incomplete") + unfinished(data, hosts),
                next);
    }

    /** What began the rollback, as a sentence with a blank after it; empty where the rollback was requested. */
    private static String why(RunPageData data, String more) {
        return data.cause()
                .map(cause -> switch (cause) {
                    case RunEvent.Cause.ActionFailed failed -> "Step " + (failed.step() + 1) + " failed" + place(cause);
                    case RunEvent.Cause.HostLost lost ->
                        "The connection to " + lost.host() + " was lost in step " + (lost.step() + 1);
                    case RunEvent.Cause.Requested _ -> "The rollback was requested";
                })
                .map(text -> text + more + ". ")
                .orElse("");
    }

    private static String place(RunEvent.Cause cause) {
        return switch (cause) {
            case RunEvent.Cause.ActionFailed failed -> " on " + failed.host();
            case RunEvent.Cause.HostLost lost -> " on " + lost.host();
            case RunEvent.Cause.Requested _ -> "";
        };
    }

    /** Which hosts are as they were, and which are not. */
    private static String unfinished(RunPageData data, List<String> left) {
        var whole = new ArrayList<>(data.begin().hosts());
        whole.removeAll(left);
        whole.removeAll(UnfinishedHosts.of(JournalFile.fold(data.events())));
        return (whole.isEmpty()
                        ? ""
                        : String.join(", ", whole) + (whole.size() == 1 ? " is" : " are") + " as before the run. ")
                + "The rollback has to be completed" + on(left) + ".";
    }

    private static String on(List<String> hosts) {
        return hosts.isEmpty() ? "" : " on " + String.join(", ", hosts);
    }
}
