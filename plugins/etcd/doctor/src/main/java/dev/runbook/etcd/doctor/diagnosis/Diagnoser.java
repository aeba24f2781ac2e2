package dev.runbook.etcd.doctor.diagnosis;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.API_SERVER;
import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.ETCD;

import dev.runbook.etcd.cluster.components.ApiServerAddress;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.cluster.planning.MemberDiagnostics;
import dev.runbook.etcd.doctor.diagnosis.Diagnosis.Note;
import dev.runbook.etcd.doctor.evidence.ComponentState;
import dev.runbook.etcd.doctor.evidence.Evidence;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.RunningProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Derives the root causes from the evidence. Each host is examined from the lowest layer to the highest, and a failed
 * layer suppresses the symptoms that it explains in the layers above it.
 */
public final class Diagnoser {
    /** The kinds of problems on individual hosts that are fixed or made irrelevant by restoring the whole cluster. */
    static final Set<CauseKind> REPLACED_BY_RESTORE = EnumSet.of(
            CauseKind.COMPONENT_STOPPED,
            CauseKind.HOST_UNREACHABLE,
            CauseKind.MEMBER_WITHOUT_HOST,
            CauseKind.FOREIGN_MEMBER,
            CauseKind.MEMBER_DATA_LOST,
            CauseKind.NOT_A_MEMBER,
            CauseKind.UNKNOWN);

    /** The minimum time between two examinations that confirm each other. It covers several leader elections. */
    public static final Duration CONFIRMATION_PAUSE = Duration.ofSeconds(5);

    private static final Set<CauseKind> LASTING_FAULTS = EnumSet.of(
            CauseKind.DATA_FILES_DELETED,
            CauseKind.UNFINISHED_RUN,
            CauseKind.DISK_FULL,
            CauseKind.RUNTIME_DOWN,
            CauseKind.STRAY_MANIFEST,
            CauseKind.CA_EXPIRY,
            CauseKind.CERTIFICATE_EXPIRY,
            CauseKind.ADDRESS_CHANGED,
            CauseKind.NODE_NAME,
            CauseKind.PEER_URL_MISMATCH,
            CauseKind.FOREIGN_CA,
            CauseKind.SERVICE_ACCOUNT_KEYS,
            CauseKind.NOT_CONFIGURED,
            CauseKind.MISSING_FILE,
            CauseKind.INVALID_CONFIGURATION,
            CauseKind.ADMISSION_WEBHOOK);

    private final ClusterView cluster;
    private final ShellCommandBuilder commands;
    private final CertificateChecks certificates;
    private final ServiceChecks services;
    private final List<Cause> partitions;

    private Diagnoser(Evidence evidence, ShellCommandBuilder commands, Duration expiryWarningPeriod) {
        this.cluster = new ClusterView(evidence);
        this.commands = commands.withUnreachableHosts(cluster.hostsThatMayBeDown());
        this.certificates = new CertificateChecks(cluster, this.commands, expiryWarningPeriod);
        this.services = new ServiceChecks(cluster, this.commands);
        this.partitions = new NetworkChecks(cluster, this.commands).findPartitions();
    }

    /**
     * Diagnoses a control plane. The result depends only on the arguments.
     *
     * @param earlier the evidence from before a pause, without which no step that loses data is suggested
     * @param expiryWarningPeriod how long before its expiry a certificate is reported
     */
    public static Diagnosis diagnose(
            Evidence evidence, Optional<Evidence> earlier, ShellCommandBuilder commands, Duration expiryWarningPeriod) {
        var guard = new DataLossGuard(
                earlier.map(before -> listUnconfirmedCauses(before, commands)).orElse(List.of()), commands);
        var diagnosis = new Diagnoser(evidence, commands, expiryWarningPeriod).buildDiagnosis();
        return diagnosis.withCauses(
                diagnosis.causes().stream().map(guard::review).toList());
    }

