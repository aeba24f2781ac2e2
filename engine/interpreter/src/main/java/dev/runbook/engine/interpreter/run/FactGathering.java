package dev.runbook.engine.interpreter.run;

import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleTrait;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.interpreter.stage.HostReads;
import dev.runbook.engine.interpreter.stage.Progress;
import dev.runbook.engine.interpreter.variables.TaskUser;
import dev.runbook.engine.language.inventory.InventoryHost;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Gives the hosts of a play their facts, at the start of their batch and after the tasks that renew them.
 *
 * @param delegates the hosts on which a task of another host has run in this play
 */
record FactGathering(PlayScopes scopes, HostSelector selector, Set<String> delegates) {
    /** The facts that a new host name changes. */
    private static final List<String> NAME_FACTS = List.of("hostname", "nodename", "fqdn", "domain");

    /** Returns the hosts for which a play gathers facts. With {@code gathering = smart}, only one play does so for a host. */
    List<HostState> selectHosts(Optional<Boolean> keyword, List<HostState> hosts) {
        var setting = scopes.sources().files().findSetting("gathering").orElse("implicit");
        if (!keyword.orElse(!setting.equals("explicit"))) {
            return List.of();
        }
        return hosts.stream()
                .filter(host -> !(setting.equals("smart") && host.hasFactsOfPlay))
                .toList();
    }

    /** Requests the facts at the start of a play. They are gathered only if something needs them. */
    Map<HostState, Supplier<Map<String, Object>>> request(Task play, List<HostState> hosts) {
        if (hosts.isEmpty()) {
            return Map.of();
        }
        var targets = new LinkedHashMap<HostState, InventoryHost>();
        for (var state : hosts) {
            state.hasFactsOfPlay = true;
            targets.put(
                    state,
                    play.find("connection").isPresent()
                            ? new TaskUser(scopes.create(play, state)).findHost()
                            : state.host());
        }
        var gathering =
                requestFrom(targets, new Progress.Boundary(scopes.play().keys().position(), "the play gathers facts"));
        var requested = new HashMap<HostState, Supplier<Map<String, Object>>>();
        targets.forEach((state, target) -> requested.put(state, () -> gathering.getFacts(target)));
        for (var host : hosts) {
            host.data.awaitFacts();
            if (scopes.sources().files().cachesFacts()) {
                // Ansible's cache has the facts of a host before its batch begins.
                host.data.setGatheredFacts(Objects.requireNonNull(requested.get(host)));
            }
        }
        return Map.copyOf(requested);
    }

    /**
     * Gives the hosts of a batch their facts. Ansible gathers them only now, which would begin a stage. Those from the start
     * of the play are the same, unless an earlier batch has delegated a task to the host.
     */
    void beginBatch(Task play, List<HostState> batch, Map<HostState, Supplier<Map<String, Object>>> requested) {
        var renewed = request(
                play,
                batch.stream().filter(host -> delegates.contains(host.name())).toList());
        for (var host : batch) {
            host.data.setGatheredFacts(renewed.getOrDefault(host, Objects.requireNonNull(requested.get(host))));
        }
    }

    /** Notes the user as whom Ansible would have gathered the facts. */
    void setUsers(Task task, Collection<HostState> hosts) {
        var previews = new ArrayList<Runnable>();
        for (var host : hosts) {
            previews.add(() -> {
                var _ = scopes.sources().privacy().preview(new TaskUser(scopes.create(task, host))::findOtherUser);
            });
        }
        scopes.sources().reads().readTogether(() -> previews, () -> hosts.forEach(host -> setUser(task, host)));
    }

    private void setUser(Task task, HostState host) {
        var stages = scopes.sources().stages();
        host.data.setFactEnvironment(() -> scopes.create(task, host).evaluateEnvironmentWithoutFacts());
        stages.problems()
                .reportFailures(
                        task.own(),
                        () -> host.data.setFactUser(
                                stages.evaluate(task, new TaskUser(scopes.create(task, host))::findOtherUser)));
    }

    /** Renews the facts that a task has asked for or has changed. */
    void update(Task task, List<TaskRun> runs, boolean runsOnce) {
        var targets = new LinkedHashMap<HostState, InventoryHost>();
        var renamed = new LinkedHashMap<HostState, InventoryHost>();
        var selections = new HashMap<HostState, Predicate<String>>();
        boolean renames = scopes.sources().modules().has(task, ModuleTrait.CHANGES_HOST_NAME);
        for (var run : runs) {
            for (var item : run.items) {
                if (!item.getTarget().name().equals(run.state.name()) && !item.has(ModuleTrait.NEEDS_NO_HOST)) {
                    delegates.add(item.getTarget().name());
                }
                if (renames && item.findCall().isPresent()) {
                    renamed.put(getFactOwner(item, run.state), item.getTarget());
                }
                if (item.findCall().orElse(null) instanceof ModuleCall.GatherFacts(var renews)) {
                    for (var host : runsOnce ? scopes.hosts().batch : List.of(run.state)) {
                        targets.put(getFactOwner(item, host), item.getTarget());
                        selections.merge(getFactOwner(item, host), renews, Predicate::or);
                    }
                }
            }
        }
        if (!renamed.isEmpty()) {
            var gathering = requestFrom(renamed, Progress.Boundary.of(task, "changes the host name"));
            renamed.forEach((state, target) ->
                    state.data.renewGatheredFacts(NAME_FACTS::contains, () -> gathering.getFacts(target)));
        }
        if (!targets.isEmpty()) {
            gatherNow(task, targets, selections);
        }
    }

    private void gatherNow(
            Task task, Map<HostState, InventoryHost> targets, Map<HostState, Predicate<String>> selections) {
        var stages = scopes.sources().stages();
        var boundary = Progress.Boundary.of(task, "gathers facts");
        var gathering = requestFrom(targets, boundary);
        if (stages.writer().hasPendingChanges()) {
            stages.end(boundary);
        }
        targets.forEach((host, target) -> {
            var facts = gathering.getFacts(target);
            var renews = Objects.requireNonNull(selections.get(host));
            if (host.data.hasGatheredFacts() && !facts.keySet().stream().allMatch(renews)) {
                host.data.renewGatheredFacts(renews, () -> facts);
            } else {
                host.data.setGatheredFacts(() -> facts);
            }
        });
        setUsers(task, targets.keySet());
    }

    private HostState getFactOwner(ItemRun item, HostState receiver) {
        return item.factOwner.map(selector::getState).orElse(receiver);
    }

    private HostReads.Gathering requestFrom(Map<HostState, InventoryHost> targets, Progress.Boundary boundary) {
        return scopes.sources()
                .reads()
                .requestFacts(targets.values().stream().distinct().toList(), boundary);
    }
}
