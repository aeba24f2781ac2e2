package dev.runbook.engine.controller.revert;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.controller.caller.PlanListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.context.EngineContext;
import dev.runbook.engine.controller.hosts.InventoryHostConnector;
import dev.runbook.engine.controller.planning.ExcludedHosts;
import dev.runbook.engine.controller.planning.PlanPreparer;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.runs.RecordedArguments;
import dev.runbook.engine.controller.runs.RunResult;
import dev.runbook.engine.controller.runs.RunSecrets;
import dev.runbook.engine.controller.store.RunIdentityGenerator;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.language.AllowedProblems;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.inventory.HostListParser;
import dev.runbook.engine.language.inventory.Inventory;
import dev.runbook.engine.language.inventory.InventoryFingerprint;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.SecretResolver;
import dev.runbook.engine.language.inventory.pattern.HostPatternParser;
import dev.runbook.engine.runtime.execute.RevertPlanBuilder;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer;
import dev.runbook.engine.runtime.execute.SessionCheck;
import dev.runbook.engine.runtime.facts.FactCollector;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.engine.transport.LocalFileReader;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.SudoLogPolicy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** Prepares the run that takes back a finished run from the records on its hosts. Changes nothing. */
public record RevertRunPreparer(EngineContext engine, PreviousRun earlier, PlanListener listener) {
    public PlanResult prepare(RunbookLoadRequest request) throws UsageException {
        var loaded = RunbookLoader.loadInventory(request.withValues(List.of()));
        var inventory = loaded.inventory();
        var problems = new ArrayList<Problem>(loaded.problems());
        var resolver = new SecretResolver(inventory, RunbookLoader.loadSecrets(request, problems::add));
        var hosts = new ArrayList<>(earlier.startEvent().hosts());
        request.limit().ifPresent(pattern -> hosts.retainAll(selectHosts(pattern, inventory, problems)));
        request.unreachable().ifPresent(pattern -> hosts.removeAll(selectHosts(pattern, inventory, problems)));
        if (hosts.isEmpty()) {
            problems.add(Problem.onCommandLine(
                    "no-hosts",
                    "no host of run " + earlier.runId() + " is selected",
                    "choose from " + String.join(", ", earlier.startEvent().hosts())));
        }
        if (problems.stream().anyMatch(Problem::isError)) {
            return new PlanResult.InvalidInput(problems);
        }
        var fleet =
                new InventoryHostConnector(request, engine.connector(), listener).openForRun(earlier.runId(), hosts);
        if (fleet.isEmpty()) {
            return new PlanResult.InvalidInput(List.of());
        }
        var inventories = request.inventories().stream()
                .map(path -> HostListParser.makeInventoryPathAbsolute(path, request.environment()))
                .toList();
        var options =
                new LinkedHashMap<>(RecordedArguments.listConnectionSettings(earlier.completeInventories(request)));
        options.putAll(RecordedArguments.listAllowedProblems(
                AllowedProblems.allowsClosedLogin(request, Map.of()),
                AllowedProblems.allowsSudoLog(request)
                        || new RecordedArguments(earlier.startEvent().call().inputs()).allowsSudoLog()));
        var sources = new Sources(
                inventories,
                options,
                inventory.listHostsByGroup(),
                () -> InventoryFingerprint.of(inventory),
                // A later check reports the missing secrets.
                names -> resolver.resolve(names, _ -> {}));
        return PlanPreparer.runPhaseAndDisconnectOnFailure(
                fleet.get(),
                () -> plan(
                        fleet.get(),
                        sources,
                        new RevertPlanBuilder(fleet.get(), earlier.runId(), earlier.state())::build));
    }

    public PlanResult prepare(RunResult.LockOut lockOut) throws UsageException {

        return planThroughOpenSessions(
                lockOut, new RevertPlanBuilder(lockOut.sessions(), earlier.runId(), earlier.state())::build);
    }

    /** Prepares the run that repeats steps from {@link RepeatableCommands#list}. */
    public PlanResult prepareRepetition(RunResult.LockOut lockOut, List<RunPlan.Step> steps) throws UsageException {
        return planThroughOpenSessions(
                lockOut,
                (identity, facts) -> new Planner.PlanningResult.SuccessfulPlan(
                        RepeatableCommands.buildPlan(earlier.runId(), steps, identity, facts)));
    }

