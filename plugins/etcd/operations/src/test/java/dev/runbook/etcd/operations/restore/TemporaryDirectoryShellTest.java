package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.FileAction;
import dev.runbook.engine.transport.local.LocalShellTestBase;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TemporaryDirectoryShellTest extends LocalShellTestBase {
    /** A run may delete a temporary directory only if the same run created it. */
    @Test
    protected void deletesOnlyTemporaryDirectoryCreatedBySameRun() throws Exception {
        var scratch = new RemoteTemporaryDirectory(directory(), RUN);
        var make = new CreateTemporaryDirectory(scratch, 1, 1, Optional.empty());
        var remove = new RemoveTemporaryDirectory(scratch);
        assertAlreadyDone(remove);
        assertDone(new FileAction.CreateDirectory(scratch.path(), fileAttributes("0700")));
        assertRefused(make, "was not created by run " + RUN);
        assertRefused(remove, "was not created by run " + RUN);
        assertDone(new FileAction.RemoveEmptyDirectory(scratch.path()));

        assertDone(make, make, new FileAction.CreateDirectory(scratch.path() + "/one", fileAttributes("0700")), remove);
        assertThat(exists(scratch.path())).isFalse();
        assertAlreadyDone(remove);
        var others = new RemoteTemporaryDirectory(directory(), "other-run");
        assertDone(new FileAction.CreateDirectory(others.path(), fileAttributes("0700")));
        assertRefused(new RemoveTemporaryDirectory(others), "is not a temporary directory of run " + RUN);
        assertThat(exists(others.path())).isTrue();
    }
}
