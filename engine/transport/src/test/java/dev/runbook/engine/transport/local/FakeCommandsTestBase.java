package dev.runbook.engine.transport.local;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Provides a locked local host on which tests replace commands with scripts. */
public abstract class FakeCommandsTestBase {
    protected static final Duration TIMEOUT = Duration.ofSeconds(10);

    @TempDir
    protected Path directory;

    protected Node node;

    @BeforeEach
    protected void open() throws Exception {
        var settings = ShellSettings.forDirectory(directory + "/state", directory.toString());
        node = new RemoteShellNode(
                "cp1", "root", new PrivilegeEscalation.NoPrivilegeEscalation(), LocalTransport::new, settings);
        node.acquireLock(new NodeLockRequest("r1", 1, "me@here", Instant.EPOCH));
    }

    @AfterEach
    protected void close() {
        node.close();
    }

    protected void installFakeCommand(String name, String script) throws IOException {
        var path = directory.resolve(name);
        Files.writeString(path, "#!/bin/sh\necho \"$0 $*\" >>" + directory + "/calls\n" + script);
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    protected String recordedCalls() throws IOException {
        return Files.readString(directory.resolve("calls"));
    }

    protected ActionResult execute(Action action) {
        return node.execute(new ActionBatch("r1", 1, 1, List.of(action)), (index, result) -> {})
                .results()
                .getFirst();
    }
}
