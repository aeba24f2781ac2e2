package dev.runbook.engine.runtime.facts;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.facts.LoginFacts;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.Problem.ProblemSubject.ConnectionSubject;
import dev.runbook.api.step.FactRequest;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.SecretResolver;
import dev.runbook.engine.transport.ConnectionAttempts;
import dev.runbook.engine.transport.ConnectionFailedException;
import dev.runbook.engine.transport.LoginRejectedException;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.SudoLogException;
import dev.runbook.engine.transport.UnknownHostKeyException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Gathers facts concurrently from all hosts that a runbook targets. */
public final class FactCollector {
    /** The error code for a host that is up but stops responding to some queries. */
    public static final String HOST_HANGS = "host-not-responding";

    /** The error code for a host that is up but rejects the SSH login. */
    public static final String LOGIN_REFUSED = "login-refused";

    /** The error code for a host whose key, or the key of whose jump host, is not in known_hosts. */
    public static final String UNKNOWN_HOST_KEY = "unknown-host-key";

    private FactCollector() {}

    /** The facts of the reachable hosts, and an error for each other host. */
    public record Result(Facts facts, List<Problem> unreachable) {}

    private sealed interface HostResult {
        record ReachableHost(LoginFacts facts) implements HostResult {}

        record UnreachableHost(Problem problem) implements HostResult {}
    }

    /** Gathers the facts. {@code onHostFinished} runs on a host's thread once the host has responded or failed. */
    public static Result collectFacts(
            NodeSet fleet,
            Map<String, List<String>> groups,
            Clock clock,
            List<FactGatherer> gatherers,
            Consumer<String> onHostFinished) {
        var logins = new LinkedHashMap<String, LoginFacts>();
        var problems = new ArrayList<Problem>();
        NodeSet.runInParallel(fleet.nodes().keySet(), host -> {
                    var node = fleet.node(host);
                    // The controller may also be an inventory host, whose services must not be counted twice.
                    var result = collectFromHost(
                            host, node, clock, node.hasPersistentLockAndJournal() ? gatherers : List.of());
                    onHostFinished.accept(host);
                    return result;
                })
                .forEach((host, result) -> {
                    switch (result) {
                        case HostResult.ReachableHost(var login) -> logins.put(host, login);
                        case HostResult.UnreachableHost(var problem) -> problems.add(problem);
                    }
                });
        var facts = new Facts(logins, groups);
        for (var gatherer : gatherers) {
            facts = facts.with(gatherer.finish(facts));
        }
        return new Result(facts, problems);
    }

    /** Gathers the same types of facts as in {@code earlier} again, without answering the requests of steps. */
    public static Result collectAgain(
            Catalog catalog, NodeSet fleet, Facts earlier, Clock clock, Consumer<String> onHostFinished) {
        var gatherers = catalog.extensions(FactProvider.class).stream()
                .filter(provider -> earlier.find(provider.type()).isPresent())
                .map(provider -> provider.createGathererForComparison(fleet, earlier))
                .toList();
        return collectFacts(fleet, earlier.groups(), clock, gatherers, onHostFinished);
    }

    /** Returns the facts with the answers to the steps' requests added. */
    public static Facts addRequestedFacts(
            Facts gathered,
            List<FactProvider.HostFactRequest> requests,
            List<FactProvider> providers,
            FactProvider.FactSources sources,
            SecretResolver secrets)
            throws FactProvider.UnfulfilledRequestException {
        var paths = new HashMap<String, List<FactRequest.PathRequest>>();
        var units = new HashMap<String, List<String>>();
        var queries = new HashMap<String, List<PluginQuery>>();
        for (var each : requests) {
            switch (each.request()) {
                case FactRequest.PathRequest path ->
                    paths.computeIfAbsent(each.host(), _ -> new ArrayList<>()).add(path);
                case FactRequest.UnitRequest(var unit) ->
                    units.computeIfAbsent(each.host(), _ -> new ArrayList<>()).add(unit);
                case FactRequest.QueryRequest(var query) ->
                    queries.computeIfAbsent(each.host(), _ -> new ArrayList<>()).add(query);
                case FactRequest.PluginRequest _ -> {}
                case FactRequest.OtherHostRequest _ ->
                    throw new IllegalArgumentException("requests for other hosts cannot be nested");
            }
        }
        var facts = PathFactCollector.addPathFacts(gathered, sources.fleet(), paths);
        facts = UnitFactCollector.addUnitFacts(facts, sources.fleet(), units);
        facts = QueryFactCollector.addResults(facts, sources.fleet(), queries, secrets);
        for (var provider : providers) {
            facts = provider.gatherRequested(facts, requests, sources);
        }
        return facts;
    }

    /** Returns the error for a host to which no session could be opened. Its code says whether the host may be down. */
    public static Problem describeConnectionFailure(String host, NodeUnreachableException failure) {
        var code = "unreachable";
        if (failure instanceof UnknownHostKeyException) {
            code = UNKNOWN_HOST_KEY;
        } else if (failure instanceof LoginRejectedException rejected && rejected.isRejectedByTargetHost()) {
            code = LOGIN_REFUSED;
        }
        var problem = Problem.onHost(host, code, failure.formatMessageWithoutHost(host), failure.advice());
        return failure instanceof ConnectionFailedException ? problem.withSubject(new ConnectionSubject()) : problem;
    }

    /** Returns the error for each host whose attempt has failed. */
    public static List<Problem> describeConnectionFailures(ConnectionAttempts.Results results) {
        var problems = new ArrayList<Problem>();
        results.failures().forEach((host, failure) -> problems.add(describeConnectionFailure(host, failure)));
        return problems;
    }

    private static HostResult collectFromHost(String host, Node node, Clock clock, List<FactGatherer> gatherers) {
        LoginFacts login;
        try {
            login = collectLoginFacts(node, clock);
        } catch (NodeUnreachableException e) {
            return new HostResult.UnreachableHost(describeConnectionFailure(host, e));
        }
        for (var gatherer : gatherers) {
            try {
                gatherer.gatherFromHost(node, login);
            } catch (SudoLogException e) {
                return new HostResult.UnreachableHost(e.toProblem(host));
            } catch (NodeUnreachableException e) {
                return new HostResult.UnreachableHost(Problem.onHost(
                        host,
                        HOST_HANGS,
                        "the login worked, but some queries did not complete: " + e.formatMessageWithoutHost(host),
                        gatherer.adviseOnHangingHost()));
            }
        }
        return new HostResult.ReachableHost(login);
    }

    /** Queries the identity of the login user and the host's clock in one round trip. */
    public static LoginFacts collectLoginFacts(Node node, Clock clock) throws NodeUnreachableException {
        var host = new CachingHostQueryClient(node);
        var before = clock.instant();
        // Query the host's clock separately, because time spent on other queries would hide clock skew.
        host.query(List.of(new HostQuery.HostIdentityQuery()));
        var after = clock.instant();
        var identity = host.getResult(new HostQuery.HostIdentityQuery(), HostQueryResult.NodeIdentity.class)
                .orElseThrow(() -> new NodeUnreachableException(
                        "the host did not report the user ID of the login user",
                        "check the login shell of the user that runbook logs in as"));
        return new LoginFacts(node.name(), identity, identity.computeClockSkew(before, after));
    }
}
