package dev.runbook.etcd.doctor.diagnosis;

import static dev.runbook.etcd.cluster.facts.FactEdits.copy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.HostQueryResult.FileSystemInfo;
import dev.runbook.api.model.MissingMount;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.Problem.ProblemSubject.ConnectionSubject;
import dev.runbook.api.model.SuggestedCommand.Invocation;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.etcd.cluster.client.MemberComparison;
import dev.runbook.etcd.cluster.configcheck.HostConfiguration;
import dev.runbook.etcd.cluster.facts.CertificateFile;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.cluster.facts.MemberLineage;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ReachableMemberStatus;
import dev.runbook.etcd.cluster.facts.OnDemandFacts;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.health.HealthIndicator;
import dev.runbook.etcd.cluster.health.MemberHealth;
import dev.runbook.etcd.cluster.lineage.ClusterRecord;
import dev.runbook.etcd.cluster.lineage.Lineage;
import dev.runbook.etcd.cluster.model.MemberDataFiles;
import dev.runbook.etcd.cluster.wal.EndOfLog;
import dev.runbook.etcd.cluster.wal.WalReach;
import dev.runbook.etcd.core.copies.DataFingerprint;
import dev.runbook.etcd.core.copies.SampledWrite;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.doctor.evidence.ArchiveEvidence;
import dev.runbook.etcd.doctor.evidence.ComponentLog;
import dev.runbook.etcd.doctor.evidence.Evidence;
import dev.runbook.etcd.doctor.evidence.HostEvidence;
import dev.runbook.etcd.doctor.evidence.LatestBackup;
import dev.runbook.etcd.doctor.evidence.LiveDataEstimate;
import dev.runbook.etcd.doctor.evidence.MemberStorage;
import dev.runbook.etcd.doctor.evidence.ServiceEvidence;
import dev.runbook.etcd.doctor.evidence.ServiceObservation;
import dev.runbook.etcd.history.select.RecoverableWindow;
import dev.runbook.etcd.history.select.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Builds the evidence of a cluster. The cluster starts healthy, and each method breaks one thing. */
final class SampleCluster {
    private static final FileSystemInfo HEALTHY_DISK =
            new FileSystemInfo("/", false, 50_000_000_000L, 20_000_000_000L, 1_000_000, 900_000);

    private final SequencedMap<String, String> addresses = new LinkedHashMap<>();
    private final Map<String, HostEvidence> hosts = new HashMap<>();
    private final Map<String, MemberStorage> storage = new HashMap<>();
    private final Map<String, Problem> failures = new HashMap<>();
    private final List<CertificateFile> certificates = new ArrayList<>();
    private final List<MemberHealth> measurements = new ArrayList<>();
    private final List<ServiceObservation> observations = new ArrayList<>();
    private final Map<String, DataFingerprint> hashes = new LinkedHashMap<>();
    private final List<String> hashFailures = new ArrayList<>();
    private ClusterFacts facts;
    private Optional<LiveDataEstimate> liveData = Optional.empty();
    private ArchiveEvidence archive = ArchiveEvidence.NONE;
    private Optional<LatestBackup> backup = Optional.empty();

    private SampleCluster(ClusterFacts facts) {
        this.facts = facts;
        var probes = new HashMap<String, ProbeResult>();
        facts.members().forEach(member -> probes.put(member.peerUrls().getFirst(), new ProbeResult.ProbeSuccess()));
        for (var host : facts.hosts().keySet()) {
            addresses.put(host, "10.0.0." + host.charAt(host.length() - 1));
            hosts.put(
                    host,
                    new HostEvidence(
                            HostConfiguration.UNKNOWN,
                            Duration.ZERO,
                            List.of(HEALTHY_DISK),
                            Optional.empty(),
                            Map.of(),
                            Optional.empty(),
                            facts.of(host).member().isPresent() ? probes : Map.of(),
                            List.of(),
                            Map.of(),
                            Optional.empty(),
                            Optional.empty(),
                            Map.of(),
                            List.of()));
        }
    }

    /** Returns a cluster with the members etcd1 to etcd3 under systemd, and the API servers cp8 and cp9. */
    static SampleCluster external() {
        return new SampleCluster(SampleFacts.external());
    }

    /** Returns a kubeadm cluster with the hosts cp1 to cp3. */
    static SampleCluster stacked() {
        return stacked(3);
    }

    static SampleCluster stacked(int size) {
        return new SampleCluster(SampleFacts.stacked(size));
    }

