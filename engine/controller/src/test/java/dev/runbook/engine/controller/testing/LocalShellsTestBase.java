package dev.runbook.engine.controller.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.caller.PlanListener;
import dev.runbook.engine.controller.caller.RecoveryListener;
import dev.runbook.engine.controller.caller.RunListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.hosts.DefaultHostConnector;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.reports.RunRecap;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.runs.RunResult;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.controller.takeover.RecoveryRequest;
import dev.runbook.engine.controller.takeover.TakeoverResult;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.execute.UnknownOutcomeAction;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.transport.LoginRejectedException;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.UnknownHostKeyException;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.SharedFileRegistry;
import dev.runbook.engine.transport.shell.wire.HostTransport;
import dev.runbook.engine.transport.shell.wire.LoginCredentials;
import dev.runbook.engine.transport.ssh.SshConnectionPool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Plans and applies runbooks on two hosts, a and b, that are local shells. */
public abstract class LocalShellsTestBase {
    /** A step that logs each execution and each undo in a file of its host. */
    protected static final String LOG = "command: {argv: [sh, -c, 'echo do >>DIR/{{ inventory_hostname }}.log'],"
            + " undo: [sh, -c, 'echo undo >>DIR/{{ inventory_hostname }}.log']}";

    @TempDir
    protected Path directory;

    protected final List<Problem> problems = new ArrayList<>();
    protected final List<String> messages = new CopyOnWriteArrayList<>();
    protected final List<SensitiveString> vaultPasswords = new ArrayList<>();
    protected final List<RunbookLoadRequest.InputArgument> extraVariables = new ArrayList<>();
    protected final Set<String> unreachableHosts = ConcurrentHashMap.newKeySet();
    protected final Set<String> unknownHosts = ConcurrentHashMap.newKeySet();
    protected boolean isProbeExecutionAllowed = true;
    protected boolean isOneMachine;
    protected boolean isLocalhostStateless;
    protected Engine engine;

    /** With credentials, a connection counts as a login. A host denies it while the file {@code HOST.closed} exists. */
    protected Optional<LoginCredentials> credentials = Optional.empty();

    /** The host of each connection attempt. */
    protected final List<String> connections = new CopyOnWriteArrayList<>();

    /** With a pool, a node takes over the connection that an earlier node has released, as on the command line. */
    protected Optional<SshConnectionPool> pool = Optional.empty();

    /** The shell text that precedes the command of each new connection, such as {@code "exec strace "}. */
    protected String shellWrapper = "";

    /** The number of scripts that the hosts have received. Each script is one round trip. */
    protected final AtomicInteger scripts = new AtomicInteger();

    /** Runs before each script is sent, on a thread of its connection. */
    protected Runnable beforeScript = () -> {};

    protected final RunListener listener = new RunListener() {
        @Override
        public void accept(RunEvent event) {
            if (event instanceof RunEvent.ActionEnded ended
                    && ended.result() instanceof ActionResult.SuccessResult success) {
                success.note().ifPresent(note -> messages.add(ended.host() + ": " + note));
            } else if (event instanceof RunEvent.UndoEnded ended
                    && ended.result() instanceof ActionResult.SuccessResult success) {
                success.note().ifPresent(note -> messages.add(ended.host() + ": " + note));
            }
        }

        @Override
        public void onNotice(String text) {
            messages.add(text);
        }
    };

    @BeforeEach
    protected void createEngine() throws IOException {
        Files.writeString(
                directory.resolve("inventory.yml"),
                "all: {hosts: {a: {}, b: {}}, vars: {ansible_connection: local, expected: ready, unused:"
                        + " private-value}}");
        engine =
                new Engine(RunStore.forDirectory(directory.resolve("state")), this::openLocalShells, Clock.systemUTC());
    }

    private NodeSet openLocalShells(List<InventoryHost> hosts) throws UsageException {
        var shared = new SharedFileRegistry();
        var nodes = new LinkedHashMap<String, Node>();
        for (var host : hosts) {
            if (isLocalhostStateless && host.isImplicitLocalhost()) {
                nodes.putAll(DefaultHostConnector.withDefaults(directory)
                        .open(List.of(host))
                        .nodes());
                continue;
            }
            var settings = DefaultHostConnector.withDefaults(directory)
                    .withRunDirectory(directory
                            .resolve("host-" + (isOneMachine ? "a" : host.name()))
                            .toString())
                    .shell();
            nodes.put(
                    host.name(),
                    new RemoteShellNode(
                            host.name(),
                            "root",
                            new HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation(),
                            createTransportFactory(host.name()),
                            settings,
                            shared));
        }
        return new NodeSet(nodes);
    }

