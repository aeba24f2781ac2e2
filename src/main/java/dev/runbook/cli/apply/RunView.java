package dev.runbook.cli.apply;

import dev.runbook.cli.inventory.SimulatedNodes;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.LiveDisplay;
import dev.runbook.cli.terminal.SteadyClock;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.execute.RunObserver;
import dev.runbook.execute.RunOutcome;
import dev.runbook.journal.JournalFile;
import dev.runbook.journal.RunEvent;
import dev.runbook.journal.RunState;
import dev.runbook.model.Problem;
import dev.runbook.model.action.Action;
import dev.runbook.node.NodeSet;
import dev.runbook.report.FailureText;
import dev.runbook.report.NextSteps;
import dev.runbook.report.ProgressText;
import dev.runbook.report.ProofText;
import dev.runbook.report.line.OutageLineMapper;
import dev.runbook.report.line.RunLineMapper;
import dev.runbook.report.live.LiveRun;
import dev.runbook.report.outage.Outage;
import dev.runbook.report.outage.OutageForecast;
import dev.runbook.report.outage.OutageText;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;

/** The view of a run: line by line for the operator, or as JSON Lines for a program. */
public final class RunView implements RunObserver {
    private final Terminal terminal;
    private final ProgressText progress;
    private final ProofText proof = new ProofText();
    private final Outage outage = new Outage();
    private Optional<OutageForecast> predicted;
    private List<RunEvent> replayed = List.of();
    private final List<RunEvent> events = Collections.synchronizedList(new ArrayList<>());
    private List<String> lockedHosts = List.of();
    private Consumer<RunEvent> others = _ -> {};
    private final List<Problem> warnings = new ArrayList<>();

    /** What the hosts do now; a run of simulated nodes has none, because no time passes in it. */
    private Optional<LiveRun> live = Optional.empty();

    public RunView(Terminal terminal, int steps) {
        this(terminal, steps, Optional.empty());
    }

    /** @param predicted what the plan said of the outage; empty where no plan was shown, and for one without an outage */
    RunView(Terminal terminal, int steps, Optional<OutageForecast> predicted) {
        this.predicted = predicted;
        this.terminal = terminal;
        this.progress = new ProgressText(terminal.style(), steps);
    }

    /** Passes the events on, too. */
    RunView also(Consumer<RunEvent> listener) {
        others = listener;
        return this;
    }

    /** Shows what the hosts do now until the display is closed, which is before the outcome is shown. */
    public LiveDisplay display(NodeSet fleet, Clock clock) {
        if (SimulatedNodes.of(fleet)) {
            return LiveDisplay.none(terminal);
        }
        var run = new LiveRun(new SteadyClock(clock));
        run.replay(replayed);
        run.predict(predicted);
        live = Optional.of(run);
        return LiveDisplay.start(terminal, run, terminal::line);
    }

    /**
     * The hosts are checked once more, because the plan may be stale.
     *
     * @return to be told of each that has answered
     */
    Consumer<String> checks(Set<String> hosts) {
        live.ifPresent(run -> run.checks(hosts));
        return host -> live.ifPresent(run -> run.checked(host));
    }

    @Override
    public void begins(int step, String host, int index, Action action) {
        live.ifPresent(run -> run.begins(step, host, index, action));
    }

    @Override
    public void waits(String host, String seen) {
        live.ifPresent(run -> run.waits(host, seen));
    }

    @Override
    public void transferred(String host, long bytes, OptionalLong total) {
        live.ifPresent(run -> run.transferred(host, bytes, total));
    }

    @Override
    public void accept(RunEvent event) {
        events.add(event);
        others.accept(event);
        live.ifPresent(run -> run.accept(event));
        proof.accept(event);
        proof.warning(event).ifPresent(warnings::add);
        measure(event);
        if (terminal.json()) {
            terminal.emit(RunLineMapper.of(event));
        } else {
            terminal.lines(progress.lines(event));
        }
    }

    /** Takes in the events of an earlier process without showing them, because later events refer to them. */
    public void replay(List<RunEvent> events) {
        replayed = List.copyOf(events);
        this.events.addAll(events);
        for (var event : events) {
            measure(event);
            if (event instanceof RunEvent.RunPlanned || event instanceof RunEvent.StepIntended) {
                proof.accept(event);
                progress.lines(event);
            }
        }
    }

    private void measure(RunEvent event) {
        outage.accept(event);
        if (event instanceof RunEvent.RunPlanned planned) {
            predicted = predicted.or(() -> OutageForecast.of(planned.plan()));
        }
    }

    /** Returns the phase of the run according to the events so far. */
    public RunState.Phase phase() {
        return JournalFile.fold(List.copyOf(events)).phase();
    }

    /** Sets the hosts on which the run's lock was not released, for the outcome that is shown next. */
    public void setLockedHosts(List<String> hosts) {
        lockedHosts = List.copyOf(hosts);
    }

    /** Shows the end of a rollback that the operator requested. */
    public ExitCode rolledBack(String run, RunOutcome.RolledBack outcome) {
        var next = new NextSteps(run, List.copyOf(events));
        terminal.emit(RunLineMapper.of(next, outcome, ExitCode.DONE.number(), List.of(), lockedHosts));
        say(terminal.style().green("Done.") + " Every host is as it was before run " + run + ".");
        new FailureText(terminal.style()).remains(outcome.remains()).forEach(this::say);
        warnOfUnreleasedLocks();
        return ExitCode.DONE;
    }