    /** Diagnoses a state that has not changed during the pause. */
    Diagnosis diagnose() {
        return diagnoseAfter(Optional.of(this));
    }

    Diagnosis diagnoseAfter(Optional<SampleCluster> earlier) {
        return requireMarkedRestores(Diagnoser.diagnose(
                buildEvidence(), earlier.map(SampleCluster::buildEvidence), createCommands(), Duration.ofDays(30)));
    }

    /** Fails if a check has built a restore as an ordinary step, which {@link DataLossGuard} would not review. */
    static Diagnosis requireMarkedRestores(Diagnosis diagnosis) {
        for (var cause : diagnosis.causes()) {
            for (var step : cause.steps()) {
                boolean restores =
                        step.commands().stream().anyMatch(command -> command.matches(".*apply restore(?!-pki).*"));
                assertThat(step.restoresData()).as("%s", step).isEqualTo(restores);
            }
        }
        return diagnosis;
    }

    boolean hasLastingFault() {
        return Diagnoser.hasLastingFault(buildEvidence(), createCommands());
    }

    SampleCluster withArchive(ArchiveEvidence found) {
        archive = found;
        return this;
    }

    boolean needsConfirmation() {
        return Diagnoser.needsConfirmation(buildEvidence(), createCommands());
    }

    private Evidence buildEvidence() {
        var reachable = new LinkedHashMap<>(facts.hosts());
        reachable.keySet().removeAll(failures.keySet());
        return new Evidence(
                SampleFacts.NOW,
                addresses,
                new ClusterFacts(reachable, facts.groups())
                        .withOnDemandFacts(OnDemandFacts.NONE.withCertificates(certificates)),
                hosts,
                storage,
                failures,
                liveData,
                measurements,
                backup.map(found -> found.compare(
                        facts.memberStatuses()
                                .filter(status -> status.leaderId().isPresent())
                                .findFirst()
                                .map(status -> DataFingerprint.ofRevision("c1", status.revision())),
                        new Lineage(List.of()),
                        _ -> false)),
                new ServiceEvidence(observations),
                new MemberComparison(hashes, hashFailures),
                archive);
    }

    ShellCommandBuilder createCommands() {
        var connections = new HashMap<String, HostConnectionConfig>();
        addresses.keySet().forEach(host -> connections.put(host, new HostConnectionConfig.SimulatedConnection()));
        return new ShellCommandBuilder(
                new Invocation(List.of(), List.of("prod.yml"), List.of()), Map.of(), false, connections, List.of());
    }

    /** Replaces a component of a host's {@link MemberStorage}. */
    SampleCluster setStorage(String host, String component, Object value) {
        storage.put(host, copy(storage.getOrDefault(host, MemberStorage.EMPTY), Map.of(component, value)));
        return this;
    }

    SampleCluster deleteFilesOfRunningMember(String host) {
        return editFacts(host, FactEdits.editData(FactEdits::asMissing))
                .setStorage(host, "openLogs", List.of("/var/lib/etcd/member/wal/0.wal (deleted)"));
    }

    /** Gives a host member data in /srv/etcd, which the member is not configured to use. */
    SampleCluster addDataElsewhere(String host, String clusterId, long revision) {
        var data = createData(host, "/srv/etcd", clusterId, 2, revision + 400, revision + 400, revision);
        return setStorage(
                host,
                "dataElsewhere",
                List.of(new MemberDataOnDisk.DataCopy(data, SampleFacts.NOW, false, Optional.empty())));
    }

    SampleCluster setHash(String host, long hash) {
        return setHash(host, hash, 500);
    }

    SampleCluster setHash(String host, long hash, long revision) {
        hashes.put(
                host,
                new DataFingerprint(
                        "c1",
                        revision,
                        revision,
                        Optional.of(new DataFingerprint.LogPosition(0, 900)),
                        Optional.of(new DataFingerprint.KvHash(500, -1, hash)),
                        Optional.empty()));
        return this;
    }

    SampleCluster failHash(String host) {
        hashFailures.add(host + ": timed out");
        return this;
    }

    SampleCluster observe(ServiceObservation... observed) {
        observations.addAll(List.of(observed));
        return this;
    }

    SampleCluster editFacts(String host, UnaryOperator<HostFacts> edit) {
        facts = FactEdits.editHost(facts, host, edit);
        return this;
    }

    /** Replaces a component of a host's {@link HostEvidence}. */
    SampleCluster setEvidence(String host, String component, Object value) {
        hosts.compute(host, (_, evidence) -> copy(Objects.requireNonNull(evidence), Map.of(component, value)));
        return this;
    }

