package dev.runbook.etcd.cluster.lint;

import dev.runbook.api.step.HostStateFlag;
import dev.runbook.engine.language.lint.LintTargetStep;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Tracks the state of each host during linting, such as whether its etcd member is stopped. Also records which step
 * caused each state.
 */
final class HostStateTracker {
    private final Map<HostStateFlag, Map<String, LintTargetStep>> set = new LinkedHashMap<>();
    private final Map<HostStateFlag, Map<String, LintTargetStep>> cleared = new LinkedHashMap<>();
    /**
     * The conditions, such as "etcd is stopped", that the linter treats as true after it has reported them as unmet.
     * This prevents duplicate errors for one missing step.
     */
    private final Map<HostStateFlag, Set<String>> assumed = new LinkedHashMap<>();

    boolean isSetOnAnyHost(HostStateFlag effect) {
        return !getStepsByHost(set, effect).isEmpty()
                || !getAssumedHosts(effect).isEmpty();
    }

    /** Returns the given hosts on which a condition, such as "etcd is stopped", does not hold. */
    Set<String> findHostsWithoutCondition(HostStateFlag effect, Collection<String> hosts) {
        Set<String> without = new LinkedHashSet<>(hosts);
        without.removeAll(getStepsByHost(set, effect).keySet());
        without.removeAll(getAssumedHosts(effect));
        return without;
    }

    /** Returns the given hosts on which a step has set a condition, such as "etcd is stopped". */
    Set<String> findHostsWithCondition(HostStateFlag effect, Collection<String> hosts) {
        Set<String> with = new LinkedHashSet<>(hosts);
        with.retainAll(getStepsByHost(set, effect).keySet());
        return with;
    }

    /** Returns the last step that made a condition, such as "etcd is stopped", true on any of the given hosts. */
    Optional<LintTargetStep> findLastStepSettingCondition(HostStateFlag effect, Collection<String> hosts) {
        return findLastStep(set, effect, hosts);
    }

    /** Returns the last runbook step that set a condition, such as "etcd is stopped", on any host. */
    Optional<LintTargetStep> findLastStepSettingCondition(HostStateFlag effect) {
        return findLastStep(set, effect, getStepsByHost(set, effect).keySet());
    }

    /** Returns the last step that made a condition, such as "etcd is stopped", false on any of the given hosts. */
    Optional<LintTargetStep> findLastStepClearingCondition(HostStateFlag effect, Collection<String> hosts) {
        return findLastStep(cleared, effect, hosts);
    }

    /** Records which conditions, such as "etcd is stopped", the given step makes true or false on each host. */
    void apply(LintTargetStep step) {
        step.effects()
                .clears()
                .forEach(effect -> clearFlagOnHosts(effect, ControlPlaneLintScope.getCoveredHosts(step, effect), step));
        step.effects()
                .sets()
                .forEach(effect -> setFlagOnHosts(effect, ControlPlaneLintScope.getCoveredHosts(step, effect), step));
    }

    private void setFlagOnHosts(HostStateFlag effect, Collection<String> hosts, LintTargetStep step) {
        hosts.forEach(host -> {
            getStepsByHost(set, effect).put(host, step);
            getStepsByHost(cleared, effect).remove(host);
        });
    }

    private void clearFlagOnHosts(HostStateFlag effect, Collection<String> hosts, LintTargetStep step) {
        hosts.forEach(host -> {
            getAssumedHosts(effect).remove(host);
            if (getStepsByHost(set, effect).remove(host) != null) {
                getStepsByHost(cleared, effect).put(host, step);
            }
        });
    }

    /**
     * Treats a condition, such as "etcd is stopped", as true on the given hosts, so that the linter reports each
     * mistake only once.
     */
    void assumeConditionHolds(HostStateFlag effect, Collection<String> hosts) {
        getAssumedHosts(effect).addAll(hosts);
    }

    private Set<String> getAssumedHosts(HostStateFlag effect) {
        return assumed.computeIfAbsent(effect, ignored -> new LinkedHashSet<>());
    }

    private static Map<String, LintTargetStep> getStepsByHost(
            Map<HostStateFlag, Map<String, LintTargetStep>> byHost, HostStateFlag effect) {
        return byHost.computeIfAbsent(effect, ignored -> new LinkedHashMap<>());
    }

    private static Optional<LintTargetStep> findLastStep(
            Map<HostStateFlag, Map<String, LintTargetStep>> byHost, HostStateFlag effect, Collection<String> hosts) {
        return hosts.stream()
                .map(getStepsByHost(byHost, effect)::get)
                .filter(Objects::nonNull)
                .max(Comparator.comparingInt(LintTargetStep::index));
    }
}
