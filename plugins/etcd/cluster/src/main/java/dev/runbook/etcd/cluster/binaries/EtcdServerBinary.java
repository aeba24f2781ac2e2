package dev.runbook.etcd.cluster.binaries;

import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberConfigSource;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Locates the etcd server binary on a host, so that a second server can be started next to the host's member. */
public final class EtcdServerBinary {
    private static final Pattern EXEC_START_PATH = Pattern.compile("path=(/[^ ;]*/etcd) ;");

    private EtcdServerBinary() {}

    /** Returns the etcd version that the host runs, or could run if it has no member. */
    public static Optional<EtcdVersion> detectVersion(HostFacts host) {
        return host.member().isPresent()
                ? SnapshotRestoreBinary.detectServerVersion(host, host.member().get())
                : SnapshotRestoreBinary.findBinaryVersion(host, "etcd");
    }

    /**
     * Finds the etcd binary that the member runs, which may not be the one on the PATH. Falls back to another binary of
     * the same version.
     */
    public static Optional<SnapshotRestoreBinary> find(HostFacts host) {
        var image = host.member().flatMap(MemberFacts::image);
        return detectVersion(host)
                .flatMap(version -> findUnitBinaryPath(host)
                        .map(path -> new SnapshotRestoreBinary(new EtcdTool.HostBinary("etcd", path), version))
                        .or(() -> SnapshotRestoreBinary.find(host, image, "etcd", version)));
    }

    /** Returns the etcd version from the member's image tag or its systemd unit's binary, or empty if unknown. */
    public static Optional<EtcdVersion> findConfiguredVersion(HostFacts host) {
        return host.member().flatMap(member -> switch (member.source()) {
            case MemberConfigSource.StaticPodSource _ ->
                member.image().flatMap(EtcdVersion::parseFullVersionFromImageTag);
            case MemberConfigSource.SystemdUnitSource _ ->
                findUnitBinaryPath(host)
                        .flatMap(path -> host.tools().values().stream()
                                .filter(tool -> tool.path().equals(path))
                                .flatMap(tool -> EtcdVersion.find(tool.version()).stream())
                                .findFirst());
        });
    }

    /**
     * Returns the etcd version after a restart. This is the configured version if known, or else the running version.
     */
    public static Optional<EtcdVersion> predictVersionAfterRestart(HostFacts host) {
        return findConfiguredVersion(host)
                .or(() -> host.memberStatus().flatMap(status -> EtcdVersion.find(status.version())));
    }

    /** Returns whether the member runs this version now and would also run it after a restart. */
    public static boolean hasVersion(HostFacts host, EtcdVersion version) {
        return host.memberStatus()
                        .filter(status -> status.version().equals(version.toString()))
                        .isPresent()
                && predictVersionAfterRestart(host).equals(Optional.of(version));
    }

    public static Optional<String> findUnitBinaryPath(HostFacts host) {
        return host.member()
                .flatMap(MemberFacts::findUnit)
                .map(host.units()::get)
                .map(unit -> EXEC_START_PATH.matcher(unit.properties().getOrDefault("ExecStart", "")))
                .filter(Matcher::find)
                .map(found -> found.group(1));
    }
}
