package dev.runbook.cli.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
import dev.runbook.fleet.TestClusterPool;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Verifies that nothing a test does to a leased cluster reaches the next test. */
@Tag("fleet")
class TestClusterPoolTest {
    /** Describes a host by the content of its files, unlike the reset, which compares change times. */
    private static final String DESCRIBE = """
        set -eu
        systemctl is-system-running --wait
        cd /
        set -- etc home opt root run/lock srv tmp dev/shm usr/bin usr/local usr/share/doc var/lib var/tmp
        find "$@" -path var/lib/etcd/default -prune -o -printf '%p %y %m %U:%G %l\\n' | sort
        find etc home root usr/bin/etcd usr/bin/sed var/lib/dpkg -type f -exec cksum {} + | sort
        systemctl list-units --all --type=service,timer --state=active,failed --plain --no-legend | sort
        systemctl show-environment
        pgrep --list-full sleep || :
        findmnt --raw --output TARGET | sort
        journalctl --quiet --identifier=borrower
        ipcs
        ip route
        """;

    private static final String CHANGE_EVERYTHING = """
        set -eu
        useradd --create-home intruder
        userdel --remove sre
        mkdir -p /tmp/package/DEBIAN /tmp/package/usr/share/doc/extra /var/lib/runbook/lock
        printf '%s\\n' 'Package: extra' 'Version: 1' 'Architecture: all' >/tmp/package/DEBIAN/control
        dpkg-deb --build /tmp/package /tmp/extra.deb
        dpkg --install /tmp/extra.deb
        touch /var/lib/runbook/lock/owner /run/lock/held /dev/shm/shared "/opt/$(printf 'two\\nlines')"
        systemd-run --unit transient sleep 1000
        systemd-run --unit failing false
        systemd-run --on-active 1h true
        setsid sleep 1001 >/dev/null 2>&1 &
        systemctl set-environment LEFT=over
        systemctl mask --now ssh
        pkill -STOP -x etcd
        logger --tag borrower message
        ipcmk --semaphore 1

        # This edit keeps the size, the inode and the modification time.
        cp -p /etc/default/etcd /tmp/etcd
        sed s/ETCD_NAME/ETCD_NONE/ /tmp/etcd >/etc/default/etcd
        touch -r /tmp/etcd /etc/default/etcd
        rm /usr/bin/etcd /etc/etcd/pki/peer.key
        mkdir /usr/bin/etcd
        rm -r /home/ops/.ssh
        ln -s /root/.ssh /home/ops/.ssh
        echo 192.0.2.1 etcd2 >>/etc/hosts
        chmod 700 /srv
        chown ops /usr/local/bin
        mount -t tmpfs tmpfs /var/lib/etcd
        mount --bind /bin/true /usr/bin/uptime
        """;

    @AutoClose
    private final TestClusterPool pool = new TestClusterPool();

    @ParameterizedTest
    @EnumSource(names = {"BOOKWORM", "TRIXIE"})
    void resetsEverythingThatBorrowerHasChanged(DebianSuite suite) throws IOException {
        var first = pool.lease(suite, 1);
        var host = hostOf(first);
        var original = run(host, DESCRIBE);
        var inventory = Files.readString(first.inventory());
        host.kill();
        host.start();
        first.putKey("left", "over");
        run(host, CHANGE_EVERYTHING);
        Files.writeString(first.inventory(), "edited");
        first.close();

        try (var second = pool.lease(suite, 1)) {
            first.close(); // must not end the second lease

            assertThat(hostOf(second).containerId()).isEqualTo(host.containerId());
            assertThat(run(host, DESCRIBE)).isEqualTo(original);
            assertThat(second.getValue("left")).isEmpty();
            assertThat(second.inventory()).hasContent(inventory);
        }
    }

    @Test
    void replacesClusterWithNetworkFaultOrStoppedHost() {
        TestClusterNode partitioned;
        try (var cluster = pool.lease(DebianSuite.TRIXIE, 1)) {
            partitioned = hostOf(cluster);
            run(partitioned, "ip route add blackhole 192.0.2.1");
        }
        TestClusterNode stopped;
        try (var cluster = pool.lease(DebianSuite.TRIXIE, 1)) {
            stopped = hostOf(cluster);
            assertThat(stopped.containerId()).isNotEqualTo(partitioned.containerId());
            stopped.kill();
        }
        try (var cluster = pool.lease(DebianSuite.TRIXIE, 1)) {
            assertThat(hostOf(cluster).containerId()).isNotEqualTo(stopped.containerId());
        }
    }

    private static TestClusterNode hostOf(TestCluster cluster) {
        return cluster.nodes().getFirst();
    }

    private static String run(TestClusterNode host, String script) {
        return host.exec(Duration.ofMinutes(3), script).requireSuccess("run a script on " + host.name());
    }
}
