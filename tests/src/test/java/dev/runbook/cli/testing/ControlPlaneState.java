package dev.runbook.cli.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The state of a control plane, which a failed run must leave unchanged.
 *
 * @param files each host's configuration files, with type, mode, owner, checksum and, for regular files, modification
 *     time
 * @param data the attributes of each host's data directory and its main entries
 * @param services each host's running or failed units. {@link ControlPlane#awaitHealthy} checks the containers.
 * @param hashes each host's HashKV at {@code revision}
 */
public record ControlPlaneState(
        Map<String, String> files,
        Map<String, String> data,
        Map<String, String> services,
        Map<String, String> memberIds,
        Map<String, String> clusterIds,
        long revision,
        Map<String, String> hashes) {

    /** A script that lists all configuration files, except for the directories that a run may leave behind. */
    private static final String FILES = """
        cd / && for each in etc/kubernetes etc/default etc/etcd etc/systemd/system; do
            [ ! -d "$each" ] || find "$each" -name '*runbook-*' -prune -o \\
                \\( -type f -printf '%p %m %U:%G %T@\\n' \\) -o -printf '%p %y %m %U:%G %l\\n'
            [ ! -d "$each" ] || find "$each" -name '*runbook-*' -prune -o -type f -exec sha256sum {} +
        done | sort
        """;

    /** A script that lists the data directories with inodes, because a rollback must return the original files. */
    private static final String DATA = """
        for each in /var/lib/etcd /var/lib/etcd/default; do
            [ ! -d "$each/member" ] || stat -c '%n %F %a %u:%g %i' "$each" "$each/member" "$each/member/snap/db"
        done
        """;

    /** A script that lists the services, except for the archiver, whose timer changes its state at any time. */
    private static final String SERVICES = """
        systemctl list-units --type=service --state=running,failed --no-legend --plain |
                awk '!/^runbook-etcd-archive/ { print $1, $3, $4 }'
        """;

    /**
     * The separator between the outputs of the scripts. All scripts run in one call, because connecting to a host is
     * the slowest part.
     */
    private static final String OUTPUT_SEPARATOR = "\n=== next ===\n";

    public static ControlPlaneState of(ControlPlane controlPlane) {
        return of(controlPlane, controlPlane.revision());
    }

    private static ControlPlaneState of(ControlPlane controlPlane, long revision) {
        var outputs = controlPlane.mapNodes(node -> List.of(node.exec(FILES + "printf '%s' '" + OUTPUT_SEPARATOR + "'\n"
                        + DATA + "printf '%s' '" + OUTPUT_SEPARATOR + "'\n" + SERVICES)
                .requireSuccess("query " + node.name())
                .split(OUTPUT_SEPARATOR, 3)));
        var members = controlPlane.identities();
        return new ControlPlaneState(
                selectColumn(outputs, 0),
                selectColumn(outputs, 1),
                selectColumn(outputs, 2),
                selectColumn(members, 0),
                selectColumn(members, 1),
                revision,
                controlPlane.hashes(revision));
    }

    private static Map<String, String> selectColumn(Map<String, List<String>> outputs, int index) {
        var part = new LinkedHashMap<String, String>();
        outputs.forEach((node, output) -> part.put(node, output.get(index)));
        return part;
    }

    /** Asserts that the state is unchanged, that all members are healthy, and that no host is locked. */
    public void assertUnchanged(ControlPlane controlPlane) {
        controlPlane.awaitHealthy();
        var now = of(controlPlane, revision);
        assertThat(now.files).as("configuration").isEqualTo(files);
        assertThat(now.data).as("data directories").isEqualTo(data);
        assertThat(now.services).as("services").isEqualTo(services);
        assertThat(now).isEqualTo(this);
        assertThat(readLocks(controlPlane)).as("locks").isEqualTo(controlPlane.sameForAllNodes(""));
    }

    public static Map<String, String> readLocks(ControlPlane controlPlane) {
        return controlPlane.mapNodes(
                node -> node.exec("cat /var/lib/runbook/lock/owner 2>/dev/null").stdout());
    }
}
