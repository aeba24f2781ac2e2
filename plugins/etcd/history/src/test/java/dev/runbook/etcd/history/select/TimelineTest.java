package dev.runbook.etcd.history.select;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.cluster.lineage.ClusterRecord;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.core.identity.ClusterId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The members have no data left, so only the archives and the records remain. */
class TimelineTest {
    private static final ClusterRecord RESTORE = record("restore", "2", "1", List.of(), List.of());

    private final List<ArchivedLog> logs = new ArrayList<>();

    @Test
    void followsRecordsWhenOldMembersHaveReturned() {
        add("a", 1, 0, 10, 50, false);
        add("b", 1, 0, 90, 70, false);
        add("a", 2, 20, 30, 1_000_050, false);

        assertThat(listStandings()).containsExactly("2 UNDECIDED", "1 UNDECIDED");
        assertThat(listStandings(RESTORE)).containsExactly("2 CURRENT", "1 OBSOLETE");
        assertThat(listStandings(RESTORE, record("choice", "1", "2", List.of(), List.of("restore"))))
                .containsExactly("2 OBSOLETE", "1 CURRENT");
    }

    @Test
    void followsRevertToLowerRevision() {
        add("a", 2, 20, 30, 1_000_050, true);
        add("a", 3, 40, 50, 500, false);

        assertThat(listStandings(RESTORE, record("revert", "3", "2", List.of(), List.of("restore"))))
                .containsExactly("3 CURRENT", "2 OBSOLETE");
    }

    @Test
    void acceptsRestoreWithoutRecordOnAllHosts() {
        add("a", 1, 0, 10, 50, false);
        add("a", 2, 20, 30, 1_000_050, false);

        assertThat(listStandings()).containsExactly("2 CURRENT", "1 OTHER");
    }

    @Test
    void doesNotDecideOnRestoreWithoutRecordThatHasLostWrites() {
        add("a", 1, 0, 10, 900, true);
        add("a", 2, 20, 30, 500, false);

        assertThat(listStandings()).containsExactly("2 UNDECIDED", "1 UNDECIDED");
    }

    @Test
    void prefersLostHistoryToMemberThatStartedEmpty() {
        add("a", 1, 0, 10, 50, true);
        add("a", 1, 20, 30, 80, false);

        assertThat(listStandings()).containsExactly("1 OTHER", "1 CURRENT");
    }

    @Test
    void separatesSidesWithOneClusterId() {
        add("b", 1, 0, 90, 70, false);
        add("a", 1, 1, 30, 60, false);
        var excluded = new ClusterRecord.ExcludedMember("b", List.of(), Optional.of(Long.toHexString('b')));

        assertThat(listStandings(record("choice", "1", "1", List.of(excluded), List.of())))
                .containsExactly("1 CURRENT", "1 OBSOLETE");
    }

    /** Adds a log that was archived between two seconds, and whose member has applied 100 entries. */
    private void add(String host, long cluster, long start, long end, long revision, boolean isLost) {
        var marks = Stream.of(start, end)
                .map(time -> new ArchiveMark(
                        Instant.ofEpochSecond(time), new ClusterId(cluster), host.charAt(0), 100, revision, 0, "db"))
                .toList();
        var lostAt = Optional.of(Instant.ofEpochSecond(end + 1)).filter(_ -> isLost);
        logs.add(new ArchivedLog(host, "log-" + start, marks, List.of(), List.of(), Set.of(), lostAt));
    }

    private static ClusterRecord record(
            String run,
            String cluster,
            String replaced,
            List<ClusterRecord.ExcludedMember> excluded,
            List<String> predecessors) {
        return new ClusterRecord(run, cluster, List.of(replaced), excluded, predecessors, Optional.empty());
    }

    private List<String> listStandings(ClusterRecord... records) {
        return Timeline.group(logs, CurrentCluster.decide(List.of(), List.of(records), Optional.empty())).stream()
                .map(timeline -> timeline.clusterId() + " " + timeline.standing())
                .toList();
    }
}
