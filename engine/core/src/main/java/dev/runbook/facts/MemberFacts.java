package dev.runbook.facts;

import dev.runbook.model.EtcdAccess;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The etcd member that a host is configured to run, running or not.
 *
 * @param name its own {@code --name}
 * @param peerUrls its own {@code --initial-advertise-peer-urls}
 * @param clientUrls its {@code --advertise-client-urls}
 * @param access how its own host queries it
 * @param flags every flag, without dashes, from all sources that etcd reads
 * @param image of a static pod
 * @param walDir the WAL folder, when it is not in the data folder
 */
public record MemberFacts(
        String name,
        List<String> peerUrls,
        List<String> clientUrls,
        EtcdAccess access,
        MemberSource source,
        Map<String, String> flags,
        Optional<String> image,
        DataFacts data,
        Optional<DataFacts> walDir,
        LiveMember live) {
    public MemberFacts {
        peerUrls = List.copyOf(peerUrls);
        clientUrls = List.copyOf(clientUrls);
        flags = Map.copyOf(flags);
    }

    /** The same member, once it has been asked. */
    public MemberFacts answering(EtcdAccess way, LiveMember answer) {
        return new MemberFacts(name, peerUrls, clientUrls, way, source, flags, image, data, walDir, answer);
    }

    /** How other hosts ask it: at its first advertised URL, with certificates at the same paths as on its own host. */
    public EtcdAccess fromOthers() {
        return clientUrls.stream()
                .findFirst()
                .flatMap(url -> EtcdAccess.at(url, access.tls()))
                .orElse(access);
    }

    /**
     * Its own entry in a member list. The ID that it answers with tells; its peer URL does where it is silent, and in the list of a
     * cluster that it left.
     */
    public Optional<LiveMember.Peer> entryIn(List<LiveMember.Peer> listed) {
        var own = PeerUrls.normalized(peerUrls);
        return listed.stream()
                .filter(peer -> live instanceof LiveMember.Answers answers
                        && answers.memberId().equals(peer.id()))
                .findFirst()
                .or(() -> listed.stream()
                        .filter(peer ->
                                PeerUrls.normalized(peer.peerUrls()).stream().anyMatch(own::contains))
                        .findFirst());
    }

    /** The file whose lock a running etcd holds. */
    public String database() {
        return data.path() + "/member/snap/db";
    }

    /** Version of the running server, when it answers. */
    public Optional<String> liveVersion() {
        return live instanceof LiveMember.Answers answers ? Optional.of(answers.version()) : Optional.empty();
    }

    /**
     * Every client URL serves the page of metrics, unless the member has URLs for HTTP alone (etcd: server/embed/etcd.go, serveClients).
     * A certificate that is good for the client URL's host is good for theirs.
     */
    public Optional<EtcdAccess> metricsPage() {

        return Optional.ofNullable(flags.get("listen-client-http-urls"))
                .flatMap(urls -> EtcdAccess.at(urls.split(",", 2)[0].strip(), access.tls()))
                .map(http -> new EtcdAccess(access.host(), http.port(), http.tls()));
    }
}
