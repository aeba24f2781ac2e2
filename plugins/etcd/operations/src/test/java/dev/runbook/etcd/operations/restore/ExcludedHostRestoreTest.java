package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.Repository;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.StopAfterStep;
import dev.runbook.engine.controller.caller.PlanListener;
import dev.runbook.engine.controller.caller.ProgressTracker;
import dev.runbook.engine.controller.caller.RecoveryListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.hosts.DefaultHostConnector;
import dev.runbook.engine.controller.hosts.HostConnector;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.runs.RunResult;
import dev.runbook.engine.controller.sequence.RunSequence;
import dev.runbook.engine.controller.store.RunIdentityGenerator;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.controller.takeover.RecoveryRequest;
import dev.runbook.engine.controller.takeover.TakeoverResult;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.planfile.SavedPlan;
import dev.runbook.engine.transport.ConnectionFailedException;
import dev.runbook.engine.transport.LoginRejectedException;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.shell.HostService;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.shell.wire.HostTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores a simulated cluster without some hosts, and lets those hosts respond at chosen moments. */
class ExcludedHostRestoreTest implements RecoveryListener {
    private static final String RESPONDS = "declared unreachable but is responding";

    private final StringBuilder output = new StringBuilder();
    private final AtomicInteger attempts = new AtomicInteger();
    private final Path directory;
    private final Engine engine;

    /** Decides the attempts of the nodes that are created from now on. */
    private Supplier<Boolean> responds = () -> false;

    private Runnable onAttemptClosed = () -> {};
    private Optional<NodeSet> earlierHosts = Optional.empty();

    ExcludedHostRestoreTest(@TempDir Path directory) {
        this.directory = directory;
        engine = new Engine(RunStore.forDirectory(directory.resolve("state")), new Connector(), Clock.systemUTC());
    }

    @BeforeEach
    void writeInventory() throws IOException {
        Files.writeString(directory.resolve("inventory.yml"), """
            kube_control_plane:
            etcd:
              vars: {ansible_connection: simulated}
              hosts:
                cp1: {ansible_host: 192.0.2.11}
                cp2: {ansible_host: 192.0.2.12}
                cp3: {ansible_host: 192.0.2.13}
            """);
    }

    /** Simulates the hosts of a run, but not the attempts in the background. */
    private final class Connector implements HostConnector {
        @Override
        public NodeSet open(List<InventoryHost> hosts) throws UsageException {
            return earlierHosts.isPresent()
                    ? earlierHosts.get()
                    : DefaultHostConnector.withDefaults(directory).open(hosts);
        }

        @Override
        public HostConnector withKnownHostKeysOnly() {
            return new HostConnector() {
                @Override
                public NodeSet open(List<InventoryHost> hosts) {
                    var nodes = new LinkedHashMap<String, Node>();
                    hosts.forEach(host -> nodes.put(host.name(), createExcludedNode(host.name())));
                    return new NodeSet(nodes);
                }

                @Override
                public boolean isSimulated(List<InventoryHost> hosts) {
                    return false;
                }
            };
        }
    }

    private Node createExcludedNode(String name) {
        var result = responds;
        var hasFailed = new CompletableFuture<Boolean>();
        HostTransport.TransportFactory login = () -> {
            attempts.incrementAndGet();
            boolean isResponding = result.get();
            hasFailed.complete(true);
            throw isResponding
                    ? new LoginRejectedException("denied", "")
                    : new ConnectionFailedException("timed out", "");
        };
        HostService observer = new HostService() {
            @Override
            public void onDisconnect() {
                if (hasFailed.isDone()) {
                    onAttemptClosed.run();
                }
            }
        };
        return new RemoteShellNode(
                name, "root", new NoPrivilegeEscalation(), login, ShellSettings.defaults(), _ -> observer);
    }

    @Override
    public void onProblems(List<Problem> problems) {
        problems.forEach(problem -> onNotice(problem.summary()));
    }

    @Override
    public void onNotice(String text) {
        output.append(text).append('\n');
    }

    @Override
    public boolean confirm(String question) {
        return true;
    }

    private RunbookLoadRequest createRequest(String runbook, String... values) {
        return new RunbookLoadRequest(
                Repository.ROOT.resolve("runbooks/" + runbook + ".yml"),
                List.of(directory.resolve("inventory.yml")),
                Stream.of(values)
                        .map(value -> new RunbookLoadRequest.InputArgument(value, "-e"))
                        .toList(),
                Optional.empty(),
                Set.of(),
                new InvocationEnvironment(directory, directory, "operator"));
    }

    private PlanResult.PreparedPlan requirePlan(PlanResult planned) {
        assertThat(planned).as(output::toString).isInstanceOf(PlanResult.PreparedPlan.class);
        return (PlanResult.PreparedPlan) planned;
    }

    private PlanResult.PreparedPlan planRestore() throws UsageException, IOException {
        var backup = createRequest("backup", "to=" + directory.resolve("backup.db"));
        var _ = engine.apply(requirePlan(engine.plan(backup, this)), _ -> {});
        return requirePlan(engine.plan(
                createRequest("restore", "snapshot=backup.db").withUnreachableHosts(Optional.of("cp3")), this));
    }

    private static int findStep(PlanResult.PreparedPlan plan, String type) {
        return plan.plan().steps().stream()
                .filter(step -> step.type().equals(type))
                .findFirst()
                .orElseThrow()
                .index();
    }

