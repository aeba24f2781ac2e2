package dev.runbook.cli.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Destroys a kubeadm cluster at a random moment while a client writes. {@code -Dburns} sets the number of sites. */
@Tag("fleet")
@Tag("kubernetes")
@Tag("thorough")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class BurnedSiteStackedTest {
    /** Creates ConfigMaps, and records each name with the time in milliseconds after the API server has acknowledged it. */
    private static final String WRITER = """
        sed -n 's/^ *client-.*-data: //p' /etc/kubernetes/admin.conf | base64 -d >/run/writer.pem
        cat >/run/writer <<'END'
        while sleep 0.2; do
          name=w$(date +%s%N)
          curl -skf -m 3 -o /dev/null --cert /run/writer.pem --json "{\\"metadata\\":{\\"name\\":\\"$name\\"}}" \\
            https://127.0.0.1:6443/api/v1/namespaces/default/configmaps && echo "$name $(date +%s%3N)" >>/run/written
        done
        END
        systemd-run -q --unit writer sh /run/writer
        """;

    @Test
    void losesAtMostTenSecondsOfWrites(@TempDir Path directory) throws Exception {
        for (int burn = 0; burn < Integer.getInteger("burns", 3); burn++) {
            try (var sites = new SiteMigrationFixture(Files.createDirectory(directory.resolve("burn-" + burn)), 1)) {
                burnAndRestore(sites);
            }
        }
    }

    private static void burnAndRestore(SiteMigrationFixture sites) throws Exception {
        var host = sites.oldSite().nodes().getFirst();
        var shipper = sites.startShipper();
        List<String> lines;
        try {
            shipper.awaitLine(Duration.ofMinutes(5), "Shipping the log of");
            host.exec(WRITER).requireSuccess("start the writer");
            // The moment is random on purpose. The record of the client is saved from the host after etcd has died.
            Thread.sleep(new Random().nextInt(12_000, 22_000));
            lines = host.exec(
                            "pkill -STOP -x kubelet; pkill -KILL -x etcd; date +%s%3N; systemctl stop writer; cat /run/written")
                    .requireSuccess("kill etcd")
                    .lines()
                    .toList();
        } finally {
            shipper.signal("KILL");
        }
        sites.destroyOldSite();
        var acknowledged = new TreeMap<String, Long>();
        lines.stream()
                .skip(1)
                .map(line -> line.split(" ", 2))
                .forEach(fields -> acknowledged.put(
                        SiteMigrationFixture.CONFIG_MAPS + "default/" + fields[0], Long.valueOf(fields[1])));

        var hosts = sites.newSite().nodes();
        var restored = sites.apply(
                        CliRunner.shippedRunbook("restore-elsewhere.yml"),
                        hosts,
                        "backup=" + sites.storeUrl(),
                        "until=latest")
                .expect(ExitCode.DONE);

        System.out.println(restored);
        sites.assertRestored(hosts);
        sites.assertNoPrivateKeyLeaked();
        var keys =
                SiteMigrationFixture.listKeys(sites.newSite(), hosts.getFirst(), SiteMigrationFixture.CONFIG_MAPS)
                        .stream()
                        .filter(acknowledged::containsKey)
                        .toList();
        assertThat(keys)
                .as("the restored writes, which must have no hole")
                .isNotEmpty()
                .isEqualTo(
                        List.copyOf(acknowledged.headMap(keys.getLast(), true).keySet()));
        var firstLost = acknowledged.higherEntry(keys.getLast());
        long lostMillis = firstLost == null ? 0 : Long.parseLong(lines.getFirst()) - firstLost.getValue();
        System.out.println("restored " + keys.size() + " of " + acknowledged.size() + " writes in "
                + restored.elapsed().toSeconds() + " s, and lost those of the last " + lostMillis / 1000.0 + " s");
        assertThat(lostMillis).isLessThanOrEqualTo(10_000);
    }
}
