package dev.runbook.cli.runs;

import dev.runbook.cli.apply.ApplyRun;
import dev.runbook.cli.apply.NewRun;
import dev.runbook.cli.apply.RunView;
import dev.runbook.cli.options.TargetOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.ReportCollector;
import dev.runbook.cli.terminal.UsageError;
import dev.runbook.execute.InDoubtAction;
import dev.runbook.execute.RunOutcome;
import dev.runbook.execute.UnfinishedHosts;
import dev.runbook.journal.RunEvent;
import dev.runbook.journal.RunPlan;
import dev.runbook.journal.RunState;
import dev.runbook.model.action.EtcdDataAction;
import dev.runbook.report.line.RunLineMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Rollback of an earlier run: from its journal before the commit, by a new run after it. */
record RollbackRun(EarlierRunCommand.Session session) {
    ExitCode rollBack(EarlierRun earlier, List<InDoubtAction.Decision> decisions) throws UsageError, IOException {
        if (earlier.committed()) {
            if (earlier.state().phase() != RunState.Phase.ENDED) {
                // It keeps nothing from being restored once more, whether that is refused, declined or done.
                earlier.releaseLocks(session.hosts(earlier), session.clock());
            }
            var release = EarlierRelease.of(steps(earlier));
            return release.isPresent() ? returnTo(release.get(), earlier) : restoreAgain(earlier);
        }
        var terminal = session.terminal();
        var run = earlier.run();
        if (earlier.state().phase() == RunState.Phase.ENDED) {
            terminal.emit(RunLineMapper.of(run, earlier.events()));
            terminal.line("Run " + run + " has ended; nothing is left to roll back.");
            return earlier.releaseLocks(session.hosts(earlier), session.clock());
        }
        var successor = session.store().supersededBy(run);
        if (successor.isPresent()) {
            return rollBackSuperseded(earlier, successor.get());
        }
        var hosts = String.join(", ", earlier.began().hosts());
        if (!session.yes() && !terminal.confirm("Roll back run " + run + " on " + hosts + "?")) {
            return ExitCode.BAD_INPUT;
        }
        var view = new RunView(terminal, 0);
        var asked = new RunEvent.Cause.Requested("`runbook rollback " + run + "`");
        var outcome = earlier.execute(session, view, executor -> executor.rollBack(asked, decisions));
        if (outcome.isEmpty()) {
            return ExitCode.BAD_INPUT;
        }
        return outcome.get() instanceof RunOutcome.RolledBack rolledBack
                ? view.rolledBack(run, rolledBack)
                : view.finish(run, outcome.get());
    }

    /** Hosts that were down then have files and data as before; their members are alone until they join the new cluster. */
    ExitCode rollBackSuperseded(EarlierRun earlier, String successor) throws UsageError, IOException {
        var terminal = session.terminal();
        var run = earlier.run();
        var hosts = String.join(", ", UnfinishedHosts.of(earlier.state()));
        terminal.line("Run " + successor + " has restored the other hosts since, so the cluster from before run " + run
                + " is gone: files and data of " + hosts
                + " are rolled back, and nothing is awaited there. A member that starts on this data has no leader.");
        if (!session.yes() && !terminal.confirm("Roll back run " + run + " on " + hosts + "?")) {
            return ExitCode.BAD_INPUT;
        }
        var view = new RunView(terminal, 0);
        var asked = new RunEvent.Cause.Requested("`runbook rollback " + run + "`");
        var outcome = earlier.execute(session, view, executor -> executor.rollBackSuperseded(asked));
        if (outcome.isEmpty()) {
            return ExitCode.BAD_INPUT;
        }
        if (!(outcome.get() instanceof RunOutcome.RolledBack)) {
            return view.finish(run, outcome.get());
        }
        terminal.line("Done. Bring each host home: runbook apply runbooks/rejoin.yml -i INVENTORY -e member=HOST");
        return ExitCode.DONE;
    }

    private static List<RunPlan.Step> steps(EarlierRun earlier) {
        return earlier.state().plan().map(RunPlan::steps).orElse(List.of());
    }

    private static boolean performed(EarlierRun earlier, String type) {
        return steps(earlier).stream()
                .filter(step -> step.type().equals(type))
                .flatMap(step -> step.actions().values().stream())
                .anyMatch(actions -> !actions.isEmpty());
    }

    private static Path safetySnapshot(EarlierRun earlier) throws UsageError {
        return Path.of(earlier.began().call().artifacts()).resolve("snapshot.db");
    }

