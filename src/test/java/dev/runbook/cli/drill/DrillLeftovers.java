package dev.runbook.cli.drill;

import dev.runbook.cli.testing.ControlPlane;
import java.util.Map;

/** Finds the resources that restore drills have left on the nodes. */
final class DrillLeftovers {
    /** The output for a node without leftovers, on which the node's own etcd is the only etcd process. */
    static final String NONE = "1";

    /**
     * A script that lists scratch directories, units, containers and listening ports in the drill range, and counts
     * etcd processes.
     */
    private static final String LIST_SCRIPT = """
        find / -xdev -name 'runbook-scratch*' -prune -print
        systemctl list-units --all --no-legend --plain 'runbook-scratch*'
        ! command -v ctr >/dev/null || ctr -n k8s.io containers ls -q | grep runbook
        ss -Hltn 'sport >= 20000 and sport < 30000'
        pgrep -xc etcd
        """;

    private DrillLeftovers() {}

    static Map<String, String> findOn(ControlPlane controlPlane) {
        return controlPlane.mapNodes(node -> node.exec(LIST_SCRIPT)
                .requireSuccess("leftovers on " + node.name())
                .strip());
    }
}
