package dev.runbook.node.shell;

import dev.runbook.etcd.client.KeyEntry;
import dev.runbook.facts.Silence;
import dev.runbook.model.EtcdAccess;
import dev.runbook.node.MemberReader;
import dev.runbook.node.MemberUnreachable;
import dev.runbook.node.shell.wire.Tunnel;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;

/** A member behind a tunnel: what the client sees as a lost connection is told by the tunnel, which knows the reason. */
final class TunnelledReader implements MemberReader {
    private final MemberReader reader;
    private final EtcdAccess access;
    private final Tunnel tunnel;
    private final KeptMembers kept;
    private volatile boolean failed;

    TunnelledReader(MemberReader reader, EtcdAccess access, Tunnel tunnel, KeptMembers kept) {
        this.reader = reader;
        this.access = access;
        this.tunnel = tunnel;
        this.kept = kept;
    }

    @FunctionalInterface
    private interface Question<T> {
        T ask() throws MemberUnreachable;
    }

    private <T> T explaining(Question<T> question) throws MemberUnreachable {
        try {
            return question.ask();
        } catch (MemberUnreachable e) {
            failed = true;
            throw explained(e, access, tunnel);
        }
    }

    /** A certificate or a deadline is the client's own matter: then the connection was there. */
    static MemberUnreachable explained(MemberUnreachable failure, EtcdAccess access, Tunnel tunnel) {
        boolean lost = failure.silence() == Silence.OTHER || failure.silence() == Silence.NOTHING_LISTENS;
        return tunnel.trouble()
                .filter(_ -> lost)
                .map(trouble -> new MemberUnreachable(
                        "etcd at " + access.host() + ":" + access.port() + " cannot be reached: " + trouble.text(),
                        trouble.kind()))
                .orElse(failure);
    }

    @Override
    public Status status() throws MemberUnreachable {
        return explaining(() -> reader.status());
    }

    @Override
    public List<Member> members() throws MemberUnreachable {
        return explaining(() -> reader.members());
    }

    @Override
    public Hash hashAt(long revision) throws MemberUnreachable {
        return explaining(() -> reader.hashAt(revision));
    }

    @Override
    public List<String> alarms() throws MemberUnreachable {
        return explaining(() -> reader.alarms());
    }

    @Override
    public void probeWrite() throws MemberUnreachable {
        explaining(() -> {
            reader.probeWrite();
            return true;
        });
    }

    @Override
    public List<String> keys(String prefix, int limit) throws MemberUnreachable {
        return explaining(() -> reader.keys(prefix, limit));
    }

    @Override
    public List<String> apiServers() throws MemberUnreachable {
        return explaining(reader::apiServers);
    }

    @Override
    public long visitKeys(long revision, String prefix, Consumer<KeyEntry> visitor) throws MemberUnreachable {
        return explaining(() -> reader.visitKeys(revision, prefix, visitor));
    }

    @Override
    public long countKeys(long revision) throws MemberUnreachable {
        return explaining(() -> reader.countKeys(revision));
    }

    @Override
    public SortedMap<String, Long> countObjects(long revision) throws MemberUnreachable {
        return explaining(() -> reader.countObjects(revision));
    }

    @Override
    public Optional<byte[]> value(String key) throws MemberUnreachable {
        return explaining(() -> reader.value(key));
    }

    @Override
    public String metrics() throws MemberUnreachable {
        return explaining(() -> reader.metrics());
    }

    /** Whatever asks this member next may use this connection. */
    @Override
    public void close() {
        if (failed) {
            end();
        } else {
            kept.keep(access, this);
        }
    }

    void end() {
        reader.close();
    }
}