    /** As {@code host:path}. */
    private static Optional<String> savedOnHost(EarlierRun earlier) {
        return steps(earlier).stream()
                .takeWhile(step -> !step.type().equals("restore"))
                .flatMap(step -> step.actions().entrySet().stream())
                .flatMap(host -> host.getValue().stream()
                        .flatMap(action -> action instanceof EtcdDataAction.SaveSnapshot save
                                ? Stream.of(host.getKey() + ":" + save.path())
                                : Stream.empty()))
                .findFirst();
    }

    /** The way that loses writes is only named: members that do not serve may only need to be started. */
    private ExitCode returnTo(EarlierRelease release, EarlierRun earlier) throws UsageError, IOException {
        var terminal = session.terminal();
        var inputs = release.inputs(earlier.run());
        terminal.line("Run " + earlier.run()
                + " is committed, so this is a new run: one member after the other returns to etcd " + release.version()
                + ", and no write is lost.");
        var code = apply(release.runbook(), inputs, earlier);
        if (code == ExitCode.PREFLIGHT && Files.exists(safetySnapshot(earlier))) {
            terminal.note(
                    "If that cannot be mended, the snapshot from before the run leads back, and everything written"
                            + " since is lost:");
            terminal.note("  " + restoreWithRelease(earlier, inputs));
        }
        return code;
    }

    private static String restoreWithRelease(EarlierRun earlier, List<String> inputs) throws UsageError {
        return "runbook apply runbooks/restore-before-upgrade.yml -i INVENTORY -e snapshot=" + safetySnapshot(earlier)
                + " -e " + String.join(" -e ", inputs);
    }

    /** After the commit clients have seen the restored data, so a rollback is a new restore, and is announced as one. */
    private ExitCode restoreAgain(EarlierRun earlier) throws UsageError, IOException {
        var terminal = session.terminal();
        var run = earlier.run();
        var began = earlier.began();
        var before = safetySnapshot(earlier);
        if (session.store().isCleaned(run)) {
            throw new UsageError(
                    "run " + run + " is committed, and `runbook runs clean` removed the snapshot that it took"
                            + " before it began; restore a backup of that time instead");
        }
        if (!performed(earlier, "restore")) {
            throw new UsageError(
                    "run " + run + " is committed, and it restored no snapshot that a rollback could replace; undo"
                            + " what it did by another run: runbooks/remove-member.yml for a member that joined,"
                            + " runbooks/rejoin.yml for one that left, runbooks/downgrade-etcd.yml for a release"
                            + " of etcd");
        }
        if (!Files.exists(before)) {
            var onHost = savedOnHost(earlier);
            if (onHost.isPresent()) {
                throw new UsageError(
                        "run " + run + " is committed, and the snapshot from before it began is on its host: copy "
                                + onHost.get() + ", which root can read, to " + before
                                + ", and repeat this command");
            }
            throw new UsageError(
                    "run " + run + " is committed, and has no snapshot from before it began, because no member"
                            + " answered then. The old data is still on each member as <data-dir>.runbook-" + run
                            + "/old: restore a copy of its member/snap/db with -e skip_hash_check=true");
        }
        var inputs = new ArrayList<String>();
        if (performed(earlier, "switch-manifests")) {
            inputs.add("manifests=" + run);
        } else if (steps(earlier).stream().anyMatch(step -> step.type().equals("switch-manifests"))) {
            inputs.add("manifests=present");
        }
        if (performed(earlier, "upgrade-etcd")) {
            inputs.addAll(List.of("retained_by=" + run, "version=RELEASE"));
            throw new UsageError(
                    "run " + run + " is committed, and changed the release of etcd too; name the one from before it: "
                            + restoreWithRelease(earlier, inputs));
        }
        inputs.add("snapshot=" + before);
        terminal.line("Run " + run
                + " is committed, so this is a new restore, of the snapshot that it took before it began:");
        terminal.line("  everything written since then is lost, and every client has to list again.");
        return apply(Path.of(began.call().runbookFile()), inputs, earlier);
    }

    private ExitCode apply(Path runbook, List<String> inputs, EarlierRun earlier) throws UsageError, IOException {
        if (NewRun.isSimulated(earlier.run())) {
            session.connections().simulate(true);
        }
        var request = TargetOptions.request(runbook, earlier.usedInventories(), inputs, Optional.empty(), List.of());
        return new ApplyRun(ReportCollector.none(session.terminal(), session.clock()), session.clock(), session.store())
                .apply(request, session.connections(), new ApplyRun.Settings(session.yes(), false, true));
    }
}