    /** Replaces a component of the status of every member that responds. */
    SampleCluster setStatus(String component, Object value) {
        facts = FactEdits.editAllHosts(
                facts, FactEdits.editLiveStatus(status -> copy(status, Map.of(component, value))));
        return this;
    }

    SampleCluster setUnit(String host, String unit, String activeState) {
        var properties = new HashMap<>(
                Objects.requireNonNull(facts.of(host).units().get(unit)).properties());
        properties.putAll(Map.of("ActiveState", activeState, "User", "etcd"));
        return editFacts(host, FactEdits.withUnit(new SystemdUnitFacts(unit, properties, false)));
    }

    SampleCluster addLog(String host, String component, String text) {
        var logs = new HashMap<>(Objects.requireNonNull(hosts.get(host)).logs());
        logs.put(component, ComponentLog.parse(text));
        return setEvidence(host, "logs", logs);
    }

    SampleCluster setDisk(String host, String component, Object value) {
        return setEvidence(host, "fileSystems", List.of(copy(HEALTHY_DISK, Map.of(component, value))));
    }

    /** Makes the connections from a host to the peer port of another host fail. */
    SampleCluster blockPeerPort(String from, String to) {
        var probes = new HashMap<>(Objects.requireNonNull(hosts.get(from)).peerProbes());
        probes.replace("https://" + addresses.get(to) + ":2380", new ProbeResult.ProbeFailure("Connection refused"));
        return setEvidence(from, "peerProbes", probes);
    }

    /** Stops a member that keeps its data. As in a real cluster, the API server on the same host is then not ready. */
    SampleCluster stopMember(String host) {
        addresses.keySet().forEach(from -> blockPeerPort(from, host));
        return editFacts(host, FactEdits.withUnreachableMember())
                .setDataOnDisk(host, "c1")
                .setEvidence(
                        host,
                        "apiServerFailure",
                        facts.of(host).manifest("kube-apiserver").map(_ -> "server returned HTTP/1.1 500"));
    }

    SampleCluster setDataOnDisk(String host, String clusterId) {
        return setDataOnDisk(host, clusterId, 2, 900);
    }

    SampleCluster setDataOnDisk(String host, String clusterId, long term, long index) {
        var path = facts.of(host).member().orElseThrow().data().path();
        var data = createData(host, path, clusterId, term, index, 900, 500);
        return editFacts(host, found -> found.withMemberDataOnDisk(List.of(data)));
    }

    /** Sets the writes of a stopped member and of the running cluster. A dot stands for a compacted write. */
    SampleCluster setHistory(String host, long term, String own, Optional<String> ofCluster) {
        var path = facts.of(host).member().orElseThrow().data().path();
        var data = copy(
                createData(host, path, "c1", term, own.length(), own.length(), own.length() + 1),
                Map.of(
                        "content",
                        Optional.of(toFingerprint(term, own)),
                        "cluster",
                        ofCluster.map(history -> toFingerprint(term + 1, history))));

        return editFacts(host, found -> found.withMemberDataOnDisk(List.of(data)));
    }

    /** Gives a stopped member a log of entries that store no key, next to a running cluster that has no entries. */
    SampleCluster setLogWithoutWrites(String host, long committed) {
        setHistory(host, 1, "", Optional.of(""));
        var data = ClusterView.findRecoverableData(facts.of(host)).orElseThrow();
        return editFacts(
                host, found -> found.withMemberDataOnDisk(List.of(copy(data, Map.of("committed", committed)))));
    }

    /** Makes the page with the last keys of a stopped member unreadable. */
    SampleCluster damageLastPage(String host) {
        var data = ClusterView.findRecoverableData(facts.of(host)).orElseThrow();
        return editFacts(
                host, found -> found.withMemberDataOnDisk(List.of(copy(data, Map.of("revision", Optional.empty())))));
    }

    private static DataFingerprint toFingerprint(long term, String history) {
        var writes = IntStream.range(0, history.length())
                .filter(index -> history.charAt(index) != '.')
                .mapToObj(index -> new SampledWrite(index + 2, 1, index, history.charAt(index)))
                .toList();
        return new DataFingerprint(
                "c1",
                history.length() + 1,
                history.length() + 1,
                Optional.of(new DataFingerprint.LogPosition(term, history.length())),
                Optional.empty(),
                Optional.of(writes));
    }

