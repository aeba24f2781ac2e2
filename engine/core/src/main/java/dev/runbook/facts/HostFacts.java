package dev.runbook.facts;

import dev.runbook.model.Answer;
import dev.runbook.model.Problem;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Facts of one host.
 *
 * @param clockSkew the host's clock minus this machine's, with an error of one round trip
 * @param tools binaries by name, and by path for a member's binary that is not on the PATH
 * @param manifests the kubelet's folder of static pods, if there is one
 * @param units systemd units that exist, by name with {@code .service}
 * @param containers that run in the kubelet's runtime; empty without one
 * @param member the etcd member configured here, if any
 * @param problems facts that could not be read, with the reason
 * @param start what the components that run here need to start again; empty where it was not looked for, as in facts
 *     recorded by an earlier version
 * @param surviving data of members; empty where it was not read, because a member has a leader
 * @param encryption of its API server, if that encrypts objects
 * @param paths that a plan may change and that are symbolic links, or fixed; empty in facts recorded by an earlier version
 * @param apiServer what runs here, with its flags as they are in effect; see {@link ApiServerFacts#of}
 */
public record HostFacts(
        String host,
        Answer.Identity identity,
        Duration clockSkew,
        Map<String, Answer.Tool> tools,
        Optional<ManifestFolder> manifests,
        Map<String, UnitFacts> units,
        List<Answer.Container> containers,
        Optional<MemberFacts> member,
        List<CertificateFacts> certificates,
        List<Problem> problems,
        Optional<List<StartNeed>> start,
        Optional<List<SurvivingData>> surviving,
        Optional<EncryptionAtRest> encryption,
        Optional<List<PathFacts>> paths,
        Optional<ApiServerFacts> apiServer) {
    /** Code of the problem that a host answers some questions and not others: it is not down. */
    public static final String HANGS = "host-hangs";

    /** Code of the problem that a host does not let us in: it is not down either. */
    public static final String REFUSES = "login-refused";

    public HostFacts {
        tools = Map.copyOf(tools);
        units = Map.copyOf(units);
        containers = List.copyOf(containers);
        certificates = List.copyOf(certificates);
        problems = List.copyOf(problems);
        start = start.map(List::copyOf);
        surviving = surviving.map(List::copyOf);
        paths = paths.map(List::copyOf);
    }

    /** Of a host of which no more was asked. */
    public static HostFacts ofLogin(String host, Answer.Identity identity, Duration clockSkew) {
        return new HostFacts(
                host,
                identity,
                clockSkew,
                Map.of(),
                Optional.empty(),
                Map.of(),
                List.of(),
                Optional.empty(),
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** Returns whether only the login was queried, as for {@link #ofLogin}. */
    public boolean isLoginOnly() {
        return equals(ofLogin(host, identity, clockSkew));
    }

    /** The same host with data that was found on it. */
    public HostFacts withSurviving(List<SurvivingData> found) {
        return new HostFacts(
                host,
                identity,
                clockSkew,
                tools,
                manifests,
                units,
                containers,
                member,
                certificates,
                problems,
                start,
                Optional.of(found),
                encryption,
                paths,
                apiServer);
    }

    /** The same with other problems. */
    public HostFacts with(List<Problem> others) {
        return new HostFacts(
                host,
                identity,
                clockSkew,
                tools,
                manifests,
                units,
                containers,
                member,
                certificates,
                others,
                start,
                surviving,
                encryption,
                paths,
                apiServer);
    }

    /** Where a path leads, when every symbolic link in it is followed. */
    public String place(String path) {
        return paths.stream()
                .flatMap(List::stream)
                .filter(found -> found.path().equals(path))
                .map(PathFacts::place)
                .findFirst()
                .orElse(path);
    }

    /** What its member answers, if there is one that does. */
    public Optional<LiveMember.Answers> answer() {
        return member.map(MemberFacts::live)
                .filter(LiveMember.Answers.class::isInstance)
                .map(LiveMember.Answers.class::cast);
    }

    /** Returns whether a member is configured on the host and does not respond. */
    public boolean hasUnresponsiveMember() {
        return member.isPresent() && answer().isEmpty();
    }

    /** Whether its member is the leader. */
    public boolean leads() {
        return answer().filter(own -> own.leaderId().equals(Optional.of(own.memberId())))
                .isPresent();
    }

    public boolean runsContainer(String name) {
        return containers.stream().anyMatch(container -> container.name().equals(name));
    }

    public boolean unitActive(String unit) {
        var facts = units.get(unit);
        return facts != null && facts.active();
    }

    /** Whether the member's container or unit runs, whatever it answers. */
    public boolean runs(MemberFacts found) {
        return switch (found.source()) {
            case MemberSource.StaticPod _ -> runsContainer("etcd");
            case MemberSource.Unit unit -> unitActive(unit.unit());
        };
    }

    public Optional<FileFacts> manifest(String name) {
        return manifests.flatMap(folder -> folder.manifest(name));
    }
}