    /**
     * Returns whether the evidence must be gathered again after {@link #CONFIRMATION_PAUSE}, because it suggests a step
     * that loses data, or because an outage would be concluded from timeouts.
     */
    public static boolean needsConfirmation(Evidence evidence, ShellCommandBuilder commands) {
        var cluster = new ClusterView(evidence);
        return (!cluster.hasQuorum() && cluster.etcdHosts().stream().anyMatch(ClusterView::hasTimedOut))
                || listUnconfirmedCauses(evidence, commands).stream()
                        .flatMap(cause -> cause.steps().stream())
                        .anyMatch(NextStep::losesData);
    }

    /** Returns whether the evidence shows a fault that does not go away when the components have finished starting. */
    public static boolean hasLastingFault(Evidence evidence, ShellCommandBuilder commands) {
        // A member that opens its peer port between the probes of two hosts looks partitioned.
        boolean isMemberStarting = evidence.services()
                .has(RunningProcess.class, it -> it.component().equals(ETCD) && it.isStarting());
        return listUnconfirmedCauses(evidence, commands).stream()
                .filter(Cause::isError)
                .map(Cause::kind)
                .anyMatch(kind ->
                        LASTING_FAULTS.contains(kind) || (kind == CauseKind.NETWORK_PARTITION && !isMemberStarting));
    }

    /**
     * Returns a step that preserves data and cannot wait for the confirmation. etcd exits when its periodic purge of old
     * files finds that the data directory is gone.
     */
    public static Optional<NextStep> findPrecaution(Evidence evidence, ShellCommandBuilder commands) {
        return new QuorumChecks(new ClusterView(evidence), commands)
                .formatRescueCommand()
                .map(command -> new NextStep(
                        "etcd holds deleted data files open, and may exit within 30 s. Copy its database now, in"
                                + " another terminal. The copy contains all Secrets, and can be restored with -e"
                                + " skip_hash_check=true.",
                        List.of(command),
                        "the member pauses during the copy, no data loss"));
    }

    /** Returns whether the measured latencies single out a member. */
    public static boolean hasSlowMember(Evidence evidence) {
        return !new LatencyChecks(new ClusterView(evidence)).findCauses().isEmpty();
    }

    private static List<Cause> listUnconfirmedCauses(Evidence evidence, ShellCommandBuilder commands) {
        return new Diagnoser(evidence, commands, Duration.ZERO).buildDiagnosis().causes();
    }

