package dev.runbook.etcd.operations.restore;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.normalizePath;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import java.time.Duration;

/**
 * Checks that an isolated etcd can examine a snapshot on its host. The host must have room for another copy, and no
 * value may be encrypted, because only the controller can test which keys such values need.
 *
 * @param disk the required disk space in bytes
 */
@StoredName("temporary.check-examination")
public record CheckExamination(RemoteTemporaryDirectory scratch, String path, long disk, Duration deadline)
        implements TemporaryClusterAction, AttemptForTrial.Preparation {
    @Override
    public String describe() {
        return "check that " + path + " has no encrypted values, and that " + (disk >> 20)
                + " MiB of disk space are free";
    }

    @Override
    public ShellCall execution(ActionId id) {
        return SCRIPT.call("rb_check_examination", directory(), normalizePath(path), Long.toString(disk));
    }

    @Override
    public ActionResult simulateInDirectory(SimulatedControlPlane host) {
        return createSuccessResult();
    }
}
