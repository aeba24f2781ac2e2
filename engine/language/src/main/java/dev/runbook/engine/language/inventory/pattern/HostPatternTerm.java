package dev.runbook.engine.language.inventory.pattern;

import dev.runbook.api.model.EvaluationGuard;
import dev.runbook.api.model.EvaluationGuard.LimitExceededException;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.Severity;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.Inventory;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** One term of a host pattern. */
public record HostPatternTerm(SetOperator operator, TermMatcher matcher, TermLocation location) {

    public enum SetOperator {
        ADD,
        AND,
        NOT
    }

    public sealed interface TermMatcher {
        record NameMatcher(String name) implements TermMatcher {}

        record RegexMatcher(Pattern pattern, EvaluationGuard guard) implements TermMatcher {}

        /**
         * Selects hosts by zero-based index from the result of another matcher.
         *
         * @param first the first index, which counts from the end if negative
         * @param last the last index (inclusive), equal to {@code first} for a single index
         */
        record SubscriptMatcher(TermMatcher of, int first, int last) implements TermMatcher {
            /**
             * Returns whether the index in a host pattern such as {@code web[5]} is out of bounds. As in Ansible,
             * index ranges are not checked.
             */
            boolean isOutOfBounds(int size) {
                return first == last && (first < 0 ? -first > size : first >= size);
            }

            Set<String> of(List<String> hosts) {
                if (isOutOfBounds(hosts.size())) {
                    return Set.of();
                }
                var from = first < 0 ? hosts.size() + first : Math.min(first, hosts.size());
                var to = first == last ? from + 1 : (int) Math.min(hosts.size(), last + 1L);
                return Collections.unmodifiableSet(new LinkedHashSet<>(hosts.subList(from, Math.max(from, to))));
            }
        }
    }

    public record TermLocation(Problem.ProblemLocation where) {
        public Problem createProblem(String code, String summary, String hint) {
            return new Problem(Severity.ERROR, code, where, summary, hint);
        }
    }

    Set<String> selectHosts(Inventory inventory) {
        try {
            return selectHosts(matcher, inventory);
        } catch (LimitExceededException e) {
            // findUnknownHostProblem reports the failure.
            return Set.of();
        }
    }

    private static Set<String> selectHosts(TermMatcher matcher, Inventory inventory) {
        if (matcher instanceof TermMatcher.SubscriptMatcher nth) {
            return nth.of(List.copyOf(selectHosts(nth.of(), inventory)));
        }
        return matcher instanceof TermMatcher.RegexMatcher regex
                ? regex.guard().run(() -> findMatchingHosts(matcher, inventory))
                : findMatchingHosts(matcher, inventory);
    }

    private static Set<String> findMatchingHosts(TermMatcher matcher, Inventory inventory) {
        Set<String> hosts = new LinkedHashSet<>();
        if (matcher instanceof TermMatcher.NameMatcher(var name)) {
            var group = inventory.groups().get(name);
            if (group != null) {
                hosts.addAll(group.subscriptOrder());
            }
            // As in Ansible, the implicit localhost is selected by its name, but never by a wildcard.
            inventory.findHost(name).ifPresent(host -> hosts.add(host.name()));
            return hosts;
        }
        for (var group : inventory.groups().values()) {
            if (matches(matcher, group.name())) {
                hosts.addAll(group.subscriptOrder());
            }
        }
        for (var host : inventory.hosts()) {
            if (matches(matcher, host.name())) {
                hosts.add(host.name());
            }
        }
        return hosts;
    }

    Optional<Problem> findUnknownHostProblem(Inventory inventory) {
        try {
            return findUnknownHostProblem(matcher, inventory);
        } catch (LimitExceededException e) {
            return Optional.of(location.createProblem(
                    "host-pattern",
                    "the host pattern " + e.getMessage(),
                    "remove nested repetitions or wildcards from the pattern"));
        }
    }

    private Optional<Problem> findUnknownHostProblem(TermMatcher matcher, Inventory inventory) {
        return switch (matcher) {
            case TermMatcher.NameMatcher(var name) ->
                inventory.groups().containsKey(name) || inventory.findHost(name).isPresent()
                        ? Optional.empty()
                        : Optional.of(location.createProblem(
                                "unknown-host",
                                "the inventory has no group or host named \"" + name + "\"",
                                suggestGroup(name, inventory)));
            case TermMatcher.RegexMatcher regex -> {
                // A search that exceeds its limit throws.
                var _ = selectHosts(regex, inventory);
                yield Optional.empty();
            }
            case TermMatcher.SubscriptMatcher nth -> {
                var candidates = selectHosts(nth.of(), inventory);
                yield findUnknownHostProblem(nth.of(), inventory)
                        .or(() -> nth.isOutOfBounds(candidates.size())
                                ? Optional.of(location.createProblem(
                                        "no-such-position",
                                        "index " + nth.first() + " is out of range for "
                                                + CountFormatter.format(candidates.size(), "host"),
                                        "use [0] for the first host and [-1] for the last"))
                                : Optional.empty());
            }
        };
    }

    private static boolean matches(TermMatcher matcher, String name) {
        return matcher instanceof TermMatcher.RegexMatcher(var pattern, var _)
                && pattern.matcher(EvaluationGuard.addCheckpoints(name)).matches();
    }

    /** Suggests a fix for an unknown group or host name, since common inventories name the same groups differently. */
    private static String suggestGroup(String name, Inventory inventory) {
        if (inventory.hosts().isEmpty()) {
            return "the inventory has no hosts";
        }
        var near = SpellingSuggester.findMostSimilarName(name, inventory.listGroupAndHostNames());
        if (near.isPresent()) {
            return "did you mean " + near.get() + "?";
        }
        return Catalog.installed().extensions(WellKnownGroups.class).stream()
                .filter(groups -> groups.names().contains(name))
                .findFirst()
                .map(groups -> groups.buildHintForMissingGroup(name, inventory))
                .orElseGet(() -> SpellingSuggester.buildHint(name, inventory.listGroupAndHostNames()));
    }
}