    private Diagnosis buildDiagnosis() {
        var runs = new RunLockChecks(cluster, commands);
        var latency = new LatencyChecks(cluster);
        var found = new ArrayList<Cause>(partitions);
        found.addAll(new NetworkChecks(cluster, commands).checkFailedHosts());
        new NetworkChecks(cluster, commands).checkPeersOutsideInventory().ifPresent(found::add);
        found.addAll(new NetworkChecks(cluster, commands).findUnresolvedNames());
        found.addAll(certificates.findCauses());
        found.addAll(latency.findCauses());
        new WalChecks(cluster).findCause().ifPresent(found::add);
        found.addAll(new ArchiveChecks(cluster, commands).findCauses());
        found.addAll(new DatabaseChecks(cluster, commands).findCauses());
        cluster.reachableHosts().forEach(host -> found.addAll(new HostChecks(cluster, commands, host).findCauses()));
        cluster.reachableHosts()
                .forEach(host -> found.addAll(new ApiReadinessChecks(cluster, commands, host).findKmsCauses()));
        var serviceCauses = new ArrayList<>(diagnoseServices());
        serviceCauses.addAll(services.findCauses(
                Stream.concat(found.stream(), serviceCauses.stream()).toList()));
        found.addAll(runs.findCauses(serviceCauses.stream().anyMatch(Cause::isError)));
        // An unfinished run may have stopped, removed or replaced members on purpose, so only that run may undo these
        // changes.
        serviceCauses.stream().filter(cause -> !runs.mayHaveCaused(cause)).forEach(found::add);
        if (found.stream()
                .filter(Cause::isError)
                .map(Cause::kind)
                .anyMatch(List.of(
                        CauseKind.CLUSTER_LACKS_WRITES,
                        CauseKind.QUORUM_LOST,
                        CauseKind.ALL_DATA_LOST,
                        CauseKind.DATA_FILES_DELETED)::contains)) {
            found.removeIf(cause -> REPLACED_BY_RESTORE.contains(cause.kind()));
        }
        var separation = new SeparatedHostChecks(cluster, commands).findCause();
        if (separation.isPresent() && !runs.mayHaveCaused(separation.get())) {
            found.removeIf(SeparatedHostChecks::isConsequence);
            found.add(separation.get());
        }
        var unfinished = new UnfinishedRunChecks(cluster, commands);
        found.removeIf(unfinished::isExplainedByHold);
        if (found.stream().noneMatch(Cause::isError)) {
            found.addAll(listUnexplainedSymptoms());
        }
        found.addAll(unfinished.findCauses());
        var explained = ConfigurationChecks.explain(cluster, commands, found);
        var causes = Cause.mergeAcrossHosts(new RestartChecks(cluster, commands).review(explained)).stream()
                .sorted(Comparator.comparing((Cause cause) -> Impact.of(cause, cluster))
                        .thenComparing(Cause::kind))
                .toList();
        var status = determineClusterStatus(causes);

        var notes = new ArrayList<>(Note.of(Note.Kind.ADVICE, runs.listNotes()));
        cluster.reachableHosts().forEach(host -> notes.addAll(new HostChecks(cluster, commands, host).listNotes()));
        Stream.of(
                        Note.of(Note.Kind.ADVICE, certificates.listNotes()),
                        Note.of(Note.Kind.ADVICE, latency.listNotes()),
                        Note.of(Note.Kind.BACKGROUND, services.listNotes()),
                        Note.of(Note.Kind.ADVICE, new KubeadmPinChecks(cluster).listNotes()),
                        Note.of(Note.Kind.ADVICE, listClusterNotes()),
                        Note.of(Note.Kind.BACKGROUND, DataDirectoryChecks.describeSearches(cluster)),
                        new WalChecks(cluster).listNotes(),
                        new ArchiveChecks(cluster, commands).listNotes())
                .forEach(notes::addAll);
        return new Diagnosis(status, formatVerdict(status), summarizeHosts(cluster), causes, notes);
    }

    /** Returns the state of each host, without any conclusion about the cluster. */
    public static List<HostSummary> summarizeHosts(Evidence evidence) {
        return summarizeHosts(new ClusterView(evidence));
    }

    private static List<HostSummary> summarizeHosts(ClusterView cluster) {
        return cluster.evidence().addresses().keySet().stream()
                .map(name -> HostSummary.of(cluster, name))
                .toList();
    }

    /** Returns the symptoms that are normally suppressed. They are reported only if no check has found a root cause. */
    private List<Cause> listUnexplainedSymptoms() {
        if (!cluster.hasQuorum()) {
            if (cluster.respondingHosts().isEmpty()
                    && !cluster.hostsWithOutputLog().isEmpty()) {
                return List.of();
            }
            return List.of(new QuorumChecks(cluster, commands).describeUnexplainedOutage());
        }
        return cluster.reachableHosts().stream()
                .flatMap(host -> Stream.concat(
                        new ApiReadinessChecks(cluster, commands, host).describeUnexplainedFailure().stream(),
                        new HostChecks(cluster, commands, host).findIncompleteChecks().stream()))
                .toList();
    }

