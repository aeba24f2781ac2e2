package dev.runbook.engine.transport.local;

import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeContract;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;

/** Provides a locked host that is a shell on this machine. */
public abstract class LocalShellTestBase extends NodeContract {
    @TempDir
    protected Path temporary;

    @Override
    protected Node open() {
        var settings = new ShellSettings(temporary + "/state", List.of(), TIMEOUT, TIMEOUT);
        return new RemoteShellNode(
                "host1",
                "root",
                new HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation(),
                LocalTransport::new,
                settings);
    }

    @Override
    protected String directory() {
        return temporary.toString();
    }

    @Override
    protected PathAttributes fileAttributes(String mode) {
        var system = new com.sun.security.auth.module.UnixSystem();
        return new PathAttributes(mode, (int) system.getUid(), (int) system.getGid());
    }
}
