package dev.runbook.etcd.cluster.facts;

import dev.runbook.api.model.MissingMount;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.etcd.cluster.facts.MemberConfigSource.SystemdUnitSource;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.core.config.startup.BackendQuota;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Facts about the etcd member that is configured on a host, whether or not it is running.
 *
 * @param name the value of {@code --name}
 * @param peerUrls the value of {@code --initial-advertise-peer-urls}
 * @param clientUrls the value of {@code --advertise-client-urls}
 * @param access the connection settings for querying the member from its own host
 * @param flags all flags from every source that etcd reads, without leading dashes
 * @param image the container image, if the member is a static pod
 * @param walDir the WAL directory, if it is separate from the data directory
 */
public record MemberFacts(
        String name,
        List<String> peerUrls,
        List<String> clientUrls,
        EtcdConnectionConfig access,
        MemberConfigSource source,
        Map<String, String> flags,
        Optional<String> image,
        DataDirectoryFacts data,
        Optional<DataDirectoryFacts> walDir,
        MemberStatusResult live) {
    public MemberFacts {
        peerUrls = List.copyOf(peerUrls);
        clientUrls = List.copyOf(clientUrls);
        flags = Map.copyOf(flags);
    }

    public MemberFacts withMemberStatus(EtcdConnectionConfig usedAccess, MemberStatusResult status) {
        return new MemberFacts(name, peerUrls, clientUrls, usedAccess, source, flags, image, data, walDir, status);
    }

    /**
     * Returns the connection settings for querying this member from other hosts. They use the first advertised client
     * URL that is not a loopback address, and the same certificate paths as on the member's own host.
     */
    public EtcdConnectionConfig buildRemoteConnectionConfig() {
        return clientUrls.stream()
                .min(Comparator.comparing(url -> PeerUrls.isLoopbackOnly(List.of(url))))
                .flatMap(url -> EtcdConnectionConfig.fromUrl(url, access.tls()))
                .orElse(access);
    }

    /**
     * Finds this member's entry in a member list by its member ID. Matches by peer URL instead if the member is
     * unreachable, or if it has left the cluster that the list describes.
     */
    public Optional<MemberStatusResult.ClusterMember> findInMemberList(List<MemberStatusResult.ClusterMember> listed) {
        var ownPeerUrls = PeerUrls.normalize(peerUrls);
        return listed.stream()
                .filter(peer -> live instanceof MemberStatusResult.ReachableMemberStatus answers
                        && answers.memberId().equals(peer.id()))
                .findFirst()
                .or(() -> listed.stream()
                        .filter(peer ->
                                PeerUrls.normalize(peer.peerUrls()).stream().anyMatch(ownPeerUrls::contains))
                        .findFirst());
    }

    /** Returns the value of {@code --listen-peer-urls}, or etcd's default. */
    public List<String> listenPeerUrls() {
        var urls = flags.getOrDefault("listen-peer-urls", "").strip();
        return List.of((urls.isEmpty() ? "http://localhost:2380" : urls).split("\\s*,\\s*"));
    }

    /** Returns the data directory, followed by the WAL directory if it is separate. */
    public List<DataDirectoryFacts> listDirectories() {
        return Stream.concat(Stream.of(data), walDir.stream()).toList();
    }

    /** Returns the member's systemd unit, or empty for a static pod. */
    public Optional<String> findUnit() {
        return source instanceof SystemdUnitSource unit ? Optional.of(unit.unit()) : Optional.empty();
    }

    /** Returns the environment files and the configuration file of the member's unit. A static pod has none. */
    public List<FileFacts> listUnitFiles() {
        return source instanceof SystemdUnitSource unit
                ? Stream.concat(unit.environmentFiles().stream(), unit.configFile().stream())
                        .toList()
                : List.of();
    }

    /** Returns a file system that is configured for the data or the WAL, but is not mounted. */
    public Optional<MissingMount> findMissingMount() {
        return listDirectories().stream()
                .flatMap(directory -> directory.missingMount().stream())
                .findFirst();
    }

    /** Returns the path of the database file, which a running etcd keeps locked. */
    public String databasePath() {
        return data.path() + "/member/snap/db";
    }

    public String walPath() {
        return walDir.map(DataDirectoryFacts::path).orElse(data.path() + "/member/wal");
    }

    /** Returns the version of the running server, or empty if the member is unreachable. */
    public Optional<String> liveVersion() {
        return live instanceof MemberStatusResult.ReachableMemberStatus answers
                ? Optional.of(answers.version())
                : Optional.empty();
    }

    /**
     * Returns the connection settings for the member's separate metrics listener, or empty if the client URLs serve the
     * metrics (etcd: server/embed/etcd.go, serveClients). The client URL's host name is used, so the same certificate
     * is valid.
     */
    public Optional<EtcdConnectionConfig> findMetricsConnectionConfig() {

        return Optional.ofNullable(flags.get("listen-client-http-urls"))
                .flatMap(urls -> EtcdConnectionConfig.fromUrl(urls.split(",", 2)[0].strip(), access.tls()))
                .map(http -> new EtcdConnectionConfig(access.host(), http.port(), http.tls()));
    }

    /** Returns the size limit of the database in bytes, or empty if the member has no limit. */
    public OptionalLong findQuotaBytes() {
        return BackendQuota.parseQuotaBytes(Optional.ofNullable(flags.get("quota-backend-bytes")));
    }
}