    /** Examines the kubelets, the members, the cluster that they form, and the Kubernetes components. */
    private List<Cause> diagnoseServices() {
        var causes = new ArrayList<Cause>();
        for (var host : cluster.reachableHosts()) {
            if (host.identity().uid() == 0) {
                causes.addAll(diagnoseServices(host));
            }
        }
        var renamed = cluster.reachableHosts().stream()
                .flatMap(host -> new DataDirectoryChecks(cluster, commands, host).findRenamedData().stream())
                .toList();
        causes.addAll(renamed);
        // The data is not lost if it is only in a directory with another name.
        new QuorumChecks(cluster, commands)
                .findCause()
                .filter(cause -> renamed.isEmpty() || cause.kind() != CauseKind.ALL_DATA_LOST)
                .ifPresent(causes::add);
        causes.addAll(new MembershipChecks(cluster, commands).findCauses());
        var unstarted = new UnstartedMemberChecks(cluster, commands).findCause();
        if (unstarted.filter(UnstartedMemberChecks::offersRestore).isPresent()) {
            causes.removeIf(cause -> cause.kind() == CauseKind.QUORUM_LOST);
        }
        unstarted.ifPresent(causes::add);
        return new SideChecks(cluster, commands).explain(new PeerUrlChecks(cluster, commands).explain(causes));
    }

    private List<Cause> diagnoseServices(HostFacts host) {
        var causes = new ArrayList<Cause>();
        var hostChecks = new HostChecks(cluster, commands, host);
        var kubelet = new ComponentChecks(cluster, commands, host, ComponentState.KUBELET);
        boolean runtimeWorks = cluster.evidenceOf(host).runtimeFailure().isEmpty();
        boolean hostWorks = !hostChecks.hasUnusableDisk() && !hostChecks.hasWrongDate() && !certificates.blocks(host);
        if (ComponentState.hasStaticPods(host) && runtimeWorks) {
            var cause = kubelet.findCause();
            if (cause.isEmpty() && hostWorks) {
                cause = kubelet.describeUnexplainedFailure();
            }
            cause.ifPresent(causes::add);
        }
        // A kubelet without a known systemd unit is not reported as a root cause, so it must not hide the failure of a
        // pod.
        var kubeletState = ComponentState.of(host, ComponentState.KUBELET);
        boolean kubeletMayWork = kubeletState.hasProcess() || kubeletState == ComponentState.NOT_CONFIGURED;
        for (var component : ControlPlaneComponent.ALL) {
            if (hostChecks.isOverriddenByStrayManifest(component)
                    || (component.equals(ETCD) && hostChecks.hasUnusableDisk())) {
                continue;
            }
            boolean canStart = hostWorks
                    && !hostChecks.hasStrayManifest(component)
                    && (host.manifest(component).isEmpty() || (runtimeWorks && kubeletMayWork));
            diagnoseComponent(host, component, canStart).ifPresent(causes::add);
        }
        return causes;
    }

    /**
     * Returns the cause that the evidence identifies for a component. Without such a cause, reports the component's
     * symptom, unless the failure of a lower layer explains that symptom.
     */
    private Optional<Cause> diagnoseComponent(HostFacts host, String component, boolean canStart) {
        if (component.equals(ETCD)) {
            var member = new MemberStateChecks(cluster, commands, host);
            boolean partitioned = partitions.stream()
                    .anyMatch(cause -> !cluster.hasQuorum() || cause.hosts().contains(host.host()));
            var cause = member.findCause();
            if (cause.isEmpty() && canStart && !partitioned && !MemberDiagnostics.isLearner(host)) {
                return member.describeSymptom();
            }
            return cause;
        }
        var checks = new ComponentChecks(cluster, commands, host, component);
        var cause = checks.findCause();
        if (cause.isPresent() || !canStart) {
            return cause;
        }
        if (component.equals(API_SERVER)) {
            return new ApiReadinessChecks(cluster, commands, host).describeSymptom();
        }
        boolean apiServerReady = cluster.evidenceOf(host).apiServerFailure().isEmpty()
                && ApiServerAddress.of(host).isPresent();
        var failure = checks.describeUnexplainedFailure();
        if (failure.isPresent()
                && apiServerReady
                && !services.isRequestPathBroken()
                && cluster.alarms().isEmpty()
                && !checks.hasLostLeadershipToOtherHost()) {
            return failure;
        }
        return Optional.empty();
    }