    private HostTransport.TransportFactory createTransportFactory(String host) {
        HostTransport.TransportFactory login = () -> connect(host);
        var key = new HostConnectionConfig.SshConnection(
                host,
                22,
                "root",
                List.of(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                new HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation());
        return pool.map(shared -> shared.share(host, key, login)).orElse(login);
    }

    private CountingTransport connect(String host) throws NodeUnreachableException {
        connections.add(host);
        if (credentials.isPresent() && Files.exists(directory.resolve(host + ".closed"))) {
            throw new LoginRejectedException("Permission denied", "check the key");
        }
        if (unknownHosts.contains(host)) {
            throw new UnknownHostKeyException("the key is unknown", "verify the key");
        }
        if (unreachableHosts.contains(host)) {
            throw new NodeUnreachableException("the host is down", "start the host");
        }
        Runnable beforeWrite = () -> {
            scripts.incrementAndGet();
            beforeScript.run();
        };
        return new CountingTransport(host, shellWrapper, new LocalTransport(), beforeWrite, credentials);
    }

    /** Returns the task counts of a playbook's run, as in {@code a: ok=2 changed=1 ...}. */
    protected List<String> listRecapRows(RunResult result) throws UsageException {
        var recap = RunRecap.of(engine.findRun(result.run()).events(), result.outcome())
                .orElseThrow();
        var rows = new ArrayList<String>();
        recap.tasks().orElseThrow().forEach((host, counts) -> rows.add(host + ": " + counts.format()));
        return rows;
    }

    protected static OperationFailure getFailure(RunResult result) {
        assertThat(result.outcome()).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        return ((RunEvent.StopCause.ActionFailed) ((RunOutcome.RolledBackOutcome) result.outcome()).cause()).failure();
    }

    protected RunResult apply(String sections) throws UsageException, IOException {
        try (var plan = prepare(sections)) {
            return engine.apply(plan, listener);
        }
    }

    protected PlanResult.PreparedPlan prepare(String sections) throws UsageException, IOException {
        if (!(plan(sections) instanceof PlanResult.PreparedPlan plan)) {
            throw new AssertionError("the runbook was rejected: " + problems);
        }
        return plan;
    }

    protected RunOutcome resume(String run, UnknownOutcomeAction.UserDecision... decisions) throws Exception {
        var earlier = engine.findRun(run);
        try (var fleet =
                engine.connect(earlier, createRequest(), problems::addAll).orElseThrow()) {
            return engine.resume(earlier, fleet, List.of(decisions), listener).outcome();
        }
    }

    /** Takes over a run from the host a, and continues with the engine of that other machine. */
    protected PreviousRun takeOver(String id, RecoveryRequest.Purpose purpose) throws Exception {
        engine = new Engine(RunStore.forDirectory(directory.resolve("other")), engine.connector(), engine.clock());
        var request = new RecoveryRequest(
                purpose, id, createRequest(), Secrets.NONE, Optional.of("a"), Optional.empty(), false, List.of());
        var result = engine.takeOver(request, new RecoveryListener() {
            @Override
            public void onProblems(List<Problem> found) {
                assertThat(found).noneMatch(Problem::isError);
            }

            @Override
            public boolean confirm(String question) {
                return true;
            }
        });
        return ((TakeoverResult.AvailableRun) result).run();
    }

    protected PlanResult planRevert(String run, Optional<String> limit) throws UsageException {
        var all = createRequest();
        var request =
                new RunbookLoadRequest(all.runbook(), all.inventories(), List.of(), limit, Set.of(), all.environment());
        return engine.planRevertFromRecords(engine.findRun(run), request, problems::addAll);
    }

    protected String revert(String run, Optional<String> limit) throws Exception {
        var planned = planRevert(run, limit);
        assertThat(planned).isInstanceOf(PlanResult.PreparedPlan.class);
        try (var plan = (PlanResult.PreparedPlan) planned) {
            var result = engine.apply(plan, listener);
            assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
            return result.run();
        }
    }

    protected RunbookLoadRequest createRequest() {
        return new RunbookLoadRequest(
                directory.resolve("runbook.yml"),
                List.of(directory.resolve("inventory.yml")),
                extraVariables,
                Optional.empty(),
                Set.of(),
                new InvocationEnvironment(directory, directory, "root").with(_ -> vaultPasswords));
    }

    /** Plans a playbook, or a runbook with the given sections, in which DIR stands for the test's directory. */
    protected PlanResult plan(String sections) throws UsageException, IOException {
        Files.writeString(
                directory.resolve("runbook.yml"),
                (sections.startsWith("- ") ? "" : "hosts: all\n") + sections.replace("DIR", directory.toString()));
        return engine.plan(createRequest(), new PlanListener() {
            @Override
            public void onProblems(List<Problem> found) {
                problems.addAll(found);
            }

            @Override
            public boolean isProbeExecutionAllowed() {
                return isProbeExecutionAllowed;
            }
        });
    }
}
