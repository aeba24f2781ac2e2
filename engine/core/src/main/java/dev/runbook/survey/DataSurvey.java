package dev.runbook.survey;

import dev.runbook.facts.DataFacts;
import dev.runbook.model.Answer;
import dev.runbook.model.Attributes;
import dev.runbook.model.Query;
import dev.runbook.node.NodeUnreachable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads the facts of a data or WAL folder, present or missing. */
final class DataSurvey {
    private final QueryingNode host;

    DataSurvey(QueryingNode host) {
        this.host = host;
    }

    /**
     * Surveys the folder.
     *
     * @param inside name of the first folder that etcd creates in it; empty for the folder itself
     * @param wal folder of the write-ahead log
     */
    DataFacts survey(String path, String inside, String wal) throws NodeUnreachable {
        var stat = new Query.Stat(path);
        var insideStat = new Query.Stat(inside.isEmpty() ? path : path + "/" + inside);
        var database = new Query.Stat(path + "/member/snap/db");
        var walSize = new Query.TreeSize(wal);
        var free = new Query.FreeSpace(path);
        var folder = new Query.Place(path.substring(0, Math.max(1, path.lastIndexOf('/'))));
        host.query(List.of(stat, insideStat, database, walSize, free, folder, new Query.Place(path)));
        if (!host.place(path).equals(path)) {
            // What is renamed is the folder, and its neighbours are on its own disk; the link stays.
            return survey(host.place(path), inside, wal);
        }
        var info = host.answer(stat, Answer.PathInfo.class);
        var parent = new Query.Stat(path.substring(0, Math.max(1, path.lastIndexOf('/'))));
        if (info.isEmpty()) {
            host.query(List.of(parent));
        }
        return new DataFacts(
                path,
                info.isPresent(),
                info.map(Answer.PathInfo::attributes).orElseGet(() -> missing(parent)),
                info.map(Answer.PathInfo::mountPoint).orElse(false),
                info.flatMap(Answer.PathInfo::label),
                host.answer(database, Answer.PathInfo.class)
                        .map(Answer.PathInfo::size)
                        .orElse(0L),
                bytes(walSize),
                bytes(free),
                host.answer(insideStat) instanceof Answer.PathInfo,
                host.answer(database) instanceof Answer.PathInfo
                        ? findTemporaryDatabases(path + "/member/snap")
                        : Optional.empty());
    }

    /** Finds the sparse files that a defragmentation writes. A directory that the login cannot list is not reported as a problem. */
    private Optional<Map<String, Long>> findTemporaryDatabases(String directory) throws NodeUnreachable {
        var sizes = new TreeMap<String, Long>();
        if (host.once(new Query.ListFolder(directory)) instanceof Answer.Names(var names)) {
            for (var name : names) {
                var path = directory + "/" + name;
                if (name.matches("db\\.tmp\\.\\d+")
                        && host.once(new Query.TreeSize(path)) instanceof Answer.Bytes(var allocated)) {
                    sizes.put(path, allocated);
                }
            }
        }
        return sizes.isEmpty() ? Optional.empty() : Optional.of(sizes);
    }

    /** A folder that is lost belonged to whom the one around it belongs. */
    private Attributes missing(Query.Stat parent) {
        return host.answer(parent, Answer.PathInfo.class)
                .map(Answer.PathInfo::attributes)
                .map(around -> new Attributes("0700", around.uid(), around.gid()))
                .orElse(new Attributes("0700", 0, 0));
    }

    private long bytes(Query query) {
        return Optional.of(host.answer(query))
                .filter(Answer.Bytes.class::isInstance)
                .map(answer -> ((Answer.Bytes) answer).count())
                .orElse(0L);
    }
}