    private List<String> listClusterNotes() {
        var notes = new ArrayList<String>();
        if (cluster.hasQuorum() && cluster.countVoters() == 2) {
            notes.add("A cluster of two members stops if either member fails. The add-member runbook adds a third"
                    + " member.");
        }
        if (cluster.status().filter(status -> status.revision() == 1).isPresent()) {
            notes.add(
                    "etcd has never stored a key. If this cluster is not new, its members have started with empty data"
                            + " directories.");
        }
        if (cluster.reachableHosts().size() > 1
                && cluster.reachableHosts().stream()
                        .allMatch(host ->
                                cluster.evidenceOf(host).clockOffset().abs().compareTo(HostChecks.SKEW_ERROR) > 0)) {
            notes.add(
                    "The clock of this machine differs from the clocks of all hosts, so the pre-flight checks reject a"
                            + " run.");
        }

        if (!listApiServerHostsWithUnknownAddress().isEmpty()) {
            notes.add("The API server on " + String.join(", ", listApiServerHostsWithUnknownAddress())
                    + " was not checked, because it is neither a static pod nor a systemd unit of its own.");
        }
        return notes;
    }

    private List<String> listApiServerHostsWithUnknownAddress() {
        return ClusterView.toNames(cluster.reachableHosts().stream()
                .filter(host -> ApiServerFacts.of(host).isPresent()
                        && ApiServerAddress.of(host).isEmpty())
                .toList());
    }

    /** Returns whether a host that is up may have a ready API server that could not be checked. */
    private boolean hasUncheckedApiServer() {
        return !listApiServerHostsWithUnknownAddress().isEmpty()
                || cluster.failedHosts().stream()
                        .filter(cluster.facts().hostsInGroup("kube_control_plane")::contains)
                        .anyMatch(host -> !cluster.hostsThatMayBeDown().contains(host));
    }

    private List<String> listCheckedApiServers() {
        var names = new ArrayList<>(cluster.facts().hostsInGroup("kube_control_plane"));
        names.retainAll(cluster.evidence().addresses().keySet());
        names.removeAll(listApiServerHostsWithUnknownAddress());
        return names;
    }

    private long countReadyApiServers() {
        var ready = listCheckedApiServers().stream()
                .filter(name -> !cluster.listHostsWithoutApi().contains(name));
        return ready.filter(cluster.facts().hosts()::containsKey).count();
    }

    private Diagnosis.ClusterStatus determineClusterStatus(List<Cause> causes) {
        if (!cluster.facts().listSeparatedHosts().isEmpty() || causes.stream().anyMatch(this::rulesOutQuorum)) {
            return Diagnosis.ClusterStatus.OUTAGE;
        }
        if (!cluster.hasQuorum() && certificates.blocksQuorum()) {
            return Diagnosis.ClusterStatus.OUTAGE;
        }
        if (!cluster.hasQuorum()) {
            // The members that cannot be queried may still have quorum, unless a responding member reports that it has
            // no leader.
            long possiblyWorking = cluster.etcdHostNames().stream()
                    .map(name -> Optional.ofNullable(cluster.facts().hosts().get(name)))
                    .filter(host -> host.map(this::isMemberImpossibleToQuery).orElse(true))
                    .count();
            return (possiblyWorking >= cluster.quorumSize()
                                    || !cluster.listUnexaminedPeerUrls().isEmpty())
                            && cluster.respondingHosts().isEmpty()
                    ? Diagnosis.ClusterStatus.UNKNOWN
                    : Diagnosis.ClusterStatus.OUTAGE;
        }
        if (!cluster.alarms().isEmpty()
                || services.describeOutage().isPresent()
                || (!listCheckedApiServers().isEmpty() && countReadyApiServers() == 0 && !hasUncheckedApiServer())) {
            return Diagnosis.ClusterStatus.OUTAGE;
        }
        if (causes.stream().anyMatch(Cause::isError)) {
            return Diagnosis.ClusterStatus.DEGRADED;
        }
        if (!cluster.hostsWithOutputLog().isEmpty()) {
            return Diagnosis.ClusterStatus.UNKNOWN;
        }
        return causes.isEmpty() ? Diagnosis.ClusterStatus.HEALTHY : Diagnosis.ClusterStatus.AT_RISK;
    }

