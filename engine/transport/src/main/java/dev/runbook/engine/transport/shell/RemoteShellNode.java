package dev.runbook.engine.transport.shell;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ControllerEvaluatedAction.LogIn;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.PluginProbe;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.Sha256;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.ActionListener;
import dev.runbook.engine.transport.BatchResult;
import dev.runbook.engine.transport.LoginRequest;
import dev.runbook.engine.transport.LoginResult;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeJournal;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeLockResult;
import dev.runbook.engine.transport.RetainedDirectory;
import dev.runbook.engine.transport.RetentionRecords;
import dev.runbook.engine.transport.SessionLimits;
import dev.runbook.engine.transport.ShellRefusedException;
import dev.runbook.engine.transport.SudoLogException;
import dev.runbook.engine.transport.SudoLogPolicy;
import dev.runbook.engine.transport.local.LocalEnvironment;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.result.ActionResultParser;
import dev.runbook.engine.transport.shell.result.CommandResultParser;
import dev.runbook.engine.transport.shell.script.BatchScriptRenderer;
import dev.runbook.engine.transport.shell.script.PluginScriptLoader;
import dev.runbook.engine.transport.shell.script.ProbeScriptRenderer;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.engine.transport.shell.wire.HostTransport;
import dev.runbook.engine.transport.shell.wire.NodeConnection;
import dev.runbook.engine.transport.shell.wire.NonceGenerator;
import dev.runbook.engine.transport.shell.wire.PortForwardTunnel;
import dev.runbook.engine.transport.shell.wire.ProcessTermination;
import dev.runbook.engine.transport.shell.wire.RemoteShellSession;
import dev.runbook.engine.transport.shell.wire.ScriptResult;
import dev.runbook.engine.transport.shell.wire.ShellDisconnectedException;
import dev.runbook.engine.transport.shell.wire.ShellLauncher;
import dev.runbook.engine.transport.shell.wire.Stopwatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A host on which actions run through a remote shell. Connects on first use, and reconnects after a lost connection.
 */
