package dev.runbook.engine.transport.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.shell.HostService;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.script.ShellQuoter;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.shell.wire.HostTransport;
import dev.runbook.engine.transport.shell.wire.PortForwardTunnel;
import dev.runbook.engine.transport.shell.wire.RemoteProcessChannel;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;

/** Provides local hosts that lack some commands. */
public abstract class HiddenCommandsTestBase {
    @TempDir
    protected Path directory;

    protected RemoteShellNode openNode(String missing, String replacement, HostService.Factory... services)
            throws Exception {
        assertThat(new ProcessBuilder("unshare", "--mount", "true").start().waitFor())
                .as("this user may make namespaces")
                .isZero();
        var settings = ShellSettings.forDirectory(directory + "/state");
        var node = new RemoteShellNode(
                "cp1",
                "root",
                new PrivilegeEscalation.NoPrivilegeEscalation(),
                () -> new CommandHidingTransport(missing, replacement, new LocalTransport()),
                settings,
                services);
        node.acquireLock(new NodeLockRequest("r1", 1, "me@here", Instant.EPOCH));
        return node;
    }

    protected static ActionResult execute(RemoteShellNode node, Action action) {
        return node.execute(new ActionBatch("r1", 1, 1, List.of(action)), (index, result) -> {})
                .results()
                .getFirst();
    }

    /** A local transport that hides the given commands. */
    private record CommandHidingTransport(String hiddenCommands, String replacement, HostTransport machine)
            implements HostTransport {
        @Override
        public RemoteProcessChannel start(String command, boolean bulk) throws NodeUnreachableException {
            var hidden = "for each in " + hiddenCommands + "; do mount --bind " + replacement
                    + " \"$(command -v $each)\"; done; ";
            return machine.start("exec unshare --mount sh -c " + ShellQuoter.quote(hidden + command), bulk);
        }

        @Override
        public PortForwardTunnel openTunnel(String host, int port) throws NodeUnreachableException {
            return machine.openTunnel(host, port);
        }

        @Override
        public void close() {
            machine.close();
        }
    }
}
