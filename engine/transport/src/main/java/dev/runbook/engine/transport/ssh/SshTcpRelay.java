package dev.runbook.engine.transport.ssh;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.transport.SessionLimitException;
import dev.runbook.engine.transport.shell.script.TcpRelayCommandBuilder;
import dev.runbook.engine.transport.shell.wire.NonceGenerator;
import dev.runbook.engine.transport.shell.wire.RemoteProcessChannel;
import dev.runbook.engine.transport.shell.wire.TunnelFailure;
import dev.runbook.engine.transport.ssh.SshTunnel.RemoteConnection;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;

/** Opens a TCP connection with a relay process on the remote host. Data passes through an SSH session channel. */
final class SshTcpRelay {
    /** The maximum number of bytes that a login shell may print before the relay starts. */
    private static final int MAX_LOGIN_OUTPUT_BYTES = 64 << 10;

    private static final int MAX_ERROR_BYTES = 2000;

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    private SshTcpRelay() {}

    @FunctionalInterface
    interface CommandLauncher {
        RemoteProcessChannel start(String command) throws NodeUnreachableException;
    }

    static final class RelayConnectException extends IOException {
        private final transient TunnelFailure failure;

        RelayConnectException(TunnelFailure.Kind kind, String text) {
            super(text);
            this.failure = new TunnelFailure(kind, text);
        }

        TunnelFailure failure() {
            return failure;
        }
    }

    static RemoteConnection open(CommandLauncher launcher, String host, int port) throws RelayConnectException {
        var token = NonceGenerator.generate();
        RemoteProcessChannel channel;
        try {
            channel = launcher.start(TcpRelayCommandBuilder.render(host, port, token));
        } catch (SessionLimitException _) {
            throw createSessionLimitError();
        } catch (NodeUnreachableException e) {
            throw createForwardingRefusedError(host, port, String.valueOf(e.getMessage()));
        }
        var deadline = new ConnectDeadline();
        try (deadline) {
            deadline.start(CONNECT_TIMEOUT, channel::close);
            var status = readStatus(channel.output(), token);
            if (status.equals("relay")) {
                return new RemoteConnection(channel.output(), channel.input(), channel::close);
            }
            if (deadline.hasExpired()) {
                throw createTimeoutError();
            }
            var reason = readErrorOutput(channel.errors());
            channel.close();
            throw status.equals("none")
                    ? createForwardingRefusedError(host, port, "bash, python3, socat and nc are not installed")
                    : classifyConnectError(host, port, reason);
        } catch (RelayConnectException e) {
            throw e;
        } catch (IOException e) {
            channel.close();
            throw deadline.hasExpired()
                    ? createTimeoutError()
                    : createForwardingRefusedError(host, port, String.valueOf(e.getMessage()));
        }
    }

    private static RelayConnectException createSessionLimitError() {
        return new RelayConnectException(TunnelFailure.Kind.SESSION_LIMIT, SessionLimitException.REASON);
    }

    private static RelayConnectException createTimeoutError() {
        return new RelayConnectException(
                TunnelFailure.Kind.TIMED_OUT, "connection timed out after " + CONNECT_TIMEOUT.toSeconds() + " s");
    }

    private static RelayConnectException createForwardingRefusedError(String host, int port, String reason) {
        return new RelayConnectException(
                TunnelFailure.Kind.FORWARDING_REFUSED,
                "sshd on the host does not allow TCP forwarding to " + host + " port " + port
                        + " (AllowTcpForwarding, PermitOpen, DisableForwarding, or authorized_keys options), and the"
                        + " fallback relay command failed: "
                        + reason);
    }

    private static RelayConnectException classifyConnectError(String host, int port, String reason) {
        if (reason.contains(SessionLimitException.OPENSSH_MESSAGE)) {
            return createSessionLimitError();
        }
        var lowerCaseReason = reason.toLowerCase(Locale.ROOT);
        if (lowerCaseReason.contains("refused")) {
            return new RelayConnectException(TunnelFailure.Kind.NOTHING_LISTENS, "connection refused");
        }
        return lowerCaseReason.contains("timed out")
                        || lowerCaseReason.contains("no route")
                        || lowerCaseReason.contains("unreachable")
                ? new RelayConnectException(TunnelFailure.Kind.OTHER, reason)
                : createForwardingRefusedError(host, port, reason);
    }

    /** Reads the connection status that the TCP relay prints, or returns an empty string if it exits without one. */
    private static String readStatus(InputStream output, String token) throws IOException {
        var line = new ByteArrayOutputStream();
        for (int count = 0; count < MAX_LOGIN_OUTPUT_BYTES; count++) {
            int next = output.read();
            if (next < 0) {
                return "";
            }
            if (next != '\n') {
                line.write(next);
                continue;
            }
            var text = line.toString(StandardCharsets.UTF_8);
            if (text.startsWith(token + " ")) {
                return text.substring(token.length() + 1);
            }
            line.reset();
        }
        throw new IOException("the login shell printed too much output before the TCP relay started");
    }

    private static String readErrorOutput(InputStream errors) throws IOException {
        var text = new String(errors.readNBytes(MAX_ERROR_BYTES), StandardCharsets.UTF_8)
                .replaceAll("\\s+", " ")
                .strip();
        return text.isEmpty() ? "the relay command exited without an error message" : text;
    }
}
