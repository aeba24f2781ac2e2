package dev.runbook.etcd.cluster.datadir;

import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.Problem;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import java.util.List;
import java.util.Optional;

/** Checks that the data which a step writes for a member is still there after the next mount or reboot. */
public final class DataDiskChecks {
    private DataDiskChecks() {}

    /** Returns an error if the file system of the member's data or WAL is configured but not mounted. */
    public static Optional<Problem> checkMounted(HostFacts host) {
        return host.member()
                .flatMap(member -> member.findMissingMount()
                        .map(mount -> Problem.onHost(
                                host.host(),
                                "disk-not-mounted",
                                "the file system " + mount.mountPoint() + " is listed in " + mount.source()
                                        + ", but is not mounted. It may hold the member's data, and mounting it would"
                                        + " hide any data that is written there now",
                                (host.isMemberRunning(member) ? "stop etcd on this host, then run `" : "run `")
                                        + CommandText.formatCommandLine(mount.buildMountCommand())
                                        + "` on the host, and plan again. If the disk is permanently gone, remove "
                                        + (mount.source().endsWith(".mount") ? "" : "its line from ")
                                        + mount.source())));
    }

    /** Returns an error if root owns a directory of a member that runs as another user. New data gets that owner. */
    public static Optional<Problem> checkOwner(HostFacts host, MemberFacts member) {
        var user = member.findUnit().map(host.units()::get).flatMap(SystemdUnitFacts::findUser);
        for (var directory : member.listDirectories()) {
            if (user.isPresent()
                    && directory.present()
                    && directory.attributes().uid() == 0) {
                var path = directory.path();
                var chown = CommandText.formatCommandLine(List.of("chown", "-h", user.get(), path));
                return Optional.of(Problem.onHost(
                        host.host(),
                        "data-directory-owner",
                        "etcd runs as the user " + user.get() + ", but " + path + " belongs to root",
                        adviseOnLink(host, path).orElse("run `" + chown + "` on the host") + ", and plan again"));
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the advice that replaces a {@code chown} command if a symbolic link leads to the directory. The etcd user
     * may have created the link, and would then become the owner of any directory.
     */
    public static Optional<String> adviseOnLink(HostFacts host, String directory) {
        return host.findLinkTo(directory)
                .map(link -> "check that the symbolic link at " + link + " is meant to lead to " + directory
                        + ". Only then make the etcd user the owner of that directory");
    }

    /** Returns a warning for each directory of the member that is kept only in memory. */
    public static List<Problem> findMemoryWarnings(String host, MemberFacts member) {
        return member.listDirectories().stream()
                .flatMap(directory -> directory.memoryFileSystem().stream()
                        .map(type -> Problem.onHost(
                                        host,
                                        "data-in-memory",
                                        directory.path() + " is on " + type
                                                + ", so the member loses its data when the host reboots",
                                        "unless this is intended, mount a disk there before you continue")
                                .asWarning()))
                .toList();
    }
}