    /** Warns of hosts that did not respond when their lock was released, and that would refuse the next run. */
    public void warnOfUnreleasedLocks() {
        if (!lockedHosts.isEmpty()) {
            terminal.note("The lock on " + String.join(", ", lockedHosts)
                    + " could not be released and may still be held. If a later run is refused there, try: runbook"
                    + " unlock " + String.join(" ", lockedHosts) + " -i INVENTORY");
        }
    }

    /** Shows the outcome of the run, and what the operator has to do next. */
    public ExitCode finish(String run, RunOutcome outcome) {
        terminal.problems(warnings);
        var next = new NextSteps(run, List.copyOf(events));
        var code = show(next, outcome);
        var label = "  next: ";
        for (var step : next.after(outcome)) {
            say(label + (step.condition().isEmpty() ? "" : step.condition() + ": ") + step.command() + "   "
                    + step.purpose());
            label = "    or: ";
        }
        // An unfinished run keeps its locks on purpose until the commit. After a takeover they are not ours.
        if ((next.isCommitted() || phase() == RunState.Phase.ENDED) && !(outcome instanceof RunOutcome.TakenOver)) {
            warnOfUnreleasedLocks();
        }
        outage.length().ifPresent(length -> terminal.emit(OutageLineMapper.of(run, length, outage.phases())));
        terminal.emit(RunLineMapper.of(next, outcome, code.number(), proof.sentences(), lockedHosts));
        return code;
    }

    /** Repeats, as the last word, what the run did without. */
    public void leftOut(List<Problem> warnings) {
        warnings.forEach(problem -> {
            var host = problem.where() instanceof Problem.Where.OnHost(var name, var _) ? name + ": " : "";
            say("  left out: " + host + problem.summary());
        });
    }

    /**
     * What is left to do for hosts that were down.
     *
     * @param superseded runs that are unfinished there
     */
    void afterwards(List<String> remedies, List<String> superseded) {
        superseded.forEach(run -> say("  next: as soon as the host is up again: runbook rollback " + run
                + "   because that run was interrupted there"));
        remedies.forEach(next -> say("  next: " + next));
    }

    private ExitCode show(NextSteps next, RunOutcome outcome) {
        var run = next.run();
        var style = terminal.style();
        var failures = new FailureText(style);
        return switch (outcome) {
            case RunOutcome.Succeeded _ -> {
                proof.lines().forEach(this::say);
                outage.length()
                        .ifPresent(length -> OutageText.of(length, outage.phases(), predicted)
                                .forEach(this::say));
                outage.until().ifPresent(this::say);
                say(style.green("Done.") + " Run " + run + " succeeded.");
                proof.remainingAlarm().ifPresent(advice -> say("  next: " + advice));
                yield ExitCode.DONE;
            }
            case RunOutcome.RolledBack _ -> {
                say(style.yellow("Rolled back.") + " Every host is as it was before run " + run + ". Cause:");
                failures.outcome(outcome).forEach(this::say);
                proof.kept().forEach(line -> say("  " + line));
                yield ExitCode.ROLLED_BACK;
            }
            case RunOutcome.Interrupted(var cause, var onlyForward) -> {
                say(style.yellow("Interrupted.") + " Run " + run
                        + (next.isCommitted()
                                ? " stopped after its commit, so it cannot be rolled back."
                                : " stopped where it was.")
                        + (lockedHosts.isEmpty()
                                ? " No host is locked."
                                : " Locked hosts: " + String.join(", ", lockedHosts) + "."));
                failures.cause(cause).forEach(this::say);
                onlyForward.ifPresent(why -> say("  It cannot be rolled back: " + why));
                yield ExitCode.INTERRUPTED;
            }
            case RunOutcome.TakenOver(var by) -> {
                say(style.yellow("Taken over.") + " Run " + run + " is not carried out by this process any more: it"
                        + " stopped where it was, writes no more to the journal, and rolls nothing back.");
                say("  " + by);
                yield ExitCode.INTERRUPTED;
            }
            case RunOutcome.Stuck stuck -> {
                say(style.red("Manual intervention required.") + " Run " + run
                        + (stuck.committed()
                                ? " is committed: it only continues forward. Left to do:"
                                : " could not be rolled back completely. Left to undo:"));
                stuck.leftovers().forEach(left -> failures.leftover(left).forEach(this::say));
                yield ExitCode.STUCK;
            }
            case RunOutcome.Undecided(var inDoubt) -> {
                say(style.red("Needs your decision.")
                        + " The results of these actions cannot be determined from here, and nothing was done:");
                inDoubt.forEach(action -> failures.inDoubt(action).forEach(this::say));
                yield ExitCode.STUCK;
            }
            case RunOutcome.NotBegun(var reasons) -> {
                say(style.red("Not begun.") + " Nothing was changed:");
                reasons.forEach(left -> failures.leftover(left).forEach(this::say));
                yield ExitCode.PREFLIGHT;
            }
        };
    }

    private void say(String text) {
        terminal.line(text);
    }
}
