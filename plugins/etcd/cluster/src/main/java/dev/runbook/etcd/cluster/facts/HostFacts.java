package dev.runbook.etcd.cluster.facts;

import dev.runbook.api.facts.PathFacts;
import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The facts about one host.
 *
 * @param clockSkew the host's clock minus the controller's clock, accurate to one round trip
 * @param tools the available binaries by name, or by path for an etcd binary that is not on the PATH
 * @param manifests the kubelet's static pod directory, if any
 * @param units the existing systemd units, by name including {@code .service}
 * @param containers the containers running in the kubelet's runtime, or an empty list if there is no runtime
 * @param member the etcd member configured on this host, if any
 * @param problems the facts that could not be read, with the reasons
 * @param start the prerequisites for restarting the host's components, or empty if they were not checked
 * @param surviving the member data found on the host, or empty if it was not read because a member has a leader
 * @param encryption the API server's encryption configuration, if it encrypts objects at rest
 * @param paths the paths that a plan may change and that are symbolic links or cannot be modified. Empty if they were
 *     not checked.
 * @param apiServer the host's API server with its effective flags, see {@link ApiServerFacts#of}
 * @param lineage the origin of the member's data, or empty if it was not read
 * @param runtime the kubelet's container runtime, if it was found. See {@link ContainerRuntime#of}.
 */
