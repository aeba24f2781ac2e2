package dev.runbook.engine.interpreter.variables;

import dev.runbook.engine.jinja.SecretNames;
import dev.runbook.engine.language.inventory.InventoryHost;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The variables and facts that a playbook has given one host so far. A value is YAML, evaluated, or a {@link Variable}. */
public final class HostData {
    /** The variables that came with a change of the inventory. */
    final Map<String, Object> addedVariables = new HashMap<>();

    /** The {@code vars_files} of the current play. */
    final Map<String, Object> playVariables = new HashMap<>();

    /** The variables that tasks have read from files. */
    final Map<String, Object> includedVariables = new HashMap<>();

    /** The variables that tasks have set or registered. */
    final Map<String, Object> variables = new HashMap<>();

    /** The facts that tasks have set, as opposed to those that are gathered. */
    final Map<String, Object> moduleFacts = new HashMap<>();

    final Set<String> moduleFlags = new HashSet<>();

    /** The host with its current groups. */
    InventoryHost host;

    /** Returns the facts that were gathered last, or throws a {@link MissingValueException}. */
    Optional<Supplier<Map<String, Object>>> facts = Optional.empty();

    /** The user as whom Ansible would have gathered the facts, unless that is the user of the connection. */
    Optional<String> factUser = Optional.empty();

    /** Returns the keyword {@code environment} with which Ansible would have gathered the facts. */
    Supplier<Map<Object, Object>> factEnvironment = Map::of;

    boolean isEvaluatingFactEnvironment;

    /** Whether missing facts are certain to be missing in Ansible too, because they were cleared or are not due yet. */
    boolean awaitsFacts;

    HostData(InventoryHost host) {
        this.host = host;
    }

    /** Returns a copy without the variables that tasks have set or read from files. */
    public HostData withoutTaskVariables() {
        var copy = new HostData(host);
        copy.addedVariables.putAll(addedVariables);
        copy.playVariables.putAll(playVariables);
        copy.moduleFacts.putAll(moduleFacts);
        copy.facts = facts;
        copy.factUser = factUser;
        return copy;
    }

    public InventoryHost host() {
        return host;
    }

    public String name() {
        return host.name();
    }

    public Set<String> listVariableNames() {
        return new TreeSet<>(variables.keySet());
    }

    public void setVariable(String name, Object value) {
        variables.put(name, value);
    }

    public void setVariables(Map<String, Object> values, boolean isFromFile) {
        values.forEach(SecretNames::note);
        (isFromFile ? includedVariables : variables).putAll(values);
    }

    public void setPlayVariables(Map<String, Object> values) {
        playVariables.putAll(values);
    }

    public void clearPlayVariables() {
        playVariables.clear();
    }

    public void setModuleFacts(Map<String, Object> values) {
        moduleFacts.putAll(values);
    }

    public void addModuleFlags(Set<String> flags) {
        moduleFlags.addAll(flags);
    }

    public void setGatheredFacts(Supplier<Map<String, Object>> source) {
        facts = Optional.of(source);
    }

    /** Renews the gathered facts with the selected names. The other facts, such as the time, keep their earlier values. */
    public void renewGatheredFacts(Predicate<String> names, Supplier<Map<String, Object>> source) {
        var earlier = facts;
        facts = Optional.of(() -> {
            var merged = new HashMap<>(source.get());
            merged.keySet().removeIf(names.negate());
            earlier.ifPresent(others -> others.get().forEach(merged::putIfAbsent));
            return merged;
        });
    }

    public void clearFacts() {
        facts = Optional.empty();
        moduleFacts.clear();
        awaitFacts();
    }

    public void awaitFacts() {
        awaitsFacts = true;
    }

    public boolean hasGatheredFacts() {
        return facts.isPresent();
    }

    public void setFactEnvironment(Supplier<Map<Object, Object>> source) {
        factEnvironment = source;
    }

    public void setFactUser(Optional<String> user) {
        factUser = user;
    }
}
