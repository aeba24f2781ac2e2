package dev.runbook.steps.shared;

import dev.runbook.facts.HostFacts;
import dev.runbook.facts.MemberFacts;
import dev.runbook.model.EtcdTool;
import java.util.List;
import java.util.Optional;

/** The program that restores snapshots on a host, with its version. */
public record RestoreTool(EtcdTool.Plain tool, EtcdVersion version) {

    /** The server's version, from the running member, else its image's tag, else the tools on the host. */
    public static Optional<EtcdVersion> serverVersion(HostFacts facts, MemberFacts member) {
        return member.liveVersion()
                .flatMap(EtcdVersion::find)
                .or(() -> member.image().flatMap(RestoreTool::ofImage))
                .or(() -> ofProgram(facts, "etcd"))
                .or(() -> ofProgram(facts, "etcdutl"))
                .or(() -> ofProgram(facts, "etcdctl"));
    }

    /**
     * A program of the server's own MAJOR.MINOR: on the host, else in the member's own image. Empty when there is none.
     */
    public static Optional<RestoreTool> find(HostFacts facts, MemberFacts member) {
        return serverVersion(facts, member).flatMap(server -> find(facts, member.image(), server));
    }

    /** The same for a server of any release and image. */
    public static Optional<RestoreTool> find(HostFacts facts, Optional<String> image, EtcdVersion server) {
        var client = client(facts);
        var program = server.restoreProgram();
        return client.isEmpty()
                ? find(facts, image, program, server)
                : find(facts, Optional.empty(), program, server)
                        .or(() -> image.map(
                                name -> new RestoreTool(new EtcdTool.ByClient(program, name, client.get()), server)));
    }

    /** The program that has the kubelet's images where containerd does not: docker with cri-dockerd, podman with CRI-O. */
    private static Optional<String> client(HostFacts facts) {
        var tools = facts.tools().keySet();
        if (tools.containsAll(List.of("cri-dockerd", "docker"))) {
            return Optional.of("docker");
        }
        return tools.contains("podman") && !tools.contains("ctr") ? Optional.of("podman") : Optional.empty();
    }

    /**
     * Any of etcd's programs: on the host, else in an image that the host has.
     *
     * @param server whose MAJOR.MINOR it must have
     */
    public static Optional<RestoreTool> find(
            HostFacts facts, Optional<String> image, String program, EtcdVersion server) {
        return ofProgram(facts, program)
                .filter(server::sameMinor)
                .flatMap(version -> Optional.ofNullable(facts.tools().get(program))
                        .map(found -> new RestoreTool(new EtcdTool.OnHost(program, found.path()), version)))
                .or(() -> image.filter(_ -> facts.tools().containsKey("ctr"))
                        .map(found -> new RestoreTool(new EtcdTool.InImage(program, found), server)));
    }

    /** The version of a program on the host. */
    public static Optional<EtcdVersion> ofProgram(HostFacts facts, String program) {
        return Optional.ofNullable(facts.tools().get(program)).flatMap(tool -> EtcdVersion.find(tool.version()));
    }

    private static Optional<EtcdVersion> ofImage(String image) {
        // The registry's name may have a port, so only what follows the last colon counts.
        int colon = image.lastIndexOf(':');
        return colon < 0 ? Optional.empty() : EtcdVersion.find(image.substring(colon + 1));
    }
}
