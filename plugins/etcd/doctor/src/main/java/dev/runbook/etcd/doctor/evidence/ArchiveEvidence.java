package dev.runbook.etcd.doctor.evidence;

import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.history.archive.ArchiverStatus;
import dev.runbook.etcd.history.archive.ClusterArchive;
import dev.runbook.etcd.history.select.RecoverableWindow;
import dev.runbook.etcd.history.source.ArchiveReader;
import java.util.List;

/**
 * The state of the continuous backup.
 *
 * @param archivers one entry for each host that has an archive
 * @param windows the recoverable periods, oldest first
 * @param failures the archives and files that could not be read
 */
public record ArchiveEvidence(List<ArchiverStatus> archivers, List<RecoverableWindow> windows, List<String> failures) {
    public static final ArchiveEvidence NONE = new ArchiveEvidence(List.of(), List.of(), List.of());

    public ArchiveEvidence {
        archivers = List.copyOf(archivers);
        windows = List.copyOf(windows);
        failures = List.copyOf(failures);
    }

    static ArchiveEvidence collect(NodeSet nodes, ClusterFacts facts) {
        var archive = ClusterArchive.list(nodes, facts);
        var reader = new ArchiveReader(archive);
        var windows = reader.findWindows();
        return new ArchiveEvidence(archive.archivers(), windows, reader.failures());
    }
}