public final class RemoteShellNode implements Node {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteShellNode.class);

    /** The files that pam_umask(8), pam_env(8) and pam_limits(8) read when a session starts. */
    private static final Pattern SESSION_FILES =
            Pattern.compile("/etc/(login\\.defs|environment|default/locale|security/(pam_env|limits)\\..*)");

    /** With the check at the end of the run, this stays below the five failures at which fail2ban blocks an address. */
    private static final int MAX_DENIALS_OF_LOGIN_TASK = 3;

    private final String name;
    private final RetryingConnector connector;
    private final ShellLauncher start;
    private final ShellSettings settings;
    private final List<HostService> services;
    private final SharedFileRegistry shared;
    private final SudoLogGuard sudoLog = new SudoLogGuard();

    /** Each reader needs a session, and sshd allows ten on a connection by default (MaxSessions). */
    private final Semaphore relayPermits = new Semaphore(4, true);

    /** Lets only one thread reconnect. {@link #cancel} and {@link #close} never wait for this lock. */
    private final Object connectionLock = new Object();

    private volatile @Nullable NodeConnection link;

    /** A connection that a new login has replaced. Its shell shows the host that the lock owner is still connected. */
    private volatile @Nullable NodeConnection firstLink;

    private volatile @Nullable RunningBatch running;
    private volatile @Nullable AtomicBoolean loginCancellation;
    private volatile @Nullable RemoteShellSession bulk;
    private volatile boolean keepsLock = true;
    private volatile boolean mayHoldLock;
    private volatile @Nullable RebootHandler rebooting;
    private volatile Secrets secrets = Secrets.NONE;
    private volatile Secrets maskedSecrets = Secrets.NONE;

    /** The state that is needed to cancel a running batch of actions. */
    private record RunningBatch(ActionBatch batch, String token, NodeConnection link, AtomicBoolean cancelled) {}

    /** Creates a standalone host. The login user name appears only in messages. */
    public RemoteShellNode(
            String name,
            String login,
            PrivilegeEscalation become,
            HostTransport.TransportFactory opener,
            ShellSettings settings,
            HostService.Factory... services) {
        this(name, login, become, opener, settings, new SharedFileRegistry(), services);
    }

    /** Creates one of several hosts of a run. All hosts of the run must use the same registry of shared files. */
    public RemoteShellNode(
            String name,
            String login,
            PrivilegeEscalation become,
            HostTransport.TransportFactory opener,
            ShellSettings settings,
            SharedFileRegistry shared,
            HostService.Factory... services) {
        this.name = name;
        this.shared = shared;
        this.connector = new RetryingConnector(name, opener, settings.reconnectTimeout());
        this.settings = settings;
        this.start = new ShellLauncher(name, login, become, settings);
        this.services =
                Stream.of(services).map(factory -> factory.createService(this)).toList();
        shared.registerHost(this);
    }

    /** Returns a shell of the current user on the controller, for work that needs neither a lock nor a journal. */
    public static RemoteShellNode onController(LocalEnvironment environment) {
        return new RemoteShellNode(
                "localhost",
                "the current user",
                new HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation(),
                () -> LocalTransport.inRootDirectory(environment),
                ShellSettings.defaults());
    }

    @Override
    public void setSecrets(Secrets values) {
        secrets = values;
    }

    @Override
    public Optional<String> findSha256(SecretText text) {
        var known = secrets;
        return text.parts().stream()
                        .allMatch(part -> !part.secret() || known.values().containsKey(part.value()))
                ? Optional.of(Sha256.hashText(known.substituteSecretValues(text)))
                : Optional.empty();
    }

    @Override
    public void setMaskedSecrets(Secrets values) {
        maskedSecrets = values;
    }

    /** Masks the secrets of this host, and those that the host does not receive. */
    String maskSecrets(String text) {
        return maskedSecrets.mask(secrets.mask(text));
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<HostQueryResult> query(List<HostQuery> queries, Duration deadline) throws NodeUnreachableException {
        var watch = Stopwatch.createStarted();
        var results = repeatIfShellExits(shell -> runQueries(shell, queries, deadline));
        LOG.debug(
                "{}: answered a batch of queries (size {}) in {} ms",
                name,
                queries.size(),
                watch.elapsed().toMillis());
        return results;
    }

    private List<HostQueryResult> runQueries(RemoteShellSession shell, List<HostQuery> queries, Duration deadline)
            throws ShellDisconnectedException {
        sudoLog.recordQueries(shell, queries);
        var refusals = sudoLog.checkQueries(shell, queries);
        if (refusals.isEmpty()) {
            return new QueryExecution(shell, secrets, deadline, queries).run();
        }
        var allowed =
                queries.stream().filter(query -> !refusals.containsKey(query)).toList();
        var answers =
                new QueryExecution(shell, secrets, deadline, allowed).run().iterator();
        var results = new ArrayList<HostQueryResult>();
        for (var query : queries) {
            var refusal = refusals.get(query);
            results.add(
                    refusal == null ? answers.next() : new HostQueryResult.QueryFailure(refusal.describeWithAdvice()));
        }
        return results;
    }

    @Override
    public SessionLimits sessionLimits() {
        var current = link;
        return current == null ? connector.lastLimits() : current.shell().limits();
    }

    @Override
    public SudoLogPolicy sudoLogPolicy() {
        return sudoLog.policy();
    }

    @Override
    public List<String> listLoggedFiles() {
        return sudoLog.listLoggedFiles();
    }

    @Override
    public void relaxSudoLogPolicy(SudoLogPolicy policy) {
        sudoLog.relax(policy);
    }

    @Override
    public void checkSudoLog(List<Action> actions) throws NodeUnreachableException {
        if (sudoLog.appliesTo(ensureConnected().shell())) {
            var _ = repeatIfShellExits(shell -> {
                sudoLog.checkActions(shell, actions, secrets);
                return true;
            });
        }
        for (var action : actions) {
            if (action instanceof TransferAction.RelayFile relay) {
                var source = findPeer(relay.sourceHost()).orElse(null);
                if (source != null && source.sessionLimits().logsOutput()) {
                    source.checkSudoLogBeforeReading(SudoLogGuard.describeFile(relay.source()) + " on " + source.name);
                }
            }
        }
    }

    @Override
    public void checkSudoLogBeforeReading(String data) throws NodeUnreachableException {
        sudoLog.checkOutput(ensureConnected().shell(), data);
    }

    @Override
    public BatchResult execute(ActionBatch batch, ActionListener listener) {
        // All parts share the token, so a cancellation also stops the later parts.
        var token = NonceGenerator.generate();
        var cancelled = new AtomicBoolean();
        var actions = batch.actions();
        var results = new ArrayList<ActionResult>();
        try {
            for (int end = 1; end <= actions.size(); end++) {
                var last = actions.get(end - 1);
                boolean needsNewSession = affectsSudoSession(last);
                if (!needsNewSession
                        && end < actions.size()
                        && !(last instanceof LogIn || actions.get(end) instanceof LogIn)) {
                    continue;
                }
                var partListener = listener.withOffset(results.size());
                var result = last instanceof LogIn login
                        ? logInAgain(login, partListener, cancelled)
                        : executePart(batch.slice(results.size(), end), partListener, token, cancelled);
                results.addAll(result.results());
                if (results.size() < end || !results.getLast().succeeded()) {
                    break;
                }
                if (needsNewSession) {
                    renewSudoSession();
                }
            }
        } finally {
            running = null;
        }
        return new BatchResult(results);
    }

    @Override
    public LoginResult checkNewLogin(LoginRequest request) {
        var timeout = request.waitsForHost() ? settings.reconnectTimeout() : Duration.ZERO;
        return tryNewLogin(request, () -> connector.probe(start), timeout);
    }

    private LoginResult tryNewLogin(LoginRequest request, LoginAttempts.Attempt attempt, Duration timeout) {
        var credentials = connector.findCredentials();
        if (credentials.isEmpty() && start.become() instanceof PrivilegeEscalation.NoPrivilegeEscalation) {
            return LoginResult.ACCEPTED;
        }
        var result = new LoginAttempts(name, credentials, this::isSessionResponding, request).run(attempt, timeout);
        if (result.kind() != LoginResult.Kind.ACCEPTED && !hasOpenSession()) {
            connector.skipRetries();
        }
        return new LoginResult(result.kind(), maskSecrets(result.reason()));
    }

    /** Continues on a new login, so that later actions have its groups and limits. Keeps the session if that fails. */
    private BatchResult logInAgain(LogIn login, ActionListener listener, AtomicBoolean cancelled) {
        var watch = Stopwatch.createStarted();
        var request = new LoginRequest(
                /* isAttended= */ true,
                /* waitsForHost= */ true,
                login.timeout().isPresent() ? MAX_DENIALS_OF_LOGIN_TASK : 2,
                cancelled::get,
                status -> listener.onWaiting(0, status));
        running = null;
        loginCancellation = cancelled;
        var result = new LoginResult(LoginResult.Kind.UNREACHABLE, "cancelled");
        if (LoginAttempts.sleep(login.delay(), cancelled::get)) {
            result = tryNewLogin(
                    request,
                    () -> replaceConnection(connector.connectWithNewLogins(start)),
                    login.timeout().orElse(settings.reconnectTimeout()));
        }
        loginCancellation = null;
        return reportSingleResult(
                result.kind() == LoginResult.Kind.ACCEPTED
                        ? new ActionResult.SuccessResult(watch.elapsed())
                        : ActionResultParser.createFailedResult(result.reason(), watch),
                listener);
    }

    private void replaceConnection(NodeConnection replacement) {
        synchronized (connectionLock) {
            var previous = link;
            link = replacement;
            services.forEach(HostService::onDisconnect);
            if (firstLink == null) {
                firstLink = previous;
            } else if (previous != null) {
                previous.close();
            }
        }
    }

    @Override
    public void connect() throws NodeUnreachableException {
        var _ = ensureConnected();
    }

    @Override
    public boolean hasOpenSession() {
        var current = link;
        return current != null && current.shell().isAlive();
    }

    /** Sends a request through the open session. Never reconnects. */
    private synchronized boolean isSessionResponding() {
        var current = link;
        if (current == null || !current.shell().isAlive()) {
            return false;
        }
        try {
            current.shell().query(List.of("true"), Deadline.after(settings.stallLimit()));
            return true;
        } catch (ShellDisconnectedException e) {
            logLostConnection(e);
            dropConnection();
            return false;
        }
    }

    private boolean affectsSudoSession(Action action) {
        return start.become() instanceof PrivilegeEscalation.SudoEscalation
                && action.streamEffects(Effect.PathEffect.class)
                        .anyMatch(effect -> SESSION_FILES.matcher(effect.path()).matches());
    }

    /**
     * Gives later actions the new umask and environment, as under Ansible, which runs sudo for each task. If sudo no
     * longer works, the current shell stays in use, because no other shell could roll the run back.
     */
    private synchronized void renewSudoSession() {
        var current = link;
        if (current == null) {
            return;
        }
        try {
            current.replaceShell(start.launchShell(current.transport(), false));
        } catch (NodeUnreachableException e) {
            LOG.warn("{}: cannot start a new sudo session, so the previous umask and environment stay in use", name, e);
        }
    }

    private BatchResult executePart(ActionBatch batch, ActionListener listener, String token, AtomicBoolean cancelled) {
        var controllerActions = new LocalActionExecutor(this, shared, settings.grace(), cancelled::get);
        var watch = Stopwatch.createStarted();
        ActionBatchExecution execution;
        NodeConnection current;
        try {
            checkSudoLog(batch.actions());
            current = ensureConnected();
            execution = new ActionBatchExecution(
                    batch, current.shell(), controllerActions, secrets, this::maskSecrets, settings.grace(), listener);

        } catch (SudoLogException e) {
            return reportSingleResult(ActionResultParser.createRefusedResult(e.describeWithAdvice(), watch), listener);
        } catch (NodeUnreachableException e) {
            return reportSingleResult(ActionResultParser.createNotSentResult(e.getMessage(), watch), listener);
        } catch (IllegalArgumentException e) {
            return reportSingleResult(ActionResultParser.createRefusedResult(e.getMessage(), watch), listener);
        }
        running = new RunningBatch(batch, token, current, cancelled);
        try {
            execution.run(current.session(), token);
        } catch (ShellDisconnectedException e) {
            logLostConnection(e);
            // The action results already report the lost connection. The next call reconnects to the host.
            running = null;
            dropConnection();
        }
        return execution.isRebooting() ? continueAfterReboot(batch, execution.result(), listener) : execution.result();
    }

    private BatchResult continueAfterReboot(ActionBatch batch, BatchResult before, ActionListener listener) {
        var reboot = new RebootHandler(this, batch, before, listener);
        running = null;
        rebooting = reboot;
        try {
            return reboot.completeBatch();
        } finally {
            rebooting = null;
        }
    }

    /** Runs a read-only shell call. Tries to connect only once, because the caller expects the host to be down. */
    ScriptResult pollWithShellCall(List<String> call, Duration timeout) throws NodeUnreachableException {
        return poll(_ -> {}, call, timeout);
    }

    /** Runs a plugin's read-only shell call. Tries to connect only once. */
    public ScriptResult pollWithShellCall(ShellCall call, Duration timeout) throws NodeUnreachableException {
        return poll(shell -> shell.require(call), PluginScriptLoader.render(call, secrets), timeout);
    }

    private ScriptResult poll(Consumer<RemoteShellSession> prepare, List<String> call, Duration timeout)
            throws NodeUnreachableException {
        var current = link;
        if (current == null || !current.shell().isAlive()) {
            dropConnection();
            link = connector.connectOnce(start);
        }
        return runWithShell(shell -> {
            prepare.accept(shell);
            return shell.query(call, Deadline.after(timeout));
        });
    }

    @Override
    public void acknowledgeReboot(NodeLockRequest claim) throws NodeUnreachableException {
        runWithShell(shell -> new NodeLock(name, shell).acknowledgeReboot(claim));
    }

    /** Reports the result of a batch that was never sent to the host, and therefore certainly had no effect. */
    private static BatchResult reportSingleResult(ActionResult result, ActionListener listener) {
        listener.onFinished(0, result);
        return new BatchResult(List.of(result));
    }

    @Override
    public NodeLockResult acquireLock(
            NodeLockRequest claim, int records, Optional<NodeLockRequest.RunMetadataFile> text)
            throws NodeUnreachableException {
        services.forEach(HostService::onLocking);
        mayHoldLock = true;
        var _ = connectForSingleAttempt();
        return runWithShell(shell -> new NodeLock(name, shell).acquireLock(claim, records, text));
    }

    @Override
    public void appendJournalNote(NodeLockRequest claim, String line) throws NodeUnreachableException {
        var session = connectForSingleAttempt().session();
        runWithShell(shell -> new NodeLock(name, shell).appendJournalNote(claim, line, session));
    }

    @Override
    public void appendRunFile(NodeLockRequest claim, String fileName, String text, int records)
            throws NodeUnreachableException {
        if (keepsLock) {
            var session = connectForSingleAttempt().session();
            runWithShell(shell -> new NodeLock(name, shell).appendRunFile(claim, fileName, text, records, session));
        }
    }

    @Override
    public void writeRunFile(NodeLockRequest claim, String fileName, String text) throws NodeUnreachableException {
        repeatIfShellExits(shell -> new NodeLock(name, shell).writeRunFile(claim, fileName, text));
    }

    @Override
    public Optional<String> readRunFile(String run, String fileName) throws NodeUnreachableException {
        return repeatIfShellExits(shell -> new NodeLock(name, shell).readRunFile(run, fileName));
    }

    @Override
    public Optional<CommandResult> readCommandResult(String run, long number, Action action)
            throws NodeUnreachableException {
        return repeatIfShellExits(shell -> new NodeLock(name, shell).readCommandResult(run, number))
                .map(result -> CommandResultParser.maskOutput(action, result, this::maskSecrets));
    }

    @Override
    public NodeJournal readJournal(String run) throws NodeUnreachableException {
        return repeatIfShellExits(shell -> new NodeLock(name, shell).readJournal(run));
    }

    @Override
    public NodeJournal awaitPendingActions(ActionBatch inDoubt) throws NodeUnreachableException {
        var deadline = Deadline.after(BatchScriptRenderer.findLongestTimeoutOfBackgroundActions(inDoubt)
                .plusMinutes(1));
        while (true) {
            var current = ensureConnected();
            var watch = Stopwatch.createStarted();
            try {
                return runWithShell(shell -> {
                    var lock = new NodeLock(name, shell);
                    lock.awaitPendingActions(inDoubt, current.session());
                    return lock.readJournal(inDoubt.run());
                });
            } catch (NodeUnreachableException e) {
                // The host may end this session like the previous one. A shell that ends at once has another fault.
                if (current.shell().findTermination().isEmpty()
                        || deadline.isExpired()
                        || watch.elapsed().toSeconds() == 0) {
                    throw e;
                }
            }
        }
    }

    @Override
    public List<String> listRuns() throws NodeUnreachableException {
        return repeatIfShellExits(shell -> new NodeLock(name, shell).listRuns());
    }

    @Override
    public Optional<String> findInaccessibleRunDirectory(String run) throws NodeUnreachableException {
        return runWithShell(shell -> new NodeLock(name, shell).findInaccessibleRunDirectory(run));
    }

    @Override
    public List<RetainedDirectory> listRetainedDirectories(String run, List<String> directories)
            throws NodeUnreachableException {
        return runWithShell(
                shell -> new NodeLock(name, shell).readRetainedDirectories("rb_list_retained", run, directories));
    }

    @Override
    public List<RetainedDirectory> deleteRetainedDirectories(String run, List<String> directories, boolean named)
            throws NodeUnreachableException {
        var function = named ? "rb_remove_named_run" : "rb_remove_unnamed_run";
        return runWithShell(shell -> new NodeLock(name, shell).readRetainedDirectories(function, run, directories));
    }

    @Override
    public RetentionRecords readRetentionRecords(String run, String series) throws NodeUnreachableException {
        return runWithShell(shell -> new NodeLock(name, shell).readRetentionRecords(run, series));
    }

    @Override
    public void addToSeries(String run, String entry, List<String> directories, List<String> expired)
            throws NodeUnreachableException {
        runWithShell(shell -> new NodeLock(name, shell).addToSeries(run, entry, directories, expired));
    }

    @Override
    public void releaseLock(NodeLockRequest claim) throws NodeUnreachableException {
        repeatIfShellExits(shell -> new NodeLock(name, shell).releaseLock(claim));
        mayHoldLock = false;
    }

    @Override
    public ProbeResult evaluateProbe(Probe probe, Duration deadline) throws NodeUnreachableException {
        if (probe instanceof Probe.HttpsHealthProbe request) {
            return new HttpsProbe(this)
                    .checkHttpsEndpoint(request, deadline)
                    .<ProbeResult>map(ProbeResult.ProbeFailure::new)
                    .orElseGet(ProbeResult.ProbeSuccess::new);
        }
        return probe instanceof PluginProbe plugin && plugin.evaluation() instanceof PluginProbe.ControllerCheck check
                ? check.evaluate(this, deadline)
                : evaluateShellProbe(probe, deadline);
    }

    private ProbeResult evaluateShellProbe(Probe probe, Duration deadline) throws NodeUnreachableException {
        return repeatIfShellExits(shell -> {
            probe.findShellCall().ifPresent(shell::require);
            var outcome = shell.query(ProbeScriptRenderer.render(probe, secrets), Deadline.after(deadline));
            if (outcome.status() == 0) {
                return new ProbeResult.ProbeSuccess();
            }
            var found = outcome.decodeOutput().strip();
            return new ProbeResult.ProbeFailure(maskSecrets(found.isEmpty() ? outcome.describeFailure() : found));
        });
    }

    @Override
    public <T> T service(Class<T> type) {
        return findService(type)
                .orElseThrow(
                        () -> new IllegalStateException("host " + name + " has no service of type " + type.getName()));
    }

    public <T> Optional<T> findService(Class<T> type) {
        return services.stream().filter(type::isInstance).map(type::cast).findFirst();
    }

    @Override
    public void cancel() {
        connector.abortRetries();
        cancelWaits();
        var current = running;
        if (current == null) {
            return;
        }
        current.cancelled().set(true);
        var transfer = bulk;
        if (transfer != null) {
            transfer.close();
        }
        try (var side = start.launchShell(current.link().transport(), false)) {
            side.query(
                    List.of("rb_cancel", current.batch().run(), current.token()),
                    Deadline.after(settings.startTimeout()));
        } catch (ShellRefusedException e) {
            // No other session could roll the run back, so the connection must stay open.
            LOG.warn("{}: cannot cancel the running actions, so they continue", name, e);
        } catch (NodeUnreachableException | ShellDisconnectedException e) {
            // A second shell could not be opened to cancel the action. Closing the connection stops the wait, but
            // leaves the outcome of the action unknown.
            current.link().close();
        }
    }

    @Override
    public void close() {
        connector.abortRetries();
        cancelWaits();

        // A run that is cut off must lose its connection, so that nothing of that run continues on it.
        var current = link;
        if (current != null && current.shell().isAlive() && running == null && !mayHoldLock) {
            services.forEach(HostService::onDisconnect);
            connector.release(current);
        }
        dropConnection();
        if (!keepsLock) {
            deleteLocalLock();
        }
    }

    /** Makes {@link #close} delete the lock. Use only for localhost with a lock name of its own. */
    public void discardLockOnClose() {
        keepsLock = false;
    }

    @Override
    public boolean hasPersistentLockAndJournal() {
        return keepsLock;
    }

    private synchronized void deleteLocalLock() {
        var directory = Path.of(settings.runDirectory(), settings.lockName());
        if (!Files.exists(directory)) {
            return;
        }
        try (var paths = Files.walk(directory)) {
            for (var path : paths.toList().reversed()) {
                Files.deleteIfExists(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete the lock " + directory, e);
        }
    }

    private void cancelWaits() {
        var reboot = rebooting;
        if (reboot != null) {
            reboot.cancel();
        }
        var login = loginCancellation;
        if (login != null) {
            login.set(true);
        }
    }

    private NodeConnection ensureConnected() throws NodeUnreachableException {
        if (TaskWatchdog.isCurrentTaskAbandoned()) {
            // The rollback is using the connection.
            throw new NodeUnreachableException("the action on " + name + " was stopped", "try again");
        }
        synchronized (connectionLock) {
            var current = link;
            if (current == null || !current.shell().isAlive()) {
                dropConnection();
                current = connector.connect(start);
                link = current;
            }
            return current;
        }
    }

    /** Connects for a request that is not safe to repeat, and so must not meet the timeout of sudo. */
    private NodeConnection connectForSingleAttempt() throws NodeUnreachableException {
        if (ensureConnected().shell().expiresSoon()) {
            renewSudoSession();
        }
        return ensureConnected();
    }

    private void logLostConnection(ShellDisconnectedException cause) {
        LOG.warn("{}: the connection was lost: {}", name, maskSecrets(String.valueOf(cause.getMessage())));
    }

    private void dropConnection() {
        var current = link;
        var first = firstLink;
        link = null;
        firstLink = null;
        services.forEach(HostService::onDisconnect);
        if (current != null) {
            current.close();
        }
        if (first != null) {
            first.close();
        }
    }

    @FunctionalInterface
    private interface ShellOperation<T> {
        T apply(RemoteShellSession shell) throws ShellDisconnectedException, NodeUnreachableException;
    }

    /** Concurrent calls run one at a time, because each would otherwise take the other's responses. */
    private synchronized <T> T runWithShell(ShellOperation<T> work) throws NodeUnreachableException {
        try {
            return work.apply(ensureConnected().shell());
        } catch (ShellDisconnectedException e) {
            logLostConnection(e);
            dropConnection();
            throw new NodeUnreachableException(
                    name + " is not responding: " + e.getMessage(),
                    "check the host and the network connection, then try again");
        }
    }

    /** Runs work that is safe to repeat. If the host ends the shell, as sudo does at its timeout, uses one more shell. */
    private <T> T repeatIfShellExits(ShellOperation<T> work) throws NodeUnreachableException {
        var used = new AtomicReference<RemoteShellSession>();
        try {
            return runWithShell(shell -> {
                used.set(shell);
                return work.apply(shell);
            });
        } catch (NodeUnreachableException e) {
            var termination = Optional.ofNullable(used.get()).flatMap(RemoteShellSession::findTermination);
            if (termination.isEmpty() || termination.get() instanceof ProcessTermination.UnknownExit) {
                throw e;
            }
            return runWithShell(work);
        }
    }

    /** Returns a tunnel that forwards connections through this host to the given address. */
    public PortForwardTunnel getOrOpenTunnel(String host, int port) throws NodeUnreachableException {
        return ensureConnected().getOrOpenTunnel(host, port);
    }

    /**
     * Opens a second shell that sends large or confidential data. {@link #cancel} closes this shell.
     *
     * @throws SudoLogException if sudo would record that data
     */
    public RemoteShellSession openBulkShell() throws NodeUnreachableException {
        var shell = launchBulkShell();
        try {
            sudoLog.checkOutput(shell, "confidential or large files");
            return shell;
        } catch (SudoLogException e) {
            shell.close();
            throw e;
        }
    }

    /** Like {@link #openBulkShell}, for one file, which may be small and public. */
    RemoteShellSession openShellToRead(String path) throws NodeUnreachableException, ShellDisconnectedException {
        var shell = launchBulkShell();
        try {
            sudoLog.checkRead(shell, path);
            return shell;
        } catch (SudoLogException | ShellDisconnectedException e) {
            shell.close();
            throw e;
        }
    }

    SudoLogGuard sudoLog() {
        return sudoLog;
    }

    private RemoteShellSession launchBulkShell() throws NodeUnreachableException {
        var opened = start.launchShell(ensureConnected().transport(), true);
        bulk = opened;
        return opened;
    }

    /** Opens a shell that receives a file. The run can kill the processes of that shell if the transfer fails. */
    RemoteShellSession openReceivingShell(String run) throws NodeUnreachableException, ShellDisconnectedException {
        var shell = launchBulkShell();
        try {
            // An earlier step may have turned on the log, which then applies only to new shells.
            var current = running;
            if (current != null) {
                sudoLog.checkUploads(shell, current.batch().actions());
            }
            shell.sendScript(BatchScriptRenderer.renderReceiverStart(run));
            shell.awaitResult(0, Deadline.after(settings.startTimeout()));
            return shell;
        } catch (SudoLogException | ShellDisconnectedException e) {
            shell.close();
            throw e;
        }
    }

    /** Opens another shell on this host's connection, to send a file to another host. May be called from any thread. */
    RemoteShellSession openAdditionalShell() throws NodeUnreachableException {
        var current = link;
        if (current == null || !current.shell().isAlive()) {
            throw new NodeUnreachableException("host " + name + " is not currently connected", "try again");
        }
        return start.launchShell(current.transport(), true);
    }

    /** Returns how long a transfer to or from this host may make no progress. */
    public Duration stallLimit() {
        return settings.stallLimit();
    }

    /** Returns the permits for reading files for other hosts. */
    Semaphore relayPermits() {
        return relayPermits;
    }

    /** Returns another host of the same run. */
    public Optional<RemoteShellNode> findPeer(String host) {
        return shared.findNode(host);
    }

    Optional<ShellCall> findTimeoutDiagnosis(Probe probe) {
        return services.stream()
                .flatMap(service -> service.findTimeoutDiagnosis(probe).stream())
                .findFirst();
    }
}
