package dev.runbook.etcd.operations.upgrade;

import static dev.runbook.engine.transport.shell.script.ScriptArguments.normalizePath;

import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.action.ShellProbe;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;

/** Checks that an etcd binary runs on this host and reports the expected version, such as {@code 3.5.30}. */
@StoredName("probe.binary-version")
record BinaryVersionProbe(String path, String version) implements ShellProbe {
    @Override
    public String describe() {
        return path + " runs on this host and reports version " + version;
    }

    @Override
    public String describeProgress() {
        return "checking the version of " + path;
    }

    @Override
    public ShellCall evaluation() {
        return UpgradeScript.SCRIPT.call("rb_has_version", normalizePath(path), version);
    }

    @Override
    public ProbeResult simulateOn(SimulatedControlPlane host) {
        var tree = host.fileSystem();
        if (tree.findContent(path).flatMap(tree::findUpload).isPresent()) {
            host.services().recordUploadedBinary(path, version);
        }
        var found = host.services().findBinaryVersion(path);
        return found.isPresent() && found.get().toString().equals(version)
                ? new ProbeResult.ProbeSuccess()
                : new ProbeResult.ProbeFailure("the binary does not have the expected version " + version);
    }
}
