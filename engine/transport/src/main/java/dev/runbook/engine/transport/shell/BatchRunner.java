package dev.runbook.engine.transport.shell;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ControllerEvaluatedAction.LogIn;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.ActionListener;
import dev.runbook.engine.transport.BatchResult;
import dev.runbook.engine.transport.LoginRequest;
import dev.runbook.engine.transport.LoginResult;
import dev.runbook.engine.transport.ShellRefusedException;
import dev.runbook.engine.transport.SudoLogException;
import dev.runbook.engine.transport.shell.result.ActionResultParser;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.engine.transport.shell.wire.NodeConnection;
import dev.runbook.engine.transport.shell.wire.NonceGenerator;
import dev.runbook.engine.transport.shell.wire.RemoteShellSession;
import dev.runbook.engine.transport.shell.wire.ShellDisconnectedException;
import dev.runbook.engine.transport.shell.wire.ShellLauncher;
import dev.runbook.engine.transport.shell.wire.Stopwatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the batches of actions of one host across new logins and reboots, and cancels them. */
final class BatchRunner {
    private static final Logger LOG = LoggerFactory.getLogger(BatchRunner.class);

    /** The files that pam_umask(8), pam_env(8) and pam_limits(8) read when a session starts. */
    private static final Pattern SESSION_FILES =
            Pattern.compile("/etc/(login\\.defs|environment|default/locale|security/(pam_env|limits)\\..*)");

    /** With the check at the end of the run, this stays below the five failures at which fail2ban blocks an address. */
    private static final int MAX_DENIALS_OF_LOGIN_TASK = 3;

    private final RemoteShellNode node;
    private final HostConnection connection;
    private final ShellLauncher start;
    private final ShellSettings settings;
    private final SharedFileRegistry shared;

    private volatile @Nullable RunningBatch running;
    private volatile @Nullable AtomicBoolean loginCancellation;
    private volatile @Nullable RemoteShellSession bulk;
    private volatile @Nullable RebootHandler rebooting;

    /** The state that is needed to cancel a running batch of actions. */
    private record RunningBatch(ActionBatch batch, String token, NodeConnection link, AtomicBoolean cancelled) {}

    BatchRunner(
            RemoteShellNode node,
            HostConnection connection,
            ShellLauncher start,
            ShellSettings settings,
            SharedFileRegistry shared) {
        this.node = node;
        this.connection = connection;
        this.start = start;
        this.settings = settings;
        this.shared = shared;
    }

    Optional<ActionBatch> findRunningBatch() {
        return Optional.ofNullable(running).map(RunningBatch::batch);
    }

    BatchResult execute(ActionBatch batch, ActionListener listener) {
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
                    connection.renewSudoSession();
                }
            }
        } finally {
            running = null;
        }
        return new BatchResult(results);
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
            result = connection.switchToNewLogin(request, login.timeout().orElse(settings.reconnectTimeout()));
        }
        loginCancellation = null;
        return reportSingleResult(
                result.kind() == LoginResult.Kind.ACCEPTED
                        ? new ActionResult.SuccessResult(watch.elapsed())
                        : ActionResultParser.createFailedResult(result.reason(), watch),
                listener);
    }

    private boolean affectsSudoSession(Action action) {
        return start.become() instanceof PrivilegeEscalation.SudoEscalation
                && action.streamEffects(Effect.PathEffect.class)
                        .anyMatch(effect -> SESSION_FILES.matcher(effect.path()).matches());
    }

    private BatchResult executePart(ActionBatch batch, ActionListener listener, String token, AtomicBoolean cancelled) {
        var controllerActions = new LocalActionExecutor(node, shared, settings.grace(), cancelled::get);
        var watch = Stopwatch.createStarted();
        ActionBatchExecution execution;
        NodeConnection current;
        try {
            node.checkSudoLog(batch.actions());
            current = connection.ensureConnected();
            execution = new ActionBatchExecution(
                    batch,
                    current.shell(),
                    controllerActions,
                    node.secrets(),
                    node::maskSecrets,
                    settings.grace(),
                    listener);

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
            connection.logLostConnection(e);
            // The action results already report the lost connection. The next call reconnects to the host.
            running = null;
            connection.dropConnection();
        }
        return execution.isRebooting() ? continueAfterReboot(batch, execution.result(), listener) : execution.result();
    }

    private BatchResult continueAfterReboot(ActionBatch batch, BatchResult before, ActionListener listener) {
        var reboot = new RebootHandler(node, batch, before, listener);
        running = null;
        rebooting = reboot;
        try {
            return reboot.completeBatch();
        } finally {
            rebooting = null;
        }
    }

    /** Reports the result of a batch that was never sent to the host, and therefore certainly had no effect. */
    private static BatchResult reportSingleResult(ActionResult result, ActionListener listener) {
        listener.onFinished(0, result);
        return new BatchResult(List.of(result));
    }

    void cancel() {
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
            LOG.warn("{}: cannot cancel the running actions, so they continue", node.name(), e);
        } catch (NodeUnreachableException | ShellDisconnectedException e) {
            // A second shell could not be opened to cancel the action. Closing the connection stops the wait, but
            // leaves the outcome of the action unknown.
            current.link().close();
        }
    }

    void cancelWaits() {
        var reboot = rebooting;
        if (reboot != null) {
            reboot.cancel();
        }
        var login = loginCancellation;
        if (login != null) {
            login.set(true);
        }
    }

    RemoteShellSession launchBulkShell() throws NodeUnreachableException {
        var opened = start.launchShell(connection.ensureConnected().transport(), true);
        bulk = opened;
        return opened;
    }
}
