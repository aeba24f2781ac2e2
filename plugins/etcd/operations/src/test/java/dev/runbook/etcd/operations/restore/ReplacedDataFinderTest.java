package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.execute.PlanJournalConverter;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.model.MemberDataLocation;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that {@code runbook revert} finds the old data for every layout of the data directory. */
class ReplacedDataFinderTest {
    private static final String RUN = ".runbook-" + SamplePlans.RUN.id();

    @TempDir
    private Path directory;

    @Test
    void findsRenamedDataDirectory() throws IOException {
        assertThat(findData(host -> host))
                .contains(new MemberDataLocation("/var/lib/etcd" + RUN + "/old", Optional.empty()));
    }

    @Test
    void findsDataInsideMountPoint() throws IOException {
        assertThat(findData(FactEdits.editData(FactEdits::asMountPoint)))
                .contains(new MemberDataLocation("/var/lib/etcd/" + RUN + "/old", Optional.empty()));
    }

    @Test
    void findsSeparateWalDirectory() throws IOException {
        assertThat(findData(withWalDirectory("/wal/etcd")).flatMap(MemberDataLocation::walDirectory))
                .contains("/wal/etcd" + RUN + "/old");
    }

    @Test
    void findsWalDirectoryInsideDataDirectory() throws IOException {
        assertThat(findData(withWalDirectory("/var/lib/etcd/log")).flatMap(MemberDataLocation::walDirectory))
                .contains("/var/lib/etcd" + RUN + "/old-wal");
    }

    @Test
    void omitsMemberWithoutData() throws IOException {
        assertThat(findData(FactEdits.editData(FactEdits::asMissing))).isEmpty();
    }

    private static UnaryOperator<HostFacts> withWalDirectory(String path) {
        return host -> FactEdits.withWalDir(
                        FactEdits.copy(host.member().orElseThrow().data(), Map.of("path", path)))
                .apply(host);
    }

    private Optional<MemberDataLocation> findData(UnaryOperator<HostFacts> layout) throws IOException {
        var plans = new SamplePlans(directory, FactEdits.editHost(SampleFacts.stacked(), "cp1", layout));
        var plan = SamplePlans.requirePlan(plans.planBundled("restore.yml", plans.snapshotInput()));
        var journal = PlanJournalConverter.toJournalRecord(plan, Instant.EPOCH);
        return Optional.ofNullable(
                ReplacedDataFinder.findReplacedData(journal.plan()).get("cp1"));
    }
}