    private void assertOnlyStagingWasRolledBack(PlanResult.PreparedPlan plan, RunResult result) throws UsageException {
        var state = engine.findRun(result.run()).state();
        assertThat(result.outcome()).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(state.cause().orElseThrow().toString()).contains("cp3", RESPONDS);
        assertThat(state.steps()).containsKey(findStep(plan, "restore")).doesNotContainKey(findStep(plan, "stop-etcd"));
    }

    private RunResult resumeWithRespondingHost(PlanResult.PreparedPlan plan, String lastStep) throws Exception {
        var run =
                engine.apply(plan, new StopAfterStep(findStep(plan, lastStep))).run();
        responds = () -> true;
        var request = new RecoveryRequest(
                RecoveryRequest.Purpose.RESUME,
                run,
                createRequest("restore"),
                Secrets.NONE,
                Optional.empty(),
                Optional.empty(),
                false,
                List.of());
        var taken = ((TakeoverResult.AvailableRun) engine.takeOver(request, this)).run();
        // Engine.connect would do this, but refuses a simulated run.
        taken.setInventory(request.inventory());
        return engine.resume(taken, plan.fleet(), List.of(), _ -> {});
    }

    @Test
    void stagesDataDuringAttemptAndStopsNothingIfHostResponds() throws Exception {
        var answer = new CompletableFuture<Boolean>();
        responds = () -> attempts.get() > 1 && answer.join();
        var plan = planRestore();

        var result = engine.apply(plan, event -> {
            if (event instanceof RunEvent.StepEnded ended && ended.step() == findStep(plan, "restore")) {
                answer.complete(true);
            }
        });

        assertOnlyStagingWasRolledBack(plan, result);
        assertThat(attempts).hasValue(2);
    }

    @Test
    void triesHostAgainIfRunIsResumedBeforeOutage() throws Exception {
        var plan = planRestore();

        assertOnlyStagingWasRolledBack(plan, resumeWithRespondingHost(plan, "restore"));
    }

    @Test
    void resumesOutageWithoutWaitingForHost() throws Exception {
        var result = resumeWithRespondingHost(planRestore(), "stop-etcd");

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(attempts).hasValue(2);
    }

    @Test
    void triesExcludedHostOfSavedPlan() throws Exception {
        var first = planRestore();
        var saved = SavedPlan.of(
                engine.catalog(), first.plan(), first.call(), first.inventory().get(), List.of());
        var answer = new CompletableFuture<Boolean>();
        responds = answer::join;
        earlierHosts = Optional.of(first.fleet());
        var plan = requirePlan(engine.plan(saved, createRequest("restore"), this));

        var result = engine.apply(plan, event -> {
            if (event instanceof RunEvent.RunPlanned) {
                answer.complete(true);
            }
        });

        assertOnlyStagingWasRolledBack(plan, result);
    }

    @Test
    void deletesSalvagedSnapshotIfHostRespondsOnlyDuringSalvage() throws Exception {
        var answer = new CompletableFuture<Boolean>();
        var recorded = new CompletableFuture<Boolean>();
        responds = answer::join;
        onAttemptClosed = () -> recorded.complete(true);
        var outcomes = new ArrayList<RunOutcome>();
        var operator = new RunSequence.Operator() {
            @Override
            public boolean confirmAndApply(PlanResult planned) throws UsageException, IOException {
                if (!(planned instanceof PlanResult.PreparedPlan plan)) {
                    return false;
                }
                outcomes.add(engine.apply(plan, _ -> {}).outcome());
                answer.complete(true);
                responds = () -> false;
                return recorded.join();
            }

            @Override
            public boolean applyUnconfirmed(PlanResult.PreparedPlan planned) throws UsageException, IOException {
                return confirmAndApply(planned);
            }

            @Override
            public boolean confirm(PlanResult planned, List<String> details) {
                throw new AssertionError("each plan has its own confirmation");
            }

            @Override
            public boolean applyConfirmed(PlanResult planned) {
                throw new AssertionError("each plan has its own confirmation");
            }

            @Override
            public boolean canRetry() {
                return false;
            }

            @Override
            public void announce(String... lines) {}

            @Override
            public void reportUnfinished(Problem problem) {
                throw new AssertionError(problem);
            }
        };

        var listener = new PlanListener() {
            @Override
            public void onProblems(List<Problem> problems) {
                ExcludedHostRestoreTest.this.onProblems(problems);
            }

            @Override
            public void onNotice(String text) {
                ExcludedHostRestoreTest.this.onNotice(text);
            }

            @Override
            public ProgressTracker onFactGathering(NodeSet hosts) {
                if (hosts.nodes().containsKey("cp2")) {
                    // A rejected plan waits for the attempts, which would block the test.
                    answer.complete(false);
                }
                return ProgressTracker.NONE;
            }
        };

        new RunSequence(engine, false, listener, operator)
                .apply(
                        createRequest("restore-lost-quorum")
                                .withInventories(
                                        List.of(Repository.ROOT.resolve("inventory/simulated-lost-quorum.yml")))
                                .withUnreachableHosts(Optional.of("cp2,cp3")),
                        RunIdentityGenerator.createRunIdentity(engine.store(), engine.clock()));

        assertThat(outcomes).as(output::toString).containsExactly(new RunOutcome.SuccessOutcome());
        assertThat(output).contains(RESPONDS, "Deleted ");
        try (var files = Files.walk(directory)) {
            assertThat(files).noneMatch(file -> file.toString().endsWith(".db"));
        }
    }
}
