package dev.runbook.engine.controller.stages;

import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.caller.RunListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.facts.HostFactGatherer;
import dev.runbook.engine.controller.hosts.HostConnector;
import dev.runbook.engine.interpreter.stage.HostReader;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.SecretResolver;
import dev.runbook.engine.runtime.execute.RunCancellationSignal;
import dev.runbook.engine.runtime.plan.PlanRule;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Reads from hosts for the expansion of a playbook. It connects to a host only when that is needed. */
public final class PlaybookHostReader implements HostReader, AutoCloseable {
    /** Ends an expansion because a host cannot be read. */
    public static final class UnreadableHostException extends IllegalStateException {
        public final transient List<Problem> problems;

        UnreadableHostException(List<Problem> problems) {
            this.problems = problems;
        }

        UnreadableHostException(UsageException cause) {
            this(List.of(Problem.onCommandLine("unreachable", String.valueOf(cause.getMessage()), "")));
        }
    }

    private static final long POLL_MILLIS = 20;

    private final Optional<HostConnector> connector;
    private final HostFactGatherer facts;
    private final SecretResolver secrets;
    private final boolean allowsCommands;
    private final SequencedMap<String, Node> nodes = new LinkedHashMap<>();

    /** The connections of the run, which this reader uses but does not close. */
    private Map<String, Node> runNodes = Map.of();

    private boolean isSimulated;

    /** Empty until the operator has confirmed the run. */
    private Optional<RunListener> operator = Optional.empty();

    private Runnable pauseListener = () -> {};

    /** Each request to stop the run ends one pause, prompt or script. */
    private final Semaphore stopRequests = new Semaphore(0);

    /** Creates a reader. Without a connector, every host is a simulated Debian host. */
    public PlaybookHostReader(
            Optional<HostConnector> connector, HostFactGatherer facts, SecretResolver secrets, boolean allowsCommands) {
        this.connector = connector;
        this.facts = facts;
        this.secrets = secrets;
        this.allowsCommands = allowsCommands;
    }

    void useConnections(NodeSet fleet) {
        close();
        runNodes = fleet.nodes();
        isSimulated = fleet.isSimulated();
    }

    /** Switches to the connections of a run that is about to execute. */
    void attach(NodeSet fleet, RunCancellationSignal interrupt, RunListener listener) {
        useConnections(fleet);
        operator = Optional.of(listener);
        interrupt.addListener(stopRequests::release);
    }

    void setPauseListener(Runnable listener) {
        pauseListener = listener;
    }

    @Override
    public void announcePause() {
        pauseListener.run();
    }

