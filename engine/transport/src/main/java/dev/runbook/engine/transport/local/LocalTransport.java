package dev.runbook.engine.transport.local;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.transport.shell.wire.HostTransport;
import dev.runbook.engine.transport.shell.wire.PortForwardTunnel;
import dev.runbook.engine.transport.shell.wire.RemoteProcessChannel;
import dev.runbook.engine.transport.shell.wire.TunnelFailure;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A transport that runs commands and opens connections directly on the local machine. */
public final class LocalTransport implements HostTransport {
    private final Set<LocalChannel> channels = ConcurrentHashMap.newKeySet();
    private final LocalEnvironment environment;
    private final String commandPrefix;

    /** Creates a transport whose commands inherit the environment of this process. */
    public LocalTransport() {
        this(LocalEnvironment.INHERITED);
    }

    public LocalTransport(LocalEnvironment environment) {
        this(environment, "");
    }

    private LocalTransport(LocalEnvironment environment, String commandPrefix) {
        this.environment = environment;
        this.commandPrefix = commandPrefix;
    }

    /**
     * Returns a transport whose commands start in the root directory. A host that keeps no run directory needs a fixed
     * location, or a rollback that is started elsewhere would apply an undo command to other files.
     */
    public static LocalTransport inRootDirectory(LocalEnvironment environment) {
        return new LocalTransport(environment, "cd / && ");
    }

    @Override
    public RemoteProcessChannel start(String command, boolean bulk) throws NodeUnreachableException {
        try {
            var channel = LocalChannel.start(commandPrefix + command, environment);
            channels.add(channel);
            return channel;
        } catch (IOException e) {
            throw new NodeUnreachableException(
                    "cannot start sh: " + e.getMessage(),
                    "make sure that a POSIX shell (sh) is installed on this machine");
        }
    }

    @Override
    public PortForwardTunnel openTunnel(String host, int port) {
        return new DirectTunnel(host, port);
    }

    @Override
    public void close() {
        channels.forEach(LocalChannel::close);
    }

    private record DirectTunnel(String host, int port) implements PortForwardTunnel {
        @Override
        public Optional<TunnelFailure> lastFailure() {
            return Optional.empty();
        }

        @Override
        public void clearFailure() {
            // There is no recorded failure to clear, because a direct connection reports its errors to the caller.
        }

        @Override
        public void close() {
            // A direct connection uses no tunnel, so there is nothing to close.
        }
    }
}
