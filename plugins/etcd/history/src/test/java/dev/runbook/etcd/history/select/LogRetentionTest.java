package dev.runbook.etcd.history.select;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.history.store.SimulatedSite;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LogRetentionTest {
    @Test
    void shortensPeriodsOnlyIfLogIsOlderThanRetention() throws IOException {
        var site = new SimulatedSite(new Random(1));
        site.advance(List.of(SimulatedSite.Event.SHIPPING));
        for (int backup = 0; backup < 10; backup++) {
            site.advance(List.of(SimulatedSite.Event.BACKUP));
        }
        var source = SimulatedSite.open(site.store);
        var points = source.readLog(source.readCatalog().clusters().getFirst()).points();
        var backups = points.cluster().backups();

        assertThat(new LogRetention(points, backups, Duration.ofMinutes(2)).shortensPeriods())
                .isTrue();
        assertThat(new LogRetention(points, backups, Duration.ofDays(30)).shortensPeriods())
                .isFalse();
    }
}