    /** Returns whether a cause shows that there is no quorum, even if no member can be queried. */
    private boolean rulesOutQuorum(Cause cause) {
        return cause.kind() == CauseKind.MEMBER_NEVER_STARTED
                || (cause.kind() == CauseKind.PEER_URL_MISMATCH
                        && !cluster.hasQuorum()
                        && cause.hosts().size() >= cluster.quorumSize());
    }

    private boolean isMemberImpossibleToQuery(HostFacts host) {
        return host.identity().uid() != 0
                || ClusterView.hasTimedOut(host)
                || MemberDiagnostics.hasFailedTunnel(host)
                || MemberDiagnostics.hasUnreadableMember(host)
                || (host.member().isEmpty()
                        && !new ComponentChecks(cluster, commands, host, ETCD)
                                .describeUnloadedUnit()
                                .isEmpty())
                || (ComponentState.of(host, ETCD).hasProcess()
                        && !certificates.blocks(host)
                        && MemberDiagnostics.checkForPermanentlyUnreachableMember(host)
                                .isPresent());
    }

    private String formatVerdict(Diagnosis.ClusterStatus status) {
        int separated = cluster.facts().listSeparatedHosts().size();
        if (separated > 0) {
            return "Outage: " + separated + " hosts form separate clusters of one member each.";
        }
        int members = cluster.listRecordedMembers().isEmpty()
                ? cluster.countVoters()
                : cluster.listRecordedMembers().size();
        var counts = "Members with a leader: " + cluster.healthyHosts().size() + " of " + members + ".";
        int servers = listCheckedApiServers().size();
        if (servers > 0) {
            counts += " API servers ready: " + countReadyApiServers() + " of " + servers + ".";
        }
        if (status != Diagnosis.ClusterStatus.OUTAGE) {
            counts += services.describeSkippedChecks().map(text -> " " + text).orElse("");
        }
        return switch (status) {
            case HEALTHY -> "Healthy: no problem was found. " + counts;
            case AT_RISK -> "At risk: the cluster works, but needs attention. " + counts;
            case DEGRADED ->
                cluster.answer().listServing().size() > 1
                        ? "Degraded: etcd has split, and each cluster accepts its own writes. " + counts
                        : "Degraded: etcd has quorum, but a part of the cluster is broken. " + counts;
            case OUTAGE -> "Outage: " + describeOutage() + ". " + counts;
            case UNKNOWN ->
                cluster.hostsWithOutputLog().isEmpty()
                        ? "Unknown: no etcd member could be queried."
                        : "Unknown: most checks were skipped on " + String.join(", ", cluster.hostsWithOutputLog())
                                + ", because sudo would record keys and Secrets.";
        };
    }

    private String describeOutage() {
        if (!cluster.hasQuorum()) {
            return cluster.findHostThatRemovedPeers().isPresent()
                            || (cluster.answer().reason() instanceof CurrentCluster.Successor
                                    && !cluster.answer().listServing().isEmpty())
                    ? "etcd has split into two clusters"
                    : "etcd has no quorum";
        }
        return cluster.alarms().isEmpty()
                ? services.describeOutage().orElse("no API server is ready")
                : "etcd rejects writes";
    }
}
