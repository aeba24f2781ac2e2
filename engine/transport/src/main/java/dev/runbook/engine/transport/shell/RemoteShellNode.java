package dev.runbook.engine.transport.shell;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.PluginProbe;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.TransferAction;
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
import dev.runbook.engine.transport.SudoLogException;
import dev.runbook.engine.transport.SudoLogPolicy;
import dev.runbook.engine.transport.local.LocalEnvironment;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.result.CommandResultParser;
import dev.runbook.engine.transport.shell.script.BatchScriptRenderer;
import dev.runbook.engine.transport.shell.script.PluginScriptLoader;
import dev.runbook.engine.transport.shell.script.ProbeScriptRenderer;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.engine.transport.shell.wire.HostTransport;
import dev.runbook.engine.transport.shell.wire.PortForwardTunnel;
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
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A host on which actions run through a remote shell. Connects on first use, and reconnects after a lost connection.
 */
public final class RemoteShellNode implements Node {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteShellNode.class);

    private final String name;
    private final HostConnection connection;
    private final BatchRunner batches;
    private final ShellLauncher start;
    private final ShellSettings settings;
    private final List<HostService> services;
    private final SharedFileRegistry shared;
    private final SudoLogGuard sudoLog = new SudoLogGuard();

    /** Each reader needs a session, and sshd allows ten on a connection by default (MaxSessions). */
    private final Semaphore relayPermits = new Semaphore(4, true);

    private volatile boolean keepsLock = true;
    private volatile boolean mayHoldLock;
    private volatile Secrets secrets = Secrets.NONE;
    private volatile Secrets maskedSecrets = Secrets.NONE;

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
        this.settings = settings;
        this.start = new ShellLauncher(name, login, become, settings);
        this.connection =
                new HostConnection(name, opener, start, settings, this::notifyOfDisconnect, this::maskSecrets);
        this.batches = new BatchRunner(this, connection, start, settings, shared);
        this.services =
                Stream.of(services).map(factory -> factory.createService(this)).toList();
        shared.registerHost(this);
    }

    private void notifyOfDisconnect() {
        services.forEach(HostService::onDisconnect);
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

    Secrets secrets() {
        return secrets;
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
        var results = connection.repeatIfShellExits(shell -> runQueries(shell, queries, deadline));
        LOG.debug(
                "{}: answered a batch of queries (size {}) in {} ms",
                name,
                queries.size(),
                watch.elapsed().toMillis());
        return results;
    }

    private List<HostQueryResult> runQueries(RemoteShellSession shell, List<HostQuery> queries, Duration deadline)
            throws ShellDisconnectedException {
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
        return connection.sessionLimits();
    }

    @Override
    public SudoLogPolicy sudoLogPolicy() {
        return sudoLog.policy();
    }

    @Override
    public void relaxSudoLogPolicy(SudoLogPolicy policy) {
        sudoLog.relax(policy);
    }

    @Override
    public void checkSudoLog(List<Action> actions) throws NodeUnreachableException {
        if (sudoLog.appliesTo(connection.ensureConnected().shell())) {
            var _ = connection.repeatIfShellExits(shell -> {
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
        sudoLog.checkOutput(connection.ensureConnected().shell(), data);
    }

    @Override
    public BatchResult execute(ActionBatch batch, ActionListener listener) {
        return batches.execute(batch, listener);
    }

    @Override
    public LoginResult checkNewLogin(LoginRequest request) {
        return connection.checkNewLogin(request);
    }

    @Override
    public void connect() throws NodeUnreachableException {
        var _ = connection.ensureConnected();
    }

    @Override
    public boolean hasOpenSession() {
        return connection.findOpenLink().isPresent();
    }

    /** Runs a read-only shell call. Tries to connect only once, because the caller expects the host to be down. */
    ScriptResult pollWithShellCall(List<String> call, Duration timeout) throws NodeUnreachableException {
        return connection.poll(_ -> {}, call, timeout);
    }

    /** Runs a plugin's read-only shell call. Tries to connect only once. */
    public ScriptResult pollWithShellCall(ShellCall call, Duration timeout) throws NodeUnreachableException {
        return connection.poll(shell -> shell.require(call), PluginScriptLoader.render(call, secrets), timeout);
    }

    @Override
    public void acknowledgeReboot(NodeLockRequest claim) throws NodeUnreachableException {
        connection.runWithShell(shell -> new NodeLock(name, shell).acknowledgeReboot(claim));
    }

    @Override
    public NodeLockResult acquireLock(
            NodeLockRequest claim, int records, Optional<NodeLockRequest.RunMetadataFile> text)
            throws NodeUnreachableException {
        services.forEach(HostService::onLocking);
        mayHoldLock = true;
        var _ = connection.connectForSingleAttempt();
        return connection.runWithShell(shell -> new NodeLock(name, shell).acquireLock(claim, records, text));
    }

    @Override
    public void appendJournalNote(NodeLockRequest claim, String line) throws NodeUnreachableException {
        var session = connection.connectForSingleAttempt().session();
        connection.runWithShell(shell -> new NodeLock(name, shell).appendJournalNote(claim, line, session));
    }

    @Override
    public void appendRunFile(NodeLockRequest claim, String fileName, String text, int records)
            throws NodeUnreachableException {
        if (keepsLock) {
            var session = connection.connectForSingleAttempt().session();
            connection.runWithShell(
                    shell -> new NodeLock(name, shell).appendRunFile(claim, fileName, text, records, session));
        }
    }

    @Override
    public void writeRunFile(NodeLockRequest claim, String fileName, String text) throws NodeUnreachableException {
        connection.repeatIfShellExits(shell -> new NodeLock(name, shell).writeRunFile(claim, fileName, text));
    }

    @Override
    public Optional<String> readRunFile(String run, String fileName) throws NodeUnreachableException {
        return connection.repeatIfShellExits(shell -> new NodeLock(name, shell).readRunFile(run, fileName));
    }

    @Override
    public Optional<CommandResult> readCommandResult(String run, long number, Action action)
            throws NodeUnreachableException {
        return connection
                .repeatIfShellExits(shell -> new NodeLock(name, shell).readCommandResult(run, number))
                .map(result -> CommandResultParser.maskOutput(action, result, this::maskSecrets));
    }

    @Override
    public NodeJournal readJournal(String run) throws NodeUnreachableException {
        return connection.repeatIfShellExits(shell -> new NodeLock(name, shell).readJournal(run));
    }

    @Override
    public NodeJournal awaitPendingActions(ActionBatch inDoubt) throws NodeUnreachableException {
        var deadline = Deadline.after(BatchScriptRenderer.findLongestTimeoutOfBackgroundActions(inDoubt)
                .plusMinutes(1));
        while (true) {
            var current = connection.ensureConnected();
            var watch = Stopwatch.createStarted();
            try {
                return connection.runWithShell(shell -> {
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
        return connection.repeatIfShellExits(shell -> new NodeLock(name, shell).listRuns());
    }

    @Override
    public Optional<String> findInaccessibleRunDirectory(String run) throws NodeUnreachableException {
        return connection.runWithShell(shell -> new NodeLock(name, shell).findInaccessibleRunDirectory(run));
    }

    @Override
    public List<RetainedDirectory> listRetainedDirectories(String run, List<String> directories)
            throws NodeUnreachableException {
        return connection.runWithShell(
                shell -> new NodeLock(name, shell).readRetainedDirectories("rb_list_retained", run, directories));
    }

    @Override
    public List<RetainedDirectory> deleteRetainedDirectories(String run, List<String> directories, boolean named)
            throws NodeUnreachableException {
        var function = named ? "rb_remove_named_run" : "rb_remove_unnamed_run";
        return connection.runWithShell(
                shell -> new NodeLock(name, shell).readRetainedDirectories(function, run, directories));
    }

    @Override
    public RetentionRecords readRetentionRecords(String run, String series) throws NodeUnreachableException {
        return connection.runWithShell(shell -> new NodeLock(name, shell).readRetentionRecords(run, series));
    }

    @Override
    public void addToSeries(String run, String entry, List<String> directories, List<String> expired)
            throws NodeUnreachableException {
        connection.runWithShell(shell -> new NodeLock(name, shell).addToSeries(run, entry, directories, expired));
    }

    @Override
    public void releaseLock(NodeLockRequest claim) throws NodeUnreachableException {
        connection.repeatIfShellExits(shell -> new NodeLock(name, shell).releaseLock(claim));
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
        return connection.repeatIfShellExits(shell -> {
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
        connection.abortRetries();
        batches.cancel();
    }

    @Override
    public void close() {
        connection.abortRetries();
        batches.cancelWaits();

        // A run that is cut off must lose its connection, so that nothing of that run continues on it.
        if (batches.findRunningBatch().isEmpty() && !mayHoldLock) {
            connection.releaseForReuse();
        }
        connection.dropConnection();
        if (!keepsLock) {
            // A request that is still running could create the lock again.
            synchronized (connection) {
                deleteLocalLock();
            }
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

    private void deleteLocalLock() {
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

    /** Returns a tunnel that forwards connections through this host to the given address. */
    public PortForwardTunnel getOrOpenTunnel(String host, int port) throws NodeUnreachableException {
        return connection.ensureConnected().getOrOpenTunnel(host, port);
    }

    /**
     * Opens a second shell that sends large or confidential data. {@link #cancel} closes this shell.
     *
     * @throws SudoLogException if sudo would record that data
     */
    public RemoteShellSession openBulkShell() throws NodeUnreachableException {
        var shell = batches.launchBulkShell();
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
        var shell = batches.launchBulkShell();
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

    /** Opens a shell that receives a file. The run can kill the processes of that shell if the transfer fails. */
    RemoteShellSession openReceivingShell(String run) throws NodeUnreachableException, ShellDisconnectedException {
        var shell = batches.launchBulkShell();
        try {
            // An earlier step may have turned on the log, which then applies only to new shells.
            var running = batches.findRunningBatch();
            if (running.isPresent()) {
                sudoLog.checkUploads(shell, running.get().actions());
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
        var current = connection
                .findOpenLink()
                .orElseThrow(() ->
                        new NodeUnreachableException("host " + name + " is not currently connected", "try again"));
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

    /**
     * Stops offering an uploaded file to other hosts, so that an action may move or edit the file. A host that needs
     * the file later gets it from elsewhere. Returns false, after a short wait, while a host is still downloading it.
     */
    public boolean tryWithdrawSharedFile(String path) throws InterruptedException {
        return shared.tryWithdraw(this, path);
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
