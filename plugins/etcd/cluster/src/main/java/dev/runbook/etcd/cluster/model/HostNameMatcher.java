package dev.runbook.etcd.cluster.model;

import java.util.Collection;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds references to hosts in configuration text. */
public final class HostNameMatcher {
    private HostNameMatcher() {}

    /** Returns a pattern that matches any of the given addresses or host names as a complete token. */
    public static Pattern buildHostPattern(Collection<String> hosts) {
        var quoted = hosts.stream().map(Pattern::quote).collect(Collectors.joining("|"));
        return Pattern.compile(hosts.isEmpty() ? "(?!)" : "(?<![\\w.-])(?:" + quoted + ")(?![\\w.-])");
    }
}
