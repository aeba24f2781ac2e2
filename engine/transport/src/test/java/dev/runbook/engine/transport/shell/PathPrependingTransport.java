package dev.runbook.engine.transport.shell;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.transport.shell.wire.HostTransport;
import dev.runbook.engine.transport.shell.wire.PortForwardTunnel;
import dev.runbook.engine.transport.shell.wire.RemoteProcessChannel;
import java.nio.file.Path;

/** A transport wrapper that prepends a directory to the PATH of every command. */
public record PathPrependingTransport(Path directory, HostTransport inner) implements HostTransport {
    @Override
    public RemoteProcessChannel start(String command, boolean bulk) throws NodeUnreachableException {
        return inner.start("PATH=" + directory + ":$PATH; exec " + command, bulk);
    }

    @Override
    public PortForwardTunnel openTunnel(String host, int port) throws NodeUnreachableException {
        return inner.openTunnel(host, port);
    }

    @Override
    public void close() {
        inner.close();
    }
}
