package dev.runbook.etcd.core.config;

import java.util.Set;
import java.util.regex.Pattern;

/**
 * A member URL as etcd parses it (client/pkg/types/urls.go): {@code http} or {@code https}, a host, a port, and no
 * path. Unlike in {@link java.net.URI}, a host name may contain underscores.
 *
 * @param host a host name, an IPv4 address, or an IPv6 address without brackets
 */
public record EtcdUrl(String scheme, String host, int port) {
    private static final Pattern SYNTAX = Pattern.compile(
            "(?<scheme>https?)://(?:\\[(?<six>[0-9a-fA-F:.]+)]|(?<host>[A-Za-z0-9._-]+)):(?<port>[0-9]{1,5})");
    private static final Pattern IPV4 = Pattern.compile("[0-9.]+");
    private static final Set<String> WILDCARD_ADDRESSES = Set.of("0.0.0.0", "::");

    /** Parses a member URL, and rejects any URL that would prevent etcd from starting. */
    public static EtcdUrl parse(String text) throws MemberConfigException {
        var matcher = SYNTAX.matcher(text);
        if (!matcher.matches()) {
            throw new MemberConfigException("'" + text + "' must have the form https://host:port, without a path");
        }
        var host = matcher.group("six") == null ? matcher.group("host") : matcher.group("six");
        int port = Integer.parseInt(matcher.group("port"));
        if (port < 1 || port > 65_535) {
            throw new MemberConfigException("the port in '" + text + "' must be between 1 and 65535");
        }
        return new EtcdUrl(matcher.group("scheme"), host, port);
    }

    /**
     * Returns whether etcd can listen on this URL. The host must be an IP address or localhost (etcd: embed/config.go,
     * checkBindURLs).
     */
    boolean canListen() {
        return host.equals("localhost")
                || host.contains(":")
                || IPV4.matcher(host).matches();
    }

    public boolean isWildcard() {
        return WILDCARD_ADDRESSES.contains(host);
    }

    /** Returns whether a process on the etcd member's host can reach this URL through the loopback interface. */
    public boolean isReachableOnLoopback() {
        return isWildcard() || host.equals("localhost") || host.equals("::1") || host.startsWith("127.");
    }
}
