package dev.runbook.cli.services;

import static org.assertj.core.api.Assertions.fail;

import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.Problem;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.caller.RunListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.hosts.DefaultHostConnector;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.testkit.ExternalState;
import dev.runbook.engine.testkit.StepContract;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;

/** A host with real systemd. Runbooks run in the test's process, because starting a JVM takes longer than most runs. */
record SystemdHost(TestCluster fleet, TestClusterNode node, Path directory, Path inventory) {
    static final String FAIL = "- command: {argv: ['false'], read_only: true}\n";

    enum Ending {
        SUCCEEDED,
        REFUSED,
        ROLLED_BACK,
        STOPPED,
        STUCK
    }

    /** Continues a stopped run after a script has done other work on the host. */
    record Recovery(String work, boolean isResume) {
        static Recovery rollBackAfter(String work) {
            return new Recovery(work, false);
        }
    }

    /** The end of a run. {@code details} contains the problems of a refused plan, or the differences from Ansible, the notes and the outcomes. */
    record Result(Ending ending, String details, long plannedActions, boolean hasChanges, Callable<Result> revert) {}

    SystemdHost(TestCluster fleet, TestClusterNode node, Path directory) {
        this(fleet, node, directory, fleet.inventory());
    }

    SystemdHost withSudo() {
        return new SystemdHost(fleet, node, directory, fleet.inventory(LoginAccount.OPS));
    }

    String exec(String script) {
        return node.exec(script).requireSuccess(script).strip();
    }

    void installUnit(String name, String text) {
        exec("cat >/etc/systemd/system/" + name + " <<'END'\n" + text + "\nEND");
    }

    String readState(String unit) {
        return exec("systemctl show --value --property=ActiveState " + unit);
    }

    Result apply(String steps, Recovery... recoveries) throws IOException, UsageException {
        return apply(node.name(), steps, recoveries);
    }

    /** Returns the test kit's contract for steps on this host, whose state is set and printed by shell scripts. */
    StepContract createContract(String steps, String resetScript, String readScript) throws IOException {
        return StepContract.forSteps(steps)
                .onRemoteHost(inventory, node.name(), DefaultHostConnector.withDefaults(createHome()))
                .withoutComparingSimulation()
                .withExternalState(new ExternalState() {
                    @Override
                    public void reset() {
                        exec(resetScript);
                    }

                    @Override
                    public Map<String, String> read() {
                        return Map.of(readScript, exec(readScript));
                    }
                });
    }

    private Path createHome() throws IOException {
        var home = Files.createTempDirectory(directory, "run");
        Files.copy(
                fleet.directory().resolve("known_hosts"),
                Files.createDirectory(home.resolve(".ssh")).resolve("known_hosts"));
        return home;
    }

    Result apply(String hosts, String steps, Recovery... recoveries) throws IOException, UsageException {
        return applyFile("hosts: " + hosts + "\nsteps:\n" + steps, recoveries);
    }

    Result applyPlaybook(String tasks) throws IOException, UsageException {
        return applyFile("- hosts: " + node.name() + "\n  gather_facts: false\n  tasks:\n" + tasks.indent(2));
    }

    private Result applyFile(String text, Recovery... recoveries) throws IOException, UsageException {
        var home = createHome();
        var runbook = Files.writeString(home.resolve("change.yml"), text);
        var engine = new Engine(
                RunStore.forDirectory(home.resolve("state")),
                DefaultHostConnector.withDefaults(home),
                Clock.systemUTC());
        var request = new RunbookLoadRequest(
                runbook,
                List.of(inventory),
                List.of(),
                Optional.empty(),
                Set.of(),
                new InvocationEnvironment(home, home, "root"));
        return execute(engine, request, engine.plan(request, _ -> {}), recoveries);
    }

    private Result execute(Engine engine, RunbookLoadRequest request, PlanResult planned, Recovery... recoveries)
            throws IOException, UsageException {
        if (planned instanceof PlanResult.PreflightFailure(var problems)) {
            return new Result(
                    Ending.REFUSED,
                    problems.stream().map(Problem::summary).toList().toString(),
                    0,
                    false,
                    () -> fail("a refused run cannot be reverted"));
        }
        if (!(planned instanceof PlanResult.PreparedPlan plan)) {
            throw new AssertionError("the runbook is invalid: " + planned);
        }
        try (plan) {
            var details = new CopyOnWriteArrayList<String>();
            plan.plan().warnings().stream()
                    .filter(warning -> warning.code().equals(ModuleReference.Difference.CODE))
                    .forEach(warning -> details.add(warning.summary()));
            RunListener listener = event -> {
                if (event instanceof RunEvent.ActionEnded ended
                        && ended.result() instanceof ActionResult.SuccessResult success) {
                    success.note().ifPresent(details::add);
                }
                if (event instanceof RunEvent.UndoEnded ended
                        && ended.result() instanceof ActionResult.SuccessResult success) {
                    success.note().ifPresent(details::add);
                }
            };
            var result = engine.apply(plan, listener);
            for (var recovery : recoveries) {
                details.add(result.outcome().toString());
                exec(recovery.work());
                var run = engine.findRun(result.run());
                result = recovery.isResume()
                        ? engine.resume(run, plan.fleet(), List.of(), listener)
                        : engine.rollBack(run, plan.fleet(), List.of(), listener);
            }
            var outcome = result.outcome();
            var id = result.run();
            long actions = plan.plan().steps().stream()
                    .flatMap(step -> step.actionsByHost().values().stream())
                    .mapToLong(List::size)
                    .sum();
            return new Result(
                    toEnding(outcome),
                    String.join("", details) + outcome,
                    actions,
                    plan.plan().hasChanges(),
                    () -> execute(engine, request, engine.planRevertFromRecords(engine.findRun(id), request, _ -> {})));
        }
    }

    private Ending toEnding(RunOutcome outcome) {
        if (outcome instanceof RunOutcome.SuccessOutcome) {
            return Ending.SUCCEEDED;
        }
        if (outcome instanceof RunOutcome.RolledBackOutcome) {
            return Ending.ROLLED_BACK;
        }
        if (outcome instanceof RunOutcome.StoppedOutcome) {
            return Ending.STOPPED;
        }
        // Release the host, so that one failed test does not make the following tests fail.
        exec("rm -rf /var/lib/runbook/lock");
        return Ending.STUCK;
    }
}
