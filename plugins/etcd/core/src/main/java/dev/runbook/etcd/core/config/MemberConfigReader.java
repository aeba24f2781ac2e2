package dev.runbook.etcd.core.config;

import dev.runbook.etcd.core.config.MemberConfig.ClientTls;
import dev.runbook.etcd.core.config.startup.EtcdFlags;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Extracts the settings that a restore needs from a member's flags, applying etcd's defaults. */
record MemberConfigReader(
        Map<String, String> flags, Map<String, String> unresolved, Function<String, Optional<String>> hostPathOf) {
    private static final String DEFAULT_PEER_URL = "http://localhost:2380";
    private static final Pattern NAME = Pattern.compile("[^\\s,=\\p{Cntrl}]+");
    private static final String UNRESOLVED_HINT =
            "the variable's value cannot be determined from the files on this host, so set a literal value in the"
                    + " static pod manifest";
    private static final String DEFAULT_CLIENT_URL = "http://localhost:2379";

    MemberConfig read(boolean isStaticPod, Optional<String> image) throws MemberConfigException {
        String name = readName();

        return new MemberConfig(
                name,
                toHostPath("data-dir", readFlag("data-dir").orElse(name + ".etcd")),
                readFlagAsHostPath("wal-dir"),
                readUrls("initial-advertise-peer-urls", DEFAULT_PEER_URL),
                readClientListenUrls(),
                readUrls("advertise-client-urls", DEFAULT_CLIENT_URL),
                readClientTls(isStaticPod),
                isStaticPod,
                image,
                flags);
    }

    private Optional<ClientTls> readClientTls(boolean isStaticPod) throws MemberConfigException {
        if (readClientListenUrls().stream().noneMatch(url -> url.startsWith("https:"))) {
            return Optional.empty();
        }
        Optional<String> caFile = readFlagAsHostPath("trusted-ca-file");
        Optional<String> certFile = readFlagAsHostPath("cert-file");
        Optional<String> keyFile = readFlagAsHostPath("key-file");
        // etcd requires client certificates whenever a trusted CA is configured.
        boolean requiresCertificate = caFile.isPresent()
                || readFlag("client-cert-auth").filter("true"::equals).isPresent();
        if (!requiresCertificate || certFile.isEmpty() || keyFile.isEmpty()) {
            return Optional.of(new ClientTls(caFile, Optional.empty()));
        }
        var identity = new ClientTls.ClientCertificateFiles(certFile.get(), keyFile.get());
        if (isStaticPod && certFile.get().endsWith("/pki/etcd/server.crt")) {
            // kubeadm stores a separate client certificate for health checks next to the server certificate.
            String client = certFile.get().replaceFirst("server\\.crt$", "healthcheck-client");
            identity = new ClientTls.ClientCertificateFiles(client + ".crt", client + ".key");
        }
        return Optional.of(new ClientTls(caFile, Optional.of(identity)));
    }

    private Optional<String> readFlagAsHostPath(String name) throws MemberConfigException {
        Optional<String> path = readFlag(name);
        return path.isEmpty() ? path : Optional.of(toHostPath(name, path.get()));
    }

    private String toHostPath(String flag, String path) throws MemberConfigException {
        return hostPathOf
                .apply(path)
                .filter(found -> !found.isEmpty())
                .orElseThrow(() -> new MemberConfigException(
                        "--" + flag + " " + path + " is not in a directory that is mounted from the host"));
    }

    /** Returns the member name, which must be valid in the new cluster's member list. */
    private String readName() throws MemberConfigException {
        String name = readFlag("name").orElse("default");
        if (!NAME.matcher(name).matches()) {
            throw new MemberConfigException("invalid --name '" + name
                    + "': must not contain commas, equals signs, whitespace or control characters");
        }
        return name;
    }

    /** Returns the client listen URLs. Unix sockets are omitted, because a TCP tunnel cannot reach them. */
    private List<String> readClientListenUrls() throws MemberConfigException {
        List<String> urls = new ArrayList<>();
        for (String url : splitFlagValue("listen-client-urls", DEFAULT_CLIENT_URL)) {
            if (url.startsWith("unix:") || url.startsWith("unixs:")) {
                continue;
            }
            if (!parseUrl("listen-client-urls", url).canListen()) {
                throw new MemberConfigException("etcd would fail to start: '" + url
                        + "' in --listen-client-urls uses a host name instead of an IP address");
            }
            urls.add(url);
        }
        return urls;
    }

    private List<String> readUrls(String name, String fallback) throws MemberConfigException {
        List<String> urls = splitFlagValue(name, fallback);
        for (String url : urls) {
            parseUrl(name, url);
        }
        return urls;
    }

    private static EtcdUrl parseUrl(String name, String url) throws MemberConfigException {
        try {
            return EtcdUrl.parse(url);
        } catch (MemberConfigException e) {
            throw new MemberConfigException("invalid URL in --" + name + ": " + e.getMessage());
        }
    }

    private List<String> splitFlagValue(String name, String fallback) throws MemberConfigException {
        return Arrays.stream(readFlag(name).orElse(fallback).split(",", -1))
                .map(String::strip)
                .filter(url -> !url.isEmpty())
                .toList();
    }

    private Optional<String> readFlag(String name) throws MemberConfigException {
        String variable = EtcdFlags.toVariableName(name);
        Optional<String> value = Optional.ofNullable(flags.get(name)).filter(text -> !text.isEmpty());
        if (value.isEmpty() && unresolved.containsKey(variable)) {
            throw new MemberConfigException(
                    variable + " comes from " + unresolved.get(variable) + "; " + UNRESOLVED_HINT);
        }
        for (Map.Entry<String, String> source : unresolved.entrySet()) {
            String reference = "$(" + source.getKey() + ")";
            if (value.isPresent() && value.get().contains(reference)) {
                throw new MemberConfigException("cannot resolve --" + name + "=" + value.get() + ", because "
                        + reference + " comes from " + source.getValue() + "; " + UNRESOLVED_HINT);
            }
        }
        return value;
    }
}
