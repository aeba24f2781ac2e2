package dev.runbook.cli.drill;

import dev.runbook.cli.testing.ControlPlane;
import java.util.Map;

/** Finds the resources that restore drills have left on the hosts. */
public final class DrillLeftovers {
    /**
     * The script output for a clean host: no drill resources, and exactly one etcd process, which is the live member.
     */
    public static final String NONE = "1";

    /**
     * A script that lists the temporary directories, systemd units, containers and listening ports that a drill uses,
     * and counts the etcd processes.
     */
    private static final String LIST_SCRIPT = """
        find / -xdev -name 'runbook-scratch*' -prune -print
        systemctl list-units --all --no-legend --plain 'runbook-scratch*'
        ! command -v ctr >/dev/null || ctr -n k8s.io containers ls -q | grep runbook
        ss -Hltn 'sport >= 20000 and sport < 30000'
        pgrep -xc etcd
        """;

    private DrillLeftovers() {}

    public static Map<String, String> findOn(ControlPlane controlPlane) {
        return controlPlane.mapNodes(node -> node.exec(LIST_SCRIPT)
                .requireSuccess("leftovers on " + node.name())
                .strip());
    }
}
