package dev.runbook.engine.transport.ssh;

import com.google.common.base.Throwables;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.SshConnection;
import dev.runbook.engine.transport.ConnectionFailedException;
import dev.runbook.engine.transport.LoginRejectedException;
import dev.runbook.engine.transport.UnknownHostKeyException;
import dev.runbook.engine.transport.UnknownHostKeyException.HostKey;
import dev.runbook.engine.transport.UnusableCredentialsException;
import dev.runbook.engine.transport.shell.wire.HostTransport;
import java.io.IOException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import net.schmizz.keepalive.KeepAliveRunner;
import net.schmizz.sshj.SSHClient;
import net.schmizz.sshj.userauth.UserAuthException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens SSH connections, through any jump hosts. All hosts share one instance, which caches decrypted keys. */
public final class SshConnector {
    private static final Logger LOG = LoggerFactory.getLogger(SshConnector.class);

    /** The hint for OpenSSH's rate limits: MaxStartups, and PerSourcePenalties since version 9.8. */
    static final String RATE_LIMIT_HINT =
            "wait a minute, then try once more; sshd rejects connections for 15 s to 10 min after failed logins, and"
                    + " while too many logins are in progress";

    /** Matches sshj's error for a failed negotiation, which lists the algorithms of both sides. */
    private static final Pattern NO_COMMON_ALGORITHM =
            Pattern.compile("Unable to reach a settlement of \\w+: \\[(?<preferred>[^,]+),.*] and \\[(?<server>.*)]");

    /** Matches the errors of an SSH client that only a running server can cause. */
    private static final Pattern ANSWER_OF_SERVER =
            Pattern.compile("(?i)host key|algorithm|no matching|forwarding|prohibited|permission denied");

    /** Allows one question about a host key at a time, because a process has one terminal. */
    private static final Object PROMPT_LOCK = new Object();

    private final SshSettings settings;
    private final Set<String> contactedHosts = ConcurrentHashMap.newKeySet();
    private final JumpHostResolver routes;
    private final SshConnectionPool pool;
    private final PrivateKeyLoader keys = new PrivateKeyLoader();

    public SshConnector(SshSettings settings) {
        this(settings, SshConnectionPool.withoutIdleConnections());
    }

    /** Creates a connector that shares its jump host connections with the other users of the pool. */
    public SshConnector(SshSettings settings, SshConnectionPool pool) {
        this.pool = pool;
        this.settings = settings;
        this.routes = new JumpHostResolver(settings);
    }

    /** Connects to each jump host and then to the target host. Verifies the host key and logs in at every hop. */
    public HostTransport connect(String node, SshConnection ssh) throws NodeUnreachableException {
        return connect(node, ssh, /* needsNewLogins= */ false);
    }

    /** Like {@link #connect(String, SshConnection)}. With {@code needsNewLogins}, uses no earlier jump host connection. */
    public HostTransport connect(String node, SshConnection ssh, boolean needsNewLogins)
            throws NodeUnreachableException {
        var route = routes.resolveRoute(ssh);
        return switch (ssh.client()) {
            case BUILT_IN -> {
                var client = login(node, route, needsNewLogins);
                yield new SshTransport(
                        node,
                        client,
                        SshLoginCredentials.ofBuiltInClient(route, settings, client.hasUsedSecurityKey()));
            }
            case OPENSSH -> OpenSshTransport.open(node, route, settings, pool.openSshJumpHosts(), needsNewLogins);
        };
    }

    /**
     * Opens an authenticated SSH connection for direct use, such as SFTP. The caller must close the client, which also
     * closes the jump host connections. The {@code host} parameter appears in error messages.
     */
    public SSHClient login(String host, SshConnection ssh) throws NodeUnreachableException {
        return login(host, routes.resolveRoute(ssh), /* needsNewLogins= */ false);
    }

    JumpHostSshClient login(String host, List<SshTarget> route, boolean needsNewLogins)
            throws NodeUnreachableException {
        // A reconnection never asks, because a run that is changing hosts must not wait for its terminal.
        return loginAlongRoute(new LoginPurpose(host, contactedHosts.add(host), needsNewLogins), host, route);
    }

    /**
     * The settings that all hops of one login share.
     *
     * @param mayAsk whether the user may be asked about an unknown host key
     */
    private record LoginPurpose(String host, boolean mayAsk, boolean needsNewLogins) {}

