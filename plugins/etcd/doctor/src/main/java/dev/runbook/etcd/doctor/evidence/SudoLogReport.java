package dev.runbook.etcd.doctor.evidence;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.SudoLogException;
import dev.runbook.engine.transport.SudoLogPolicy;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides which data of etcd a diagnosis leaves out of sudo's I/O log on one host, and reports what the log received. */
record SudoLogReport(Node node, ClusterFacts cluster) {
    /** The age from which the data of a working member is not suspected to be the result of an empty start. */
    private static final Duration SETTLED_AGE = Duration.ofDays(7);

    /** Returns whether the write-ahead log stays unread. If any member fails, the right recovery depends on that log. */
    boolean skipsWal() {
        return node.hasUnacceptedOutputLog()
                && cluster.of(node.name()).member().isPresent()
                && cluster.listServingHosts().size() == cluster.members().size()
                && cluster.findCurrent().sides().size() == 1;
    }

    /** Returns whether the data that the search has found stays unread. */
    boolean skipsCopies(DataSearch search) {
        var limit = cluster.of(node.name()).identity().clock().minus(SETTLED_AGE);
        return skipsWal() && search.ownDataCreated().filter(limit::isAfter).isPresent();
    }

    /**
     * Returns a warning, or a note if the operator has accepted the log. Each further line of the summary is a piece of
     * evidence. Call this method after all other queries.
     */
    Problem describe(Optional<DataSearch> search) {
        var limits = node.sessionLimits();
        if (node.sudoLogPolicy() == SudoLogPolicy.ACCEPT) {
            return Problem.onHost(node.name(), SudoLogException.CODE, limits.describeSudoLog(), "")
                    .asNote();
        }
        var lines = new ArrayList<String>();
        if (limits.logsOutput()) {
            lines.add(limits.describeSudoLog()
                    + ", so backups, restores and all other commands that examine etcd are refused");
            lines.add("Not examined, to keep the keys of the CAs out of the log: the certificates and the other files"
                    + " that the components refer to.");
            lines.add("The log has received the keys with which this diagnosis reads etcd and the API server, and any"
                    + " encryption configuration. Rotate them, unless all readers of the log may have them.");
            lines.addAll(describeLoggedFiles());
        } else {
            lines.add(limits.describeSudoLog() + ", so restores are refused");
        }
        if (skipsWal()) {
            lines.add("Not examined, to keep Secrets out of the log: how far the write-ahead log reaches back.");
        }
        search.filter(this::skipsCopies).stream()
                .flatMap(found -> found.memberDirectories().stream())
                .forEach(path -> lines.add("Not examined, to keep Secrets out of the log: the data in " + path));
        return Problem.onHost(node.name(), SudoLogException.CODE, String.join("\n", lines), SudoLogException.ADVICE)
                .asWarning();
    }

    private List<String> describeLoggedFiles() {
        var lines = new ArrayList<String>();
        var textFiles = new ArrayList<String>();
        for (var path : node.listLoggedFiles()) {
            if (path.endsWith("/snap/db") || path.endsWith(".wal")) {
                lines.add("The log may have received Secrets from " + path);
            } else {
                textFiles.add(path);
            }
        }
        findFilesWithKeys(textFiles).forEach(path -> lines.add("The log has received the credentials in " + path));
        return lines;
    }

    private List<String> findFilesWithKeys(List<String> paths) {
        try {
            return new ServiceQuery("doctor_list_files_with_keys", paths).sendTo(node)
                            instanceof HostQueryResult.TextResult(var text)
                    ? text.lines().toList()
                    : paths;
        } catch (NodeUnreachableException _) {
            // Any of the files may have a key.
            return paths;
        }
    }
}
