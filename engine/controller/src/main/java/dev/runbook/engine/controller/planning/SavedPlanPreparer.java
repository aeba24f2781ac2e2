package dev.runbook.engine.controller.planning;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.controller.caller.PlanListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.context.EngineContext;
import dev.runbook.engine.controller.hosts.SimulatedNodeFactory;
import dev.runbook.engine.controller.retention.RunRetention;
import dev.runbook.engine.controller.retention.SeriesEntry;
import dev.runbook.engine.controller.runs.LeftoverHandlers;
import dev.runbook.engine.controller.runs.LocalFileHash;
import dev.runbook.engine.controller.runs.RecordedArguments;
import dev.runbook.engine.controller.runs.ReplayException;
import dev.runbook.engine.controller.runs.RunSecrets;
import dev.runbook.engine.controller.stages.SavedDecisions;
import dev.runbook.engine.controller.store.RunIdentityGenerator;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.language.AllowedProblems;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.inventory.Inventory;
import dev.runbook.engine.language.inventory.InventoryFingerprint;
import dev.runbook.engine.language.inventory.SecretResolver;
import dev.runbook.engine.runtime.execute.SessionCheck;
import dev.runbook.engine.runtime.facts.FactCollector;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.planfile.SavedPlan;
import dev.runbook.engine.runtime.planfile.StalePlanCheck;
import dev.runbook.engine.transport.LocalFileReader;
import dev.runbook.engine.transport.NodeSet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Prepares a saved plan for execution and reports everything that has changed since planning. Changes nothing. */
public record SavedPlanPreparer(EngineContext engine, PlanListener listener) {
    public PlanResult prepare(SavedPlan saved, RunbookLoadRequest inventory) throws UsageException {
        var plan = saved.plan();
        var request = RecordedArguments.addConnectionSettings(inventory, saved.call());
        var loaded = RunbookLoader.loadInventory(
                RecordedArguments.addConnectionSettings(inventory.withValues(List.of()), saved.call()));
        var problems = new ArrayList<Problem>(loaded.problems());
        problems.addAll(checkNotAlreadyApplied(plan));
        problems.addAll(checkNotExpired(plan, saved.call()));
        problems.addAll(checkRunbookUnchanged(saved.call()));
        problems.addAll(saved.findChangedFiles(engine.catalog(), new LocalFileReader()));
        if (loaded.problems().stream().noneMatch(Problem::isError)) {
            problems.addAll(checkInventoryUnchanged(saved, loaded.inventory()));
        }
        // The variables of a playbook are passed again only to repeat its reads, and are no secret inputs.
        var inputs = inventory.withValues(inventory.values().stream()
                .filter(value -> saved.tasks().isEmpty() || value.text().startsWith("@"))
                .toList());
        var secrets = new SecretResolver(loaded.inventory(), RunbookLoader.loadSecrets(inputs, problems::add))
                .resolve(RunSecrets.of(plan, saved.call()).listSecretNames(), problems::add);
        var hosts = loaded.inventory().findHosts(plan.hosts());
        problems.addAll(RunbookLoader.collectConnectionProblems(hosts));
        if (problems.stream().anyMatch(Problem::isError)) {
            return new PlanResult.InvalidInput(problems);
        }
        if (engine.connector().isSimulated(hosts)
                != RunIdentityGenerator.isSimulatedRunId(plan.run().id())) {
            throw new UsageException(
                    "a plan for simulated nodes cannot be applied to real hosts, or the reverse; create a new plan");
        }
        if (!Collections.disjoint(
                secrets.values().keySet(), saved.call().inputs().keySet())) {
            throw new UsageException(
                    "the inputs of a saved plan cannot be changed; pass only the secret inputs with -e");
        }
        if (AllowedProblems.allowsClosedLogin(inventory, Map.of())
                && !new RecordedArguments(saved.call().inputs()).allowsClosedLogin()) {
            throw new UsageException("the saved plan does not accept a closed login; create a new plan with `-e allow="
                    + AllowedProblems.LOGIN_CLOSED + "`");
        }
        RunSecrets.of(plan, saved.call()).requireSecretsForSavedPlan(plan.run().id(), secrets);
        var decisions = loadDecisions(saved, request);
        listener.onProblems(plan.warnings());
        listener.onProblems(problems.stream()
                .filter(problem -> !plan.warnings().contains(problem))
                .toList());
        listener.onPlan(plan);
        var declared = loaded.inventory().findHosts(plan.facts().unreachable());
        var excluded = ExcludedHosts.start(engine.connector(), declared);
        var fleet = engine.connector().open(hosts);
        new RecordedArguments(saved.call().inputs()).applySudoLogPolicy(fleet);
        SimulatedNodeFactory.notifyIfHostsAreSimulated(fleet, listener::onNotice);
        return PlanPreparer.runPhaseAndDisconnectOnFailure(
                fleet, () -> checkHosts(saved, fleet, secrets, excluded, decisions));
    }

