package dev.runbook.etcd.cluster.datadir;

import dev.runbook.api.model.Problem;
import dev.runbook.etcd.cluster.facts.DataDirectoryFacts;
import dev.runbook.etcd.core.metrics.EtcdMetric;
import java.util.Optional;
import java.util.TreeSet;

/** Reports the {@code db.tmp.*} files that a failed defragmentation leaves behind until the member restarts. */
public final class DefragTempFileCheck {
    private DefragTempFileCheck() {}

    public static Optional<Problem> checkForLeftoverTempFiles(String host, DataDirectoryFacts data) {
        return data.temporaryDatabases().map(files -> {
            var paths = String.join(" ", new TreeSet<>(files.keySet()));
            double bytes =
                    files.values().stream().mapToDouble(Long::doubleValue).sum();
            return Problem.onHost(
                            host,
                            "defragmentation-leftover",
                            "a defragmentation left " + EtcdMetric.formatValueWithUnit(bytes) + " of temporary data in "
                                    + paths,
                            "unless a defragmentation is still running, run `rm " + paths + "` on " + host
                                    + " (if the member runs a version before etcd 3.4.35 or 3.5.17, also restart it,"
                                    + " because it will crash on the next write)")
                    .asWarning();
        });
    }

    public static Problem addLeftoverDetails(Problem noSpace, String host, DataDirectoryFacts data) {
        return checkForLeftoverTempFiles(host, data)
                .map(leftover -> noSpace.withSummary(noSpace.summary() + "; " + leftover.summary())
                        .withHint(leftover.next() + "; if that is not enough, " + noSpace.next()))
                .orElse(noSpace);
    }
}
