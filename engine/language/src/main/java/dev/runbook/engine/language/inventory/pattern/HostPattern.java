package dev.runbook.engine.language.inventory.pattern;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.language.inventory.Inventory;
import dev.runbook.engine.language.inventory.InventoryHost;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** An Ansible host pattern, such as {@code web:!broken}, {@code cp*,&web}, {@code ~cp[13]} or {@code web[0]}. */
public record HostPattern(String text, List<HostPatternTerm> terms) {
    public record HostSelection(List<InventoryHost> hosts, List<Problem> problems) {
        public HostSelection {
            hosts = List.copyOf(hosts);
            problems = List.copyOf(problems);
        }
    }

    public HostPattern {
        terms = List.copyOf(terms);
        if (terms.isEmpty()) {
            throw new IllegalArgumentException("a host pattern must have at least one term");
        }
    }

    /**
     * Hashes only the text of the host pattern. The record's default hashCode would also hash all terms and positions,
     * which loads 20 more classes at every startup.
     */
    @Override
    public int hashCode() {
        return text.hashCode();
    }

    public static HostPattern all() {
        return new HostPattern(
                "all",
                List.of(new HostPatternTerm(
                        HostPatternTerm.SetOperator.ADD,
                        new HostPatternTerm.TermMatcher.NameMatcher("all"),
                        new HostPatternTerm.TermLocation(new Problem.ProblemLocation.CommandLineLocation()))));
    }

    public Optional<SourcePosition> position() {
        return terms.getFirst().location().where() instanceof Problem.ProblemLocation.FileLocation(var position)
                ? Optional.of(position)
                : Optional.empty();
    }

    public static HostPattern anyOf(List<HostPattern> patterns) {
        return new HostPattern(
                String.join(",", patterns.stream().map(HostPattern::text).toList()),
                patterns.stream().flatMap(pattern -> pattern.terms().stream()).toList());
    }

    /** Returns the matching hosts in inventory order, restricted by {@code --limit}. */
    public List<InventoryHost> selectHostsWithinLimit(Inventory inventory, Optional<HostPattern> limit) {
        if (limit.isEmpty()) {
            return select(inventory).hosts();
        }
        // With `serial`, each host has its own steps, and each of them needs the limit.
        var allowed = inventory.selectNamesOnce(
                limit.get(), () -> limit.get().select(inventory).hosts());
        return select(inventory).hosts().stream()
                .filter(host -> allowed.contains(host.name()) || host.isImplicitLocalhost())
                .toList();
    }

    /** Sorts matching hosts as a play does: by the terms of the pattern, and then by the order within each group. */
    public List<InventoryHost> sortByTerms(List<InventoryHost> hosts, Inventory inventory) {
        var ranks = new HashMap<String, Integer>();
        for (var term : listUnions()) {
            term.selectHosts(inventory).forEach(name -> ranks.putIfAbsent(name, ranks.size()));
        }
        return hosts.stream()
                .sorted(Comparator.comparingInt(host -> ranks.getOrDefault(host.name(), 0)))
                .toList();
    }

    private List<HostPatternTerm> listUnions() {
        var unions = terms.stream()
                .filter(term -> term.operator() == HostPatternTerm.SetOperator.ADD)
                .toList();
        return unions.isEmpty() ? all().terms() : unions;
    }

    /** Selects the matching hosts. As in Ansible, unions are applied first, then intersections, then exclusions. */
    public HostSelection select(Inventory inventory) {
        List<Problem> problems = new ArrayList<>();
        terms.forEach(term -> term.findUnknownHostProblem(inventory).ifPresent(problems::add));
        Set<String> selected = new HashSet<>();
        listUnions().forEach(term -> selected.addAll(term.selectHosts(inventory)));
        for (var term : terms) {
            switch (term.operator()) {
                case ADD -> {}
                case AND -> selected.retainAll(term.selectHosts(inventory));
                case NOT -> selected.removeAll(term.selectHosts(inventory));
            }
        }
        var hosts = inventory.findHosts(selected);
        if (hosts.isEmpty() && problems.isEmpty()) {
            problems.add(terms.getFirst()
                    .location()
                    .createProblem("no-hosts", "host pattern \"" + text + "\" matches no hosts", "")
                    .asWarning());
        }
        return new HostSelection(hosts, problems);
    }

    @Override
    public String toString() {
        return text;
    }
}
