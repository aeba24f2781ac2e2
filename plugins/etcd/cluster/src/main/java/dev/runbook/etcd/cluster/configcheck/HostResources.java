package dev.runbook.etcd.cluster.configcheck;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.etcd.core.config.KubernetesYaml;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The files, addresses, sockets and images of one host, as far as they are known. Looking up something unknown records
 * a query. Callers read a configuration, answer the recorded queries in one round trip, and read it again.
 */
public final class HostResources {
    private static final Pattern STATUS = Pattern.compile("([0-9a-f])[0-9a-f]{3} (\\d{1,18}) (-?\\d{1,12}) (/.*)");
    private static final Pattern LOCAL_IPV4 = Pattern.compile("\\|-- ([0-9.]+)\\s+/32 host LOCAL");
    private static final Pattern LOCAL_IPV6 = Pattern.compile("(?m)^([0-9a-f]{32}) ");
    private static final Pattern LISTENER = Pattern.compile(":([0-9A-F]{4}) 0+:0000 0A ");
    private static final PluginQuery NETWORK = new ConfigurationQuery(ConfigurationQuery.Subject.NETWORK, List.of());

    private final Function<String, Optional<HostFile>> overrides;
    private final Map<String, HostFile> files = new HashMap<>();
    private final Map<String, Instant> modified = new HashMap<>();
    private final Map<PluginQuery, HostQueryResult> results = new HashMap<>();
    private final Map<String, JsonNode> documents = new HashMap<>();
    private final Set<String> pendingPaths = new TreeSet<>();
    private final Set<PluginQuery> pendingQueries = new LinkedHashSet<>(List.of(NETWORK));

    public HostResources() {
        this(_ -> Optional.empty());
    }

    /** Creates resources in which some paths have another state than on the host, such as a predicted state. */
    public HostResources(Function<String, Optional<HostFile>> overrides) {
        this.overrides = overrides;
    }

    /** Returns the queries for everything that was unknown when it was looked up, and forgets them. */
    public List<PluginQuery> takePendingQueries() {
        var queries = new ArrayList<>(pendingQueries);
        if (!pendingPaths.isEmpty()) {
            queries.add(new ConfigurationQuery(ConfigurationQuery.Subject.FILES, List.copyOf(pendingPaths)));
        }
        pendingPaths.clear();
        pendingQueries.clear();
        return queries;
    }

    /** Records the result of a query. The subject of a failed query stays unknown, and is not queried again. */
    public void addResult(PluginQuery query, HostQueryResult result) {
        if (query instanceof ConfigurationQuery(var subject, var paths)
                && subject == ConfigurationQuery.Subject.FILES) {
            addFiles(paths, result instanceof HostQueryResult.TextResult(var text) ? text : "");
        } else {
            results.put(query, result);
        }
    }

    private void addFiles(List<String> paths, String output) {
        var texts = new HashMap<String, StringBuilder>();
        var statuses = new ArrayList<MatchResult>();
        for (var line : output.split("\n", -1)) {
            int end = line.indexOf('\0');
            if (end >= 0) {
                texts.computeIfAbsent(line.substring(0, end), _ -> new StringBuilder())
                        .append(line, end + 1, line.length())
                        .append('\n');
            } else {
                STATUS.matcher(line).results().forEach(statuses::add);
            }
        }
        // A query that worked lists at least the root directory.
        paths.forEach(path ->
                files.put(path, HostFile.of(statuses.isEmpty() ? HostFile.Type.UNKNOWN : HostFile.Type.MISSING)));
        for (var status : statuses) {
            var path = status.group(4);
            var text = texts.getOrDefault(path, new StringBuilder()).toString();
            boolean complete = text.getBytes(StandardCharsets.UTF_8).length >= Long.parseLong(status.group(2));
            modified.put(path, Instant.ofEpochSecond(Long.parseLong(status.group(3))));
            // The first hexadecimal digit of the mode is the file type, see inode(7).
            files.put(
                    path,
                    switch (status.group(1)) {
                        case "8" -> complete ? HostFile.withText(text) : HostFile.of(HostFile.Type.FILE);
                        case "4" -> HostFile.of(HostFile.Type.DIRECTORY);
                        default -> HostFile.of(HostFile.Type.OTHER);
                    });
        }
    }

    HostFile lookUpFile(String path) {
        if (!path.startsWith("/") || path.chars().anyMatch(Character::isISOControl)) {
            return HostFile.of(HostFile.Type.UNKNOWN);
        }
        if (!files.containsKey(path)) {
            pendingPaths.add(path);
        }
        return overrides.apply(path).orElseGet(() -> files.getOrDefault(path, HostFile.of(HostFile.Type.UNKNOWN)));
    }

    Optional<HostQueryResult> lookUp(PluginQuery query) {
        if (!results.containsKey(query)) {
            pendingQueries.add(query);
        }
        return Optional.ofNullable(results.get(query));
    }

    String lookUpText(PluginQuery query) {
        return lookUp(query).orElse(null) instanceof HostQueryResult.TextResult(var text) ? text : "";
    }

    /** Parses YAML, once for all the times that a configuration is read. */
    JsonNode parseYaml(String text) {
        return documents.computeIfAbsent(text, KubernetesYaml::readTree);
    }

    Map<String, Instant> modificationTimes() {
        return modified;
    }

    /** Returns the host's addresses other than loopback addresses, or an empty list if they are unknown. */
    List<String> listAddresses() {
        return parseAddresses(lookUpText(NETWORK));
    }

    /** Extracts a host's addresses from /proc/net/fib_trie and /proc/net/if_inet6, except those in 127.0.0.0/8. */
    public static List<String> parseAddresses(String tables) {
        return Stream.concat(
                        LOCAL_IPV4.matcher(tables).results().map(found -> found.group(1)),
                        LOCAL_IPV6
                                .matcher(tables)
                                .results()
                                .map(found -> found.group(1).replaceAll("(....)(?!$)", "$1:")))
                .distinct()
                .filter(address -> !address.startsWith("127."))
                .toList();
    }

    /** Returns whether it is known that no process listens on a TCP port. */
    boolean isPortClosed(int port) {
        var ports = LISTENER.matcher(lookUpText(NETWORK))
                .results()
                .map(found -> Integer.parseInt(found.group(1), 16))
                .toList();
        return !ports.isEmpty() && !ports.contains(port);
    }
}
