package dev.runbook.cli.install;

import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ClusterShell;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * A host with systemd and the Debian package, on which jobs are installed by the commands in their own headers. As after
 * {@code inventory discover}, its inventory names a key that only root can read.
 */
record SchedulingHost(TestClusterNode node) {
    static final Path PACKAGES = CliRunner.home().resolve("src/target/dist");

    /** The arguments of a signed and encrypted backup, up to the name of its store. */
    static final String BACKUP =
            "backup-offsite -e encrypt_to=$RECIPIENT -e sign_with=/opt/signing.key -e to=/var/backups/";

    static SchedulingHost install(TestCluster fleet, Path directory) throws IOException {
        var host = new SchedulingHost(fleet.nodes().getFirst());
        new ClusterShell(
                        directory,
                        Map.of(
                                "packages",
                                PACKAGES.toString(),
                                "fleet",
                                fleet.directory().toString()))
                .run("""
            mkdir -m 755 opt
            cp "$packages"/*.deb "$fleet/id_ed25519" "$fleet/known_hosts" opt/
            sed "s|$fleet|/opt|" "$fleet/inventory.yml" >opt/prod.yml
            chmod 644 opt/prod.yml
            age-keygen -o opt/backup.key
            ssh-keygen -q -t ed25519 -N '' -f opt/signing.key
            docker cp -q opt %s:/
            """.formatted(host.node.containerId()));
        // In a container, systemd does not share its mounts, so the credentials of a service would be empty.
        host.run("if command -v java; then exit 1; fi; mount --make-rshared /run; dpkg -i /opt/*.deb");
        return host;
    }

    /** Runs a script. Its function {@code follow FILE} runs the commands in the header of a file. */
    String run(String script) {
        // These commands end before the optimizing compiler pays off.
        return node.exec(Duration.ofMinutes(5), """
            set -eu
            cd /root
            export HOME=/root RUNBOOK_JAVA_OPTIONS=-XX:TieredStopAtLevel=1
            RECIPIENT=$(grep -o 'age1.*' /opt/backup.key)
            follow() {
                grep -E '^# (Setup:|Install:| )' "$1" | cut -c 12- |
                    sed 's|^useradd|id runbook \\|\\| &|; s|KEY|/opt/id_ed25519|; s|KNOWN_HOSTS|/opt/known_hosts|' | sh -e
            }
            """ + script).requireSuccess(script);
    }

    void render(String arguments) {
        run("runbook schedule render -i /opt/prod.yml --output . " + arguments);
    }

    /** Installs a timer as if it had missed its last run, and waits until that run has succeeded. */
    void awaitTimer(String name) {
        run("""
            name=%s
            mkdir -p /etc/runbook /etc/systemd/system/$name.timer.d /var/lib/systemd/timers
            echo RUNBOOK_JAVA_OPTIONS=$RUNBOOK_JAVA_OPTIONS >/etc/runbook/environment
            printf '[Timer]\\nRandomizedDelaySec=0\\nAccuracySec=1s\\n' >/etc/systemd/system/$name.timer.d/now.conf
            touch -d '2 days ago' /var/lib/systemd/timers/stamp-$name.timer
            follow $name.service
            until systemctl is-failed -q $name || journalctl -u $name | grep -q 'systemd.*Finished'; do sleep 0.5; done
            if systemctl is-failed -q $name; then journalctl -u $name; exit 1; fi
            """.formatted(name));
    }

    /** Restores the newest backup of a store, which must be signed. */
    void restore(String store) {
        run("runbook apply restore -i /opt/prod.yml --known-hosts /opt/known_hosts -y --identity /opt/backup.key"
                + " --allowed-signers /opt/signing.key.pub -e snapshot=/var/backups/" + store + "/latest");
    }
}
