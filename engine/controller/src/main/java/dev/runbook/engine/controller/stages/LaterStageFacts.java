package dev.runbook.engine.controller.stages;

import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.context.EngineContext;
import dev.runbook.engine.controller.stages.StagePlanner.RejectedStageException;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.transport.NodeSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Gathers the facts from which a stage after the first one is planned. */
final class LaterStageFacts {
    private final EngineContext engine;
    private final RunbookLoadResult.LoadedRunbook loaded;

    /** The facts that do not change while the connections are open. Empty until a stage has gathered them. */
    private Optional<Facts> logins = Optional.empty();

    LaterStageFacts(EngineContext engine, RunbookLoadResult.LoadedRunbook loaded) {
        this.engine = engine;
        this.loaded = loaded;
    }

    /** The planner would leave out a host without facts, so a mistake of the forecast must not get that far. */
    private void requireHostsOfRun(RunbookLoadResult.LoadedRunbook steps, NodeSet fleet) throws RejectedStageException {
        for (var host : StagePlanner.findTargetHosts(steps)) {
            if (!fleet.nodes().containsKey(host.name()) && !loaded.unreachable().contains(host.name())) {
                throw new RejectedStageException(List.of(Problem.onHost(
                        host.name(),
                        "unknown-host",
                        "a task needs this host, but the confirmed plan does not include it",
                        "add a task for this host that depends on no result, such as `ping`")));
            }
        }
    }

    /** Returns fresh facts of the plugins that the steps require. If the steps require none, no host is queried. */
    Facts gather(RunbookLoadResult.LoadedRunbook steps, NodeSet fleet, Set<String> unavailable)
            throws RejectedStageException {
        requireHostsOfRun(steps, fleet);
        if (logins.isPresent()
                && StagePlanner.findRequiredProviders(engine.catalog(), steps).isEmpty()) {
            return logins.get();
        }
        var available = fleet.select(host -> !unavailable.contains(host));
        var gathered = StagePlanner.gatherFacts(engine.catalog(), engine.clock(), available, steps, _ -> {});
        if (!gathered.unreachable().isEmpty()) {
            throw new RejectedStageException(gathered.unreachable());
        }
        var facts = gathered.facts().withUnreachableHosts(loaded.unreachable());
        if (unavailable.isEmpty()) {
            rememberLogins(facts);
        }
        return facts;
    }

    void rememberLogins(Facts facts) {
        logins = Optional.of(new Facts(facts.hosts(), facts.groups()).withUnreachableHosts(facts.unreachable()));
    }
}
