package dev.runbook.steps.shared;

import dev.runbook.facts.HostFacts;
import dev.runbook.facts.MemberFacts;
import dev.runbook.facts.MemberSource;
import dev.runbook.model.EtcdTool;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** etcd's server on a host, to be started beside its member. */
public final class ServerProgram {
    private static final Pattern PROGRAM = Pattern.compile("path=(/[^ ;]*/etcd) ;");

    private ServerProgram() {}

    /** The version that a host runs, or could run. */
    public static Optional<EtcdVersion> version(HostFacts host) {
        return host.member().isPresent()
                ? RestoreTool.serverVersion(host, host.member().get())
                : RestoreTool.ofProgram(host, "etcd");
    }

    /** The very program that the host's own member runs, which need not be the one on the path; else one of its version. */
    public static Optional<RestoreTool> find(HostFacts host) {
        var image = host.member().flatMap(MemberFacts::image);
        return version(host)
                .flatMap(version -> ofUnit(host)
                        .map(path -> new RestoreTool(new EtcdTool.OnHost("etcd", path), version))
                        .or(() -> RestoreTool.find(host, image, "etcd", version)));
    }

    /** Returns the version in the member's image tag or of the binary that its unit starts; empty if it is unknown. */
    public static Optional<EtcdVersion> configuredVersion(HostFacts host) {
        return host.member().flatMap(member -> switch (member.source()) {
            case MemberSource.StaticPod _ -> member.image().flatMap(EtcdVersion::ofImage);
            case MemberSource.Unit _ ->
                ofUnit(host)
                        .flatMap(path -> host.tools().values().stream()
                                .filter(tool -> tool.path().equals(path))
                                .flatMap(tool -> EtcdVersion.find(tool.version()).stream())
                                .findFirst());
        });
    }

    /** Returns the version that the member runs after a restart: the configured version if it is known, else the running version. */
    public static Optional<EtcdVersion> versionAfterRestart(HostFacts host) {
        return configuredVersion(host).or(() -> host.answer().flatMap(answer -> EtcdVersion.find(answer.version())));
    }

    /** Returns whether the member runs this version now and would also run it after a restart. */
    public static boolean isOnVersion(HostFacts host, EtcdVersion version) {
        return host.answer()
                        .filter(answer -> answer.version().equals(version.toString()))
                        .isPresent()
                && versionAfterRestart(host).equals(Optional.of(version));
    }

    /** The path of the program that the member's unit starts. */
    public static Optional<String> ofUnit(HostFacts host) {
        return host.member()
                .filter(member -> member.source() instanceof MemberSource.Unit)
                .flatMap(member -> Optional.ofNullable(host.units().get(((MemberSource.Unit) member.source()).unit())))
                .map(unit -> PROGRAM.matcher(unit.properties().getOrDefault("ExecStart", "")))
                .filter(Matcher::find)
                .map(found -> found.group(1));
    }
}