    /** Logs in at the last hop of the route, which messages call {@code name}. */
    private JumpHostSshClient loginAlongRoute(LoginPurpose purpose, String name, List<SshTarget> route)
            throws NodeUnreachableException {
        var hop = route.getLast();
        var jumps = route.subList(0, route.size() - 1);
        boolean mayAsk = purpose.mayAsk();
        while (true) {
            var jump = acquireJumpHost(purpose, jumps);
            try {
                return connectToHost(
                        name, hop, jumps.stream().map(SshTarget::host).toList(), jump);
            } catch (NodeUnreachableException e) {
                // This login keeps no connection open during a question, so no timeout can expire.
                jump.ifPresent(JumpHostPool.Lease::close);
                if (!(mayAsk
                        && e instanceof UnknownHostKeyException unknown
                        && askToAddKey(name, hop, unknown.key().orElseThrow()))) {
                    throw e;
                }
                mayAsk = false;
            }
        }
    }

    private Optional<JumpHostPool.Lease<JumpHostSshClient>> acquireJumpHost(LoginPurpose purpose, List<SshTarget> route)
            throws NodeUnreachableException {
        if (route.isEmpty()) {
            return Optional.empty();
        }
        var name = "jump host " + route.getLast().host().address() + " for " + purpose.host();
        try {
            return Optional.of(pool.builtInJumpHosts()
                    .acquire(
                            route,
                            purpose.host(),
                            settings,
                            purpose.needsNewLogins(),
                            () -> loginAlongRoute(purpose, name, route)));
        } catch (LoginRejectedException e) {
            throw e.asJumpHostRejection();
        }
    }

    /** Returns whether known_hosts now has a key for the host, against which a new connection can be verified. */
    private boolean askToAddKey(String name, SshTarget target, HostKey key) throws NodeUnreachableException {
        if (settings.prompt().isEmpty() || !target.allowsPrompt()) {
            return false;
        }
        var known = new KnownHosts(target.knownHosts());
        synchronized (PROMPT_LOCK) {
            try {
                // A parallel connection may have asked already, for example about a shared jump host.
                if (!known.hasKey(key.name()) && settings.prompt().get().confirm(name, key)) {
                    known.add(key, target.hashesKnownHosts());
                }
                return known.hasKey(key.name());
            } catch (IOException e) {
                throw KnownHostsVerifier.createFileError(e);
            }
        }
    }

    private JumpHostSshClient connectToHost(
            String node,
            SshTarget target,
            List<SshConnection> jumps,
            Optional<JumpHostPool.Lease<JumpHostSshClient>> jump)
            throws NodeUnreachableException {
        var credentials = SshCredentials.of(target, settings, keys);
        if (credentials.methods().isEmpty()) {
            throw new UnusableCredentialsException(
                    node + ": no SSH credentials are available" + describeSkippedKeys(credentials),
                    "specify a key with --private-key or ansible_ssh_private_key_file, or load a key into ssh-agent");
        }
        LOG.debug(
                "{}: connecting to {} port {} as {}",
                node,
                target.host().address(),
                target.host().port(),
                target.host().user());
        var retry = new DroppedLoginRetry(settings);
        while (true) {
            var client = new JumpHostSshClient(target, jump, settings.localEnvironment());
            try {
                openConnection(node, client, target, jumps, jump.map(JumpHostPool.Lease::connection));
                authenticate(node, client, target.host(), credentials);
                client.setKeyFile(credentials.findLastSigningFile());
                if (credentials.hasUsedSecurityKey()) {
                    client.markSecurityKeyAsUsed();
                }
                return client;
            } catch (NodeUnreachableException e) {
                boolean wasDropped = client.wasDroppedBeforeBanner();
                SshTransport.disconnect(client::closeOwnConnection);
                if (!wasDropped || !retry.awaitNextAttempt()) {
                    throw e;
                }
            }
        }
    }

