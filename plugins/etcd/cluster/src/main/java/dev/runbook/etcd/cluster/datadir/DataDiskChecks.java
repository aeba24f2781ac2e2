package dev.runbook.etcd.cluster.datadir;

import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.Problem;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import java.util.List;
import java.util.Optional;
import java.util.Set;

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

    /** Returns an error if new data, which gets the owner of its directory, would be closed to the user of the unit. */
    public static Optional<Problem> checkOwner(HostFacts host, MemberFacts member) {
        var user = member.findUnit()
                .map(host.units()::get)
                .map(unit -> unit.properties().getOrDefault("User", ""))
                .orElse("");
        if (Set.of("", "root", "0").contains(user)) {
            return Optional.empty();
        }
        for (var directory : member.listDirectories()) {
            if (directory.present() && directory.attributes().uid() == 0) {
                return Optional.of(Problem.onHost(
                        host.host(),
                        "data-directory-owner",
                        directory.path() + " belongs to root, so etcd could not open its new data as user " + user,
                        "run `" + CommandText.formatCommandLine(List.of("chown", user, directory.path()))
                                + "` on the host, and plan again"));
            }
        }
        return Optional.empty();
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