    /** Gives a host a copy of a data directory whose log has been applied completely. */
    SampleCluster addCopy(String host, String directory, String clusterId, long revision) {
        var copy = new MemberDataOnDisk.DataCopy(
                createData(host, directory, clusterId, 2, revision + 400, revision + 400, revision),
                SampleFacts.NOW.minusSeconds(7200),
                directory.contains(".runbook-"),
                Optional.empty());
        return editFacts(
                host,
                found -> found.withMemberDataOnDisk(
                        Stream.concat(found.surviving().orElse(List.of()).stream(), Stream.of(copy))
                                .toList()));
    }

    private static MemberDataOnDisk.RecoverableData createData(
            String host, String directory, String clusterId, long term, long index, long applied, long revision) {
        return new MemberDataOnDisk.RecoverableData(
                new MemberDataFiles(directory, directory + "/member/wal", "0.wal", 0, "", 0),
                "a" + host.charAt(host.length() - 1),
                clusterId,
                term,
                index,
                applied,
                applied,
                0,
                1 << 20,
                1 << 20,
                false,
                Optional.of(revision),
                Optional.empty(),
                Optional.empty());
    }

    SampleCluster unmountDataDisk(String host, String source) {
        var mount = Optional.of(new MissingMount("/var/lib/etcd", source));
        return editFacts(host, FactEdits.editData(data -> copy(data, Map.of("missingMount", mount))));
    }

    SampleCluster crashMember(String host, String log) {
        stopMember(host).addLog(host, "etcd", log);
        return facts.of(host).manifests().isPresent() ? this : setUnit(host, "etcd.service", "failed");
    }

    SampleCluster eraseData(String host) {
        return stopMember(host)
                .editFacts(host, FactEdits.editData(FactEdits::asMissing))
                .editFacts(host, found -> found.withMemberDataOnDisk(List.of()));
    }

    SampleCluster stopContainer(String host, String name) {
        return editFacts(
                host,
                found -> copy(
                        found,
                        Map.of(
                                "containers",
                                found.containers().stream()
                                        .filter(each -> !each.name().equals(name))
                                        .toList())));
    }

    SampleCluster failSsh(String host, String code, String error) {
        failures.put(host, Problem.onHost(host, code, error, "check the host"));
        return this;
    }

    SampleCluster powerOff(String host) {
        return stopMember(host).timeOutSsh(host);
    }

    SampleCluster timeOutSsh(String host) {
        var summary = "SSH connection to " + addresses.get(host) + " port 22 failed: timed out";
        failSsh(host, "unreachable", summary);
        failures.computeIfPresent(host, (_, problem) -> problem.withSubject(new ConnectionSubject()));
        return this;
    }

    SampleCluster removeFromInventory(String host) {
        addresses.remove(host);
        var remaining = new LinkedHashMap<>(facts.hosts());
        remaining.remove(host);
        var groups = new HashMap<>(facts.groups());
        groups.replaceAll(
                (_, names) -> names.stream().filter(remaining::containsKey).toList());
        facts = new ClusterFacts(remaining, groups);
        return this;
    }

    SampleCluster removeManifest(String host, String component) {
        var directory = facts.of(host).manifests().orElseThrow();
        var others = directory.manifests().stream()
                .filter(file -> !file.path().endsWith("/" + component + ".yaml"))
                .toList();
        return stopContainer(host, component)
                .editFacts(
                        host,
                        found -> copy(
                                found, Map.of("manifests", Optional.of(copy(directory, Map.of("manifests", others))))));
    }

    SampleCluster loseLeader() {
        facts.hostsInGroup("kube_control_plane")
                .forEach(host -> setEvidence(host, "apiServerFailure", Optional.of("server returned HTTP/1.1 500")));
        return setStatus("leaderId", Optional.empty());
    }

    /** Gives a host the record of a restore that has excluded the given hosts. */
    SampleCluster recordRestore(String host, String clusterId, String replacedId, String... excluded) {
        var members = Stream.of(excluded)
                .map(name -> new ClusterRecord.ExcludedMember(name, List.of(), Optional.empty()))
                .toList();
        var record = new ClusterRecord(
                "r1",
                clusterId,
                List.of(replacedId),
                members,
                List.of(),
                Optional.of(new ClusterRecord.RestoredRevisions(200, 200)));
        return editFacts(host, found -> found.withLineage(new MemberLineage(List.of(record), Optional.empty(), false)));
    }

