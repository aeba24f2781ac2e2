package dev.runbook.engine.transport.ssh;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.transport.local.LocalEnvironment;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.wire.RemoteProcessChannel;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import net.schmizz.sshj.SSHClient;
import net.schmizz.sshj.common.IOUtils;
import net.schmizz.sshj.connection.channel.direct.DirectConnection;
import net.schmizz.sshj.transport.TransportException;
import org.jspecify.annotations.Nullable;

/** An SSH client that also releases the jump host connection or the ProxyCommand process that it connects through. */
final class JumpHostSshClient extends SSHClient {
    private final HostConnectionConfig.SshConnection host;
    private final Optional<JumpHostPool.Lease<JumpHostSshClient>> jump;
    private final Optional<ProxyCommand> proxyCommand;
    private boolean hasUsedSecurityKey;
    private Optional<Path> keyFile = Optional.empty();
    private boolean isAwaitingBanner;
    private volatile @Nullable DirectConnection jumpChannel;

    JumpHostSshClient(
            SshTarget target, Optional<JumpHostPool.Lease<JumpHostSshClient>> jump, LocalEnvironment environment) {
        super(new SshConfig());
        this.host = target.host();
        this.jump = jump;
        this.proxyCommand = target.proxyCommand().map(command -> new ProxyCommand(command, environment));
        setSocketFactory(new NoDelaySocketFactory());
        // Disable the socket's connect timeout, because a socket that was connected with a timeout makes three system
        // calls per packet. ConnectDeadline enforces the timeout instead.
        setConnectTimeout(0);
    }

    void dial(ConnectDeadline deadline, Duration timeout) throws IOException {
        if (proxyCommand.isPresent()) {
            deadline.start(timeout, proxyCommand.get()::close);
            var streams = proxyCommand.get().start();
            connectVia(streams.output(), streams.input());
        } else if (jump.isPresent()) {
            var channel = jump.get().connection().newDirectConnection(host.address(), host.port());
            jumpChannel = channel;
            deadline.start(timeout, channel::close);
            // sshj fails the whole connection, which other hosts share, if data arrives for a closed stream.
            var input = new FilterInputStream(channel.getInputStream()) {
                @Override
                public void close() {}
            };
            connectVia(input, channel.getOutputStream());
        } else {
            deadline.start(timeout, () -> getSocket().close());
            connect(host.address(), host.port());
        }
    }

    /**
     * Reports why the connection has ended if that happens before the key exchange begins. The reader thread of sshj 0.41
     * can already have rejected the server's algorithms, and sshj would only say that it is not connected.
     */
    @Override
    protected void doKex() throws TransportException {
        isAwaitingBanner = false;
        try {
            super.doKex();
        } catch (IllegalStateException e) {
            getTransport().join(1, TimeUnit.SECONDS);
            throw new TransportException("the connection ended before the key exchange", e);
        }
    }

    @Override
    protected void onConnect() throws IOException {
        isAwaitingBanner = true;
        super.onConnect();
    }

    /** Returns whether a failed {@link #dial} has reached a server, but has not received its SSH banner. */
    boolean wasDroppedBeforeBanner() {
        // A proxy command may also have failed because its own login was denied, which must not be repeated.
        return isAwaitingBanner && (proxyCommand.isEmpty() || DroppedLoginRetry.isReportedIn(describeProxyErrors()));
    }

    void setKeyFile(Optional<Path> file) {
        keyFile = file;
    }

    /** Returns the file of the key with which the login has succeeded. */
    Optional<Path> findKeyFile() {
        return keyFile;
    }

    void markSecurityKeyAsUsed() {
        hasUsedSecurityKey = true;
    }

    /** Returns whether the login to the host or to one of its jump hosts has needed a security key. */
    boolean hasUsedSecurityKey() {
        return hasUsedSecurityKey
                || jump.filter(lease -> lease.connection().hasUsedSecurityKey()).isPresent();
    }

    String describeProxyErrors() {
        return proxyCommand.map(ProxyCommand::describeErrors).orElse("");
    }

    /** Returns the real host name. Otherwise, sshj would look up the key of localhost when ProxyCommand is used. */
    @Override
    public String getRemoteHostname() {
        return host.address();
    }

    @Override
    public int getRemotePort() {
        return host.port();
    }

    /** Closes this connection before the jump host connections, because its channel runs through them. */
    @Override
    public void disconnect() throws IOException {
        try {
            closeOwnConnection();
        } finally {
            jump.ifPresent(JumpHostPool.Lease::close);
        }
    }

    /** Closes this connection, and leaves the jump host connection to the caller. */
    void closeOwnConnection() throws IOException {
        try {
            super.disconnect();
        } finally {
            proxyCommand.ifPresent(ProxyCommand::close);
            IOUtils.closeQuietly(jumpChannel);
        }
    }

    /** A local process whose standard streams carry an SSH connection, like OpenSSH's ProxyCommand. */
    private static final class ProxyCommand {
        private static final int MAX_ERROR_LENGTH = 500;
        private static final Duration OUTPUT_DRAIN_TIMEOUT = Duration.ofSeconds(1);

        private final LocalTransport localTransport;
        private final String command;
        private volatile String errors = "";
        private volatile Thread errorReader = Thread.ofPlatform().unstarted(() -> {});

        /** Creates a proxy from a ProxyCommand value in which tokens such as {@code %h} are already expanded. */
        ProxyCommand(String command, LocalEnvironment environment) {
            this.localTransport = new LocalTransport(environment);
            this.command = command;
        }

        /** Formats the most recent standard error output of the ProxyCommand process for use in an error message. */
        String describeErrors() {
            try {
                // Output that the process wrote before exiting may not have been read yet.
                errorReader.join(OUTPUT_DRAIN_TIMEOUT);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            var last = errors.strip();
            return "; ProxyCommand error output: " + (last.isEmpty() ? "(none)" : last);
        }

        RemoteProcessChannel start() throws IOException {
            try {
                var process = localTransport.start("exec " + command, true);
                errorReader = Thread.ofPlatform()
                        .daemon()
                        .name("proxy-command-errors")
                        .start(() -> readErrorOutput(process.errors()));
                return process;
            } catch (NodeUnreachableException e) {
                throw new IOException(e.getMessage(), e);
            }
        }

        void close() {
            localTransport.close();
        }

        private void readErrorOutput(InputStream stream) {
            try (stream) {
                var reader = new InputStreamReader(stream, StandardCharsets.UTF_8);
                var buffer = new char[1024];
                for (var count = reader.read(buffer); count >= 0; count = reader.read(buffer)) {
                    // Keep only the end of the error output, because a process such as ssh -v may write output for
                    // hours.
                    var text = (errors + new String(buffer, 0, count)).replaceAll("\\s+", " ");
                    errors = text.substring(Math.max(0, text.length() - MAX_ERROR_LENGTH));
                }
            } catch (IOException ended) {
                // The process has exited, so there is no more output to read.
                return;
            }
        }
    }
}
