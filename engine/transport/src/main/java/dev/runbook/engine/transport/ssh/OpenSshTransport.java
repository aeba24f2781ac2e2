package dev.runbook.engine.transport.ssh;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.transport.ChangedHostKeyException;
import dev.runbook.engine.transport.LoginRejectedException;
import dev.runbook.engine.transport.LoginRejectedException.Reason;
import dev.runbook.engine.transport.UnknownHostKeyException;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.script.ShellQuoter;
import dev.runbook.engine.transport.shell.wire.HostTransport;
import dev.runbook.engine.transport.shell.wire.LoginCredentials;
import dev.runbook.engine.transport.shell.wire.PortForwardTunnel;
import dev.runbook.engine.transport.shell.wire.ProcessTermination;
import dev.runbook.engine.transport.shell.wire.RemoteProcessChannel;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A transport whose channels share one ControlMaster connection of the system's {@code ssh}. Used for GSSAPI and other
 * features that sshj does not support.
 */
record OpenSshTransport(
        String node,
        Path socket,
        RemoteProcessChannel master,
        LocalTransport localTransport,
        LoginCredentials credentials,
        Optional<JumpHostPool.Lease<OpenSshTransport>> jump)
        implements HostTransport {
    /** The extra time allowed for an SSH login, because a hardware security key may wait for the user to touch it. */
    private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(30);

    /** The exit status of ssh when the connection failed rather than the remote command. */
    private static final int CONNECTION_FAILED = 255;

    /**
     * The offset that Java adds to the signal number to form the exit status of a killed process. A higher exit status
     * is reported as termination by a signal.
     */
    private static final int SIGNAL_STATUS_OFFSET = 128;

    /** Extracts the fingerprint and the known_hosts location from ssh's long warning about a changed host key. */
    private static final Pattern CHANGED_KEY =
            Pattern.compile("(?s)(?<shown>SHA256:[^; ]+?)\\.?;.*Offending \\S+ key in (?<place>[^;]+)");

    /** Runs the SSH master connection until standard input closes, so that it is cleaned up when the JVM exits. */
    private static final String MASTER_SCRIPT = """
        rb_directory=$1
        shift
        trap : HUP INT TERM
        exec 3<&0
        "$@" </dev/null 3<&- 2>"$rb_directory/errors" &
        rb_master=$!
        { cat <&3; kill "$rb_master"; } >/dev/null 2>&1 &
        while kill -0 "$rb_master" 2>/dev/null; do wait "$rb_master" || :; done
        cat "$rb_directory/errors"
        rm -r "$rb_directory"
        """;

    /** Logs in at the last hop of the route. Each earlier hop has a master connection of its own, which the pool shares. */
    static OpenSshTransport open(
            String node,
            List<SshTarget> route,
            SshSettings settings,
            JumpHostPool<OpenSshTransport> pool,
            boolean needsNewLogins)
            throws NodeUnreachableException {
        var jumps = route.subList(0, route.size() - 1);
        Optional<JumpHostPool.Lease<OpenSshTransport>> jump = Optional.empty();
        if (!jumps.isEmpty()) {
            try {
                jump = Optional.of(pool.acquire(
                        jumps,
                        node,
                        settings,
                        needsNewLogins,
                        () -> open(node, jumps, settings, pool, needsNewLogins)));
            } catch (LoginRejectedException e) {
                throw e.asJumpHostRejection();
            }
        }
        var retry = new DroppedLoginRetry(settings);
        while (true) {
            try {
                return startMaster(node, route, settings, jump);
            } catch (NodeUnreachableException e) {
                boolean wasDropped = e instanceof LoginRejectedException rejected
                        && rejected.reason() == Reason.BUSY
                        && (route.getLast().proxyCommand().isEmpty()
                                // The last report is that of our own ssh, and any earlier one is that of the proxy.
                                || DroppedLoginRetry.isReportedIn(String.valueOf(e.getMessage())
                                        .replaceFirst("(?s)(.*)kex_exchange_identification.*", "$1")));
                // ssh reports the loss of the jump host like a dropped login. Only a new call replaces that connection.
                if (!wasDropped
                        || !retry.awaitNextAttempt()
                        || (jump.isPresent() && !jump.get().connection().isConnected())) {
                    jump.ifPresent(JumpHostPool.Lease::close);
                    throw e;
                }
            }
        }
    }

    private static OpenSshTransport startMaster(
            String node,
            List<SshTarget> route,
            SshSettings settings,
            Optional<JumpHostPool.Lease<OpenSshTransport>> jump)
            throws NodeUnreachableException {
        var localTransport = new LocalTransport(settings.localEnvironment());
        var timeout = settings.connectTimeout().multipliedBy(route.size()).plus(LOGIN_TIMEOUT);
        var credentials = SshLoginCredentials.ofOpenSsh(route, settings);
        var deadline = new ConnectDeadline();
        try (deadline) {
            // The path of a Unix socket is limited to about 100 characters.
            var directory = Files.createTempDirectory("rb");
            var socket = directory.resolve("s");
            var commandLine = new ArrayList<>(List.of("sh", "-c", MASTER_SCRIPT, "sh", directory.toString()));
            commandLine.addAll(new OpenSshCommand(
                            settings,
                            route.getLast(),
                            jump.map(lease -> lease.connection().socket()))
                    .buildCommandLine(List.of(
                            "-MNTS",
                            socket.toString(),
                            "-oControlPersist=no",
                            // Newer versions report a connection that ends before the banner only at this level.
                            "-oLogLevel=VERBOSE",
                            "-oClearAllForwardings=yes",
                            "-oPermitLocalCommand=yes",
                            "-oLocalCommand=echo ready")));
            var master = start(localTransport, commandLine, false);
            deadline.start(timeout, master::close);
            var outputLines = new ArrayList<String>();
            var output = new BufferedReader(new InputStreamReader(master.output(), StandardCharsets.UTF_8));
            for (var line = output.readLine(); line != null; line = output.readLine()) {
                if (line.equals("ready")) {
                    return new OpenSshTransport(node, socket, master, localTransport, credentials, jump);
                }
                if (!line.isBlank()) {
                    outputLines.add(line.strip());
                }
            }
            master.close();
            if (jump.isPresent() && outputLines.stream().anyMatch(line -> line.contains("forwarding request failed"))) {
                throw jump.get().connection().explainFailedForwarding(node, route);
            }
            if (deadline.hasExpired() && credentials.needsPerson()) {
                throw new LoginRejectedException(
                        node + ": the SSH login timed out after " + timeout.toSeconds() + " s",
                        "touch your security key when it blinks",
                        Reason.NOT_SIGNED);
            }
            throw createConnectionError(
                    node,
                    route,
                    deadline.hasExpired()
                            ? "the SSH login timed out after " + timeout.toSeconds() + " s"
                            : String.join("; ", outputLines));
        } catch (IOException e) {
            throw createConnectionError(node, route, String.valueOf(e.getMessage()));
        }
    }

    /** Returns the error for a host that this jump host has not reached. Only the master of the jump host has the cause. */
    private NodeUnreachableException explainFailedForwarding(String target, List<SshTarget> route) throws IOException {
        var cause = Files.readAllLines(socket.resolveSibling("errors"), StandardCharsets.ISO_8859_1).reversed().stream()
                .filter(line -> line.contains("open failed: "))
                .findFirst()
                .orElse("");
        return createConnectionError(target, route, "the jump host has not opened the connection: " + cause.strip());
    }

    /** The script of the master removes the socket when the connection ends. */
    boolean isConnected() {
        return Files.exists(socket);
    }

    private static NodeUnreachableException createConnectionError(String node, List<SshTarget> route, String reason) {
        var host = route.getLast().host();
        var summary = node + ": ssh failed to connect to " + host.address() + " port " + host.port() + ": ";
        var changed = CHANGED_KEY.matcher(reason);
        if (changed.find()) {
            return new ChangedHostKeyException(
                    summary + "the host or a jump host presented a host key (" + changed.group("shown")
                            + ") that does not match " + changed.group("place"),
                    "this could be a man-in-the-middle attack. If the host was reinstalled, remove its old key from"
                            + " the known_hosts file and verify the new fingerprint on the host's console");
        }
        var jumps =
                route.subList(0, route.size() - 1).stream().map(SshTarget::host).toList();
        var hint = "check that `" + SshCommandHints.buildLoginCommand(host, jumps)
                + "` logs in from this machine without prompting";
        if (reason.contains("host key is known for")) {
            return new UnknownHostKeyException(
                    summary + reason,
                    "connect once with `" + SshCommandHints.buildLoginCommand(host, jumps)
                            + "` and verify the fingerprint, or pass --accept-new-host-keys");
        }
        // When sshd rate-limits an address, ssh reports only a key exchange error and not the message from sshd.
        if (reason.contains("kex_exchange_identification")) {
            // ssh does not report which host closed the connection, so it may have been a jump host.
            return new LoginRejectedException(
                            summary + reason,
                            "if earlier logins from this machine failed, " + SshConnector.RATE_LIMIT_HINT
                                    + ". Otherwise, " + hint,
                            Reason.BUSY)
                    .asJumpHostRejection();
        }
        // sshd ends the login in this way if it has denied more keys than MaxAuthTries allows. Behind a jump host,
        // ssh does not know the address of the host.
        if (reason.contains("Too many authentication failures")) {
            var denied = new LoginRejectedException(summary + reason, hint);
            return jumps.isEmpty() || reason.contains("from UNKNOWN port") ? denied : denied.asJumpHostRejection();
        }
        if (reason.contains("Unable to negotiate with ")) {
            var incompatible = new LoginRejectedException(summary + reason, hint, Reason.INCOMPATIBLE);
            return jumps.isEmpty() || reason.contains("with UNKNOWN port")
                    ? incompatible
                    : incompatible.asJumpHostRejection();
        }
        // The banner has arrived, so the host itself has closed the connection. sshd does so if PAM denies the account.
        if (reason.contains("Connection closed by ") && !reason.contains("Permission denied")) {
            return new LoginRejectedException(summary + reason, hint);
        }
        if (!reason.contains("Permission denied")) {
            return SshConnector.classifyFailure(summary, reason, hint);
        }
        var refused = new LoginRejectedException(
                summary + reason, hint, reason.contains("signing failed") ? Reason.NOT_SIGNED : Reason.DENIED);
        return reason.contains("@" + host.address() + ": Permission denied") ? refused : refused.asJumpHostRejection();
    }

    @Override
    public RemoteProcessChannel start(String command, boolean bulk) throws NodeUnreachableException {
        // ProxyCommand=false prevents ssh from opening a new connection if the master has exited.
        var commandLine = List.of(
                "ssh", "-F", "none", "-S", socket.toString(), "-o", "ProxyCommand=false", "-T", node, "--", command);
        return new MultiplexedSession(start(localTransport, commandLine, bulk));
    }

    private static RemoteProcessChannel start(LocalTransport localTransport, List<String> commandLine, boolean bulk)
            throws NodeUnreachableException {
        return localTransport.start("exec " + ShellQuoter.quoteAll(commandLine), bulk);
    }

    /** Opens a tunnel through a relay process on the host, because ssh does not report why port forwarding failed. */
    @Override
    public PortForwardTunnel openTunnel(String host, int port) throws NodeUnreachableException {
        return SshTunnel.open(node, host, port, () -> SshTcpRelay.open(command -> start(command, true), host, port));
    }

    @Override
    public Optional<LoginCredentials> findCredentials() {
        return Optional.of(credentials);
    }

    @Override
    public void close() {
        localTransport.close();
        master.close();
        jump.ifPresent(JumpHostPool.Lease::close);
    }

    private record MultiplexedSession(RemoteProcessChannel process) implements RemoteProcessChannel {
        @Override
        public OutputStream input() {
            return process.input();
        }

        @Override
        public InputStream output() {
            return process.output();
        }

        @Override
        public InputStream errors() {
            return process.errors();
        }

        @Override
        public ProcessTermination awaitTermination(Duration timeout) {
            return switch (process.awaitTermination(timeout)) {
                case ProcessTermination.NormalExit exited -> exited;
                case ProcessTermination.SignalExit(var signal) -> {
                    var status = SIGNAL_STATUS_OFFSET + Integer.parseInt(signal);
                    yield status == CONNECTION_FAILED
                            ? new ProcessTermination.UnknownExit()
                            : new ProcessTermination.NormalExit(status);
                }
                case ProcessTermination.UnknownExit lost -> lost;
            };
        }

        @Override
        public void close() {
            process.close();
        }
    }

    /**
     * Builds the command line with which the system's {@code ssh} connects to a host through the master of its jump host.
     * {@code ssh} still reads the user's configuration, but the options given first on this command line take
     * precedence.
     */
    private record OpenSshCommand(SshSettings settings, SshTarget target, Optional<Path> jumpSocket) {
        private static final int SERVER_ALIVE_COUNT_MAX = 3;

        /**
         * The options that are removed from the user's ssh arguments. ssh rejects -J together with the ProxyCommand
         * that defines the route, and a later -S would override the control socket.
         */
        private static final Set<String> RESERVED_OPTIONS = Set.of("-J", "-S");

        /** Returns the ssh command line, with the host as the last argument. */
        List<String> buildCommandLine(List<String> extraArguments) {
            var host = target.host();
            var commandLine = new ArrayList<>(List.of("ssh"));
            commandLine.addAll(extraArguments);
            addOption(commandLine, "BatchMode=yes");
            // Host keys are also checked for jump hosts, regardless of the user's SSH configuration.
            addOption(commandLine, "StrictHostKeyChecking=" + (settings.acceptNew() ? "accept-new" : "yes"));
            addOption(commandLine, "UserKnownHostsFile=" + quotePaths(target.knownHosts()));
            addOption(commandLine, "GlobalKnownHostsFile=/dev/null");
            addOption(commandLine, "ConnectTimeout=" + settings.connectTimeout().toSeconds());
            addOption(
                    commandLine,
                    "ServerAliveInterval=" + Math.max(1, settings.keepAlive().toSeconds()));
            addOption(commandLine, "ServerAliveCountMax=" + SERVER_ALIVE_COUNT_MAX);
            if (jumpSocket.isPresent()) {
                // The inner ssh expands the tokens in the path of the socket again.
                var socket = ShellQuoter.quote(jumpSocket.get().toString()).replace("%", "%%%%");
                addOption(
                        commandLine,
                        "ProxyCommand=ssh -F none -S " + socket + " -o ProxyCommand=false -W '[%h]:%p' jump");
            }
            host.keys().forEach(key -> commandLine.addAll(List.of("-i", key.toString())));
            if (settings.openSsh().isPresent() && !host.arguments().isEmpty()) {
                addUserSshArguments(commandLine, host);
            } else {
                target.agent().ifPresent(socket -> addOption(commandLine, "IdentityAgent=" + socket));
                commandLine.addAll(
                        List.of("-F", "none", "-p", Integer.toString(host.port()), "-l", host.user(), host.address()));
            }
            return commandLine;
        }

        private void addUserSshArguments(List<String> commandLine, HostConnectionConfig.SshConnection host) {
            if (host.keys().isEmpty() && settings.hasCustomKeys()) {
                settings.defaultKeys().forEach(key -> commandLine.addAll(List.of("-i", key.toString())));
            }
            if (!host.arguments().contains("-F")) {
                settings.openSsh()
                        .flatMap(SshSettings.OpenSshConfigLocation::file)
                        .ifPresent(file -> commandLine.addAll(List.of("-F", file.toString())));
            }
            for (var arguments = host.arguments().iterator(); arguments.hasNext(); ) {
                var argument = arguments.next();
                if (RESERVED_OPTIONS.contains(argument) && arguments.hasNext()) {
                    arguments.next();
                } else if (RESERVED_OPTIONS.stream().noneMatch(argument::startsWith)) {
                    commandLine.add(argument);
                }
            }
        }

        private static void addOption(List<String> commandLine, String option) {
            commandLine.addAll(List.of("-o", option));
        }

        private static String quotePaths(List<Path> files) {
            return files.stream().map(file -> "\"" + file + "\"").collect(Collectors.joining(" "));
        }
    }
}
