package dev.runbook.etcd.cluster.facts.gather;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberComparison;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk.DataCopy;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk.RecoverableData;
import dev.runbook.etcd.cluster.facts.MemberLineage;
import dev.runbook.etcd.core.copies.DataFingerprint;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the evidence with which the members that have a leader are compared, with each other and with other copies. */
public record RunningClusterReader(NodeSet fleet, ClusterFacts facts) {

    private EtcdMemberClient open(String host) throws NodeUnreachableException, MemberUnreachableException {
        return EtcdMemberClient.open(
                fleet.node(host), facts.of(host).member().orElseThrow().access());
    }

    public MemberComparison compareMembers() {
        var hosts = facts.listSeparatedHosts().isEmpty() ? facts.listServingHosts() : facts.listSeparatedHosts();
        return MemberComparison.compare(hosts.stream().map(HostFacts::host).toList(), this::open);
    }

    /** Returns the cluster's evidence that is comparable with another copy, or empty if no member has a leader. */
    public Optional<DataFingerprint> readFingerprint(DataFingerprint other) {
        // A follower may not have applied the last writes of the other copy yet.
        return facts.listServingHosts().stream()
                .max(Comparator.comparing(HostFacts::isLeader))
                .map(host -> readFingerprint(host, other));
    }

    private DataFingerprint readFingerprint(HostFacts host, DataFingerprint other) {
        try (var member = open(host.host())) {
            return MemberComparison.readFingerprint(member, other);
        } catch (NodeUnreachableException | MemberUnreachableException e) {
            // Without samples, the relation of the copies is unknown.
            var status = host.memberStatus().orElseThrow();
            return DataFingerprint.ofRevision(status.clusterId(), status.revision());
        }
    }

    /**
     * Adds the data on disk that a running cluster may lack, with the cluster's evidence. That is the data of each member
     * without a leader. If the cluster has never stored a key, it is also the copies next to each data directory.
     */
    public ClusterFacts addDataOutsideCluster() {
        var serving = facts.listServingHosts();
        boolean isEmpty = serving.stream()
                .allMatch(host -> host.memberStatus().orElseThrow().revision() <= 1);
        var result = facts;
        for (var host : serving.isEmpty() ? List.<HostFacts>of() : facts.hosts().values()) {
            boolean serves = host.findMemberStatusIfLeaderKnown().isPresent();
            if (isEmpty || !serves) {
                var found = (host.surviving().isPresent()
                                ? host
                                : ClusterFactCollector.addMemberDataOnDisk(fleet, host))
                        .surviving().orElse(List.of()).stream()
                                .filter(data -> !serves || data instanceof DataCopy)
                                .flatMap(data -> addReadablePart(host, data))
                                .map(data -> switch (data) {
                                    case RecoverableData own -> addCluster(own);
                                    case DataCopy copy
                                    when isEmpty && !copy.retained() ->
                                        new DataCopy(
                                                addCluster(copy.data()), copy.modified(), false, copy.abandonedRun());
                                    case MemberDataOnDisk other -> other;
                                })
                                .toList();
                result = found.isEmpty() ? result : result.withHost(host.withMemberDataOnDisk(found));
            }
        }
        return new RunningClusterReader(fleet, result).addOrigins();
    }

    /** The readable part of a member's data may already show writes that the running cluster lacks. */
    private static Stream<MemberDataOnDisk> addReadablePart(HostFacts host, MemberDataOnDisk data) {
        return data instanceof MemberDataOnDisk.UnreadData(var directory, var _, var part)
                        && directory.equals(host.member().orElseThrow().data().path())
                        && host.findOwnData().isEmpty()
                ? Stream.concat(Stream.of(data), part.stream())
                : Stream.of(data);
    }

    /** Adds where the data of each member comes from, if the members form several sides. */
    ClusterFacts addOrigins() {
        var answer = facts.findCurrent();
        var result = facts;
        for (var host : facts.hosts().values()) {
            if (answer.sides().size() > 1
                    && answer.findSideOf(host.host()).isPresent()
                    && host.lineage().isPresent()) {
                var created = new BirthTimeQuery(
                                host.member().orElseThrow().data().path() + "/member")
                        .read(fleet.node(host.host()));
                boolean startedEmpty = host.runsAlone() && host.isLeader() && hasStartedEmpty(host);
                result = result.withHost(
                        host.withLineage(new MemberLineage(host.lineage().get().records(), created, startedEmpty)));
            }
        }
        return result;
    }

    private boolean hasStartedEmpty(HostFacts lone) {
        var status = lone.memberStatus().orElseThrow();
        for (var other : facts.hosts().values()) {
            if (other.equals(lone)
                    || (other.memberStatus().isEmpty() && other.findOwnData().isEmpty())) {
                continue;
            }
            var own = readFingerprint(
                    lone,
                    other.findOwnData()
                            .map(RecoverableData::fingerprint)
                            .orElse(DataFingerprint.ofRevision("", status.revision())));
            var others =
                    other.findOwnData().map(RecoverableData::fingerprint).orElseGet(() -> readFingerprint(other, own));
            // Each revision takes a log entry, whereas a restored member begins a new log at the snapshot's revision.
            boolean hasAllEntries =
                    own.log().filter(log -> own.revision() <= log.index() + 1).isPresent();
            if (!hasAllEntries || own.writes().isEmpty() || others.writes().isEmpty() || own.sharesWriteWith(others)) {
                return false;
            }
        }
        return true;
    }

    private RecoverableData addCluster(RecoverableData data) {
        return data.withCluster(readFingerprint(data.fingerprint()));
    }
}
