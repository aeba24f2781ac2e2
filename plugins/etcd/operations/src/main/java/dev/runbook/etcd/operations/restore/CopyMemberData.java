package dev.runbook.etcd.operations.restore;

import static dev.runbook.engine.transport.shell.script.ScriptArguments.formatSeconds;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.normalizePath;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.model.MemberDataFiles;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.cluster.simulation.SimulatedMemberData;
import java.time.Duration;
import java.util.HexFormat;

/**
 * Copies the data directory, including the WAL, of a member that is down or has lost quorum. A member that starts
 * on the copy applies every WAL entry that the plan saw.
 *
 * @param name the name of the copy in the temporary directory
 */
@StoredName("temporary.copy-data")
public record CopyMemberData(RemoteTemporaryDirectory scratch, String name, MemberDataFiles files, Duration deadline)
        implements TemporaryClusterAction {
    @Override
    public String describe() {
        return "copy the member data from " + files.dataDirectory() + " to " + directory() + "/" + name;
    }

    @Override
    public String describeProgress() {
        return "copying " + files.dataDirectory();
    }

    @Override
    public ShellCall execution(ActionId id) {
        return SCRIPT.call(
                "rb_copy_member",
                directory(),
                name,
                normalizePath(files.dataDirectory()),
                Integer.toString(files.metaBytes()),
                formatSeconds(deadline),
                normalizePath(files.walDirectory()),
                files.segment(),
                Long.toString(files.end()),
                toOctalEscapes(files.commitAll()));
    }

    /** Converts hexadecimal bytes to the octal escapes that {@code printf %b} accepts. */
    private static String toOctalEscapes(String hex) {
        var text = new StringBuilder();
        for (byte each : HexFormat.of().parseHex(hex)) {
            text.append(String.format("\\0%03o", each));
        }
        return text.toString();
    }

    @Override
    public ActionResult simulateInDirectory(SimulatedControlPlane host) {
        return SimulatedMemberData.copyMemberData(
                host.fileSystem(), files.dataDirectory(), directory() + "/" + name + "/member");
    }
}