    /** A plan can be applied without its sources, unless it rests on a read that nothing else checks. */
    private Optional<SavedDecisions> loadDecisions(SavedPlan saved, RunbookLoadRequest request) throws UsageException {
        if (saved.evaluation().isEmpty()
                || RunIdentityGenerator.isSimulatedRunId(saved.plan().run().id())) {
            return Optional.empty();
        }
        try {
            return Optional.of(SavedDecisions.load(engine, saved, request));
        } catch (ReplayException e) {
            // Arguments that nothing compares with the plan must not be ignored.
            if (saved.evaluation().get().needsSources()
                    || hasDueHandlers(saved, request)
                    || (saved.lacksArguments() && SavedDecisions.hasArguments(request))) {
                throw new UsageException(
                        Problem.onCommandLine(
                                "plan-is-stale",
                                "cannot repeat the reads on which the plan rests: " + e.getMessage(),
                                "provide the playbook, the arguments of -e and the environment of `runbook plan`, or apply the playbook directly"));
            }
            return Optional.empty();
        }
    }

    private boolean hasDueHandlers(SavedPlan saved, RunbookLoadRequest request) throws UsageException {
        return LeftoverHandlers.find(engine.store(), Path.of(saved.call().runbookFile()), request).values().stream()
                .anyMatch(hosts -> !Collections.disjoint(hosts, saved.plan().hosts()));
    }

    private PlanResult checkHosts(
            SavedPlan saved,
            NodeSet fleet,
            Secrets secrets,
            ExcludedHosts excluded,
            Optional<SavedDecisions> decisions) {
        var plan = saved.plan();
        FactCollector.Result gathered;
        try (var progress = listener.onFactGathering(fleet)) {
            gathered = FactCollector.collectAgain(
                    engine.catalog(),
                    fleet,
                    plan.facts(),
                    fleet.findVirtualClock().orElse(engine.clock()),
                    progress::onHostFinished);
        }
        if (!gathered.unreachable().isEmpty()) {
            return new PlanResult.PreflightFailure(gathered.unreachable());
        }

        var problems = new ArrayList<Problem>(
                PreApplyDriftCheck.checkPlanNotAlreadyApplied(fleet, plan.run().id()));
        problems.addAll(new SessionCheck(fleet).findRefusals(plan));
        new StalePlanCheck(engine.catalog())
                .findChanges(plan, saved.fingerprints(), gathered.facts())
                .forEach(change -> problems.add(Problem.onHost(
                        change.host(),
                        "plan-is-stale",
                        change.description() + " since the plan was created",
                        "create a new plan")));

        if (problems.isEmpty()) {
            return new PlanResult.PreparedPlan(
                    fleet,
                    plan,
                    saved.call(),
                    saved.fingerprints(),
                    saved::inventory,
                    new LocalFileReader(),
                    true,
                    secrets,
                    Optional.empty(),
                    saved.tasks(),
                    excluded,
                    decisions);
        }
        return new PlanResult.PreflightFailure(problems);
    }

    private List<Problem> checkNotAlreadyApplied(Plan plan) throws UsageException {
        return engine.store().readEvents(plan.run().id()).isEmpty()
                ? List.of()
                : List.of(Problem.onCommandLine(
                        "plan-already-applied",
                        "this plan was already applied as run " + plan.run().id(),
                        "run "
                                + SuggestedCommand.of("runs", "show", plan.run().id())
                                        .inBackticks() + " to see the result, or create a new plan"));
    }

    /** Rejects a plan whose run may have been removed since, because the plan could then be applied twice. */
    private List<Problem> checkNotExpired(Plan plan, RunEvent.RunInvocation call) throws UsageException {
        try {
            return new RunRetention(engine.catalog(), engine.store(), engine.clock()).mayHaveExpired(plan, call)
                    ? List.of(Problem.onCommandLine(
                            "plan-is-stale",
                            "this runbook, or one that makes the same changes, has run at least "
                                    + SeriesEntry.RUNS_TO_KEEP + " times on these hosts since the plan was created",
                            "create a new plan"))
                    : List.of();
        } catch (IOException e) {
            throw new UsageException("cannot list the earlier runs: " + e.getMessage());
        }
    }

    private static List<Problem> checkRunbookUnchanged(RunEvent.RunInvocation call) throws UsageException {
        return LocalFileHash.findChangedRunbookFiles(call).stream()
                .map(file -> Problem.onCommandLine(
                        "plan-is-stale",
                        file + " has changed since the plan was created",
                        "create a new plan, or revert the changes to the runbook"))
                .toList();
    }

    /**
     * Reports changes to the inventory since the plan was saved. For example, the plan would not stop the services on a
     * newly added host.
     */
    private static List<Problem> checkInventoryUnchanged(SavedPlan saved, Inventory inventory) {
        var plan = saved.plan();
        var problems = new ArrayList<Problem>();
        plan.hosts().stream()
                .filter(host -> inventory.findHost(host).isEmpty())
                .forEach(host -> problems.add(Problem.onCommandLine(
                        "unknown-host",
                        "the plan includes host " + host + ", which is not in the inventory",
                        "use -i to specify the inventory that the plan was created with")));
        if (problems.isEmpty()
                && !inventory.listHostsByGroup().equals(plan.facts().groups())) {
            problems.add(Problem.onCommandLine(
                    "plan-is-stale",
                    "the inventory groups have changed since the plan was created",
                    "create a new plan"));
        }
        if (problems.isEmpty()) {
            problems.addAll(saved.findInventoryChanges(InventoryFingerprint.of(inventory)));
        }
        return problems;
    }
}