    private interface PlanBuilder {
        Planner.PlanningResult build(RunIdentity identity, Facts facts);
    }

    /** The login is closed already, so the new run must not roll back if the login stays closed. */
    private PlanResult planThroughOpenSessions(RunResult.LockOut lockOut, PlanBuilder builder) throws UsageException {
        // These sessions are the only way back into the hosts.
        lockOut.sessions().relaxSudoLogPolicy(SudoLogPolicy.REPORT);
        var call = earlier.startEvent().call();
        var options = new LinkedHashMap<>(RecordedArguments.selectConnectionSettings(call.inputs()));
        options.putAll(
                RecordedArguments.listAllowedProblems(/* allowsClosedLogin= */ true, /* allowsSudoLog= */ false));
        return plan(
                lockOut.sessions(),
                new Sources(call.inventories(), options, Map.of(), TreeMap::new, _ -> lockOut.secrets()),
                builder);
    }

    /** What a revert takes from the inventory and the command line. */
    private record Sources(
            List<String> inventories,
            Map<String, String> options,
            Map<String, List<String>> groups,
            Supplier<SortedMap<String, String>> fingerprint,
            Function<Collection<String>, Secrets> secrets) {}

    private static List<String> selectHosts(String pattern, Inventory inventory, List<Problem> problems) {
        var selection =
                new HostPatternParser(problems::add).parseArgument(pattern).map(parsed -> parsed.select(inventory));
        selection.ifPresent(found -> problems.addAll(found.problems()));
        return selection.stream()
                .flatMap(found -> found.hosts().stream())
                .map(InventoryHost::name)
                .toList();
    }

    /** A plan that was read from one host must not decide what runs on a host that stores another plan. */
    private void requireOwnPlans(NodeSet fleet) throws UsageException {
        try {
            var digest = engine.store().findUntrustedPlanDigest(earlier.runId());
            for (var host : digest.isEmpty() ? Set.<String>of() : fleet.nodes().keySet()) {
                if (!fleet.node(host).hasPersistentLockAndJournal()
                        || !RunOwnershipTransfer.hasStoredPlan(fleet, host, earlier.runId(), digest.orElseThrow())) {
                    throw new UsageException(host + " does not store the plan of run " + earlier.runId()
                            + " that was read from another host; leave out " + host + " with --limit");
                }
            }
        } catch (NodeUnreachableException | IOException e) {
            throw new UsageException("cannot compare the plans that the hosts store: " + e.getMessage());
        }
    }

    private PlanResult plan(NodeSet fleet, Sources sources, PlanBuilder builder) throws UsageException {
        var gathered = FactCollector.collectFacts(fleet, sources.groups(), engine.clock(), List.of(), _ -> {});
        if (!gathered.unreachable().isEmpty()) {
            return new PlanResult.PreflightFailure(gathered.unreachable());
        }
        requireOwnPlans(fleet);
        var identity = RunIdentityGenerator.createRunIdentity(engine.store(), engine.clock());
        return switch (builder.build(identity, gathered.facts())) {
            case Planner.PlanningResult.RejectedPlan(var problems) -> new PlanResult.PreflightFailure(problems);
            case Planner.PlanningResult.SuccessfulPlan(var plan) -> {
                new RecordedArguments(sources.options()).applySudoLogPolicy(fleet);
                var refusals = new SessionCheck(fleet).findRefusals(plan);
                if (!refusals.isEmpty()) {
                    yield new PlanResult.PreflightFailure(refusals);
                }
                var call = new RunEvent.RunInvocation(
                        earlier.startEvent().call().runbookFile(),
                        sources.inventories(),
                        sources.options(),
                        identity.artifacts().toString());
                var needed = RunSecrets.of(plan, call);
                var secrets = sources.secrets().apply(needed.listSecretNames());
                needed.requireSecretsForExecution(earlier.runId(), secrets);
                listener.onProblems(plan.warnings());
                listener.onPlan(plan);
                yield new PlanResult.PreparedPlan(
                        fleet,
                        plan,
                        call,
                        new LinkedHashMap<>(),
                        sources.fingerprint(),
                        new LocalFileReader(),
                        false,
                        secrets,
                        Optional.empty(),
                        Optional.empty(),
                        ExcludedHosts.NONE,
                        Optional.empty());
            }
        };
    }
}
