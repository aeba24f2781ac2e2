package dev.runbook.node.etcd;

import com.google.protobuf.ByteString;
import dev.runbook.etcd.client.EtcdFailure;
import dev.runbook.etcd.client.EtcdReader;
import dev.runbook.etcd.client.EtcdReader.Consistency;
import dev.runbook.etcd.client.KeyEntry;
import dev.runbook.etcd.client.MetricsClient;
import dev.runbook.etcd.objects.ObjectKey;
import dev.runbook.node.MemberReader;
import dev.runbook.node.MemberUnreachable;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** One member, read through the etcd client. */
final class JetcdReader implements MemberReader {
    private final EtcdReader reader;
    private final MetricsClient metrics;

    JetcdReader(EtcdReader reader, MetricsClient metrics) {
        this.reader = reader;
        this.metrics = metrics;
    }

    @FunctionalInterface
    private interface Question<T> {
        T ask() throws EtcdFailure;
    }

    private static <T> T answer(Question<T> question) throws MemberUnreachable {
        try {
            return question.ask();
        } catch (EtcdFailure e) {
            throw Silences.of(e);
        }
    }

    @Override
    public Status status() throws MemberUnreachable {
        var status = answer(reader::status);
        return new Status(
                status.member().toString(),
                status.cluster().toString(),
                status.leader().map(Object::toString),
                status.version(),
                status.revision(),
                status.raftTerm(),
                status.raftAppliedIndex(),
                status.dbSize(),
                status.dbSizeInUse(),
                status.learner());
    }

    @Override
    public List<Member> members() throws MemberUnreachable {
        return answer(reader::memberList).stream()
                .map(member -> new Member(
                        member.id().toString(),
                        member.name(),
                        member.peerUrls(),
                        member.clientUrls(),
                        member.learner()))
                .toList();
    }

    @Override
    public Hash hashAt(long revision) throws MemberUnreachable {
        var answer = answer(() -> reader.hashKv(revision));
        return new Hash(answer.hash(), answer.compactRevision(), answer.hashRevision());
    }

    @Override
    public List<String> alarms() throws MemberUnreachable {
        return answer(reader::alarms).stream()
                .map(alarm -> alarm.type() + " " + alarm.member())
                .toList();
    }

    @Override
    public void probeWrite() throws MemberUnreachable {
        try {
            reader.probeWrite();
        } catch (EtcdFailure e) {
            throw Silences.of(e);
        }
    }

    @Override
    public List<String> keys(String prefix, int limit) throws MemberUnreachable {
        return answer(() -> reader.listKeys(ByteString.copyFromUtf8(prefix), Consistency.LOCAL)).stream()
                .limit(limit)
                .map(entry -> entry.key().toStringUtf8())
                .toList();
    }

    @Override
    public List<String> apiServers() throws MemberUnreachable {
        return answer(reader::apiServers);
    }

    @Override
    public long visitKeys(long revision, String prefix, Consumer<KeyEntry> visitor) throws MemberUnreachable {
        return answer(() -> reader.visitKeys(revision, ByteString.copyFromUtf8(prefix), Consistency.LOCAL, visitor));
    }

    @Override
    public long countKeys(long revision) throws MemberUnreachable {
        return answer(() -> reader.countKeys(revision, Consistency.LOCAL));
    }

    @Override
    public SortedMap<String, Long> countObjects(long revision) throws MemberUnreachable {
        var families = answer(() -> reader.countFamilies(
                revision,
                ByteString.copyFromUtf8("/registry/"),
                key -> ByteString.copyFromUtf8(ObjectKey.family(key.toStringUtf8()))));
        var counts = new TreeMap<String, Long>();
        families.forEach((family, count) ->
                counts.merge(ObjectKey.of(family.toStringUtf8()).resource(), count, Long::sum));
        return counts;
    }

    @Override
    public Optional<byte[]> value(String key) throws MemberUnreachable {
        return answer(() -> reader.get(ByteString.copyFromUtf8(key), Consistency.LOCAL))
                .map(entry -> entry.value().toByteArray());
    }

    @Override
    public String metrics() throws MemberUnreachable {
        return answer(metrics::page);
    }

    @Override
    public void close() {
        reader.close();
    }
}