    @Override
    public void pause(Duration duration) throws InterruptedException {
        if (!isSimulated) {
            // The executor notices the request before it starts the next stage.
            var _ = stopRequests.tryAcquire(duration.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public Optional<ScriptOutput> runOnController(String script, Path directory) {
        if (operator.isEmpty() || isSimulated) {
            return Optional.empty();
        }
        try (var process = new ControllerScript(connector.orElseThrow().localEnvironment(), script, directory)) {
            return Optional.of(awaitUnlessStopped(process.output()).orElse(ControllerScript.INTERRUPTED));
        }
    }

    @Override
    public Optional<String> ask(String prompt, boolean echoes) {
        return operator.isEmpty()
                ? Optional.of("")
                : awaitUnlessStopped(operator.get().ask(prompt, echoes));
    }

    /** Returns empty after a request to stop the run. The executor notices that request before it starts the next stage. */
    private <T> Optional<T> awaitUnlessStopped(Future<T> result) {
        try {
            while (!result.isDone()) {
                if (stopRequests.tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                    return Optional.empty();
                }
            }
            return Optional.of(result.get());
        } catch (InterruptedException e) {
            throw new CancellationException("the run has been interrupted");
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        } finally {
            result.cancel(true);
        }
    }

    private Optional<NodeSet> open(List<InventoryHost> hosts) {
        try {
            if (isSimulated || connector.isEmpty() || connector.get().isSimulated(hosts)) {
                return Optional.empty();
            }
        } catch (UsageException e) {
            throw new UnreadableHostException(e);
        }
        return Optional.of(connect(hosts));
    }

    private NodeSet connect(List<InventoryHost> hosts) {
        try {
            var missing = hosts.stream()
                    .filter(host -> !nodes.containsKey(host.name()) && !runNodes.containsKey(host.name()))
                    .toList();

            if (!missing.isEmpty()) {
                nodes.putAll(connector.orElseThrow().open(missing).nodes());
            }
        } catch (UsageException e) {
            throw new UnreadableHostException(e);
        }
        var selected = new LinkedHashMap<String, Node>();
        hosts.forEach(host -> selected.put(host.name(), runNodes.getOrDefault(host.name(), nodes.get(host.name()))));
        return new NodeSet(selected);
    }

    @Override
    public Map<String, Map<String, Object>> gatherFacts(List<InventoryHost> hosts) {
        open(hosts)
                .ifPresentOrElse(
                        fleet -> {
                            var problems = facts.gather(fleet);
                            if (!problems.isEmpty()) {
                                throw new UnreadableHostException(problems);
                            }
                        },
                        () -> facts.assumeSamples(hosts));
        var values = facts.toValues();
        values.keySet().retainAll(hosts.stream().map(InventoryHost::name).toList());
        return values;
    }

    @Override
    public List<Optional<CommandResult>> read(List<Read> reads) {
        var hosts = new LinkedHashMap<String, InventoryHost>();
        var commands = new HashMap<String, List<RunCommandAction>>();
        for (var read : reads) {
            hosts.putIfAbsent(read.host().name(), read.host());
            commands.computeIfAbsent(read.host().name(), _ -> new ArrayList<>()).add(read.command());
        }
        var fleet = open(List.copyOf(hosts.values())).orElse(null);
        if (fleet == null) {
            return Collections.nCopies(reads.size(), Optional.empty());
        }
        prepareNodes(fleet, commands);
        var results = NodeSet.runInParallel(
                hosts.keySet(),
                host -> fleet.node(host)
                        .executeReadOnlyActionsWithoutLock(commands.getOrDefault(host, List.of()))
                        .iterator());
        var outputs = new ArrayList<Optional<CommandResult>>();
        var problems = new LinkedHashMap<String, Problem>();
        for (var read : reads) {
            var host = read.host().name();
            var result = Objects.requireNonNull(results.get(host)).next();
            if (result instanceof ActionResult.UndeliveredResult
                    || result instanceof ActionResult.UnknownOutcomeResult) {
                problems.putIfAbsent(
                        host,
                        Problem.onHost(
                                host,
                                "unreachable",
                                result.findFailure().orElseThrow().summary(),
                                "if the host is down, pass `--unreachable " + host + "` to continue without it"));
            }
            outputs.add(result instanceof ActionResult.SuccessResult success ? success.output() : Optional.empty());
        }
        if (!problems.isEmpty()) {
            throw new UnreadableHostException(List.copyOf(problems.values()));
        }
        return outputs;
    }

    /** Opens the missing sessions, and gives each host the secrets of its own commands. */
    private void prepareNodes(NodeSet fleet, Map<String, List<RunCommandAction>> commands) {
        var closed = fleet.select(host -> !fleet.node(host).hasOpenSession());
        var problems = new ArrayList<>(HostFactGatherer.connect(closed));
        fleet.nodes().forEach((host, node) -> {
            var names = commands.getOrDefault(host, List.of()).stream()
                    .flatMap(RunCommandAction::streamSecretNames)
                    .distinct()
                    .toList();
            node.setSecrets(secrets.resolve(names, problems::add).filterByName(names));
        });
        if (!problems.isEmpty()) {
            throw new UnreadableHostException(problems.stream().distinct().toList());
        }
    }

    @Override
    public void requireSameOutput(InventoryHost host, RunCommandAction command, String stdout) {
        facts.addCheck(host.name(), command, stdout);
    }

    @Override
    public List<String> orderHosts(Catalog catalog, RunbookLoadResult.LoadedRunbook loaded, List<InventoryHost> hosts) {
        var names = hosts.stream().map(InventoryHost::name).toList();
        if (connector.isEmpty()
                || hosts.size() < 2
                || StagePlanner.findRequiredProviders(catalog, loaded).isEmpty()) {
            return names;
        }
        // The order does not depend on the time.
        var gathered = StagePlanner.gatherFacts(catalog, Clock.systemUTC(), connect(hosts), loaded, _ -> {})
                .facts();
        var ordered = new ArrayList<>(names);
        // The hosts without facts come first, so that they fail the block before it changes another host.
        ordered.removeAll(gathered.hosts().keySet());
        ordered.addAll(names.stream()
                .filter(gathered.hosts()::containsKey)
                .sorted(Planner.orderBatches(catalog.extensions(PlanRule.class), gathered))
                .toList());
        return List.copyOf(ordered);
    }

    @Override
    public boolean allowsCommands() {
        return allowsCommands;
    }

    @Override
    public void close() {
        new NodeSet(nodes).close();
        nodes.clear();
    }
}