    /** Shows that a member that runs alone has started without data, after all other members. */
    SampleCluster markAsStartedEmpty(String lone) {
        for (var host : List.copyOf(facts.hosts().keySet())) {
            var created = SampleFacts.NOW.minusSeconds(host.equals(lone) ? 60 : 86_400);
            editFacts(
                    host,
                    found -> found.withLineage(new MemberLineage(List.of(), Optional.of(created), host.equals(lone))));
        }
        return this;
    }

    /** Makes a member the leader of a cluster of its own. */
    SampleCluster runAlone(String host, String clusterId, long revision) {
        var self = new ClusterMember(
                "b1", host, facts.of(host).member().orElseThrow().peerUrls(), false);
        return editFacts(
                host,
                FactEdits.editLiveStatus(_ -> new ReachableMemberStatus(
                        "b1",
                        clusterId,
                        Optional.of("b1"),
                        "3.5.16",
                        revision,
                        List.of(self),
                        List.of(),
                        List.of(),
                        Optional.empty())));
    }

    SampleCluster editMemberList(UnaryOperator<Stream<ClusterMember>> edit) {
        return setStatus(
                "members",
                edit.apply(facts.memberStatuses().findFirst().orElseThrow().members().stream())
                        .toList());
    }

    SampleCluster addCertificate(String host, String path, Duration remaining) {
        boolean isCa = path.endsWith("/ca.crt");
        certificates.add(new CertificateFile(
                host,
                path,
                CertificateFile.CertificateRole.CONTROL_PLANE,
                isCa ? "CN=ca" : "CN=" + host,
                "CN=ca",
                List.of(),
                SampleFacts.NOW.plus(remaining),
                isCa,
                "",
                List.of(),
                Optional.empty()));
        return this;
    }

    SampleCluster fillDatabase(long liveBytes) {
        liveData = Optional.of(new LiveDataEstimate(liveBytes, "/registry/events/shop/", liveBytes / 2));
        return setStatus("alarms", List.of("NOSPACE a1"))
                .setStatus("database", Optional.of(new MemberStatusResult.DatabaseSize(2L << 30, 2L << 30)));
    }

    SampleCluster setLogAge(String host, Duration age) {
        hosts.computeIfPresent(
                host,
                (_, old) -> new HostEvidence(
                        old.configuration(),
                        old.clockOffset(),
                        old.fileSystems(),
                        old.runtimeFailure(),
                        old.logs(),
                        old.apiServerFailure(),
                        old.peerProbes(),
                        old.strayManifests(),
                        old.movedManifests(),
                        old.lock(),
                        Optional.of(new WalReach(1, 0xc1, true, SampleFacts.NOW.minus(age))),
                        old.caKeys(),
                        old.unfinishedRuns()));
        return this;
    }

    SampleCluster addBackup(long revision) {
        return addBackup(revision, Optional.empty());
    }

    SampleCluster addBackupWithLog(long revision, long loggedRevision, boolean diverged) {
        var window = new RecoverableWindow(
                revision, loggedRevision, Instant.EPOCH, Instant.EPOCH, ClusterId.parse("c1"), Timeline.Standing.OTHER);
        var end = new EndOfLog(ClusterId.parse("c1"), loggedRevision, 1, loggedRevision, Instant.EPOCH, diverged);
        return addBackup(
                revision,
                Optional.of(new LatestBackup.ShippedPeriods(
                        List.of(window), Optional.of(window), List.of(), Optional.of(end))));
    }

    private SampleCluster addBackup(long revision, Optional<LatestBackup.ShippedPeriods> shipped) {
        backup = Optional.of(new LatestBackup(
                "s3://bucket/prod/latest",
                SampleFacts.NOW.minusSeconds(3600),
                DataFingerprint.ofRevision("c1", revision),
                Optional.empty(),
                List.of("https://10.0.0.1:2380"),
                List.of("--identity", "key.txt"),
                shipped));
        return this;
    }

    SampleCluster lockHosts(boolean connected, boolean committed) {
        var holder = new NodeLockRequest("20260102-030000-abcd", 1, "ada@laptop", SampleFacts.NOW);
        var lock = new HostEvidence.HeldLock(holder, connected, committed, Optional.of("Restore etcd"), false);
        addresses.keySet().forEach(host -> setEvidence(host, "lock", Optional.of(lock)));
        return this;
    }

    SampleCluster addMeasurement(String host, HealthIndicator indicator, double value) {
        measurements.add(new MemberHealth(host, Optional.empty(), false, 0, 0, 0, Map.of(indicator, value)));
        return this;
    }
}