public record HostFacts(
        String host,
        HostQueryResult.NodeIdentity identity,
        Duration clockSkew,
        Map<String, HostQueryResult.ToolInfo> tools,
        Optional<ManifestDirectory> manifests,
        Map<String, SystemdUnitFacts> units,
        List<HostQueryResult.ContainerInfo> containers,
        Optional<MemberFacts> member,
        List<CertificateFacts> certificates,
        List<Problem> problems,
        Optional<List<StartupPrerequisite>> start,
        Optional<List<MemberDataOnDisk>> surviving,
        Optional<EncryptionConfigFile> encryption,
        Optional<List<PathFacts>> paths,
        Optional<ApiServerFacts> apiServer,
        Optional<MemberLineage> lineage,
        Optional<ContainerRuntime> runtime) {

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

    /** Creates minimal host facts that contain only the login user's identity and the host's clock skew. */
    public static HostFacts fromLoginUserAndClockSkew(
            String host, HostQueryResult.NodeIdentity identity, Duration clockSkew) {
        return createMinimal(host, identity, clockSkew, Optional.empty());
    }

    /** Creates the facts of a host that was checked for a control plane and has none. */
    public static HostFacts outsideControlPlane(
            String host, HostQueryResult.NodeIdentity identity, Duration clockSkew) {
        return createMinimal(host, identity, clockSkew, Optional.of(List.of()));
    }

    private static HostFacts createMinimal(
            String host, HostQueryResult.NodeIdentity identity, Duration clockSkew, Optional<List<PathFacts>> paths) {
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
                paths,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** Returns whether these facts were created by {@link #outsideControlPlane}. */
    public boolean hasNoControlPlane() {
        return equals(outsideControlPlane(host, identity, clockSkew));
    }

    /** Returns whether these host facts contain only the login user's identity and the host's clock skew. */
    public boolean hasOnlyLoginUserAndClockSkew() {
        return equals(fromLoginUserAndClockSkew(host, identity, clockSkew));
    }

    public HostFacts withMemberDataOnDisk(List<MemberDataOnDisk> found) {
        return withFindings(problems, start, Optional.of(found), lineage);
    }

    /** Returns whether the member's own data directory was read, and is known to have never stored a key. */
    public boolean hasNeverStoredKey() {
        return findOwnData()
                .filter(data -> data.fingerprint().hasNeverStoredKey())
                .isPresent();
    }

    /** Returns whether the member responds although its database file is gone. etcd goes on using a deleted file. */
    public boolean isRunningWithoutDatabase() {
        return identity.uid() == 0
                && memberStatus().isPresent()
                && member.orElseThrow().data().databaseBytes() == 0;
    }

    public HostFacts withLineage(MemberLineage other) {
        return withFindings(problems, start, surviving, Optional.of(other));
    }

    /** Returns the member's own data directory, if it was read and a member could start from it. */
    public Optional<MemberDataOnDisk.RecoverableData> findOwnData() {
        for (var found : surviving.orElse(List.of())) {
            if (found instanceof MemberDataOnDisk.RecoverableData data
                    && member.filter(own -> own.data().path().equals(data.folder()))
                            .isPresent()) {
                return Optional.of(data);
            }
        }
        return Optional.empty();
    }

    /** Returns a problem if systemd has left a query unanswered, so that {@link #units} may be incomplete. */
    public Optional<Problem> findUnansweredUnitQuery() {
        return problems.stream()
                .filter(problem -> problem.code().equals(CachingHostQueryClient.SYSTEMD_NOT_RESPONDING))
                .findFirst();
    }

    public HostFacts withProblems(List<Problem> others) {
        return withFindings(others, start, surviving, lineage);
    }

    public HostFacts withMorePrerequisites(List<StartupPrerequisite> more) {
        var all = new ArrayList<>(start.orElse(List.of()));
        all.addAll(more);
        return withFindings(problems, Optional.of(all), surviving, lineage);
    }

    /** Returns a copy with other values for the facts that are added after the host was first read. */
    private HostFacts withFindings(
            List<Problem> problems,
            Optional<List<StartupPrerequisite>> start,
            Optional<List<MemberDataOnDisk>> surviving,
            Optional<MemberLineage> lineage) {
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
                surviving,
                encryption,
                paths,
                apiServer,
                lineage,
                runtime);
    }

    public List<StartupPrerequisite> listUnmetPrerequisites() {
        return start.orElse(List.of()).stream()
                .filter(found -> found.unmetReason().isPresent())
                .toList();
    }

    /** Returns whether a requirement concerns one of the {@link #certificates} that has expired. */
    public boolean isCertificateExpired(StartupRequirement need) {
        return need instanceof StartupRequirement.RequiredTlsFile file
                && certificates.stream()
                        .anyMatch(certificate -> certificate.path().equals(file.path())
                                && certificate.notAfter().isBefore(identity.clock()));
    }

    /** Returns the fault that the renewal of a certificate on this host repairs. */
    public Optional<StartupRequirement.RequiredTlsFile> findFaultRepairedByRenewal(CertificateFile certificate) {
        if (!certificate.host().equals(host)) {
            return Optional.empty();
        }
        for (StartupPrerequisite unmet : listUnmetPrerequisites()) {
            if (unmet.requirement() instanceof StartupRequirement.RequiredTlsFile file
                    && file.renewal().isPresent()
                    && certificate.hasFingerprint(file.renewal().get().fingerprint())) {
                return Optional.of(file);
            }
        }
        return Optional.empty();
    }

    /** Returns whether the container or the unit of a component, such as {@code kube-apiserver}, is running. */
    public boolean isComponentRunning(String component) {
        if (component.equals("etcd") && member.isPresent()) {
            return isMemberRunning(member.get());
        }
        return manifest(component).isPresent() ? runsContainer(component) : isUnitActive(component + ".service");
    }

    /** Returns the host path with symbolic links resolved, or the given path if no link was recorded for it. */
    public String resolvePath(String path) {
        return paths.stream()
                .flatMap(List::stream)
                .filter(found -> found.path().equals(path))
                .map(PathFacts::resolvedPath)
                .findFirst()
                .orElse(path);
    }

    /** Returns a configured path that leads to the given resolved path through a symbolic link. */
    public Optional<String> findLinkTo(String target) {
        return paths.orElse(List.of()).stream()
                .filter(found ->
                        found.resolvedPath().equals(target) && !found.path().equals(target))
                .map(PathFacts::path)
                .findFirst();
    }

    public Optional<MemberStatusResult.ReachableMemberStatus> memberStatus() {
        return member.map(MemberFacts::live)
                .filter(MemberStatusResult.ReachableMemberStatus.class::isInstance)
                .map(MemberStatusResult.ReachableMemberStatus.class::cast);
    }

    /** Returns whether a member is configured on the host and does not respond. */
    public boolean hasUnresponsiveMember() {
        return member.isPresent() && memberStatus().isEmpty();
    }

    /** Returns whether the host has a member that could not be queried for one of the given reasons. */
    public boolean isMemberUnreachable(MemberUnreachableReason... reasons) {
        return member.isPresent()
                && member.get().live() instanceof MemberStatusResult.UnreachableMemberStatus status
                && List.of(reasons).contains(status.cause());
    }

    public boolean isLeader() {
        return memberStatus()
                .filter(status -> status.leaderId().equals(Optional.of(status.memberId())))
                .isPresent();
    }

    /** Returns whether the member responds, and lists no other member. */
    public boolean runsAlone() {
        return memberStatus().filter(status -> status.members().size() == 1).isPresent();
    }

    /** Returns whether two addresses lead to one machine, as far as its name and the configured peer URLs show. */
    public boolean isSameMachineAs(HostFacts other) {
        return identity().hostname().equals(other.identity().hostname())
                && member().map(MemberFacts::peerUrls).equals(other.member().map(MemberFacts::peerUrls));
    }

    public boolean runsContainer(String name) {
        return containers.stream().anyMatch(container -> container.name().equals(name));
    }

    public boolean isUnitActive(String unit) {
        var facts = units.get(unit);
        return facts != null && facts.isActive();
    }

    /** Returns whether the member's container or unit is running, regardless of whether the member responds. */
    public boolean isMemberRunning(MemberFacts found) {
        return switch (found.source()) {
            case MemberConfigSource.StaticPodSource _ -> runsContainer("etcd");
            case MemberConfigSource.SystemdUnitSource unit -> isUnitActive(unit.unit());
        };
    }

    public Optional<FileFacts> manifest(String name) {
        return manifests.flatMap(directory -> directory.manifest(name));
    }

    /** Returns the status of the host's member if the member responds and has a leader. */
    public Optional<MemberStatusResult.ReachableMemberStatus> findMemberStatusIfLeaderKnown() {
        return memberStatus().filter(status -> status.leaderId().isPresent());
    }
}
