package dev.runbook.cli;

import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Applies the common settings of security baselines, such as the CIS benchmarks, to a test cluster until it is closed.
 * A second sshd on the first host is the jump host.
 *
 * @param connectionArguments the arguments with which a command logs in as a sudo user through the jump host
 */
record HardenedHosts(TestCluster fleet, List<String> connectionArguments) implements AutoCloseable {
    private static final String APPLY = """
        set -e
        printf '%s\\n' 'PermitRootLogin no' 'DisableForwarding yes' 'MaxAuthTries 4' 'MaxSessions 10' \\
            'MaxStartups 10:30:60' 'LoginGraceTime 60' 'ClientAliveInterval 15' 'ClientAliveCountMax 3' \\
            'Banner /etc/issue.net' >/etc/ssh/sshd_config.d/00-hardened.conf
        echo 'Defaults use_pty, logfile=/var/log/sudo.log, timestamp_timeout=0, umask=0027, log_input,' \\
            'command_timeout=4m' >/etc/sudoers.d/hardened
        chmod 440 /etc/sudoers.d/hardened
        for path in /tmp /var/tmp /dev/shm; do mount -t tmpfs -o noexec,nosuid,nodev tmpfs "$path"; done
        """;

    private static final String REMOVE = """
        set -e
        [ ! -e /run/jump.pid ] || kill "$(cat /run/jump.pid)"
        umount -l /tmp /var/tmp /dev/shm
        rm -rf /etc/ssh/sshd_config.d/00-hardened.conf /etc/sudoers.d/hardened /var/log/sudo-io
        """;

    /** A reload would return before sshd listens again. */
    private static final String RESTART_SSHD = "systemctl reset-failed ssh; systemctl restart ssh";

    private static final String START_JUMP_HOST = """
        set -e
        printf '%s\\n' 'HostKey /etc/ssh/ssh_host_ed25519_key' 'UsePAM yes' >/run/jump.conf
        /usr/sbin/sshd -f /run/jump.conf -p 2201 -o PidFile=/run/jump.pid -E /run/jump.log
        until grep -q listening /run/jump.log; do sleep 0.1; done
        cat /etc/ssh/ssh_host_ed25519_key.pub
        """;

    static HardenedHosts create(TestCluster fleet, Path directory) throws IOException {
        fleet.nodes().forEach(node -> node.exec(APPLY + RESTART_SSHD).requireSuccess("harden " + node.name()));
        var jump = fleet.nodes().getFirst();
        var key = jump.exec(START_JUMP_HOST).requireSuccess("start the jump host");
        var knownHosts = Files.writeString(
                directory.resolve("known_hosts"),
                Files.readString(fleet.directory().resolve("known_hosts")) + "\n[" + jump.address() + "]:2201 " + key);
        var route = Files.writeString(
                directory.resolve("route.yml"),
                "all: {vars: {ansible_ssh_common_args: '-J sre@" + jump.address() + ":2201'}}");
        return new HardenedHosts(
                fleet,
                List.of(
                        "-i",
                        fleet.inventory(LoginAccount.SRE).toString(),
                        "-i",
                        route.toString(),
                        "--known-hosts",
                        knownHosts.toString()));
    }

    long countLoginsAtJumpHost() {
        return fleet.nodes()
                .getFirst()
                .exec("cat /run/jump.log")
                .requireSuccess("read the log of the jump host")
                .lines()
                .filter(line -> line.contains("Accepted publickey"))
                .count();
    }

    @Override
    public void close() {
        fleet.nodes().forEach(node -> node.exec(REMOVE + RESTART_SSHD).requireSuccess("reset " + node.name()));
    }
}
