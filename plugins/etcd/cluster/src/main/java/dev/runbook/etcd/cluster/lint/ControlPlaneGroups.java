package dev.runbook.etcd.cluster.lint;

import dev.runbook.engine.language.inventory.Inventory;
import dev.runbook.engine.language.inventory.InventoryGroup;
import dev.runbook.engine.language.inventory.pattern.WellKnownGroups;
import java.util.List;

/** The inventory groups of the etcd members and the API servers, as Kubespray names them. */
public final class ControlPlaneGroups implements WellKnownGroups {
    static final String ETCD = "etcd";
    static final String CONTROL_PLANE = "kube_control_plane";

    /** Common names of the control plane group, whose hosts also run the members of a stacked etcd cluster. */
    private static final List<String> CONTROL_PLANE_GROUP_NAMES = List.of(
            "kube-master",
            "kube_master",
            "kube_masters",
            "masters",
            "master",
            "control_plane",
            "control-plane",
            "controlplane",
            "control_planes",
            "controllers",
            "k8s_master",
            "k8s_masters",
            "kubemaster");

    private static final List<String> K3S = List.of("k3s_cluster", "k3s_server", "k3s_servers", "k3s_master", "k3s");

    private static final List<String> RKE2 =
            List.of("rke2_cluster", "rke2_servers", "rke2_server", "rke2_masters", "rke2");

    @Override
    public List<String> names() {
        return List.of(ETCD, CONTROL_PLANE);
    }

    @Override
    public String buildHintForMissingGroup(String name, Inventory inventory) {
        var groups = inventory.groups().values().stream()
                .filter(group -> !group.hosts().isEmpty())
                .map(InventoryGroup::name)
                .toList();
        // The official k3s playbooks define the groups server and agent under k3s_cluster.
        if (groups.stream().anyMatch(K3S::contains) || groups.containsAll(List.of("server", "agent"))) {
            return buildHintForKubernetesDistribution("k3s");
        }
        if (groups.stream().anyMatch(RKE2::contains)) {
            return buildHintForKubernetesDistribution("rke2");
        }
        return buildGroupMappingHint(name, inventory, groups);
    }

    private static String buildHintForKubernetesDistribution(String distribution) {
        return "this appears to be an inventory for " + distribution
                + ", which manages its own embedded etcd. Restore it with `" + distribution
                + " server --cluster-reset --cluster-reset-restore-path=FILE`; see"
                + " docs/how-to/restore-other-distributions.md";
    }

    private static String buildGroupMappingHint(String name, Inventory inventory, List<String> groups) {
        var named = groups.stream()
                .filter(group -> !group.equals(InventoryGroup.ALL) && !group.equals(InventoryGroup.UNGROUPED))
                .toList();
        if (named.isEmpty()) {
            return "create groups.yml with \"" + name + ": {hosts: {"
                    + inventory.hosts().getFirst().name()
                    + ": }}\", list every host of the group there, and add -i groups.yml";
        }
        var alias = CONTROL_PLANE_GROUP_NAMES.stream().filter(named::contains).findFirst();
        return "if an existing group contains these hosts, make it a child of " + name + ". To do so, write `" + name
                + ": {children: {" + alias.orElse("YOUR_GROUP")
                + ": }}` to groups.yml and add -i groups.yml. Existing groups: " + String.join(", ", named);
    }
}
