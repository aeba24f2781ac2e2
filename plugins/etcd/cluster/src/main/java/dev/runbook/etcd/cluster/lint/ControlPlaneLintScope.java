package dev.runbook.etcd.cluster.lint;

import dev.runbook.api.step.HostStateFlag;
import dev.runbook.api.step.StepConditions.StepCategory;
import dev.runbook.engine.language.inventory.Inventory;
import dev.runbook.engine.language.lint.LintScope;
import dev.runbook.engine.language.lint.LintTargetStep;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag.HostScope;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The steps of a {@link LintScope}, and the hosts on which they are expected to run.
 *
 * @param expected the host names in each scope, such as all etcd members or all API servers
 */
record ControlPlaneLintScope(boolean knowsHosts, List<LintTargetStep> steps, Map<HostScope, Set<String>> expected) {
    /**
     * A placeholder host that lets the linter detect a missing step even if the inventory has no etcd members or API
     * servers.
     */
    static final String UNKNOWN_HOST = "a host that is not in the inventory";

    private static final Set<String> CLUSTER = Set.of("cluster");

    static ControlPlaneLintScope of(LintScope scope) {
        var inventory = scope.loaded().inventory();
        var knowsHosts = scope.knowsHosts();
        var steps = scope.steps();
        Map<HostScope, Set<String>> expected = new EnumMap<>(HostScope.class);
        expected.put(HostScope.CLUSTER, CLUSTER);
        expected.put(HostScope.MEMBERS, knowsHosts ? findMemberHosts(inventory, steps) : LintScope.PLACEHOLDERS);
        expected.put(HostScope.API_SERVERS, knowsHosts ? findApiServerHosts(inventory, steps) : LintScope.PLACEHOLDERS);
        return new ControlPlaneLintScope(knowsHosts, steps, expected);
    }

    Set<String> expectedHosts(HostStateFlag effect) {
        return expected.getOrDefault(ControlPlaneFlag.scopeOf(effect), Set.of());
    }

    /** Returns the hosts whose state a step changes, which are either the step's hosts or the whole cluster. */
    static Set<String> getCoveredHosts(LintTargetStep step, HostStateFlag effect) {
        return switch (ControlPlaneFlag.scopeOf(effect)) {
            case MEMBERS, API_SERVERS -> step.hosts();
            case CLUSTER -> CLUSTER;
        };
    }

    /**
     * Returns the hosts in the etcd group. If the group is empty, returns the hosts on which a step changes an etcd
     * member.
     */
    private static Set<String> findMemberHosts(Inventory inventory, List<LintTargetStep> steps) {
        var group = listHostNamesInGroup(inventory, ControlPlaneGroups.ETCD);
        return group.isEmpty() ? findChangedHosts(steps, HostScope.MEMBERS) : group;
    }

    /** Returns the hosts of the kube_control_plane group. An empty group means that the cluster has no API servers. */
    private static Set<String> findApiServerHosts(Inventory inventory, List<LintTargetStep> steps) {
        return inventory.groups().containsKey(ControlPlaneGroups.CONTROL_PLANE)
                ? listHostNamesInGroup(inventory, ControlPlaneGroups.CONTROL_PLANE)
                : findChangedHosts(steps, HostScope.API_SERVERS);
    }

    private static Set<String> findChangedHosts(List<LintTargetStep> steps, HostScope hostScope) {
        Set<String> changed = new LinkedHashSet<>();
        steps.stream().filter(step -> changesComponent(step, hostScope)).forEach(step -> changed.addAll(step.hosts()));
        return changed.isEmpty() ? Set.of(UNKNOWN_HOST) : changed;
    }

    private static Set<String> listHostNamesInGroup(Inventory inventory, String group) {
        Set<String> names = new LinkedHashSet<>();
        inventory.listHostsInGroup(group).forEach(host -> names.add(host.name()));
        return names;
    }

    /** Returns whether the step changes the given kind of component, such as etcd members or API servers. */
    static boolean changesComponent(LintTargetStep step, HostScope hostScope) {
        var effects = step.effects();
        return effects.nature() != StepCategory.OBSERVES
                && effects.nature() != StepCategory.CHECKS
                && effects.listStateFlagsSetOrCleared().stream()
                        .anyMatch(effect -> ControlPlaneFlag.scopeOf(effect) == hostScope);
    }
}
