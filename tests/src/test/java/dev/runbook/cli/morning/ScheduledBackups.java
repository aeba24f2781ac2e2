package dev.runbook.cli.morning;

import static dev.runbook.cli.morning.MorningOperator.requireSuccess;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.morning.WriteLedger.Side;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.ClusterShell;
import dev.runbook.fleet.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The scheduled backups of a case. Each write has a unique value, so the bytes of a snapshot show its side. */
final class ScheduledBackups {
    static final String IDENTITY = "backup.key";

    /** Names have a resolution of one second, and a backup of three sides uses three names. */
    private static final Duration INTERVAL = Duration.ofSeconds(3);

    private final TestCluster fleet;
    private final MorningOperator operator;
    private final WriteLedger ledger;
    private final Path store;
    private final Path fetched;
    private final String recipient;
    private Instant previous = Instant.EPOCH;

    ScheduledBackups(TestCluster fleet, MorningOperator operator, WriteLedger ledger, Path directory)
            throws IOException {
        this.fleet = fleet;
        this.operator = operator;
        this.ledger = ledger;
        store = directory.resolve("prod");
        fetched = directory.resolve("latest.db");
        recipient = new ClusterShell(directory, Map.of())
                .run("age-keygen -o %1$s && age-keygen -y %1$s".formatted(IDENTITY))
                .strip();
    }

    Path store() {
        return store;
    }

    CliResult create(boolean usesRunbook, List<String> downHosts) throws InterruptedException {
        var unreachable = downHosts.isEmpty() ? "" : " --unreachable " + String.join(",", downHosts);
        Thread.sleep(Duration.between(Instant.now(), previous.plus(INTERVAL)));
        var result = usesRunbook
                ? operator.runOnCluster(
                        "runbook apply backup-offsite -e to=" + store + " -e encrypt_to=" + recipient + unreachable)
                : operator.run("runbook backups create " + store + " --encrypt-to " + recipient + formatEndpoints());
        previous = Instant.now();
        return result;
    }

    private String formatEndpoints() {
        var endpoints = fleet.nodes().stream()
                .map(node -> "https://" + node.address() + ":2379")
                .collect(Collectors.joining(","));
        return " --endpoints %s --cacert %2$s/etcd-ca.crt --cert %2$s/etcd-client.crt --key %2$s/etcd-client.key"
                .formatted(endpoints, fleet.directory());
    }

    void prune() {
        requireSuccess(operator.run("runbook backups prune " + store + " --keep-last 1 --yes"));
    }

    Path fetchLatest() throws IOException {
        requireSuccess(tryFetchLatest());
        return fetched;
    }

    private CliResult tryFetchLatest() throws IOException {
        Files.deleteIfExists(fetched);
        return operator.run("runbook backups fetch " + store + "/latest -o " + fetched);
    }

    void checkLatestIsOf(Side side) throws IOException {
        assertThat(findSides(fetchLatest()))
                .as("the sides whose writes `latest` has")
                .containsOnly(Side.SHARED, side);
    }

    /** Also accepts a refusal to choose, and a backup from before the sides parted. */
    void checkLatestIsOfNoOtherSideThan(Side side) throws IOException {
        if (tryFetchLatest().exitCode() == 0) {
            assertThat(findSides(fetched))
                    .as("the sides whose writes `latest` has")
                    .contains(Side.SHARED)
                    .isSubsetOf(Side.SHARED, side);
        }
    }

    private Set<Side> findSides(Path snapshot) throws IOException {
        var bytes = Files.readString(snapshot, StandardCharsets.ISO_8859_1);
        var sides = EnumSet.noneOf(Side.class);
        for (var side : Side.values()) {
            if (ledger.listWrites(List.of(side)).stream().anyMatch(bytes::contains)) {
                sides.add(side);
            }
        }
        return sides;
    }
}
