package dev.runbook.etcd.doctor.evidence;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.transport.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/**
 * The result of searching a host for etcd data that no process uses and that no run has retained. The search skips the
 * directories of container runtimes and of the operating system.
 *
 * @param roots the directories in which the search began, in that order
 * @param complete whether the search has finished within {@link #TIME_LIMIT}. If not, it ended in the last root.
 * @param memberDirectories the directories that contain {@code snap/db}. etcd calls such a directory {@code member}.
 * @param ownDataCreated when the member's own directory {@code member} was created, if the file system records that
 */
public record DataSearch(
        List<String> roots, boolean complete, List<String> memberDirectories, Optional<Instant> ownDataCreated) {
    public static final Duration TIME_LIMIT = Duration.ofSeconds(3);

    /** How many levels below a root a data directory is found. */
    public static final int DEPTH = 4;

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(20);
    private static final String DATABASE = "/snap/db";

    public DataSearch {
        roots = List.copyOf(roots);
        memberDirectories = List.copyOf(memberDirectories);
    }

    record Query(String dataDirectory) implements PluginQuery {
        private static final ShellScript SCRIPT = ShellScript.of(DataSearch.class, "data-search.sh");

        @Override
        public ShellCall call() {
            return SCRIPT.call(
                    "doctor_search_data",
                    List.of(dataDirectory, Long.toString(TIME_LIMIT.toSeconds()), Integer.toString(DEPTH)));
        }

        @Override
        public HostQueryResult simulate(SimulatedHost host) {
            return new HostQueryResult.QueryFailure("a simulated host has no disks to search");
        }
    }

    /** Searches a host. A search that the host cannot run is incomplete, and has no roots. */
    static DataSearch run(Node node, String dataDirectory) throws NodeUnreachableException {
        var result =
                node.query(List.of(new Query(dataDirectory)), QUERY_TIMEOUT).getFirst();
        var lines = result instanceof HostQueryResult.TextResult(var text)
                ? text.lines().toList()
                : List.<String>of();
        var roots = new ArrayList<String>();
        var found = new LinkedHashSet<String>();
        Optional<Instant> created = Optional.empty();
        for (var line : lines) {
            if (line.matches("created [1-9]\\d{0,11}")) {
                created = Optional.of(Instant.ofEpochSecond(Long.parseLong(line.substring("created ".length()))));
            } else if (line.startsWith("root /")) {
                roots.add(line.substring("root ".length()));
            } else if (line.startsWith("found /") && line.endsWith(DATABASE)) {
                found.add(line.substring("found ".length(), line.length() - DATABASE.length()));
            }
        }
        return new DataSearch(roots, lines.contains("done"), List.copyOf(found), created);
    }
}