    private void openConnection(
            String node,
            JumpHostSshClient client,
            SshTarget target,
            List<SshConnection> jumps,
            Optional<JumpHostSshClient> jumpClient)
            throws NodeUnreachableException {
        var ssh = target.host();
        var timeout = (int) settings.connectTimeout().toMillis();
        var keepAlive = client.getConnection().getKeepAlive();
        // Set the keep-alive interval before connecting, or sshj does not start its keep-alive thread.
        keepAlive.setKeepAliveInterval((int) Math.max(1, settings.keepAlive().toSeconds()));
        if (keepAlive instanceof KeepAliveRunner runner) {
            runner.setMaxAliveCount(3);
        }
        client.getTransport().setTimeoutMs(timeout);
        client.getConnection().setTimeoutMs(timeout);
        var hostKeys = new KnownHostsVerifier(target, settings.acceptNew(), jumps);
        client.addHostKeyVerifier(hostKeys);
        var deadline = new ConnectDeadline();
        try (deadline) {
            client.dial(deadline, settings.connectTimeout());
        } catch (UnknownHostException e) {
            throw new ConnectionFailedException(
                    node + ": cannot resolve host name " + ssh.address(), "check ansible_host and DNS");
        } catch (IOException e) {
            LOG.warn("{}: the SSH connection failed", node, e);
            if (hostKeys.rejection().isPresent()) {
                throw hostKeys.rejection().get();
            }
            var rejection = NoDelaySocketFactory.findRejectionMessage(client.getSocket());
            if (rejection.isPresent()) {
                throw new LoginRejectedException(
                        node + ": sshd at " + ssh.address() + " port " + ssh.port()
                                + " is temporarily rejecting connections from this machine: \"" + rejection.get()
                                + "\"",
                        RATE_LIMIT_HINT,
                        LoginRejectedException.Reason.BUSY);
            }
            var viaJumpHost = jumpClient
                    .map(jump -> " through " + jump.getRemoteHostname())
                    .orElse("");
            var summary =
                    node + ": SSH connection to " + ssh.address() + " port " + ssh.port() + viaJumpHost + " failed: ";
            if (SshTransport.isForwardingProhibited(e)) {
                throw new NodeUnreachableException(
                        summary + "sshd on the jump host does not allow TCP forwarding",
                        "allow forwarding on the jump host (AllowTcpForwarding, PermitOpen in sshd_config). If its"
                                + " administrators agree, you can instead connect through nc with"
                                + " ansible_ssh_common_args: `" + SshCommandHints.buildNetcatOption(jumps) + "`");
            }
            var algorithms = NO_COMMON_ALGORITHM.matcher(String.valueOf(e.getMessage()));
            if (algorithms.find()) {
                throw new LoginRejectedException(
                        summary + "the server requires an algorithm that the built-in SSH client does not support: "
                                + algorithms.group("server").replaceAll(", (ext-info-s|kex-strict-s)[^,]*", ""),
                        "set ansible_connection to openssh to connect with the system's ssh (ML-KEM requires OpenSSH"
                                + " 9.9), or enable " + algorithms.group("preferred") + " in the server's sshd_config",
                        LoginRejectedException.Reason.INCOMPATIBLE);
            }
            var reason = deadline.hasExpired()
                    ? "timed out after " + settings.connectTimeout().toSeconds() + " s waiting for the SSH banner"
                    : e.getMessage();
            throw classifyFailure(
                    summary,
                    reason + client.describeProxyErrors(),
                    "try `" + SshCommandHints.buildLoginCommand(ssh, jumps) + "` from this machine");
        }
    }

    /** Returns the exception for a reason that sshj, OpenSSH or a proxy command has given. */
    static NodeUnreachableException classifyFailure(String prefix, String reason, String hint) {
        return ANSWER_OF_SERVER.matcher(reason).find()
                ? new NodeUnreachableException(prefix + reason, hint)
                : new ConnectionFailedException(prefix + reason, hint);
    }

    private static void authenticate(String node, SSHClient client, SshConnection ssh, SshCredentials credentials)
            throws NodeUnreachableException {
        try {
            client.auth(ssh.user(), credentials.methods());
        } catch (UserAuthException e) {
            LOG.warn("{}: the SSH login failed", node, e);
            throw new LoginRejectedException(
                    node + ": SSH authentication failed for user " + ssh.user() + " (tried "
                            + String.join(", ", credentials.offered()) + ")" + describeSkippedKeys(credentials),
                    "check the authorized_keys file of " + ssh.user()
                            + " on the host; the server accepts these authentication methods: "
                            + String.join(", ", client.getUserAuth().getAllowedMethods()),
                    findReason(credentials, e));
        } catch (IOException e) {
            throw new LoginRejectedException(
                    node + ": the connection was lost during login: " + e.getMessage(),
                    "too many keys may have been offered; specify the correct key with ansible_ssh_private_key_file",
                    findReason(credentials, e));
        }
    }

    private static LoginRejectedException.Reason findReason(SshCredentials credentials, IOException failure) {
        if (credentials.isSignatureMissing()) {
            return LoginRejectedException.Reason.NOT_SIGNED;
        }
        return Throwables.getRootCause(failure) instanceof TimeoutException
                ? LoginRejectedException.Reason.BUSY
                : LoginRejectedException.Reason.DENIED;
    }

    private static String describeSkippedKeys(SshCredentials credentials) {
        return credentials.skipped().isEmpty() ? "" : "; skipped: " + String.join(", ", credentials.skipped());
    }
}
